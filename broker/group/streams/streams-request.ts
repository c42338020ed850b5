import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { StreamsGroupHeartbeatRequest } from '../../../src/wire/messages/88-streams-group-heartbeat.ts'
import type { Rules } from '../../release/rules.ts'
import { GroupError } from '../modern/group-error.ts'
import { JOIN_EPOCH, STATIC_LEAVE_EPOCH, validateIds } from '../modern/heartbeat-fields.ts'
import type { ConfiguredSubtopology } from './configured-topology.ts'
import { readTasks, TASK_ROLES, type Tasks } from './tasks.ts'
import type { Subtopology, Topology } from './topology.ts'

type Request = StreamsGroupHeartbeatRequest

/** Validates a request before it reaches the group. The order and messages match Kafka's. */
export function validateStreamsHeartbeat(request: Request, rules: Rules): GroupError | null {
  const problem =
    (rules.acceptsStaticStreamsMembers ? null : findNewFields(request)) ??
    findSourcePatterns(request) ??
    validateIds(request, true) ??
    validateEpochFields(request)
  if (problem !== null) return invalidRequest(problem)
  const { memberEpoch, topology, clientTags } = request
  const lists = TASK_ROLES.filter((role) => request[`${role}Tasks`] !== null)
  if (lists.length > 0 && lists.length < TASK_ROLES.length) {
    return invalidRequest('If one task-type is non-null, all must be non-null.')
  }
  if (memberEpoch !== JOIN_EPOCH && topology !== null) {
    return invalidRequest('Topology can only be provided when (re-)joining.')
  }
  const flaw = topology === null ? null : validateTopology(topology)
  if (flaw !== null) return new GroupError(ErrorCode.STREAMS_INVALID_TOPOLOGY, flaw)
  const tag = findRepeated((clientTags ?? []).map(({ key }) => key))
  if (tag !== undefined) return invalidRequest(`Client tag ${tag} is listed more than once.`)
  return validateOffsets(request.taskOffsets) ?? validateOffsets(request.taskEndOffsets)
}

/** Null if the request omits the member's tasks, which means that they have not changed. */
export function ownedTasksOf({ activeTasks, standbyTasks, warmupTasks }: Request): Tasks | null {
  if (activeTasks === null || standbyTasks === null || warmupTasks === null) return null
  return readTasks({ activeTasks, standbyTasks, warmupTasks })
}

/** Checks that the tasks that the member reports exist in a topology that is ready. */
export function validateOwnedTasks(
  request: Request,
  subtopologies: readonly ConfiguredSubtopology[],
): GroupError | null {
  const reported = TASK_ROLES.flatMap((role) => request[`${role}Tasks`] ?? [])
  for (const { subtopologyId: id, partitions } of reported) {
    const count = subtopologies.find(({ subtopologyId }) => subtopologyId === id)?.taskCount
    if (count === undefined) {
      return invalidRequest(`Subtopology ${id} does not exist in the topology.`)
    }
    const task = partitions.find((partition) => partition < 0 || partition >= count)
    if (task === undefined) continue
    return invalidRequest(
      `Task ${task} for subtopology ${id} is invalid. Number of tasks for this subtopology: ${count}`,
    )
  }
  return null
}

export function invalidRequest(message: string): GroupError {
  return new GroupError(ErrorCode.INVALID_REQUEST, message)
}

/** The parts of KIP-1071 that Kafka rejects before 4.4. */
function findNewFields(request: Request): string | null {
  if (request.instanceId !== null) return 'Static membership is not yet supported.'
  if (request.taskOffsets !== null) return 'TaskOffsets are not supported yet.'
  if (request.taskEndOffsets !== null) return 'TaskEndOffsets are not supported yet.'
  return (request.warmupTasks ?? []).length > 0 ? 'WarmupTasks are not supported yet.' : null
}

function findSourcePatterns(request: Request): string | null {
  const hasRegex = request.topology?.subtopologies.some((each) => each.sourceTopicRegex.length > 0)
  return hasRegex === true ? 'Regular expressions for source topics are not supported yet.' : null
}

function validateEpochFields(request: Request): string | null {
  const { memberEpoch } = request
  if (memberEpoch === STATIC_LEAVE_EPOCH && request.instanceId === null) {
    return "InstanceId can't be null."
  }
  if (memberEpoch < STATIC_LEAVE_EPOCH) {
    return `MemberEpoch is ${memberEpoch}, but must be greater than or equal to -2.`
  }
  if (memberEpoch !== JOIN_EPOCH) return null
  if (request.rebalanceTimeoutMs === -1) {
    return 'RebalanceTimeoutMs must be provided in first request.'
  }
  if (request.activeTasks?.length !== 0) return 'ActiveTasks must be empty when (re-)joining.'
  if (request.standbyTasks?.length !== 0) return 'StandbyTasks must be empty when (re-)joining.'
  if (request.warmupTasks?.length !== 0) return 'WarmupTasks must be empty when (re-)joining.'
  return request.topology === null ? 'Topology must be non-null when (re-)joining.' : null
}

function validateOffsets(offsets: Request['taskOffsets']): GroupError | null {
  const task = findRepeated(
    (offsets ?? []).map((each) => `${each.subtopologyId} and partition ${each.partition}`),
  )
  if (task === undefined) return null
  return invalidRequest(`Task offsets contain a duplicate entry for subtopology ${task}.`)
}

/** Kafka makes only the first check. It fails with UNKNOWN_SERVER_ERROR where the others apply. */
function validateTopology({ epoch, subtopologies }: Topology): string | null {
  const changelogs = subtopologies.flatMap((each) => each.stateChangelogTopics)
  const counted = changelogs.find(({ partitions }) => partitions !== 0)
  if (counted !== undefined) {
    return `Changelog topic ${counted.name} must have an undefined partition count, but it is set to ${counted.partitions}.`
  }
  if (epoch < 0) return `The topology epoch is ${epoch}, but must not be negative.`
  const id = findRepeated(subtopologies.map(({ subtopologyId }) => subtopologyId))
  if (id !== undefined) return `Subtopology ${id} is listed more than once.`
  return subtopologies.map(validateSubtopology).find((problem) => problem !== null) ?? null
}

function validateSubtopology(subtopology: Subtopology): string | null {
  const { subtopologyId, repartitionSourceTopics, stateChangelogTopics } = subtopology
  for (const topics of [repartitionSourceTopics, stateChangelogTopics]) {
    const topic = findRepeated(topics.map(({ name }) => name))
    if (topic !== undefined) {
      return `Topic ${topic} is listed more than once in subtopology ${subtopologyId}.`
    }
    for (const { name, partitions, topicConfigs } of topics) {
      if (partitions < 0) return `Topic ${name} has the negative partition count ${partitions}.`
      const config = findRepeated(topicConfigs.map(({ key }) => key))
      if (config !== undefined) return `Config ${config} of topic ${name} is listed more than once.`
    }
  }
  for (const list of ['sourceTopics', 'repartitionSourceTopics'] as const) {
    const { length } = subtopology[list]
    const indexes = subtopology.copartitionGroups.flatMap((group) => group[list])
    const index = indexes.find((each) => each < 0 || each >= length)
    if (index === undefined) continue
    return `A copartition group of subtopology ${subtopologyId} refers to index ${index} of ${list}, which has ${length} entries.`
  }
  return null
}

function findRepeated(names: readonly string[]): string | undefined {
  const seen = new Set<string>()
  return names.find((name) => seen.size === seen.add(name).size)
}
