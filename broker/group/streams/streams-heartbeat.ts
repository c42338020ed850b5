import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from '../../../src/wire/messages/88-streams-group-heartbeat.ts'
import type { Input } from '../../../src/wire/schema.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import { isSameSet } from '../modern/assignment.ts'
import { fencedEpoch, GroupError, groupIsFull, unknownMember } from '../modern/group-error.ts'
import { JOIN_EPOCH, STATIC_LEAVE_EPOCH } from '../modern/heartbeat-fields.ts'
import { isSameProgress } from '../modern/modern-group.ts'
import { staticMemberOf, unreleasedInstance } from '../modern/static-members.ts'
import { recordOf } from '../records.ts'
import type { ShardContext } from '../group.ts'
import {
  configureTopology,
  StatusCode,
  type ConfiguredTopology,
  type Status,
} from './configured-topology.ts'
import { reconcileTasks, type MemberTarget } from './reconcile-tasks.ts'
import { assignTasks } from './sticky-assignor.ts'
import type { StreamsGroup } from './streams-group.ts'
import { describeEndpoints } from './streams-group-view.ts'
import { newMember, NO_OFFSETS, type StreamsMember } from './streams-member.ts'
import {
  currentRecord,
  groupEpochRecord,
  MEMBER,
  replacementRecords,
  TARGET,
  TARGET_MEMBER,
  TOPOLOGY,
} from './streams-records.ts'
import { invalidRequest, ownedTasksOf, validateOwnedTasks } from './streams-request.ts'
import { compareTasks, isSameTasks, NO_TASKS, taskLists, type Tasks } from './tasks.ts'
import { isSameTopology, requiredTopicsOf, type TopologyTopic, type Topology } from './topology.ts'
import { needsDescription } from './topology-description.ts'

/** First version whose clients know topology descriptions and MISSING_CLIENT_TAGS. */
const DESCRIPTION_VERSION = 1
const RACK_AWARE_TAGS = 'streams.rack.aware.assignment.tags'

export interface StreamsHeartbeat {
  readonly version: number
  readonly clientId: string
  readonly clientHost: string
  readonly request: StreamsGroupHeartbeatRequest
}

export interface StreamsHeartbeatResult {
  readonly response: Input<StreamsGroupHeartbeatResponse>
  /** The internal topics that the caller must create on behalf of the client. */
  readonly missingTopics?: readonly TopologyTopic[]
}

export interface AcceptedHeartbeat {
  readonly result: StreamsHeartbeatResult
  readonly member: StreamsMember
  /** True if this heartbeat starts a revocation of tasks. */
  readonly startsRevocation: boolean
}

/** Processes one join or regular heartbeat, and collects the records that it causes. */
export class HeartbeatStep {
  readonly records: CoordinatorRecord[] = []
  readonly #context: ShardContext
  readonly #group: StreamsGroup
  readonly #heartbeat: StreamsHeartbeat
  readonly #statuses: Status[] = []

  constructor(context: ShardContext, group: StreamsGroup, heartbeat: StreamsHeartbeat) {
    this.#context = context
    this.#group = group
    this.#heartbeat = heartbeat
  }

  /** `isDelayed` is true during the initial rebalance delay. */
  run(isDelayed: boolean): AcceptedHeartbeat | GroupError {
    const owned = ownedTasksOf(this.#heartbeat.request)
    const before = this.#findMember(owned)
    if (before instanceof GroupError) return before
    const updated = this.#updateMember(before)
    const topology = this.#resolveTopology(updated)
    if (topology instanceof GroupError) return topology
    const configured = this.#configure(topology)
    if (configured instanceof GroupError) return configured
    this.#storeOffsets()
    const groupEpoch = this.#bumpEpoch(topology, configured, affectsAssignment(before, updated))
    const target = isDelayed ? this.#delayedTarget() : this.#target(updated, configured, groupEpoch)
    const { reusesStreamsTaskState } = this.#context.config.rules
    const member = reconcileTasks(this.#group, updated, target, owned, reusesStreamsTaskState)
    if (member instanceof GroupError) return member
    const hasMoved = !isSamePosition(updated, member)
    if (hasMoved) this.records.push(currentRecord(this.#group.groupId, member))
    const response = this.#buildResponse(before, member, configured, owned)
    return {
      result: { response, missingTopics: configured.missingTopics },
      member,
      startsRevocation: hasMoved && member.state === 'unrevoked',
    }
  }

  #findMember(owned: Tasks | null): StreamsMember | GroupError {
    const { memberId, memberEpoch: epoch, instanceId } = this.#heartbeat.request
    const group = this.#group
    if (epoch === JOIN_EPOCH) return this.#findJoiningMember()

    const member = findMember(group, memberId, instanceId)
    if (member instanceof GroupError || epoch === member.memberEpoch) return member

    // The previous epoch is accepted if the member owns only its tasks, as a response can be lost.
    const isPrevious = epoch === member.previousMemberEpoch && epoch < member.memberEpoch
    const isWithin = owned !== null && [...owned.keys()].every((key) => member.assigned.has(key))
    return isPrevious && isWithin ? member : fencedEpoch('streams', epoch, member.memberEpoch)
  }

  /** A static member takes over the state of the member that had its instance ID. */
  #findJoiningMember(): StreamsMember | GroupError {
    const { groupId, memberId, instanceId } = this.#heartbeat.request
    const group = this.#group
    const replaced = group.staticMember(instanceId)
    if (instanceId === null || replaced === undefined) {
      const maxSize = this.#context.config.streamsMaxSize
      const known = group.members.get(memberId)
      if (known !== undefined) return known
      return group.members.size < maxSize ? newMember(memberId) : groupIsFull('streams', maxSize)
    }
    if (replaced.memberEpoch !== STATIC_LEAVE_EPOCH) {
      return unreleasedInstance(replaced, instanceId, memberId)
    }

    const epochs = { memberEpoch: JOIN_EPOCH, previousMemberEpoch: JOIN_EPOCH }
    const member = { ...replaced, memberId, ...epochs }
    const target = group.targetOf(replaced.memberId)
    this.records.push(...replacementRecords(groupId, replaced.memberId, member, target))
    return member
  }

  /** Fields that the request omits keep their values. Returns `before` if nothing changed. */
  #updateMember(before: StreamsMember): StreamsMember {
    const { request, clientId, clientHost } = this.#heartbeat
    const { groupId, memberId, rebalanceTimeoutMs: timeoutMs } = request
    const keptEndpoint = request.memberEpoch === JOIN_EPOCH ? null : before.userEndpoint
    const metadata = {
      instanceId: request.instanceId ?? before.instanceId,
      rackId: request.rackId ?? before.rackId,
      clientId,
      clientHost,
      rebalanceTimeoutMs: timeoutMs === -1 ? before.rebalanceTimeoutMs : timeoutMs,
      topologyEpoch: request.topology?.epoch ?? before.topologyEpoch,
      processId: request.processId ?? before.processId,
      userEndpoint: request.userEndpoint ?? keptEndpoint,
      clientTags: (request.clientTags ?? before.clientTags).toSorted((a, b) =>
        a.key < b.key ? -1 : 1,
      ),
    }
    const member = { ...before, ...metadata }
    if (JSON.stringify(member) === JSON.stringify(before)) return before
    this.records.push(recordOf(MEMBER, { groupId, memberId }, member))
    return member
  }

  /** The first member defines the topology. Later ones must have the same or an older one. */
  #resolveTopology(member: StreamsMember): Topology | GroupError {
    const { groupId, topology: sent } = this.#heartbeat.request
    const known = this.#group.topology
    if (known === null) {
      // The member rejoins after this error, and sends its topology again.
      if (sent === null) return unknownMember(this.#group, member.memberId)
      this.records.push(recordOf(TOPOLOGY, { groupId }, sent))
      return sent
    }
    if (member.topologyEpoch < known.epoch) {
      this.#statuses.push({
        statusCode: StatusCode.STALE_TOPOLOGY,
        statusDetail: `The member's topology epoch ${member.topologyEpoch} is behind the group's topology epoch ${known.epoch}.`,
      })
    } else if (sent !== null && !isSameTopology(known, sent)) {
      return invalidRequest('Topology updates are not supported yet.')
    }
    return known
  }

  #configure(topology: Topology): ConfiguredTopology | GroupError {
    const { hashes, topics } = this.#context
    const group = this.#group
    const hash = hashes.groupHash(requiredTopicsOf(topology))
    const cached = group.configured?.metadataHash === hash ? group.configured : null
    const configured = cached ?? configureTopology(topology, topics, hash)
    if (configured instanceof GroupError) return configured
    if (topology === group.topology) group.configured = configured
    if (configured.problem !== null) return configured
    return validateOwnedTasks(this.#heartbeat.request, configured.subtopologies) ?? configured
  }

  /** A list that the request omits has not changed. */
  #storeOffsets(): void {
    const { memberId, taskOffsets, taskEndOffsets } = this.#heartbeat.request
    if (taskOffsets === null && taskEndOffsets === null) return

    const known = this.#group.offsets.get(memberId) ?? NO_OFFSETS
    this.#group.offsets.set(memberId, {
      taskOffsets: taskOffsets?.toSorted(compareTasks) ?? known.taskOffsets,
      taskEndOffsets: taskEndOffsets?.toSorted(compareTasks) ?? known.taskEndOffsets,
    })
  }

  #bumpEpoch(
    topology: Topology,
    configured: ConfiguredTopology,
    hasMemberChanged: boolean,
  ): number {
    const group = this.#group
    const basis = {
      metadataHash: configured.metadataHash,
      validatedTopologyEpoch: configured.problem === null ? topology.epoch : -1,
      standbyReplicas: this.#setting('streams.num.standby.replicas'),
      rackAwareTags: this.#context.listSettingOf(group.groupId, RACK_AWARE_TAGS).join(','),
    }
    const isSame =
      basis.metadataHash === group.metadataHash &&
      basis.validatedTopologyEpoch === group.validatedTopologyEpoch &&
      basis.standbyReplicas === group.standbyReplicas &&
      basis.rackAwareTags === group.rackAwareTags
    if (isSame && !hasMemberChanged) return group.groupEpoch
    this.records.push(groupEpochRecord(group.groupId, group.groupEpoch + 1, basis))
    return group.groupEpoch + 1
  }

  #delayedTarget(): MemberTarget {
    this.#reportDelay('initial rebalance delay')
    return { epoch: this.#group.assignmentEpoch, tasks: NO_TASKS }
  }

  /** Recomputes the target assignment if it is stale and due. */
  #target(member: StreamsMember, configured: ConfiguredTopology, groupEpoch: number): MemberTarget {
    const group = this.#group
    const { memberId } = group.staticMember(member.instanceId) ?? member
    const current = { epoch: group.assignmentEpoch, tasks: group.targetOf(memberId) }
    if (current.epoch >= groupEpoch) return current
    const nowMs = this.#context.clock.wallMs()
    if (!group.isAssignmentDue(nowMs, this.#setting('streams.assignment.interval.ms'))) {
      this.#reportDelay('assignment interval')
      return current
    }
    const { target, records } = computeTaskTarget(this.#context, group, {
      members: group.membersWith(member),
      configured,
      standbyReplicas: this.#setting('streams.num.standby.replicas'),
      epoch: groupEpoch,
      nowMs,
    })
    this.records.push(...records)
    return { epoch: groupEpoch, tasks: target.get(member.memberId) ?? NO_TASKS }
  }

  #buildResponse(
    before: StreamsMember,
    member: StreamsMember,
    configured: ConfiguredTopology,
    owned: Tasks | null,
  ): StreamsHeartbeatResult['response'] {
    const group = this.#group
    const { request, version } = this.#heartbeat
    const isJoining = request.memberEpoch === JOIN_EPOCH
    const hasChanged = !isSameTasks(before.assigned, member.assigned)
    // Kafka sends each assignment only once, so a member that lost the response never gets it.
    // A member that sends an epoch from the latest step has received the response of that step.
    const isOutdated =
      request.memberEpoch === before.previousMemberEpoch &&
      owned !== null &&
      !isSameSet(new Set(owned.keys()), new Set(member.assigned.keys()))
    const hasMoved = JSON.stringify(before.userEndpoint) !== JSON.stringify(member.userEndpoint)
    if (hasMoved || (hasChanged && member.userEndpoint !== null)) group.endpointEpoch += 1
    const hasEndpoints = request.endpointInformationEpoch !== group.endpointEpoch
    // Replay creates a new group again, with epoch 0.
    const isNew = this.#context.groups.get(group.groupId) !== group
    if (request.shutdownApplication) group.shutdownRequester ??= member.memberId
    const isRecent = version >= DESCRIPTION_VERSION
    const missingTags = isRecent ? this.#missingTagsStatus(member) : null
    return {
      memberId: member.memberId,
      memberEpoch: member.memberEpoch,
      heartbeatIntervalMs: this.#setting('streams.heartbeat.interval.ms'),
      ...(this.#context.config.rules.acceptsStaticStreamsMembers && {
        taskOffsetIntervalMs: this.#setting('streams.task.offset.interval.ms'),
        acceptableRecoveryLag: this.#setting('streams.acceptable.recovery.lag'),
      }),
      topologyDescriptionRequired: isRecent && needsDescription(this.#context, group, member),
      status: [...this.#statuses, configured.problem, shutdownStatus(group), missingTags].filter(
        (status) => status !== null,
      ),
      ...((isJoining || hasChanged || isOutdated) && taskLists(member.assigned)),
      endpointInformationEpoch: isNew ? 0 : group.endpointEpoch,
      partitionsByUserEndpoint: hasEndpoints
        ? describeEndpoints(group, member, configured, this.#context.topics)
        : null,
    }
  }

  #missingTagsStatus({ clientTags }: StreamsMember): Status | null {
    const missing = this.#context
      .listSettingOf(this.#group.groupId, RACK_AWARE_TAGS)
      .filter((tag) => !clientTags.some(({ key }) => key === tag))
    if (missing.length === 0) return null

    return {
      statusCode: StatusCode.MISSING_CLIENT_TAGS,
      statusDetail: `Missing required client tags for rack-aware standby assignment: [${missing.join(', ')}]. Configure them via 'client.tag.<tagKey>' in your Streams config.`,
    }
  }

  #reportDelay(cause: string): void {
    const statusDetail = `Assignment delayed due to the configured ${cause}.`
    this.#statuses.push({ statusCode: StatusCode.ASSIGNMENT_DELAYED, statusDetail })
  }

  #setting(name: string): number {
    return this.#context.settingOf(this.#group.groupId, name)
  }
}

/** Looks up the sender of a request that is not a join. */
export function findMember(
  group: StreamsGroup,
  memberId: string,
  instanceId: string | null,
): StreamsMember | GroupError {
  if (instanceId !== null) return staticMemberOf(group, instanceId, memberId)
  return group.members.get(memberId) ?? unknownMember(group, memberId)
}

/** A static member can restart on another host, or with another client ID, without a rebalance. */
function affectsAssignment(before: StreamsMember, member: StreamsMember): boolean {
  if (member === before || member.instanceId === null) return member !== before

  const inputs = ({ topologyEpoch, rackId, clientTags, processId }: StreamsMember): string =>
    JSON.stringify([topologyEpoch, rackId, clientTags, processId])
  return inputs(before) !== inputs(member)
}

interface TargetInputs {
  readonly members: Iterable<StreamsMember>
  readonly configured: ConfiguredTopology
  readonly standbyReplicas: number
  readonly epoch: number
  readonly nowMs: number
}

/** Runs the assignor. While the topology is not ready, every member's target is empty. */
export function computeTaskTarget(
  { config }: ShardContext,
  group: StreamsGroup,
  { members, configured, standbyReplicas, epoch, nowMs }: TargetInputs,
): { readonly target: ReadonlyMap<string, Tasks>; readonly records: CoordinatorRecord[] } {
  const { groupId } = group
  const target = assignTasks(
    [...members].map(({ memberId, processId, assigned }) => ({
      memberId,
      processId,
      previous: config.rules.reusesStreamsTaskState ? assigned : group.targetOf(memberId),
      ...group.offsets.get(memberId),
    })),
    configured.subtopologies.map((each) => ({
      ...each,
      isStateful: each.stateChangelogTopics.length > 0,
    })),
    standbyReplicas,
  )
  const records = [...target]
    .filter(([id, tasks]) => !group.target.has(id) || !isSameTasks(group.targetOf(id), tasks))
    .map(([memberId, tasks]) => recordOf(TARGET_MEMBER, { groupId, memberId }, taskLists(tasks)))
  records.push(
    recordOf(TARGET, { groupId }, { assignmentEpoch: epoch, assignmentTimestamp: nowMs }),
  )
  return { target, records }
}

function shutdownStatus({ shutdownRequester }: StreamsGroup): Status | null {
  if (shutdownRequester === null) return null
  return {
    statusCode: StatusCode.SHUTDOWN_APPLICATION,
    statusDetail: `Streams group member ${shutdownRequester} encountered a fatal error and requested a shutdown for the entire application.`,
  }
}

/** Compares the fields of the current assignment record. */
function isSamePosition(a: StreamsMember, b: StreamsMember): boolean {
  return (
    isSameProgress(a, b) &&
    isSameTasks(a.assigned, b.assigned) &&
    isSameTasks(a.revoking, b.revoking)
  )
}
