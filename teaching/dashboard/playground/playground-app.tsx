import type { JSX } from 'preact'
import { useEffect, useMemo } from 'preact/hooks'
import type { PageData } from '../../../fixture/observer/model/page-data.ts'
import type { ActivityState, Catalogue, Setup } from '../../../fixture/observer/model/playground.ts'
import { Badge } from '../components/badge.tsx'
import { MessageInspector } from '../messages/message-inspector.tsx'
import { Shell } from '../shell.tsx'
import { SANDBOX } from './catalogue-dialog.tsx'
import { useCompleted } from './completed.ts'
import { Guide } from './guide.tsx'
import { speedFactor } from './speed.ts'
import { Toolbar } from './toolbar.tsx'
import { usePlayground, type Playground } from './use-playground.ts'

const NO_MESSAGE =
  'This step found no message. An idle cluster exchanges only routine messages, such as heartbeats.'

/** The page that runs its own cluster in a Web Worker. */
export function PlaygroundApp({ page }: { readonly page: PageData }): JSX.Element {
  const playground = usePlayground(page.startLesson)
  const { state, catalogue, controls } = playground
  const { run, frame, feed, lagHistory, mode, speed, selected, showsRoutine } = state
  const title = run === null ? page.title : titleOf(run.setup, catalogue)
  useEffect(() => void (document.title = `${title} · Kafkette`), [title])
  const completed = useCompleted(
    run?.setup.kind === 'lesson' ? 'lesson' : 'challenge',
    run !== null && 'name' in run.setup && isComplete(state.activity) ? run.setup.name : null,
  )
  const onSelectMessage = useMemo(
    () => (id: number | null) => controls.attempt(controls.player.select(id)),
    [controls],
  )
  return (
    <Shell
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
      status={<Status playground={playground} />}
      toolbar={<Toolbar playground={playground} completed={completed} />}
      guide={<Guide playground={playground} completed={completed} />}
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

function Status({ playground }: { readonly playground: Playground }): JSX.Element {
  const { run, mode } = playground.state
  if (playground.failure !== null || run?.phase === 'failed')
    return <Badge tone="bad">Failed</Badge>
  if (run === null) return <Badge>Starting</Badge>
  if (run.phase === 'seeking')
    return <Badge>{run.startMs < run.atMs ? 'Seeking' : 'Starting'}</Badge>
  if (mode !== 'paused') return <Badge tone="good">Running</Badge>
  return <Badge tone="warn">{run.phase === 'waiting' ? 'Waiting' : 'Paused'}</Badge>
}

function titleOf(setup: Setup, { lessons, challenges, scenarios }: Catalogue): string {
  if (setup.kind === 'sandbox') return SANDBOX.title
  const entries = { lesson: lessons, challenge: challenges, scenario: scenarios }[setup.kind]
  return entries.find(({ name }) => name === setup.name)?.title ?? setup.name
}

function isComplete({ lesson, sandbox }: ActivityState): boolean {
  if (sandbox?.challenge?.verdict === 'solved') return true
  const { phase, round } = lesson?.current ?? {}
  return phase === 'observed' && round?.number === round?.count
}
