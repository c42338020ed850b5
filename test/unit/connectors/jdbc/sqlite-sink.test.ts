import { describe, expect, it } from 'vitest'
import {
  INT32_SCHEMA,
  INT64_SCHEMA,
  optionalSchema,
  STRING_SCHEMA,
  Struct,
  structSchema,
  timestampSchema,
  Instant,
  type Schema,
  type Value,
} from '../../../../connect/plugin-api.ts'
import { sqliteFile } from './sqlite-file.ts'

const FIELDS = { id: INT32_SCHEMA, name: optionalSchema('STRING') }
const KEYED = { 'pk.mode': 'record_key', 'pk.fields': 'id', 'delete.enabled': true }
const TOLERANT = {
  'errors.tolerance': 'all',
  'errors.deadletterqueue.topic.name': 'dead',
  'max.retries': 1,
}

function row(values: Record<string, Value>, fields: Record<string, Schema> = FIELDS) {
  const valueSchema = structSchema(fields)
  return {
    key: values['id'],
    keySchema: INT32_SCHEMA,
    valueSchema,
    value: new Struct(valueSchema, values),
  }
}

const tombstone = (key: number) => ({ key, keySchema: INT32_SCHEMA, value: null })

describe('JDBC sink on SQLite', () => {
  it('applies upserts and deletes in order, starting with a tombstone', async () => {
    const db = sqliteFile()
    const sink = await db.sink({
      ...KEYED,
      'insert.mode': 'upsert',
      'auto.create': true,
      'batch.size': 2,
    })
    sink.send(tombstone(9), row({ id: 1, name: 'a' }), row({ id: 2, name: 'b' }), tombstone(1))
    sink.send(row({ id: 1, name: 'c' }), row({ id: 1, name: 'd' }), tombstone(2))
    await sink.processed()
    expect(db.rows('SELECT * FROM t')).toEqual([[1, 'd']])
  })

  it('updates only existing rows and whitelisted fields', async () => {
    const db = sqliteFile("CREATE TABLE t (ID, Name, kept); INSERT INTO t VALUES (1, 'a', 'x')")
    const settings = { 'pk.mode': 'record_value', 'pk.fields': 'id', 'fields.whitelist': 'name' }
    const sink = await db.sink({ ...settings, 'insert.mode': 'update' })
    const fields = { ...FIELDS, kept: STRING_SCHEMA }
    sink.send(...[1, 2].map((id) => row({ id, name: 'b', kept: 'y' }, fields)))
    await sink.processed()
    expect(db.rows('SELECT * FROM t')).toEqual([[1, 'b', 'x']])
  })

  it('keys string values by topic, partition and offset', async () => {
    const db = sqliteFile()
    const sink = await db.sink({
      'pk.mode': 'kafka',
      'auto.create': true,
      'table.name.format': '"a.${topic}"',
    })
    sink.send({ value: 'text', valueSchema: STRING_SCHEMA })
    await sink.processed()
    expect(db.rows('SELECT __connect_topic, __connect_offset, record_value FROM "a.t"')).toEqual([
      ['t', 0, 'text'],
    ])
  })

  it('adds columns, and converts timestamps', async () => {
    const db = sqliteFile()
    const sink = await db.sink({
      'auto.create': true,
      'auto.evolve': true,
      'timestamp.fields.list': 'micros',
    })
    const added = {
      at: timestampSchema({ optional: true }),
      micros: optionalSchema('INT64'),
      note: STRING_SCHEMA.with({ defaultValue: "it's" }),
    }
    sink.send(
      row({ id: 1 }),
      row({ id: 2, at: new Instant(-1), micros: 5000, note: 'n' }, { ...FIELDS, ...added }),
    )
    await sink.processed()
    expect(db.rows('SELECT id, at, micros, note FROM t')).toEqual([
      [1, null, null, "it's"],
      [2, -1, 5, 'n'],
    ])
  })

  it('sends only the bad records to the dead letter queue, once each', async () => {
    const db = sqliteFile('CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT NOT NULL)')
    const sink = await db.sink({ ...TOLERANT, 'auto.evolve': true })
    const withField = (name: string, schema: Schema) =>
      row({ id: 5, name: 'e', [name]: 1 }, { ...FIELDS, [name]: schema })
    sink.send(
      row({ id: 1, name: 'a' }),
      row({ id: 1, name: 'duplicate' }),
      row({ id: 2 }),
      tombstone(3),
    )
    sink.send(
      withField('required', INT64_SCHEMA),
      withField('nul\0', optionalSchema('INT32')),
      row({ id: 4, name: 'd' }),
    )
    await sink.processed()
    expect(db.rows('SELECT * FROM t')).toEqual([
      [1, 'a'],
      [4, 'd'],
    ])
    expect(sink.deadLetters()).toHaveLength(5)
  })

  it('rolls back the whole batch if errors are not tolerated', async () => {
    const db = sqliteFile('CREATE TABLE t (id INTEGER PRIMARY KEY, name)')
    const sink = await db.sink({ 'max.retries': 2 })
    sink.send(row({ id: 1 }), row({ id: 1 }))
    await expect(sink.processed()).rejects.toThrow('the table "t": UNIQUE constraint failed')
    expect(db.rows('SELECT * FROM t')).toEqual([])
    expect(sink.events.filter((event) => JSON.stringify(event).includes('retrying'))).toHaveLength(
      2,
    )
  })

  it('retries an outage after a rejected row has used all retries', async () => {
    const db = sqliteFile('CREATE TABLE t (id INTEGER PRIMARY KEY, name)')
    const url = `jdbc:sqlite:${db.path}?synchronous=off&busy_timeout=0`
    const sink = await db.sink({ ...TOLERANT, 'connection.url': url })
    const hasWarned = async (text: string) => {
      await sink.advance(1)
      return JSON.stringify(sink.events).includes(text)
    }
    sink.send(row({ id: 1 }), row({ id: 1 }), row({ id: 2 }))
    await expect.poll(() => hasWarned('UNIQUE constraint'), { interval: 1 }).toBe(true)
    db.exec('BEGIN IMMEDIATE')
    await expect.poll(() => hasWarned('database is locked'), { interval: 1 }).toBe(true)
    db.exec('COMMIT')
    await sink.processed()
    expect(db.rows('SELECT id FROM t')).toEqual([[1], [2]])
    expect(sink.deadLetters()).toHaveLength(1)
  })

  it('keeps the order of upserts across grouped statements', async () => {
    const db = sqliteFile('CREATE TABLE t (id INTEGER PRIMARY KEY, name)')
    const sink = await db.sink({ ...KEYED, 'insert.mode': 'upsert' })
    sink.send(...Array.from({ length: 320 }, (_, n) => row({ id: n % 100, name: String(n) })))
    await sink.processed()
    expect(db.rows('SELECT * FROM t')).toEqual(
      Array.from({ length: 100 }, (_, id) => [id, String(id + (id < 20 ? 300 : 200))]),
    )
  })

  it('checks a foreign key after each row of a large batch', async () => {
    const db = sqliteFile('CREATE TABLE t (id INTEGER PRIMARY KEY, name REFERENCES t)')
    const url = `jdbc:sqlite:${db.path}?foreign_keys=on`
    const sink = await db.sink({ 'connection.url': url, 'max.retries': 0 })
    sink.send(...Array.from({ length: 150 }, (_, id) => row({ id, name: '1' })))
    await expect(sink.processed()).rejects.toThrow('FOREIGN KEY')
  })

  it('waits for a lock without blocking its owner', async () => {
    const db = sqliteFile('CREATE TABLE t (id, name)')
    const sink = await db.sink({ 'max.retries': 0 })
    db.exec('BEGIN IMMEDIATE')
    sink.send(row({ id: 1 }))
    await sink.advance(100)
    db.exec('COMMIT')
    await sink.processed()
    expect(db.rows('SELECT id FROM t')).toEqual([[1]])
  })

  const envelope = structSchema({ after: structSchema(FIELDS, { optional: true }) })
  it.each([
    [TOLERANT, row({ id: 1 }), 'The table t does not exist, and auto.create is false'],
    [{}, tombstone(1), 'Set delete.enabled=true'],
    [{}, { value: { id: 1 } }, 'The value has no schema'],
    [KEYED, { ...row({ id: 1 }), key: null, keySchema: undefined }, 'The record has no key'],
    [{}, { value: new Struct(envelope), valueSchema: envelope }, 'ExtractNewRecordState'],
  ])('explains a failure (%#)', async (settings, record, message) => {
    const sink = await sqliteFile().sink(settings)
    sink.send(record)
    await expect(sink.processed()).rejects.toThrow(message)
  })
})
