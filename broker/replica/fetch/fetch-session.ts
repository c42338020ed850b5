import type { Offset } from '../../../src/base/ids.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { ZERO_UUID, type Uuid } from '../../../src/base/uuid.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { FetchEntry, FetchPartitionResult } from './fetch-result.ts'

/** A requested partition and the offsets last sent for it in this session (initially -1). */
export interface SessionPartition {
  /** Based on the topic ID if the request has one, otherwise on the name. */
  readonly key: string
  /** From the latest request. `topic` is '' if the topic ID could not be resolved. */
  entry: FetchEntry
  highWatermark: Offset
  logStartOffset: Offset
}

export type PartitionRef = Pick<FetchEntry, 'topic' | 'topicId' | 'partition'>

const EPOCH_MAX = 2_147_483_647
const UNKNOWN_OFFSET = -1

/** The epoch wraps to 1, because 0 requests a new session. */
export function nextSessionEpoch(epoch: number): number {
  return epoch === EPOCH_MAX ? 1 : epoch + 1
}

/**
 * An incremental fetch session (KIP-227). A partition that returned records moves to the end of the
 * read order, so that the response size limit cannot starve the others.
 */
export class FetchSession {
  readonly id: number
  readonly isPrivileged: boolean
  readonly usesTopicIds: boolean
  readonly createdAtMs: number
  lastUsedMs: number
  /** The epoch that the next request must carry. */
  epoch = 1
  readonly #partitions = new Map<string, SessionPartition>()

  constructor(
    options: Pick<FetchSession, 'id' | 'isPrivileged' | 'usesTopicIds' | 'createdAtMs'>,
    partitions: readonly SessionPartition[],
  ) {
    this.id = options.id
    this.isPrivileged = options.isPrivileged
    this.usesTopicIds = options.usesTopicIds
    this.createdAtMs = options.createdAtMs
    this.lastUsedMs = options.createdAtMs
    for (const partition of partitions) this.#partitions.set(partition.key, partition)
  }

  get size(): number {
    return this.#partitions.size
  }

  /** The partitions in read order. */
  get partitions(): readonly SessionPartition[] {
    return [...this.#partitions.values()]
  }

  /** Returns the partitions of `wanted`. A partition in both lists is removed, as in Kafka. */
  update(
    wanted: readonly FetchEntry[],
    forgotten: readonly PartitionRef[],
  ): readonly SessionPartition[] {
    const updated = wanted.map((entry) => {
      const partition = this.#partitions.get(sessionKey(entry)) ?? newSessionPartition(entry)
      partition.entry = entry
      this.#partitions.set(partition.key, partition)
      return partition
    })

    for (const each of forgotten) this.#partitions.delete(sessionKey(each))
    return updated
  }

  /**
   * Returns the results that an incremental response must include: those with records, an error, a
   * diverging epoch, a preferred replica or changed offsets.
   */
  filterChanged(
    requested: readonly SessionPartition[],
    results: readonly FetchPartitionResult[],
  ): readonly FetchPartitionResult[] {
    return results.filter((result, index) => {
      const partition = requested[index]
      if (partition === undefined || !updateCachedOffsets(partition, result)) return false
      if (result.records.length > 0) this.#rotate(partition)
      return true
    })
  }

  #rotate(partition: SessionPartition): void {
    if (!this.#partitions.delete(partition.key)) return
    this.#partitions.set(partition.key, partition)
  }
}

export function newSessionPartition(entry: FetchEntry): SessionPartition {
  return {
    key: sessionKey(entry),
    entry,
    highWatermark: UNKNOWN_OFFSET,
    logStartOffset: UNKNOWN_OFFSET,
  }
}

/** Caches the offsets of a result and returns whether the response must include it. */
export function updateCachedOffsets(
  partition: SessionPartition,
  result: FetchPartitionResult,
): boolean {
  const isSuccess = result.error === ErrorCode.NONE
  const highWatermark = isSuccess ? result.highWatermark : UNKNOWN_OFFSET
  const logStartOffset = isSuccess ? result.logStartOffset : UNKNOWN_OFFSET
  const mustRespond =
    result.records.length > 0 ||
    partition.highWatermark !== highWatermark ||
    partition.logStartOffset !== logStartOffset ||
    result.preferredReadReplica !== -1 ||
    result.divergingEpoch !== null ||
    !isSuccess
  partition.highWatermark = result.divergingEpoch === null ? highWatermark : UNKNOWN_OFFSET
  partition.logStartOffset = logStartOffset
  return mustRespond
}

function sessionKey({ topic, topicId, partition }: PartitionRef): string {
  return topicPartitionKey(isId(topicId) ? topicId : topic, partition)
}

function isId(topicId: Uuid): boolean {
  return topicId !== ZERO_UUID
}
