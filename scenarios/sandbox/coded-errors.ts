// Errors with Node's codes, which libraries test.
import { getSystemErrorMap } from 'node:util'

export const SYSTEM_ERRORS: ReadonlyMap<string, { errno: number; text: string }> = new Map(
  Array.from(getSystemErrorMap(), ([errno, [code, text]]) => [code, { errno, text }]),
)

export function codedError(code: string, message: string, type: ErrorConstructor = Error): Error {
  return Object.assign(new type(message), { code })
}

export function abortError(cause: unknown): Error {
  const error = new Error('The operation was aborted', { cause })
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' })
}
