import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { CommittedPartition, Committer, OffsetReader } from '../group.ts'
import type { CommittedOffset } from '../offset-store.ts'
import {
  isMemberlessCommit,
  MEMBER_EPOCH_VERSION,
  ModernGroup,
  PARTITION_TARGETS,
} from '../modern/modern-group.ts'
import type { GroupConfig } from '../group-config.ts'
import {
  regexOf,
  type ConsumerMember,
  type OwnedPartitions,
  type ResolvedRegex,
} from './consumer-member.ts'
import { consumerGroupTombstones } from './consumer-records.ts'

/**
 * A group that uses the consumer protocol (KIP-848). A partition has one owner at a time: the new
 * owner gets it only after the previous owner has revoked it.
 */
export class ConsumerGroup extends ModernGroup<ConsumerMember> {
  readonly type = 'consumer'
  readonly protocolType = 'consumer'
  /** Member ID by group.instance.id. */
  readonly #staticMembers = new Map<string, string>()
  /** Member ID by topic ID and partition. */
  readonly #owners = new Map<string, Map<number, string>>()
  readonly #regexes = new Map<string, ResolvedRegex>()
  /** The number of members that use each regex. */
  readonly #regexMembers = new Map<string, number>()
  /** A cache, cleared when a member or regex changes. */
  #topics: ReadonlySet<string> | null = null
  /** The log has a pre-4.1 partition metadata record, which the next metadata refresh deletes. */
  hasOldMetadataRecord = false

  constructor(groupId: string) {
    super(groupId, PARTITION_TARGETS)
  }

  get state(): string {
    return this.reconciliationState
  }

  get regexes(): ReadonlyMap<string, ResolvedRegex> {
    return this.#regexes
  }

  /** The topics that members subscribe to by name or by a resolved regex. */
  get subscribedTopics(): ReadonlySet<string> {
    this.#topics ??= topicsOfMembers(this.members.values(), this.#regexes)
    return this.#topics
  }

  staticMember(instanceId: string | null): ConsumerMember | undefined {
    const memberId = instanceId === null ? undefined : this.#staticMembers.get(instanceId)
    return memberId === undefined ? undefined : this.members.get(memberId)
  }

  hasRoomFor(memberId: string, instanceId: string | null, config: GroupConfig): boolean {
    if (this.members.size < config.consumerMaxSize || this.members.has(memberId)) return true
    return config.rules.readmitsStaticMembers && this.staticMember(instanceId) !== undefined
  }

  /** The members with `member` added, replacing any that has its member ID or instance ID. */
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

  /** The subscribed topics after the `leaving` members are removed. */
  topicsWithout(leaving: ReadonlySet<string>): ReadonlySet<string> {
    const staying = [...this.members.values()].filter(({ memberId }) => !leaving.has(memberId))
    return topicsOfMembers(staying, this.#regexes)
  }

  isOwned(topicId: string, partition: number): boolean {
    return this.#owners.get(topicId)?.has(partition) === true
  }

  /** True if other members still own partitions in this member's target assignment. */
  hasUnreleasedPartitions({ memberId, state, assigned }: ConsumerMember): boolean {
    if (state !== 'unreleased') return false
    for (const [topicId, partitions] of this.targetOf(memberId)) {
      for (const partition of partitions) {
        const isMissing = assigned.get(topicId)?.has(partition) !== true
        if (isMissing && this.isOwned(topicId, partition)) return true
      }
    }
    return false
  }

  /** True if all classic members support one of `protocols`, which a downgrade requires. */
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
    this.#releaseInstanceId(before)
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
    this.#releaseInstanceId(member)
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
   * The epoch must be the current member epoch. Because a commit can race with a heartbeat, an
   * older epoch is accepted for partitions that the member has owned since that epoch.
   */
  validateOffsetCommit(committer: Committer, partitions: Iterable<CommittedPartition>): ErrorCode {
    if (isMemberlessCommit(this, committer)) return ErrorCode.NONE
    const { version, generation, memberId, isTransactional } = committer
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

  validateOffsetFetch({ memberId, memberEpoch }: OffsetReader): ErrorCode {
    if (memberId === null && memberEpoch < 0) return ErrorCode.NONE
    const member = this.members.get(memberId ?? '')
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
    return memberEpoch === member.memberEpoch ? ErrorCode.NONE : staleError(member)
  }

  validateOffsetDelete(): ErrorCode {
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

  #releaseInstanceId(member: ConsumerMember | undefined): void {
    const instanceId = member?.instanceId ?? null
    if (instanceId !== null && this.#staticMembers.get(instanceId) === member?.memberId) {
      this.#staticMembers.delete(instanceId)
    }
  }

  #release(member: ConsumerMember | undefined): void {
    if (member === undefined) return
    for (const owned of [member.assigned, member.revoking]) {
      for (const [topicId, partitions] of owned) {
        const owners = this.#owners.get(topicId)
        for (const partition of partitions.keys()) {
          // When a compacted log is replayed, another member may already own the partition.
          if (owners?.get(partition) === member.memberId) owners.delete(partition)
        }
      }
    }
  }
}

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

/** Classic members do not know STALE_MEMBER_EPOCH. */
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
