import { expect, it } from 'vitest'
import {
  BOOLEAN_SCHEMA,
  BYTES_SCHEMA,
  dateSchema,
  Decimal,
  decimalSchema,
  FLOAT64_SCHEMA,
  Instant,
  INT32_SCHEMA,
  INT64_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  timeSchema,
  timestampSchema,
} from '../../../connect/plugin-api.ts'
import { failureOf } from '../../support/fixture/connector-runs.ts'
import { expectRows, structOf, type TestDatabase } from './test-database.ts'

const ODD = 'a\'"`\\;-- $1 ? %/..'
const KEYED = { 'pk.mode': 'record_key', 'delete.enabled': true }
const BIG = 9007199254740992n
const key = (n: number, text = 'k') =>
  structOf(['id', INT64_SCHEMA, BIG + BigInt(n)], ['part', STRING_SCHEMA, text])
const value = (name: string | null) => structOf(['name', optionalSchema('STRING'), name])

const quote = (name: string) => `"${name.replaceAll('"', '""')}"`

/** mysql2 rejects a result that has a column with this name. The column is then dropped. */
async function expectProtoRejected(db: TestDatabase, table: string) {
  const source = await db.source('proto', { mode: 'bulk', 'table.whitelist': table })
  expect(await failureOf(db.k, source)).toContain('__proto__')
  await db.query(`ALTER TABLE ${quote(table)} DROP "__proto__"`)
}

export function sinkCases(getDatabase: () => TestDatabase) {
  it("creates the Java connector's column types and writes exact values", async () => {
    const db = getDatabase()
    const decimal = '-1234567890123456789012345678.0123456789'
    const struct = structOf(
      ['big', INT64_SCHEMA, -(2n ** 63n)],
      ['exact', decimalSchema(10), Decimal.parse(decimal)],
      ['dbl', FLOAT64_SCHEMA, 0.1 + 0.2],
      ['txt', STRING_SCHEMA, 'é😀\\n'],
      ['d', dateSchema(), new Instant(-86_400_000)],
      ['t', timeSchema(), new Instant(1500)],
      ['ts', timestampSchema(), new Instant(Date.UTC(2024, 6, 1, 12, 0, 0, 123))],
      ['micros', INT64_SCHEMA, -1],
      ['flag', BOOLEAN_SCHEMA, true],
      ['bin', BYTES_SCHEMA, Buffer.from([0, 255, 39])],
    )
    await db.produce('typed', [[null, struct]])
    const settings = {
      'db.timezone': 'America/New_York',
      'date.timezone': 'UTC',
      'timestamp.fields.list': 'micros',
    }
    const connector = await db.sink('typed', { 'auto.create': true, ...settings })
    const hex = db.isPostgres ? "encode(bin, 'hex')" : 'lower(hex(bin))'
    const [time, flag] = db.isPostgres ? ['19:00:01.5', 't'] : ['19:00:01.500', '1']
    await expectRows(
      db,
      connector,
      `SELECT big, exact, dbl, txt, d, t, ts, micros, flag, ${hex} FROM typed`,
      [
        [
          '-9223372036854775808',
          decimal,
          '0.30000000000000004',
          'é😀\\n',
          '1969-12-31',
          time,
          '2024-07-01 08:00:00.123',
          '1969-12-31 18:59:59.999999',
          flag,
          '00ff27',
        ],
      ],
    )
    const column = db.isPostgres ? 'udt_name' : 'data_type'
    const types = await db.query(
      `SELECT ${column} FROM information_schema.columns WHERE table_name = 'typed' ORDER BY ordinal_position`,
    )
    expect(types.join(' ')).toBe(
      db.isPostgres
        ? 'int8 numeric float8 text date time timestamp timestamp bool bytea'
        : 'bigint decimal double text date time datetime datetime tinyint varbinary',
    )
  })

  it('upserts, deletes and updates the same keys within one batch', async () => {
    const db = getDatabase()
    await db.produce('keyed', [
      [key(0), value('a')],
      [key(1), value('b')],
      [key(0), value('c')],
      [key(1, 'K'), value('d')],
      [key(2), value('e')],
      [key(1), null],
      [key(2), null],
      [key(2), value('f')],
    ])
    const select = 'SELECT name FROM keyed ORDER BY id'
    const upserts = await db.sink('keyed', {
      ...KEYED,
      'insert.mode': 'upsert',
      'auto.create': true,
      'max.retries': 0,
    })
    await expectRows(db, upserts, select, [['c'], ['d'], ['f']])
    await db.produce('updates', [
      [key(0), value('x')],
      [key(7), value('y')],
      [key(0), value('z')],
      [key(2), value(null)],
    ])
    const updates = await db.sink('updates', {
      ...KEYED,
      'insert.mode': 'update',
      'table.name.format': 'keyed',
    })
    await expectRows(db, updates, select, [['z'], ['d'], [null]])
  })

  it('keeps names, keys, values and defaults out of the SQL, in both directions', async () => {
    const db = getDatabase()
    const table = ODD.replaceAll('.', '')
    const evolved = structOf(
      ['__proto__', optionalSchema('STRING'), ODD],
      [ODD, STRING_SCHEMA.with({ defaultValue: ODD }), "'"],
    )
    await db.produce('odd', [
      [key(0, ODD), value('a')],
      [key(1, ODD), evolved],
      [key(2, "' OR ''='"), null],
    ])
    const connector = await db.sink('odd', {
      ...KEYED,
      'auto.create': true,
      'auto.evolve': true,
      'table.name.format': '${topic}',
      transforms: 'route',
      'transforms.route.type': 'org.apache.kafka.connect.transforms.RegexRouter',
      'transforms.route.regex': '.+',
      'transforms.route.replacement': table.replaceAll(/[\\$]/g, '\\$&'),
    })
    const select = `SELECT part, "__proto__" AS proto, ${quote(ODD)} FROM ${quote(table)} ORDER BY id`
    await expectRows(db, connector, select, [
      [ODD, null, ODD],
      [ODD, ODD, "'"],
    ])
    if (!db.isPostgres) await expectProtoRejected(db, table)
    const source = await db.source('odd', {
      mode: 'incrementing',
      'table.whitelist': table,
      'incrementing.column.name': 'id',
      transforms: 'route',
      'transforms.route.type': 'org.apache.kafka.connect.transforms.RegexRouter',
      'transforms.route.regex': '.+',
      'transforms.route.replacement': `${db.kind}-odd-copy`,
    })
    const [first] = await db.read(source, `${db.kind}-odd-copy`, 2)
    expect(first?.json).toMatchObject({ payload: { part: ODD, [ODD]: ODD } })
  })

  it('isolates the rows that the database rejects', async () => {
    const db = getDatabase()
    await db.query("CREATE TABLE checked (name VARCHAR(3) NOT NULL UNIQUE CHECK (name <> 'no'))")
    const names = ['a', 'long', 'b', null, 'a', 'no', 'c']
    await db.produce(
      'checked',
      names.map((name) => [null, value(name)]),
    )
    const queue = `${db.kind}-dead`
    const connector = await db.sink('checked', {
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': queue,
      'max.retries': 1,
    })
    await expectRows(db, connector, 'SELECT name FROM checked ORDER BY 1', [['a'], ['b'], ['c']])
    const rejected = await db.read(connector, queue, 4)
    expect(rejected.map(({ json }) => json)).toMatchObject(
      ['long', null, 'a', 'no'].map((name) => ({ payload: { name } })),
    )
  })

  it('isolates a rejected row in a batch of several statements', async () => {
    const db = getDatabase()
    await db.query('CREATE TABLE batched (name VARCHAR(100) PRIMARY KEY)')
    const names = Array.from({ length: 1000 }, (_, n) =>
      String(n).padStart(n === 300 ? 101 : 100, '0'),
    )
    await db.produce(
      'batched',
      names.map((name) => [null, value(name)]),
    )
    const connector = await db.sink('batched', {
      'errors.tolerance': 'all',
      'max.retries': 1,
      'consumer.override.max.poll.records': 1000,
    })
    const stored = names.toSpliced(300, 1).map((name) => [name])
    await expectRows(db, connector, 'SELECT name FROM batched ORDER BY 1', stored)
  })

  it("writes Debezium's temporal types to existing temporal columns", async () => {
    const db = getDatabase()
    const type = db.isPostgres ? 'TIMESTAMP' : 'DATETIME(6)'
    await db.query(`CREATE TABLE captured (d DATE, plain ${type}, zoned ${type})`)
    const named = (schema: Schema, name: string) =>
      schema.with({ name: `io.debezium.time.${name}` })
    const struct = structOf(
      ['d', named(INT32_SCHEMA, 'Date'), 1],
      ['plain', named(INT64_SCHEMA, 'MicroTimestamp'), 1],
      ['zoned', named(STRING_SCHEMA, 'ZonedTimestamp'), '2024-01-01T00:00:00.000001Z'],
    )
    await db.produce('captured', [[null, struct]])
    const connector = await db.sink('captured', { 'db.timezone': '-02:00' })
    await expectRows(db, connector, 'SELECT * FROM captured', [
      ['1970-01-02', '1970-01-01 00:00:00.000001', '2023-12-31 22:00:00.000001'],
    ])
  })

  it('names a wrong password and a missing table in the status', async () => {
    const db = getDatabase()
    await db.produce('missing', [[null, value('a')]])
    const missing = await db.sink('missing', {})
    const denied = await db.sink('denied', { 'connection.password': 'wrong-secret' })
    expect(await failureOf(db.k, missing)).toMatch(/The table \w+\.missing does not exist/)
    const trace = await failureOf(db.k, denied)
    expect(trace).toMatch(/password authentication failed|Access denied/)
    expect(trace).not.toContain('wrong-secret')
  })
}

export function postgresSinkCases(getDatabase: () => TestDatabase) {
  it('splits a batch that has more parameters than a statement may have', async () => {
    const db = getDatabase()
    const wide = structOf(
      ...Array.from({ length: 700 }, (_, index) => [`c${index}`, INT32_SCHEMA, index] as const),
    )
    // Each record is a batch, and on a busy machine 100 of them exceed one delivery timeout.
    const records = Array.from({ length: 10 }, () => [null, wide] as const)
    for (let round = 0; round < 10; round += 1) await db.produce('wide', records)
    const fetchAll = { 'consumer.override.max.partition.fetch.bytes': 50_000_000 }
    const connector = await db.sink('wide', { 'auto.create': true, ...fetchAll })
    await expectRows(db, connector, 'SELECT count(*), min(c699) FROM wide', [['100', '699']])
  })

  it('writes arrays and JSON, and keys that are equal although their text differs', async () => {
    const db = getDatabase()
    await db.query('CREATE TABLE extras (id UUID PRIMARY KEY, doc JSONB)')
    const list = new Schema('ARRAY', {
      valueSchema: optionalSchema('STRING'),
      defaultValue: ['\\'],
    })
    const row = (id: string) =>
      structOf(
        ['ID', STRING_SCHEMA, id],
        ['Doc', STRING_SCHEMA, '[1]'],
        ['Tags', list, [id[0]!, '"', null]],
      )
    await db.produce('extras', [
      [null, row('a'.repeat(32))],
      [null, row('A'.repeat(32))],
    ])
    const settings = {
      'pk.mode': 'record_value',
      'pk.fields': 'ID',
      'quote.sql.identifiers': 'never',
    }
    const connector = await db.sink('extras', {
      'insert.mode': 'upsert',
      'auto.evolve': true,
      ...settings,
    })
    await expectRows(db, connector, 'SELECT doc, tags FROM extras', [['[1]', '{A,"\\"",NULL}']])
  })
}
