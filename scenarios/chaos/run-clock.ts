import { monotonicMs } from '../../src/real/system-timers.ts'
import { poll, within } from '../../src/real/until.ts'

const POLL_MS = 25

/**
 * The time of one run. Every wait rejects once the run is aborted, so that no step outlives it. The
 * timers are the real ones, even if a test has installed fake timers.
 */
export class RunClock {
  readonly #startedMs = monotonicMs()
  readonly #controller = new AbortController()
  readonly #signal: AbortSignal

  constructor(signal?: AbortSignal) {
    this.#signal = AbortSignal.any([this.#controller.signal, ...(signal ? [signal] : [])])
  }

  get signal(): AbortSignal {
    return this.#signal
  }

  nowMs(): number {
    return Math.round(monotonicMs() - this.#startedMs)
  }

  /** Only the first reason counts. */
  abort(reason: unknown): void {
    this.#controller.abort(reason)
  }

  /** Settles like `promise`, or resolves with undefined after `limitMs`. */
  within<T>(limitMs: number, promise: Promise<T>): Promise<T | undefined> {
    return within({ timeoutMs: limitMs, signal: this.#signal }, promise)
  }

  unlessAborted<T>(promise: Promise<T>): Promise<T> {
    return this.within(Infinity, promise) as Promise<T>
  }

  /** Waits without a limit, but says what it is waiting for after `limitMs`. */
  async noteIfLate<T>(
    limitMs: number,
    what: string,
    result: T,
    log: (text: string) => void,
  ): Promise<Awaited<T>> {
    const settled = Promise.resolve(result).then(() => true)
    if ((await this.within(limitMs, settled)) === undefined) {
      log(`Still waiting for the ${what} after ${formatMs(limitMs)}`)
    }
    return await result
  }

  async sleep(delayMs: number): Promise<void> {
    await this.within(delayMs, new Promise(() => undefined))
  }

  /** Polls a condition, and returns false after `limitMs`. A rejection counts as not met. */
  async until(
    limitMs: number,
    isMet: () => boolean | Promise<boolean>,
    everyMs = POLL_MS,
  ): Promise<boolean> {
    const options = {
      timeoutMs: limitMs,
      everyMs,
      signal: this.#signal,
      abandonsProbe: true,
    }
    return (await poll(options, () => Promise.resolve(isMet()).catch(() => false))) !== null
  }
}

/** Formats a duration for messages. */
export function formatMs(durationMs: number): string {
  return durationMs < 1000 ? `${durationMs} ms` : `${Number((durationMs / 1000).toFixed(1))} s`
}
