import { useEffect, useState } from 'preact/hooks'
import { messageOf } from '../format.ts'
import { useDashboard } from './context.ts'

const POLL_MS = 1000

export type Query = Readonly<Record<string, string | number | boolean | undefined>>

/** A request to the server. `path` is relative to the page, such as `control/brokers/1/kill`. */
export interface ServerCall {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  readonly path: string
  readonly body?: object
}

export interface Polled<Value> {
  /** The last successful response; null until one has arrived. */
  readonly value: Value | null
  readonly error: string | null
}

/** Rejects with the server's message if the response is an error. */
export async function request<Value>(call: ServerCall, signal?: AbortSignal): Promise<Value> {
  const { method, path, body } = call
  const response = await fetch(path, {
    method,
    signal,
    ...(body !== undefined && {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    }),
  }).catch(() => {
    throw new Error('The server does not respond. The cluster may have stopped.')
  })
  const result: unknown = await response.json()
  if (response.ok) return result as Value
  throw new Error((result as { readonly message: string }).message)
}

/** Omits values that are undefined or empty. */
export function withQuery(path: string, query: Query): string {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== '')
  return `${path}?${new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString()}`
}

/**
 * Fetches `path`, and again `intervalMs` after each response. A null path fetches nothing, and a
 * null interval fetches once.
 */
export function usePolling<Value>(
  path: string | null,
  intervalMs: number | null = POLL_MS,
): Polled<Value> {
  const [state, setState] = useState<Polled<Value>>({ value: null, error: null })
  useEffect(() => {
    if (path === null) return undefined
    const abort = new AbortController()
    let timer: number | undefined
    const poll = async (): Promise<void> => {
      try {
        if (!document.hidden || timer === undefined) {
          setState({ value: await request({ method: 'GET', path }, abort.signal), error: null })
        }
      } catch (error) {
        if (!abort.signal.aborted) setState(({ value }) => ({ value, error: messageOf(error) }))
      }
      if (intervalMs === null || abort.signal.aborted) return
      timer = setTimeout(() => void poll(), intervalMs)
    }
    void poll()
    return () => {
      abort.abort()
      clearTimeout(timer)
    }
  }, [path, intervalMs])
  return state
}

/** Returns a function that runs an action and shows its error, if it has one. */
export function useAction(): (action: () => Promise<unknown>) => Promise<void> {
  const { reportError } = useDashboard()
  return async (action) => {
    reportError(null)
    try {
      await action()
    } catch (error) {
      reportError(messageOf(error))
    }
  }
}
