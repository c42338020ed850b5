import type { Clock } from '../../src/ports/clock.ts'
import { Purgatory } from './purgatory.ts'

const MAX_DELAYED_PRODUCES = 100_000
const MAX_DELAYED_FETCHES = 100_000
const MAX_DELAYED_DELETIONS = 10_000

/**
 * Defers the effects of partition changes until the replica state is consistent, like Kafka's
 * ActionQueue. A step is the synchronous handling of one request, timer or I/O completion. When the
 * outermost step ends, the runner checks the purgatories for each changed partition, notifies
 * listeners and flushes outgoing requests.
 */
export class StepRunner {
  readonly producePurgatory: Purgatory
  readonly deleteRecordsPurgatory: Purgatory
  readonly fetchPurgatory: Purgatory
  readonly #changedKeys = new Set<string>()
  readonly #immediateListeners: ((key: string) => void)[] = []
  readonly #changeListeners: ((key: string) => void)[] = []
  readonly #stepEndListeners: (() => void)[] = []
  #deferred: (() => void)[] = []
  #depth = 0

  constructor(clock: Clock) {
    const purgatory = (name: string, limit: number) => new Purgatory({ clock, name, limit })
    this.producePurgatory = purgatory('produce.wait', MAX_DELAYED_PRODUCES)
    this.deleteRecordsPurgatory = purgatory('delete-records.wait', MAX_DELAYED_DELETIONS)
    this.fetchPurgatory = purgatory('fetch.wait', MAX_DELAYED_FETCHES)
  }

  run<T>(step: () => T): T {
    this.#depth += 1
    try {
      const result = step()
      if (this.#depth === 1) this.#drain()
      return result
    } finally {
      this.#depth -= 1
    }
  }

  partitionChanged(key: string): void {
    for (const listener of this.#immediateListeners) listener(key)
    this.#changedKeys.add(key)
    if (this.#depth === 0) this.run(() => {})
  }

  /** Runs `action` at the end of the current step, after the purgatories are checked. */
  defer(action: () => void): void {
    this.#deferred.push(action)
  }

  /** Calls `listener` as soon as a partition changes, in the middle of the step. */
  onChangeImmediately(listener: (key: string) => void): void {
    this.#immediateListeners.push(listener)
  }

  /** Calls `listener` for each changed partition, after its delayed operations are checked. */
  onChange(listener: (key: string) => void): void {
    this.#changeListeners.push(listener)
  }

  onStepEnd(listener: () => void): void {
    this.#stepEndListeners.push(listener)
  }

  /** Completes all delayed operations. */
  close(): void {
    this.producePurgatory.close()
    this.deleteRecordsPurgatory.close()
    this.fetchPurgatory.close()
  }

  #drain(): void {
    do {
      for (const key of this.#changedKeys) {
        this.#changedKeys.delete(key)
        this.producePurgatory.check(key)
        this.deleteRecordsPurgatory.check(key)
        this.fetchPurgatory.check(key)
        for (const listener of this.#changeListeners) listener(key)
      }
      if (this.#deferred.length > 0) {
        const actions = this.#deferred
        this.#deferred = []
        for (const action of actions) action()
      }
      for (const listener of this.#stepEndListeners) listener()
    } while (this.#changedKeys.size > 0 || this.#deferred.length > 0)
  }
}
