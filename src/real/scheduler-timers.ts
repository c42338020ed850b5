// Real timers for a process in which node:test mocked the timers before this package was loaded.
// Its mocks replace the globals and the exports of node:timers, but not the scheduler's prototype.
import type timers from 'node:timers'
import type { scheduler as Scheduler } from 'node:timers/promises'

type Callback = (...args: unknown[]) => void
type TimerName = `${'set' | 'clear'}${'Timeout' | 'Interval' | 'Immediate'}`

/** The part of Node's `Timeout` and `Immediate` that this package uses. */
class SchedulerTimer {
  readonly #callback: () => void
  /** Null for an immediate. */
  readonly #delayMs: number | null
  readonly #repeats: boolean
  #pending: AbortController | null = null
  #hasRef = true

  constructor(callback: () => void, delayMs: number | null, repeats = false) {
    this.#callback = callback
    this.#delayMs = delayMs
    this.#repeats = repeats
    this.refresh()
  }

  /** Restarts the delay, because the scheduler cannot unref a wait that has begun. */
  unref(): this {
    this.#hasRef = false
    return this.#pending === null ? this : this.refresh()
  }

  refresh(): this {
    this.close()
    this.#pending = new AbortController()
    void this.#run(this.#pending.signal)
    return this
  }

  close(): void {
    this.#pending?.abort(null)
    this.#pending = null
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { scheduler } = process.getBuiltinModule('node:timers/promises')
    const real = Object.getPrototypeOf(scheduler) as typeof Scheduler
    const options = { signal, ref: this.#hasRef }
    if (this.#delayMs === null) await real.yield.call(scheduler)
    else await real.wait.call(scheduler, this.#delayMs, options).catch(() => undefined)
    if (signal.aborted) return
    this.#pending = null
    if (this.#repeats) this.refresh()
    this.#callback()
  }
}

const clear = (timer?: SchedulerTimer): void => timer?.close()

export const schedulerTimers = {
  setTimeout: (callback: Callback, delayMs = 1, ...args: unknown[]) =>
    new SchedulerTimer(() => callback(...args), delayMs),
  setInterval: (callback: Callback, delayMs = 1, ...args: unknown[]) =>
    new SchedulerTimer(() => callback(...args), delayMs, true),
  setImmediate: (callback: Callback, ...args: unknown[]) =>
    new SchedulerTimer(() => callback(...args), null),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
} as unknown as Pick<typeof timers, TimerName>
