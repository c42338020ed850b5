// Applies the records of `__consumer_offsets` to the store. Group tombstones remove members but not
// commits: a deleted group's offsets have their own tombstones, and a group that migrates between
// the classic protocol and KIP-848 keeps its offsets.
import { WireError } from '../../src/base/errors.ts'
import { decodeAssignment } from '../../src/client/consumer/consumer-protocol.ts'
import type { ConsumerRecord } from '../../src/client/index.ts'
import {
  coordinatorKeyType,
  decodeCoordinatorKey,
  decodeCoordinatorValue,
} from '../../src/wire/coordinator-record.ts'
import {
  consumerGroupCurrentMemberAssignmentKey as assignmentKey,
  consumerGroupCurrentMemberAssignmentValue as assignmentValue,
  consumerGroupMemberMetadataKey as memberKey,
  consumerGroupMemberMetadataValue as memberValue,
  groupMetadataKey,
  groupMetadataValue,
  legacyOffsetCommitKey,
  offsetCommitKey,
  offsetCommitValue,
  streamsGroupCurrentMemberAssignmentKey as tasksKey,
  streamsGroupCurrentMemberAssignmentValue as tasksValue,
  streamsGroupMemberMetadataKey as threadKey,
  streamsGroupMemberMetadataValue as threadValue,
  streamsGroupTopologyKey as topologyKey,
  streamsGroupTopologyValue as topologyValue,
} from '../../src/wire/records/group-coordinator.ts'
import type { ClassicMember } from './group-members.ts'
import type { OffsetWindow } from './offset-store.ts'

/** Long.MAX_VALUE is decoded as Infinity, which JSON cannot represent. */
const MAX_OFFSET = 2 ** 63

type OffsetsRecord = Pick<ConsumerRecord, 'partition' | 'key' | 'value'>

/** Skips a record that is malformed or has an unknown type or version. */
export function applyRecord(store: OffsetWindow, record: OffsetsRecord, isBackfill: boolean): void {
  const { key } = record
  if (key === null) return
  try {
    switch (coordinatorKeyType(key)) {
      case legacyOffsetCommitKey.apiKey:
      case offsetCommitKey.apiKey:
        return applyCommit(store, key, record, isBackfill)
      case groupMetadataKey.apiKey:
        return applyClassicGroup(store, key, record)
      case memberKey.apiKey:
        return applyMember(store, key, record)
      case assignmentKey.apiKey:
        return applyAssignment(store, key, record)
      case threadKey.apiKey:
        return applyStreamsMember(store, key, record)
      case tasksKey.apiKey:
        return applyTasks(store, key, record)
      case topologyKey.apiKey:
        return applyTopology(store, key, record)
    }
  } catch (error) {
    if (!(error instanceof WireError)) throw error
  }
}

function applyCommit(
  store: OffsetWindow,
  key: Buffer,
  { partition: offsetsPartition, value }: OffsetsRecord,
  isBackfill: boolean,
): void {
  const isLegacy = coordinatorKeyType(key) === legacyOffsetCommitKey.apiKey
  const schema = isLegacy ? legacyOffsetCommitKey : offsetCommitKey
  const { group, topic, partition } = decodeCoordinatorKey(schema, key)
  const commit = value && decodeCoordinatorValue(offsetCommitValue, value)
  // Consumers treat a negative offset as no committed offset.
  if (commit === null || commit.offset < 0) return store.removeCommits(group, topic, partition)
  const offset = Math.min(Number(commit.offset), MAX_OFFSET)
  store.addCommit(
    { group, offsetsPartition },
    { topic, partition, offset, timestampMs: commit.commitTimestamp, isBackfill },
  )
}

function applyClassicGroup(store: OffsetWindow, key: Buffer, record: OffsetsRecord): void {
  const { group } = decodeCoordinatorKey(groupMetadataKey, key)
  const members = store.membersOf({ group, offsetsPartition: record.partition })
  if (members === null) return
  // An assignment that cannot be decoded must not leave the previous owners in place.
  members.classic = []
  if (record.value !== null) members.classic = decodeClassicMembers(record.value)
}

/** Other protocol types, such as Connect's, have their own assignment formats. */
function decodeClassicMembers(value: Buffer): readonly ClassicMember[] {
  const { protocolType, members } = decodeCoordinatorValue(groupMetadataValue, value)
  if (protocolType !== 'consumer') return []
  return members.map(({ clientHost, clientId, assignment }) => ({
    clientHost,
    clientId,
    partitions: decodeAssignment(assignment),
  }))
}

function applyMember(store: OffsetWindow, key: Buffer, record: OffsetsRecord): void {
  const { groupId, memberId } = decodeCoordinatorKey(memberKey, key)
  const members = store.membersOf({ group: groupId, offsetsPartition: record.partition })
  const member = record.value && decodeCoordinatorValue(memberValue, record.value)
  if (member === null) members?.metadata.delete(memberId)
  else members?.metadata.set(memberId, { clientHost: member.clientHost, clientId: member.clientId })
}

function applyAssignment(store: OffsetWindow, key: Buffer, record: OffsetsRecord): void {
  const { groupId, memberId } = decodeCoordinatorKey(assignmentKey, key)
  const members = store.membersOf({ group: groupId, offsetsPartition: record.partition })
  if (record.value === null) members?.assignments.delete(memberId)
  else {
    const current = decodeCoordinatorValue(assignmentValue, record.value)
    const owned = [...current.assignedPartitions, ...current.partitionsPendingRevocation]
    members?.assignments.set(memberId, owned)
  }
}

function applyStreamsMember(store: OffsetWindow, key: Buffer, record: OffsetsRecord): void {
  const { groupId, memberId } = decodeCoordinatorKey(threadKey, key)
  const streams = store.membersOf({ group: groupId, offsetsPartition: record.partition })?.streams
  const member = record.value && decodeCoordinatorValue(threadValue, record.value)
  if (member === null) streams?.metadata.delete(memberId)
  else streams?.metadata.set(memberId, { clientHost: member.clientHost, clientId: member.clientId })
}

function applyTasks(store: OffsetWindow, key: Buffer, record: OffsetsRecord): void {
  const { groupId, memberId } = decodeCoordinatorKey(tasksKey, key)
  const streams = store.membersOf({ group: groupId, offsetsPartition: record.partition })?.streams
  const tasks = record.value && decodeCoordinatorValue(tasksValue, record.value)
  if (tasks === null) streams?.tasks.delete(memberId)
  else streams?.tasks.set(memberId, [...tasks.activeTasks, ...tasks.activeTasksPendingRevocation])
}

function applyTopology(store: OffsetWindow, key: Buffer, record: OffsetsRecord): void {
  const { groupId } = decodeCoordinatorKey(topologyKey, key)
  const streams = store.membersOf({ group: groupId, offsetsPartition: record.partition })?.streams
  streams?.inputs.clear()
  if (record.value === null) return
  for (const each of decodeCoordinatorValue(topologyValue, record.value).subtopologies) {
    const repartitioned = each.repartitionSourceTopics.map(({ name }) => name)
    streams?.inputs.set(each.subtopologyId, [...each.sourceTopics, ...repartitioned])
  }
}
