// The admin requests of faults, which a plan's history records.
import {
  resultOf,
  wait,
  type AdminRequest,
  type Capabilities,
  type FaultPartition,
  type Steps,
  type TopicSpec,
} from '../../../failures/faults/index.ts'
import type { OperationHistory } from '../history/history.ts'
import { beginOperation, errorNameOf, outcomeOf } from '../workload/outcome.ts'
import type { AdminDone, ClusterAdmin } from './cluster-admin.ts'
import { newestView } from './cluster-metadata.ts'
import type { SimCluster } from './sim-cluster.ts'

const PROCESS = 'nemesis'

interface Retry {
  readonly tries: number
  readonly delayMs: number
  readonly isRetriable: (errorName: string) => boolean
}

const NEVER: Retry = { tries: 1, delayMs: 0, isRetriable: () => false }
/** Like Kafka's admin client, this sends an idempotent request again if its connection failed. */
const ON_DISCONNECT: Retry = {
  tries: 5,
  delayMs: 50,
  isRetriable: (name) => name === 'DISCONNECTED',
}

const RETRIES: Readonly<Record<AdminRequest['op'], Retry>> = {
  // A recreated topic must exist again at the end of the run.
  'create-topic': {
    tries: 50,
    delayMs: 200,
    isRetriable: (name) => name !== 'TOPIC_ALREADY_EXISTS',
  },
  'delete-topic': NEVER,
  'create-partitions': NEVER,
  reassign: ON_DISCONNECT,
  'alter-topic': ON_DISCONNECT,
  elect: ON_DISCONNECT,
}

export interface SimAdminOptions {
  readonly admin: ClusterAdmin
  readonly history?: OperationHistory
  /** A topic is created again as it is here, even if it has changed. */
  readonly topics?: readonly TopicSpec[]
}

export function simAdmin(cluster: SimCluster, options: SimAdminOptions): Capabilities['admin'] {
  return {
    send: (request) => sendWithRetries(options, request),
    findTopic: (name) =>
      resultOf(options.topics?.find((each) => each.name === name) ?? findTopic(cluster, name)),
    listPartitions: () => resultOf(listPartitions(cluster)),
  }
}

function* sendWithRetries({ admin, history }: SimAdminOptions, request: AdminRequest): Steps {
  const { op, topic } = request
  const { tries, delayMs, isRetriable } = RETRIES[op]

  for (let attempt = 1; ; attempt += 1) {
    const end =
      history &&
      beginOperation({ history, process: PROCESS }, { op, topic }, (it) => outcomeOf('admin', it))
    const error = yield* wait<Error | null>((resume) => send(admin, request, resume))
    end?.(error)

    if (error === null) return
    if (attempt === tries || !isRetriable(errorNameOf(error))) throw error
    yield* wait<void>((resume) => admin.after(delayMs, resume))
  }
}

function send(admin: ClusterAdmin, request: AdminRequest, done: AdminDone): void {
  switch (request.op) {
    case 'create-topic':
      return admin.createTopic(request.spec, done)
    case 'delete-topic':
      return admin.deleteTopic(request.topic, done)
    case 'create-partitions':
      return admin.createPartitions(request.topic, request.count, done)
    case 'reassign':
      return admin.reassign(request.moves, done)
    case 'alter-topic':
      return admin.alterTopic(request.topic, request.name, request.value, done)
    case 'elect':
      return request.unclean === undefined
        ? admin.electPreferred(done)
        : admin.electUnclean(request.unclean, done)
  }
}

function findTopic(cluster: SimCluster, name: string): TopicSpec | undefined {
  const image = newestView(cluster)?.image
  const partitions = image?.topicsByName.get(name)?.partitions
  if (image === undefined || partitions === undefined) return undefined

  return {
    name,
    partitions: partitions.size,
    replicationFactor: partitions.get(0)?.replicas.length ?? 1,
    configs: Object.fromEntries(image.topicConfig(name)),
  }
}

function listPartitions(cluster: SimCluster): readonly FaultPartition[] {
  const topics = [...(newestView(cluster)?.image.topicsByName.values() ?? [])]

  return topics.flatMap(({ name: topic, partitions }) =>
    [...partitions.values()].map(({ partition, leader, replicas, isr }) => {
      return { topic, partition, leader, replicas, isr }
    }),
  )
}
