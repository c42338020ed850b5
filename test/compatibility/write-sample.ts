// Writes a sample of stored data with a released version. Run every write-*.ts script, and
// add the release to RELEASES in sample.ts.
// Usage: node test/compatibility/write-sample.ts CHECKOUT_OF_THE_RELEASE OUTPUT_DIRECTORY
// Never rewrite an existing sample. The sample 0.1.0 was written by commit e64399a, and every
// other sample by the commit in its name.
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type * as Offsets from '../../connect/main/offset-file.ts'
import type * as Kafkette from '../../fixture/index.ts'
import type * as Plans from '../../scenarios/catalogue/plans.ts'
import type * as PlanFile from '../../scenarios/simulator/plan/plan-file.ts'
import type * as Lmdb from '../../src/real/lmdb-store.ts'
import { kafkaOf } from '../support/client/kafkajs.ts'
import { load, output } from './release.ts'
import {
  archive,
  enterTemporaryDirectory,
  NO_RETENTION,
  OLDER_CONFIGS,
  OLDER_PROTOCOLS,
} from './sample.ts'

const { startCluster } = (await load('fixture/index.ts')) as typeof Kafkette
const { OffsetFile } = (await load('connect/main/offset-file.ts')) as typeof Offsets
const { LmdbStore } = (await load('src/real/lmdb-store.ts')) as typeof Lmdb
const { printSchedule } = (await load('scenarios/simulator/plan/plan-file.ts')) as typeof PlanFile
const { powerCutAll } = (await load('scenarios/catalogue/plans.ts')) as typeof Plans

const leaveDirectory = enterTemporaryDirectory()
for (const protocol of OLDER_PROTOCOLS) {
  await writeDataDirectory(`data-directory-${protocol}.json.gz`, protocol)
  rmSync('data', { recursive: true })
}
await writeDataDirectory('data-directory.json.gz')
await writeUpgradedCluster()

const store = LmdbStore.open('data/broker-1/.kafkette.mdb')
const entries = Object.fromEntries(store.keys('').map((key) => [key, store.get(key)]))
writeFileSync(join(output, 'store-entries.json'), `${JSON.stringify(entries, null, 2)}\n`)
await store.closed()

await new OffsetFile(join(output, 'connect.offsets')).write([
  { connector: 'lines', partition: { filename: 'input.txt' }, offset: { position: 13 } },
  {
    connector: 'tables',
    partition: { table: 'café', shard: 1 },
    offset: { id: 2n ** 60n + 1n, ratio: 0.5, done: false },
  },
])
writeFileSync(
  join(output, 'saved.schedule'),
  printSchedule({ plan: powerCutAll.plan(1), expect: { verdict: 'pass', invariant: null } }),
)
leaveDirectory()

async function writeDataDirectory(file: string, protocol?: string): Promise<void> {
  const k = await startCluster({
    brokers: 1,
    protocol,
    dataDir: 'data',
    connect: { workers: 1 },
    topics: {
      orders: { partitions: 2, configs: { 'max.message.bytes': '54321' } },
      payments: { partitions: 1 },
      lines: { partitions: 1 },
      ...(protocol !== undefined && { older: { partitions: 1, configs: OLDER_CONFIGS } }),
    },
  })
  const kafka = kafkaOf(k)
  await k.produce('orders', [
    { partition: 0, key: 'a', value: 'deleted' },
    { partition: 0, key: 'b', value: 'two books', headers: { origin: 'shop' } },
    { partition: 1, key: 'c', value: null },
  ])
  const producer = kafka.producer({ transactionalId: 'payer', idempotent: true })
  await producer.connect()
  for (const outcome of ['abort', 'commit'] as const) {
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'payments', messages: [{ value: outcome }] })
    await transaction.sendOffsets({
      consumerGroupId: 'billing',
      topics: [
        { topic: 'orders', partitions: [{ partition: outcome === 'commit' ? 0 : 1, offset: '1' }] },
      ],
    })
    await transaction[outcome]()
  }
  await producer.disconnect()
  const admin = kafka.admin()
  await admin.connect()
  await admin.setOffsets({
    groupId: 'shipping',
    topic: 'orders',
    partitions: [
      { partition: 0, offset: '2' },
      { partition: 1, offset: '1' },
    ],
  })
  await admin.deleteTopicRecords({ topic: 'orders', partitions: [{ partition: 0, offset: '1' }] })
  await admin.disconnect()

  writeFileSync('input.txt', 'first\nsecond\n')
  await k.connect.run({
    name: 'lines',
    'connector.class': 'FileStreamSource',
    file: 'input.txt',
    topic: 'raw-lines',
    'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
    transforms: 'route',
    'transforms.route.type': 'org.apache.kafka.connect.transforms.RegexRouter',
    'transforms.route.regex': '^(?!_)raw-(.*)',
    'transforms.route.replacement': '$1',
  })
  await k.read('lines', { count: 2 })
  await k.connect.worker(1).stop()
  await k.stop()

  archive('data', join(output, file))
}

/** Stores three brokers after a rolling upgrade from 3.9, with a record from each step. */
async function writeUpgradedCluster(): Promise<void> {
  const k = await startCluster({
    brokers: 3,
    protocol: '3.9',
    dataDir: 'upgraded/data',
    properties: { ...NO_RETENTION, 'offsets.topic.num.partitions': '1' },
    topics: { orders: { partitions: 1, replicationFactor: 3, records: ['before'] } },
  })
  await k.admin.groups.alterOffsets('billing', [{ topic: 'orders', partition: 0, offset: 1 }])

  for (const broker of k.brokers) {
    await broker.restart({ protocol: '4.4' })
    await k.produce('orders', [`broker ${broker.id}`])
  }
  await k.upgradeFeatures()
  await k.produce('orders', ['after'])

  const { features } = await k.admin.features.describe()
  const levels = features.map(({ name, level }) => ({ name, level }))
  writeFileSync('upgraded/cluster.json', JSON.stringify({ clusterId: k.clusterId, levels }))
  await k.stop()

  archive('upgraded', join(output, 'upgraded-cluster.json.gz'))
}
