// The expected responses are those of Apache Kafka 4.3.1, except where a test says otherwise.
// tools/conformance/cases/edge-cases.ts compares the same behaviour with a running Kafka.
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { produceApi } from '../../../src/wire/messages/00-produce.ts'
import { fetchApi } from '../../../src/wire/messages/01-fetch.ts'
import { listOffsetsApi } from '../../../src/wire/messages/02-list-offsets.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { offsetCommitApi } from '../../../src/wire/messages/08-offset-commit.ts'
import { offsetFetchApi } from '../../../src/wire/messages/09-offset-fetch.ts'
import { findCoordinatorApi } from '../../../src/wire/messages/10-find-coordinator.ts'
import { createTopicsApi } from '../../../src/wire/messages/19-create-topics.ts'
import { describeConfigsApi } from '../../../src/wire/messages/32-describe-configs.ts'
import { describeClientQuotasApi } from '../../../src/wire/messages/48-describe-client-quotas.ts'
import { alterClientQuotasApi } from '../../../src/wire/messages/49-alter-client-quotas.ts'
import {
  exactTimestampOf,
  readBatchHeader,
  readRecords,
  rewriteBatch,
  writeBatch,
} from '../../../src/wire/record-batch.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import { ask } from '../../support/client/raw-client.ts'

const UNKNOWN_ID = 'AAAAAAAAAAAAAAAAAAAAZA'
const LARGE = 1_700_000_000_000_000_001n
const PATIENT = { timeout: 20_000 }
/** 98 bytes. */
const BATCH = writeBatch({
  records: [{ key: null, value: Buffer.alloc(30) }],
  timestampMs: Date.now(),
})

let cluster: Cluster
let topicId: string

beforeAll(async () => {
  cluster = await startCluster({ properties: { 'num.partitions': '4 ' } })
  topicId = await createTopic('t')
  await send(findCoordinatorApi, 0, { key: 'g' })
  await vi.waitUntil(
    async () => (await commit([topicId]))[0]?.partitions[0]?.errorCode === 0,
    PATIENT,
  )
})

afterAll(() => cluster.stop())

function send<Req, Res>(api: Api<Req, Res>, version: number, body: Input<Req>): Promise<Res> {
  return ask(cluster.broker(1), api, version, body)
}

async function createTopic(name: string, settings: Record<string, string> = {}): Promise<string> {
  const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }))
  const topics = [{ name, numPartitions: 2, replicationFactor: 1, configs }]
  const [created] = (await send(createTopicsApi, 7, { timeoutMs: 10_000, topics })).topics
  if (created?.errorCode !== ErrorCode.NONE) throw new Error(String(created?.errorMessage))
  await vi.waitUntil(async () => (await listOffset(name, -1)).offset === 0, PATIENT)
  return created.topicId
}

async function produce(name: string, records: Buffer, index = 0): Promise<number> {
  const topicData = [{ name, partitionData: [{ index, records }] }]
  const { responses } = await send(produceApi, 9, { acks: -1, timeoutMs: 10_000, topicData })
  return responses[0]!.partitionResponses[0]!.errorCode
}

async function fetchRecords(topic: string, maxBytes = 9999, partitionMaxBytes = 9999) {
  const partitions = [0, 1].map((partition) => ({ partition, partitionMaxBytes }))
  const body = { maxBytes, isolationLevel: 1, topics: [{ topic, partitions }] }
  return (await send(fetchApi, 12, body)).responses[0]!.partitions.map(({ records }) => records!)
}

async function listOffset(name: string, timestamp: number | bigint) {
  const topics = [{ name, partitions: [{ timestamp }] }]
  return (await send(listOffsetsApi, 7, { replicaId: -1, topics })).topics[0]!.partitions[0]!
}

async function commit(ids: readonly string[]) {
  const topics = ids.map((id) => ({ topicId: id, partitions: [{ committedOffset: LARGE }] }))
  return (await send(offsetCommitApi, 10, { groupId: 'g', topics })).topics
}

async function fetchOffsets(ids: readonly string[]) {
  const topics = ids.map((id) => ({ topicId: id, partitionIndexes: [0] }))
  return (await send(offsetFetchApi, 10, { groups: [{ groupId: 'g', topics }] })).groups[0]!.topics
}

async function describeConfigs(
  resourceType: number,
  resourceName: string,
  includeDocumentation = false,
) {
  const resources = [{ resourceType, resourceName, configurationKeys: null }]
  return (await send(describeConfigsApi, 4, { resources, includeDocumentation })).results[0]!
    .configs
}

async function setQuotas(entityType: string, entityName: string, keys: readonly string[]) {
  const ops = keys.map((key) => ({ key, value: 1000 }))
  const entries = [{ entity: [{ entityType, entityName }], ops }]
  return (await send(alterClientQuotasApi, 1, { entries })).entries[0]!.errorCode
}

describe('Produce', () => {
  it.each([
    ['12 zeros', 'CORRUPT_MESSAGE', Buffer.alloc(12)],
    ['17 bytes of text', 'CORRUPT_MESSAGE', Buffer.alloc(17, 'x')],
    ['a second batch', 'INVALID_RECORD', BATCH],
    ['11 zeros', 'NONE', Buffer.alloc(11)],
    ['a truncated batch', 'NONE', BATCH.subarray(0, 70)],
  ] as const)('of a batch followed by %s returns %s', async (_, error, tail) => {
    const [before] = await fetchRecords('t')
    expect(await produce('t', Buffer.concat([BATCH, tail]))).toBe(ErrorCode[error])
    const [after] = await fetchRecords('t')
    expect(after!.length - before!.length).toBe(error === 'NONE' ? BATCH.length : 0)
  })
})

describe('Fetch', () => {
  beforeAll(async () => {
    await createTopic('limits')
    for (const partition of [0, 0, 0, 1, 1, 1]) await produce('limits', BATCH, partition)
  })

  it.each([
    [9999, 190, [190, 190]],
    [9999, 99, [99, 99]],
    [9999, 50, [98, 0]],
    [250, 190, [190, 0]],
    [400, 9999, [294, 106]],
  ])('limited to %d bytes, %d per partition, returns %j', async (total, each, sizes) => {
    const logs = await fetchRecords('limits')
    const limited = await fetchRecords('limits', total, each)
    expect(limited).toEqual(logs.map((log, partition) => log.subarray(0, sizes[partition])))
  })
})

describe('unknown topics', () => {
  it('come last in OffsetFetch and first in OffsetCommit', async () => {
    expect(await fetchOffsets([UNKNOWN_ID, topicId])).toMatchObject([
      { topicId },
      { topicId: UNKNOWN_ID },
    ])
    expect(await commit([topicId, UNKNOWN_ID])).toMatchObject([
      { topicId: UNKNOWN_ID },
      { topicId },
    ])
  })

  it('come last in Metadata by name and first by ID', async () => {
    const byName = [{ name: 'none' }, { name: 't' }]
    const byId = [{ topicId }, { topicId: UNKNOWN_ID }]
    for (const topics of [byName, byId]) {
      const response = await send(metadataApi, 12, { topics, allowAutoTopicCreation: false })
      expect(response.topics).toMatchObject(topics.toReversed())
    }
  })
})

describe('DescribeConfigs', () => {
  it.each([
    [2, 't'],
    [4, '1'],
    [16, 'm'],
    [32, 'g'],
  ])('documents every config of resource type %d on request', async (type, name) => {
    const configs = await describeConfigs(type, name, true)
    expect(configs).not.toEqual([])
    expect(configs.filter(({ documentation }) => !documentation?.endsWith('.'))).toEqual([])
    const plain = await describeConfigs(type, name)
    expect(plain.filter(({ documentation }) => documentation !== null)).toEqual([])
  })

  it.each([
    ['cleanup.policy', 'compact , delete ', 'compact,delete'],
    ['preallocate', 'FALSE ', 'false'],
    ['min.cleanable.dirty.ratio', '1', '1.0'],
    ['retention.bytes', ' +010000000000000001 ', '10000000000000001'],
    ['retention.ms', '9223372036854775000', '9223372036854775000'],
  ])('shows %s=%j as %j', async (name, given, value) => {
    await createTopic(name, { [name]: given })
    expect(await describeConfigs(2, name)).toContainEqual(expect.objectContaining({ name, value }))
  })

  it('trims a value from the broker properties', async () => {
    const configs = await describeConfigs(4, '1')
    expect(configs.find(({ name }) => name === 'num.partitions')?.value).toBe('4')
  })
})

describe('client quotas', () => {
  it.each(['1.2.3.4', '1.2.3', '::1', '[::1]', '::ffff:1.2.3.4', 'fe80::1%1', 'localhost'])(
    'accept the address %s',
    async (ip) => {
      expect(await setQuotas('ip', ip, ['connection_creation_rate'])).toBe(ErrorCode.NONE)
    },
  )

  it.each(['256.1.1.1', '1.2.3.4.5', '1..2', ':::', '1::2::3', '1:2', '12345::1', 'host.invalid'])(
    'reject the address %s',
    async (ip) => {
      expect(await setQuotas('ip', ip, ['connection_creation_rate'])).toBe(
        ErrorCode.INVALID_REQUEST,
      )
    },
  )

  it.each([
    'consumer_byte_rate request_percentage producer_byte_rate',
    'producer_byte_rate consumer_byte_rate controller_mutation_rate request_percentage',
  ])('are described in the order %s', async (order) => {
    await setQuotas('user', order, order.split(' ').toSorted())
    const describedOrder = async (): Promise<string | undefined> => {
      const components = [{ entityType: 'user', match: order }]
      const { entries } = await send(describeClientQuotasApi, 1, { components })
      return entries?.[0]?.values.map(({ key }) => key).join(' ')
    }
    await expect.poll(describedOrder, PATIENT).toBe(order)
  })
})

describe('int64 values above 2^53', () => {
  const timestamps = [LARGE, LARGE + 2n, 5n, LARGE + 1n]
  const records = timestamps.map((exactTimestamp) => ({ key: null, value: null, exactTimestamp }))
  const batch = writeBatch({ records, timestampMs: 0 })
  const timestampsOf = (bytes: Buffer): bigint[] =>
    readRecords(bytes, 0).map(exactTimestampOf).map(BigInt)

  it("follow the topic's timestamp rules", async () => {
    expect(await produce('t', batch)).toBe(ErrorCode.INVALID_TIMESTAMP)
    await createTopic('append-time', { 'message.timestamp.type': 'LogAppendTime' })
    expect(await produce('append-time', batch)).toBe(ErrorCode.NONE)
  })

  it.each(['producer', 'gzip'])(
    'stay exact with compression.type=%s and after a restart',
    async (codec) => {
      await createTopic(codec, {
        'compression.type': codec,
        'message.timestamp.after.max.ms': '9223372036854775807',
      })
      expect(await produce(codec, batch)).toBe(ErrorCode.NONE)
      await cluster.broker(1).restart()
      const newest = { offset: 1, timestamp: LARGE + 2n }
      await expect.poll(() => listOffset(codec, -3), PATIENT).toMatchObject(newest)
      expect(await listOffset(codec, LARGE + 1n)).toMatchObject(newest)
      expect(await listOffset(codec, LARGE + 3n)).toMatchObject({ errorCode: 0, offset: -1 })
      expect(timestampsOf((await fetchRecords(codec))[0]!)).toEqual(timestamps)
      await expect
        .poll(() => fetchOffsets([topicId]), PATIENT)
        .toMatchObject([{ partitions: [{ committedOffset: LARGE }] }])
    },
  )

  it.each([null, 1000])('stay exact when compaction sets the delete horizon to %s', (horizon) => {
    const kept = readRecords(batch, 0).slice(1)
    expect(timestampsOf(rewriteBatch(readBatchHeader(batch, 0), kept, horizon))).toEqual(
      timestamps.slice(1),
    )
  })

  it('are rejected as a producer ID in a batch, unlike in Kafka', async () => {
    const producer = { producerId: 2 ** 60, producerEpoch: 0, baseSequence: 0 }
    const sent = writeBatch({ records: [{ key: null, value: null }], timestampMs: 1, ...producer })
    expect(await produce('t', sent)).toBe(ErrorCode.INVALID_RECORD)
  })

  it('end at Long.MAX_VALUE in configs', async () => {
    await expect(
      createTopic('overflow', { 'retention.ms': '9223372036854775808' }),
    ).rejects.toThrow('Not a number of type LONG')
  })
})
