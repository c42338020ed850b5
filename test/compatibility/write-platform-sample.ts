// Adds to a sample what 0.1.0 did not store: schemas, users and ACLs, Streams state, mirror and
// MongoDB offsets, Compose data, chaos seeds, playground links and a benchmark baseline. It takes
// the arguments of write-sample.ts, and needs the MongoDB server of `npm run test:connectors`.
import { writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { MongoClient } from 'mongodb'
import type * as Offsets from '../../connect/main/offset-file.ts'
import type { SourceMap } from '../../connect/api/plugin-types.ts'
import type * as Chaos from '../../scenarios/chaos/index.ts'
import type * as Kafkette from '../../fixture/index.ts'
import type * as Streams from '../../platform/streams/index.ts'
import { mongoUri, startMongo } from '../../fixture/launch/servers/database-servers.ts'
import type { Action, Setup } from '../../teaching/model/playground.ts'
import type * as Teaching from '../../teaching/playground/playground.ts'
import { withCompose } from './commands.ts'
import { load, output, releaseMain, runRelease } from './release.ts'
import {
  archive,
  BENCHMARK,
  chaosSchedules,
  clickCounter,
  enterTemporaryDirectory,
  finishSeek,
  NO_RETENTION,
  ORDER_SCHEMAS,
  productionSchedules,
  replayLink,
} from './sample.ts'

// A mirror stores the host name in its status topic.
os.hostname = () => 'localhost'
syncBuiltinESMExports()

const { linkClusters, startCluster } = (await load('fixture/index.ts')) as typeof Kafkette
const streams = (await load('platform/streams/index.ts')) as typeof Streams
const chaos = (await load('scenarios/chaos/index.ts')) as typeof Chaos
const { OffsetFile } = (await load('connect/main/offset-file.ts')) as typeof Offsets
const { Playground } = (await load('teaching/playground/playground.ts')) as typeof Teaching

const leaveDirectory = enterTemporaryDirectory()
const primary = await startCluster({
  dataDir: 'platform/primary',
  properties: NO_RETENTION,
  registry: { subjects: { 'orders-value': ORDER_SCHEMAS } },
  topics: { orders: {}, clicks: {}, payments: { records: ['a', 'b', 'c'] } },
})
await primary.registry.request('PUT', 'config/orders-value', { compatibility: 'FULL' })
await primary.produce('orders', [{ value: { id: 7, note: 'gift' } }], { valueSchema: 'latest' })

const counter = clickCounter(streams, primary.bootstrapServers)
await counter.start()
await primary.produce(
  'clicks',
  ['home', 'cart', 'home'].map((key) => ({ key, value: 'click' })),
)
await primary.until.lag('counter')
await counter.close()

const backup = await startCluster({
  dataDir: 'platform/backup',
  properties: NO_RETENTION,
  security: {
    users: { shop: 'secret' },
    acls: [{ user: 'shop', allow: 'READ', topic: 'returns' }],
  },
})
await backup.acls.add({ user: 'shop', allow: 'WRITE', topic: 'primary.', prefixed: true })
await backup.acls.add({ user: '*', deny: 'READ', group: 'audit', host: '127.0.0.1' })
await primary.admin.groups.alterOffsets('billing', [{ topic: 'payments', partition: 0, offset: 2 }])
const link = await linkClusters({ primary, backup }, { topics: ['payments'], groups: ['billing'] })
await link.caughtUp()
await link.stop()
await Promise.all([primary.stop(), backup.stop()])

await withCompose(releaseMain, async (address) => {
  runRelease(['console-producer', '--bootstrap-server', address, '--topic', 'orders'], 'a\nb\n')
})
await writeMongoOffsets()

const links = [
  await createLink({ kind: 'sandbox' }, [
    { kind: 'kill', target: 'b1' },
    { kind: 'add-producer', topic: 'orders' },
    { kind: 'start', target: 'b1' },
  ]),
  await createLink({ kind: 'lesson', name: 'records' }, [{ kind: 'predict', choice: 0 }]),
  await createLink({ kind: 'challenge', name: 'lose-a-record' }, [
    { kind: 'cut', target: 'b1', from: 'b2' },
  ]),
  await createLink({ kind: 'scenario', name: 'lost-ack' }, []),
]
writeFileSync(join(output, 'playground-links.json'), JSON.stringify(links))
writeFileSync('platform/baseline.json', runRelease([...BENCHMARK, '--json']))
writeFileSync('platform/production-seeds.json', JSON.stringify(productionSchedules(chaos)))

archive('platform', join(output, 'platform.json.gz'))
writeFileSync(join(output, 'chaos-seeds.json'), JSON.stringify(chaosSchedules(chaos)))
leaveDirectory()

async function createLink(setup: Setup, actions: readonly Action[]) {
  const playground = new Playground()
  let update = await finishSeek(playground, playground.start(setup, 5))
  for (const action of actions) {
    await playground.act(action)
    update = await finishSeek(playground, playground.seek(update.atMs + 1000))
  }
  return replayLink(new Playground(), update.link, update.atMs + 1000)
}

/** Stores both source connectors' offsets for one insert, and the driver's resume token for it. */
async function writeMongoOffsets(): Promise<void> {
  await using server = await startMongo()
  const uri = `${mongoUri(server.port)}&replicaSet=rs0`
  await using client = new MongoClient(uri)
  const orders = await client.db('shop').createCollection('orders')
  await orders.insertOne({ item: 'book' })

  await using k = await startCluster({
    topics: { 'shop.orders': {}, 'cdc.shop.orders': {} },
    connect: { properties: { 'offset.flush.interval.ms': 100 } },
  })
  const source = { 'connection.uri': uri, database: 'shop', collection: 'orders' }
  await k.connect.run({
    ...source,
    name: 'mongodb',
    'connector.class': 'com.mongodb.kafka.connect.MongoSourceConnector',
    'startup.mode': 'copy_existing',
  })
  await k.connect.run({
    name: 'debezium',
    'connector.class': 'io.debezium.connector.mongodb.MongoDbConnector',
    'mongodb.connection.string': uri,
    'topic.prefix': 'cdc',
  })
  const topics = { mongodb: 'shop.orders', debezium: 'cdc.shop.orders' }
  for (const topic of Object.values(topics)) await k.read(topic, { count: 1, timeoutMs: 30_000 })

  await using changes = orders.watch()
  await changes.tryNext()
  await orders.insertOne({ item: 'pen' })
  const { _id: token } = await changes.next()
  writeFileSync('platform/mongodb.json', JSON.stringify({ source, token }))

  const file = new OffsetFile('platform/mongodb.offsets')
  for (const [connector, topic] of Object.entries(topics)) {
    await k.read(topic, { count: 2, timeoutMs: 30_000 })
    // A task commits its offsets when it stops.
    await k.connect.request('PUT', `connectors/${connector}/stop`)
    while ((await k.connect.status(connector)).tasks.length > 0) await setTimeout(50)

    const { offsets } = (await k.connect.request('GET', `connectors/${connector}/offsets`)) as {
      offsets: { partition: SourceMap; offset: SourceMap }[]
    }
    await file.write(offsets.map((each) => ({ connector, ...each })))
  }
}
