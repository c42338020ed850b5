import type { Offset } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { HostedPartitions } from './hosted-partitions.ts'
import type { CompletionReason, DelayedOperation } from './purgatory.ts'

export interface DeleteRecordsResult {
  readonly topic: string
  readonly partition: number
  readonly error: ErrorCode
  /** The lowest log start offset among the leader and its live followers; -1 on error. */
  readonly lowWatermark: Offset
}

/** `requiredOffset` is the log start offset that all replicas must reach; null after an error. */
export interface PendingDeletion {
  readonly result: DeleteRecordsResult
  readonly requiredOffset: Offset | null
}

export interface DelayedDeleteRecordsOptions {
  readonly deletions: readonly PendingDeletion[]
  readonly hosted: Pick<HostedPartitions, 'find'>
  readonly respond: (results: readonly DeleteRecordsResult[]) => void
}

/**
 * A DeleteRecords request that waits until the followers have adopted the new log start offsets. A
 * partition stops waiting if this broker loses its leadership. At the deadline the remaining
 * partitions get REQUEST_TIMED_OUT; the deletion is not undone.
 */
export class DelayedDeleteRecords implements DelayedOperation {
  readonly #options: DelayedDeleteRecordsOptions
  readonly #results: DeleteRecordsResult[]
  /** Required log start offsets, by index in `#results`. */
  readonly #pending = new Map<number, Offset>()

  constructor(options: DelayedDeleteRecordsOptions) {
    this.#options = options
    this.#results = options.deletions.map(({ result }) => result)
    options.deletions.forEach(({ requiredOffset }, index) => {
      if (requiredOffset !== null) this.#pending.set(index, requiredOffset)
    })
  }

  get keys(): readonly string[] {
    return [...this.#pending.keys()].flatMap((index) => {
      const result = this.#results[index]
      return result === undefined ? [] : topicPartitionKey(result.topic, result.partition)
    })
  }

  isReady(): boolean {
    for (const [index, requiredOffset] of this.#pending) {
      const result = this.#results[index]
      if (result === undefined) continue
      const { partition } = this.#options.hosted.find(result.topic, result.partition)
      const lowWatermark = partition?.lowWatermark ?? null
      if (lowWatermark === null) {
        this.#setResult(index, ErrorCode.NOT_LEADER_OR_FOLLOWER, -1)
        this.#pending.delete(index)
      } else if (lowWatermark >= requiredOffset) {
        this.#setResult(index, ErrorCode.NONE, lowWatermark)
        this.#pending.delete(index)
      }
    }
    return this.#pending.size === 0
  }

  complete(reason: CompletionReason): void {
    const error =
      reason === 'closed' ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.REQUEST_TIMED_OUT
    for (const index of this.#pending.keys()) {
      this.#setResult(index, error, this.#results[index]?.lowWatermark ?? -1)
    }
    this.#options.respond(this.#results)
  }

  #setResult(index: number, error: ErrorCode, lowWatermark: Offset): void {
    const result = this.#results[index]
    if (result !== undefined) this.#results[index] = { ...result, error, lowWatermark }
  }
}
