// Rejects and releases the same records in share groups on Apache Kafka and Kafkette, and compares
// their dead letter queues (KIP-1191). Apache Kafka's are recorded.
import { expect, it } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { LocalCluster } from '../../../fixture/launch/process/local-cluster.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { nullOnError } from '../../../src/base/errors.ts'
import {
  AlterOperation,
  ConfigResourceType,
  createClient,
  type AcknowledgeType,
  type Admin,
  type Client,
  type ConsumerRecord,
  type Properties,
  type ShareRecord,
} from '../../../src/client/index.ts'
import { Recording } from '../../../tools/recording.ts'
import { eventually } from '../../support/eventually.ts'

interface Scenario {
  /** The name of the group and of its topic, whose last partition has the records. */
  readonly name: string
  readonly values?: readonly (string | null)[]
  readonly compression?: string
  /** Default: reject. With `null`, the member lets its lock expire. */
  readonly verdict?: (record: ShareRecord) => AcknowledgeType | null
  readonly group?: Properties
  /** The configs of the dead letter topic; null if it is not created. */
  readonly topic?: Properties | null
}

const SOURCE_PARTITION = 3
const PROPERTIES = {
  'num.partitions': '2',
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.share.assignment.interval.ms': '0',
  'group.share.min.heartbeat.interval.ms': '200',
  'group.share.heartbeat.interval.ms': '200',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.delivery.count.limit': '2',
}
const TOPIC_NAME = 'errors.deadletterqueue.topic.name'
const ENABLED = { 'errors.deadletterqueue.group.enable': 'true' }
const SMALL = { ...ENABLED, 'max.message.bytes': '1000' }
const COPIED = { 'errors.deadletterqueue.copy.record.enable': 'true' }
const VERDICTS = ['accept', 'reject', 'release'] as const

const SCENARIOS: readonly Scenario[] = [
  { name: 'rejected' },
  { name: 'copied', group: COPIED, values: ['a', null, ''], compression: 'gzip' },
  { name: 'released', group: COPIED, verdict: () => 'release' },
  { name: 'mixed', group: COPIED, verdict: ({ offset }) => VERDICTS[offset]! },
  {
    name: 'expired',
    values: ['a'],
    group: { 'share.record.lock.duration.ms': '1000' },
    verdict: ({ deliveryCount }) => (deliveryCount === 1 ? 'release' : null),
  },
  { name: 'many', group: COPIED, topic: SMALL, values: Array(12).fill('x'.repeat(200)) },
  { name: 'large', group: COPIED, topic: SMALL, values: ['a', 'x'.repeat(2000), 'c'] },
  {
    name: 'large-decompressed',
    group: COPIED,
    topic: SMALL,
    values: ['x'.repeat(2000)],
    compression: 'gzip',
  },
  { name: 'large-with-headers', group: COPIED, topic: SMALL, values: ['x'.repeat(900)] },
  { name: 'not-enabled', topic: {} },
  { name: 'missing', topic: null },
  { name: 'wrong-prefix', group: { [TOPIC_NAME]: 'other.wrong-prefix' } },
  { name: 'no-queue', group: { [TOPIC_NAME]: '' } },
]

const DYNAMIC_CONFIGS = {
  'errors.deadletterqueue.auto.create.topics.enable': 'true',
  'errors.deadletterqueue.topic.name.prefix': '',
}
const WITH_DYNAMIC_CONFIGS: readonly Scenario[] = [
  { name: 'created', topic: null },
  { name: 'no-prefix', group: { [TOPIC_NAME]: 'other.no-prefix' } },
  { name: 'illegal-name', group: { [TOPIC_NAME]: 'not a topic' }, topic: null },
]

const recording = new Recording<unknown>({
  name: 'share-dead-letters',
  command: 'npm run compare:share',
  sources: ['test/comparison/share/dead-letters.test.ts'],
})

/** Waits until the broker has the configs. */
async function configure(admin: Admin, type: number, name: string, configs: Properties) {
  const operation = AlterOperation.SET
  const changes = Object.entries(configs).map(([key, value]) => ({ name: key, operation, value }))
  await admin.configs.alter({ type, name }, changes)
  await eventually(async () => {
    const entries = await admin.configs.describe({ type, name })
    expect(Object.fromEntries(entries.map((each) => [each.name, each.value]))).toMatchObject(
      configs,
    )
  })
}

async function produce(client: Client, topic: string, { values, compression }: Scenario) {
  const producer = client.producer({ 'compression.type': compression ?? 'none' })
  const headers = [{ key: 'own', value: Buffer.from('header') }]
  for (const value of values ?? ['a', 'b', 'c']) {
    await producer.send({ topic, partition: SOURCE_PARTITION, key: 'key', value, headers })
  }
}

/** Consumes until there is no lag. A record counts as lag until it is accepted or archived. */
async function consume(client: Client, admin: Admin, { name, verdict = () => 'reject' }: Scenario) {
  const lag = async () => {
    const offsets = await nullOnError(admin.shareGroups.offsets(name), 'GROUP_ID_NOT_FOUND')
    return offsets?.find(({ partition }) => partition === SOURCE_PARTITION)?.lag
  }
  const mode = { 'share.acknowledgement.mode': 'explicit', 'fetch.max.wait.ms': '100' }
  const consumer = client.shareConsumer({ 'group.id': name, ...mode })
  consumer.subscribe([name])

  while ((await lag()) !== 0) {
    for (const record of await consumer.poll(500)) {
      const type = verdict(record)
      if (type === null) await eventually(async () => expect(await lag()).toBe(0))
      else consumer.acknowledge(record, type)
    }
  }
  await consumer.close()
}

function textOf({ partition, key, value, headers }: ConsumerRecord): string {
  const shown = value !== null && value.length > 10 ? `${value.length} bytes` : value
  const fields = headers.map((header) => `${header.key}=${String(header.value)}`)
  return `${partition} ${String(key)} ${String(shown)} ${fields.join(' ')}`
}

async function describeQueue(client: Client, admin: Admin, topic: string): Promise<unknown> {
  if (!(await admin.listTopics()).some(({ name }) => name === topic)) return 'no topic'

  const [metadata] = await admin.describeTopics([topic])
  const partitions = metadata!.partitions.map(({ partition }) => ({ topic, partition }))
  const consumer = client.consumer({ 'auto.offset.reset': 'earliest' })
  const ends = await consumer.endOffsets(partitions)
  const count = [...ends.values()].reduce((sum, end) => sum + end, 0)
  const records: ConsumerRecord[] = []
  consumer.assign(partitions)
  while (records.length < count) records.push(...(await consumer.poll(100)))

  const configs = await admin.configs.describe({ type: ConfigResourceType.TOPIC, name: topic })
  return {
    partitions: partitions.length,
    configs: configs
      .filter(({ source }) => source === 1)
      .map(({ name, value }) => `${name}=${value}`)
      .sort(),
    // Kafka writes the records of one acknowledgement concurrently.
    records: records.map(textOf).sort(),
  }
}

async function play(client: Client, scenario: Scenario): Promise<[string, unknown]> {
  const { name, topic: configs = ENABLED } = scenario
  const admin = client.admin()
  const queue = scenario.group?.[TOPIC_NAME] || `dlq.${name}`
  await admin.createTopics([
    { name, partitions: SOURCE_PARTITION + 1 },
    ...(configs === null ? [] : [{ name: queue, configs }]),
  ])
  await configure(admin, ConfigResourceType.GROUP, name, {
    'share.auto.offset.reset': 'earliest',
    [TOPIC_NAME]: queue,
    ...scenario.group,
  })

  await produce(client, name, scenario)
  await consume(client, admin, scenario)
  return [name, await describeQueue(client, admin, queue)]
}

async function observe(bootstrapServers: string): Promise<Record<string, unknown>> {
  const client = createClient({ bootstrapServers, ports: realPorts() })
  try {
    const first = await Promise.all(SCENARIOS.map((each) => play(client, each)))
    await configure(client.admin(), ConfigResourceType.BROKER, '', DYNAMIC_CONFIGS)
    const second = await Promise.all(WITH_DYNAMIC_CONFIGS.map((each) => play(client, each)))
    return Object.fromEntries([...first, ...second])
  } finally {
    await client.close()
  }
}

it('writes the same dead letters as Apache Kafka', async () => {
  const expected = await recording.replay(async () => {
    const kafka = await ApacheKafka.find()
    await using theirs = await LocalCluster.start(kafka, { properties: PROPERTIES })
    return await observe(theirs.bootstrapServers)
  })
  await using ours = await startCluster({ properties: PROPERTIES })

  expect(await observe(ours.bootstrapServers)).toEqual(expected)
})
