// Replaces `kafkette/vitest` for examples/order-service on a running Apache Kafka. The calls of `k`
// use the fixture's own client there. Topics are created once. Between tests, their records and
// every empty group are deleted.
import { test } from 'vitest'
import { PendingWaits } from '../fixture/base/pending-waits.ts'
import type { RecordsToProduce } from '../fixture/base/record-types.ts'
import { ClusterClient } from '../fixture/client/cluster-client.ts'
import type { ReadOptions } from '../fixture/client/record-reader.ts'
import { clusterOptions, type StartClusterOptions } from '../fixture/options/cluster-options.ts'
import type { ProduceOptions } from '../fixture/options/registry-options.ts'
import { captureProduce } from '../fixture/registry/produce-options.ts'
import { SchemaRegistry, type RegistryComponents } from '../fixture/registry/schema-registry.ts'
import { Waits, type WaitsOptions } from '../fixture/waits/waits.ts'
import { ProcessHold } from '../fixture/base/process-hold.ts'
import { RegistryClient } from '../platform/registry/client/registry-client.ts'
import { nullOnError } from '../src/base/errors.ts'
import { partitionsOfTopics } from '../src/base/topic-partition.ts'
import { NodeClock } from '../src/real/node-clock.ts'
import { NodeNetwork } from '../src/real/node-network.ts'

const END_OF_LOG = -1

async function connect(input: StartClusterOptions) {
  const { KAFKA_BOOTSTRAP_SERVERS: bootstrapServers = '', SCHEMA_REGISTRY_URL: url = '' } =
    process.env
  const options = clusterOptions(input)
  const client = new ClusterClient({
    ...options,
    connection: { 'bootstrap.servers': bootstrapServers },
    network: new NodeNetwork(),
    clock: new NodeClock(),
    assignments: new Map(),
    isReachable: () => true,
    keepsData: true,
  })
  const { admin } = client
  await client.seed()

  // The registry runs in another process, so it has no node here.
  const registry = new SchemaRegistry({
    instances: [{ url, isRunning: true }],
    client: new RegistryClient({ urls: [url] }),
    hold: new ProcessHold(),
  } as unknown as RegistryComponents)
  for (const [subject, schemas] of Object.entries(options.registry?.subjects ?? {})) {
    for (const schema of [schemas].flat()) await registry.register(subject, schema)
  }

  const pending = new PendingWaits()
  const diagnoser: WaitsOptions['diagnoser'] = { pending, track: (_, work) => work() }
  const state = { lines: () => Promise.resolve([]) }

  return {
    bootstrapServers,
    registry,
    until: new Waits({ admin, brokers: [], diagnoser, state } as unknown as WaitsOptions),
    produce: (topic: string, records: RecordsToProduce, schemas: ProduceOptions = {}) =>
      client.produce(topic, captureProduce({ registry }, topic, records, schemas)),
    read(name: string, read: ReadOptions = {}) {
      const source = { name, brokers: [], awaitsTopic: false, pending }
      return client.read({ ...source, decoder: registry.decoder(name) }, read)
    },
    async reset() {
      const topics = await admin.topics.describeByMetadata(Object.keys(options.topics))
      const ends = partitionsOfTopics(topics).map((each) => ({ ...each, offset: END_OF_LOG }))
      for (const result of (await admin.records.delete(ends)).values()) {
        if (result instanceof Error) throw result
      }
      for (const { groupId } of await admin.groups.list()) {
        await nullOnError(admin.groups.delete(groupId), 'NON_EMPTY_GROUP')
      }
    },
    stop: () => client.close(),
  }
}

type RunningKafka = Awaited<ReturnType<typeof connect>>

export function clusterTest(options: StartClusterOptions) {
  return test.extend<{ cluster: RunningKafka; k: RunningKafka }>({
    cluster: [
      // oxlint-disable-next-line no-empty-pattern -- vitest reads the dependencies from the pattern
      async ({}, use) => {
        const cluster = await connect(options)
        await cluster.reset()
        await use(cluster)
        await cluster.stop()
      },
      { scope: 'file' },
    ],
    k: async ({ cluster }, use) => {
      await use(cluster)
      await cluster.reset()
    },
  })
}
