import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { CommittedPartition, Committer, Group, GroupType, OffsetReader } from '../group.ts'
import type { CommittedOffset } from '../offset-store.ts'
import { NO_ASSIGNMENT, topicPartitionsOf, type Assignment } from './assignment.ts'

/** A member's progress towards its target assignment. */
export type MemberState = 'stable' | 'unrevoked' | 'unreleased' | 'unknown'

/** The fields common to consumer, share and streams group members. Members are immutable. */
export interface ModernMember {
  readonly memberId: string
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly state: MemberState
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
}

/** The operations that a group needs on the type of its target assignments. */
export interface TargetFormat<Target> {
  /** The target of a member that has none yet. */
  readonly none: Target
  /** Canonical text, for comparison with a replay of the log. */
  text(target: Target): string
}

export const PARTITION_TARGETS: TargetFormat<Assignment> = {
  none: NO_ASSIGNMENT,
  text: assignmentText,
}

/** The minimum OffsetCommit version for members that have a member epoch. */
export const MEMBER_EPOCH_VERSION = 9

const FIRST_EPOCH = 1
/** The assignment epoch after the target assignment is deleted. */
const NO_EPOCH = -1

/**
 * A group with server-side assignment (KIP-848, KIP-932, KIP-1071). The group epoch increases when
 * members, subscriptions or topics change. The assignment epoch catches up when the assignor runs,
 * and each member epoch catches up when that member is reconciled.
 *
 * Everything except the refresh state is persistent and changes only through replay.
 */
export abstract class ModernGroup<
  Member extends ModernMember,
  Target = Assignment,
> implements Group {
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
  readonly #target = new Map<string, Target>()
  readonly #format: TargetFormat<Target>
  /** The group epoch of the last metadata refresh; null if a refresh is needed. */
  #refreshedEpoch: number | null = null

  constructor(groupId: string, format: TargetFormat<Target>) {
    this.#format = format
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

  /** The state of a group whose members converge on the target assignment step by step. */
  protected get reconciliationState(): 'Empty' | 'Assigning' | 'Reconciling' | 'Stable' {
    if (this.isEmpty) return 'Empty'
    if (this.groupEpoch > this.assignmentEpoch) return 'Assigning'
    const members = [...this.members.values()]
    const isStable = members.every((member) => isReconciledTo(member, this.assignmentEpoch))
    return isStable ? 'Stable' : 'Reconciling'
  }

  /** The target assignment by member ID. */
  get target(): ReadonlyMap<string, Target> {
    return this.#target
  }

  targetOf(memberId: string): Target {
    return this.#target.get(memberId) ?? this.#format.none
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

  putTarget(memberId: string, assignment: Target): void {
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
        ([id, assignment]) =>
          `target ${name} ${JSON.stringify(id)} ${this.#format.text(assignment)}`,
      ),
      ...sortedEntries(this.#members).map(
        ([id, member]) => `member ${name} ${JSON.stringify(id)} ${this.memberText(member)}`,
      ),
    ]
  }
}

export function isReconciledTo(member: ModernMember, assignmentEpoch: number): boolean {
  return member.state === 'stable' && member.memberEpoch === assignmentEpoch
}

export function isSameProgress(a: ModernMember, b: ModernMember): boolean {
  return (
    a.memberEpoch === b.memberEpoch &&
    a.previousMemberEpoch === b.previousMemberEpoch &&
    a.state === b.state
  )
}

/** Reads a stored state. A code that is not in `codes` is `unknown`. */
export function memberStateOf(codes: ReadonlyMap<MemberState, number>, value: number): MemberState {
  for (const [state, code] of codes) if (code === value) return state
  return 'unknown'
}

/** An administrator may commit for an empty group, and a transaction need not name a member. */
export function isMemberlessCommit(group: Group, committer: Committer): boolean {
  const { generation, memberId, groupInstanceId, isTransactional } = committer
  if (generation < 0 && group.isEmpty) return true
  return isTransactional && generation === -1 && memberId === '' && groupInstanceId === null
}

export function assignmentText(assignment: Assignment): string {
  const topics = topicPartitionsOf(assignment).sort((a, b) => (a.topicId < b.topicId ? -1 : 1))
  return topics.map(({ topicId, partitions }) => `${topicId}:${partitions.join(',')}`).join(' ')
}

function sortedEntries<Value>(map: ReadonlyMap<string, Value>): readonly [string, Value][] {
  return [...map].sort(([a], [b]) => (a < b ? -1 : 1))
}
