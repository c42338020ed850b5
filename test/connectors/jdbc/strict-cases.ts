import { expect, it } from 'vitest'
import {
  BYTES_SCHEMA,
  INT32_SCHEMA,
  INT64_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
} from '../../../connect/plugin-api.ts'
import type { Value } from '../../../connect/plugin-api.ts'
import { PASSWORD, USER } from '../../../fixture/launch/servers/external-server.ts'
import { failsOrWarns, inBothModes, writeOnce } from '../../support/connectors/both-modes.ts'
import { structOf, type TestDatabase } from './test-database.ts'

const MICROS = new Schema('INT64', { name: 'io.debezium.time.MicroTimestamp' })
const ZONED = new Schema('STRING', { name: 'io.debezium.time.ZonedTimestamp' })
const NO_DIFFERENCE = { differences: [], deadLetters: [], error: '' }

export function sinkCase(
  db: TestDatabase,
  table: string,
  schema: Schema,
  field: Value,
  settings = {},
) {
  const value = structOf(['c', schema, field])
  return {
    sink: 'io.confluent.connect.jdbc.JdbcSinkConnector',
    settings: {
      'connection.url': db.url,
      'connection.user': USER,
      'connection.password': PASSWORD,
      'table.name.format': table,
      ...settings,
    },
    records: [value, value].map((each) => ({ value: each, valueSchema: value.schema })),
  }
}

export function strictCases(getPostgres: () => TestDatabase, getMysql: () => TestDatabase) {
  it.for([
    ['inet', STRING_SCHEMA, '10.0.0.1', 'stringtype=unspecified'],
    ['int', STRING_SCHEMA, '1', 'as varchar'],
    ['bool', INT32_SCHEMA, 1, 'as int4'],
    ['timestamptz', ZONED, '2024-01-01T00:00:00Z', 'as varchar'],
    ['timestamp', MICROS, 1, 'TimestampConverter'],
  ] as const)('a PostgreSQL %s column rejects a field', async ([type, schema, value, text]) => {
    const db = getPostgres()
    await db.query(`CREATE TABLE strict_${type} (c ${type})`)
    const outcome = await inBothModes(sinkCase(db, `strict_${type}`, schema, value))
    expect(outcome).toMatchObject(failsOrWarns(expect.stringContaining(text)))
    expect(await db.query(`SELECT count(*) FROM strict_${type}`)).toEqual([['2']])
  })

  it('an enum column accepts a null, and a string only with stringtype=unspecified', async () => {
    const db = getPostgres()
    await db.query("CREATE TYPE strict_mood AS ENUM ('ok')", 'CREATE TABLE moods (c strict_mood)')
    const write = (value: Value, settings = {}) =>
      writeOnce(sinkCase(db, 'moods', optionalSchema('STRING'), value, settings), true)
    expect((await write('ok')).error).toContain('The strict_mood column "c"')
    expect(await write(null)).toEqual(NO_DIFFERENCE)
    const untyped = { 'connection.url': `${db.url}?stringtype=unspecified` }
    expect(await write('ok', untyped)).toEqual(NO_DIFFERENCE)
  })

  it.for([
    ['smallint', INT64_SCHEMA, 1],
    ['text', INT32_SCHEMA, 1],
    ['jsonb', STRING_SCHEMA, '{}'],
    ['char', STRING_SCHEMA, 'a'],
  ] as const)('a PostgreSQL %s column accepts a cast', async ([type, schema, value]) => {
    const db = getPostgres()
    await db.query(`CREATE TABLE cast_${type} (c ${type})`)
    expect(await writeOnce(sinkCase(db, `cast_${type}`, schema, value), true)).toEqual(
      NO_DIFFERENCE,
    )
  })

  it('a PostgreSQL column does not match a field in another case', async () => {
    const db = getPostgres()
    await db.query('CREATE TABLE upper_case ("C" int)')
    const outcome = await inBothModes(sinkCase(db, 'upper_case', INT32_SCHEMA, 1))
    expect(outcome).toMatchObject(failsOrWarns(expect.stringContaining('case differs')))
  })

  it.for([
    ['no_constraint', { 'insert.mode': 'upsert', 'pk.mode': 'record_value' }],
    ['no_table', { 'table.name.format': 'absent' }],
    ['no_schema', { 'table.name.format': 'absent.t', 'auto.create': 'true' }],
    ['wrong_kind', { 'table.types': 'VIEW' }],
  ] as const)(
    'a statement that can never work fills the dead letter queue: %s',
    async ([table, own]) => {
      const db = getPostgres()
      await db.query(`CREATE TABLE ${table} (c int)`)

      const settings = { ...own, 'errors.tolerance': 'all', 'max.retries': '0' }
      const given = { ...sinkCase(db, table, INT32_SCHEMA, 1, settings), hasDeadLetterQueue: true }
      const { strict, lenient } = await inBothModes(given)
      expect(strict).toMatchObject({ error: '', deadLetters: [0, 1] })
      expect(lenient.error).toContain("Confluent's JDBC sink reports the affected records")
    },
  )

  it('PostgreSQL does not read bytes as the internal form of a number', async () => {
    const db = getPostgres()
    await db.query('CREATE TABLE raw_bytes (c int)')

    const given = sinkCase(db, 'raw_bytes', BYTES_SCHEMA, Buffer.from('1234'), {
      'max.retries': '0',
    })
    expect((await writeOnce(given, false)).error).toContain('invalid input syntax')
  })

  it('MySQL gets no table for a string key', async () => {
    const settings = { 'auto.create': 'true', 'pk.mode': 'record_value', 'insert.mode': 'upsert' }
    const outcome = await inBothModes(
      sinkCase(getMysql(), 'text_key', STRING_SCHEMA, 'a', settings),
    )
    expect(outcome).toMatchObject(failsOrWarns(expect.stringContaining('rejects as a key')))
  })
}
