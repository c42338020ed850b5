import type { LeaderEpoch, Offset } from '../../base/ids.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import { ZERO_UUID } from '../../base/uuid.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import { offsetCommitApi, type OffsetCommitResponse } from '../../wire/messages/08-offset-commit.ts'
import { offsetFetchApi, type OffsetFetchResponse } from '../../wire/messages/09-offset-fetch.ts'
import { byTopic } from '../by-topic.ts'
import type { Cluster } from '../network/cluster.ts'
import type { Coordinator } from '../network/coordinator.ts'
import { KafkaError } from '../kafka-error.ts'

/** OffsetCommit and OffsetFetch use topic IDs from v10. */
const LAST_VERSION_WITH_NAMES = 9
const FIRST_VERSION_WITH_GROUPS = 8
const FIRST_VERSION_WITH_REQUIRE_STABLE = 7
const FIRST_VERSION_WITH_MEMBER = 9

export interface OffsetAndMetadata extends TopicPartition {
  /** The offset of the next record to consume. */
  readonly offset: Offset
  /** The leader epoch of the last consumed record. Default: -1 (unknown). */
  readonly leaderEpoch?: LeaderEpoch
  readonly metadata?: string | null
}

/** A consumer that is not a member uses generation -1 and an empty member ID. */
export interface CommitIdentity {
  readonly generation: number
  readonly memberId: string
  readonly groupInstanceId: string | null
}

/** A consumer's group membership, as passed to `sendOffsetsToTransaction`. */
export interface ConsumerGroupMetadata extends CommitIdentity {
  readonly groupId: string
}

/** Called before each OffsetCommit request. The function that it returns receives the outcome. */
export type CommitObserver = (
  offsets: readonly OffsetAndMetadata[],
  identity: CommitIdentity,
) => (error: Error | null, response: OffsetCommitResponse | null) => void

/** Sends OffsetCommit and OffsetFetch requests, without retries. */
export class GroupOffsets {
  readonly #cluster: Cluster
  readonly #coordinator: Coordinator
  readonly #reader: (() => CommitIdentity) | null
  readonly #observer: CommitObserver | undefined

  /** `reader` supplies the member ID and epoch for OffsetFetch under the consumer protocol. */
  constructor(
    cluster: Cluster,
    coordinator: Coordinator,
    reader: (() => CommitIdentity) | null = null,
    observer?: CommitObserver,
  ) {
    this.#cluster = cluster
    this.#coordinator = coordinator
    this.#reader = reader
    this.#observer = observer
  }

  /** Fails with the first partition error. */
  commit(
    offsets: readonly OffsetAndMetadata[],
    identity: CommitIdentity,
    done: (error: Error | null) => void,
  ): void {
    if (offsets.length === 0) return this.#later(() => done(null))
    const { generation, memberId, groupInstanceId } = identity
    const topics = this.#byTopic(offsets, toCommittedPartition)
    const call = {
      api: offsetCommitApi,
      limits: this.#limits(topics),
      body: (version: number) => ({
        groupId: this.#coordinator.key,
        generationIdOrMemberEpoch: generation,
        memberId,
        ...(version >= 7 ? { groupInstanceId } : {}),
        topics,
      }),
    }
    const onOutcome = this.#observer?.(offsets, identity)
    this.#coordinator.request(call, (error, response) => {
      onOutcome?.(error, response)
      done(error ?? this.#commitError(response))
    })
  }

  /** The result omits partitions that have no committed offset. */
  fetch(
    partitions: readonly TopicPartition[],
    done: (error: Error | null, offsets: ReadonlyMap<string, OffsetAndMetadata> | null) => void,
  ): void {
    const topics = this.#byTopic(partitions, (each) => each.partition).map((topic) => ({
      name: topic.name,
      topicId: topic.topicId,
      partitionIndexes: topic.partitions,
    }))
    const groupId = this.#coordinator.key
    const call = {
      api: offsetFetchApi,
      limits: this.#limits(topics),
      body: (version: number) => ({
        ...(version >= FIRST_VERSION_WITH_GROUPS
          ? { groups: [{ groupId, topics, ...this.#memberFor(version) }] }
          : { groupId, topics: topics.map(({ topicId: _id, ...topic }) => topic) }),
        ...(version >= FIRST_VERSION_WITH_REQUIRE_STABLE ? { requireStable: true } : {}),
      }),
    }
    this.#coordinator.request(call, (error, response, version) => {
      if (error !== null || response === null) return done(error, null)
      const result = this.#readFetch(response, version)
      if (result instanceof Error) done(result, null)
      else done(null, result)
    })
  }

  #memberFor(version: number): { readonly memberId?: string; readonly memberEpoch?: number } {
    const reader = this.#reader?.()
    const isMember = reader !== undefined && reader.generation >= 0
    if (version < FIRST_VERSION_WITH_MEMBER || !isMember) return {}
    return { memberId: reader.memberId, memberEpoch: reader.generation }
  }

  #commitError(response: OffsetCommitResponse | null): Error | null {
    for (const topic of response?.topics ?? []) {
      for (const partition of topic.partitions) {
        const name = this.#nameOf(topic)
        const where = `committing offset of ${topicPartitionKey(name, partition.partitionIndex)}`
        const error = this.#coordinator.check(partition.errorCode, where)
        if (error !== null) return error
      }
    }
    return null
  }

  #readFetch(
    response: OffsetFetchResponse,
    version: number,
  ): ReadonlyMap<string, OffsetAndMetadata> | Error {
    const group = version >= FIRST_VERSION_WITH_GROUPS ? response.groups[0] : response
    if (group === undefined)
      return new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, 'the response contains no group')
    const error = this.#coordinator.check(group.errorCode)
    if (error !== null) return error
    const offsets = new Map<string, OffsetAndMetadata>()
    for (const topic of group.topics) {
      const name = this.#nameOf(topic)
      for (const each of topic.partitions) {
        const partitionError = this.#coordinator.check(each.errorCode)
        if (partitionError !== null) return partitionError
        if (each.committedOffset < 0) continue
        offsets.set(topicPartitionKey(name, each.partitionIndex), {
          topic: name,
          partition: each.partitionIndex,
          offset: Number(each.committedOffset),
          leaderEpoch: each.committedLeaderEpoch,
          metadata: each.metadata,
        })
      }
    }
    return offsets
  }

  #byTopic<From extends TopicPartition, To>(
    items: readonly From[],
    map: (item: From) => To,
  ): { name: string; topicId: string; partitions: To[] }[] {
    return byTopic(items).map(({ topic, items: partitions }) => ({
      name: topic,
      topicId: this.#cluster.metadata.topic(topic)?.id ?? ZERO_UUID,
      partitions: partitions.map(map),
    }))
  }

  /** Uses topic IDs only if all of them are known. */
  #limits(topics: readonly { readonly topicId: string }[]): { readonly max?: number } {
    const hasIds = topics.every(({ topicId }) => topicId !== ZERO_UUID)
    return hasIds ? {} : { max: LAST_VERSION_WITH_NAMES }
  }

  #nameOf(topic: { readonly name?: string; readonly topicId?: string }): string {
    const { name = '', topicId = ZERO_UUID } = topic
    return name === '' ? (this.#cluster.metadata.topicName(topicId) ?? '') : name
  }

  #later(fn: () => void): void {
    this.#cluster.ports.clock.after(0, 'client.refused', fn)
  }
}

/** A partition of an OffsetCommit or TxnOffsetCommit request. */
export function toCommittedPartition(each: OffsetAndMetadata) {
  return {
    partitionIndex: each.partition,
    committedOffset: each.offset,
    committedLeaderEpoch: each.leaderEpoch ?? -1,
    committedMetadata: each.metadata ?? '',
  }
}
