import { expect, it, vi } from 'vitest'
import { PASSWORD } from '../../../fixture/launch/servers/external-server.ts'
import { jsonConverterPlugin } from '../../../connect/converters/json-converter.ts'
import { Decimal, Instant, type Struct } from '../../../connect/plugin-api.ts'
import { failureOf, waitUntil } from '../../support/fixture/connector-runs.ts'
import type { TestDatabase } from './test-database.ts'

const CONVERTER = jsonConverterPlugin.create({}, 'value')
const TEXT = "é😀 ' $1 ?"
/** 2024-02-29 12:34:56.789012 in Asia/Kathmandu. */
const EPOCH_MS = Date.UTC(2024, 1, 29, 6, 49, 56, 789)

type Case = readonly [sqlType: string, literal: string, connectType: string | null, value?: unknown]

const COMMON: readonly Case[] = [
  ['SMALLINT NOT NULL', '-32768', 'INT16', -32_768],
  ['INT', 'NULL', 'INT32', null],
  ['BIGINT', '9223372036854775807', 'INT64', 2n ** 63n - 1n],
  [
    'DECIMAL(38,10)',
    '-1234567890123456789012345678.0123456789',
    'Decimal',
    Decimal.parse('-1234567890123456789012345678.0123456789'),
  ],
  ['DOUBLE PRECISION', '0.30000000000000004', 'FLOAT64', 0.1 + 0.2],
  ['TEXT', "'é😀 '' $1 ?'", 'STRING', TEXT],
  ['JSON', "'[9007199254740993]'", 'STRING', '[9007199254740993]'],
  ['DATE', "'1969-12-31'", 'Date', new Instant(-86_400_000)],
  ['TIME(3)', "'06:30:01.5'", 'Time', new Instant(3_601_500)],
]
const POSTGRES: readonly Case[] = [
  ['BOOLEAN', 'false', 'BOOLEAN', false],
  ['REAL', '1.5', 'FLOAT32', 1.5],
  ['NUMERIC', '1.5', 'Decimal', new Decimal(15n * 10n ** 126n, 127)],
  ['BYTEA', "'\\x00ff'", 'BYTES', Buffer.from([0, 255])],
  ['TIMESTAMP', "'2024-02-29 12:34:56.789012'", 'INT64', EPOCH_MS * 1000 + 12],
  ['TIMESTAMPTZ', "'2024-02-29 06:49:56.789012Z'", 'INT64', EPOCH_MS * 1000 + 12],
  ['UUID', `'${'a'.repeat(32)}'`, 'STRING', 'aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa'],
  ['MONEY', '-1234.5', 'FLOAT64', -1234.5],
  ['BIT(3)', "B'101'", 'INT8', 5],
  ['INT[]', "'{1}'", null],
]
const MYSQL: readonly Case[] = [
  ['INT UNSIGNED', '4294967295', 'INT64', 4_294_967_295],
  ['TINYINT UNSIGNED', '255', 'INT16', 255],
  ['FLOAT', '1.5', 'FLOAT32', 1.5],
  ['BLOB', "X'00ff'", 'BYTES', Buffer.from([0, 255])],
  ['DATETIME(6)', "'2024-02-29 12:34:56.789012'", 'INT64', EPOCH_MS * 1000 + 12],
  ['YEAR', '2024', 'Date', new Instant(Date.UTC(2024, 0))],
  ["ENUM('a')", "'a'", 'STRING', 'a'],
  ['BIT(3)', "B'101'", 'INT8', 5],
]

async function readStructs(db: TestDatabase, connector: string, name: string, count: number) {
  return (await db.read(connector, `${db.kind}-${name}`, count)).map(
    ({ value }) => CONVERTER.toConnectData('', Buffer.from(value!)).value as Struct,
  )
}

export function sourceCases(getDatabase: () => TestDatabase) {
  it('reads every type exactly', async () => {
    const db = getDatabase()
    const bit: Case =
      db.kind === 'mysql' ? ['BOOLEAN', '1', 'INT8', 1] : ['BOOLEAN', 'true', 'BOOLEAN', true]
    const cases = [...COMMON, bit, ...(db.isPostgres ? POSTGRES : MYSQL)]
    await db.query(
      `CREATE TABLE kinds (${cases.map(([type], index) => `c${index} ${type}`).join()})`,
      `INSERT INTO kinds VALUES (${cases.map(([, literal]) => literal).join()})`,
    )
    const settings = { 'db.timezone': 'Asia/Kathmandu', 'timestamp.granularity': 'micros_long' }
    const connector = await db.source('kinds', {
      mode: 'bulk',
      'poll.interval.ms': 600_000,
      ...settings,
    })
    const [struct] = await readStructs(db, connector, 'kinds', 1)
    const { fields, name } = struct!.schema
    const found = fields.map((field) => [
      field.schema.name?.split('.').at(-1) ?? field.schema.type,
      struct!.get(field.name),
    ])
    expect(found).toEqual(cases.filter(([, , type]) => type !== null).map((each) => each.slice(2)))
    expect([name, fields[0]?.schema.isOptional, fields[1]?.schema.isOptional]).toEqual([
      'kinds',
      false,
      true,
    ])
    expect(fields[3]?.schema.parameters).toEqual({ scale: '10', 'connect.decimal.precision': '38' })
  })

  it("stores Confluent's offsets with microseconds, and sees updates", async () => {
    const db = getDatabase()
    await db.query(
      `CREATE TABLE changes (id SERIAL, at ${db.isPostgres ? 'TIMESTAMP' : 'DATETIME(6)'} NOT NULL)`,
      "INSERT INTO changes VALUES (1, '2024-02-29 12:34:56.789011'), (2, '2024-02-29 12:34:56.789011')",
    )
    const connector = await db.source('changes', {
      mode: 'timestamp+incrementing',
      'timestamp.column.name': 'at',
      'db.timezone': db.isPostgres ? 'Asia/Kathmandu' : '+05:45',
      'transaction.isolation.mode': 'READ_COMMITTED',
      'batch.max.rows': 1,
    })
    await readStructs(db, connector, 'changes', 2)
    await db.query("UPDATE changes SET at = '2024-02-29 12:34:56.789012' WHERE id = 1")
    const partition = { protocol: '1', table: `${db.isPostgres ? 'public' : db.name}.changes` }
    const offset = { incrementing: 1, timestamp: EPOCH_MS, timestamp_nanos: 789_012_000 }
    const expectOffset = async () => {
      const stored = await db.k.connect.request('GET', `connectors/${connector}/offsets`)
      expect(stored).toEqual({ offsets: [{ partition, offset }] })
    }
    await vi.waitFor(expectOffset, 60_000)
    const structs = await readStructs(db, connector, 'changes', 3)
    expect(structs.map((struct) => struct.get('id'))).toEqual([1, 2, 1])
  })

  it('names a wrong password and a missing table in the status', async () => {
    const db = getDatabase()
    const denied = await db.source('denied', {
      mode: 'bulk',
      'connection.password': `not-${PASSWORD}`,
    })
    const absent = await db.source('absent', { mode: 'bulk', query: 'SELECT * FROM absent' })
    const trace = await failureOf(db.k, denied)
    expect(trace).toMatch(/password authentication failed|Access denied/)
    expect(trace).not.toContain(PASSWORD)
    expect(await failureOf(db.k, absent)).toMatch(/absent. does(n't| not) exist/)
  })
}

export function mysqlSourceCases(getDatabase: () => TestDatabase) {
  it('applies timestamp.initial after it has run in bulk mode', async () => {
    const db = getDatabase()
    await db.query(
      'CREATE TABLE switched (id INT, at TIMESTAMP NOT NULL)',
      "INSERT INTO switched VALUES (1, '2001-01-01'), (2, '2003-01-01')",
    )
    const connector = await db.source('switched', { mode: 'bulk', 'poll.interval.ms': 600_000 })
    const offsets = () => db.k.connect.request('GET', `connectors/${connector}/offsets`)
    await waitUntil(async () => JSON.stringify(await offsets()).includes('switched'))
    await db.source('switched', {
      mode: 'timestamp',
      'timestamp.column.name': 'at',
      'timestamp.initial': Date.UTC(2002, 0),
      'topic.prefix': `${db.kind}-since-`,
    })
    const [first] = await readStructs(db, connector, 'since-switched', 1)
    expect(first?.get('id')).toBe(2)
  })

  it('rejects a text column as the incrementing column', async () => {
    const db = getDatabase()
    await db.query(
      'CREATE TABLE codes (id TEXT NOT NULL)',
      "INSERT INTO codes VALUES ('9'), ('10')",
    )
    const settings = { mode: 'incrementing', 'incrementing.column.name': 'id' }
    expect(await failureOf(db.k, await db.source('codes', settings))).toMatch(
      'column id must have an integer type',
    )
  })
}
