// The cases that the S3 and HDFS sinks share.
import dns from 'node:dns'
import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type LookupFunction, type Socket } from 'node:net'
import { pipeline } from 'node:stream'
import { expect, it, vi } from 'vitest'
import type { ExternalServer } from '../../../fixture/launch/servers/external-server.ts'
import { Decimal, decimalSchema, Instant } from '../../../connect/api/data/logical.ts'
import { timestampSchema } from '../../../connect/api/data/logical.ts'
import { BYTES_SCHEMA, INT32_SCHEMA, INT64_SCHEMA } from '../../../connect/api/data/schema.ts'
import { STRING_SCHEMA, structSchema } from '../../../connect/api/data/schema.ts'
import { Struct } from '../../../connect/api/data/struct.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import {
  createConnector,
  failureOf,
  waitWhileRunning,
  withSchema,
} from '../../support/fixture/connector-runs.ts'
import { readFiles, type StoredFile } from './file-readers.ts'

export type Settings = Readonly<Record<string, string>>

export interface StorageTarget {
  readonly k: Cluster
  readonly server: ExternalServer
  /** The class, address and credentials. */
  readonly settings: Settings
  readonly formatClass: (name: 'Avro' | 'Json' | 'Parquet') => string
  /** The paths of the files below a directory, relative to it. */
  list(directory: string): Promise<string[]>
  read(path: string): Promise<Uint8Array>
}

export async function download(target: StorageTarget, directory: string): Promise<StoredFile[]> {
  const files: StoredFile[] = []
  for (const name of (await target.list(directory)).sort()) {
    files.push({ name, bytes: await target.read(`${directory}/${name}`) })
  }
  return files
}

const PARTITIONER = 'io.confluent.connect.storage.partitioner'
const BY_GROUP = {
  'partitioner.class': `${PARTITIONER}.FieldPartitioner`,
  'partition.field.name': 'group',
}
const EVENT = structSchema({ id: INT32_SCHEMA, group: STRING_SCHEMA }, { name: 'Event' })

export function event(id: number, group = `g${id % 3}`) {
  return { value: withSchema(EVENT, new Struct(EVENT, { id, group })) }
}

export function range(from: number, to: number) {
  return Array.from({ length: to - from }, (_, index) => from + index)
}

export function startStorageCluster() {
  return startCluster({ registry: {}, connect: {} })
}

/** Creates a topic and a connector with the same name, and produces the records. */
export async function startSink(
  { k, settings: base, formatClass }: StorageTarget,
  name: string,
  settings: Settings,
  records: Parameters<Cluster['produce']>[1],
) {
  await k.admin.createTopics([{ name, partitions: 1 }])
  await k.produce(name, records)
  await createConnector(k, name, {
    ...base,
    topics: name,
    'format.class': formatClass('Json'),
    'flush.size': String(records.length),
    'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    ...settings,
  })
}

export async function waitForCommit(k: Cluster, name: string, total: number) {
  await waitWhileRunning(k, name, async () => {
    const response = await k.connect.request('GET', `connectors/${name}/offsets`).catch(() => null)
    const { offsets = [] } = (response ?? {}) as {
      offsets?: { offset: { kafka_offset: number } }[]
    }
    return offsets.reduce((sum, { offset }) => sum + offset.kafka_offset, 0) === total
  })
}

/** Runs a connector until it has committed all records, and returns its files. */
export async function runSink(...args: Parameters<typeof startSink>) {
  const [target, name, , records] = args
  await startSink(...args)
  await waitForCommit(target.k, name, records.length)
  return await download(target, `topics/${name}`)
}

export function testStorageCases(target: () => StorageTarget) {
  testContentCases(target)
  testRecoveryCases(target)
}

function testContentCases(target: () => StorageTarget) {
  it.concurrent.each(['Avro', 'Parquet'] as const)('keeps values exact in %s', async (format) => {
    const schema = structSchema(
      {
        big: INT64_SCHEMA,
        micros: INT64_SCHEMA.with({ name: 'io.debezium.time.MicroTimestamp' }),
        amount: decimalSchema(9),
        at: timestampSchema(),
        binary: BYTES_SCHEMA,
        text: STRING_SCHEMA,
      },
      { name: 'Exact' },
    )
    const row = {
      big: -(2n ** 63n),
      micros: 1_700_000_000_123_457,
      amount: Decimal.parse('12345678901234567890.123456789'),
      at: new Instant(1_700_000_000_123),
      binary: Buffer.from([0, 255, 10, 128]),
      text: '\0 Grüße 😀 \n',
    }
    const files = await runSink(
      target(),
      `exact-${format}`,
      { 'format.class': target().formatClass(format) },
      [{ value: withSchema(schema, new Struct(schema, row)) }],
    )
    expect((await readFiles(files)).map(({ records }) => records)).toEqual([[row]])
  })

  it.concurrent('keeps field text inside its directory', async () => {
    const groups = ['../../x', `a b+c?d#e&f;'"`, '100%', '%2F', '$1', '__proto__', '\0', 'é😀', '']
    const records = groups.map((group, id) => event(id, group))
    const files = await runSink(target(), 'paths', BY_GROUP, records)
    const directories = files.map(({ name }) => name.slice(0, name.lastIndexOf('/')))
    const escaped = ['..%2F..%2Fx', groups[1], '100%', '%252F', '$1', '__proto__', '%00', 'é😀', '']
    expect(directories.sort()).toEqual(escaped.map((text) => `group=${text}`).sort())
  })

  it.concurrent('sends a bad record to the dead letter queue', async () => {
    const settings = {
      ...BY_GROUP,
      'flush.size': '2',
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'rejected',
      'errors.deadletterqueue.topic.replication.factor': '1',
    }
    const records = [event(0), { value: withSchema(INT32_SCHEMA, 1) }, event(3)]
    const files = await runSink(target(), 'tolerant', settings, records)
    expect(files.map(({ bytes }) => Buffer.from(bytes).toString())).toEqual([
      '{"id":0,"group":"g0"}\n{"id":3,"group":"g0"}\n',
    ])
    const rejected = await target().k.read('rejected')
    expect(rejected.map(({ value }) => value)).toEqual([String(records[1]!.value)])
  })

  it.concurrent('uploads a file that exceeds the memory limit in parts', async () => {
    const texts = range(0, 40).map((id) => String(id).padEnd(500_000, String(id)))
    const settings = {
      'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
      ...('s3.bucket.name' in target().settings && { 's3.part.size': '5242880' }),
    }
    const [file] = await runSink(target(), 'large', settings, texts)
    const expected = Buffer.from(texts.map((text) => `"${text}"\n`).join(''))
    expect(expected.equals(file!.bytes)).toBe(true)
  })
}

function testRecoveryCases(target: () => StorageTarget) {
  it.concurrent('loses no record in a rebalance while files are open', async () => {
    const { k } = target()
    const name = 'rebalance'
    const group = `connect-${name}`
    const produce = (from: number, to: number) =>
      k.produce(
        name,
        range(from, to).map((id) => ({ ...event(id), partition: id % 2 })),
      )
    await k.admin.createTopics([{ name, partitions: 2 }])
    await createConnector(k, name, {
      ...target().settings,
      ...BY_GROUP,
      topics: name,
      'tasks.max': '2',
      'format.class': target().formatClass('Avro'),
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'flush.size': '4',
      'consumer.override.heartbeat.interval.ms': '100',
      'consumer.override.fetch.max.wait.ms': '2000',
    })
    await k.until.assigned(group, 2)
    await produce(0, 12)
    await waitForCommit(k, name, 8)
    // A paused consumer keeps the response to its pending fetch, which the rebalance invalidates.
    await k.connect.request('PUT', `connectors/${name}/pause`)
    await waitWhileRunning(k, name, async () =>
      (await k.connect.status(name)).tasks.every(({ state }) => state === 'PAUSED'),
    )
    await produce(12, 16)
    await k.connect.request('POST', `connectors/${name}/tasks/1/restart`)
    await k.until.assigned(group, 1)
    await k.connect.request('PUT', `connectors/${name}/resume`)
    await produce(16, 24)
    await waitForCommit(k, name, 24)
    expect(await readIds(target(), name)).toEqual(range(0, 24))
  })

  it('fails on an unknown host at startup, and retries it later', async () => {
    using forwarder = await startForwarder(target().server.port)
    let failures = Infinity
    const { lookup } = dns
    using _ = vi.spyOn(dns, 'lookup').mockImplementation(((host, options, done) => {
      if (host !== 'store.test' || failures-- <= 0) return lookup('127.0.0.1', options, done)
      done(Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: 'ENOTFOUND' }), '')
    }) as LookupFunction as typeof lookup)
    const scheme = 'hdfs.url' in target().settings ? 'webhdfs' : 'http'
    const settings = {
      'store.url': `${scheme}://store.test:${forwarder.port}`,
      'retry.backoff.ms': '10',
      ...(scheme === 'http' && { 's3.part.retries': '0' }),
    }
    await startSink(target(), 'unknown', settings, [event(0)])
    expect(await failureOf(target().k, 'unknown')).toContain('ENOTFOUND store.test')

    failures = 0
    await runSink(target(), 'renamed', settings, [event(0)])
    failures = 3
    forwarder.disconnect()
    await target().k.produce('renamed', [event(1)])
    await waitForCommit(target().k, 'renamed', 2)
    expect(failures).toBeLessThan(0)
  })
}

/** Forwards connections to a port, so that a test can close them without restarting the server. */
async function startForwarder(port: number) {
  const sockets: Socket[] = []
  const server = createServer((socket) => {
    sockets.push(socket)
    pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const disconnect = () => sockets.forEach((socket) => socket.destroy())
  return {
    port: (server.address() as AddressInfo).port,
    disconnect,
    [Symbol.dispose]: () => {
      server.close()
      disconnect()
    },
  }
}

async function readIds(target: StorageTarget, topic: string) {
  const contents = await readFiles(await download(target, `topics/${topic}`))
  const ids = contents.flatMap(({ records }) => records.map((each) => (each as { id: number }).id))
  return ids.sort((a, b) => a - b)
}

/** Kills both workers, a broker and the server in turn, each as soon as a new file has appeared. */
export async function expectExactlyOnceAcrossKills(target: StorageTarget, settings: Settings) {
  const { server } = target
  const name = 'kills'
  const sessions = { 'session.timeout.ms': '3000', 'consumer.session.timeout.ms': '3000' }
  await using k = await startCluster({
    brokers: 3,
    properties: { 'group.min.session.timeout.ms': '1000' },
    connect: { workers: 2, properties: sessions },
  })
  await k.admin.createTopics([{ name, partitions: 2, replicationFactor: 3 }])
  await createConnector(k, name, {
    ...target.settings,
    ...BY_GROUP,
    topics: name,
    'tasks.max': '2',
    'format.class': target.formatClass('Avro'),
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'flush.size': '20',
    'retry.backoff.ms': '200',
    ...settings,
  })
  let produced = 0
  const produce = () => {
    const ids = range(produced, (produced += 200))
    return k.produce(
      name,
      ids.map((id) => ({ ...event(id), partition: id % 2 })),
    )
  }
  const produceUntilStored = async () => {
    const before = (await target.list(`topics/${name}`)).length
    await produce()
    await waitWhileRunning(
      k,
      name,
      async () => (await target.list(`topics/${name}`)).length > before,
    )
  }
  await produceUntilStored()
  await Promise.all([k.connect.worker(1).kill(), k.connect.worker(2).kill()])
  await Promise.all([k.connect.worker(1).start(), k.connect.worker(2).start()])
  await produceUntilStored()
  await k.broker(1).kill()
  await produceUntilStored()
  await server.kill()
  await produce()
  await server.restart()
  await waitForCommit(k, name, produced)

  expect(await readIds(target, name)).toEqual(range(0, produced))
}
