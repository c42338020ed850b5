// Requests in message formats 0 and 1, whose results test/vectors/old-formats-*.json records from
// Apache Kafka. To record them, pass the address of a new broker to `probeOldFormats`.
import { hash } from 'node:crypto'
import type { Address } from '../../../src/ports/network.ts'
import { isMessageSet } from '../../../src/wire/batch-header.ts'
import { compress } from '../../../src/wire/compression/index.ts'
import { errorName } from '../../../src/wire/error-codes.ts'
import {
  readMessage,
  splitEntries,
  unwrapMessage,
  writeMessage,
  writeWrapper,
  type LegacyMessage,
} from '../../../src/wire/message-set.ts'
import { listOffsetsApi } from '../../../src/wire/messages/02-list-offsets.ts'
import { offsetCommitApi } from '../../../src/wire/messages/08-offset-commit.ts'
import { offsetFetchApi } from '../../../src/wire/messages/09-offset-fetch.ts'
import { createTopicsApi } from '../../../src/wire/messages/19-create-topics.ts'
import { describeConfigsApi } from '../../../src/wire/messages/32-describe-configs.ts'
import {
  readBatchHeader,
  readRecords,
  writeBatch,
  type BatchInput,
} from '../../../src/wire/record-batch.ts'
import { fetchRaw, MESSAGE, messageSet, produceRaw } from './message-sets.ts'
import { ask } from './raw-client.ts'

const VALUES = ['a', 'bb', 'ccc']
const message = (fields: Partial<LegacyMessage>): Buffer => writeMessage({ ...MESSAGE, ...fields })
const gzipped = (inner: Buffer, fields: Partial<LegacyMessage> = {}): Buffer =>
  writeWrapper({ ...MESSAGE, codec: 1, ...fields }, inner)
const batch = (fields: Partial<BatchInput> = {}): Buffer =>
  writeBatch({ timestampMs: 1000, records: [MESSAGE, MESSAGE], ...fields })
const WITH_HEADER = { records: [{ ...MESSAGE, headers: [{ key: 'h', value: Buffer.alloc(40) }] }] }

const UNUSUAL_SETS: Readonly<Record<string, Buffer>> = {
  empty: Buffer.alloc(0),
  'only a partial message': message({}).subarray(0, 20),
  'a partial last message': messageSet(VALUES).subarray(0, -1),
  'wrong CRC': message({}).fill(0, 12, 16),
  'wrong inner CRC': gzipped(message({}).fill(0, 12, 16)),
  'magic 3': message({}).fill(3, 16, 17),
  zeros: Buffer.alloc(40),
  'mixed magic': Buffer.concat([message({}), message({ magic: 0 })]),
  'other inner magic': gzipped(message({ magic: 0 })),
  'a batch': batch(),
  'a message and a batch': Buffer.concat([message({}), batch()]),
  'two wrappers': Buffer.concat([gzipped(message({})), gzipped(message({}))]),
  'a message and a wrapper': Buffer.concat([message({}), gzipped(message({}))]),
  nested: gzipped(gzipped(message({}))),
  'empty wrapper': gzipped(Buffer.alloc(0)),
  'null wrapper': message({ codec: 1, value: null }),
  'partial inner message': gzipped(messageSet(VALUES).subarray(0, -1)),
  'invalid gzip': message({ codec: 1 }),
  'unknown codec': message({ codec: 6 }),
  zstd: messageSet(VALUES, 1, 4),
  'correct LZ4 checksum in format 0': message({
    magic: 0,
    codec: 3,
    value: compress(3, message({ magic: 0 })),
  }),
  'broken LZ4 checksum in format 1': message({
    codec: 3,
    value: readMessage(messageSet(VALUES, 0, 3)).value,
  }),
  'wrapper offset 0': gzipped(messageSet(VALUES)),
  'wrapper offset too low': gzipped(messageSet(VALUES), { offset: 1 }),
  'equal inner offsets': gzipped(Buffer.concat([message({}), message({})])),
  'offset -1': message({ offset: -1 }),
  'timestamp -1': message({ timestamp: -1 }),
  'timestamp -2': message({ timestamp: -2 }),
  LogAppendTime: message({ isLogAppendTime: true }),
  'LogAppendTime without timestamp': message({ isLogAppendTime: true, timestamp: -1 }),
  'LogAppendTime wrapper': gzipped(message({}), { isLogAppendTime: true, timestamp: 7 }),
  tombstone: message({ key: Buffer.from('k'), value: null }),
  'large message': messageSet(['x'.repeat(600)]),
  'large set': messageSet(['x'.repeat(300), 'x'.repeat(300)]),
}

/** Returns the result of each probe by name. */
export async function probeOldFormats(
  broker: Address,
  prefix = '',
): Promise<Record<string, string>> {
  const prober = new Prober(broker, prefix)
  await probeConversion(prober)
  await probeConfigs(prober)
  await probeOffsets(prober)
  return prober.results
}

async function probeConversion(prober: Prober): Promise<void> {
  for (const codec of [0, 1, 2, 3]) {
    for (const magic of [0, 1]) {
      await prober.useTopic(`codec-${codec}-magic-${magic}`)
      for (const version of [0, 2, 3])
        await prober.produce(version, messageSet(VALUES, magic, codec))
      for (const version of [0, 3, 4]) await prober.fetch(version, 4)
    }
  }

  await prober.useTopic('unusual', { 'max.message.bytes': '500' })
  for (const [name, set] of Object.entries(UNUSUAL_SETS)) await prober.produce(2, set, name)
  await prober.fetch(4)

  await prober.useTopic('limits')
  await prober.produce(3, batch(WITH_HEADER))
  await prober.produce(2, messageSet(Array.from({ length: 20 }, () => 'x')))
  for (const version of [1, 2, 3]) {
    for (const maxBytes of [0, 100, 150, 1000]) await prober.fetch(version, 0, maxBytes)
    for (const offset of [1, 20, 21, 22]) await prober.fetch(version, offset)
  }

  await prober.useTopic('zstd-batch')
  await prober.produce(7, batch({ codec: 4 }))
  for (const version of [3, 4]) await prober.fetch(version)
}

async function probeConfigs(prober: Prober): Promise<void> {
  for (const [name, value] of [
    ['compression.type', 'zstd'],
    ['compression.type', 'lz4'],
    ['cleanup.policy', 'compact'],
    ['message.downconversion.enable', 'false'],
  ] as const) {
    await prober.useTopic(`${name}-${value}`, { [name]: value })
    await prober.produce(2, messageSet(VALUES))
    for (const version of [1, 9, 10]) await prober.fetch(version)
    await prober.fetch(1, 3)
  }

  for (const format of ['0.9.0', '0.10.2']) {
    await prober.useTopic(`format-${format}`, { 'message.format.version': format })
    await prober.produce(2, messageSet(VALUES))
    await prober.produce(7, batch())
    for (const version of [2, 3]) {
      for (const maxBytes of [20, 1000]) await prober.fetch(version, 1, maxBytes)
    }
    await prober.produce(7, batch(WITH_HEADER), 'header')
    await prober.produce(7, batch({ codec: 4 }), 'zstd')
    await prober.produce(
      7,
      batch({ producerId: 9, producerEpoch: 0, baseSequence: 0 }),
      'idempotent',
    )
    await prober.listOffsets(1, 1001)
  }

  const resources = [
    { resourceType: 2, resourceName: prober.topic, configurationKeys: ['flush.ms'] },
  ]
  const { results } = await ask(prober.broker, describeConfigsApi, 0, { resources })
  prober.note('isDefault', results[0]!.errorCode, results[0]!.configs[0]!.isDefault)
}

async function probeOffsets(prober: Prober): Promise<void> {
  await prober.useTopic('offsets', { 'segment.bytes': '100' })
  await prober.listOffsets(0, -1, 5)
  for (const version of [0, 1, 2]) await prober.produce(version, messageSet(VALUES))
  for (const timestamp of [-3, -2, -1, 5000, 2 ** 50]) {
    for (const count of [0, 1, 10]) await prober.listOffsets(0, timestamp, count)
  }
  await prober.listOffsets(0, -1, -1)

  const { broker, topic: name } = prober
  for (const [label, groupId, partitionIndex, committedMetadata] of [
    ['unknown partition', 'g', 1, ''],
    ['large metadata', 'g', 0, 'x'.repeat(5000)],
    ['empty group', '', 0, ''],
    ['valid', 'g', 0, 'metadata'],
  ] as const) {
    const partitions = [{ partitionIndex, committedOffset: 7, committedMetadata }]
    const request = { groupId, topics: [{ name, partitions, partitionIndexes: [partitionIndex] }] }
    const committed = await ask(broker, offsetCommitApi, 0, request)
    prober.note(`commit, ${label}`, committed.topics[0]!.partitions[0]!.errorCode)

    const { topics } = await ask(broker, offsetFetchApi, 0, request)
    const { errorCode, committedOffset, metadata } = topics[0]!.partitions[0]!
    prober.note(`committed, ${label}`, errorCode, committedOffset, metadata)
  }
}

class Prober {
  readonly results: Record<string, string> = {}
  readonly broker: Address
  readonly #prefix: string
  topic = ''

  constructor(broker: Address, prefix: string) {
    this.broker = broker
    this.#prefix = prefix
  }

  async useTopic(topic: string, settings: Record<string, string> = {}): Promise<void> {
    this.topic = this.#prefix + topic
    const configs = Object.entries({ 'retention.ms': '-1', ...settings }).map(([name, value]) => ({
      name,
      value,
    }))
    const topics = [{ name: this.topic, numPartitions: 1, replicationFactor: 1, configs }]
    await ask(this.broker, createTopicsApi, 0, { topics, timeoutMs: 5000 })

    for (let attempt = 0; attempt < 5000; attempt += 1) {
      if ((await fetchRaw(this.broker, 10, this.topic)).errorCode === 0) return
    }
    throw new Error(`The topic ${this.topic} was not created`)
  }

  async produce(version: number, records: Buffer, label = ''): Promise<void> {
    const { errorCode, baseOffset } = await produceRaw(this.broker, version, this.topic, records)
    this.note(`Produce v${version} ${label}`, errorCode, baseOffset)
  }

  async fetch(version: number, offset = 0, maxBytes = 10_000): Promise<void> {
    const { errorCode, highWatermark, records } = await fetchRaw(
      this.broker,
      version,
      this.topic,
      offset,
      maxBytes,
    )
    this.note(
      `Fetch v${version} of ${maxBytes} bytes at ${offset}`,
      errorCode,
      highWatermark,
      describeRecords(records ?? Buffer.alloc(0)),
    )
  }

  async listOffsets(version: number, timestamp: number, maxNumOffsets = 1): Promise<void> {
    const topics = [{ name: this.topic, partitions: [{ timestamp, maxNumOffsets }] }]
    const response = await ask(this.broker, listOffsetsApi, version, { replicaId: -1, topics })
    const { errorCode, oldStyleOffsets, offset } = response.topics[0]!.partitions[0]!
    this.note(
      `ListOffsets v${version}, ${maxNumOffsets} at ${timestamp}`,
      errorCode,
      oldStyleOffsets ?? offset,
    )
  }

  note(label: string, errorCode: number, ...values: unknown[]): void {
    const name = `${this.topic.slice(this.#prefix.length)}: ${label}`.trim()
    this.results[name] = [errorName(errorCode), ...values].join(' ').trim()
  }
}

/** Uncompressed records are compared byte for byte. Compressed bytes depend on the library. */
function describeRecords(bytes: Buffer): string {
  const entries = [...splitEntries(bytes)].map((entry) => {
    if (!isMessageSet(entry))
      return { codec: readBatchHeader(entry, 0).codec, records: readRecords(entry, 0) }

    const outer = readMessage(entry)
    const lz4Header = outer.codec === 3 ? outer.value!.subarray(0, 7) : null
    return { ...outer, value: lz4Header, records: [...unwrapMessage({ ...outer, offset: 0 })] }
  })

  const isCompressed = entries.some(({ codec }) => codec !== 0)
  const digest = hash('sha256', isCompressed ? JSON.stringify(entries) : bytes).slice(0, 8)
  return `${entries.length} entries, ${isCompressed ? 'compressed' : `${bytes.length} bytes`}, ${digest}`
}
