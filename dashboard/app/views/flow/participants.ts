import { isTaught, type Taught } from '../../../model/concepts.ts'
import {
  topicOf,
  type Frame,
  type GroupState,
  type MemberState,
  type ProcessState,
  type WorkerState,
} from '../../../model/frame.ts'
import type { ClientRecords, ClientState } from '../../../../failures/history/traffic.ts'
import { topicsOf, type PictureSubject } from './subject.ts'

/** A worker names the producer of a source task with this and the task's ID. */
const TASK_PRODUCER = 'connector-producer-'

/**
 * A client in one role. A client ID that consumes and produces appears once in each role, because it
 * may belong to several programs. A lesson's application is one program, and appears as a consumer.
 */
export interface Participant {
  readonly key: string
  /** The endpoint of its messages; null for a worker whose traffic has no single client. */
  readonly client: string | null
  readonly name: string
  readonly role: 'producer' | 'consumer' | 'worker'
  /** A producer's waiting records or a consumer's received records, if they are known. */
  readonly held?: ClientRecords | undefined
  readonly notes: readonly string[]
  /** Whether it both produces and consumes. */
  readonly hasBothRoles?: boolean
  readonly process: ProcessState
  /** The client produces to or consumes from all partitions of `topics`, and `partitions`. */
  readonly topics: readonly string[]
  readonly partitions: readonly string[]
  /** The topics that a consumer produces to, if it has no box as a producer. */
  readonly outputs?: readonly string[]
}

/** A group's members, or the consumers without a group. */
export interface Team {
  readonly group: GroupState | null
  readonly members: readonly Participant[]
}

export interface Participants {
  /** Producers, Connect workers, then their tasks' producers. The last are omitted first. */
  readonly producers: readonly Participant[]
  readonly teams: readonly Team[]
  readonly groups: readonly GroupState[]
}

/** The clients that use `topics`. */
export function participantsOf(
  frame: Frame,
  subject: PictureSubject,
  topics: ReadonlySet<string>,
  taught: Taught,
): Participants {
  const { clients, workers } = frame
  const usesTopics = (used: Iterable<string>): boolean => [...used].some((each) => topics.has(each))
  // The role of a lesson's client is known before its first request.
  const takesPart = (used: readonly string[], held: ClientRecords | undefined): boolean =>
    used.length === 0 ? held !== undefined : usesTopics(used)
  const isWorker = (id: string): boolean => workers.some(({ client }) => client === id)

  const groups = frame.groups.filter((group) => {
    if (subject.kind === 'group') return group.id === subject.name
    const used = topicsOf(group, frame)
    if (used.size > 0) return usesTopics(used)
    // A new group has no assignments yet. The group of Connect's workers never has any.
    return !group.isConnect && (group.assignments ?? []).some(({ client }) => !isWorker(client))
  })

  const members = new Set(
    frame.groups.flatMap(({ assignments = [] }) => assignments.map(({ client }) => client)),
  )
  const readers = clients.filter(
    ({ id, consumes, received }) =>
      subject.kind !== 'group' && !members.has(id) && takesPart(consumes, received),
  )
  const grouped = new Set(groups.flatMap((group) => [...topicsOf(group, frame)]))
  const writers = clients.filter(
    ({ id, produces, waiting }) => !isWorker(id) && takesPart(produces, waiting),
  )

  const teams: readonly Team[] = [
    ...groups.map((group) => ({
      group: isTaught(taught, 'group') ? group : null,
      members: (group.assignments ?? [])
        .map((member) => toMember(member, group, frame, topics.size === 1))
        .map((member) => (isTaught(taught, 'group') ? member : { ...member, notes: [] }))
        .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true })),
    })),
    ...(readers.length > 0
      ? [{ group: null, members: readers.map((each) => toReader(each, grouped)) }]
      : []),
  ].filter((team) => team.group !== null || team.members.length > 0)

  // Only for a lesson's own clients do we know the waiting and the received records.
  const consumers = new Set(teams.flatMap((team) => team.members.map(({ client }) => client)))
  const outputs = new Map<string | null, readonly string[]>(
    writers
      .filter(({ id, waiting, received }) => waiting && received && consumers.has(id))
      .map(({ id, produces }) => [id, produces]),
  )
  const producers = writers
    .filter(({ id }) => !outputs.has(id))
    .map((each) => toProducer(each, taught))

  return {
    groups,
    producers: [
      ...producers.filter(({ name }) => !name.startsWith(TASK_PRODUCER)),
      ...relatedWorkers(workers, writers).map((worker) => toWorker(worker, frame)),
      ...producers.filter(({ name }) => name.startsWith(TASK_PRODUCER)),
    ],
    teams: teams.map((team) => ({
      ...team,
      members: team.members.map((each) => ({ ...each, outputs: outputs.get(each.client) })),
    })),
  }
}

/**
 * The workers that run a task among `writers`, plus the idle workers to which a task may move. A
 * simulated worker has a `client`, and exists only in runs that use it.
 */
function relatedWorkers(
  workers: readonly WorkerState[],
  writers: readonly ClientState[],
): readonly WorkerState[] {
  const ids = new Set(writers.map(({ id }) => id))
  const isRelated = ({ client, tasks = [] }: WorkerState): boolean =>
    client !== undefined || tasks.some((task) => ids.has(TASK_PRODUCER + task))

  if (!workers.some(isRelated)) return []
  return workers.filter((worker) => isRelated(worker) || (worker.tasks ?? []).length === 0)
}

function toProducer(
  { id, process, produces, consumes, acks, waiting }: ClientState,
  taught: Taught,
): Participant {
  const notes =
    acks === undefined || !isTaught(taught, 'acks') ? [] : [`acks=${acks < 0 ? 'all' : acks}`]

  return {
    key: `p:${id}`,
    client: id,
    name: id,
    role: 'producer',
    held: waiting,
    notes,
    hasBothRoles: consumes.length > 0,
    process,
    topics: produces,
    partitions: [],
  }
}

function toWorker({ id, process, client, tasks = [] }: WorkerState, frame: Frame): Participant {
  return {
    key: `w:${id}`,
    client: client ?? null,
    name: `Worker ${id}`,
    role: 'worker',
    notes: describeTasks(tasks),
    process,
    topics: frame.clients.find((each) => each.id === client)?.produces ?? [],
    partitions: [],
  }
}

/** Omits the topics in `grouped`, because the client may be a stopped former group member. */
function toReader(
  { id, process, produces, consumes, received }: ClientState,
  grouped: ReadonlySet<string>,
): Participant {
  const topics = consumes.filter((topic) => !grouped.has(topic))
  return {
    key: `c:${id}`,
    client: id,
    name: id,
    role: 'consumer',
    held: received,
    notes: [],
    hasBothRoles: produces.length > 0,
    process,
    topics,
    partitions: [],
  }
}

function toMember(
  { memberId, client, partitions }: MemberState,
  group: GroupState,
  { clients, workers }: Frame,
  hasOneTopic: boolean,
): Participant {
  const state = clients.find(({ id }) => id === client)
  const worker = workers.find((each) => each.client === client)

  return {
    key: `m:${group.id}:${memberId}`,
    client,
    name: worker === undefined ? client : `Worker ${worker.id}`,
    role: 'consumer',
    held: state?.received,
    notes: [describeAssignment(partitions, hasOneTopic)],
    hasBothRoles: worker === undefined && (state?.produces.length ?? 0) > 0,
    process: worker?.process ?? state?.process ?? 'running',
    topics: [],
    partitions,
  }
}

/** The tasks of a single connector share its name. */
function describeTasks(tasks: readonly string[]): readonly string[] {
  if (tasks.length === 0) return ['no tasks']
  // A task's ID has the same form as a partition's.
  const [connector, other] = new Set(tasks.map(topicOf))
  if (connector === undefined || other !== undefined || tasks.length === 1) {
    return tasks.map((task) => `task ${task}`)
  }
  return [connector, `tasks ${tasks.map((task) => task.slice(connector.length + 1)).join(', ')}`]
}

function describeAssignment(partitions: readonly string[], omitsTopic: boolean): string {
  if (partitions.length === 0) return 'no partitions'
  const byTopic = [...Map.groupBy(partitions, topicOf)]
  const label = (topic: string): string =>
    omitsTopic && byTopic.length === 1
      ? `partition${partitions.length > 1 ? 's' : ''} `
      : `${topic}-`
  return byTopic
    .map(([topic, ids]) => label(topic) + ids.map((id) => id.slice(topic.length + 1)).join(', '))
    .join('; ')
}
