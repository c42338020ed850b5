// Checks that Apache Kafka's tools can read Kafkette's files and internal topics, and that our
// tools print the same output. The data covers all codecs, transactions, a group and compaction.
// The tools run first against the broker, then on its log directory.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { dumpLogTool } from '../../../cli/commands/dump-log.ts'
import { createClient, type Client } from '../../../src/client/index.ts'
import { startCluster } from '../../../fixture/index.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import { runPlainLine, type ToolOutcome } from '../../support/process/tool-run.ts'
import { findKafka } from '../find-kafka.ts'
import { isWanted, KafkaTools, type DataToolName } from './kafka-tools.ts'

const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd']
const TOPICS = ['codecs', 'paid', 'kafkas', 'kettes']
const FORMATTER = '--formatter org.apache.kafka.tools.consumer'
const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg'
const PROPERTIES = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'log.index.interval.bytes': '1',
}

const runtime = await findKafka()
let directory: string
let cluster: Awaited<ReturnType<typeof startCluster>>
let kafkaTools: KafkaTools

async function fill(client: Client): Promise<void> {
  await client
    .admin()
    .createTopics([
      ...TOPICS.map((name) => ({ name, assignments: [[1]] })),
      { name: 'compacted', assignments: [[1]], configs: { 'cleanup.policy': 'compact' } },
    ])
  for (const codec of CODECS) {
    const producer = client.producer({ 'compression.type': codec })
    for (const topic of ['codecs', 'compacted']) {
      await producer.send({ topic, key: 'codec', value: codec.repeat(50) })
    }
  }
  await cluster.compact()
  const consumer = client.consumer({ 'group.id': 'readers', 'auto.offset.reset': 'earliest' })
  consumer.subscribe(['codecs'])
  for (let read = 0; read < CODECS.length;) read += (await consumer.poll(100)).length
  const producer = client.producer({ 'transactional.id': 'till' })
  await producer.initTransactions()
  for (const value of ['aborted', 'committed']) {
    producer.beginTransaction()
    await producer.send({ topic: 'paid', key: null, value })
    const offsets = [{ topic: 'codecs', partition: 0, offset: 1 }]
    await producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata())
    await (value === 'aborted' ? producer.abortTransaction() : producer.commitTransaction())
  }
  // This completes only after the previous transaction has.
  await client.producer({ 'transactional.id': 'till' }).initTransactions()
}

async function runOurs(tool: DataToolName, line: string, input = ''): Promise<ToolOutcome> {
  await using cli = kafkette(tool, ...line.split(' '))
  cli.child.stdin.end(input)
  const { code, stdout, stderr } = await cli.end()
  return { code: code ?? -1, out: stdout, err: stderr }
}

/** Reads without a group, whose commits would change what the second tool sees. */
function reading(topic: string, count: number, flags: string): string {
  const where = `--topic ${topic} --partition 0 --offset earliest --max-messages ${count}`
  return `--bootstrap-server ${cluster.bootstrapServers} ${where} ${flags}`
}

function printing(...fields: readonly string[]): string {
  return fields.map((field) => `--formatter-property print.${field}=true`).join(' ')
}

function filesOf(topic: string, ending: string): string {
  const folder = join(directory, 'broker-1', `${topic}-0`)
  const names = readdirSync(folder).filter((name) => name.endsWith(ending))
  return names.map((name) => join(folder, name)).join(',')
}

/** Writes the properties of a node whose log directory is called `name`. */
function settingsOf(name: string): string {
  const file = join(directory, `${name}.properties`)
  const lines = [
    'process.roles=broker,controller',
    'node.id=1',
    'listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
    'controller.listener.names=CONTROLLER',
    'controller.quorum.bootstrap.servers=localhost:9093',
    `log.dirs=${join(directory, name)}`,
  ]
  writeFileSync(file, lines.join('\n'))
  return file
}

describe.skipIf(runtime === null)('the tools of Apache Kafka and ours, on our data', () => {
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'kafkette-compare-'))
    kafkaTools = new KafkaTools(runtime!)
    cluster = await startCluster({ brokers: 1, dataDir: directory, properties: PROPERTIES })
    const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
    const client = createClient({ bootstrapServers: cluster.bootstrapServers, ports })
    await fill(client).finally(() => client.close())
  })

  afterAll(async () => {
    kafkaTools[Symbol.dispose]()
    await cluster?.stop()
    rmSync(directory, { recursive: true, force: true })
  })

  describe.runIf(isWanted('console-consumer'))('console-consumer', () => {
    it.each([
      ['codecs', 5, printing('timestamp', 'partition', 'offset', 'headers', 'key'), 'codec\tzstd'],
      ['paid', 1, '--isolation-level read_committed', 'committed'],
      ['__consumer_offsets', 3, `${FORMATTER}.OffsetsMessageFormatter`, '"topic":"codecs"'],
      ['__consumer_offsets', 3, `${FORMATTER}.GroupMetadataMessageFormatter`, '"memberId"'],
      ['__transaction_state', 9, `${FORMATTER}.TransactionLogMessageFormatter`, '"topic":"paid"'],
    ])('%s, %i records, %s', async (topic, count, flags, expected) => {
      const line = reading(topic, count, flags)
      const kafka = await kafkaTools.runAlone('console-consumer', line)
      expect(kafka.out).toContain(expected)
      expect(await runOurs('console-consumer', line)).toEqual(kafka)
    })
  })

  it.runIf(isWanted('console-producer'))('console-producer makes the same records', async () => {
    const input = 'a:1,b:2\tk\ttwo books\nc:NIL\tNIL\t\nNIL\tgone\tNIL\n'
    const flags = ['parse.key=true', 'parse.headers=true', 'null.marker=NIL'].map(
      (each) => `--reader-property ${each}`,
    )
    const line = `--bootstrap-server ${cluster.bootstrapServers} ${flags.join(' ')} --topic`
    const kafka = await kafkaTools.runAlone('console-producer', `${line} kafkas`, input)
    expect(await runOurs('console-producer', `${line} kettes`, input)).toEqual(kafka)
    const read = (topic: string) =>
      runOurs('console-consumer', reading(topic, 3, printing('headers', 'key')))
    const theirs = await read('kafkas')
    expect(theirs.out).toContain('gone\tnull')
    expect(await read('kettes')).toEqual(theirs)
  })

  describe.runIf(isWanted('dump-log'))('dump-log', () => {
    beforeAll(() => cluster.stop())

    it.each([
      ['codecs', '.log', '--print-data-log', 'payload: zstd'],
      ['codecs', '.index', '', 'offset: 4 position:'],
      ['codecs', '.timeindex', '', 'timestamp:'],
      ['codecs', 'index', '--index-sanity-check', 'passed sanity check'],
      ['compacted', '.log', '--print-data-log', 'payload: zstd'],
      ['paid', '.log', '--print-data-log', 'endTxnMarker: ABORT'],
      ['paid', '.txnindex', '', 'firstOffset: 0'],
      ['paid', '.snapshot', '', 'producerEpoch:'],
      ['__consumer_offsets', '.log', '--offsets-decoder', '"group":"readers"'],
      ['__transaction_state', '.log', '--transaction-log-decoder', '"transactionalId":"till"'],
      ['__cluster_metadata', '.log', '--cluster-metadata-decoder', 'PARTITION_RECORD'],
    ])('%s, *%s %s', async (topic, ending, flags, expected) => {
      const line = `--files ${filesOf(topic, ending)} ${flags}`
      const kafka = await kafkaTools.run('dump-log', line)
      expect(kafka.code).toBe(0)
      // Only Kafka's tool reports a gap when a file's first record is not at offset 0.
      expect(kafka.err).toMatch(/^(Non-consecutive offsets in .*\n {2}-1 is followed by \d+\n)?$/)
      expect(kafka.out).toContain(expected)
      expect(kafka.out).not.toMatch(/isvalid: false|Error at/)
      expect(await runPlainLine(dumpLogTool, line)).toEqual({ ...kafka, err: '' })
    })
  })

  describe.runIf(isWanted('storage'))('storage', () => {
    it.each(['kafkas', 'kettes'])('both know the directory that %s has formatted', async (name) => {
      const info = `info -c ${settingsOf(name)}`
      const format = `format --standalone -t ${CLUSTER_ID} -c ${settingsOf(name)}`
      expect(await runOurs('storage', info)).toEqual(await kafkaTools.run('storage', info))
      const made = await (name === 'kafkas'
        ? kafkaTools.run('storage', format)
        : runOurs('storage', format))
      expect(made.code).toBe(0)
      const kafka = await kafkaTools.run('storage', info)
      expect(kafka.out).toContain(CLUSTER_ID)
      expect(await runOurs('storage', info)).toEqual(kafka)
    })

    it.each([
      'version-mapping',
      'version-mapping -r 3.9',
      'feature-dependencies -f eligible.leader.replicas.version=1',
    ])('%s', async (line) => {
      expect(await runOurs('storage', line)).toEqual(await kafkaTools.run('storage', line))
    })
  })
})
