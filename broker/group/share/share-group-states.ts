import type { Offset } from '../../../src/base/ids.ts'
import type { Uuid } from '../../../src/base/uuid.ts'
import { ErrorCode, errorMessage } from '../../../src/wire/error-codes.ts'
import type { CoordinatorRecord, CoordinatorResult } from '../../coordinator/outcome.ts'
import type { ShardContext } from '../group.ts'
import type { TopicPartitions } from '../modern/assignment.ts'
import { recordOf } from '../records.ts'
import {
  statePartitionsValue,
  union,
  without,
  withoutTopics,
  type TrackedPartitions,
  type TrackedTopic,
  type StatePartitionMetadata,
} from './state-partition-metadata.ts'
import { ShareGroup } from './share-group.ts'
import { withInitializing, partitionsOf, type ShareGroupError } from './share-heartbeat.ts'
import { STATE_PARTITIONS } from './share-records.ts'

/** New start offsets by partition. */
export interface AlteredTopic {
  readonly topicId: Uuid
  readonly name: string
  readonly offsets: ReadonlyMap<number, Offset>
}

export interface StateDeletion {
  readonly problem: ShareGroupError | null
  /** The partitions whose state the share coordinator must delete. */
  readonly topics: readonly TopicPartitions[]
  /** Errors, by name, for topics that have no state to delete. */
  readonly unknown: ReadonlyMap<string, ShareGroupError>
}

/**
 * Writes a record before and after each request to the share coordinator, so that the operation can
 * be resumed if the group coordinator fails in between.
 */
export class ShareGroupStates {
  readonly #context: ShardContext

  constructor(context: ShardContext) {
    this.#context = context
  }

  /** Records the result of initializing share partitions. */
  completeInitialization(
    groupId: string,
    topics: readonly TopicPartitions[],
    isInitialized: boolean,
  ): CoordinatorResult<null> {
    const group = this.#find(groupId)
    if (group === null) return { records: [], response: null }
    const { initializing, initialized, deleting } = group.statePartitions
    const initializingNow = without(initializing, topics)
    const initializedNow = isInitialized ? union(initialized, this.#named(topics)) : initialized
    const statePartitions = { initializing: initializingNow, initialized: initializedNow, deleting }
    return { records: [recordFor(groupId, statePartitions)], response: null }
  }

  /** Starts altering the offsets of an empty group, creating the group if needed. */
  alter(
    groupId: string,
    topics: readonly AlteredTopic[],
  ): CoordinatorResult<{ readonly problem: ShareGroupError | null; readonly stateEpoch: number }> {
    const group = this.#context.groups.has(groupId) ? this.#find(groupId) : new ShareGroup(groupId)
    const problem = this.#validateEmptyGroup(groupId, group)
    if (problem !== null || group === null) {
      return { records: [], response: { problem, stateEpoch: 0 } }
    }
    const response = { problem: null, stateEpoch: group.groupEpoch }
    const atMs = this.#context.clock.wallMs()
    const wanted = topics.map(
      ({ topicId, name, offsets }) =>
        [topicId, { name, partitions: new Set(offsets.keys()), atMs }] as const,
    )
    if (wanted.length === 0) return { records: [], response }
    return { records: [recordFor(groupId, withInitializing(group, new Map(wanted)))], response }
  }

  /** Marks the state of these topics for deletion. Null selects every topic. */
  beginDeletion(
    groupId: string,
    topicNames: readonly string[] | null,
  ): CoordinatorResult<StateDeletion> {
    const group = this.#find(groupId)
    const problem = this.#validateEmptyGroup(groupId, group)
    if (problem !== null || group === null) {
      return { records: [], response: { problem, topics: [], unknown: new Map() } }
    }
    return topicNames === null ? this.#deleteAll(group) : this.#deleteSome(group, topicNames)
  }

  /** Records that the share coordinator has deleted the state of these topics. */
  endDeletion(groupId: string, topicIds: readonly Uuid[]): CoordinatorResult<null> {
    const group = this.#find(groupId)
    if (group === null) return { records: [], response: null }
    const deleting = withoutTopics(group.statePartitions.deleting, topicIds)
    return { records: [recordFor(groupId, { ...group.statePartitions, deleting })], response: null }
  }

  /** Stops tracking deleted topics. The share coordinator deletes their state by itself. */
  dropTopics(deleted: ReadonlySet<Uuid>): readonly CoordinatorRecord[] {
    const records: CoordinatorRecord[] = []
    for (const group of this.#context.groups.values()) {
      if (!(group instanceof ShareGroup)) continue
      const { initializing, initialized, deleting } = group.statePartitions
      const ids = [...initializing.keys(), ...initialized.keys(), ...deleting.keys()]
      if (!ids.some((id) => deleted.has(id))) continue
      const left = {
        initializing: withoutTopics(initializing, deleted),
        initialized: withoutTopics(initialized, deleted),
        deleting: withoutTopics(deleting, deleted),
      }
      records.push(recordFor(group.groupId, left))
    }
    return records
  }

  /** Includes topics left over from an earlier, incomplete deletion. */
  #deleteAll(group: ShareGroup): CoordinatorResult<StateDeletion> {
    const { initializing, initialized, deleting } = group.statePartitions
    const left = [...deleting.keys()].flatMap((topicId) => this.#allPartitions(topicId))
    const all = union(union(initialized, initializing), new Map(left))
    const names = new Map([...all].map(([topicId, { name }]) => [topicId, name]))
    const statePartitions = { initializing: new Map(), initialized: new Map(), deleting: names }
    return {
      records: [recordFor(group.groupId, statePartitions)],
      response: { problem: null, topics: partitionsOf(all), unknown: new Map() },
    }
  }

  #deleteSome(group: ShareGroup, topicNames: readonly string[]): CoordinatorResult<StateDeletion> {
    const { initialized, deleting } = group.statePartitions
    const topics = new Map<Uuid, TrackedTopic>()
    const unknown = new Map<string, ShareGroupError>()
    for (const name of topicNames) {
      const topicId = this.#context.topics.byName(name)?.id ?? ''
      const statePartitions = initialized.get(topicId)
      const [retried] = deleting.has(topicId) ? this.#allPartitions(topicId) : []
      const topic = statePartitions ?? retried?.[1]
      if (topic !== undefined) topics.set(topicId, topic)
      else {
        const errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        const text =
          topicId === '' ? errorMessage(errorCode) : 'There is no offset information to delete.'
        unknown.set(name, { errorCode, errorMessage: text })
      }
    }
    const names = [...topics].map(([topicId, { name }]) => [topicId, name] as const)
    const statePartitions = {
      initializing: group.statePartitions.initializing,
      initialized: withoutTopics(initialized, topics.keys()),
      deleting: new Map([...deleting, ...names]),
    }
    return {
      records: [recordFor(group.groupId, statePartitions)],
      response: { problem: null, topics: partitionsOf(topics), unknown },
    }
  }

  #allPartitions(topicId: Uuid) {
    const topic = this.#context.topics.byId(topicId)
    if (topic === null) return []
    const partitions = new Set(Array.from({ length: topic.partitionCount }, (_, index) => index))
    return [[topicId, { name: topic.name, partitions, atMs: 0 }] as const]
  }

  #named(topics: readonly TopicPartitions[]): TrackedPartitions {
    const atMs = this.#context.clock.wallMs()
    return new Map(
      topics.map(({ topicId, partitions }) => {
        const name = this.#context.topics.byId(topicId)?.name ?? '<UNKNOWN>'
        return [topicId, { name, partitions: new Set(partitions), atMs }]
      }),
    )
  }

  /** Returns an error if the group is missing, has another type or has members. */
  #validateEmptyGroup(groupId: string, group: ShareGroup | null): ShareGroupError | null {
    if (group === null) {
      const isOther = this.#context.groups.has(groupId)
      const text = `Group ${groupId} ${isOther ? 'is not a share group' : 'not found'}.`
      return { errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage: text }
    }
    if (group.isEmpty) return null
    const errorCode = ErrorCode.NON_EMPTY_GROUP
    return { errorCode, errorMessage: errorMessage(errorCode) }
  }

  #find(groupId: string): ShareGroup | null {
    const group = this.#context.groups.get(groupId)
    return group instanceof ShareGroup ? group : null
  }
}

function recordFor(groupId: string, statePartitions: StatePartitionMetadata): CoordinatorRecord {
  return recordOf(STATE_PARTITIONS, { groupId }, statePartitionsValue(statePartitions))
}
