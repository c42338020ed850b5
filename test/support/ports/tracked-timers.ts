import type { Clock, Timer } from '../../../src/ports/clock.ts'

/** Wraps a clock. `pending` returns the tags of the timers that have not run or been cancelled. */
export function trackTimers(inner: Clock): { clock: Clock; pending: () => string[] } {
  const timers = new Set<Timer>()
  const clock: Clock = {
    monoMs: () => inner.monoMs(),
    wallMs: () => inner.wallMs(),
    after(delayMs, tag, fn) {
      const timer = inner.after(delayMs, tag, () => {
        timers.delete(timer)
        fn()
      })
      timers.add(timer)
      return timer
    },
    cancel(timer) {
      timers.delete(timer)
      inner.cancel(timer)
    },
    get steady() {
      return clock
    },
  }
  return { clock, pending: () => [...timers].map(({ tag }) => tag) }
}
