// Cases for the settings, for existing tables, and for records that fail the task.
import type { Kind } from '../jdbc/test-database.ts'
import { ID, type CaseRecord, type SinkCase } from './sink-runs.ts'
import { UPSERT } from './type-cases.ts'

type Settings = SinkCase['settings']
/** A field's schema in JsonConverter's format, or only its type. */
type FieldSchema = string | Readonly<Record<string, unknown>>
type Row = Readonly<Record<string, readonly [schema: FieldSchema, value: unknown]>>

const OPTIONAL_TEXT = { type: 'string', optional: true }
const debezium = (type: string, name: string, more = {}) => ({
  type,
  name: `io.debezium.${name}`,
  ...more,
})
const connect = (type: string, name: string, more = {}) => ({
  type,
  name: `org.apache.kafka.connect.data.${name}`,
  ...more,
})
const propagated = (type: string, source: Readonly<Record<string, string>>) => ({
  type,
  parameters: Object.fromEntries(
    Object.entries(source).map(([name, value]) => [`__debezium.source.column.${name}`, value]),
  ),
})

function structOf(row: Row, more = {}) {
  const fields = Object.entries(row).map(([field, [schema]]) => ({
    ...(typeof schema === 'string' ? { type: schema } : schema),
    field,
  }))
  const payload = Object.entries(row).map(([name, [, value]]) => [name, value] as const)
  return { schema: { type: 'struct', fields, ...more }, payload: Object.fromEntries(payload) }
}

const json = (row: Row, more = {}) => JSON.stringify(structOf(row, more))
const person = (id: number, name: string | null = `n${id}`, more: Row = {}): Row => ({
  id: ['int32', id],
  name: [OPTIONAL_TEXT, name],
  ...more,
})
const keyOf = (row: Row) => json({ id: row['id']! })
const flat = (row: Row, more: Partial<CaseRecord> = {}): CaseRecord => ({
  topic: ID,
  key: keyOf(row),
  value: json(row),
  ...more,
})
const tombstone = (id: number) => flat(person(id), { value: null })

function envelopeOf(op: string, row: Row, image = op === 'd' ? 'before' : 'after'): Row {
  const { schema, payload } = structOf(row, { optional: true })
  const source = structOf({ table: ['string', 'People'], lsn: ['int64', 1] })
  return {
    before: [schema, image === 'before' ? payload : null],
    after: [schema, image === 'after' ? payload : null],
    source: [source.schema, source.payload],
    op: ['string', op],
  }
}

const event = (op: string, row: Row, more: Partial<CaseRecord> = {}, image?: string) =>
  flat(row, { value: json(envelopeOf(op, row, image), { name: 'shop.Envelope' }), ...more })
const truncate = event('t', person(0), { key: null }, 'none')
const created = (...ids: number[]) => ids.map((id) => event('c', person(id)))
const HISTORY = [
  ...created(1, 2, 3),
  event('u', person(1, null)),
  event('d', person(2)),
  tombstone(2),
  event('d', person(3)),
  event('c', person(3, 'again')),
]
const TABLE = `CREATE TABLE ${ID} (id int PRIMARY KEY, name varchar(5))`
const FILLED = [TABLE, `INSERT INTO ${ID} VALUES (1, 'old'), (2, 'old'), (9, 'old')`]
const HEAP = [`CREATE TABLE ${ID} (id int, name text)`, `INSERT INTO ${ID} VALUES (2, 'old')`]

/** Ordered by their settings, because each change of settings starts a task. */
export function modeCases(kind: Kind): SinkCase[] {
  const cases: SinkCase[] = []
  const group =
    (changes: Settings, base: Settings = UPSERT) =>
    (name: string, records: readonly CaseRecord[], ...setup: string[]) => {
      const title = [...Object.entries(changes).map((pair) => pair.join('=')), name].join(', ')
      cases.push({ name: title, settings: { ...base, ...changes }, setup, batches: [records] })
    }
  recordCases(group({}))
  tableCases(group({}))
  valueCases(group({}), kind)
  keyCases(group)
  settingCases(group, kind)
  return cases
}

type Add = (name: string, records: readonly CaseRecord[], ...setup: string[]) => void
type Group = (changes: Settings, base?: Settings) => Add

function recordCases(add: Add): void {
  const one = person(1)
  const withValue = (value: unknown) => flat(one, { value: JSON.stringify(value) })
  add('envelopes', HISTORY)
  add('flattened records', [flat(one), flat(person(2)), tombstone(1)])
  add('an envelope without a name', [flat(one, { value: json(envelopeOf('c', one)) })])
  add('a flattened record with an op field', [flat(person(1, 'a', { op: ['string', 'c'] }))])
  const data = structOf(envelopeOf('c', one), { name: 'shop.Envelope' })
  const cloud = json({ data: [data.schema, data.payload] }, { name: 'a.CloudEvents.Envelope' })
  add('a CloudEvent', [flat(one, { value: cloud })])
  const schemaChange = json(one, { name: 'io.debezium.connector.mysql.SchemaChangeValue' })
  add('a schema change event', [flat(one, { value: schemaChange })])
  add('a truncate event', [...created(1), truncate])
  add('a delete before the table exists', [event('d', one)])
  add('a tombstone before the table exists', [tombstone(1)])
  add('a delete without the old row', [event('d', one, {}, 'none')], ...FILLED)
  add('an update without the new row', [event('u', one, {}, 'none')], ...FILLED)
  const nullRow = { ...structOf(one, { optional: true }), payload: null }
  add('a null value with a schema', [withValue(nullRow)], ...FILLED)
  add('a value without a schema', [withValue({ schema: null, payload: { id: 1 } })], TABLE)
  add('a primitive value', [withValue({ schema: { type: 'string' }, payload: 'a' })], TABLE)
  add('a null key', [flat(one, { key: null })], TABLE)
  add('a primitive key', [flat(one, { key: '{"schema":{"type":"int32"},"payload":1}' })], TABLE)
  add('a key that differs from the value', [flat(one, { key: keyOf(person(7)) })])
  add('a key field that the value lacks', [flat(one, { key: json({ code: ['string', 'a'] }) })])
  add('only a key', [flat({ id: ['int32', 1] }), flat({ id: ['int32', 1] })])
  add('a header', [flat(one, { headers: { trace: 'a' } })])
  add('a header without a schema', [flat(one, { headers: { trace: '{"a":1,"b":"c"}' } })])
  const nested = structOf({ street: ['string', 'a'] })
  add('a nested struct', [flat(person(1, 'a', { address: [nested.schema, nested.payload] }))])
  add('a value that is too long', [...created(1), event('c', person(2, 'too long'))], TABLE)
  add('special characters', [flat(person(1, `'"\\ ? $1 é🦊`))])
  add('a zero byte', [flat(person(1, 'a\0b'))])
}

function tableCases(add: Add): void {
  const added = (more: Row) => [...created(1), event('c', person(2, 'b', more)), ...created(3)]
  add('an optional new field', added({ city: [OPTIONAL_TEXT, 'x'] }))
  add('a new field with a default', added({ age: [{ type: 'int32', default: 7 }, 8] }))
  add('a required new field', added({ age: ['int32', 8] }))
  add('a new field in mixed case', added({ homeTown: [OPTIONAL_TEXT, 'x'] }))
  add('a changed type', [...created(1), event('c', { id: ['int32', 2], name: ['int64', 5] })])
  for (const name of [
    'homeTown',
    'order',
    'user',
    'Home Town',
    'a.b',
    '1st',
    'größe',
    'a$b',
    'a?b',
  ]) {
    add(`the field name ${name}`, [flat(person(1, 'a', { [name]: ['int32', 1] }))])
  }
  add('a key in mixed case', [flat(person(1), { key: json({ userId: ['int32', 1] }) })])
  const renamed = propagated('int32', { name: 'source_name' })
  add('a propagated column name', [flat(person(1, 'a', { sanitized: [renamed, 1] }))])
  for (const topic of [`shop.public.${ID}`, `Shop_${ID}`, `shop-${ID}`, `Shop-${ID}`]) {
    add(`the topic ${topic}`, [event('c', person(1), { topic })])
  }
  add('a column in mixed case', created(1), `CREATE TABLE ${ID} (id int PRIMARY KEY, "Name" text)`)
  add('a table without a primary key', created(2), ...HEAP)
  add('a table in another schema', created(1), TABLE.replace(ID, `other_sink.${ID}`))
  const [first, second] = [{ topic: `${ID}_a` }, { topic: `${ID}_b` }]
  add('two tables', [event('c', person(1), first), event('c', person(2), second)])
  add(
    'a failure in the second table',
    [event('c', person(1), first), event('c', person(2, 'too long')), event('c', person(3), first)],
    TABLE,
  )
}

function valueCases(add: Add, kind: Kind): void {
  const column = (name: string, schema: FieldSchema, ...values: unknown[]) =>
    add(
      name,
      values.map((value, id) => flat({ id: ['int32', id], c: [schema, value] })),
    )
  const key = (name: string, schema: FieldSchema, ...values: unknown[]) => {
    const records = values.map((value) => flat({ id: [schema, value] }))
    add(`a key of ${name}`, [...records, { ...records[0]!, value: null }])
  }
  column('int8', 'int8', -128)
  column('extreme floats', 'double', -0, 1e21, 5e-324)
  column('null and a default', { type: 'int32', optional: true, default: 7 }, null)
  const varchar = propagated('string', { type: 'VARCHAR', length: '9' })
  for (const text of ["it's", "a''b", ':a ? {b}'])
    column(`the default ${text}`, { ...varchar, default: text }, 'a')
  for (const length of ['16383', '16384', '65536', '2147483647'])
    column(`VARCHAR(${length})`, propagated('string', { type: 'VARCHAR', length }), 'a')
  for (const length of ['60000', '65536', '16777216'])
    column(`VARBINARY(${length})`, propagated('bytes', { type: 'VARBINARY', length }), 'AQ==')
  for (const type of ['CHAR', 'NCHAR', 'NVARCHAR', 'VARCHAR2'])
    column(`${type} without a length`, propagated('string', { type }), 'a')
  column('NVARCHAR(5)', propagated('string', { type: 'NVARCHAR', length: '5' }), 'a')
  column('a Decimal', connect('bytes', 'Decimal', { parameters: { scale: '0' } }), 'AQ==')
  column('a negative scale', connect('bytes', 'Decimal', { parameters: { scale: '-2' } }), 'AQ==')
  column('NanoTime', debezium('int64', 'time.NanoTime', { default: 1500 }), 1499, 1500, 2500)
  column('NanoTimestamp', debezium('int64', 'time.NanoTimestamp'), 999_999_500, -1501)
  column('an old Timestamp', connect('int64', 'Timestamp'), -30_000_000_000_000)
  column('a Date before Christ', debezium('int32', 'time.Date'), -800_000)
  const zoned = debezium('string', 'time.ZonedTimestamp')
  column('nanoseconds with an offset', zoned, '2024-02-29T13:14:15.1234567+05:45')
  column('a timestamp without an offset', zoned, '2024-02-29T13:14:15')
  column('a time with an offset', debezium('string', 'time.ZonedTime'), '13:14:15.5+02:00')
  column('a map', { type: 'map', keys: OPTIONAL_TEXT, values: { type: 'string' } }, { a: 'b' })
  const mapOf = (values: object) => ({ type: 'map', keys: OPTIONAL_TEXT, values })
  column('a map of numbers', mapOf({ type: 'int32' }), { a: 1 })
  column('a map of floats', mapOf({ type: 'float' }), { a: 0.1 }, { a: 1 })
  const cents = connect('bytes', 'Decimal', { parameters: { scale: '2' } })
  column('a map of decimals', mapOf(cents), { a: 'AQ==' })
  column('a map of dates', mapOf(connect('int32', 'Date')), { a: 1 })
  column('an array of bytes', { type: 'array', items: { type: 'bytes' } }, ['gIE='])
  const list = { type: 'array', items: { type: 'int32' } }
  column('nested arrays', { type: 'array', items: list }, [[1]])
  key('text', 'string', 'a', 'b', 'B')
  key('CHAR(300)', propagated('string', { type: 'CHAR', length: '300' }), 'a', 'b')
  key('CHAR', propagated('string', { type: 'CHAR' }), 'a', 'b')
  key('bytes', 'bytes', 'AQ==', 'Ag==')
  key('UUID', debezium('string', 'data.Uuid'), ...['1', '2'].map((digit) => digit.repeat(32)))
  key('MicroTime', debezium('int64', 'time.MicroTime'), 1, 2)
  key('Timestamp', connect('int64', 'Timestamp'), 1, 2)
  key('float', 'float', 0.1, 0.5)
  key('citext', propagated('string', { type: 'CITEXT' }), 'b', 'a', 'A')
  const existing = (type: string, schema: FieldSchema, value: unknown) =>
    add(
      `${JSON.stringify([schema, value])} in a column of ${type}`,
      [flat({ id: ['int32', 1], c: [schema, value] })],
      `CREATE TABLE ${ID} (id int PRIMARY KEY, c ${type})`,
    )
  existing('int', 'string', '12')
  existing('int', OPTIONAL_TEXT, null)
  existing('int', 'boolean', true)
  existing('int', 'double', 2.5)
  existing('smallint', 'int64', 70_000)
  existing('boolean', 'int16', 1)
  existing('date', 'string', '2024-02-29')
  existing('date', debezium('int64', 'time.Timestamp'), 86_400_001)
  existing('timestamp', 'int64', 86_400_001)
  existing('json', 'string', '{"a": 1}')
  existing('text', 'int32', 5)
  existing('text', 'boolean', true)
  existing('text', 'float', 0.1)
  existing('text', debezium('int32', 'time.Date'), 1)
  existing('text', debezium('int64', 'time.MicroTimestamp'), 1_500_000)
  existing('time(6)', debezium('string', 'time.ZonedTime'), '13:14:15.5+02:00')
  existing('text', zoned, '2024-02-29T13:14:15+05:45')
  if (kind !== 'postgresql') return
  existing('mood', debezium('string', 'data.Enum'), 'ok')
  existing('uuid', 'string', '1'.repeat(32))
  existing('jsonb', debezium('string', 'data.Json'), '{"b":1, "a":2}')
  existing('bigint[]', list, [1])
  existing('timestamptz', debezium('int64', 'time.Timestamp'), 1)
}

function keyCases(group: Group): void {
  const basic = { 'schema.evolution': 'basic' }
  const evolving = [...created(1), event('c', person(2, 'b', { city: [OPTIONAL_TEXT, 'x'] }))]
  const none = group({ 'primary.key.mode': 'none' }, basic)
  none('envelopes', HISTORY)
  none('a duplicate key', created(3, 1), ...FILLED)
  const kafka = group({ 'primary.key.mode': 'kafka' }, basic)
  kafka('envelopes', HISTORY)
  kafka('a new field', evolving)
  const upsert = { ...basic, 'insert.mode': 'upsert' }
  group({ 'primary.key.mode': 'none' }, upsert)('an upsert', created(1))
  const headers = group({ 'primary.key.mode': 'record_header' }, upsert)
  headers(
    'two',
    [1, 2].map((id) => flat(person(id), { headers: { n: '1', s: 'a' } })),
  )
  headers('none', created(1))
  const byValue = { ...upsert, 'primary.key.mode': 'record_value' }
  group({ 'primary.key.fields': '' }, byValue)('all fields', created(1, 1, 2))
  for (const fields of ['name,id', 'name, id', 'name,other'])
    group({ 'primary.key.fields': fields }, byValue)('record_value', created(1, 2))
  group({ 'primary.key.fields': 'name' })('a delete', [event('d', person(1))], ...FILLED)
  const update = group({ 'insert.mode': 'update' })
  update('envelopes', HISTORY, ...FILLED)
  update('a number for text', [flat({ id: ['int64', 1], name: ['int32', 5] })], ...FILLED)
  update(
    'keys that are equal in the database',
    ['a', 'a '].map((id, index) => flat({ id: ['string', id], name: ['string', `v${index}`] })),
    `CREATE TABLE ${ID} (id char(3) PRIMARY KEY, name text)`,
    `INSERT INTO ${ID} VALUES ('a', 'old')`,
  )
  update('only a key', [flat({ id: ['int32', 1] })], ...FILLED)
  group({ 'insert.mode': 'update' }, {})('no key', created(1, 2), ...HEAP)
  group({ 'insert.mode': 'insert' })('deletes', HISTORY, ...HEAP)
  group({ 'insert.mode': 'upsert' }, {})('no key mode', created(1), TABLE)
  group({ 'delete.enabled': 'true' }, {})('no key mode', [tombstone(1)], ...FILLED)
  group({ 'primary.key.mode': 'kafka' })('with deletes', created(1))
}

function settingCases(group: Group, kind: Kind): void {
  const wide = [event('c', person(1, 'a', { age: ['int32', 8], city: [OPTIONAL_TEXT, 'x'] }))]
  group({ 'delete.enabled': 'false' })('envelopes', HISTORY)
  const truncating = group({ 'truncate.enabled': 'true' })
  truncating('between inserts', [...created(1), truncate, ...created(2)])
  truncating('before the table exists', [truncate])
  const fixed = group({ 'schema.evolution': 'none' })
  fixed('no table', created(1))
  fixed('a table', HISTORY, TABLE)
  fixed('no column', wide, TABLE)
  const quoted = group({ 'quote.identifiers': 'true' })
  const mixed = (more: Row) => flat(person(1, 'a', more), { topic: `Shop.${ID}` })
  quoted('names', [
    mixed({ order: ['int32', 1] }),
    mixed({ homeTown: [OPTIONAL_TEXT, 'x'] }),
    mixed({}),
  ])
  for (const format of [
    'other_sink.${topic}',
    'x_${topic}_${source.table}',
    '${topic}${source.lsn}',
  ])
    group({ 'collection.name.format': format })('envelopes', [...created(1, 2), tombstone(1)])
  group({ 'table.name.format': 'old_${topic}' })('the older name', created(1))
  group({ 'table.name.format': 'old_${topic}', 'collection.name.format': 'new_${topic}' })(
    'both',
    created(1),
  )
  const passthrough = 'io.debezium.sink.naming.PassthroughCollectionNamingStrategy'
  group({ 'collection.naming.strategy': passthrough })('a dot', [
    flat(person(1), { topic: `other_sink.${ID}` }),
  ])
  group({ 'field.include.list': `id, ${ID}:age,other:city` })('some fields', wide)
  group({ 'field.include.list': 'name' })('without the key', wide)
  group({ 'field.exclude.list': 'name,ci.*' })('some fields', wide)
  group({ 'field.exclude.list': 'name', 'field.include.list': 'id' })('both', wide)
  const long = event('c', person(4, 'too long'))
  group({ 'batch.size': '2' })('a failure', [...created(1, 2, 3), long], TABLE)
  const reduced = group({ 'use.reduction.buffer': 'true' })
  reduced('envelopes', HISTORY)
  reduced('a replaced bad value', [long, ...created(4)], TABLE)
  // 128 and 129, whose bytes are not valid UTF-8.
  const numerics = ['AIA=', 'AIE='].map((bytes) => {
    const name = 'io.debezium.data.VariableScaleDecimal'
    const { schema, payload } = structOf({ scale: ['int32', 0], value: ['bytes', bytes] }, { name })
    return flat({ id: [schema, payload] })
  })
  reduced('keys that are structs', numerics)
  group({ 'use.reduction.buffer': 'true', 'insert.mode': 'insert' })('envelopes', HISTORY, ...HEAP)
  // 02:30 on 31 March 2024 does not exist in Berlin.
  const times = flat({
    id: ['int32', 1],
    skipped: [debezium('int64', 'time.Timestamp'), 1_711_852_200_000],
    plain: [connect('int64', 'Timestamp'), 1_711_800_000_000],
    zoned: [debezium('string', 'time.ZonedTimestamp'), '2024-06-01T10:00:00Z'],
    clock: [connect('int32', 'Time', { default: 1000 }), 3_600_000],
  })
  group({ 'use.time.zone': 'Europe/Berlin' })('times', [times])
  group({ 'database.time_zone': 'Nowhere' })('times', [times])
  if (kind !== 'postgresql') {
    group({ 'connection.url': '?connectionTimeZone=Asia/Seoul' })('times', [times])
    const current = group({ 'connection.url': '?nullDatabaseMeansCurrent=true' })
    current('a table in another schema', created(1), TABLE.replace(ID, `other_sink.${ID}`))
    return
  }
  group({ 'connection.url': '?currentSchema=other_sink' })('envelopes', created(1))
  const untyped = group({ 'connection.url': '?stringtype=unspecified' })
  untyped('an enum', [flat(person(1, 'ok'))], TABLE.replace('varchar(5)', 'mood'))
  // These stand in for PostGIS, and record their arguments.
  const wkb = 'AQEAACDmEAAAAAAAAAAA8D8AAAAAAAAAQA=='
  const shape = structOf({ wkb: ['bytes', wkb], srid: ['int32', 4326] }, { optional: true })
  const geometry = { ...shape.schema, name: 'io.debezium.data.geometry.Geometry' }
  group({ 'dialect.postgres.postgis.schema': 'other_sink' })(
    'a geometry',
    [shape.payload, null].map((value, id) => flat({ id: ['int32', id], c: [geometry, value] })),
    'CREATE DOMAIN other_sink.geometry AS text',
    `CREATE FUNCTION other_sink.st_geomfromwkb(bytea, int) RETURNS text RETURN $1::text || ';' || $2`,
  )
}
