// Everything that version 0.1.0 stored must still open. write-sample.ts wrote the sample.
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { beforeEach, describe, expect, it } from 'vitest'
import { runFeatures } from '../../cli/commands/features.ts'
import { OffsetFile } from '../../connect/main/offset-file.ts'
import { runAnyPlan } from '../../campaigns/campaign/run-seed.ts'
import { parseSchedule } from '../../simulator/plan/plan-file.ts'
import { startCluster } from '../../fixture/index.ts'
import { LmdbStore } from '../../src/real/lmdb-store.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { describeConfigsApi } from '../../src/wire/messages/32-describe-configs.ts'
import { listTransactionsApi } from '../../src/wire/messages/66-list-transactions.ts'
import { countingTopology, StreamsThread } from '../support/broker/streams-thread.ts'
import { kafkaOf } from '../support/client/kafkajs.ts'
import { ask } from '../support/client/raw-client.ts'
import { sendHeartbeat, untilActive } from '../support/client/streams-heartbeats.ts'
import { runWith } from '../support/process/tool-run.ts'

const SAMPLE = join(import.meta.dirname, '0.1.0')
/** Retention is off, because the sample only gets older. */
const OPTIONS = {
  brokers: 1,
  dataDir: 'data',
  properties: { 'log.retention.ms': '-1', 'offsets.retention.minutes': '2147483647' },
}

// The stored connector reads a file relative to the working directory.
beforeEach(() => {
  const previous = process.cwd()
  const work = mkdtempSync(join(tmpdir(), 'kafkette-'))
  process.chdir(work)
  const archive = gunzipSync(readFileSync(join(SAMPLE, 'data-directory.json.gz')))
  for (const [path, content] of JSON.parse(archive.toString()) as [string, string][]) {
    mkdirSync(join('data', dirname(path)), { recursive: true })
    writeFileSync(join('data', path), content, 'base64')
  }
  return () => {
    process.chdir(previous)
    rmSync(work, { recursive: true })
  }
})

describe('data stored by version 0.1.0', () => {
  it('keeps its records, topic configs, transactions and group offsets', async () => {
    const { clusterId } = JSON.parse(readFileSync('data/kafkette.json', 'utf8')) as {
      clusterId: string
    }
    await using k = await startCluster(OPTIONS)
    expect(k.clusterId).toBe(clusterId)
    expect(await k.read('orders')).toMatchObject([
      { partition: 0, offset: 1, key: 'b', value: 'two books', headers: { origin: 'shop' } },
      { partition: 1, offset: 0, key: 'c', value: null },
    ])
    const resources = [
      { resourceType: 2, resourceName: 'orders', configurationKeys: ['max.message.bytes'] },
    ]
    const { results } = await ask(k.broker(1), describeConfigsApi, 4, { resources })
    expect(results).toMatchObject([{ configs: [{ value: '54321' }] }])

    expect(await k.read('payments')).toMatchObject([{ value: 'commit' }])
    expect(await k.read('payments', { isolation: 'read_uncommitted' })).toHaveLength(2)
    await expect
      .poll(() => ask(k.broker(1), listTransactionsApi, 0, {}))
      .toMatchObject({
        transactionStates: [{ transactionalId: 'payer', transactionState: 'CompleteCommit' }],
      })

    const admin = kafkaOf(k).admin()
    await admin.connect()
    const offsets = async (groupId: string): Promise<unknown> => {
      const [topic] = await admin.fetchOffsets({ groupId, topics: ['orders'] })
      return Object.fromEntries(topic!.partitions.map((each) => [each.partition, each.offset]))
    }
    expect(await offsets('shipping')).toEqual({ 0: '2', 1: '1' })
    expect(await offsets('billing')).toEqual({ 0: '1', 1: '-1' })
    await admin.disconnect()
    expect(await k.produce('payments', ['new'])).toMatchObject([{ offset: 4 }])
  })

  it('serves streams groups once streams.version is raised', async () => {
    await using k = await startCluster(OPTIONS)
    const topology = countingTopology('app', 'orders')
    const thread = new StreamsThread('m', { groupId: 'app', topology })
    expect((await sendHeartbeat(k.admin, thread)).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION)
    const upgrade = `--bootstrap-server ${k.bootstrapServers} upgrade --feature streams.version=1`
    expect(await runWith(runFeatures, upgrade)).toMatchObject({ code: 0 })
    await untilActive(k.admin, thread, 4)
  })

  it("resumes a connector from Connect's internal topics", async () => {
    writeFileSync('input.txt', 'first\nsecond\nthird\n')
    await using k = await startCluster({ ...OPTIONS, connect: { workers: 1 } })
    const records = await k.read('lines', { count: 3, timeoutMs: 30_000 })
    expect(records.map(({ value }) => value)).toEqual(['first', 'second', 'third'])
  })

  it('keeps every LMDB entry', async () => {
    const store = LmdbStore.open('data/broker-1/.kafkette.mdb')
    const entries = Object.fromEntries(store.keys('').map((key) => [key, store.get(key)]))
    await store.closed()
    expect(entries).toEqual(JSON.parse(readFileSync(join(SAMPLE, 'store-entries.json'), 'utf8')))
  })

  it("keeps a standalone worker's source offsets", async () => {
    copyFileSync(join(SAMPLE, 'connect.offsets'), 'connect.offsets')
    const file = new OffsetFile('connect.offsets')
    await file.open()
    expect(file.read('lines', { filename: 'input.txt' })).toEqual({ position: 13 })
    expect(file.read('tables', { table: 'café', shard: 1 })).toEqual({
      id: 2n ** 60n + 1n,
      ratio: 0.5,
      done: false,
    })
  })

  it('replays a saved schedule', async () => {
    const text = readFileSync(join(SAMPLE, 'saved.schedule'), 'utf8')
    const { plan } = parseSchedule(text)
    expect(plan).toMatchObject((JSON.parse(text) as { plan: object }).plan)
    expect(await runAnyPlan(plan)).toMatchObject({ verdict: 'pass' })
  })
})
