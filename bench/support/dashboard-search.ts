// Searches a topic as the dashboard's page does, for a number that only its oldest record contains.
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'
import type { RecordPage } from '../../dashboard/model/index.ts'
import { schemaPrefix } from '../../platform/registry/client/wire-format.ts'
import { parseAvroSchema } from '../../platform/registry/formats/avro/avro-schema.ts'
import { parseJsonSchema } from '../../platform/registry/formats/json/json-schema.ts'
import { parseProtobufSchema } from '../../platform/registry/formats/protobuf/index.ts'
import type { ParsedSchema } from '../../platform/registry/formats/schema-format.ts'
import { Producer } from '../../src/client/index.ts'
import { sleep } from '../../src/real/system-timers.ts'
import { median, rounded, type NamedFigures } from './figures.ts'
import { anonymousResidentMib, cpuMs } from './process-figures.ts'

const RECORDS = 1_000_000
const VALUE_BYTES = 200
const PARTITIONS = 6
/** This many distinct records are sent at a time. They repeat, but not within a batch. */
const DISTINCT_RECORDS = 10_000
/** Unlike text, a number does not appear in the bytes of Avro and Protobuf. */
const NEEDLE = 987_654_321_012_345
const PROBE_INTERVAL_MS = 10
const IDLE_MS = 2000
const TIMEOUT_MS = 60_000
const FIELDS = {
  id: 'long',
  customer: 'string',
  city: 'string',
  cents: 'int',
  isPaid: 'boolean',
  note: 'string',
}
const AVRO_SCHEMA = JSON.stringify({
  type: 'record',
  name: 'Order',
  fields: Object.entries(FIELDS).map(([name, type]) => ({ name, type })),
})
const PROTOBUF_SCHEMA = `syntax = "proto3";
  message Order {
    int64 id = 1; string customer = 2; string city = 3;
    int32 cents = 4; bool isPaid = 5; string note = 6;
  }`
const CASES = [
  { name: 'JSON', compression: 'none', schema: null },
  { name: 'JSON, gzip', compression: 'gzip', schema: null },
  { name: 'Avro', compression: 'none', schema: parseAvroSchema(AVRO_SCHEMA) },
  { name: 'Protobuf', compression: 'none', schema: parseProtobufSchema(PROTOBUF_SCHEMA) },
  { name: 'JSON Schema', compression: 'none', schema: parseJsonSchema('{"type":"object"}') },
] as const

type Encode = (order: object) => Buffer

/** `main` is the path of the command line program. */
export async function measureSearch(
  main: string,
  rounds: number,
): Promise<ReadonlyMap<string, NamedFigures>> {
  const figures = new Map<string, NamedFigures>()
  for (const { name, compression, schema } of CASES) {
    const args = [main, 'start', '--json', '--port', '0', '--dashboard', '--registry']
    const server = new LaunchedProcess([process.execPath, ...args], { name: 'kafkette start' })
    let producer: Producer | undefined

    try {
      const [line] = await server.waitForOutput(/.+\n/, 'stdout', TIMEOUT_MS)
      const { bootstrapServers = '', dashboardUrl: url = '' } = JSON.parse(line) as Record<
        string,
        string
      >
      await call('PUT', `${url}/control/topics/orders`, { partitions: PARTITIONS })
      await call('PUT', `${url}/control/topics/probe`, { partitions: 1 })

      const properties = {
        'bootstrap.servers': bootstrapServers,
        'compression.type': compression,
        'linger.ms': '0',
      }
      producer = new Producer(properties, realPorts())
      await fill(
        producer,
        schema ? await registerSchema(url, schema) : (order) => Buffer.from(JSON.stringify(order)),
      )
      figures.set(name, await measure(() => timeSearch(url), server.pid, producer, rounds))
    } finally {
      await producer?.close()
      server.child.stdin.end()
      await server.wait(TIMEOUT_MS)
    }
  }
  return figures
}

async function registerSchema(dashboardUrl: string, schema: ParsedSchema): Promise<Encode> {
  const { url } = await call<{ url: string }>('GET', `${dashboardUrl}/control/registry`)
  const { id } = await call<{ id: number }>('POST', `${url}/subjects/orders-value/versions`, {
    schema: schema.canonicalText,
    schemaType: schema.type,
  })
  return (order) => Buffer.concat([schemaPrefix(id), schema.encode(order)])
}

async function fill(producer: Producer, encode: Encode): Promise<void> {
  const recordOf = (id: number): { topic: string; key: Buffer; value: Buffer } => {
    const order = {
      id,
      customer: randomUUID(),
      city: 'Lisbon',
      cents: id % 9973,
      isPaid: true,
      note: '',
    }
    const note = ''.padEnd(VALUE_BYTES - encode(order).length, 'Leave it at the door. ')
    return { topic: 'orders', key: Buffer.from(randomUUID()), value: encode({ ...order, note }) }
  }
  const records = Array.from({ length: DISTINCT_RECORDS }, (_, id) => recordOf(id))

  for (let sent = 0; sent < RECORDS; sent += DISTINCT_RECORDS) {
    const next = sent === 0 ? records.with(0, recordOf(NEEDLE)) : records
    await Promise.all(next.map((record) => producer.send(record)))
  }
}

async function measure(
  search: () => Promise<number>,
  pid: number,
  producer: Producer,
  rounds: number,
): Promise<NamedFigures> {
  const idle = await probe(producer, pid, () => sleep(IDLE_MS))

  const timesMs: number[] = []
  const cpuBeforeMs = cpuMs(pid)
  const busy = await probe(producer, pid, async () => {
    for (let round = 0; round < rounds; round += 1) timesMs.push(await search())
  })

  return {
    'search, median ms': Math.round(median(timesMs)),
    'search, slowest ms': Math.round(Math.max(...timesMs)),
    'server CPU per search, ms': Math.round((cpuMs(pid) - cpuBeforeMs) / rounds),
    ...Object.fromEntries(
      Object.keys(idle).flatMap((name) => [
        [`${name}, no search`, idle[name]!] as const,
        [`${name}, searching`, busy[name]!] as const,
      ]),
    ),
  }
}

/** Times single acks=all writes to another topic during `work`, and samples the server's memory. */
async function probe(
  producer: Producer,
  pid: number,
  work: () => Promise<void>,
): Promise<NamedFigures> {
  const latenciesMs: number[] = []
  const done = new AbortController()
  let peakMib = 0

  const write = async (): Promise<void> => {
    while (!done.signal.aborted) {
      const startMs = performance.now()
      await producer.send({ topic: 'probe', key: null, value: Buffer.alloc(VALUE_BYTES) })
      latenciesMs.push(performance.now() - startMs)
      peakMib = Math.max(peakMib, anonymousResidentMib(pid))
      await sleep(PROBE_INTERVAL_MS)
    }
  }
  await Promise.all([write(), work().finally(() => done.abort())])

  latenciesMs.sort((a, b) => a - b)
  return {
    'peak MiB': Math.round(peakMib),
    'produce p50 ms': rounded(median(latenciesMs)),
    'produce p99 ms': rounded(latenciesMs[Math.floor(latenciesMs.length * 0.99)]!),
    'produce max ms': rounded(latenciesMs.at(-1)!),
  }
}

async function timeSearch(url: string): Promise<number> {
  const startMs = performance.now()
  const total = { scanned: 0, matches: 0 }
  let before: string | null = null
  do {
    const query = { topic: 'orders', search: String(NEEDLE), transactions: true, before }
    const page: RecordPage = await call('POST', `${url}/api/records/query`, query)
    total.scanned += page.scanned
    total.matches += page.records.length
    before = page.older
  } while (before !== null)

  assert.deepEqual(total, { scanned: RECORDS, matches: 1 })
  return performance.now() - startMs
}

async function call<Body>(method: string, url: string, body?: object): Promise<Body> {
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(url, {
    method,
    ...(body && { headers, body: JSON.stringify(body) }),
  })
  if (!response.ok) throw new Error(`${method} ${url} failed: ${await response.text()}`)
  return (await response.json()) as Body
}
