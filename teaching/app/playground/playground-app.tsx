import type { JSX } from 'preact'
import { useEffect, useMemo } from 'preact/hooks'
import type { PageData } from '../../../dashboard/model/index.ts'
import type { Catalogue, Setup } from '../../model/playground.ts'
import { Badge, MessageInspector, Shell } from '../../../dashboard/app/index.ts'
import { useCourse } from '../lessons/use-course.ts'
import { LESSON_VIEWS } from '../views/lesson-views.ts'
import { Guide } from './guide.tsx'
import { isRecording } from './player.ts'
import { PlaygroundCatalogue } from './playground-catalogue.tsx'
import { playgroundActions } from './sandbox/playground-actions.ts'
import { speedFactor } from './speed.ts'
import { PlayButton } from './time-controls.tsx'
import { Notice, Toolbar } from './toolbar.tsx'
import { usePlayground, type Playground } from './use-playground.ts'

const NOTHING = [] as const
const NO_MESSAGE =
  'This step found no message. An idle cluster exchanges only routine messages, such as heartbeats.'

export function PlaygroundApp({ page }: { readonly page: PageData }): JSX.Element {
  const playground = usePlayground(page.startLesson)
  const { state, catalogue, controls } = playground
  const { run, frame, feed, lagHistory, mode, speed, selected, showsRoutine } = state

  const title = titleOf(run?.setup, catalogue) ?? page.title
  useEffect(() => void (document.title = `${title} · Kafkette`), [title])

  const { lesson = null } = state.activity
  const course = useCourse(
    catalogue.lessons.length > 0 ? catalogue.lessons : lesson?.lessons,
    lesson,
  )
  const isWelcome = run === null || run.setup.kind === 'welcome'
  const taught = run?.setup.kind === 'lesson' ? course.taught : undefined

  const onSelectMessage = useMemo(
    () => (id: number | null) => controls.attempt(controls.player.select(id)),
    [controls],
  )

  return (
    <Shell
      views={LESSON_VIEWS}
      page={page}
      frame={frame}
      feed={feed}
      lagHistory={lagHistory}
      playback={{
        isContinuous: true,
        speed: speedFactor(speed, frame),
        isPaused: mode === 'paused',
        runNumber: state.runNumber,
        stoppedAt: state.stoppedAt,
      }}
      selectedMessage={selected?.id ?? null}
      onSelectMessage={onSelectMessage}
      showsRoutine={showsRoutine}
      actions={playgroundActions(controls.player, state)}
      status={<Status playground={playground} />}
      taught={isWelcome ? NOTHING : taught}
      isBare={isWelcome}
      tools={
        <>
          {isWelcome && <PlayButton state={state} controls={controls} />}
          <PlaygroundCatalogue playground={playground} course={course} />
          <Notice playground={playground} />
        </>
      }
      toolbar={isWelcome ? undefined : <Toolbar playground={playground} />}
      guide={<Guide playground={playground} course={course} />}
      inspector={
        selected !== null && (
          <MessageInspector
            detail={selected.detail}
            message={frame.messages.find(({ id }) => id === selected.id)}
            missingText={selected.id === null ? NO_MESSAGE : undefined}
            onClose={() => onSelectMessage(null)}
          />
        )
      }
    />
  )
}

/** The Play button shows whether the run is moving, so that status is only announced. */
function Status({ playground }: { readonly playground: Playground }): JSX.Element {
  const { run, mode, activity } = playground.state
  if (playground.failure !== null || run?.phase === 'failed')
    return <Badge tone="bad">Failed</Badge>
  if (run === null) return <Badge>Starting</Badge>
  if (run.phase === 'seeking')
    return <Badge>{run.startMs < run.atMs ? 'Seeking' : 'Starting'}</Badge>

  const resting = run.phase === 'waiting' ? 'Waiting' : 'Paused'
  return (
    <>
      {isRecording(activity) && <Badge tone="warn">Recording</Badge>}
      <span class="visually-hidden">{mode === 'paused' ? resting : 'Running'}</span>
    </>
  )
}

function titleOf(setup: Setup | undefined, catalogue: Catalogue): string | undefined {
  if (setup === undefined || setup.kind === 'welcome') return undefined
  if (setup.kind === 'sandbox') return 'Sandbox'

  const entries = catalogue[`${setup.kind}s`]
  return entries.find(({ name }) => name === setup.name)?.title ?? setup.name
}
