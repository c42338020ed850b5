import { useEffect, useState } from 'preact/hooks'
import type { LessonState } from '../../observer/model/lesson-state.ts'
import { request, useAction, usePolling } from '../state/requests.ts'

const POLL_MS = 250

export type SendCommand = (command: 'start' | 'predict' | 'advance', body: object) => Promise<void>

interface Lessons {
  /** Null until the server has responded. */
  readonly state: LessonState | null
  readonly error: string | null
  readonly send: SendCommand
}

/** The server holds the progress, so that it survives a reload and all tabs share it. */
export function useLessons(): Lessons {
  const { value: polled, error } = usePolling<LessonState>('api/lessons', POLL_MS)
  const [response, setResponse] = useState<LessonState | null>(null)
  const run = useAction()
  // A server that was restarted on the same port counts its revisions from 0 again.
  useEffect(() => setResponse(null), [error])
  const send: SendCommand = (command, body) =>
    run(async () =>
      setResponse(await request({ method: 'POST', path: `api/lessons/${command}`, body })),
    )
  const isAhead = response !== null && response.revision > (polled?.revision ?? -1)
  return { state: isAhead ? response : polled, error, send }
}
