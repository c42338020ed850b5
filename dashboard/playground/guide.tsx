import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { LessonPanel, type LessonCommands } from '../lessons/lesson-panel.tsx'
import type { Completed } from './completed.ts'
import { DEFAULT_SEED } from './run-request.ts'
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
  const { lesson, scenario } = state.activity
  const skip = <button onClick={() => player.setMode('skipping')}>Skip to the result</button>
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
    return <LessonPanel key={state.runNumber} state={shown} commands={commands} />
  }, [lesson, catalogue, completed, state.runNumber, player, addressBar])
  return (
    <>
      {lessonPanel}
      {scenario !== undefined && (
        <ScenarioPanel scenario={scenario} onSeek={(atMs) => attempt(player.seek(atMs))}>
          {skip}
        </ScenarioPanel>
      )}
    </>
  )
}
