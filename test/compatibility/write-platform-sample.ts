// Adds to a sample what commit 08c8650b was the first to store: schemas, ACLs, Streams state,
// mirror offsets and chaos seeds. It takes the arguments of write-sample.ts.
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type * as Chaos from '../../scenarios/chaos/index.ts'
import type * as Kafkette from '../../fixture/index.ts'
import type * as Streams from '../../platform/streams/index.ts'
import { archive, chaosSchedules, clickCounter, NO_RETENTION, ORDER_SCHEMAS } from './sample.ts'

const [release, output] = process.argv.slice(2).map((path) => resolve(path))
if (release === undefined || output === undefined) throw new Error('Expected two directories')
const load = (file: string): Promise<unknown> => import(pathToFileURL(join(release, file)).href)
const { linkClusters, startCluster } = (await load('fixture/index.ts')) as typeof Kafkette
const streams = (await load('streams/index.ts')) as typeof Streams
const chaosFolder = existsSync(join(release, 'chaos/index.ts')) ? 'chaos' : 'scenarios'
const chaos = (await load(`${chaosFolder}/index.ts`)) as typeof Chaos

const work = mkdtempSync(join(tmpdir(), 'kafkette-sample-'))
process.chdir(work)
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
  security: { users: { shop: 'secret' }, acls: [] },
})
await backup.acls.add({ user: 'shop', allow: 'WRITE', topic: 'primary.', prefixed: true })
await backup.acls.add({ user: '*', deny: 'READ', group: 'audit', host: '127.0.0.1' })
await primary.admin.groups.alterOffsets('billing', [{ topic: 'payments', partition: 0, offset: 2 }])
const link = await linkClusters({ primary, backup }, { topics: ['payments'], groups: ['billing'] })
await link.caughtUp()
await link.stop()
await Promise.all([primary.stop(), backup.stop()])

archive('platform', join(output, 'platform.json.gz'))
writeFileSync(join(output, 'chaos-seeds.json'), JSON.stringify(chaosSchedules(chaos)))
process.chdir(output)
rmSync(work, { recursive: true })
