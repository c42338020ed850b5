// Tests the copies of SQLite tables and their changes. The tests do the work of the connectors.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, it, onTestFinished } from 'vitest'
import type { ApplicationOptions } from '../../../../../scenarios/chaos/app/application.ts'
import { shortenBackoffs } from '../../../../../scenarios/chaos/connect/retry-timers.ts'
import type { ScratchPipeline } from '../../../../../scenarios/chaos/connect/scratch-pipeline.ts'
import { SINK_RETRIES } from '../../../../../scenarios/chaos/connect/systems/external-system.ts'
import { parseType } from '../../../../../scenarios/chaos/connect/systems/tables/table-shape.ts'
import { isSameValue } from '../../../../../scenarios/chaos/connect/systems/tables/value-forms.ts'
import { connectorScenario } from '../../../../../scenarios/chaos/index.ts'
import { connectorAppOf } from '../../../../../scenarios/chaos/scenario-fields.ts'

const UPSERT = { 'insert.mode': 'upsert', 'pk.mode': 'record_key', 'delete.enabled': true }

async function open(schema: string, sink: object = {}, source?: object) {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-table-run-'))
  const database = new DatabaseSync(join(directory, 'a.db'))
  database.exec(`PRAGMA synchronous = OFF; ${schema}`)
  const url = { 'connection.url': `jdbc:sqlite:${join(directory, 'a.db')}?synchronous=OFF` }
  const connectors = [
    { name: 'sink', 'connector.class': 'JdbcSink', topics: 't', ...url, ...sink },
    ...(source === undefined
      ? []
      : [{ 'connector.class': 'JdbcSource', mode: 'bulk', ...url, ...source }]),
  ]

  const events: object[] = []
  const options = {
    history: { add: (event: object) => events.push(event), faults: [] },
    run: { seed: 1, log: () => undefined },
    clock: new AbortController(),
    environment: { cluster: { env: {} } },
  } as unknown as ApplicationOptions
  const scratch = connectorAppOf(await connectorScenario({ connectors }))!
    .scratch as ScratchPipeline
  const remove = await scratch.create(options.environment.cluster)
  onTestFinished(async () => {
    await remove()
    database.close()
    rmSync(directory, { recursive: true })
  })

  const tables = (await scratch.copyTables(options))!
  const copy = tables.changes.get('sink')!['table.name.format']!.replace('${topic}', '1')
  let id = 100_000_000
  const write = () => tables.write(`${id++}`)
  const store = ({ values }: Awaited<ReturnType<typeof write>>) => {
    const names = [...values.keys()].map((name) => `"${name}"`)
    database
      .prepare(`REPLACE INTO ${copy} (${names.join()}) VALUES (${names.map(() => '?').join()})`)
      .run(...values.values())
  }
  const report = async () => (await tables.conclude(), JSON.stringify(events))
  return { database, tables, copy, write, store, report }
}

it.for([
  `"a, b" TEXT NOT NULL CHECK ("a, b" IN ('it''s', ')')) /* , */`,
  "code CHAR(3) UNIQUE CHECK (code GLOB '[A-Z][A-Z][A-Z]')",
  'n SMALLINT NOT NULL CONSTRAINT range CHECK (n > 1900 AND n < 2100)',
  'opens DATE NOT NULL, closes DATE NOT NULL, CHECK (closes > opens)',
  'a INT NOT NULL, b INT AS (a * 2) CHECK (b > 200)',
  'p INT NOT NULL REFERENCES parent ON DELETE SET NULL, key TEXT',
])('copies %s, and generates rows that fit', async (columns) => {
  const run = await open(
    `CREATE TABLE parent (id INT PRIMARY KEY); CREATE TABLE t (id INT PRIMARY KEY, ${columns})`,
  )
  for (let count = 0; count < 20; count += 1) run.store(await run.write())

  const report = await run.report()
  expect(report).toContain('20 inserts, 0 updates, 0 deletes, no difference')
  expect(report).not.toMatch(/CHECK|its copy lacks/)
  expect(run.database.prepare('SELECT id FROM t UNION SELECT id FROM parent').all()).toEqual([])
})

it('counts a change only when the table shows it, and finds a wrong value', async () => {
  const { database, tables, copy, write, store, report } = await open(
    'CREATE TABLE t (a INT, b TEXT, price DECIMAL(6, 2) NOT NULL, PRIMARY KEY (a, b))',
    UPSERT,
  )

  while (!tables.isWarm) {
    const change = await write()
    expect(await tables.list('sink')).not.toContain(change.id)
    if (change.operation !== 'delete') store(change)
    else
      database
        .prepare(`DELETE FROM ${copy} WHERE a = ? AND b = ?`)
        .run(change.values.get('a')!, change.values.get('b')!)
    expect(await tables.list('sink')).toContain(change.id)
  }

  database.exec(`UPDATE ${copy} SET price = round(price)`)
  expect(await report()).toMatch(/"failed".*price is \d+ instead of \d+\.38/)
})

it.for<[string, string, object?, object?]>([
  [
    'found no values that satisfy it',
    'CREATE TABLE t (id INT, n INT NOT NULL CHECK (n * n = 1522756))',
  ],
  [
    'the triggers of t',
    'CREATE TABLE t (id INT); CREATE TRIGGER x AFTER INSERT ON t BEGIN SELECT 1; END',
  ],
  ['records that set id', 'CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, a TEXT)'],
  ['reuse the (a) of another row', 'CREATE TABLE t (id INT PRIMARY KEY, a TEXT UNIQUE)', UPSERT],
  ['there is no such table', ''],
  ['would write to t, which does not exist', 'CREATE TABLE other (id INT)'],
  ['whose schema or database does not exist', '', { topics: 'shop.public.t' }],
  ['subscribes to none', 'CREATE TABLE t (id INT)', {}, { 'topic.prefix': 'shop-' }],
  [
    'cannot copy a query',
    'CREATE TABLE t (id INT)',
    {},
    { query: 'SELECT 1', 'topic.prefix': 't' },
  ],
])('says "%s"', async ([text, schema, sink, source]) => {
  expect(await (await open(schema, sink, source)).report()).toContain(text)
})

it.for<[string, string, boolean]>([
  ['id', 'a', true],
  ['a, b', 'a', true],
  ['a', 'a, b', false],
  ['id', 'id, a', false],
])(
  'compares the unique keys (%s) of a source and (%s) of a sink',
  async ([source, sink, isStricter]) => {
    const { report } = await open(
      `CREATE TABLE t (id INT PRIMARY KEY, a TEXT, b TEXT, UNIQUE (${source}));
    CREATE TABLE w (id INT PRIMARY KEY, a TEXT, b TEXT); CREATE UNIQUE INDEX u ON w (${sink})`,
      { ...UPSERT, 'table.name.format': 'w' },
      { 'table.whitelist': 't' },
    )
    expect((await report()).includes('"undecided"')).toBe(isStricter)
  },
)

it('generates values that a transform can parse, and keys that fit their references', async () => {
  const { write } = await open(
    'CREATE TABLE t (id BIGINT PRIMARY KEY, parent SMALLINT REFERENCES t, day TEXT NOT NULL)',
    {
      transforms: 'day',
      'transforms.day.type': 'TimestampConverter$Value',
      'transforms.day.field': 'day',
      'transforms.day.format': 'dd.MM.yyyy',
    },
  )
  expect(Object.fromEntries((await write()).values)).toMatchObject({ id: '1', day: '01.01.2001' })
})

it('blames itself when it runs out of rows', async () => {
  const { write } = await open('CREATE TABLE t (id INT PRIMARY KEY CHECK (id = 1))')
  await write()
  await expect(write()).rejects.toThrow('says nothing about the connector')
})

it("fills an outbox with the router's columns, for the sink's topic and table", async () => {
  const { write } = await open(
    'CREATE TABLE outbox (id UUID PRIMARY KEY, kind TEXT, aggregateid TEXT, payload JSON); CREATE TABLE t (parcel INT PRIMARY KEY)',
    { topics: 'outbox.event.Parcel', 'table.name.format': 't' },
    {
      'table.whitelist': 'outbox',
      transforms: 'o',
      'transforms.o.type': 'EventRouter',
      'transforms.o.route.by.field': 'kind',
    },
  )
  const { id, values } = await write()
  expect(Object.fromEntries(values)).toMatchObject({ kind: 'Parcel', payload: `{"parcel":${id}}` })
})

it.for<[string, string, unknown, unknown]>([
  ['numeric(6,2)', '2.38', 'AO4=', 'AO8='],
  ['numeric', '20.00', { scale: 0, value: 'FA==' }, 2],
  ['timestamp', '2001-01-01 00:00:00.123', 978_307_200_123_000, 978_307_200_000],
  ['timestamptz', '2001-01-01 00:00:00', '2001-01-01 09:00:00+09', '2001-01-01T09:00:00Z'],
  ['jsonb', '{"b":1,"a":2}', '{"a": 2, "b": 1}', null],
])('recognizes a %s in another form', ([sqlType, generated, same, other]) => {
  const type = parseType(sqlType, 'postgres')
  expect([same, other].map((found) => isSameValue(type, generated, found))).toEqual([true, false])
})

it('shortens a backoff only while the retries still outlast the outage', () => {
  expect(shortenBackoffs({}, [SINK_RETRIES], 7000)).toEqual({ 'retry.backoff.ms': '1000' })
  expect(shortenBackoffs({ 'max.retries': '1' }, [SINK_RETRIES], 2000)).toEqual({})
})
