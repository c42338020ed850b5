// Checks that Connect, Streams, MirrorMaker, the registry and the lag monitor work on a cluster.
// They use only its address, so the cluster can be Kafkette or Apache Kafka, of any release.
import { appendFileSync, writeFileSync } from 'node:fs'
import { expect, onTestFinished } from 'vitest'
import { createRegistry } from '../../../cli/registry/run-registry.ts'
import { startDistributed } from '../../../connect/index.ts'
import { startMirrorMaker } from '../../../connect/mirror/maker/mirror-maker.ts'
import { HttpInterWorkerClient, RestServer } from '../../../connect/rest/index.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { LagMonitor } from '../../../platform/monitor/index.ts'
import { KafkaStreams, StreamsBuilder, TimeWindows } from '../../../platform/streams/index.ts'
import * as acl from '../../../src/base/acl.ts'
import { ANY_ACL, type Properties } from '../../../src/client/index.ts'
import { eventually } from '../eventually.ts'
import { readWithLf } from '../platform.ts'
import { ONE_REPLICA } from '../process/mirror-files.ts'
import type { Target } from './target.ts'

const WINDOW_MS = 60_000
const SMALL_WORKER: Properties = {
  'offset.storage.partitions': '1',
  'status.storage.partitions': '1',
  'offset.flush.interval.ms': '100',
}

async function request(url: string, method = 'GET', body?: unknown): Promise<unknown> {
  const content = { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
  const response = await fetch(url, { method, ...(body !== undefined && content) })
  const text = await response.text()
  if (!response.ok) throw new Error(`${method} ${url}: ${text}`)
  return text === '' ? null : JSON.parse(text)
}

/** Returns the URL of the worker's connectors. */
async function startWorker({ id, bootstrapServers }: Target): Promise<string> {
  const topics = ['config', 'offset', 'status'].flatMap((kind): [string, string][] => [
    [`${kind}.storage.topic`, `${id}-${kind}`],
    [`${kind}.storage.replication.factor`, '1'],
  ])
  const workerProperties = {
    ...SMALL_WORKER,
    ...Object.fromEntries(topics),
    'bootstrap.servers': bootstrapServers,
    'group.id': id,
    listeners: 'http://127.0.0.1:0',
    'key.converter': 'StringConverter',
    'value.converter': 'StringConverter',
    'exactly.once.source.support': 'enabled',
  }

  const client = new HttpInterWorkerClient(workerProperties)
  const rest = new RestServer()
  const worker = await startDistributed({ workerProperties, ports: realPorts(), rest, client })
  onTestFinished(() => worker.stop())
  return new URL('connectors', worker.url).href
}

/** An exactly-once source, a sink with a dead letter queue, and the offsets API of both. */
export async function checkConnect(target: Target): Promise<void> {
  const { id } = target
  const connectors = await startWorker(target)
  const source = `${connectors}/${id}-source`
  const sink = `${connectors}/${id}-sink`
  const input = target.path('input')
  const output = target.path('output')

  writeFileSync(input, '1\nbad\n2\n')
  await request(`${source}/config`, 'PUT', {
    'connector.class': 'FileStreamSource',
    file: input,
    topic: id,
    'exactly.once.support': 'required',
    'topic.creation.default.partitions': '-1',
    'topic.creation.default.replication.factor': '-1',
  })
  expect(await target.read(id, 3)).toEqual(['1', 'bad', '2'])

  await request(`${sink}/config`, 'PUT', {
    'connector.class': 'FileStreamSink',
    file: output,
    topics: id,
    'value.converter': 'JsonConverter',
    'value.converter.schemas.enable': 'false',
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': `${id}-dlq`,
    'errors.deadletterqueue.topic.replication.factor': '1',
    'errors.deadletterqueue.context.headers.enable': 'true',
  })
  expect(await target.read(`${id}-dlq`, 1)).toEqual(['bad'])
  await expect
    .poll(() => request(`${sink}/offsets`), { timeout: 30_000 })
    .toMatchObject({ offsets: [{ offset: { kafka_offset: expect.toBeOneOf([3, 4]) } }] })

  await request(`${sink}/stop`, 'PUT')
  await request(`${source}/stop`, 'PUT')
  appendFileSync(input, '3\n')
  const rewind = async (url: string, partition: object, offset: object): Promise<void> => {
    await eventually(() => request(`${url}/offsets`, 'PATCH', { offsets: [{ partition, offset }] }))
    await request(`${url}/resume`, 'PUT')
  }
  await rewind(sink, { kafka_topic: id, kafka_partition: 0 }, { kafka_offset: 2 })
  await rewind(source, { filename: input }, { position: 6 })
  await eventually(() => expect(readWithLf(output)).toBe('1\n2\n2\n2\n3\n'))

  for (const url of [source, sink]) {
    await request(`${url}/stop`, 'PUT')
    await eventually(() => request(`${url}/offsets`, 'DELETE'))
    expect(await request(`${url}/offsets`)).toEqual({ offsets: [] })
  }
}

/** A windowed count after a repartitioning, which a second instance restores and continues. */
export async function checkStreams(
  target: Target,
  processingGuarantee: 'at_least_once' | 'exactly_once_v2' = 'exactly_once_v2',
): Promise<void> {
  const { id, bootstrapServers } = target
  const counts = `${id}-counts`
  await target.createTopic({ name: id, partitions: 2 })
  await target.createTopic({ name: counts })

  const builder = new StreamsBuilder()
  builder
    .stream(id)
    .groupBy((_key, word) => word)
    .windowedBy(TimeWindows.of({ sizeMs: WINDOW_MS }))
    .count()
    .toStream(({ key }) => key)
    .mapValues((count) => String(count))
    .to(counts)
  const topology = builder.build()

  const timestampMs = Date.now()
  for (const expected of [['1'], ['1', '2']]) {
    const streams = new KafkaStreams(topology, {
      applicationId: id,
      bootstrapServers,
      processingGuarantee,
      replicationFactor: 1,
      commitIntervalMs: 50,
      stateDir: target.path(`state-${expected.length}`),
    })
    onTestFinished(() => streams.close())
    await streams.start()
    await target.produce(id, ['word'], timestampMs)
    expect(await target.read(counts, expected.length)).toEqual(expected)
    await streams.close()
  }
}

/** Records, configs, ACLs and group offsets reach the other cluster. */
export async function checkMirrorMaker(from: Target, to: Target): Promise<void> {
  const { id } = from
  const remote = `${id}.${id}`
  const binding = {
    resourceType: acl.AclResourceType.TOPIC,
    resourceName: id,
    patternType: acl.AclPatternType.LITERAL,
    principal: 'User:reader',
    host: '*',
    operation: acl.AclOperation.READ,
    permissionType: acl.AclPermissionType.ALLOW,
  }
  await from.createTopic({ name: id, configs: { 'retention.ms': '7200000' } })
  await from.produce(id, ['a', 'b', 'c'])
  await from.admin.acls.create([binding])
  await from.admin.groups.alterOffsets(id, [{ topic: id, partition: 0, offset: 3 }])

  const tasks = ['sync.topic.configs', 'sync.topic.acls', 'sync.group.offsets', 'emit.checkpoints']
  const maker = await startMirrorMaker({
    ports: realPorts,
    properties: {
      ...ONE_REPLICA,
      ...SMALL_WORKER,
      ...Object.fromEntries(tasks.map((task) => [`${task}.interval.seconds`, '1'])),
      clusters: `${id},${to.id}`,
      [`${id}.bootstrap.servers`]: from.bootstrapServers,
      [`${to.id}.bootstrap.servers`]: to.bootstrapServers,
      [`${id}->${to.id}.enabled`]: 'true',
      topics: id,
      groups: id,
      'emit.heartbeats.enabled': 'false',
      'sync.group.offsets.enabled': 'true',
      'offset.lag.max': '0',
    },
  })
  onTestFinished(() => maker.stop())
  expect(await to.read(remote, 3)).toEqual(['a', 'b', 'c'])

  await from.admin.configs.alter({ type: 'TOPIC', name: id }, [
    { name: 'segment.ms', operation: 'SET', value: '3600000' },
  ])
  await eventually(async () => {
    const entries = await to.admin.configs.describe({ type: 'TOPIC', name: remote })
    expect(Object.fromEntries(entries.map(({ name, value }) => [name, value]))).toMatchObject({
      'retention.ms': '7200000',
      'segment.ms': '3600000',
    })
    expect(await to.admin.acls.describe({ ...ANY_ACL, resourceName: remote })).toEqual([
      { ...binding, resourceName: remote },
    ])
    expect((await to.admin.groups.offsets(id)).get(`${remote}-0`)?.offset).toBe(3)
  })
}

/** A second instance serves the schema that the first one stored. */
export async function checkRegistry({ id, bootstrapServers }: Target): Promise<void> {
  const properties = {
    listeners: 'http://127.0.0.1:0',
    'host.name': '127.0.0.1',
    'kafkastore.bootstrap.servers': bootstrapServers,
    'kafkastore.topic': id,
    'schema.registry.group.id': id,
  }
  const callNewInstance = async (path: string, method: string, body?: object): Promise<unknown> => {
    const registry = createRegistry(properties, { logLevel: 'error' })
    try {
      await registry.start()
      return await request(`${registry.urls[0]}${path}`, method, body)
    } finally {
      await registry.stop()
    }
  }

  const schema = { schema: '"string"' }
  expect(await callNewInstance('/subjects/a/versions', 'POST', schema)).toMatchObject({ id: 1 })
  expect(await callNewInstance('/schemas/ids/1', 'GET')).toMatchObject(schema)
}

export async function checkLagMonitor(target: Target): Promise<void> {
  const { id, bootstrapServers } = target
  await target.createTopic({ name: id })
  await target.produce(id, ['a', 'b', 'c'])

  const consumer = target.client.consumer({
    'group.id': id,
    'client.id': 'reader',
    'auto.offset.reset': 'earliest',
    'max.poll.records': '1',
  })
  consumer.subscribe([id])
  await eventually(async () => expect(await consumer.poll(100)).toHaveLength(1))
  await consumer.commitSync()

  const monitor = new LagMonitor({ 'bootstrap.servers': bootstrapServers }, realPorts())
  onTestFinished(() => monitor.close())
  monitor.start()
  await eventually(() =>
    expect(monitor.status(id)).toMatchObject({
      totallag: 2,
      partitions: [{ client_id: 'reader' }],
    }),
  )
}
