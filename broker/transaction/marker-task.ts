import type { LeaderEpoch } from '../../src/base/ids.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import type { PartitionSet } from './partition-set.ts'
import type { Transaction } from './transaction.ts'

export interface MarkerTaskOptions {
  /** A transaction whose `PrepareCommit` or `PrepareAbort` record is committed. */
  readonly transaction: Transaction
  /** The current leader epoch of the `__transaction_state` partition. */
  readonly coordinatorEpoch: () => LeaderEpoch
  /** Called when every partition has its marker or has been deleted. */
  readonly onDone: () => void
}

export class MarkerTask {
  readonly transaction: Transaction
  readonly coordinatorEpoch: () => LeaderEpoch
  readonly #onDone: () => void
  #remaining: PartitionSet
  #isFinished = false

  constructor({ transaction, coordinatorEpoch, onDone }: MarkerTaskOptions) {
    this.transaction = transaction
    this.coordinatorEpoch = coordinatorEpoch
    this.#onDone = onDone
    this.#remaining = transaction.partitions
  }

  get remaining(): PartitionSet {
    return this.#remaining
  }

  /** True once the task is complete or cancelled. Late responses are then ignored. */
  get isFinished(): boolean {
    return this.#isFinished
  }

  /** Marks partitions as no longer needing a marker. */
  settle(partitions: readonly TopicPartition[]): void {
    if (this.#isFinished) return
    this.#remaining = this.#remaining.without(partitions)
    if (this.#remaining.size > 0) return
    this.#isFinished = true
    this.#onDone()
  }

  /** Called when another coordinator or a newer producer epoch has taken over. */
  cancel(): void {
    this.#isFinished = true
  }
}
