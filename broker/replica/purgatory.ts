import { assert } from '../../src/base/assert.ts'
import type { Clock, Timer } from '../../src/ports/clock.ts'

/** `expired` means that the deadline passed, and `closed` that the broker is shutting down. */
export type CompletionReason = 'ready' | 'expired' | 'closed'

export interface DelayedOperation {
  /** Called with null initially and then with each changed key. Must be cheap and not respond. */
  isReady(key: string | null): boolean
  /** Called exactly once. */
  complete(reason: CompletionReason): void
}

export interface PurgatoryOptions {
  readonly clock: Clock
  /** Names the timers in traces. */
  readonly name: string
  /** Maximum number of waiting operations. Further ones expire immediately. */
  readonly limit: number
}

interface Entry {
  readonly operation: DelayedOperation
  readonly keys: readonly string[]
  readonly deadlineMs: number
  /** Null if the operation has no deadline. */
  readonly cohort: Cohort | null
  isDone: boolean
}

/**
 * The entries that share a timeout. They expire in arrival order, so one timer serves them all.
 * Most entries complete early, which would make a timer per entry wasteful.
 */
interface Cohort {
  readonly timeoutMs: number
  readonly entries: Set<Entry>
  timer: Timer | null
}

/**
 * Holds delayed operations, indexed by the partitions they wait on. Each completes once: when it is
 * ready, at its deadline or on close. Changes caused by a completion are queued and checked
 * afterwards, so checks never nest.
 */
export class Purgatory {
  readonly #options: PurgatoryOptions
  readonly #byKey = new Map<string, Set<Entry>>()
  readonly #changedKeys = new Set<string>()
  readonly #cohorts = new Map<number, Cohort>()
  #size = 0
  #isChecking = false
  #isClosed = false

  constructor(options: PurgatoryOptions) {
    assert(options.limit >= 1, 'a purgatory holds at least one operation')
    this.#options = options
  }

  get size(): number {
    return this.#size
  }

  /** Completes the operation now if it is ready, and otherwise waits up to `timeoutMs`. */
  watch(operation: DelayedOperation, keys: readonly string[], timeoutMs: number): void {
    if (operation.isReady(null)) return operation.complete('ready')
    if (this.#isClosed) return operation.complete('closed')
    if (this.#size >= this.#options.limit) return operation.complete('expired')
    const cohort = timeoutMs === Infinity ? null : this.#cohort(Math.max(0, timeoutMs))
    const deadlineMs = this.#options.clock.monoMs() + timeoutMs
    const entry: Entry = { operation, keys, deadlineMs, cohort, isDone: false }
    this.#size += 1
    for (const key of keys) this.#watchers(key).add(entry)
    if (cohort === null) return
    cohort.entries.add(entry)
    if (cohort.timer === null) this.#wakeAfter(cohort, cohort.timeoutMs)
  }

  /** Completes the operations that wait on `key` and are now ready. */
  check(key: string): void {
    if (!this.#byKey.has(key)) return
    this.#changedKeys.add(key)
    if (this.#isChecking) return
    this.#isChecking = true
    try {
      for (const changed of this.#changedKeys) {
        this.#changedKeys.delete(changed)
        this.#checkKey(changed)
      }
    } finally {
      this.#isChecking = false
    }
  }

  completeAll(reason: CompletionReason): void {
    const entries = new Set([...this.#byKey.values()].flatMap((watchers) => [...watchers]))
    for (const entry of entries) this.#finish(entry, reason)
  }

  /** Completes all waiting operations. Later ones complete immediately. */
  close(): void {
    this.#isClosed = true
    this.completeAll('closed')
    for (const { timer } of this.#cohorts.values()) {
      if (timer !== null) this.#options.clock.cancel(timer)
    }
    this.#cohorts.clear()
  }

  #cohort(timeoutMs: number): Cohort {
    const known = this.#cohorts.get(timeoutMs)
    if (known !== undefined) return known
    const cohort: Cohort = { timeoutMs, entries: new Set(), timer: null }
    this.#cohorts.set(timeoutMs, cohort)
    return cohort
  }

  #wakeAfter(cohort: Cohort, delayMs: number): void {
    cohort.timer = this.#options.clock.after(delayMs, this.#options.name, () => {
      cohort.timer = null
      this.#expire(cohort)
    })
  }

  /** Expires the due entries and sets the timer for the next. Drops an empty cohort. */
  #expire(cohort: Cohort): void {
    const nowMs = this.#options.clock.monoMs()
    for (const entry of cohort.entries) {
      if (entry.deadlineMs > nowMs) {
        if (cohort.timer === null) this.#wakeAfter(cohort, entry.deadlineMs - nowMs)
        return
      }
      this.#finish(entry, 'expired')
    }
    if (cohort.timer === null) this.#cohorts.delete(cohort.timeoutMs)
  }

  #checkKey(key: string): void {
    const watchers = this.#byKey.get(key)
    if (watchers === undefined) return
    for (const entry of Array.from(watchers)) {
      if (!entry.isDone && entry.operation.isReady(key)) this.#finish(entry, 'ready')
    }
  }

  #watchers(key: string): Set<Entry> {
    const known = this.#byKey.get(key)
    if (known !== undefined) return known
    const watchers = new Set<Entry>()
    this.#byKey.set(key, watchers)
    return watchers
  }

  #finish(entry: Entry, reason: CompletionReason): void {
    if (entry.isDone) return
    entry.isDone = true
    this.#size -= 1
    entry.cohort?.entries.delete(entry)
    for (const key of entry.keys) {
      const watchers = this.#byKey.get(key)
      watchers?.delete(entry)
      if (watchers?.size === 0) this.#byKey.delete(key)
    }
    entry.operation.complete(reason)
  }
}
