import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { LessonState } from '../../observer/model/lesson-state.ts'
import { Shell, type ShellProps } from '../shell.tsx'
import { request, usePolling } from '../state/requests.ts'
import { LessonPanel, type LessonCommands } from './lesson-panel.tsx'

const POLL_MS = 250
const INTRODUCTION =
  'Predict what this live cluster will do, then watch it. You can break the cluster at any time; starting a lesson resets it.'

interface Lessons {
  /** Null until the server has responded. */
  readonly state: LessonState | null
  readonly error: string | null
  readonly commands: LessonCommands
}

/** The live page of `kafkette demo`. */
export function DemoApp(live: ShellProps): JSX.Element {
  const lessons = useLessons()
  return <Shell {...live} guide={<LessonPanel {...lessons} introduction={INTRODUCTION} />} />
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
    start: (name, settings) =>
      send('start', Object.keys(settings).length === 0 ? { name } : { name, settings }),
    predict: (choice) => send('predict', { step, prediction: round?.choices[choice] }),
    nextRound: () => send('advance', { step }),
  }
  return { state, error, commands }
}
