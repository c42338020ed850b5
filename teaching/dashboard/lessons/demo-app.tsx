import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { LessonState } from '../../../fixture/observer/model/lesson-state.ts'
import { PLAYGROUND_PATH } from '../../../fixture/observer/model/page-data.ts'
import type { Recording } from '../../../fixture/observer/model/recording.ts'
import { ReplayApp } from '../replay/replay-app.tsx'
import { Shell, type ShellProps } from '../shell.tsx'
import { request, useAction, usePolling } from '../state/requests.ts'
import { LessonButton } from './lesson-button.tsx'
import { LessonPanel, type LessonCommands } from './lesson-panel.tsx'

const POLL_MS = 250
const GET_REPLAY = { method: 'GET', path: 'api/lessons/replay' } as const
const INTRODUCTION =
  'Predict what this live cluster will do, then watch it. You can break the cluster at any time; starting a lesson resets it.'

interface RoundReplay {
  readonly step: number | undefined
  /** Null if another tab has restarted the lesson. */
  readonly recording: Recording | null
}

interface Lessons {
  /** Null until the server has responded. */
  readonly state: LessonState | null
  readonly error: string | null
  readonly commands: LessonCommands
}

/** The live page of `kafkette demo`, which can switch to a replay of the round's action. */
export function DemoApp(live: ShellProps): JSX.Element {
  const lessons = useLessons()
  const [replay, setReplay] = useState<RoundReplay | null>(null)
  const step = lessons.state?.current?.step
  const recording = replay?.step === step && lessons.error === null ? replay?.recording : undefined
  const load = async (): Promise<void> => {
    const response = await request<Pick<RoundReplay, 'recording'>>(GET_REPLAY)
    setReplay({ ...response, step })
  }
  const guide = (
    <LessonPanel {...lessons} introduction={INTRODUCTION}>
      {recording ? (
        <LessonButton onPress={() => setReplay(null)}>Back to live</LessonButton>
      ) : (
        <ReplayButton onPress={load} />
      )}
    </LessonPanel>
  )
  const status = (
    <>
      <a href={`.${PLAYGROUND_PATH}`} target="_blank" title="A private cluster in your browser">
        Playground
      </a>{' '}
      {live.status}
    </>
  )
  if (!recording) return <Shell {...live} status={status} guide={guide} />
  return <ReplayApp page={{ ...live.page, features: null }} recording={recording} guide={guide} />
}

function ReplayButton({ onPress }: { readonly onPress: () => Promise<void> }): JSX.Element {
  const run = useAction()
  return <LessonButton onPress={() => run(onPress)}>Step through it</LessonButton>
}

/** The server holds the progress, so that it survives a reload and all tabs share it. */
function useLessons(): Lessons {
  const { value: polled, error } = usePolling<LessonState>('api/lessons', POLL_MS)
  const [response, setResponse] = useState<LessonState | null>(null)
  // A server that was restarted on the same port counts its revisions from 0 again.
  useEffect(() => setResponse(null), [error])
  const isAhead = response !== null && response.revision > (polled?.revision ?? -1)
  const state = isAhead ? response : polled
  const { step, round } = state?.current ?? {}
  const send = async (command: string, body: object): Promise<void> =>
    setResponse(await request({ method: 'POST', path: `api/lessons/${command}`, body }))
  const commands: LessonCommands = {
    start: (name, settings) => send('start', { name, settings }),
    predict: (choice) => send('predict', { step, prediction: round?.choices[choice] }),
    nextRound: () => send('advance', { step }),
  }
  return { state, error, commands }
}
