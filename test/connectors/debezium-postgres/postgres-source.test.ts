// @module-tag core
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { startPostgres } from '../../../fixture/launch/servers/database-servers.ts'
import { PASSWORD, type ExternalServer } from '../../../fixture/launch/servers/external-server.ts'
import { defineConfig, type TransformPlugin } from '../../../connect/plugin-api.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { createConnector, waitUntil } from '../../support/fixture/connector-runs.ts'
import { testPreview } from '../support/preview-comparison.ts'
import { localize, samplesOf } from '../support/samples.ts'
import { createPostgres } from '../support/signal-database.ts'
import { CLASS_NAME, Database, WAIT } from './database.ts'
import { ABSENT_STANDBY, testSignals } from './signal-cases.ts'
import { enableTls, STREAMS, TLS_CASES, tlsSettings } from './tls-cases.ts'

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
const warnings: string[] = []

beforeAll(async () => {
  vi.stubEnv('TZ', 'Pacific/Chatham')
  server = await startPostgres([
    'timezone=Asia/Kathmandu',
    'datestyle=German',
    'wal_sender_timeout=4s',
    ...ABSENT_STANDBY,
  ])
  await enableTls(server)
  await Database.main(server).run(`CREATE USER reader REPLICATION PASSWORD '${PASSWORD}'`)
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
  k.connect.follow(
    ({ kind, fields }) => kind === 'warning' && warnings.push(String(fields['message'])),
  )
})
afterAll(async () => {
  await Promise.all([k.stop(), server.stop()])
})

const usesWal2json = (sample: Settings) => sample['plugin.name'] === 'wal2json_rds'
const insert = (from: number, to: number) => `INSERT INTO t SELECT generate_series(${from}, ${to});`

/** Retries, because a worker rejects a change of offsets until the connector has stopped. */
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

async function resume(name: string, database: Database, settings: Settings = {}) {
  const old = (await request('GET', `connectors/${name}/config`)) as Settings
  await request('PUT', `connectors/${name}/config`, { ...old, ...settings })
  await request('PUT', `connectors/${name}/resume`)
  await waitUntil(async () => (await database.streams()) === 1)
}

async function waitForOffset(name: string) {
  await waitFor(name, async () => {
    const { offsets } = (await request('GET', `connectors/${name}/offsets`)) as {
      offsets: unknown[]
    }
    return offsets.length > 0
  })
}

const END = "INSERT INTO t VALUES (0, 'end')"
const summaryOf = (events: Event[]) =>
  events.map(({ op, before, after }) => `${op}${String((after ?? before)?.['id'])}`).join(' ')
const idsOf = (events: Event[]) => events.map(({ after }) => after?.['id'])
const range = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, n) => from + n)

describe.concurrent('while Kafka and PostgreSQL are up', () => {
  test('a full queue does not trigger wal_sender_timeout', async () => {
    const database = await start('paused', TABLE, {
      'max.queue.size': '200',
      'max.batch.size': '100',
    })
    await request('PUT', 'connectors/paused/pause')
    await waitUntil(async () => (await k.connect.status('paused')).tasks[0]?.state === 'PAUSED')
    await database.run(insert(1, 3000), END)
    const sender = `SELECT pid FROM pg_stat_replication JOIN pg_replication_slots ON active_pid = pid WHERE slot_name = 'paused'`
    const before = await database.run(sender)
    const lateReply = `${sender} AND reply_time > to_timestamp(${Date.now() / 1000 + 4.5})`
    expect(
      await vi.waitUntil(async () => (await database.run(lateReply))[0], {
        ...WAIT,
        interval: 500,
      }),
    ).toEqual(before[0])
    await request('PUT', 'connectors/paused/resume')
    expect(idsOf(await eventsUntilEnd('paused'))).toEqual([...range(1, 3000), 0])
  })

  test('in exactly-once mode, a restart after every record repeats and loses nothing', async () => {
    let failures = 0
    const failsSecondRecord: TransformPlugin = {
      kind: 'transform',
      className: 'test.FailsSecondRecord',
      version: '1',
      config: defineConfig({}),
      create: () => {
        let count = 0
        return {
          apply: (record) => {
            if (++count === 1) return { ...record, topic: 'all', kafkaPartition: null }
            throw new Error(`Failure ${++failures}`)
          },
        }
      },
    }
    await using own = await startCluster({
      topics: { all: {} },
      connect: {
        plugins: [failsSecondRecord],
        properties: { 'exactly.once.source.support': 'enabled' },
      },
    })
    const database = await Database.create(server, 'once', TABLE + insert(1, 1))
    await own.connect.run({
      name: 'once',
      ...database.settings,
      ...PLAIN_JSON,
      'exactly.once.support': 'required',
      'max.batch.size': 1,
      'provide.transaction.metadata': true,
      transforms: 'fail',
      'transforms.fail.type': failsSecondRecord.className,
    })
    await own.read('all', { count: 1, timeoutMs: WAIT.timeout })
    // COPY gives its rows one LSN.
    await database.run(`COPY t (id) FROM PROGRAM 'seq 2 3'; UPDATE t SET id = 4 WHERE id = 1;
      DELETE FROM t WHERE id = 2; SELECT pg_logical_emit_message(true, 'p', 'text')`)
    const expected = ['r', 'BEGIN', 'c1', 'c2', 'd3', null, 'c4', 'd5', null, 'm6', 'END6']
    for (let restarts = 0; restarts < expected.length - 1; restarts += 1) {
      await waitUntil(() => failures > restarts)
      await own.connect.request('POST', 'connectors/once/tasks/0/restart')
    }
    const records = await own.read('all', { count: expected.length, timeoutMs: WAIT.timeout })
    const labels = records.map(({ value }) => {
      if (value === null) return null
      const { op, status, transaction, event_count } = JSON.parse(value)
      return `${op ?? status}${transaction?.total_order ?? event_count ?? ''}`
    })
    expect(labels).toEqual(expected)
  })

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

  test.for([
    ['no_data', 'c2 c3 c0'],
    ['always', 'r1 c2 r1 r2 r3 c2 c3 c0'],
    ['when_needed', 'r1 c2 c3 c0'],
  ] as const)('snapshot.mode=%s across a restart', async ([mode, expected]) => {
    const name = `mode_${mode}`
    const database = await start(name, TABLE + insert(1, 1), { 'snapshot.mode': mode })
    await database.run(insert(2, 2))
    await waitFor(name, async () => {
      const records = await k.read(`${name}.public.t`).catch(() => [])
      return records.some(({ value }) => value?.includes('"op":"c"'))
    })
    await stop(name, database)
    await database.run(insert(3, 3))
    await resume(name, database)
    await database.run(END)
    expect(summaryOf(await eventsUntilEnd(name))).toBe(expected)
  })

  test('snapshot.mode=initial_only creates no slot and no publication', async () => {
    const database = await Database.create(server, 'single', TABLE + END)
    await k.connect.run({
      name: 'single',
      ...database.settings,
      ...PLAIN_JSON,
      'snapshot.mode': 'initial_only',
    })
    expect(summaryOf(await eventsUntilEnd('single'))).toBe('r0')
    const created = `SELECT FROM pg_publication UNION ALL SELECT FROM pg_replication_slots WHERE slot_name = 'single'`
    expect(await database.run(created)).toEqual([])
  })

  test.for([
    ['dropped', 'is missing or invalidated', 'r1 r1 r2 c0'],
    // A crash between recreating the slot and storing the snapshot's first offset leaves this state.
    ['recreated', 'ahead of the stored offset', 'r1 r1 r2 c0'],
    ['restored', 'beyond the end of the WAL', 'r1 r1 r2 c2 c0'],
  ] as const)(
    'a gap fails the task until when_needed takes a snapshot: %s',
    async ([name, problem, expected]) => {
      const database = await start(name, TABLE + insert(1, 1), {
        'offset.mismatch.strategy': 'trust_offset',
      })
      await waitForOffset(name)
      await stop(name, database)
      await database.run(insert(2, 2))
      if (name === 'restored') {
        const offsets = [
          { partition: { server: name }, offset: { lsn: 2 ** 40, lsn_commit: 2 ** 40 } },
        ]
        await request('PATCH', `connectors/${name}/offsets`, { offsets })
      } else
        await vi.waitFor(() => database.run(`SELECT pg_drop_replication_slot('${name}')`), WAIT)
      if (name === 'recreated')
        await database.run(`SELECT pg_create_logical_replication_slot('${name}', 'pgoutput')`)
      await request('PUT', `connectors/${name}/resume`)
      expect(await vi.waitUntil(() => traceOf(name), WAIT)).toContain(problem)
      await resume(name, database, { 'snapshot.mode': 'when_needed' })
      await waitUntil(async () => (await traceOf(name)) === undefined)
      await database.run(END)
      expect(summaryOf(await eventsUntilEnd(name))).toBe(expected)
      const advanced = `SELECT FROM pg_replication_slots WHERE slot_name = '${name}' AND confirmed_flush_lsn > pg_current_wal_lsn()`
      expect(await database.run(advanced)).toEqual([])
    },
  )

  test('slot.drop.on.stop also drops the slot of a failed task', async () => {
    const database = await start('dropping', 'CREATE TABLE t (n numeric NOT NULL)', {
      'slot.drop.on.stop': 'true',
    })
    await database.run("INSERT INTO t VALUES ('NaN')")
    await vi.waitUntil(() => traceOf('dropping'), WAIT)
    expect(
      await database.run("SELECT FROM pg_replication_slots WHERE slot_name = 'dropping'"),
    ).toEqual([])
  })

  test('rows keep their values when the catalog is newer than the stream', async () => {
    const setup = `CREATE TYPE mood AS ENUM ('ok'); CREATE TABLE t (id int PRIMARY KEY, note text, mood mood, size text);
      ALTER TABLE t REPLICA IDENTITY FULL; INSERT INTO t VALUES (1)`
    const database = await start('altered', setup, { 'value.converter.schemas.enable': 'true' })
    await database.run(`UPDATE t SET note = 'set';
      ALTER TABLE t ALTER note SET NOT NULL, ALTER size TYPE int USING 1, ALTER size SET DEFAULT 7;
      INSERT INTO t VALUES (2, 'old', 'ok')`)
    const read = (count: number) => k.read('altered.public.t', { count, timeoutMs: WAIT.timeout })
    await waitForOffset('altered')
    expect((await read(2))[1]?.json).toMatchObject({
      payload: { before: { note: null }, after: { size: null } },
    })
    await read(3)
    await database.run(
      "ALTER TYPE mood ADD VALUE 'glad'",
      "INSERT INTO t VALUES (3, 'new', 'glad')",
    )
    const added = (await read(4))[3]
    expect(added?.json).toMatchObject({ payload: { after: { mood: 'glad' } } })
    expect(added?.value).toContain('"allowed":"ok,glad"')
  })

  test('errors.tolerance=all skips a record that is too large', async () => {
    const rows = (id: number) =>
      `INSERT INTO t VALUES (${id}, repeat('x', 20000)), (${id + 1}, '');`
    const database = await start('tolerant', TABLE + rows(1), {
      'errors.tolerance': 'all',
      'producer.override.max.request.size': '10000',
    })
    await database.run(rows(3), END)
    expect(summaryOf(await eventsUntilEnd('tolerant'))).toBe('r2 c4 c0')
  })

  test('an incomplete publication and a replica identity without the key cause warnings', async () => {
    const setup = `CREATE TABLE t (id int PRIMARY KEY, note text NOT NULL UNIQUE);
      ALTER TABLE t REPLICA IDENTITY USING INDEX t_note_key; CREATE TABLE forgotten ();
      CREATE TABLE root (n int) PARTITION BY LIST (n); CREATE TABLE leaf PARTITION OF root DEFAULT;
      CREATE PUBLICATION dbz_publication FOR TABLE t, root`
    const database = await start('warned', setup)
    await database.run(END)
    await eventsUntilEnd('warned')
    expect(warnings.filter((text) => text.startsWith('warned-0'))).toEqual([
      expect.stringMatching(/not streamed: public.forgotten$/),
      expect.stringContaining('public.t omits key column id'),
    ])
  })

  test.for(TLS_CASES)('TLS: %s', async ([name, settings, expected]) => {
    const database = await Database.create(server, name)
    await createConnector(k, name, { ...database.settings, ...tlsSettings(server, settings) })
    const outcome = await vi.waitUntil(
      async () => (await traceOf(name)) ?? ((await database.streams()) === 1 && STREAMS),
      WAIT,
    )
    expect(outcome).toContain(expected)
    expect(outcome).not.toContain('-secret')
    await request('DELETE', `connectors/${name}`)
  })

  test('verify-ca without a trusted certificate is rejected', async () => {
    const settings = { ...Database.main(server).settings, 'database.sslmode': 'verify-ca' }
    await expect(createConnector(k, 'no-ca', settings)).rejects.toThrow(
      'requires database.sslrootcert',
    )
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

  test('reconnects after a heartbeat query loses its connection', async () => {
    const database = await start('lost_beat', `${TABLE} CREATE SEQUENCE beat`, {
      'heartbeat.interval.ms': '10',
      'heartbeat.action.query': `SELECT CASE WHEN nextval('beat') = 1 THEN pg_terminate_backend(pg_backend_pid()) END`,
      'retriable.restart.connector.wait.ms': '10',
    })
    const repeated = 'SELECT FROM beat WHERE last_value > 1'
    await waitFor('lost_beat', async () => (await database.run(repeated)).length > 0)
    await database.run(END)
    expect((await eventsUntilEnd('lost_beat')).at(-1)?.after).toMatchObject({ id: 0 })
    await request('DELETE', 'connectors/lost_beat')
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
    ['unprivileged', { 'database.user': 'reader' }, 'Create the publication as a superuser'],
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

testPreview(
  () => k,
  (name) => createPostgres(server, name),
)
testSignals(
  () => k,
  () => server,
)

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
