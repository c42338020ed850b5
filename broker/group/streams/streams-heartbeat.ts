import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from '../../../src/wire/messages/88-streams-group-heartbeat.ts'
import type { Input } from '../../../src/wire/schema.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import { isSameSet } from '../modern/assignment.ts'
import { fencedEpoch, GroupError, groupIsFull, unknownMember } from '../modern/group-error.ts'
import { JOIN_EPOCH } from '../modern/heartbeat-fields.ts'
import { isSameProgress } from '../modern/modern-group.ts'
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
import { newMember, type StreamsMember } from './streams-member.ts'
import {
  currentRecord,
  groupEpochRecord,
  MEMBER,
  TARGET,
  TARGET_MEMBER,
  TOPOLOGY,
} from './streams-records.ts'
import { invalidRequest, ownedTasksOf, validateOwnedTasks } from './streams-request.ts'
import { isSameTasks, NO_TASKS, taskLists, type Tasks } from './tasks.ts'
import { isSameTopology, requiredTopicsOf, type TopologyTopic, type Topology } from './topology.ts'

export interface StreamsHeartbeat {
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
    const groupEpoch = this.#bumpEpoch(topology, configured, updated !== before)
    const target = isDelayed ? this.#delayedTarget() : this.#target(updated, configured, groupEpoch)
    const member = reconcileTasks(this.#group, updated, target, owned)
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

  /** The previous epoch is accepted if the member owns only its tasks, as a response can be lost. */
  #findMember(owned: Tasks | null): StreamsMember | GroupError {
    const { memberId, memberEpoch: epoch } = this.#heartbeat.request
    const { members } = this.#group
    const member = members.get(memberId)
    if (member === undefined) {
      if (epoch !== JOIN_EPOCH) return unknownMember(this.#group, memberId)
      const maxSize = this.#context.config.streamsMaxSize
      return members.size < maxSize ? newMember(memberId) : groupIsFull('streams', maxSize)
    }
    if (epoch === JOIN_EPOCH || epoch === member.memberEpoch) return member
    const isPrevious = epoch === member.previousMemberEpoch && epoch < member.memberEpoch
    const isWithin = owned !== null && [...owned.keys()].every((key) => member.assigned.has(key))
    return isPrevious && isWithin ? member : fencedEpoch('streams', epoch, member.memberEpoch)
  }

  /** Fields that the request omits keep their values. Returns `before` if nothing changed. */
  #updateMember(before: StreamsMember): StreamsMember {
    const { request, clientId, clientHost } = this.#heartbeat
    const { groupId, memberId, rebalanceTimeoutMs: timeoutMs } = request
    const metadata = {
      rackId: request.rackId ?? before.rackId,
      clientId,
      clientHost,
      rebalanceTimeoutMs: timeoutMs === -1 ? before.rebalanceTimeoutMs : timeoutMs,
      topologyEpoch: request.topology?.epoch ?? before.topologyEpoch,
      processId: request.processId ?? before.processId,
      userEndpoint: request.userEndpoint ?? before.userEndpoint,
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
    }
    const isSame =
      basis.metadataHash === group.metadataHash &&
      basis.validatedTopologyEpoch === group.validatedTopologyEpoch &&
      basis.standbyReplicas === group.standbyReplicas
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
    const current = { epoch: group.assignmentEpoch, tasks: group.targetOf(member.memberId) }
    if (current.epoch >= groupEpoch) return current
    const nowMs = this.#context.clock.wallMs()
    if (!group.isAssignmentDue(nowMs, this.#setting('streams.assignment.interval.ms'))) {
      this.#reportDelay('assignment interval')
      return current
    }
    const { target, records } = computeTaskTarget(group, {
      members: new Map(group.members).set(member.memberId, member).values(),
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
    const { request } = this.#heartbeat
    const hasChanged =
      request.memberEpoch === JOIN_EPOCH || !isSameTasks(before.assigned, member.assigned)
    // Kafka sends each assignment only once, so a member that lost the response never gets it.
    // A member that sends an epoch from the latest step has received the response of that step.
    const isOutdated =
      request.memberEpoch === before.previousMemberEpoch &&
      owned !== null &&
      !isSameSet(new Set(owned.keys()), new Set(member.assigned.keys()))
    if (hasChanged && member.userEndpoint !== null) group.endpointEpoch += 1
    const hasEndpoints = request.endpointInformationEpoch !== group.endpointEpoch
    // Replay creates a new group again, with epoch 0.
    const isNew = this.#context.groups.get(group.groupId) !== group
    if (request.shutdownApplication) group.shutdownRequester ??= member.memberId
    return {
      memberId: member.memberId,
      memberEpoch: member.memberEpoch,
      heartbeatIntervalMs: this.#setting('streams.heartbeat.interval.ms'),
      status: [...this.#statuses, configured.problem, shutdownStatus(group)].filter(
        (status) => status !== null,
      ),
      ...((hasChanged || isOutdated) && taskLists(member.assigned)),
      endpointInformationEpoch: isNew ? 0 : group.endpointEpoch,
      partitionsByUserEndpoint: hasEndpoints
        ? describeEndpoints(group, member, configured, this.#context.topics)
        : null,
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

interface TargetInputs {
  readonly members: Iterable<StreamsMember>
  readonly configured: ConfiguredTopology
  readonly standbyReplicas: number
  readonly epoch: number
  readonly nowMs: number
}

/** Runs the assignor. While the topology is not ready, every member's target is empty. */
export function computeTaskTarget(
  group: StreamsGroup,
  { members, configured, standbyReplicas, epoch, nowMs }: TargetInputs,
): { readonly target: ReadonlyMap<string, Tasks>; readonly records: CoordinatorRecord[] } {
  const { groupId } = group
  const target = assignTasks(
    [...members].map((member) => ({ ...member, previous: group.targetOf(member.memberId) })),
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
