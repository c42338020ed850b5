// Everything that a release stored must still open. The write-*.ts scripts wrote the samples.
// The tests that need no cluster, process or LMDB are in test/unit/compatibility.
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { beforeEach, describe, expect, it } from 'vitest'
import { runFeatures } from '../../cli/commands/features.ts'
import { linkClusters, startCluster } from '../../fixture/index.ts'
import type { RunReport } from '../../scenarios/chaos/index.ts'
import { LmdbStore } from '../../src/real/lmdb-store.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { describeConfigsApi } from '../../src/wire/messages/32-describe-configs.ts'
import * as streams from '../../platform/streams/index.ts'
import { kafkaAccess } from '../support/client/access-probes.ts'
import { countingTopology, StreamsThread } from '../support/broker/streams-thread.ts'
import { kafkaOf } from '../support/client/kafkajs.ts'
import { ask } from '../support/client/raw-client.ts'
import { sendHeartbeat, untilActive } from '../support/client/streams-heartbeats.ts'
import { kafkette, MAIN } from '../support/process/cli-process.ts'
import { recordWarnings } from '../support/process/process-warnings.ts'
import { runKafkette } from '../support/process/command-run.ts'
import { runWith } from '../support/process/tool-run.ts'
import { simulateBilling, withCompose } from './commands.ts'
import {
  BENCHMARK,
  clickCounter,
  enterTemporaryDirectory,
  extract,
  NO_RETENTION,
  OLDER_CONFIGS,
  OLDER_PROTOCOLS,
  ORDER_SCHEMAS,
  readJson,
  releasesSince,
  samplePath,
  SERVICE_BENCHMARK,
} from './sample.ts'

const OPTIONS = { brokers: 1, dataDir: 'data', properties: NO_RETENTION }

/** `protocols` are the Kafka releases that open the directory. */
const DIRECTORIES = releasesSince('0.1.0').map((release) => ({
  release,
  file: 'data-directory.json.gz',
  protocols: ['4.4', '3.9', '2.8'],
}))
const OLDER_DIRECTORIES = releasesSince('e8544078').flatMap((release) =>
  OLDER_PROTOCOLS.map((protocol) => ({
    release,
    file: `data-directory-${protocol}.json.gz`,
    protocols: ['4.4', protocol],
  })),
)

/** The level to which each release upgraded its cluster. */
const METADATA_VERSIONS: Record<string, number> = { ebabd2137: 30, '50fc93e7b': 33 }

beforeEach(enterTemporaryDirectory)

describe.each([...DIRECTORIES, ...OLDER_DIRECTORIES])('$file of $release', (directory) => {
  beforeEach(() => extract(samplePath(directory.release, directory.file), 'data'))

  it.each(directory.protocols)(
    'keeps its records, configs, transactions and offsets as Kafka %s',
    async (protocol) => {
      const { clusterId } = JSON.parse(readFileSync('data/kafkette.json', 'utf8')) as {
        clusterId: string
      }
      await using k = await startCluster({ ...OPTIONS, protocol })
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
        .poll(() => k.admin.transactions.list())
        .toMatchObject([{ transactionalId: 'payer', state: 'CompleteCommit' }])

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

      const producer = kafkaOf(k).producer({ transactionalId: 'payer', retry: { retries: 5 } })
      await producer.connect()
      const transaction = await producer.transaction()
      await transaction.send({ topic: 'payments', messages: [{ value: 'next' }] })
      await transaction.commit()
      await producer.disconnect()
      expect((await k.read('payments', { count: 3 })).at(-1)).toMatchObject({ value: 'next' })
    },
  )

  it("resumes a connector from Connect's internal topics", async () => {
    writeFileSync('input.txt', 'first\nsecond\nthird\n')
    await using k = await startCluster({ ...OPTIONS, connect: { workers: 1 } })
    const records = await k.read('lines', { count: 3, timeoutMs: 30_000 })
    expect(records.map(({ value }) => value)).toEqual(['first', 'second', 'third'])
  })
})

it.each(DIRECTORIES)('keeps every LMDB entry of $release', async ({ release, file }) => {
  extract(samplePath(release, file), 'data')
  const store = LmdbStore.open('data/broker-1/.kafkette.mdb')
  const entries = Object.fromEntries(store.keys('').map((key) => [key, store.get(key)]))
  await store.closed()
  expect(entries).toEqual(readJson(samplePath(release, 'store-entries.json')))
})

it.each(OLDER_DIRECTORIES)(
  'keeps the older configs and features in $file of $release',
  async ({ release, file }) => {
    extract(samplePath(release, file), 'data')

    await using upgraded = await startCluster(OPTIONS)
    const { features } = await upgraded.admin.features.describe()
    expect(features).toContainEqual(
      expect.objectContaining({ name: 'eligible.leader.replicas.version', level: 0 }),
    )
    await upgraded.stop()

    await using k = await startCluster({ ...OPTIONS, protocol: '3.9' })
    const configs = await k.admin.configs.describe({ type: 'TOPIC', name: 'older' })
    expect(Object.fromEntries(configs.map(({ name, value }) => [name, value]))).toMatchObject(
      OLDER_CONFIGS,
    )
  },
)

it.each(releasesSince('ebabd2137'))(
  'keeps the feature levels, replicas and offsets of a cluster that %s upgraded',
  async (release) => {
    extract(samplePath(release, 'upgraded-cluster.json.gz'), '.')
    const { clusterId, levels } = readJson('cluster.json') as {
      clusterId: string
      levels: { name: string; level: number }[]
    }
    const level = METADATA_VERSIONS[release]
    expect(levels).toContainEqual({ name: 'metadata.version', level })

    await using k = await startCluster({ ...OPTIONS, brokers: 3 })
    expect(k.clusterId).toBe(clusterId)
    const values = ['before', 'broker 1', 'broker 2', 'broker 3', 'after']

    for (const { id } of k.brokers) {
      const { features } = await k.admin.features.describe(id)
      expect(features.map(({ name, level }) => ({ name, level }))).toEqual(
        expect.arrayContaining(levels),
      )

      await k.moveLeader('orders', 0, id)
      expect((await k.read('orders', { count: 5 })).map(({ value }) => value)).toEqual(values)
    }
    expect(await k.produce('orders', ['new'])).toMatchObject([{ offset: 5 }])

    const admin = kafkaOf(k).admin()
    await admin.connect()
    const offsets = await admin.fetchOffsets({ groupId: 'billing', topics: ['orders'] })
    await admin.disconnect()
    expect(offsets).toMatchObject([{ partitions: [{ partition: 0, offset: '1' }] }])

    await expect(k.broker(1).restart({ protocol: '3.9' })).rejects.toThrow(
      `finalized metadata.version=${level}`,
    )
  },
)

it('serves streams groups on the data of 0.1.0 once streams.version is raised', async () => {
  extract(samplePath('0.1.0', 'data-directory.json.gz'), 'data')
  await using k = await startCluster(OPTIONS)
  const topology = countingTopology('app', 'orders')
  const thread = new StreamsThread('m', { groupId: 'app', topology })
  expect((await sendHeartbeat(k.admin, thread)).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION)
  const upgrade = `--bootstrap-server ${k.bootstrapServers} upgrade --feature streams.version=1`
  expect(await runWith(runFeatures, upgrade)).toMatchObject({ code: 0 })
  await untilActive(k.admin, thread, 4)
})

describe.each(releasesSince('08c8650b'))('the platform data of %s', (release) => {
  const PRIMARY = { ...OPTIONS, dataDir: 'platform/primary' }
  const BACKUP = {
    ...OPTIONS,
    dataDir: 'platform/backup',
    security: { users: { shop: 'secret' }, acls: [] },
  }
  beforeEach(() => extract(samplePath(release, 'platform.json.gz'), 'platform'))

  it('keeps its schemas, their IDs and their configs', async () => {
    await using k = await startCluster({ ...PRIMARY, registry: true })
    for (const [index, { schema }] of ORDER_SCHEMAS.entries()) {
      const stored = await k.registry.request('GET', `subjects/orders-value/versions/${index + 1}`)
      expect(stored).toMatchObject({ id: index + 1, schema: JSON.stringify(schema) })
    }
    expect(await k.registry.request('GET', 'config/orders-value')).toEqual({
      compatibilityLevel: 'FULL',
    })
    expect(await k.read('orders')).toMatchObject([{ decoded: { id: 7, note: 'gift' } }])
  })

  it('keeps its ACLs', async () => {
    await using k = await startCluster(BACKUP)
    const acls = await k.acls.list()
    expect(acls).toHaveLength(2)
    expect(acls).toEqual(
      expect.arrayContaining([
        { user: 'shop', allow: ['WRITE'], topic: 'primary.', prefixed: true },
        { user: '*', deny: ['READ'], group: 'audit', host: '127.0.0.1' },
      ]),
    )
  })

  it.each(['local store', 'changelog'])(
    'resumes a Streams application from its %s',
    async (source) => {
      if (source === 'changelog') rmSync('platform/state', { recursive: true })
      await using k = await startCluster(PRIMARY)

      // Its length depends on when the sample's writer committed.
      const changelog = await k.read('counter-counts-changelog')
      const restoredRecords = source === 'changelog' ? changelog.length : 0
      expect(changelog.length).toBeGreaterThanOrEqual(2)

      await using counter = clickCounter(streams, k.bootstrapServers)
      await counter.start()
      await k.produce('clicks', [{ key: 'home', value: 'click' }])
      await k.until.lag('counter')
      const counts = counter.store('counts', streams.QueryableStoreTypes.keyValueStore())
      expect([counts.get('home'), counts.get('cart')]).toEqual([3, 1])
      expect(counter.metrics()).toMatchObject({ processedRecords: 1, restoredRecords })
    },
  )

  it('resumes mirroring without repeating a record, and keeps its checkpoints', async () => {
    await using primary = await startCluster(PRIMARY)
    await using backup = await startCluster(BACKUP)
    await primary.produce('payments', ['d'])
    // Without the group, the link cannot write a new checkpoint.
    await using link = await linkClusters(
      { primary, backup },
      { topics: ['payments'], groups: ['none'] },
    )
    await link.caughtUp()
    expect((await backup.read('primary.payments')).map(({ value }) => value)).toEqual([
      'a',
      'b',
      'c',
      'd',
    ])
    expect(await link.translateOffsets('billing')).toMatchObject([
      { topic: 'primary.payments', partition: 0, offset: 2 },
    ])
  })
})

describe.each(releasesSince('da99d549'))(
  'the users, baseline and Compose data of %s',
  (release) => {
    beforeEach(() => extract(samplePath(release, 'platform.json.gz'), 'platform'))

    it('removes only the users and ACLs that its security option created', async () => {
      const warnings = recordWarnings()
      const security = { users: { audit: 'secret' }, acls: [] }
      await using k = await startCluster({ ...OPTIONS, dataDir: 'platform/backup', security })

      const address = { host: '127.0.0.1', port: k.broker(1).port }
      const login = { mechanism: 'SCRAM-SHA-512', user: 'shop', password: 'secret' }
      expect(await kafkaAccess(address, { login })).toBe('rejected')

      const acls = await k.acls.list()
      expect(acls).toHaveLength(2)
      expect(acls).not.toContainEqual(expect.objectContaining({ topic: 'returns' }))
      expect(warnings).toEqual([])
    })

    it('matches a baseline with the command line that recorded it', async () => {
      // One deliberate mismatch makes the command list all mismatches instead of measuring.
      const flags = '--baseline platform/baseline.json --ignore-machine --set num.partitions=2'
      const { stderr } = await runKafkette(...BENCHMARK, ...flags.split(' '))
      expect(stderr.match(/^ {2}.*/gm)).toEqual([expect.stringContaining('num.partitions')])
    })

    it('keeps the records of a Compose project', async () => {
      await withCompose(MAIN, async (address) => {
        const flags = '--topic orders --partition 0 --offset earliest --max-messages 2'.split(' ')
        await using consumer = kafkette('console-consumer', '--bootstrap-server', address, ...flags)
        expect(await consumer.end()).toMatchObject({ code: 0, stdout: 'a\nb\n' })
      })
    })
  },
)

it.each(releasesSince('ebabd2137'))(
  'matches a service baseline of %s with the command line that recorded it',
  async (release) => {
    extract(samplePath(release, 'user-files.json.gz'), '.')

    // One deliberate mismatch makes the command list all mismatches instead of measuring.
    const flags = '--baseline service-baseline.json --ignore-machine --set num.io.threads=2'
    const { stderr } = await runKafkette(
      ...SERVICE_BENCHMARK,
      ...flags.split(' '),
      '--',
      'node',
      'invoicer.mjs',
    )
    expect(stderr.match(/^ {2}.*/gm)).toEqual([expect.stringContaining('num.io.threads')])
  },
)

// The trace hash is not compared. It covers the client's version, so each release has its own.
it.each(releasesSince('e8544078'))('repeats the loss in a simulation replay of %s', (release) => {
  extract(samplePath(release, 'user-files.json.gz'), '.')
  const { replay, violation, faults } = readJson('simulation.json') as RunReport
  const flags = ['--expect', 'at-least-once', '--replay', replay!.value]

  expect(simulateBilling(MAIN, flags)).toMatchObject({
    verdict: 'fail',
    violation: { kind: 'lost', record: violation!.record },
    faults: faults.map(({ description }) => ({ description })),
  })
})
