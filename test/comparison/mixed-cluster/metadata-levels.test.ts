// Kafkette works at an older metadata.version, and Apache Kafka then opens the directory. Kafka
// exits if the metadata has anything that its level cannot express.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { kafkaVersion } from '../../../fixture/launch/apache-kafka/jars.ts'
import {
  kafketteDistribution,
  type Distribution,
} from '../../../fixture/launch/process/distribution.ts'
import { KafkaServer } from '../../../fixture/launch/process/kafka-server.ts'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { HOST, serverProperties } from '../../../fixture/launch/process/properties.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { findMetadataLevel } from '../../../src/base/feature-levels.ts'
import { createClient, type Admin, type Client } from '../../../src/client/index.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { newClusterId } from '../../../src/real/node-random.ts'
import { until } from '../../../src/real/until.ts'
import { findKafka } from '../find-kafka.ts'

const WAIT = { timeoutMs: 120_000, intervalMs: 100 }
const PARTITION = { topic: 'orders', partition: 0 }
const SCRAM_LEVEL = 11
const PROPERTIES = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.min.isr': '1',
  'broker.heartbeat.interval.ms': '200',
  'broker.session.timeout.ms': '3000',
}

interface Case {
  /** The level at formatting, and the levels that the cluster then moves to. */
  readonly levels: readonly string[]
  readonly hasSnapshots: boolean
  readonly version: string
}

const CASES: readonly Case[] = [
  ...['3.3-IV3', '3.6-IV2', '3.7-IV2', '4.2-IV1'].flatMap((level) =>
    [false, true].map((hasSnapshots) => ({
      levels: [level],
      hasSnapshots,
      version: kafkaVersion(),
    })),
  ),
  {
    levels: ['3.4-IV0', '3.9-IV0', '3.7-IV2', '4.4-IV2'],
    hasSnapshots: false,
    version: kafkaVersion(),
  },
  { levels: ['3.5-IV2'], hasSnapshots: false, version: kafkaVersion() },
  { levels: ['3.7-IV0'], hasSnapshots: true, version: kafkaVersion() },
  { levels: ['3.5-IV2', '3.9-IV0'], hasSnapshots: true, version: '3.9.1' },
  { levels: ['4.3-IV0'], hasSnapshots: true, version: '4.3.1' },
]

const kafkette = kafketteDistribution()

/** Node 1 is also the controller. Node 2 comes and goes. */
async function createCluster(hasSnapshots: boolean) {
  const directory = temporaryDirectory()
  onTestFinished(() => removeDirectory(directory))

  const clusterId = newClusterId()
  const ports = [await findFreePort(HOST), await findFreePort(HOST)]
  const voter = { id: 1, port: await findFreePort(HOST) }
  const snapshots = {
    'metadata.log.max.record.bytes.between.snapshots': hasSnapshots ? '1' : '20000000',
  }
  const logDirOf = (id: number): string => join(directory, `data-${id}`)

  function serverOf(id: number, distribution: Distribution): KafkaServer {
    const [port, logDir] = [ports[id - 1]!, logDirOf(id)]
    const properties = serverProperties(
      { id, port, controllerPort: id === voter.id ? voter.port : null, logDirs: [logDir] },
      { brokers: 1, voters: [voter], properties: { ...PROPERTIES, ...snapshots } },
    )
    return new KafkaServer({ distribution, clusterId, id, port, logDir, properties })
  }

  async function format(id: number, distribution: Distribution, level: string): Promise<void> {
    serverOf(id, distribution)
    const flags = ['-t', clusterId, '-c', `${logDirOf(id)}.properties`, '--release-version', level]
    await new LaunchedProcess([...distribution.command('storage'), 'format', ...flags], {
      name: 'format',
    }).succeeded()
  }

  async function start(id: number, distribution: Distribution): Promise<LaunchedProcess> {
    const server = serverOf(id, distribution)
    const process = server.launch()
    onTestFinished(async () => {
      await process.stop('SIGKILL')
    })
    await process.waitUntil('start', async () => (await server.liveBrokerIds()).includes(id), WAIT)
    return process
  }

  const connect = (): Client =>
    createClient({ bootstrapServers: `${HOST}:${ports[0]}`, ports: realPorts() })
  const metadataFiles = (): string[] => readdirSync(join(logDirOf(1), '__cluster_metadata-0'))
  return { format, start, connect, metadataFiles }
}

async function writeTransactions(client: Client, key: string): Promise<void> {
  const producer = client.producer({ 'transactional.id': 'writer' })
  await producer.initTransactions()

  for (const isCommit of [false, true]) {
    producer.beginTransaction()
    await producer.send({ ...PARTITION, key: isCommit ? key : 'aborted', value: 'v' })
    await (isCommit ? producer.commitTransaction() : producer.abortTransaction())
  }
  await producer.close()
}

async function readKeys(client: Client, count: number): Promise<string[]> {
  const consumer = client.consumer({
    'auto.offset.reset': 'earliest',
    'isolation.level': 'read_committed',
  })
  consumer.assign([PARTITION])

  const keys: string[] = []
  await until({ ...WAIT, what: `${count} records` }, async () => {
    for (const { key } of await consumer.poll(100)) keys.push(String(key))
    return keys.length >= count
  })
  return keys
}

async function untilIsr(admin: Admin, isr: readonly number[]): Promise<void> {
  await until({ ...WAIT, what: `the ISR ${isr.join()}` }, async () => {
    const [topic] = await admin.describeTopics([PARTITION.topic])
    return topic?.partitions[0]?.isr.toSorted((a, b) => a - b).join() === isr.join()
  })
}

async function reassign(admin: Admin, replicas: readonly number[]): Promise<void> {
  const errors = await admin.reassignments.alter([{ ...PARTITION, replicas }])
  expect([...errors.values()]).toEqual([null])
  await untilIsr(admin, replicas)
}

async function levelOf(admin: Admin): Promise<number | undefined> {
  const { features } = await admin.features.describe(1)
  return features.find(({ name }) => name === 'metadata.version')?.level
}

async function moveTo(admin: Admin, level: number): Promise<void> {
  const type = level > (await levelOf(admin))! ? 'upgrade' : 'safe-downgrade'
  await admin.features.update([{ name: 'metadata.version', level }], type)
  await until({ ...WAIT, what: `level ${level}` }, async () => (await levelOf(admin)) === level)
}

describe.skipIf((await findKafka()) === null)('a directory at an older metadata.version', () => {
  it.each(CASES)(
    'opens in Apache Kafka $version after $levels, with snapshots: $hasSnapshots',
    async ({ levels: names, hasSnapshots, version }) => {
      const kafka = await ApacheKafka.findVersion(version)
      const cluster = await createCluster(hasSnapshots)
      const levels = names.map((name) => findMetadataLevel(name)!)
      // An older Kafka cannot read what the storage tool of 4.4 writes (KIP-1170).
      await cluster.format(1, version === kafkaVersion() ? kafkette : kafka, names[0]!)
      await cluster.format(2, kafkette, names[0]!)

      const first = await cluster.start(1, kafkette)
      const client = cluster.connect()
      onTestFinished(() => client.close())
      const admin = client.admin()
      await admin.createTopics([
        { name: PARTITION.topic, assignments: [[1]] },
        { name: 'deleted', assignments: [[1]] },
      ])
      await admin.deleteTopics(['deleted'])
      await writeTransactions(client, 'alone')

      for (const [index, level] of levels.entries()) {
        const second = await cluster.start(2, kafkette)
        if (index > 0) await moveTo(admin, level)
        await reassign(admin, [1, 2])
        await writeTransactions(client, names[index]!)
        await second.stop('SIGTERM')
        await untilIsr(admin, [1])
        await reassign(admin, [1])
      }

      const bytes = Buffer.alloc(32, 1)
      const credential = { mechanism: 1, iterations: 4096, salt: bytes, saltedPassword: bytes }
      const hasScram = levels.at(-1)! >= SCRAM_LEVEL
      const created = admin.quotas.alterScram('alice', [credential], []).then(
        () => true,
        () => false,
      )
      expect(await created).toBe(hasScram)
      await client.close()
      await first.stop('SIGTERM')
      const snapshots = cluster.metadataFiles().filter((name) => /[1-9].*\.checkpoint$/.test(name))
      expect(snapshots.length > 0).toBe(hasSnapshots)

      const apache = await cluster.start(1, kafka)
      const reader = cluster.connect()
      onTestFinished(() => reader.close())
      await writeTransactions(reader, 'apache')

      const keys = ['alone', ...names, 'apache']
      expect(await readKeys(reader, keys.length)).toEqual(keys)
      expect(await levelOf(reader.admin())).toBe(levels.at(-1))
      expect(await reader.admin().quotas.describeScram([])).toHaveLength(hasScram ? 1 : 0)
      expect(apache.isRunning).toBe(true)
    },
    3 * WAIT.timeoutMs,
  )
})
