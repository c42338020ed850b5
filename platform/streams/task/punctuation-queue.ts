import type { Cancellable, Punctuator } from '../api/processor.ts'

interface Schedule {
  dueMs: number
  readonly intervalMs: number
  readonly punctuator: Punctuator
}

/** The punctuators of one task that follow the same kind of time. */
export class PunctuationQueue {
  /** The earliest time at which a punctuator is due. It may be too early after a cancellation. */
  nextDueMs = Infinity
  readonly #schedules = new Set<Schedule>()

  add(dueMs: number, intervalMs: number, punctuator: Punctuator): Cancellable {
    const schedule = { dueMs, intervalMs, punctuator }
    this.#schedules.add(schedule)
    this.nextDueMs = Math.min(this.nextDueMs, dueMs)
    return { cancel: () => void this.#schedules.delete(schedule) }
  }

  /** Calls every punctuator that is due once, earliest first. Returns whether there was one. */
  run(nowMs: number): boolean {
    let hasRun = false
    while (this.nextDueMs <= nowMs) {
      let next: Schedule | null = null
      for (const each of this.#schedules) if (next === null || each.dueMs < next.dueMs) next = each
      this.nextDueMs = next?.dueMs ?? Infinity
      if (next === null || next.dueMs > nowMs) break
      next.dueMs += (Math.floor((nowMs - next.dueMs) / next.intervalMs) + 1) * next.intervalMs
      next.punctuator(nowMs)
      hasRun = true
    }
    return hasRun
  }
}
