import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import type { Uuid } from '../../src/base/uuid.ts'

export interface MonitoredMember {
  readonly clientHost: string
  readonly clientId: string
}

export interface ClassicMember extends MonitoredMember {
  readonly partitions: readonly TopicPartition[]
}

export interface TopicAssignment {
  readonly topicId: Uuid
  readonly partitions: readonly number[]
}

export interface ActiveTasks {
  readonly subtopologyId: string
  readonly partitions: readonly number[]
}

/**
 * The members of one group. The protocols are kept apart because a group that changes protocol
 * has records of both, and each protocol's tombstones remove only its own members.
 */
export class GroupMembers {
  classic: readonly ClassicMember[] = []
  /** KIP-848 stores a member's metadata and assignment in separate records, by member ID. */
  readonly metadata = new Map<string, MonitoredMember>()
  readonly assignments = new Map<string, readonly TopicAssignment[]>()
  /** A streams group (KIP-1071) assigns tasks, whose input topics are listed by subtopology ID. */
  readonly streams = {
    metadata: new Map<string, MonitoredMember>(),
    tasks: new Map<string, readonly ActiveTasks[]>(),
    inputs: new Map<string, readonly string[]>(),
  }

  get isEmpty(): boolean {
    const maps = [this.metadata, this.assignments, ...Object.values(this.streams)]
    return this.classic.length === 0 && maps.every(({ size }) => size === 0)
  }

  /** Returns the owner of each assigned partition, keyed by `topic-partition`. */
  owners(topicNames: ReadonlyMap<Uuid, string>): ReadonlyMap<string, MonitoredMember> {
    const owners = new Map<string, MonitoredMember>()
    for (const member of this.classic) {
      for (const { topic, partition } of member.partitions) {
        owners.set(topicPartitionKey(topic, partition), member)
      }
    }
    for (const [memberId, member] of this.metadata) {
      for (const { topicId, partitions } of this.assignments.get(memberId) ?? []) {
        const topic = topicNames.get(topicId)
        if (topic === undefined) continue
        for (const partition of partitions) owners.set(topicPartitionKey(topic, partition), member)
      }
    }
    for (const [memberId, member] of this.streams.metadata) {
      for (const { subtopologyId, partitions } of this.streams.tasks.get(memberId) ?? []) {
        for (const topic of this.streams.inputs.get(subtopologyId) ?? []) {
          for (const partition of partitions)
            owners.set(topicPartitionKey(topic, partition), member)
        }
      }
    }
    return owners
  }
}
