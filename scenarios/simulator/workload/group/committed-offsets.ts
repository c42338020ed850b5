import { ConnectionError } from '../../../../src/base/errors.ts'
import { topicPartitionKey } from '../../../../src/base/topic-partition.ts'
import type { CommitObserver, GroupOffsets } from '../../../../src/client/consumer/group-offsets.ts'
import {
  PROBE_OFFSET,
  type CommitOperation,
  type CommittedOperation,
  type Operation,
} from '../../history/operation.ts'
import type { ClientLink } from '../client-link.ts'
import {
  beginOperation,
  errorOfCode,
  outcomeOf,
  type EndOperation,
  type Unsuccessful,
} from '../outcome.ts'
import type { IncarnationContext } from '../workload-actor.ts'

export interface CommittedOffsetsOptions {
  readonly link: ClientLink
  readonly context: IncarnationContext
  readonly groupId: string
  readonly topic: string
  /** Records the generation of each commit as a member epoch (KIP-848). */
  readonly isMemberEpoch?: boolean
}

/** Records the client's OffsetCommit and OffsetFetch requests, one operation per partition. */
export class CommittedOffsets {
  readonly #options: CommittedOffsetsOptions
  readonly #open = new Set<EndOperation<never>>()

  constructor(options: CommittedOffsetsOptions) {
    this.#options = options
  }

  readonly commitObserver: CommitObserver = (offsets, { generation }) => {
    const { link, context, groupId: group, isMemberEpoch = false } = this.#options
    if (link.isClosed) return () => undefined
    const invoked = offsets.map(({ topic, partition, offset }) => {
      const operation: CommitOperation = {
        op: 'commit',
        group,
        member: context.process,
        generation,
        topic,
        partition,
        offset,
        ...(offset >= PROBE_OFFSET && { expects: 'refused' }),
        ...(isMemberEpoch && { isMemberEpoch }),
      }
      return { partition, end: this.#begin(operation, (error) => outcomeOf('commit', error)) }
    })
    return (error, response) => {
      const results = response?.topics.flatMap(({ partitions }) => partitions)
      for (const { partition, end } of invoked) {
        const result = results?.find((one) => one.partitionIndex === partition)
        if (result !== undefined) end(errorOfCode(result.errorCode))
        else end(error ?? new ConnectionError('the response omits the partition'))
      }
    }
  }

  /** Sends one OffsetFetch through `source`. */
  read(
    source: GroupOffsets,
    partitions: readonly number[],
    done: (error: Error | null, offsets: ReadonlyMap<number, number>) => void,
  ): void {
    const { link, groupId, topic } = this.#options
    const invoked = partitions.map((partition) => {
      const operation: CommittedOperation = { op: 'committed', group: groupId, topic, partition }
      return { partition, end: this.#begin(operation, () => 'fail') }
    })
    const requested = partitions.map((partition) => ({ topic, partition }))
    source.fetch(requested, (error, found) => {
      if (link.isClosed) return
      const offsets = new Map<number, number>()
      for (const { partition, end } of invoked) {
        if (error !== null) {
          end(error)
          continue
        }

        const committed = found?.get(topicPartitionKey(topic, partition))
        const offset = committed?.offset ?? -1
        link.sawEpoch(topic, partition, committed?.leaderEpoch ?? -1)
        offsets.set(partition, offset)
        end(null, { offset })
      }
      done(error, offsets)
    })
  }

  abandon(): void {
    for (const end of this.#open) end('crashed')
    this.#open.clear()
  }

  #begin<Op extends Operation>(
    operation: Op,
    onError: (error: Error) => Unsuccessful,
  ): EndOperation<Op> {
    const end = beginOperation(this.#options.context, operation, onError)
    this.#open.add(end)
    return (error, result) => {
      if (this.#open.delete(end)) end(error, result)
    }
  }
}
