import { it } from 'vitest'
import {
  Instant,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  timestampSchema,
} from '../../../connect/plugin-api.ts'
import { failsOrWarns, inBothModes, writeOnce } from '../../support/connectors/both-modes.ts'
import { sinkCase } from './strict-cases.ts'
import { expectRows, type TestDatabase } from './test-database.ts'

const ENABLED = { 'sql.complex.types.enable': 'true' }
const JSON_TYPE = 'io.confluent.connect.jdbc.data.Json'
const MAP = new Schema('MAP', { keySchema: STRING_SCHEMA, valueSchema: optionalSchema('STRING') })
const UUID = '6f1c2a9e-3b7d-4c58-9e21-0a4b5c6d7e8f'

/** A column's type and text, its JSON in the record, and the type that the sink creates. */
const COLUMNS: readonly (readonly [string, string, unknown, string?])[] = [
  ['text[]', '{a,"b,c","NULL",NULL,"\\"\\\\","","{"}', ['a', 'b,c', 'NULL', null, '"\\', '', '{']],
  ['varchar(3)[]', '{}', [], 'text[]'],
  ['smallint[]', '{-32768}', [-32_768]],
  ['integer[]', '{1,NULL}', [1, null]],
  ['bigint[]', '{4294967296}', [4_294_967_296]],
  ['real[]', '{0.1}', [0.1]],
  ['double precision[]', '{1e+300}', [1e300]],
  ['boolean[]', '{t,f}', [true, false]],
  ['bytea[]', '{"\\\\x00ff"}', ['AP8=']],
  ['uuid[]', `{${UUID}}`, [UUID], 'text[]'],
  [
    'numeric[]',
    '{-1.50,128}',
    [
      { scale: 2, value: '/2o=' },
      { scale: 0, value: 'AIA=' },
    ],
  ],
  ['date[]', '{1970-01-03}', [2]],
  ['time without time zone[]', '{01:00:01.5}', [1500]],
  ['timestamp without time zone[]', '{"1970-01-01 01:00:01.5"}', [1500]],
  ['json', '{"a": 1}', '{"a": 1}', 'jsonb'],
  ['jsonb[]', '{"{\\"a\\": 1}",NULL}', ['{"a": 1}', null]],
  ['extensions.hstore', '"b"=>NULL, "a\\"\\\\"=>"c, d"', { 'a"\\': 'c, d', b: null }],
  ['extensions.hstore[]', '{"\\"a\\"=>\\"NULL\\"",""}', [{ a: 'NULL' }, {}]],
]

interface Envelope {
  readonly schema: { readonly fields: readonly Record<string, unknown>[] }
  readonly payload: Record<string, unknown>
}

export function complexTypeCases(get: () => TestDatabase): void {
  let created: Promise<TestDatabase> | undefined
  /** The extension is not on the search path. */
  const withHstore = () =>
    (created ??= get()
      .createDatabase('complex')
      .then(async (db) => {
        await db.query('CREATE SCHEMA extensions', 'CREATE EXTENSION hstore SCHEMA extensions')
        return db
      }))
  const readFirst = async (db: TestDatabase, table: string, settings: object) => {
    const connector = await db.source(table, {
      mode: 'incrementing',
      'incrementing.column.name': 'id',
      ...settings,
    })
    const [record] = await db.read(connector, `${db.kind}-${table}`, 1)
    return JSON.parse(String(record?.value)) as Envelope
  }

  it('copies arrays, JSON and hstore from a table to a new table', async ({ expect }) => {
    const db = await withHstore()
    await db.query(
      `CREATE TABLE complex (id int PRIMARY KEY, ${COLUMNS.map(([type], at) => `c${at} ${type}`).join()})`,
      `INSERT INTO complex VALUES (1, ${COLUMNS.map(([, text]) => `'${text}'`).join()})`,
      'INSERT INTO complex VALUES (2)',
    )
    const zoned = { ...ENABLED, 'db.timezone': '+01:00' }
    const { payload } = await readFirst(db, 'complex', { ...zoned, 'hstore.handling.mode': 'map' })
    expect(Object.values(payload)).toEqual([1, ...COLUMNS.map(([, , json]) => json)])
    const sink = await db.sink('complex', {
      ...zoned,
      'table.name.format': 'complex_copy',
      'auto.create': true,
      'insert.mode': 'upsert',
      'pk.mode': 'record_value',
      'pk.fields': 'id',
    })
    const names = COLUMNS.map((_, at) => `c${at}`)
    await expectRows(db, sink, `SELECT ${names.join()} FROM complex_copy ORDER BY id`, [
      COLUMNS.map(([, text]) => text),
      COLUMNS.map(() => null),
    ])
    const types = names.map((name) => `pg_typeof(${name})::text`)
    expect(await db.query(`SELECT ${types.join()} FROM complex_copy WHERE id = 1`)).toEqual([
      COLUMNS.map(([type, , , copied = type]) => copied),
    ])
  })

  it('follows the settings for elements, and omits or nulls what has no mapping', async ({
    expect,
  }) => {
    const db = await withHstore()
    await db.query(
      `CREATE TABLE mixed (id int PRIMARY KEY, tags text[] NOT NULL, nested text[], at timestamptz[],
        pairs extensions.hstore NOT NULL, doc jsonb, spans interval[])`,
      `INSERT INTO mixed VALUES (1, '[0:0]={a}', '{{"{",b},{c,d},{e,f}}',
        '{"1970-01-01 02:00:00.000001+02"}', 'aa=>1, b=>NULL', '[]', '{1 day}')`,
      'CREATE TABLE unmixed (LIKE mixed); INSERT INTO unmixed TABLE mixed',
    )
    const settings = { 'hstore.handling.mode': 'json', 'timestamp.granularity': 'micros_long' }
    const { schema, payload } = await readFirst(db, 'mixed', { ...ENABLED, ...settings })
    expect(payload).toEqual({
      id: 1,
      tags: ['a'],
      nested: [null, null, null],
      at: [1],
      pairs: '{"aa":"1","b":null}',
      doc: '[]',
    })
    expect(schema.fields).toMatchObject([
      { field: 'id' },
      { type: 'array', optional: true, items: { type: 'string', optional: true } },
      { field: 'nested' },
      { items: { type: 'int64' } },
      { name: JSON_TYPE, version: 1, optional: false },
      { name: JSON_TYPE, optional: true },
    ])
    const disabled = await readFirst(db, 'unmixed', settings)
    expect(disabled.payload).toEqual({ id: 1, doc: '[]' })
    expect(disabled.schema.fields[1]).toEqual({ type: 'string', optional: true, field: 'doc' })
  })

  it('writes a map only to an hstore column, and not in strict mode', async ({ expect }) => {
    const db = await withHstore()
    const write = (to: TestDatabase, table: string, strict = false) => {
      const settings = { ...ENABLED, 'auto.create': 'true' }
      return writeOnce(sinkCase(to, table, MAP, new Map([['a', 'b']]), settings), strict)
    }
    await db.query('CREATE TABLE documents (c jsonb)')
    expect((await write(db, 'documents')).error).toContain('needs a column of the type hstore')
    expect((await write(get(), 'pairs')).error).toContain('CREATE EXTENSION hstore')
    expect((await write(db, 'pairs', true)).error).toContain('has the type MAP')
    expect(await write(db, 'pairs')).toMatchObject({ error: '', differences: [] })
  })

  it('is needed by the Java connector for an array of timestamps', async ({ expect }) => {
    const schema = new Schema('ARRAY', { valueSchema: timestampSchema() })
    const given = sinkCase(get(), 'instants', schema, [new Instant(0)], { 'auto.create': 'true' })
    const text = expect.stringContaining('An array of TIMESTAMP')
    expect(await inBothModes(given)).toMatchObject(failsOrWarns(text))
  })
}
