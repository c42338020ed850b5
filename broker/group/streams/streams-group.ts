import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { TopologyDescription } from '../../../src/wire/messages/93-streams-group-topology-description-update.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { CommittedPartition, Committer, Group, OffsetReader } from '../group.ts'
import { groupNotFound, type GroupError } from '../modern/group-error.ts'
import {
  isMemberlessCommit,
  MEMBER_EPOCH_VERSION,
  ModernGroup,
  type TargetFormat,
} from '../modern/modern-group.ts'
import type { CommittedOffset } from '../offset-store.ts'
import type { ConfiguredTopology } from './configured-topology.ts'
import type { ReportedOffsets, StreamsMember } from './streams-member.ts'
import { groupTombstones, type AssignmentBasis } from './streams-records.ts'
import { NO_TASKS, TASK_ROLES, taskKey, tasksText, type Task, type Tasks } from './tasks.ts'
import { inputTopicsOf, type Topology } from './topology.ts'

const TASK_TARGETS: TargetFormat<Tasks> = { none: NO_TASKS, text: tasksText }

/**
 * A group that uses the streams protocol (KIP-1071). It assigns the tasks of a topology instead of
 * the partitions of a subscription.
 */
export class StreamsGroup extends ModernGroup<StreamsMember, Tasks> implements AssignmentBasis {
  readonly type = 'streams'
  readonly protocolType = 'streams'
  validatedTopologyEpoch = 0
  standbyReplicas: number | null = null
  rackAwareTags = ''
  /** Not persistent: the result of the last heartbeat's check of the topics. */
  configured: ConfiguredTopology | null = null
  /** Not persistent: the member that requested a shutdown. Cleared when the group is empty. */
  shutdownRequester: string | null = null
  /** Not persistent: increases when the partitions of the members' endpoints change. */
  endpointEpoch = 0
  /** Not persistent: the offsets by member ID. */
  readonly offsets = new Map<string, ReportedOffsets>()
  /** Not persistent: the description of the topology (KIP-1331), once a member has sent it. */
  description: TopologyDescription | null = null
  /** Not persistent: the requests for the description so far, and when the next one is due. */
  descriptionRequests = { count: 0, dueMs: -Infinity }
  #topology: Topology | null = null
  /** Subtopology ID by input topic. */
  #subtopologyIds: ReadonlyMap<string, string> = new Map()
  /** The members that have a task or are still revoking it, by `taskKey`. */
  readonly #holders = new Map<string, Set<StreamsMember>>()

  constructor(groupId: string) {
    super(groupId, TASK_TARGETS)
  }

  get state(): string {
    const isReady = this.#topology?.epoch === this.validatedTopologyEpoch
    return isReady || this.isEmpty ? this.reconciliationState : 'NotReady'
  }

  get topology(): Topology | null {
    return this.#topology
  }

  putTopology(topology: Topology | null): void {
    this.#topology = topology
    this.#subtopologyIds = new Map(
      topology?.subtopologies.flatMap((each) =>
        inputTopicsOf(each).map((topic) => [topic, each.subtopologyId] as const),
      ),
    )
  }

  staticMember(instanceId: string | null): StreamsMember | undefined {
    if (instanceId === null) return undefined
    return [...this.members.values()].find((member) => member.instanceId === instanceId)
  }

  /** The members with `member` added, replacing any that has its member ID or instance ID. */
  membersWith(member: StreamsMember): readonly StreamsMember[] {
    const members = new Map(this.members)
    const replaced = this.staticMember(member.instanceId)
    if (replaced !== undefined) members.delete(replaced.memberId)
    return [...members.set(member.memberId, member).values()]
  }

  override putMember(member: StreamsMember): void {
    this.#release(member.memberId)
    super.putMember(member)
    for (const key of heldKeys(member)) {
      this.#holders.set(key, (this.#holders.get(key) ?? new Set()).add(member))
    }
  }

  override dropMember(memberId: string): void {
    this.#release(memberId)
    super.dropMember(memberId)
    this.offsets.delete(memberId)
    if (this.isEmpty) this.shutdownRequester = null
  }

  /**
   * A task is active on one member at a time. A process can hold it in only one role, because all
   * roles use the same state directory. The tasks in `own` do not count.
   */
  isAvailable(task: Task, processId: string, own: Tasks): boolean {
    if (task.role === 'active' && this.#holders.has(taskKey('active', task))) return false
    return TASK_ROLES.map((role) => taskKey(role, task))
      .flatMap((key) => (own.has(key) ? [] : [...(this.#holders.get(key) ?? [])]))
      .every((holder) => holder.processId !== processId)
  }

  /** An empty group keeps its topology, but its offsets can expire or be deleted. */
  isSubscribedTo(topic: string): boolean {
    return !this.isEmpty && this.#subtopologyIds.has(topic)
  }

  /** An older epoch is accepted for the active tasks that the member has owned since that epoch. */
  validateOffsetCommit(committer: Committer, partitions: Iterable<CommittedPartition>): ErrorCode {
    if (isMemberlessCommit(this, committer)) return ErrorCode.NONE
    const { generation, isTransactional } = committer
    const member = this.members.get(committer.memberId)
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
    const isOld = committer.version < MEMBER_EPOCH_VERSION
    if (isOld && !isTransactional) return ErrorCode.UNSUPPORTED_VERSION
    const isValid =
      generation === member.memberEpoch ||
      (generation < member.memberEpoch &&
        [...partitions].every((each) => generation >= this.#assignmentEpochOf(member, each)))
    if (isValid) return ErrorCode.NONE
    return isOld ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH
  }

  validateOffsetFetch({ memberId, memberEpoch }: OffsetReader): ErrorCode {
    if (memberId === null && memberEpoch < 0) return ErrorCode.NONE
    const current = this.members.get(memberId ?? '')?.memberEpoch
    if (current === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
    return memberEpoch === current ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH
  }

  validateOffsetDelete(): ErrorCode {
    return ErrorCode.NONE
  }

  expiryBase(): (offset: CommittedOffset) => number {
    return (offset) => offset.commitTimestampMs
  }

  tombstones(): readonly CoordinatorRecord[] {
    return groupTombstones(this.groupId)
  }

  override dump(): readonly string[] {
    const { groupId, validatedTopologyEpoch, standbyReplicas, rackAwareTags } = this
    const topology = [
      groupId,
      validatedTopologyEpoch,
      standbyReplicas,
      rackAwareTags,
      this.#topology,
    ]
    return [...super.dump(), `topology ${JSON.stringify(topology)}`]
  }

  protected memberText({ assigned, revoking, ...rest }: StreamsMember): string {
    const fields = JSON.stringify(Object.entries(rest).sort(([a], [b]) => (a < b ? -1 : 1)))
    return `${fields} owns ${tasksText(assigned)} revokes ${tasksText(revoking)}`
  }

  /** Infinity if the member does not own the partition's active task. */
  #assignmentEpochOf(member: StreamsMember, { topic, partition }: CommittedPartition): number {
    const subtopologyId = this.#subtopologyIds.get(topic)
    if (subtopologyId === undefined) return Infinity
    const key = taskKey('active', { subtopologyId, partition })
    return (member.assigned.get(key) ?? member.revoking.get(key))?.epoch ?? Infinity
  }

  #release(memberId: string): void {
    const member = this.members.get(memberId)
    if (member === undefined) return
    for (const key of heldKeys(member)) {
      const holders = this.#holders.get(key)
      holders?.delete(member)
      if (holders?.size === 0) this.#holders.delete(key)
    }
  }
}

/** The error for a group that is missing or has another type. */
export function notAStreamsGroup(groupId: string, group: Group | undefined): GroupError {
  const problem = group === undefined ? 'not found' : 'is not a streams group'
  return groupNotFound(`Group ${groupId} ${problem}.`)
}

function heldKeys({ assigned, revoking }: StreamsMember): readonly string[] {
  return [...assigned.keys(), ...revoking.keys()]
}
