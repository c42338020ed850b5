import type { Offset } from '../../../src/base/ids.ts'
import type { Uuid } from '../../../src/base/uuid.ts'
import { ErrorCode, errorMessage } from '../../../src/wire/error-codes.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { ShardContext } from '../group.ts'
import {
  isSameAssignment,
  isSameSet,
  NO_ASSIGNMENT,
  topicPartitionsOf,
  type Assignment,
  type TopicPartitions,
} from '../modern/assignment.ts'
import { changedTargets, computeTarget, idsOf } from '../modern/target-assignment.ts'
import { recordOf } from '../records.ts'
import {
  statePartitionsValue,
  union,
  type TrackedPartitions,
  type StatePartitionMetadata,
} from './state-partition-metadata.ts'
import { newMember, type ShareGroup, type ShareMember } from './share-group.ts'
import {
  STATE_PARTITIONS,
  CURRENT,
  GROUP_EPOCH,
  MEMBER,
  TARGET,
  TARGET_EPOCH,
} from './share-records.ts'
import { SIMPLE_ASSIGNOR } from './simple-assignor.ts'

const STABLE = 0
/** Leaves the start offset to share.auto.offset.reset. */
const NO_START_OFFSET = -1

export interface ShareHeartbeat {
  readonly groupId: string
  readonly memberId: string
  /** 0 joins, -1 leaves. */
  readonly memberEpoch: number
  readonly rackId: string | null
  /** Null if unchanged. */
  readonly subscribedTopicNames: readonly string[] | null
  readonly clientId: string
  readonly clientHost: string
}

export interface ShareGroupError {
  readonly errorCode: ErrorCode
  readonly errorMessage: string
}

export interface HeartbeatResult {
  readonly error: ShareGroupError | null
  readonly memberEpoch: number
  /** Null if unchanged. */
  readonly assignment: readonly TopicPartitions[] | null
  /** Share partitions whose state must be initialized before they can be assigned. */
  readonly toInitialize: Initialization | null
}

export interface Initialization {
  readonly groupEpoch: number
  readonly topics: readonly (TopicPartitions & { readonly startOffset: Offset })[]
}

interface HeartbeatOutcome {
  readonly records: readonly CoordinatorRecord[]
  readonly response: HeartbeatResult
}

export function errorOf(errorCode: ErrorCode, text = errorMessage(errorCode)): HeartbeatResult {
  const error = { errorCode, errorMessage: text }
  return { error, memberEpoch: 0, assignment: null, toInitialize: null }
}

/** Handles a join or a regular heartbeat. The member gets its target assignment immediately. */
export function handleHeartbeat(
  context: ShardContext,
  group: ShareGroup,
  request: ShareHeartbeat,
): HeartbeatOutcome {
  const known = group.members.get(request.memberId) ?? null
  const problem = validateMember(context, group, known, request)
  if (problem !== null) return { records: [], response: problem }
  const records: CoordinatorRecord[] = []
  const { groupId } = group
  const before = known ?? newMember(request.memberId)
  const member = updated(before, request)
  const isSubscriptionNew = !isSameSet(before.subscribedTopicNames, member.subscribedTopicNames)
  if (known === null || isSubscriptionNew || !isSameClient(before, member)) {
    records.push(recordOf(MEMBER, { groupId, memberId: member.memberId }, memberValue(member)))
  }
  const members = new Map([...group.members, [member.memberId, member]])
  const epoch = nextEpoch(context, group, members, isSubscriptionNew, records)
  const target = nextTarget(context, group, members, epoch.groupEpoch, records)
  const assignment = target.assignments.get(member.memberId) ?? NO_ASSIGNMENT
  const current = reconciled(context, member, assignment, target.epoch, epoch.isBumped)
  if (current !== member) {
    const { memberEpoch, previousMemberEpoch, assigned } = current
    const assignedPartitions = topicPartitionsOf(assigned)
    const value = { memberEpoch, previousMemberEpoch, state: STABLE, assignedPartitions }
    records.push(recordOf(CURRENT, { groupId, memberId: member.memberId }, value))
  }
  const isFull = request.memberEpoch === 0 || request.subscribedTopicNames !== null
  const includesAssignment = isFull || !isSameAssignment(before.assigned, current.assigned)
  const toInitialize = uninitializedPartitions(context, group, members)
  if (toInitialize.size > 0) {
    records.push(
      recordOf(
        STATE_PARTITIONS,
        { groupId },
        statePartitionsValue(withInitializing(group, toInitialize)),
      ),
    )
  }
  const topics = partitionsOf(toInitialize).map((topic) => ({
    ...topic,
    startOffset: startOffsetOf(context, group, topic.topicId),
  }))
  return {
    records,
    response: {
      error: null,
      memberEpoch: current.memberEpoch,
      assignment: includesAssignment ? topicPartitionsOf(current.assigned) : null,
      toInitialize: topics.length === 0 ? null : { groupEpoch: epoch.groupEpoch, topics },
    },
  }
}

/** Removes a member that left or whose session expired. */
export function leave(
  { config, hashes }: ShardContext,
  group: ShareGroup,
  { memberId, memberEpoch }: Pick<ShareHeartbeat, 'groupId' | 'memberId' | 'memberEpoch'>,
): HeartbeatOutcome {
  const { groupId } = group
  if (!group.members.has(memberId)) {
    const text = `Member ${memberId} is not a member of group ${groupId}.`
    return { records: [], response: errorOf(ErrorCode.UNKNOWN_MEMBER_ID, text) }
  }
  const others = [...group.members.values()].filter((member) => member.memberId !== memberId)
  const metadataHash = hashes.groupHash(topicNamesOf(others))
  const epoch = group.groupEpoch + 1
  const isSettled = others.length === 0 && config.rules.settlesEmptyGroups
  const target = { assignmentEpoch: epoch, assignmentTimestamp: 0 }
  return {
    records: [
      recordOf(CURRENT, { groupId, memberId }, null),
      recordOf(TARGET, { groupId, memberId }, null),
      recordOf(MEMBER, { groupId, memberId }, null),
      recordOf(GROUP_EPOCH, { groupId }, { epoch, metadataHash }),
      ...(isSettled ? [recordOf(TARGET_EPOCH, { groupId }, target)] : []),
    ],
    response: { error: null, memberEpoch, assignment: null, toInitialize: null },
  }
}

function validateMember(
  { config }: ShardContext,
  group: ShareGroup,
  member: ShareMember | null,
  { memberId, memberEpoch }: ShareHeartbeat,
): HeartbeatResult | null {
  const { groupId } = group
  if (member === null && group.members.size >= config.shareMaxSize) {
    const text = `The share group has reached its maximum capacity of ${config.shareMaxSize} members.`
    return errorOf(ErrorCode.GROUP_MAX_SIZE_REACHED, text)
  }
  if (memberEpoch === 0) return null
  if (member === null) {
    const text = `Member ${memberId} is not a member of group ${groupId}.`
    return errorOf(ErrorCode.UNKNOWN_MEMBER_ID, text)
  }
  const known = member.memberEpoch
  // The response with the newer epoch may have been lost.
  if (memberEpoch === known || memberEpoch === member.previousMemberEpoch) return null
  const which = memberEpoch > known ? 'greater' : 'smaller'
  const previous =
    memberEpoch > known
      ? ''
      : `, and it does not match the previous member epoch (${member.previousMemberEpoch})`
  const text =
    `The share group member has a ${which} member epoch (${memberEpoch}) than the one known by the group ` +
    `coordinator (${known})${previous}. The member must abandon all its partitions and rejoin.`
  return errorOf(ErrorCode.FENCED_MEMBER_EPOCH, text)
}

function updated(member: ShareMember, request: ShareHeartbeat): ShareMember {
  const { rackId, subscribedTopicNames, clientId, clientHost } = request
  return {
    ...member,
    rackId: rackId ?? member.rackId,
    clientId,
    clientHost,
    subscribedTopicNames:
      subscribedTopicNames === null ? member.subscribedTopicNames : new Set(subscribedTopicNames),
  }
}

function isSameClient(a: ShareMember, b: ShareMember): boolean {
  return a.rackId === b.rackId && a.clientId === b.clientId && a.clientHost === b.clientHost
}

function memberValue(member: ShareMember) {
  const { rackId, clientId, clientHost } = member
  const subscribedTopicNames = [...member.subscribedTopicNames].sort()
  return { rackId, clientId, clientHost, subscribedTopicNames }
}

/** Bumps the group epoch if subscriptions, topics or the assignable partitions changed. */
function nextEpoch(
  { hashes }: ShardContext,
  group: ShareGroup,
  members: ReadonlyMap<string, ShareMember>,
  isSubscriptionNew: boolean,
  records: CoordinatorRecord[],
): { readonly groupEpoch: number; readonly isBumped: boolean } {
  const { groupId, groupEpoch } = group
  const isUpToDate = group.assignmentEpoch >= groupEpoch
  const isDue = isSubscriptionNew || (isUpToDate && isAssignmentPending(group))
  if (!isDue && !group.needsRefresh) return { groupEpoch, isBumped: false }
  const metadataHash = hashes.groupHash(topicNamesOf(members.values()))
  const isBumped = isDue || metadataHash !== group.metadataHash
  const epoch = isBumped ? groupEpoch + 1 : groupEpoch
  if (isBumped) records.push(recordOf(GROUP_EPOCH, { groupId }, { epoch, metadataHash }))
  group.refreshed(epoch)
  return { groupEpoch: epoch, isBumped }
}

/** True if a subscribed topic's initialized partitions differ from its assigned partitions. */
function isAssignmentPending(group: ShareGroup): boolean {
  if (group.isEmpty) return false
  const assigned = new Map<Uuid, Set<number>>()
  for (const target of group.target.values()) {
    for (const [topicId, partitions] of target) {
      assigned.set(topicId, new Set([...(assigned.get(topicId) ?? []), ...partitions]))
    }
  }
  return [...group.statePartitions.initialized].some(([topicId, { name, partitions }]) => {
    const own = assigned.get(topicId)
    return group.isSubscribedTo(name) && (own === undefined || !isSameSet(own, partitions))
  })
}

interface Target {
  readonly epoch: number
  readonly assignments: ReadonlyMap<string, Assignment>
}

function nextTarget(
  { clock, settingOf, topics }: ShardContext,
  group: ShareGroup,
  members: ReadonlyMap<string, ShareMember>,
  groupEpoch: number,
  records: CoordinatorRecord[],
): Target {
  const { groupId, assignmentEpoch } = group
  const present = { epoch: assignmentEpoch, assignments: group.target }
  if (assignmentEpoch >= groupEpoch) return present
  const nowMs = clock.wallMs()
  const intervalMs = settingOf(groupId, 'share.assignment.interval.ms')
  if (!group.isAssignmentDue(nowMs, intervalMs)) return present
  const { initialized } = group.statePartitions
  const assignments = computeTarget(
    SIMPLE_ASSIGNOR,
    [...members.values()].map(({ memberId, rackId, subscribedTopicNames }) => ({
      memberId,
      instanceId: null,
      rackId,
      topicNames: subscribedTopicNames,
      assignment: group.targetOf(memberId),
    })),
    topics,
    (topicId, partition) => initialized.get(topicId)?.partitions.has(partition) === true,
  )
  for (const [memberId, assignment] of changedTargets(group.target, assignments)) {
    const value = { topicPartitions: topicPartitionsOf(assignment) }
    records.push(recordOf(TARGET, { groupId, memberId }, value))
  }
  const value = { assignmentEpoch: groupEpoch, assignmentTimestamp: nowMs }
  records.push(recordOf(TARGET_EPOCH, { groupId }, value))
  return { epoch: groupEpoch, assignments }
}

function reconciled(
  { topics }: ShardContext,
  member: ShareMember,
  target: Assignment,
  targetEpoch: number,
  isBumped: boolean,
): ShareMember {
  const isBehind = targetEpoch !== member.memberEpoch
  if (!isBehind && !isBumped) return member
  const wanted = idsOf(member.subscribedTopicNames, topics)
  const assigned = new Map([...target].filter(([topicId]) => wanted.has(topicId)))
  if (isBehind) {
    const { memberEpoch: previousMemberEpoch } = member
    return { ...member, memberEpoch: targetEpoch, previousMemberEpoch, assigned }
  }
  return isSameAssignment(assigned, member.assigned) ? member : { ...member, assigned }
}

/** Subscribed partitions that are neither initialized nor recently requested. */
function uninitializedPartitions(
  { clock, topics, config }: ShardContext,
  group: ShareGroup,
  members: ReadonlyMap<string, ShareMember>,
): TrackedPartitions {
  const nowMs = clock.wallMs()
  const { initializing, initialized } = group.statePartitions
  const requested = [...initializing].filter(
    ([, { atMs }]) => nowMs - atMs < config.shareInitializeRetryMs,
  )
  const covered = union(initialized, new Map(requested))
  const missing = new Map<Uuid, { name: string; partitions: Set<number>; atMs: number }>()
  for (const name of new Set(topicNamesOf(members.values()))) {
    const topic = topics.byName(name)
    if (topic === null) continue
    const known = covered.get(topic.id)?.partitions ?? new Set()
    if (known.size >= topic.partitionCount) continue
    const all = Array.from({ length: topic.partitionCount }, (_, partition) => partition)
    const partitions = new Set(all.filter((partition) => !known.has(partition)))
    missing.set(topic.id, { name, partitions, atMs: nowMs })
  }
  return missing
}

/**
 * A partition that is added to a topic starts at 0, so that the group misses none of its records.
 * Kafka also starts at 0 when it retries the first initialization, and so ignores `latest`.
 */
function startOffsetOf({ config }: ShardContext, group: ShareGroup, topicId: Uuid): Offset {
  const isAdded = group.statePartitions.initialized.has(topicId)
  return isAdded && config.rules.consumesAddedSharePartitions ? 0 : NO_START_OFFSET
}

/** Marks partitions as initializing, and cancels any pending deletion of their topics. */
export function withInitializing(
  group: ShareGroup,
  topics: TrackedPartitions,
): StatePartitionMetadata {
  const { initializing, initialized, deleting } = group.statePartitions
  const all = union(initializing, topics)
  return {
    initializing: all,
    initialized,
    deleting: new Map([...deleting].filter(([topicId]) => !all.has(topicId))),
  }
}

export function partitionsOf(topics: TrackedPartitions): readonly TopicPartitions[] {
  return [...topics].map(([topicId, { partitions }]) => ({ topicId, partitions: [...partitions] }))
}

function topicNamesOf(members: Iterable<ShareMember>): Set<string> {
  return new Set([...members].flatMap((member) => [...member.subscribedTopicNames]))
}
