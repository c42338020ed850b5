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

/**
 * At startup, a host name that does not resolve is a mistake. Later it is an outage, because Docker
 * and Kubernetes remove the name of a server while it restarts. Looks through `cause`.
 */
export function isUnknownHost(error: unknown): boolean {
  return hasDriverCode(error, 'ENOTFOUND') || (isError(error) && isUnknownHost(error.cause))
}

export function hasDriverCode(error: unknown, ...codes: readonly string[]): boolean {
  return isError(error) && 'code' in error && codes.includes(String(error.code))
}
