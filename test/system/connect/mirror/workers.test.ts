import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster } from '../../../../fixture/index.ts'
import { createConnector } from '../../../support/fixture/connector-runs.ts'
import { commit, testClusters, valuesOf } from '../../../support/fixture/linked-clusters.ts'
import { kafkette } from '../../../support/process/cli-process.ts'
import { propertiesFile, valuesUntil } from '../../../support/process/mirror-files.ts'
import { ServerFolder } from '../../../support/process/server-files.ts'

const ORDERS = { topics: { orders: { records: [{ value: '1', headers: { h: 'text' } }] } } }
const BYTES = 'org.apache.kafka.connect.converters.ByteArrayConverter'
const CONVERTERS = { 'key.converter': BYTES, 'value.converter': BYTES, 'header.converter': BYTES }

function connector(name: string, a: Cluster, b: Cluster) {
  return {
    name,
    'connector.class': `org.apache.kafka.connect.mirror.Mirror${name}Connector`,
    'source.cluster.alias': 'A',
    'target.cluster.alias': 'B',
    'source.cluster.bootstrap.servers': a.bootstrapServers,
    'target.cluster.bootstrap.servers': b.bootstrapServers,
    'replication.factor': '1',
    'offset-syncs.topic.replication.factor': '1',
    'checkpoints.topic.replication.factor': '1',
    'heartbeats.topic.replication.factor': '1',
    'emit.checkpoints.interval.seconds': '0.1',
    'emit.heartbeats.interval.seconds': '0.1',
  }
}

it("runs on distributed workers, and copies bytes whatever the worker's converters are", async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  onTestFinished(() => warn.mockRestore())
  const { a, b } = await testClusters({ a: ORDERS, b: { connect: { workers: 2 }, metrics: true } })
  await commit(a, 'app', 1)
  for (const name of ['Source', 'Checkpoint', 'Heartbeat'])
    await b.connect.run(connector(name, a, b))
  expect(await b.read('A.orders', { count: 1 })).toMatchObject([
    { value: '1', headers: { h: 'text' } },
  ])
  expect((await b.read('A.checkpoints.internal', { count: 1 }))[0]!.key).toContain('A.orders')
  expect(await b.read('heartbeats', { count: 1 })).toHaveLength(1)
  const converters = expect.stringContaining(
    "ignores the worker's key.converter, value.converter, header.converter",
  )
  expect(warn.mock.calls.map(([message]) => message)).toEqual([
    converters,
    expect.stringMatching(/^Checkpoint: Apache Kafka rejects .* emit.checkpoints.interval.seconds/),
    converters,
    expect.stringMatching(/^Heartbeat: Apache Kafka rejects .* emit.heartbeats.interval.seconds/),
    converters,
  ])
  await expect
    .poll(() => b.connect.request('GET', 'connectors/Source/offsets'))
    .toEqual({
      offsets: [
        { partition: { cluster: 'A', topic: 'orders', partition: 0 }, offset: { offset: 0 } },
      ],
    })
  await expect
    .poll(async () => (await fetch(b.metricsUrl!)).text())
    .toMatch(/^kafka_connect_mirror_mirrorsourceconnector_record_count\{.*topic="A.orders".*\} \d/m)
})

it('fails a connector whose replication factor is impossible, and names the setting', async () => {
  const { a, b } = await testClusters({ a: ORDERS, b: { connect: {} } })
  for (const [name, setting, topic] of [
    [
      'Source',
      'offset-syncs.topic.replication.factor',
      '"mm2-offset-syncs.B.internal" on cluster "A"',
    ],
    ['Source', 'replication.factor', '"A.orders" on cluster "B"'],
    [
      'Checkpoint',
      'checkpoints.topic.replication.factor',
      '"A.checkpoints.internal" on cluster "B"',
    ],
    ['Heartbeat', 'heartbeats.topic.replication.factor', '"heartbeats" on cluster "B"'],
  ] as const) {
    await createConnector(b, setting, { ...connector(name, a, b), name: setting, [setting]: 2 })
    await expect
      .poll(async () => (await b.connect.status(setting)).connector.trace)
      .toContain(`Cannot create topic ${topic}: ${setting} is 2, but the cluster has 1 broker`)
  }
})

it('starts the heartbeat task when its setup ends after the connector has started', async () => {
  const { a, b } = await testClusters({ a: {}, b: { connect: {} } })
  const stalled = b.fault({ api: 'CreateTopics', error: 'NOT_CONTROLLER', times: Infinity })
  await createConnector(b, 'Heartbeat', { ...connector('Heartbeat', a, b), ...CONVERTERS })
  await expect
    .poll(() => b.connect.status('Heartbeat'))
    .toMatchObject({ connector: { state: 'RUNNING' }, tasks: [] })
  stalled.remove()
  await expect.poll(() => b.read('heartbeats')).not.toEqual([])
})

it('writes no offset sync for a record that a transform sends to another topic', async () => {
  const { a, b } = await testClusters({ a: ORDERS, b: { connect: {}, topics: { all: {} } } })
  await b.connect.run({
    ...connector('Source', a, b),
    ...CONVERTERS,
    'task.isolation': 'thread',
    transforms: 'merge',
    'transforms.merge.type': 'RegexRouter',
    'transforms.merge.regex': '.*',
    'transforms.merge.replacement': 'all',
  })
  expect(await b.read('all', { count: 1 })).toMatchObject([{ value: '1' }])
  await b.connect.stop()
  expect(await valuesOf(a, 'mm2-offset-syncs.B.internal')).toEqual([])
})

it('runs on a standalone worker, which starts while the source is down and names it', async () => {
  const { a, b } = await testClusters({ a: ORDERS, b: {} })
  using folder = new ServerFolder()
  const worker = propertiesFile({
    ...CONVERTERS,
    'bootstrap.servers': b.bootstrapServers,
    listeners: 'http://127.0.0.1:0',
    'offset.storage.file.filename': join(folder.path, 'offsets'),
  })
  const source = propertiesFile({
    ...connector('Source', a, b),
    'connector.class': 'MirrorSourceConnector',
  })
  await a.broker(1).stop()
  await using first = kafkette('connect-standalone', worker, source)
  await first.text(/Cluster "A" is unreachable at 127.0.0.1:\d+/, 'stderr')
  await first.text(/^ready/m)
  await a.broker(1).start()
  await valuesUntil(b, 'A.orders', '1')
  await first.stop()
  expect(await first.end()).toMatchObject({ code: 0 })

  await a.produce('orders', ['2'])
  await using _second = kafkette('connect-standalone', worker, source)
  expect(await valuesUntil(b, 'A.orders', '2')).toEqual(['1', '2'])
})
