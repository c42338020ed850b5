import { present } from '../../../src/base/assert.ts'
import type { Uuid } from '../../../src/base/uuid.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { GroupMetadataValue } from '../../../src/wire/records/group-coordinator.ts'
import type { Input } from '../../../src/wire/schema.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { ClassicGroup } from '../classic-group.ts'
import { writeAssignment } from '../embedded-protocol.ts'
import { readAssignment, readSubscription } from '../../../src/wire/embedded-protocol.ts'
import type { GroupConfig } from '../group-config.ts'
import type { ShardContext } from '../group.ts'
import { selectProtocol, type Member } from '../member.ts'
import type { Assignment } from '../modern/assignment.ts'
import type { TopicDirectory } from '../topic-directory.ts'
import { ConsumerGroup } from './consumer-group.ts'
import { newMember, ownedSince, type ConsumerMember } from './consumer-member.ts'
import {
  currentRecord,
  groupEpochRecord,
  memberRecord,
  targetMemberRecord,
  targetRecord,
} from './consumer-records.ts'
import { GroupError } from '../modern/group-error.ts'

export interface DowngradedMember {
  readonly member: ConsumerMember
  readonly target: Assignment
}

/** Returns the reason why a classic group cannot be upgraded, or null. */
export function validateUpgrade(group: ClassicGroup, config: GroupConfig): GroupError | null {
  const { consumerMigrationPolicy, consumerMaxSize } = config
  const reject = (why: string): GroupError => {
    const what = `Cannot upgrade classic group ${group.groupId} to consumer group`
    return new GroupError(ErrorCode.GROUP_ID_NOT_FOUND, `${what} because ${why}.`)
  }
  if (consumerMigrationPolicy !== 'upgrade' && consumerMigrationPolicy !== 'bidirectional') {
    return reject('online upgrade is disabled')
  }
  if (!group.usesConsumerProtocol) {
    return reject('the group does not use the consumer embedded protocol')
  }
  if (group.members.size > consumerMaxSize) {
    return reject('the group size exceeds the consumer group maximum size')
  }
  return null
}

/**
 * Builds the consumer group that replaces a non-empty classic group. The generation becomes the
 * epoch, and members keep their partitions and continue to use the classic protocol.
 */
export function toConsumerGroup(
  group: ClassicGroup,
  { topics, hashes }: ShardContext,
): ConsumerGroup | GroupError {
  const { groupId, generation, protocolName } = group
  const next = new ConsumerGroup(groupId)
  next.groupEpoch = generation
  next.putTargetEpoch(generation, 0)
  for (const member of group.members.values()) {
    const assignment = readOwned(groupId, member, topics)
    if (assignment instanceof GroupError) return assignment
    const subscription = subscriptionOf(member, protocolName)
    if (subscription === null) return malformed(groupId)
    next.putTarget(member.memberId, assignment)
    next.putMember({
      ...newMember(member.memberId),
      memberEpoch: generation,
      previousMemberEpoch: generation,
      instanceId: member.groupInstanceId,
      rackId: subscription.rackId === '' ? null : subscription.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      subscribedTopicNames: new Set(subscription.topics),
      assigned: ownedSince(assignment, generation),
      classic: {
        sessionTimeoutMs: member.sessionTimeoutMs,
        supportedProtocols: [...member.protocols],
      },
    })
  }
  next.metadataHash = hashes.groupHash(next.subscribedTopics)
  return next
}

/** The records that persist an entire group. */
export function fullGroupRecords(group: ConsumerGroup): readonly CoordinatorRecord[] {
  const { groupId, groupEpoch, metadataHash, assignmentEpoch, assignmentTimestampMs } = group
  const members = [...group.members.values()]
  return [
    ...members.map((member) => memberRecord(groupId, member)),
    groupEpochRecord(groupId, groupEpoch, metadataHash),
    ...members.map(({ memberId }) =>
      targetMemberRecord(groupId, memberId, group.targetOf(memberId)),
    ),
    targetRecord(groupId, assignmentEpoch, assignmentTimestampMs),
    ...members.map((member) => currentRecord(groupId, member)),
  ]
}

/** True if a group with only the `staying` members can be downgraded. */
export function mayDowngrade(staying: readonly ConsumerMember[], config: GroupConfig): boolean {
  const { consumerMigrationPolicy: policy, maxSize } = config
  return (
    staying.length > 0 &&
    staying.length <= maxSize &&
    staying.every(({ classic }) => classic !== null) &&
    (policy === 'downgrade' || policy === 'bidirectional')
  )
}

/** The record of a downgraded group: Stable, with the target assignment as its assignment. */
export function downgradedValue(
  generation: number,
  staying: readonly DowngradedMember[],
  { topics, clock }: ShardContext,
): Input<GroupMetadataValue> {
  const protocol = selectProtocol(staying.map(({ member }) => protocolsOf(member)))
  return {
    protocolType: 'consumer',
    generation,
    protocol,
    leader: staying[0]?.member.memberId ?? null,
    currentStateTimestamp: clock.wallMs(),
    members: staying.map(({ member, target }) => {
      const own = protocolsOf(member).find(({ name }) => name === protocol)
      const { metadata } = present(own, `protocol ${protocol} of ${member.memberId}`)
      return {
        memberId: member.memberId,
        groupInstanceId: member.instanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeout: member.rebalanceTimeoutMs,
        sessionTimeout: member.classic?.sessionTimeoutMs,
        subscription: metadata,
        assignment: writeAssignment(target, topics, metadata),
      }
    }),
  }
}

export function protocolsOf({ memberId, classic }: ConsumerMember): Member['protocols'] {
  return present(classic, `the classic protocols of ${memberId}`).supportedProtocols
}

/** Falls back to the member's first protocol if none is selected yet or the member lacks it. */
function subscriptionOf(
  member: Member,
  protocolName: string | null,
): ReturnType<typeof readSubscription> {
  const own = member.protocol(protocolName ?? '') ?? member.protocols[0]
  return readSubscription(own?.metadata ?? Buffer.alloc(0))
}

/** Decodes a classic member's assignment, which is empty before its first sync. */
function readOwned(
  groupId: string,
  { assignment }: Member,
  topics: TopicDirectory,
): Assignment | GroupError {
  const owned = new Map<Uuid, ReadonlySet<number>>()
  if (assignment.length === 0) return owned
  const read = readAssignment(assignment)
  if (read === null) return malformed(groupId)
  if (read.userData !== null && read.userData.length > 0) {
    const message =
      `Cannot upgrade classic group ${groupId} to consumer group because an unsupported custom assignor is in use. ` +
      'Please refer to the documentation or switch to a default assignor before re-attempting the upgrade.'
    return new GroupError(ErrorCode.GROUP_ID_NOT_FOUND, message)
  }
  for (const { topic, partitions } of read.assignedPartitions) {
    const known = topics.byName(topic)
    if (known === null) continue
    // The topic may have been re-created with fewer partitions.
    const existing = partitions.filter((partition) => partition < known.partitionCount)
    if (existing.length > 0) owned.set(known.id, new Set(existing))
  }
  return owned
}

function malformed(groupId: string): GroupError {
  const message = `Cannot upgrade classic group ${groupId} to consumer group because the embedded consumer protocol is malformed.`
  return new GroupError(ErrorCode.GROUP_ID_NOT_FOUND, message)
}
