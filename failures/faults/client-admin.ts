// The `admin` and `voters` capabilities of a cluster that our admin client can reach.
import { KRAFT_VERSION } from '../../src/base/feature-levels.ts'
import type { Admin } from '../../src/client/index.ts'
import type { KafkaError } from '../../src/client/kafka-error.ts'
import type { AdminRequest, Capabilities, FaultPartition, TopicSpec } from './cluster.ts'
import { fromPromise } from './steps.ts'

type Client = Omit<Admin, 'close' | 'unknownProperties'>

const TOPIC_CONFIG_SOURCE = 1

export function clientAdmin(admin: Client): Capabilities['admin'] {
  return {
    send: (request) => fromPromise(send(admin, request)),
    findTopic: (name) => fromPromise(findTopic(admin, name)),
    listPartitions: () => fromPromise(listPartitions(admin)),
  }
}

export function clientVoters(admin: Client): Capabilities['voters'] {
  return {
    describe: () => fromPromise(admin.quorum.describe()),
    makeDynamic: () => fromPromise(makeDynamic(admin)),
    add: (id, directoryId, endpoints) =>
      fromPromise(admin.quorum.addVoter(id, directoryId, endpoints)),
    remove: (id, directoryId) => fromPromise(admin.quorum.removeVoter(id, directoryId)),
  }
}

async function makeDynamic(admin: Client): Promise<boolean> {
  const { features } = await admin.features.describe()
  const [, highest = 0] = features.find(({ name }) => name === KRAFT_VERSION)?.supported ?? []
  if (highest === 0) return false

  await admin.features.update([{ name: KRAFT_VERSION, level: 1 }], 'upgrade')
  return true
}

export async function listPartitions(
  admin: Client,
  options = { includeInternal: true },
): Promise<readonly FaultPartition[]> {
  const names = (await admin.listTopics(options)).map(({ name }) => name)
  if (names.length === 0) return []

  return (await admin.topics.describeByMetadata(names)).flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition, leader, replicas, isr }) => {
      return { topic, partition, leader, replicas, isr }
    }),
  )
}

async function send(admin: Client, request: AdminRequest): Promise<void> {
  switch (request.op) {
    case 'create-topic':
      await admin.createTopics([request.spec])
      return
    case 'delete-topic':
      return admin.deleteTopics([request.topic])
    case 'create-partitions':
      return admin.createPartitions(request.topic, request.count)
    case 'reassign': {
      const moves = request.moves.map(({ topic, partition, replicas }) => {
        return { topic, partition, replicas }
      })
      return throwIfAllFailed(await admin.reassignments.alter(moves))
    }
    case 'alter-topic': {
      const { topic, name, value } = request
      const operation = value === null ? 'DELETE' : 'SET'
      return admin.configs.alter({ type: 'TOPIC', name: topic }, [{ name, value, operation }])
    }
    case 'elect': {
      const unclean = request.unclean?.map(({ topic, partition }) => ({ topic, partition })) ?? null
      const type = unclean === null ? 'PREFERRED' : 'UNCLEAN'
      return throwIfAllFailed(await admin.reassignments.elect(type, unclean))
    }
  }
}

async function findTopic(admin: Client, name: string): Promise<TopicSpec | undefined> {
  const partitions = (await listPartitions(admin)).filter(({ topic }) => topic === name)
  if (partitions[0] === undefined) return undefined

  const entries = await admin.configs.describe({ type: 'TOPIC', name })
  const own = entries.filter(({ source }) => source === TOPIC_CONFIG_SOURCE)
  return {
    name,
    partitions: partitions.length,
    replicationFactor: partitions[0].replicas.length,
    configs: Object.fromEntries(own.map((each) => [each.name, each.value ?? ''])),
  }
}

/** A request with one result per partition has applied unless every partition was rejected. */
function throwIfAllFailed(results: ReadonlyMap<string, KafkaError | null>): void {
  const errors = [...results.values()].filter((error) => error !== null)
  if (errors[0] !== undefined && errors.length === results.size) throw errors[0]
}
