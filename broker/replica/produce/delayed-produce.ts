import type { LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { AppendResult } from '../../log/append-result.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { Partition } from '../partition.ts'
import type { CompletionReason, DelayedOperation } from '../purgatory.ts'

/**
 * A Produce request with acks=all that waits for the high watermark. A partition stops waiting if
 * this broker loses its leadership. At the deadline the remaining partitions get REQUEST_TIMED_OUT,
 * and their records stay in the log.
 */
export class DelayedProduce implements DelayedOperation {
  readonly #hosted: Pick<HostedPartitions, 'find'>
  readonly #results: AppendResult[]
  readonly #respond: (results: readonly AppendResult[]) => void
  /** The appends that are not committed yet, by their index in `#results`. */
  readonly #pending = new Map<number, AppendResult>()
  /** The indexes of each partition's appends. */
  readonly #indexes = new Map<string, number[]>()

  constructor(
    hosted: Pick<HostedPartitions, 'find'>,
    results: AppendResult[],
    respond: (results: readonly AppendResult[]) => void,
  ) {
    this.#hosted = hosted
    this.#results = results
    this.#respond = respond
    for (const [index, result] of results.entries()) {
      if (result.error !== ErrorCode.NONE) continue
      this.#pending.set(index, result)
      const key = topicPartitionKey(result.topic, result.partition)
      const indexes = this.#indexes.get(key)
      if (indexes === undefined) this.#indexes.set(key, [index])
      else indexes.push(index)
    }
  }

  get keys(): readonly string[] {
    return [...this.#indexes.keys()]
  }

  /** Checking all partitions for each change would take quadratic time. */
  isReady(key: string | null): boolean {
    for (const index of (key === null ? this.#pending.keys() : this.#indexes.get(key)) ?? []) {
      this.#check(index)
    }
    for (const index of this.#pending.keys()) if (!this.#check(index)) return false
    return true
  }

  complete(reason: CompletionReason): void {
    const error =
      reason === 'closed' ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.REQUEST_TIMED_OUT
    for (const [index, result] of this.#pending) this.#fail(index, result, error)
    this.#respond(this.#results)
  }

  /** Returns whether the append has its outcome. */
  #check(index: number): boolean {
    const result = this.#pending.get(index)
    if (result === undefined) return true
    const { partition } = this.#hosted.find(result.topic, result.partition)
    const error =
      partition === null
        ? ErrorCode.NOT_LEADER_OR_FOLLOWER
        : partition.commitOutcome(result.lastOffset + 1)
    if (error === ErrorCode.NONE) this.#pending.delete(index)
    else if (error !== null) this.#fail(index, result, error)
    return error !== null
  }

  #fail(index: number, result: AppendResult, error: ErrorCode): void {
    this.#pending.delete(index)
    const { partition } = this.#hosted.find(result.topic, result.partition)
    partition?.emit('produce.unanswered', { errorCode: error, offset: result.baseOffset })
    this.#results[index] = { ...result, error, currentLeader: partition?.currentLeader }
  }
}

/** A coordinator's wait for one offset to be committed within one leader epoch. */
export class DelayedCommit implements DelayedOperation {
  readonly #partition: Partition
  readonly #offset: Offset
  readonly #leaderEpoch: LeaderEpoch
  readonly #done: (error: ErrorCode) => void

  constructor(
    partition: Partition,
    offset: Offset,
    leaderEpoch: LeaderEpoch,
    done: (error: ErrorCode) => void,
  ) {
    this.#partition = partition
    this.#offset = offset
    this.#leaderEpoch = leaderEpoch
    this.#done = done
  }

  isReady(): boolean {
    return this.#outcome() !== null
  }

  complete(reason: CompletionReason): void {
    const late =
      reason === 'closed' ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.REQUEST_TIMED_OUT
    this.#done(this.#outcome() ?? late)
  }

  #outcome(): ErrorCode | null {
    const { isLeader, leaderEpoch, log } = this.#partition
    if (!isLeader || leaderEpoch !== this.#leaderEpoch) return ErrorCode.NOT_LEADER_OR_FOLLOWER
    return log.highWatermark > this.#offset ? ErrorCode.NONE : null
  }
}
