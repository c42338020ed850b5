import type { JSX } from 'preact'
import { useCallback, useMemo } from 'preact/hooks'
import type { Action } from '../../../fixture/observer/model/playground.ts'
import { LessonPanel, type LessonCommands } from '../lessons/lesson-panel.tsx'
import type { Completed } from './completed.ts'
import { DEFAULT_SEED } from './run-request.ts'
import { SandboxPanel } from './sandbox/sandbox-panel.tsx'
import { ScenarioPanel } from './scenario-panel.tsx'
import type { Playground } from './use-playground.ts'

interface GuideProps {
  readonly playground: Playground
  readonly completed: Completed
}

/** The panels of the current lesson, sandbox, challenge or scenario. */
export function Guide({ playground, completed }: GuideProps): JSX.Element {
  const { state, controls, catalogue } = playground
  const { player, addressBar, attempt } = controls
  const { lesson, scenario, sandbox } = state.activity
  const isStarting = playground.failure === null && (lesson ?? scenario ?? sandbox) === undefined
  const act = useCallback(
    (action: Action) => {
      controls.dismiss()
      controls.attempt(controls.player.act(action))
    },
    [controls],
  )
  const lessonPanel = useMemo(() => {
    if (lesson === undefined) return null
    const commands: LessonCommands = {
      start: (name, settings) =>
        addressBar.begin({
          setup: { kind: 'lesson', name, ...(Object.keys(settings).length > 0 && { settings }) },
          seed: player.state.run?.seed ?? DEFAULT_SEED,
        }),
      predict: (choice) => player.act({ kind: 'predict', choice }),
      nextRound: () => player.act({ kind: 'next-round' }),
    }
    const shown = { ...lesson, lessons: catalogue.lessons, completed: completed.lesson }
    return (
      <LessonPanel
        key={state.runNumber}
        state={shown}
        commands={commands}
        keepsView={state.isFromLink}
      />
    )
  }, [lesson, catalogue, completed, state.runNumber, state.isFromLink, player, addressBar])
  return (
    <>
      {lessonPanel}
      {isStarting && (
        <section class="scenario" aria-label="Progress">
          <p>Starting the cluster…</p>
        </section>
      )}
      {scenario !== undefined && (
        <ScenarioPanel scenario={scenario} onSeek={(atMs) => attempt(player.seek(atMs))} />
      )}
      {sandbox !== undefined && (
        <SandboxPanel key={state.runNumber} state={sandbox} frame={state.frame} act={act} />
      )}
    </>
  )
}
