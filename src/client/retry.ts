import { exponentialBackoffMs } from '../base/backoff.ts'
import { present } from '../base/assert.ts'
import { ConnectionError, TimeoutError } from '../base/errors.ts'
import type { Clock, Timer } from '../ports/clock.ts'
import type { Random } from '../ports/random.ts'
import { isRetriableError } from './kafka-error.ts'

const JITTER = 0.2
const JITTER_STEPS = 1_000_000

export interface BackoffOptions {
  readonly baseMs: number
  readonly maxMs: number
}

/** Exponential backoff up to `maxMs`, with 20% jitter (KIP-580). `failures` is at least 1. */
export function backoffMs(failures: number, options: BackoffOptions, random: Random): number {
  const jitter = 1 - JITTER + (2 * JITTER * random.below(JITTER_STEPS)) / JITTER_STEPS
  return exponentialBackoffMs(failures - 1, options.baseMs, options.maxMs) * jitter
}

/** The connections that an operation needs. */
export interface Closable {
  readonly isClosed: boolean
  /** Explains a timeout that a wrong security protocol may have caused. */
  readonly securityHint?: string | null
  /** Calls `listener` on close. Returns a function that removes it. */
  onClose(listener: () => void): () => void
}

export interface RetryOptions<T> {
  /** Names the operation in error messages, for example `fetch committed offsets`. */
  readonly what: string
  /** Closing it fails the operation with `ConnectionError`. */
  readonly cluster: Closable
  readonly clock: Clock
  readonly random: Random
  readonly backoff: BackoffOptions
  /** The timeout for all attempts together, or `Infinity`. */
  readonly timeoutMs: number
  /** Default: `isRetriableError`. */
  readonly isRetriable?: (error: Error) => boolean
  readonly attempt: (done: (error: Error | null, value: T | null) => void) => void
  readonly done: (error: Error | null, value: T | null) => void
}

export interface Cancellable {
  /** Fails the operation with `error`, unless it has already finished. */
  cancel(error?: Error): void
  /** Stops the operation without calling `done`. */
  abandon(): void
}

/** Retries until success, a non-retriable error, the timeout or close. Calls `done` once. */
export function withRetries<T>(options: RetryOptions<T>): Cancellable {
  const { clock, cluster } = options
  let failures = 0
  let isDone = false
  let timer: Timer | null = null
  let lastError: Error | null = null

  const stop = (): void => {
    isDone = true
    removeCloseListener()
    if (timer !== null) clock.cancel(timer)
    if (deadline !== null) clock.cancel(deadline)
  }
  const end = (error: Error | null, value: T | null): void => {
    if (isDone) return
    stop()
    options.done(error, value)
  }
  const attempt = (): void => {
    timer = null
    let isAttemptDone = false
    options.attempt((error, value) => {
      if (isDone || isAttemptDone) return
      isAttemptDone = true
      if (error === null) end(null, value)
      else retry(error)
    })
  }
  const retry = (error: Error): void => {
    const isRetriable = options.isRetriable ?? isRetriableError
    if (!isRetriable(error)) return end(error, null)
    lastError = error
    failures += 1
    timer = clock.after(
      backoffMs(failures, options.backoff, options.random),
      'client.retry',
      attempt,
    )
  }
  const onDeadline = (): void =>
    end(withHint(timedOut(options.what, options.timeoutMs, lastError), cluster), null)
  const deadline =
    options.timeoutMs === Infinity
      ? null
      : clock.after(options.timeoutMs, 'client.retry.deadline', onDeadline)
  const cancel = (error?: Error): void =>
    end(error ?? new ConnectionError(`${options.what}: the client was closed`), null)
  const removeCloseListener = cluster.onClose(cancel)
  if (cluster.isClosed) timer = clock.after(0, 'client.refused', cancel)
  else attempt()
  return { cancel, abandon: stop }
}

/** Calls `finish` once: when the returned function is called, or else after `timeoutMs`. */
export function closeDeadline(clock: Clock, timeoutMs: number, finish: () => void): () => void {
  let isDone = false
  const end = (): void => {
    if (isDone) return
    isDone = true
    clock.cancel(timer)
    finish()
  }
  const timer = clock.after(timeoutMs, 'client.close.timeout', end)
  return end
}

export function timedOut(what: string, timeoutMs: number, last: Error | null): TimeoutError {
  const why = last === null ? '' : `; last error: ${last.message}`
  const error = new TimeoutError(`${what}: timed out after ${Math.round(timeoutMs)} ms${why}`)
  if (last !== null) error.cause = last
  return error
}

export function withHint(error: TimeoutError, { securityHint }: Closable): TimeoutError {
  if (typeof securityHint === 'string') error.message += ` (${securityHint})`
  return error
}

/** Converts a callback operation to a promise. A successful operation must supply a value. */
export function asPromise<T>(
  start: (done: (error: Error | null, value: T | null) => void) => void,
): Promise<T> {
  return new Promise((resolve, reject) => {
    start((error, value) => {
      if (error !== null) reject(error)
      else resolve(present(value, 'the result of a successful operation'))
    })
  })
}

/** Like `asPromise`, for an operation without a result. */
export function asVoidPromise(start: (done: (error: Error | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    start((error) => (error === null ? resolve() : reject(error)))
  })
}
