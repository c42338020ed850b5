import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { CommittedPartition, Committer, OffsetReader } from '../group.ts'
import type { CommittedOffset } from '../offset-store.ts'
import { ModernGroup } from '../modern/modern-group.ts'
import {
  isReconciledTo,
  regexOf,
  type ConsumerMember,
  type OwnedPartitions,
} from './consumer-member.ts'
import { consumerGroupTombstones } from './consumer-records.ts'
import type { ResolvedRegex } from './resolved-regex.ts'

/** Members of the consumer protocol must commit with this version of OffsetCommit or a newer one. */
const MEMBER_EPOCH_VERSION = 9

export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable'

/**
 * A group of the consumer protocol (KIP-848): members tell what they subscribe to and own, the coordinator what they
 * are to own. A partition has one owner at a time: who is to get it waits until the one before has given it up.
 */
export class ConsumerGroup extends ModernGroup<ConsumerMember> {
  readonly type = 'consumer'
  readonly protocolType = 'consumer'
  /** Member id by group.instance.id. */
  readonly #staticMembers = new Map<string, string>()
  /** Member id by topic id and partition. */
  readonly #owners = new Map<string, Map<number, string>>()
  readonly #regexes = new Map<string, ResolvedRegex>()
  /** Members by the expression that they subscribe with. */
  readonly #regexMembers = new Map<string, number>()
  /** Made when asked for, until a member or an expression changes. */
  #topics: ReadonlySet<string> | null = null
  /** A record that brokers before 4.1 wrote is in the log; the next epoch deletes it. */
  hasOldMetadataRecord = false

  get state(): ConsumerGroupState {
    if (this.isEmpty) return 'Empty'
    if (this.groupEpoch > this.assignmentEpoch) return 'Assigning'
    const members = [...this.members.values()]
    const isStable = members.every((member) => isReconciledTo(member, this.assignmentEpoch))
    return isStable ? 'Stable' : 'Reconciling'
  }

  get regexes(): ReadonlyMap<string, ResolvedRegex> {
    return this.#regexes
  }

  /** All topics that members subscribe to by name or by a resolved expression. */
  get subscribedTopics(): ReadonlySet<string> {
    this.#topics ??= topicsOfMembers(this.members.values(), this.#regexes)
    return this.#topics
  }

  staticMember(instanceId: string | null): ConsumerMember | undefined {
    const memberId = instanceId === null ? undefined : this.#staticMembers.get(instanceId)
    return memberId === undefined ? undefined : this.members.get(memberId)
  }

  /** The members once `member` is among them, also in the place of the one that had its instance id. */
  *membersWith(member: ConsumerMember): Iterable<ConsumerMember> {
    const replacedId = this.staticMember(member.instanceId)?.memberId
    let isMissing = true
    for (const each of this.members.values()) {
      const isOther = each.memberId !== member.memberId && each.memberId !== replacedId
      if (isOther) yield each
      else if (isMissing) {
        isMissing = false
        yield member
      }
    }
    if (isMissing) yield member
  }

  /** What is subscribed to once these members are gone. */
  topicsWithout(leaving: ReadonlySet<string>): ReadonlySet<string> {
    const staying = [...this.members.values()].filter(({ memberId }) => !leaving.has(memberId))
    return topicsOfMembers(staying, this.#regexes)
  }

  isOwned(topicId: string, partition: number): boolean {
    return this.#owners.get(topicId)?.has(partition) === true
  }

  /** Others still have partitions that the member is to get. */
  isWaiting({ memberId, state, assigned }: ConsumerMember): boolean {
    if (state !== 'unreleased') return false
    for (const [topicId, partitions] of this.targetOf(memberId)) {
      for (const partition of partitions) {
        const isMissing = assigned.get(topicId)?.has(partition) !== true
        if (isMissing && this.isOwned(topicId, partition)) return true
      }
    }
    return false
  }

  /** All members of the classic protocol can do one of these: they must agree should the group become a classic one. */
  supportsClassic(protocols: readonly { readonly name: string }[]): boolean {
    const classic = [...this.members.values()].flatMap((member) => member.classic ?? [])
    return protocols.some(({ name }) =>
      classic.every(({ supportedProtocols }) =>
        supportedProtocols.some((own) => own.name === name),
      ),
    )
  }

  get hasRegexMembers(): boolean {
    return this.#regexMembers.size > 0
  }

  regexMembers(regex: string): number {
    return this.#regexMembers.get(regex) ?? 0
  }

  override putMember(member: ConsumerMember): void {
    const before = this.members.get(member.memberId)
    this.#release(before)
    this.#countRegex(before, -1)
    this.#countRegex(member, 1)
    super.putMember(member)
    if (member.instanceId !== null) this.#staticMembers.set(member.instanceId, member.memberId)
    for (const owned of [member.assigned, member.revoking]) this.#own(owned, member.memberId)
    this.#topics = null
  }

  override dropMember(memberId: string): void {
    const member = this.members.get(memberId)
    this.#release(member)
    this.#countRegex(member, -1)
    super.dropMember(memberId)
    const instanceId = member?.instanceId ?? null
    if (instanceId !== null && this.#staticMembers.get(instanceId) === memberId) {
      this.#staticMembers.delete(instanceId)
    }
    this.#topics = null
  }

  putRegex(regex: string, resolved: ResolvedRegex): void {
    this.#regexes.set(regex, resolved)
    this.#topics = null
  }

  dropRegex(regex: string): void {
    this.#regexes.delete(regex)
    this.#topics = null
  }

  isSubscribedTo(topic: string): boolean {
    return this.subscribedTopics.has(topic)
  }

  /**
   * The epoch must be that of the member's last heartbeat. One from before will do for partitions that the member got
   * at that epoch or earlier and still has: a commit may cross a heartbeat on its way.
   */
  refusalOfCommit(
    { version, generation, memberId, groupInstanceId, isTransactional }: Committer,
    partitions: Iterable<CommittedPartition>,
  ): ErrorCode {
    if (generation < 0 && this.isEmpty) return ErrorCode.NONE
    const isAnonymous = generation === -1 && memberId === '' && groupInstanceId === null
    if (isTransactional && isAnonymous) return ErrorCode.NONE
    const member = this.members.get(memberId)
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
    if (!isTransactional && member.classic === null && version < MEMBER_EPOCH_VERSION) {
      return ErrorCode.UNSUPPORTED_VERSION
    }
    if (generation === member.memberEpoch) return ErrorCode.NONE
    const stale = version < MEMBER_EPOCH_VERSION ? ErrorCode.ILLEGAL_GENERATION : staleError(member)
    if (generation > member.memberEpoch) return stale
    for (const { topicId, partition } of partitions) {
      const epoch = assignmentEpochOf(member, topicId, partition)
      if (epoch === null || generation < epoch) return stale
    }
    return ErrorCode.NONE
  }

  refusalOfFetch({ memberId, memberEpoch }: OffsetReader): ErrorCode {
    if (memberId === null && memberEpoch < 0) return ErrorCode.NONE
    const member = this.members.get(memberId ?? '')
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
    return memberEpoch === member.memberEpoch ? ErrorCode.NONE : staleError(member)
  }

  refusalOfOffsetDelete(): ErrorCode {
    return ErrorCode.NONE
  }

  expiryBase(): (offset: CommittedOffset) => number {
    return (offset) => offset.commitTimestampMs
  }

  tombstones(): readonly CoordinatorRecord[] {
    return consumerGroupTombstones(this.groupId, [...this.memberIds], [...this.#regexes.keys()])
  }

  override dump(): readonly string[] {
    const name = JSON.stringify(this.groupId)
    const regexes = [...this.#regexes].map(([regex, { topics, version, timestampMs }]) => {
      const names = JSON.stringify([...topics].sort())
      return `regex ${name} ${JSON.stringify(regex)} ${names} ${version} at ${timestampMs}`
    })
    return [...super.dump(), ...regexes.sort()]
  }

  protected memberText(member: ConsumerMember): string {
    const { assigned, revoking, classic, subscribedTopicNames, ...rest } = member
    const protocols = classic?.supportedProtocols.map(
      ({ name, metadata }) => `${name}:${metadata.toString('hex')}`,
    )
    return [
      JSON.stringify(Object.entries(rest).sort(([a], [b]) => (a < b ? -1 : 1))),
      JSON.stringify([...subscribedTopicNames].sort()),
      `owns ${ownedText(assigned)} gives up ${ownedText(revoking)}`,
      JSON.stringify([classic?.sessionTimeoutMs, protocols]),
    ].join(' ')
  }

  #countRegex(member: ConsumerMember | undefined, change: number): void {
    const regex = regexOf(member)
    if (regex === null) return
    const count = this.regexMembers(regex) + change
    if (count === 0) this.#regexMembers.delete(regex)
    else this.#regexMembers.set(regex, count)
  }

  #own(owned: OwnedPartitions, memberId: string): void {
    for (const [topicId, partitions] of owned) {
      const owners = this.#owners.get(topicId) ?? new Map<number, string>()
      for (const partition of partitions.keys()) owners.set(partition, memberId)
      this.#owners.set(topicId, owners)
    }
  }

  #release(member: ConsumerMember | undefined): void {
    if (member === undefined) return
    for (const owned of [member.assigned, member.revoking]) {
      for (const [topicId, partitions] of owned) {
        const owners = this.#owners.get(topicId)
        for (const partition of partitions.keys()) {
          // Somebody else may have it already when an old log is replayed after compaction.
          if (owners?.get(partition) === member.memberId) owners.delete(partition)
        }
      }
    }
  }
}

/** What members subscribe to by name, and by those expressions whose topics are known. */
export function topicsOfMembers(
  members: Iterable<ConsumerMember>,
  regexes: ReadonlyMap<string, ResolvedRegex>,
): ReadonlySet<string> {
  const topics = new Set<string>()
  const seen = new Set<string>()
  for (const member of members) {
    for (const topic of member.subscribedTopicNames) topics.add(topic)
    const regex = regexOf(member)
    if (regex === null || seen.has(regex)) continue
    seen.add(regex)
    for (const topic of regexes.get(regex)?.topics ?? []) topics.add(topic)
  }
  return topics
}

/** Members of the classic protocol know the error of that. */
function staleError({ classic }: ConsumerMember): ErrorCode {
  return classic === null ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.ILLEGAL_GENERATION
}

function assignmentEpochOf(
  { assigned, revoking }: ConsumerMember,
  topicId: string | null,
  partition: number,
): number | null {
  const [own, leaving] = [assigned, revoking].map((owned) =>
    owned.get(topicId ?? '')?.get(partition),
  )
  return own ?? leaving ?? null
}

function ownedText(owned: OwnedPartitions): string {
  const epochs = [...owned].flatMap(([topicId, partitions]) =>
    [...partitions].map(([partition, epoch]) => `${topicId}:${partition}@${epoch}`),
  )
  return epochs.sort().join(' ')
}
