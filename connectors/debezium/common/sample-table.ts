// Derives a table with one row from the sample record of a preview.
import {
  DataError,
  DATE_NAME,
  Decimal,
  DECIMAL_NAME,
  Instant,
  isStruct,
  sameValue,
  TIME_NAME,
  TIMESTAMP_NAME,
  type Assume,
  type PreviewSample,
  type Schema,
  type SchemaAndValue,
  type Struct,
  type Value,
} from '../../../connect/api/index.ts'
import { JsonWriter } from '../../../connect/converters/index.ts'
import { integerOfBytes } from '../../../src/base/numbers.ts'
import type { TableDefinition } from './captured-table.ts'
import type { PreviewTableName } from './preview-inputs.ts'
import type { ColumnType } from './semantic-types.ts'
import { dateTimeOf, isoDate, isoTime } from './temporal-types.ts'

/** `other` is a type that no setting changes, such as a UUID. It keeps the sample's schema and value. */
export type SampleKind =
  | 'boolean'
  | 'int8'
  | 'int16'
  | 'int32'
  | 'int64'
  | 'float32'
  | 'float64'
  | 'string'
  | 'bytes'
  | 'array'
  | 'json'
  | 'decimal'
  | 'date'
  | 'time'
  | 'timestamp'
  | 'other'

export interface SampleType {
  readonly kind: SampleKind
  /** The digits of a decimal with a fixed scale. */
  readonly precision?: number
  /** The fractional digits of a decimal, a time or a timestamp. */
  readonly scale?: number
}

export interface SampleColumn {
  readonly name: string
  readonly schema: Schema
  readonly value: Value
}

export interface SampleTable extends PreviewTableName {
  readonly columns: readonly SampleColumn[]
  readonly primaryKey: readonly string[]
}

const DEFAULT_PRECISION = 38
const MICROS_PER_DAY = 86_400_000_000n
const JSON_WRITER = new JsonWriter({ hasNumericDecimals: true, replacesNull: false })
const NAMED_TYPES = new Map<string | null, SampleType>([
  [DATE_NAME, { kind: 'date' }],
  [TIME_NAME, { kind: 'time', scale: 3 }],
  [TIMESTAMP_NAME, { kind: 'timestamp', scale: 3 }],
  ['io.debezium.time.Date', { kind: 'date' }],
  ['io.debezium.time.Time', { kind: 'time', scale: 3 }],
  ['io.debezium.time.MicroTime', { kind: 'time', scale: 6 }],
  ['io.debezium.time.NanoTime', { kind: 'time', scale: 6 }],
  ['io.debezium.time.Timestamp', { kind: 'timestamp', scale: 3 }],
  ['io.debezium.time.MicroTimestamp', { kind: 'timestamp', scale: 6 }],
  ['io.debezium.time.NanoTimestamp', { kind: 'timestamp', scale: 6 }],
  ['io.debezium.data.Json', { kind: 'json' }],
  ['io.debezium.data.VariableScaleDecimal', { kind: 'decimal' }],
])

/** The fields of the key are the primary key. Throws `DataError` if the sample is not a row. */
export function tableFromSample(
  table: PreviewTableName,
  { key, value: { value }, assume }: PreviewSample,
): SampleTable {
  const fields = isStruct(value) ? columnsOf(value) : []
  const keys = keyColumnsOf(table, key, fields)
  if ((value !== null && !isStruct(value)) || fields.length + keys.length === 0) {
    throw new DataError('The sample for a Debezium source must be a row, such as {"id": 1}')
  }

  const primaryKey = keys.map(({ name }) => name)
  const missing = keys.filter(({ name }) => !fields.some((field) => field.name === name))
  const columns = [...missing, ...fields].map((column) =>
    primaryKey.includes(column.name)
      ? { ...column, schema: column.schema.with({ optional: false }) }
      : column,
  )
  if (assume !== undefined) reportGuesses(assume, key.value, keys, fields)
  return { ...table, columns, primaryKey }
}

function reportGuesses(
  assume: Assume,
  key: Value,
  keys: readonly SampleColumn[],
  fields: readonly SampleColumn[],
): void {
  if (keys.length === 0) assume('the table has no primary key')

  for (const { name, value } of keys) {
    const field = fields.find((each) => each.name === name)
    const given = isStruct(key) ? value : key
    const fact = `the primary key has the column ${name}`

    if (field === undefined) {
      assume(`${fact}, with the key's value`, `the sample's value has no field ${name}`)
    } else if (given !== null && !sameValue(given, field.value)) {
      assume(`${fact}, with the field's value`, `the sample's key differs from its field ${name}`)
    } else if (key === null && name.toLowerCase() !== 'id') {
      assume(fact, 'the sample has no key')
    } else if (!isStruct(key)) assume(fact)
  }

  for (const { name, schema } of fields) {
    const { kind, precision } = sampleTypeOf(schema)
    if (kind === 'json' && schema.type !== 'STRING') assume(`${name} is a JSON column`)
    if (kind === 'array') assume(`${name} is an array column, or JSON outside PostgreSQL`)
    if (precision !== undefined && schema.parameters?.['connect.decimal.precision'] === undefined)
      assume(`${name} has the precision ${precision}`)
  }
}

function columnsOf(row: Struct): SampleColumn[] {
  return row.schema.fields.map(({ name, schema }) => ({
    name,
    schema,
    value: row.getWithoutDefault(name),
  }))
}

function keyColumnsOf(
  table: PreviewTableName,
  { schema, value }: SchemaAndValue,
  fields: readonly SampleColumn[],
): readonly SampleColumn[] {
  if (isStruct(value)) return columnsOf(value)

  const isId = ({ name }: SampleColumn): boolean => name.toLowerCase() === 'id'
  const candidates = fields.filter(
    (field) => field.value !== null && (value === null || sameValue(field.value, value)),
  )
  const ids = candidates.filter(({ name }) => /_id$|I[dD]$/.test(name))
  const column =
    candidates.find(isId) ??
    ids.find(({ name }) => table.name.startsWith(name.slice(0, -3))) ??
    ids[0] ??
    candidates[0] ??
    fields.find(isId)
  if (column !== undefined) return [column]
  return schema === null || value === null ? [] : [{ name: 'id', schema, value }]
}

export function sampleTypeOf(schema: Schema): SampleType {
  const { name, type, parameters } = schema
  if (name === DECIMAL_NAME) {
    const precision = Number(parameters?.['connect.decimal.precision'] ?? DEFAULT_PRECISION)
    return { kind: 'decimal', precision, scale: Number(parameters?.['scale'] ?? 0) }
  }

  const named = NAMED_TYPES.get(name)
  if (named !== undefined) return named
  if (name?.startsWith('io.debezium.') === true) return { kind: 'other' }
  if (type === 'STRUCT' || type === 'MAP') return { kind: 'json' }
  if (type !== 'ARRAY') return { kind: type.toLowerCase() as Lowercase<typeof type> }

  const item = sampleTypeOf(schema.valueSchema).kind
  if (item === 'other') return { kind: 'other' }
  return { kind: item === 'json' || item === 'array' ? 'json' : 'array' }
}

/** The text in which SQL databases return a value. Bytes are in hexadecimal, and an array is JSON. */
export function sampleText(schema: Schema, value: NonNullable<Value>): string {
  const { kind } = sampleTypeOf(schema)
  if (typeof value === 'string') return value
  if (kind === 'date' || kind === 'time' || kind === 'timestamp') {
    const total = microsOf(schema, value)
    const { days, micros } = dateTimeOf(
      Number(total / MICROS_PER_DAY),
      Number(total % MICROS_PER_DAY),
    )
    if (kind === 'timestamp') return `${isoDate(days)} ${isoTime(micros)}`
    return kind === 'date' ? isoDate(days) : isoTime(micros)
  }

  if (kind === 'decimal' && isStruct(value)) {
    return new Decimal(
      integerOfBytes(value.get('value') as Buffer),
      Number(value.get('scale')),
    ).toString()
  }
  if (typeof value === 'boolean') return value ? '1' : '0'
  if (typeof value !== 'object' || value instanceof Decimal) return value.toString()
  return Buffer.isBuffer(value) ? value.toString('hex') : JSON_WRITER.value(schema, value)
}

function microsOf(schema: Schema, value: Value): bigint {
  if (value instanceof Instant) return BigInt(value.epochMs) * 1000n

  const count = BigInt(value as number | bigint)
  const { kind, scale } = sampleTypeOf(schema)
  if (kind === 'date') return count * MICROS_PER_DAY
  if (schema.name?.includes('Nano') === true) return count / 1000n
  return scale === 3 ? count * 1000n : count
}

/** A column type that yields the sample's own schema and value. */
export function unchangedType<Raw>({ schema, value }: SampleColumn): ColumnType<Raw> {
  return {
    schema: schema.with({ optional: false, defaultValue: null }),
    convert: () => value,
    zero: schema.type === 'STRING' ? '' : value,
  }
}

/** Gives the columns of the kind `other` their types. */
export function withOtherTypes<Definition extends TableDefinition<never>>(
  definition: Definition,
  table: SampleTable,
): Definition {
  const columns = definition.columns.map((column, index) => {
    const sample = table.columns[index] as SampleColumn
    if (sampleTypeOf(sample.schema).kind !== 'other') return column
    return { ...column, type: unchangedType(sample), defaultValue: sample.schema.defaultValue }
  })
  return { ...definition, columns }
}
