import type { Clock } from '../../src/ports/clock.ts'
import { formatMs } from './format-ms.ts'
import { poll, within } from '../../src/real/until.ts'

const POLL_MS = 25

/** The time of one run. Every wait rejects once the run is aborted, so that no step outlives it. */
export class RunClock {
  readonly #clock: Clock
  readonly #startedMs: number
  readonly #controller = new AbortController()
  readonly #signal: AbortSignal

  constructor(clock: Clock, signal?: AbortSignal) {
    this.#clock = clock
    this.#startedMs = clock.monoMs()
    this.#signal = AbortSignal.any([this.#controller.signal, ...(signal ? [signal] : [])])
  }

  get signal(): AbortSignal {
    return this.#signal
  }

  nowMs(): number {
    return Math.round(this.#clock.monoMs() - this.#startedMs)
  }

  /** Only the first reason counts. */
  abort(reason: unknown): void {
    this.#controller.abort(reason)
  }

  /** Settles like `promise`, or resolves with undefined after `limitMs`. */
  within<T>(limitMs: number, promise: Promise<T>): Promise<T | undefined> {
    return within({ timeoutMs: limitMs, clock: this.#clock, signal: this.#signal }, promise)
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
      clock: this.#clock,
      signal: this.#signal,
      abandonsProbe: true,
    }
    return (await poll(options, () => Promise.resolve(isMet()).catch(() => false))) !== null
  }
}
