import { attempt } from './attempt.ts'

/** Returns null for text that is not JSON. The caller vouches for the type. */
export function tryParseJson<Value = unknown>(text: string): Value | null {
  return attempt(() => JSON.parse(text) as Value)
}

/** The message of a REST API's error object. A proxy or Jetty may send HTML or plain text instead. */
export function messageOfBody(body: string): string {
  const message = tryParseJson<{ readonly message?: unknown }>(body)?.message
  return typeof message === 'string' ? message : body
}
