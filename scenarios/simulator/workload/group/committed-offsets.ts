import { ConnectionError } from '../../../../src/base/errors.ts'
import { topicPartitionKey } from '../../../../src/base/topic-partition.ts'
import type { CommitObserver, GroupOffsets } from '../../../../src/client/consumer/group-offsets.ts'
import {
  PROBE_OFFSET,
  type CommitOperation,
  type CommittedOperation,
} from '../../history/operation.ts'
import type { ClientLink } from '../client-link.ts'
import { errorNameOf, errorOfCode, outcomeOf } from '../outcome.ts'
import type { IncarnationContext } from '../workload-actor.ts'

export interface CommittedOffsetsOptions {
  readonly link: ClientLink
  readonly context: IncarnationContext
  readonly groupId: string
  readonly topic: string
  /** Records the generation of each commit as a member epoch (KIP-848). */
  readonly isMemberEpoch?: boolean
}

interface Invoked<Op> {
  readonly index: number
  readonly operation: Op
}

/** Records the client's OffsetCommit and OffsetFetch requests, one operation per partition. */
export class CommittedOffsets {
  readonly #options: CommittedOffsetsOptions
  readonly #open = new Set<Invoked<CommitOperation | CommittedOperation>>()

  constructor(options: CommittedOffsetsOptions) {
    this.#options = options
  }

  readonly commitObserver: CommitObserver = (offsets, { generation }) => {
    const { link, context, groupId: group, isMemberEpoch = false } = this.#options
    const { history, process } = context
    if (link.isClosed) return () => undefined
    const invoked = offsets.map(({ topic, partition, offset }) => {
      const operation: CommitOperation = {
        op: 'commit',
        group,
        member: process,
        generation,
        topic,
        partition,
        offset,
        ...(offset >= PROBE_OFFSET && { expects: 'refused' }),
        ...(isMemberEpoch && { isMemberEpoch }),
      }
      const each = { index: history.invoke(process, operation), operation }
      this.#open.add(each)
      return each
    })
    return (error, response) => {
      const results = response?.topics.flatMap(({ partitions }) => partitions)
      for (const each of invoked) {
        const result = results?.find((one) => one.partitionIndex === each.operation.partition)
        if (result !== undefined) this.#end(each, errorOfCode(result.errorCode))
        else this.#end(each, error ?? new ConnectionError('the response omits the partition'))
      }
    }
  }

  /** Sends one OffsetFetch through `source`. */
  read(
    source: GroupOffsets,
    partitions: readonly number[],
    done: (error: Error | null, offsets: ReadonlyMap<number, number>) => void,
  ): void {
    const { link, context, groupId, topic } = this.#options
    const { history, process } = context
    const invoked = partitions.map((partition): Invoked<CommittedOperation> => {
      const operation = { op: 'committed', group: groupId, topic, partition } as const
      const each = { index: history.invoke(process, operation), operation }
      this.#open.add(each)
      return each
    })
    const requested = partitions.map((partition) => ({ topic, partition }))
    source.fetch(requested, (error, found) => {
      if (link.isClosed) return
      const offsets = new Map<number, number>()
      for (const each of invoked) {
        const { index, operation } = each
        this.#open.delete(each)
        if (error !== null) {
          history.end(index, process, 'fail', { ...operation, error: errorNameOf(error) })
          continue
        }
        const { partition } = operation
        const committed = found?.get(topicPartitionKey(topic, partition))
        const offset = committed?.offset ?? -1
        link.sawEpoch(topic, partition, committed?.leaderEpoch ?? -1)
        offsets.set(partition, offset)
        history.end(index, process, 'ok', { ...operation, offset })
      }
      done(error, offsets)
    })
  }

  abandon(): void {
    const { history, process } = this.#options.context
    for (const { index, operation } of this.#open) {
      history.end(index, process, 'info', { ...operation, error: 'CLIENT_CRASHED' })
    }
    this.#open.clear()
  }

  #end(each: Invoked<CommitOperation>, problem: Error | null): void {
    const { history, process } = this.#options.context
    const { index, operation } = each
    if (!this.#open.delete(each)) return
    if (problem === null) return history.end(index, process, 'ok', operation)
    const error = errorNameOf(problem)
    history.end(index, process, outcomeOf('commit', problem), { ...operation, error })
  }
}
