// Topology descriptions (KIP-1331), as with Kafka's in-memory plugin. Kafka also records in the log
// that the plugin has a description, so it is gone for good once the coordinator moves. Here the new
// coordinator requests it again.
import { exponentialBackoffMs } from '../../../src/base/backoff.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type {
  StreamsGroupTopologyDescriptionUpdateRequest as UpdateRequest,
  TopologyDescription,
  TopologyDescriptionNode,
} from '../../../src/wire/messages/93-streams-group-topology-description-update.ts'
import { NodeType } from '../../../src/wire/topology-description.ts'
import type { Group, ShardContext } from '../group.ts'
import type { GroupConfig } from '../group-config.ts'
import { GroupError, unknownMember } from '../modern/group-error.ts'
import { validateIds } from '../modern/heartbeat-fields.ts'
import { notAStreamsGroup, StreamsGroup } from './streams-group.ts'
import type { StreamsMember } from './streams-member.ts'
import { invalidRequest } from './streams-request.ts'

const { SOURCE, PROCESSOR, SINK } = NodeType
const FIRST_RETRY_MS = 30_000
const MAX_RETRY_MS = 3_600_000

/** Whether the response to this member's heartbeat asks it to send the description. */
export function needsDescription(
  { config, clock }: ShardContext,
  { topology, description, descriptionRequests }: StreamsGroup,
  member: StreamsMember,
): boolean {
  if (!config.storesTopologyDescriptions || description !== null) return false

  const isStale = topology !== null && member.topologyEpoch < topology.epoch
  return !isStale && clock.monoMs() >= descriptionRequests.dueMs
}

/** Only one member is asked at a time, and a client may be configured not to comply. */
export function noteDescriptionRequest(group: StreamsGroup, nowMs: number): void {
  const { count } = group.descriptionRequests
  const dueMs = nowMs + exponentialBackoffMs(count, FIRST_RETRY_MS, MAX_RETRY_MS)
  group.descriptionRequests = { count: count + 1, dueMs }
}

export function validateDescriptionUpdate(
  { groupId, memberId }: UpdateRequest,
  config: GroupConfig,
): GroupError | null {
  if (!config.storesTopologyDescriptions) {
    const message = 'The broker has no streams group topology description plugin configured.'
    return new GroupError(ErrorCode.UNSUPPORTED_VERSION, message)
  }

  const problem = validateIds({ groupId, memberId, instanceId: null, rackId: null }, true)
  return problem === null ? null : invalidRequest(problem)
}

/** Returns null on success. */
export function storeDescription(
  groups: ReadonlyMap<string, Group>,
  { groupId, memberId, topologyEpoch, topologyDescription }: UpdateRequest,
): GroupError | null {
  const group = groups.get(groupId)
  if (!(group instanceof StreamsGroup)) return notAStreamsGroup(groupId, group)
  if (!group.members.has(memberId)) return unknownMember(group, memberId)

  const currentEpoch = group.topology?.epoch ?? -1
  if (topologyEpoch !== currentEpoch) {
    return invalidRequest(
      `Topology epoch ${topologyEpoch} does not match the group's current topology epoch ${currentEpoch}.`,
    )
  }
  const problem = validateNodes(topologyDescription)
  if (problem !== null) return invalidRequest(problem)

  const { subtopologies, globalStores } = topologyDescription
  group.description = {
    subtopologies: subtopologies.map((each) => ({ ...each, nodes: each.nodes.map(normalize) })),
    globalStores: globalStores.map(({ source, processor }) => ({
      source: normalize(source),
      processor: normalize(processor),
    })),
  }
  return null
}

function validateNodes({ subtopologies, globalStores }: TopologyDescription): string | null {
  const unknown = [
    ...subtopologies.flatMap(({ nodes }) => nodes),
    ...globalStores.flatMap(({ source, processor }) => [source, processor]),
  ].find(({ nodeType }) => nodeType < SOURCE || nodeType > SINK)
  if (unknown !== undefined) return `Unknown topology node type: ${unknown.nodeType}`

  const areValid = globalStores.every(
    ({ source, processor }) => source.nodeType === SOURCE && processor.nodeType === PROCESSOR,
  )
  return areValid ? null : 'Global store must be composed of a source and a processor node.'
}

/** Drops duplicates, and the fields of other node types. */
function normalize(node: TopologyDescriptionNode): TopologyDescriptionNode {
  const { name, nodeType } = node
  return {
    name,
    nodeType,
    sourceTopics: nodeType === SOURCE ? [...new Set(node.sourceTopics)] : [],
    stores: nodeType === PROCESSOR ? [...new Set(node.stores)] : [],
    sinkTopic: nodeType === SINK ? node.sinkTopic : null,
    successors: [...new Set(node.successors)],
  }
}
