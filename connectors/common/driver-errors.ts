import { isError } from '../../src/base/errors.ts'

const SOCKET_CODES = [
  'ECONNREFUSED',
  'ECONNRESET',
  'ECONNABORTED',
  'EPIPE',
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'EAI_AGAIN',
]

/** Whether a socket failed in a way that a later attempt may not. Looks through `cause`. */
export function isSocketFailure(error: unknown): boolean {
  return hasDriverCode(error, ...SOCKET_CODES) || (isError(error) && isSocketFailure(error.cause))
}

/** Whether an error from Node or a driver has one of the codes. */
export function hasDriverCode(error: unknown, ...codes: readonly string[]): boolean {
  return isError(error) && 'code' in error && codes.includes(String(error.code))
}
