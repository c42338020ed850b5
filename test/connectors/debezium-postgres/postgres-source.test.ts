import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { startPostgres } from '../../../chaos/servers/database-servers.ts'
import { PASSWORD, type ExternalServer } from '../../../chaos/servers/external-server.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { createConnector } from '../../support/fixture/connector-runs.ts'
import { localize, samplesOf } from '../support/samples.ts'
import { CLASS_NAME, Database, WAIT } from './database.ts'

type Settings = Record<string, string>
interface Event {
  op: string
  before: Record<string, unknown> | null
  after: Record<string, unknown> | null
}

const TABLE = 'CREATE TABLE t (id int PRIMARY KEY, note text);'
const PLAIN_JSON = {
  'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'value.converter.schemas.enable': 'false',
}

let server: ExternalServer
let k: Cluster

beforeAll(async () => {
  vi.stubEnv('TZ', 'Pacific/Chatham')
  server = await startPostgres([
    'timezone=Asia/Kathmandu',
    'datestyle=German',
    'wal_sender_timeout=4s',
  ])
  k = await startCluster({
    brokers: 3,
    registry: true,
    requestLog: false,
    topics: {
      '__debezium-heartbeat.beats': {},
      'interleaved.public.t': {},
      'middle.public.t': {},
      'kills.public.t': { replicationFactor: 3 },
    },
    connect: {
      properties: {
        'offset.flush.interval.ms': 100,
        'session.timeout.ms': 3000,
        'heartbeat.interval.ms': 300,
      },
    },
  })
})
afterAll(async () => {
  await Promise.all([k.stop(), server.stop()])
})

const usesWal2json = (sample: Settings) => sample['plugin.name'] === 'wal2json_rds'
const insert = (from: number, to: number) => `INSERT INTO t SELECT generate_series(${from}, ${to});`

/** Concurrent tests cause rebalances, during which the worker rejects requests with 409. */
function request(...parts: Parameters<Cluster['connect']['request']>) {
  return vi.waitFor(() => k.connect.request(...parts), WAIT)
}

async function traceOf(name: string) {
  const status = await k.connect.status(name).catch(() => null)
  return status?.tasks[0]?.trace
}

function waitFor(name: string, isDone: () => Promise<boolean>) {
  return vi.waitUntil(async () => {
    expect(await traceOf(name)).toBeUndefined()
    return await isDone()
  }, WAIT)
}

async function start(name: string, setup: string, settings: Settings = {}) {
  const database = await Database.create(server, name, setup)
  await k.connect.run({ name, ...database.settings, ...PLAIN_JSON, ...settings })
  await waitFor(name, async () => (await database.streams()) === 1)
  return database
}

/** Waits until a row has the note `end`, and returns all events without tombstones. */
async function eventsUntilEnd(name: string, topic = `${name}.public.t`) {
  let events: Event[] = []
  await waitFor(name, async () => {
    const records = await k.read(topic).catch(() => [])
    events = records.flatMap(({ value }) => (value === null ? [] : (JSON.parse(value) as Event)))
    return events.some(({ after }) => after?.['note'] === 'end')
  })
  return events
}

async function stop(name: string, database: Database) {
  await request('PUT', `connectors/${name}/stop`)
  await vi.waitUntil(async () => (await database.streams()) === 0, WAIT)
}

const idsOf = (events: Event[]) => events.map(({ after }) => after?.['id'])
const range = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, n) => from + n)

describe.concurrent('while Kafka and PostgreSQL are up', () => {
  test('the wal2json sample is rejected, because Debezium 2.0 removed that plugin', async () => {
    const settings = localize(samplesOf(CLASS_NAME).find(usesWal2json)!, k, server.port)
    await expect(createConnector(k, settings['name']!, settings)).rejects.toThrow('wal2json_rds')
  })

  test.for(
    samplesOf(CLASS_NAME)
      .filter((sample) => !usesWal2json(sample))
      .map((sample) => [sample['name']!, sample] as const),
  )('sample %s', async ([name, sample]) => {
    const settings = localize(sample, k, server.port)
    const [first = ''] = (
      sample['table.include.list'] ??
      sample['table.whitelist'] ??
      'public.t'
    ).split(',')
    const [schema, table] = first.replace('*', 't').split('.')
    const quoted = `"${schema}"."${table}"`
    // The samples share names, and slots are global, so each gets its own database, slot and topics.
    const id = name.replace('-', '_')
    const database = await Database.create(
      server,
      id,
      `CREATE SCHEMA IF NOT EXISTS "${schema}";
      CREATE TABLE ${quoted} (id int PRIMARY KEY, hazel text, iris text, payload jsonb, juniper text, larch text);
      ${table === 'fern' ? '' : 'CREATE TABLE public.fern (gorse timestamptz);'}
      ${sample['publication.autocreate.mode'] === 'disabled' ? `CREATE PUBLICATION ${sample['publication.name']} FOR ALL TABLES` : ''}`,
    )
    const prefix = sample['topic.prefix'] === undefined ? 'database.server.name' : 'topic.prefix'
    await k.connect.run({
      ...settings,
      name,
      'database.dbname': id,
      'slot.name': id,
      [prefix]: id,
    })
    await waitFor(name, async () => (await database.streams()) === 1)
    // One sample lingers for 30 seconds unless a producer batch fills up.
    await database.run(
      `INSERT INTO ${quoted} SELECT n, md5(n::text), 'routed', '{"a": 1}', 'b', 'c' FROM generate_series(1, 300) n`,
    )
    const topic =
      sample['transforms.t1.route.by.field'] === undefined ? `${id}.${schema}.${table}` : 'routed'
    await waitFor(name, async () => (await k.read(topic).catch(() => [])).length > 0)
    expect(await traceOf(name)).toBeUndefined()
    await request('DELETE', `connectors/${name}`)
  })

  test('values are exact in odd time zones, and names cannot escape into SQL', async () => {
    const table = `"a""; DROP TABLE t; --'/..$1"`
    const row = (id: number, note: string) =>
      `INSERT INTO ${table} VALUES (${id}, '${note}', '2024-02-29 01:02:03.000001', '2024-02-29 01:02:03.000001+02', '🦊')`
    const setup = `CREATE TABLE ${table} (id int PRIMARY KEY, note text, local timestamp, zoned timestamptz, "x""?%" text); ${row(1, 'start')}`
    const database = await start('exact', setup, {
      'publication.autocreate.mode': 'filtered',
      'publication.name': `p'"; --`,
    })
    await database.run(row(2, 'end'))
    const events = await eventsUntilEnd('exact', 'exact.public.a___DROP_TABLE_t__--__.._1')
    const values = {
      local: 1_709_168_523_000_001,
      zoned: '2024-02-28T23:02:03.000001Z',
      'x"?%': '🦊',
    }
    expect(events).toMatchObject([
      { op: 'r', after: values },
      { op: 'c', after: values },
    ])
  })

  test('writes during the snapshot appear exactly once', async () => {
    const database = await Database.create(server, 'busy', TABLE + insert(1, 2000))
    const client = await database.connect()
    await k.connect.run({
      name: 'busy',
      ...database.settings,
      ...PLAIN_JSON,
      'max.queue.size': 20,
      'max.batch.size': 10,
    })
    let id = 2000
    do for (let n = 0; n < 10; n += 1) await client.query(insert(++id, id))
    while ((await database.streams()) === 0 && (await traceOf('busy')) === undefined)
    await client.query(`INSERT INTO t VALUES (${++id}, 'end')`)
    await client.end()
    expect(idsOf(await eventsUntilEnd('busy'))).toEqual(range(1, id))
  })

  test('a restart delivers a transaction that began before the stored offset', async () => {
    const database = await start('interleaved', TABLE)
    // An open transaction blocks the creation of every other slot, so it must end even on failure.
    await using cleanup = new AsyncDisposableStack()
    const early = cleanup.adopt(await database.connect(), (client) => client.end())
    await early.query(`BEGIN; ${insert(1, 2)}`)
    await database.run(`${insert(3, 3)} INSERT INTO t VALUES (4, 'seen')`)
    await k.read('interleaved.public.t', { count: 2 })
    await stop('interleaved', database)
    await early.query('COMMIT')
    await database.run("INSERT INTO t VALUES (5, 'end')")
    await request('PUT', 'connectors/interleaved/resume')
    expect(idsOf(await eventsUntilEnd('interleaved'))).toEqual([3, 4, 1, 2, 5])
  })

  test('an altered offset resumes in the middle of a transaction', async () => {
    const database = await start('middle', TABLE, { 'lsn.flush.mode': 'manual' })
    await database.run(insert(1, 4))
    const records = await k.read('middle.public.t', { count: 4 })
    await stop('middle', database)
    const { lsn, txId } = (records[1]!.json as { source: { lsn: number; txId: number } }).source
    const offsets = [
      { partition: { server: 'middle' }, offset: { lsn, txId, messageType: 'INSERT' } },
    ]
    await request('PATCH', 'connectors/middle/offsets', { offsets })
    await database.run("INSERT INTO t VALUES (5, 'end')")
    await request('PUT', 'connectors/middle/resume')
    expect(idsOf(await eventsUntilEnd('middle'))).toEqual([1, 2, 3, 4, 3, 4, 5])
  })

  test('heartbeats run their query and advance the slot', async () => {
    const database = await start('beats', `${TABLE} CREATE TABLE beat (n int)`, {
      'table.include.list': 'public.t',
      'heartbeat.interval.ms': '100',
      'heartbeat.action.query': 'INSERT INTO beat VALUES (1)',
    })
    const [now] = await database.run('SELECT pg_current_wal_lsn() AS lsn')
    const advanced = `SELECT FROM pg_replication_slots, beat WHERE slot_name = 'beats' AND confirmed_flush_lsn > '${String(now?.['lsn'])}'`
    await waitFor('beats', async () => (await database.run(advanced)).length > 0)
    const [heartbeat] = await k.read('__debezium-heartbeat.beats', { count: 1 })
    expect(heartbeat?.json).toEqual({ ts_ms: expect.any(Number) })
    await request('DELETE', 'connectors/beats')
  })

  test.for([
    ['password', { 'database.password': 'wrong-secret' }, 'password authentication failed'],
    [
      'absent',
      { 'publication.autocreate.mode': 'filtered', 'table.include.list': 'public.gone' },
      'public.gone',
    ],
    [
      'unpublished',
      { 'publication.autocreate.mode': 'disabled' },
      '"dbz_publication" does not exist',
    ],
    [
      'nan',
      { 'event.converting.failure.handling.mode': 'fail' },
      'column public.t.n of type numeric',
    ],
  ] as const)('the task status names the problem: %s', async ([name, settings, expected]) => {
    const database = await Database.create(
      server,
      name,
      "CREATE TABLE t (n numeric); INSERT INTO t VALUES ('NaN')",
    )
    await createConnector(k, name, { ...database.settings, ...settings })
    const trace = await vi.waitUntil(() => traceOf(name), WAIT)
    expect(trace).toContain(expected)
    expect(trace).not.toMatch(new RegExp(`wrong-secret|${PASSWORD}`))
    await request('DELETE', `connectors/${name}`)
  })
})

test('killing PostgreSQL, a broker and the worker mid-stream loses nothing', async () => {
  const database = await start('kills', TABLE, {
    'max.queue.size': '20',
    'max.batch.size': '10',
  })
  const faults = [
    () => server.kill().then(() => server.restart()),
    async () => {
      const broker = k.broker(await k.until.leader('kills.public.t', 0))
      await broker.kill()
      await broker.start()
    },
    () =>
      k.connect
        .worker(1)
        .kill()
        .then(() => k.connect.worker(1).start()),
  ]
  for (const [round, fault] of faults.entries()) {
    await database.run(insert(round * 3000 + 1, round * 3000 + 3000))
    await k.read('kills.public.t', { count: round * 3000 + 1, timeoutMs: WAIT.timeout })
    await fault()
  }
  await database.run("INSERT INTO t VALUES (9001, 'end')")
  expect([...new Set(idsOf(await eventsUntilEnd('kills')))]).toEqual(range(1, 9001))
})
