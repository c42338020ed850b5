import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { LessonPanel, type LessonCommands } from '../lessons/lesson-panel.tsx'
import type { Course } from '../lessons/use-course.ts'
import { SANDBOX_LINK } from './address-bar.ts'
import { DEFAULT_SEED } from './run-request.ts'
import { SandboxPanel } from './sandbox/sandbox-panel.tsx'
import type { Playground } from './use-playground.ts'

interface GuideProps {
  readonly playground: Playground
  readonly course: Course
}

export function Guide({ playground, course }: GuideProps): JSX.Element {
  const { state, controls } = playground
  const { player, addressBar } = controls
  const { lesson, scenario, sandbox } = state.activity
  const isStarting = playground.failure === null && (lesson ?? scenario ?? sandbox) === undefined
  const isPaused = state.mode === 'paused'
  const incident = state.incident?.text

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

    return (
      <LessonPanel
        key={state.runNumber}
        course={course}
        progress={lesson.current}
        sandboxUrl={SANDBOX_LINK}
        pause={isPaused ? { incident, onContinue: () => player.setMode('playing') } : undefined}
        commands={commands}
        keepsView={state.isFromLink}
      />
    )
  }, [lesson, course, isPaused, incident, state.runNumber, state.isFromLink, player, addressBar])

  return (
    <>
      {lessonPanel}
      {isStarting && (
        <section class="starting muted" aria-label="Progress">
          <p>Starting the cluster…</p>
        </section>
      )}
      {sandbox !== undefined && <SandboxPanel key={state.runNumber} playground={playground} />}
    </>
  )
}
