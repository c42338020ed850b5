// Defaults, names and keys that Confluent's sink puts into its SQL without escaping or casting them.
import { ID, type SinkCase } from '../../debezium-jdbc/sink-runs.ts'
import { array, decimal, logical } from './type-samples.ts'

const UUID = 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'
const INT = { type: 'int32' }
const STRING = { type: 'string' }
const DEFAULTS: readonly (readonly [schema: object, value: unknown])[] = [
  [STRING, "it's"],
  [STRING, 'a\\b?'],
  [{ type: 'bytes' }, 'AP8='],
  [{ type: 'float' }, 19.99],
  [{ type: 'int64' }, 5],
  [{ type: 'boolean' }, true],
  [{ type: 'boolean', name: 'flag' }, true],
  [decimal(2), 'AMg='],
  [decimal(-3), 'Ag=='],
  [logical('int32', 'Date'), 1],
  [logical('int32', 'Time'), 1500],
  [logical('int64', 'Timestamp'), 1500],
  [array('int32'), []],
  [array('string'), ["it's"]],
]

function struct(field: string, schema: object, value: unknown): string {
  const fields = [{ field, optional: true, ...schema }]
  return JSON.stringify({ schema: { type: 'struct', fields }, payload: { [field]: value } })
}

export function definitionSamples(isPostgres: boolean, base: SinkCase['settings']): SinkCase[] {
  const cases: SinkCase[] = []
  const add = (name: string, record: object, own = {}, ...setup: string[]) => {
    const settings = { ...base, 'auto.create': 'true', 'auto.evolve': 'true', ...own }
    const batches = [[{ topic: ID, key: null, value: struct('c', INT, 1), ...record }]]
    cases.push({ name, settings, setup, batches })
  }

  for (const [schema, value] of DEFAULTS) {
    const field = { ...schema, default: value }
    add(JSON.stringify(field), { value: struct('c', field, null) })
  }
  for (const name of ['a'.repeat(70), 'é'.repeat(40), 'a"b', 'a`b', 'a b?']) {
    add(`the field ${name}`, { value: struct(name, INT, 1) })
  }
  for (const topic of [ID + 'a'.repeat(70), ID + 'é'.repeat(30), `other_sink.${ID}`]) {
    add(`the topic ${topic}`, { topic })
  }
  add(
    'a default for an epoch field',
    { value: struct('c', { type: 'int64', default: 5 }, 1) },
    { 'timestamp.fields.list': 'c' },
  )
  if (!isPostgres) return cases

  for (const parameters of ['', '?stringtype=unspecified']) {
    const settings = {
      'pk.mode': 'record_key',
      'insert.mode': 'update',
      'delete.enabled': 'true',
      'connection.url': parameters,
    }
    for (const [type, id] of Object.entries({ uuid: UUID, jsonb: '1', int: '1', 'char(3)': 'a' })) {
      const table = `CREATE TABLE ${ID} AS SELECT '${id}'::${type} AS id, 0 AS c`
      const key = struct('id', STRING, id)
      add(`an update by ${type}${parameters}`, { key }, settings, table)
      add(`a delete by ${type}${parameters}`, { key, value: null }, settings, table)
    }
  }
  add(
    'an unquoted field for a uuid column',
    { value: struct('C', STRING, UUID) },
    { 'quote.sql.identifiers': 'never' },
    `CREATE TABLE ${ID} (c uuid)`,
  )
  add(
    'a new column in a partitioned table',
    {},
    { 'table.types': 'PARTITIONED TABLE' },
    `CREATE TABLE ${ID} (id int) PARTITION BY LIST (id)`,
    `CREATE TABLE ${ID}_all PARTITION OF ${ID} DEFAULT`,
  )
  return cases
}
