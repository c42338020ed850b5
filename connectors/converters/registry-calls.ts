import { exponentialBackoffMs } from '../../src/base/backoff.ts'
import { ConnectError, DataError, RetriableConnectError } from '../../connect/api/index.ts'
import { isTransientError, RegistryError } from '../../platform/registry/client/index.ts'
import { InvalidSchemaError } from '../../platform/registry/formats/schema-format.ts'
import { messageOf } from '../../src/base/errors.ts'
import { clearTimeout, setTimeout } from '../../src/real/system-timers.ts'
import type { CommonSettings } from './converter-settings.ts'

const DATA_STATUSES = new Set([404, 409, 422])

/** Retries transient failures, and then throws a Connect error that says "Failed to ACTION". */
export async function callRegistry<Result>(
  action: string,
  settings: CommonSettings,
  signal: AbortSignal,
  call: () => Promise<Result>,
): Promise<Result> {
  for (let retries = 0; ; retries += 1) {
    try {
      return await call()
    } catch (error) {
      if (!isTransientError(error) || retries >= settings['max.retries'] || signal.aborted) {
        throw connectErrorOf(action, error)
      }
    }
    const { 'retries.wait.ms': baseMs, 'retries.max.wait.ms': maxMs } = settings
    await backOff(exponentialBackoffMs(retries, baseMs, maxMs), signal)
  }
}

function connectErrorOf(action: string, error: unknown): ConnectError {
  const isResponse = error instanceof RegistryError
  const message = `Failed to ${action}: ${messageOf(error)}${isResponse ? ` (error code ${error.errorCode})` : ''}`
  if (isTransientError(error)) return new RetriableConnectError(message)
  const isData = isResponse
    ? DATA_STATUSES.has(error.status)
    : error instanceof InvalidSchemaError || error instanceof DataError
  return isData ? new DataError(message) : new ConnectError(message)
}

function backOff(delayMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(wake, delayMs)
    signal.addEventListener('abort', wake)
    function wake(): void {
      clearTimeout(timer)
      signal.removeEventListener('abort', wake)
      resolve()
    }
  })
}
