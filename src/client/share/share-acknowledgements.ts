import type { Offset } from '../../base/ids.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import type { Uuid } from '../../base/uuid.ts'

export type AcknowledgeType =
  /** The record was processed. */
  | 'accept'
  /** The record may be delivered again. */
  | 'release'
  /** The record must not be delivered again. */
  | 'reject'
  /** The record is still being processed, so its acquisition lock is renewed. */
  | 'renew'

/** The wire values. A gap is an offset that has no record. */
const TYPES = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const

type WireType = keyof typeof TYPES

export interface SharedPartition extends TopicPartition {
  readonly topicId: Uuid
}

interface Range {
  readonly type: WireType
  readonly firstOffset: Offset
  readonly lastOffset: Offset
}

interface Acknowledged {
  readonly partition: SharedPartition
  readonly ranges: Range[]
}

/** The wire format shared by ShareFetch and ShareAcknowledge. */
export interface AcknowledgementBatch {
  firstOffset: Offset
  lastOffset: Offset
  acknowledgeTypes: number[]
}

/** The acknowledgements for one request to one broker. */
export class ShareAcknowledgements {
  readonly #byPartition = new Map<string, Acknowledged>()

  get isEmpty(): boolean {
    return this.#byPartition.size === 0
  }

  get partitions(): readonly SharedPartition[] {
    return [...this.#byPartition.values()].map(({ partition }) => partition)
  }

  /** Renewals need their own ShareAcknowledge request, because a fetch could outlast the lock. */
  get hasRenewal(): boolean {
    return [...this.#byPartition.values()].some(({ ranges }) =>
      ranges.some(({ type }) => type === 'renew'),
    )
  }

  add(
    partition: SharedPartition,
    type: WireType,
    firstOffset: Offset,
    lastOffset: Offset = firstOffset,
  ): void {
    const key = topicPartitionKey(partition.topic, partition.partition)
    const known = this.#byPartition.get(key)
    const range = { type, firstOffset, lastOffset }
    if (known === undefined) this.#byPartition.set(key, { partition, ranges: [range] })
    else known.ranges.push(range)
  }

  /** Returns the acknowledged offsets of a partition, excluding gaps. */
  offsetsOf({ topic, partition }: TopicPartition): readonly Offset[] {
    const ranges = this.#byPartition.get(topicPartitionKey(topic, partition))?.ranges ?? []
    return ranges
      .filter(({ type }) => type !== 'gap')
      .flatMap(({ firstOffset, lastOffset }) =>
        Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => firstOffset + index),
      )
  }

  /** Sorts by offset, as brokers require, and merges adjacent ranges of the same type. */
  batchesOf({ topic, partition }: TopicPartition): AcknowledgementBatch[] {
    const ranges = this.#byPartition.get(topicPartitionKey(topic, partition))?.ranges ?? []
    const batches: AcknowledgementBatch[] = []
    for (const range of ranges.toSorted((a, b) => a.firstOffset - b.firstOffset)) {
      const type = TYPES[range.type]
      const last = batches.at(-1)
      const isAdjacent =
        last?.acknowledgeTypes[0] === type && last.lastOffset + 1 === range.firstOffset
      if (last !== undefined && isAdjacent) last.lastOffset = range.lastOffset
      else {
        const { firstOffset, lastOffset } = range
        batches.push({ firstOffset, lastOffset, acknowledgeTypes: [type] })
      }
    }
    return batches
  }
}
