import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { CommittedPartition, Committer, Group, GroupType, OffsetReader } from '../group.ts'
import type { CommittedOffset } from '../offset-store.ts'
import { NO_ASSIGNMENT, topicPartitionsOf, type Assignment } from './assignment.ts'

/** A member's progress towards its target assignment. */
export type MemberState = 'stable' | 'unrevoked' | 'unreleased' | 'unknown'

/** The fields common to consumer and share group members. Members are immutable. */
export interface ModernMember {
  readonly memberId: string
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly state: MemberState
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly subscribedTopicNames: ReadonlySet<string>
}

const FIRST_EPOCH = 1
/** The assignment epoch after the target assignment is deleted. */
const NO_EPOCH = -1

/**
 * A group with server-side assignment (KIP-848, KIP-932). The group epoch increases when members,
 * subscriptions or topics change. The assignment epoch catches up when the assignor runs, and each
 * member epoch catches up when that member is reconciled.
 *
 * Everything except the refresh state is persistent and changes only through replay.
 */
export abstract class ModernGroup<Member extends ModernMember> implements Group {
  abstract readonly type: GroupType
  abstract readonly state: string
  abstract readonly protocolType: string
  readonly groupId: string
  groupEpoch = FIRST_EPOCH
  /** Hash of the subscribed topics' metadata at this group epoch. */
  metadataHash = 0n
  assignmentEpoch = FIRST_EPOCH
  /** The time when the target was computed, or 0 if unknown. */
  assignmentTimestampMs = 0
  readonly #members = new Map<string, Member>()
  readonly #target = new Map<string, Assignment>()
  /** The group epoch of the last metadata refresh; null if a refresh is needed. */
  #refreshedEpoch: number | null = null

  constructor(groupId: string) {
    this.groupId = groupId
  }

  get members(): ReadonlyMap<string, Member> {
    return this.#members
  }

  get memberIds(): Iterable<string> {
    return this.#members.keys()
  }

  get isEmpty(): boolean {
    return this.#members.size === 0
  }

  get generation(): number {
    return this.groupEpoch
  }

  /** The target assignment by member ID. */
  get target(): ReadonlyMap<string, Assignment> {
    return this.#target
  }

  targetOf(memberId: string): Assignment {
    return this.#target.get(memberId) ?? NO_ASSIGNMENT
  }

  /** True after loading, after a topic change, or if the last refresh's record was not written. */
  get needsRefresh(): boolean {
    return this.#refreshedEpoch === null || this.groupEpoch < this.#refreshedEpoch
  }

  /** Batches assignments: the first heartbeat after the interval computes the next one. */
  isAssignmentDue(nowMs: number, intervalMs: number): boolean {
    const isKnown = this.assignmentTimestampMs !== 0 && intervalMs !== 0
    return !isKnown || nowMs >= this.assignmentTimestampMs + intervalMs
  }

  /** Makes the next heartbeat refresh the topic metadata. */
  requestRefresh(): void {
    this.#refreshedEpoch = null
  }

  /** Notes a metadata refresh for `groupEpoch`, whose record may still fail to be written. */
  refreshed(groupEpoch: number): void {
    this.#refreshedEpoch = groupEpoch
  }

  putMember(member: Member): void {
    this.#members.set(member.memberId, member)
  }

  dropMember(memberId: string): void {
    this.#members.delete(memberId)
  }

  putTarget(memberId: string, assignment: Assignment): void {
    this.#target.set(memberId, assignment)
  }

  dropTarget(memberId: string): void {
    this.#target.delete(memberId)
  }

  putTargetEpoch(assignmentEpoch: number, timestampMs: number): void {
    this.assignmentEpoch = assignmentEpoch
    this.assignmentTimestampMs = timestampMs
  }

  dropTargetEpoch(): void {
    this.putTargetEpoch(NO_EPOCH, 0)
  }

  abstract isSubscribedTo(topic: string): boolean
  abstract validateOffsetCommit(
    committer: Committer,
    partitions: Iterable<CommittedPartition>,
  ): ErrorCode
  abstract validateOffsetFetch(reader: OffsetReader): ErrorCode
  abstract validateOffsetDelete(): ErrorCode
  abstract expiryBase(): ((offset: CommittedOffset) => number) | null
  abstract tombstones(): readonly CoordinatorRecord[]
  /** Canonical text of a member's persistent state. */
  protected abstract memberText(member: Member): string

  /** Canonical text of the group's persistent state, for comparison with a replay of the log. */
  dump(): readonly string[] {
    const name = JSON.stringify(this.groupId)
    const { type, groupEpoch, metadataHash, assignmentEpoch, assignmentTimestampMs } = this
    const target = `target ${assignmentEpoch} at ${assignmentTimestampMs}`
    return [
      `${type} group ${name} epoch ${groupEpoch} hash ${metadataHash} ${target}`,
      ...sortedEntries(this.#target).map(
        ([id, assignment]) => `target ${name} ${JSON.stringify(id)} ${assignmentText(assignment)}`,
      ),
      ...sortedEntries(this.#members).map(
        ([id, member]) => `member ${name} ${JSON.stringify(id)} ${this.memberText(member)}`,
      ),
    ]
  }
}

export function assignmentText(assignment: Assignment): string {
  const topics = topicPartitionsOf(assignment).sort((a, b) => (a.topicId < b.topicId ? -1 : 1))
  return topics.map(({ topicId, partitions }) => `${topicId}:${partitions.join(',')}`).join(' ')
}

function sortedEntries<Value>(map: ReadonlyMap<string, Value>): readonly [string, Value][] {
  return [...map].sort(([a], [b]) => (a < b ? -1 : 1))
}
