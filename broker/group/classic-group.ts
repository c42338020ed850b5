import { assert, present } from '../../src/base/assert.ts'
import type { TimestampMs } from '../../src/base/ids.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { JoinGroupResponse } from '../../src/wire/messages/11-join-group.ts'
import type { SyncGroupResponse } from '../../src/wire/messages/14-sync-group.ts'
import type {
  GroupMetadataValue,
  MemberMetadata,
} from '../../src/wire/records/group-coordinator.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { CoordinatorRecord, Reply } from '../coordinator/outcome.ts'
import type { Committer, Group, OffsetReader } from './group.ts'
import { selectProtocol, type Member, type MemberProtocol } from './member.ts'
import { memberOf, memberValueOf, subscribedTopicsOf } from './member-value.ts'
import type { CommittedOffset } from './offset-store.ts'
import { groupTombstone } from './records.ts'

const CONSUMER_PROTOCOL_TYPE = 'consumer'
const NO_TIMESTAMP = -1

export type GroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead'

/** The valid previous states of each state. */
const PREDECESSORS: Readonly<Record<GroupState, readonly GroupState[]>> = {
  Empty: ['PreparingRebalance'],
  PreparingRebalance: ['Empty', 'CompletingRebalance', 'Stable'],
  CompletingRebalance: ['PreparingRebalance'],
  Stable: ['CompletingRebalance'],
  Dead: ['Empty', 'PreparingRebalance', 'CompletingRebalance', 'Stable'],
}

/**
 * A group that uses the classic protocol: JoinGroup, SyncGroup and client-side assignment.
 *
 *      Empty --join--> PreparingRebalance --all joined--> CompletingRebalance
 *      CompletingRebalance --leader synced--> Stable
 *      Stable, CompletingRebalance --member joined, left or changed--> PreparingRebalance
 *      PreparingRebalance --no members--> Empty        Empty --deleted or expired--> Dead
 *
 * Only the `GroupMetadataValue` is persistent: the generation, protocol, leader, members and
 * assignments from the last time the group was Stable or Empty. `apply` sets it, both live and
 * during loading. A rebalance in progress exists only in memory, so after a coordinator change the
 * group returns to its last persisted generation and the members rejoin.
 */
export class ClassicGroup implements Group {
  readonly type = 'classic'
  readonly groupId: string
  readonly members = new Map<string, Member>()
  /** Member ID by group.instance.id. */
  readonly staticMembers = new Map<string, string>()
  /** IDs issued with MEMBER_ID_REQUIRED whose members have not joined yet. */
  readonly pendingMembers = new Set<string>()
  /** Members of this generation that have not sent SyncGroup yet. */
  readonly pendingSyncs = new Set<string>()
  readonly awaitingJoin = new Map<string, Reply<JoinGroupResponse>>()
  readonly awaitingSync = new Map<string, Reply<SyncGroupResponse>>()
  /** A member has joined since the initial rebalance delay was last extended. */
  hasNewMember = false
  state: GroupState = 'Empty'
  previousState: GroupState = 'Dead'
  stateTimestampMs: TimestampMs = NO_TIMESTAMP
  protocolType: string | null = null
  protocolName: string | null = null
  generation = 0
  leaderId: string | null = null
  /** Null unless the members use the embedded consumer protocol and their metadata is readable. */
  subscribedTopics: ReadonlySet<string> | null = null
  readonly #onStateChange: (group: ClassicGroup) => void
  /** Number of members by supported protocol. */
  readonly #support = new Map<string, number>()

  constructor(groupId: string, onStateChange: (group: ClassicGroup) => void) {
    this.groupId = groupId
    this.#onStateChange = onStateChange
  }

  get isEmpty(): boolean {
    return this.state === 'Empty'
  }

  get memberIds(): Iterable<string> {
    return this.members.keys()
  }

  /** A simple group only stores offsets for standalone consumers and has no group record. */
  get isSimple(): boolean {
    return this.isEmpty && this.protocolType === null
  }

  get usesConsumerProtocol(): boolean {
    return this.protocolType === CONSUMER_PROTOCOL_TYPE
  }

  get haveAllJoined(): boolean {
    return this.members.size === this.awaitingJoin.size && this.pendingMembers.size === 0
  }

  get canRebalance(): boolean {
    return PREDECESSORS.PreparingRebalance.includes(this.state)
  }

  /** The largest rebalance timeout of any member. */
  get rebalanceTimeoutMs(): number {
    let longestMs = 0
    for (const member of this.members.values()) {
      longestMs = Math.max(longestMs, member.rebalanceTimeoutMs)
    }
    return longestMs
  }

  member(memberId: string): Member {
    return present(this.members.get(memberId), `member ${memberId} of group ${this.groupId}`)
  }

  isLeader(memberId: string): boolean {
    return this.leaderId === memberId
  }

  /** Offsets of subscribed topics do not expire. An unknown subscription matches every topic. */
  isSubscribedTo(topic: string): boolean {
    return this.subscribedTopics?.has(topic) ?? this.usesConsumerProtocol
  }

  supports(protocolType: string, protocols: readonly { readonly name: string }[]): boolean {
    if (this.state === 'Empty') return protocolType !== '' && protocols.length > 0
    return (
      this.protocolType === protocolType &&
      protocols.some(({ name }) => (this.#support.get(name) ?? 0) === this.members.size)
    )
  }

  transitionTo(state: GroupState, nowMs: TimestampMs): void {
    assert(
      PREDECESSORS[state].includes(this.state),
      `Group ${this.groupId} cannot transition from ${this.state} to ${state}`,
    )
    this.stateTimestampMs = nowMs
    this.#setState(state)
  }

  /** The first member becomes the leader. */
  add(member: Member): void {
    assert(!this.members.has(member.memberId), `${member.memberId} is already a member`)
    this.leaderId ??= member.memberId
    this.members.set(member.memberId, member)
    if (member.groupInstanceId !== null) {
      this.staticMembers.set(member.groupInstanceId, member.memberId)
    }
    this.#count(member, 1)
    this.pendingMembers.delete(member.memberId)
  }

  /** Removes a member or pending member. If it was the leader, the oldest member takes over. */
  remove(memberId: string): void {
    const member = this.members.get(memberId)
    if (member !== undefined) {
      this.members.delete(memberId)
      this.#count(member, -1)
      if (member.groupInstanceId !== null) this.staticMembers.delete(member.groupInstanceId)
    }
    this.awaitingJoin.delete(memberId)
    this.awaitingSync.delete(memberId)
    this.pendingMembers.delete(memberId)
    this.pendingSyncs.delete(memberId)
    if (this.isLeader(memberId)) this.leaderId = this.members.keys().next().value ?? null
  }

  setProtocols(member: Member, protocols: readonly MemberProtocol[]): void {
    this.#count(member, -1)
    member.protocols = protocols
    this.#count(member, 1)
  }

  /**
   * Replaces a restarted static member. Pending requests of the old member ID fail with
   * FENCED_INSTANCE_ID.
   */
  replaceStaticMember(oldMemberId: string, newMemberId: string): Member {
    const old = this.member(oldMemberId)
    this.awaitingJoin.get(oldMemberId)?.fail(ErrorCode.FENCED_INSTANCE_ID)
    this.awaitingSync.get(oldMemberId)?.fail(ErrorCode.FENCED_INSTANCE_ID)
    const wasLeader = this.isLeader(oldMemberId)
    const member = old.successor(newMemberId)
    this.remove(oldMemberId)
    this.add(member)
    if (wasLeader) this.leaderId = newMemberId
    return member
  }

  validateMember(memberId: string, groupInstanceId: string | null): ErrorCode {
    if (groupInstanceId !== null) {
      const current = this.staticMembers.get(groupInstanceId)
      if (current === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
      if (current !== memberId) return ErrorCode.FENCED_INSTANCE_ID
    }
    return this.members.has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID
  }

  /**
   * A commit must come from the current generation or, if the group is empty, from a standalone
   * consumer. Transactional commits are accepted during a rebalance, and without a member ID and
   * generation, which producers before KIP-447 do not send.
   */
  validateOffsetCommit(committer: Committer): ErrorCode {
    const { generation, memberId, groupInstanceId, isTransactional } = committer
    if (generation < 0 && this.isEmpty) return ErrorCode.NONE
    if (generation < 0 && memberId === '' && groupInstanceId === null) {
      return isTransactional ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID
    }
    const error = this.validateMember(memberId, groupInstanceId)
    if (error !== ErrorCode.NONE) return error
    if (generation !== this.generation) return ErrorCode.ILLEGAL_GENERATION
    const isSyncPhase = this.state === 'CompletingRebalance' && !isTransactional
    return isSyncPhase ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE
  }

  validateOffsetFetch(_reader: OffsetReader): ErrorCode {
    return ErrorCode.NONE
  }

  /** The subscriptions of other protocol types are unknown, so their offsets cannot be deleted. */
  validateOffsetDelete(): ErrorCode {
    return this.isEmpty || this.usesConsumerProtocol ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP
  }

  expiryBase(): ((offset: CommittedOffset) => number) | null {
    const sinceCommit = (offset: CommittedOffset): number => offset.commitTimestampMs
    if (this.protocolType === null) return sinceCommit
    if (this.isEmpty) return this.stateTimestampMs < 0 ? sinceCommit : () => this.stateTimestampMs
    const isReadable = this.usesConsumerProtocol && this.subscribedTopics !== null
    return isReadable && this.state === 'Stable' ? sinceCommit : null
  }

  tombstones(): readonly CoordinatorRecord[] {
    return [groupTombstone(this.groupId)]
  }

  /** Ensures that the leader has rejoined, electing another if needed. False if no member has. */
  electJoinedLeader(): boolean {
    if (this.leaderId === null) return false
    if (this.awaitingJoin.has(this.leaderId)) return true
    for (const memberId of this.members.keys()) {
      if (!this.awaitingJoin.has(memberId)) continue
      this.leaderId = memberId
      return true
    }
    return false
  }

  /** The protocol that would be selected if member `replaced` supported `protocols` instead. */
  protocolWith(replaced: string, protocols: readonly MemberProtocol[]): string {
    return selectProtocol(
      [...this.members.values()].map((member) =>
        member.memberId === replaced ? protocols : member.protocols,
      ),
    )
  }

  /** Ends the join phase. The new generation then waits for the leader's assignment. */
  beginGeneration(nowMs: TimestampMs): void {
    assert(this.members.size > 0, 'A generation must have members')
    this.generation += 1
    this.protocolName = selectProtocol([...this.members.values()].map((each) => each.protocols))
    this.subscribedTopics = this.#readSubscriptions()
    this.pendingSyncs.clear()
    this.transitionTo('CompletingRebalance', nowMs)
  }

  /** The group's record value, with the supplied overrides. */
  toValue(
    changes: Input<GroupMetadataValue>,
    memberChanges: (member: Member) => Input<MemberMetadata> = () => ({}),
  ): Input<GroupMetadataValue> {
    const { protocolName } = this
    return {
      protocolType: this.protocolType ?? '',
      generation: this.generation,
      protocol: protocolName,
      leader: this.leaderId,
      currentStateTimestamp: this.stateTimestampMs,
      members: [...this.members.values()].map((member) =>
        Object.assign(memberValueOf(member, protocolName), memberChanges(member)),
      ),
      ...changes,
    }
  }

  /** Applies a persisted value. The group becomes Stable if it has members, otherwise Empty. */
  apply(value: GroupMetadataValue): void {
    const before = new Map(this.members)
    const staying = new Set(value.members.map(({ memberId }) => memberId))
    for (const memberId of before.keys()) if (!staying.has(memberId)) this.remove(memberId)
    this.members.clear()
    this.staticMembers.clear()
    this.#support.clear()
    this.generation = value.generation
    this.protocolType = value.protocolType === '' ? null : value.protocolType
    this.protocolName = value.protocol
    this.leaderId = value.leader
    this.stateTimestampMs = value.currentStateTimestamp
    for (const each of value.members) {
      this.add(memberOf(each, value.protocol ?? '', before.get(each.memberId)))
    }
    this.subscribedTopics = this.#readSubscriptions()
    this.#setState(value.members.length === 0 ? 'Empty' : 'Stable')
  }

  #setState(state: GroupState): void {
    if (state === this.state) return
    this.previousState = this.state
    this.state = state
    this.#onStateChange(this)
  }

  #count(member: Member, change: number): void {
    for (const { name } of member.protocols) {
      this.#support.set(name, (this.#support.get(name) ?? 0) + change)
    }
  }

  #readSubscriptions(): ReadonlySet<string> | null {
    if (!this.usesConsumerProtocol) return null
    const topics = new Set<string>()
    if (this.members.size === 0) return topics
    if (this.protocolName === null) return null
    for (const member of this.members.values()) {
      const read = subscribedTopicsOf(member.metadata(this.protocolName))
      if (read === null) return null
      for (const topic of read) topics.add(topic)
    }
    return topics
  }
}
