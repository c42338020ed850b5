// Schemaless data is written as Confluent's `Anything` record, which has an optional field per type.
import {
  FLOAT32_SCHEMA,
  FLOAT64_SCHEMA,
  getFloatHint,
  isList,
  isMap,
  javaClassOf,
  setFloatHint,
  type Schema,
  type SchemaAndValue,
  type Value,
} from '../../../connect/api/index.ts'
import {
  mismatch,
  readItems,
  ValueError,
  type BinaryReader,
  type BinaryWriter,
} from '../../../platform/registry/formats/avro/index.ts'
import { MAX_VALUE_DEPTH } from '../../../platform/registry/formats/schema-format.ts'
import { isInt64 } from '../../../src/base/int64.ts'
import { NAMESPACE } from './conventions.ts'

const SCALARS = ['boolean', 'bytes', 'double', 'float', 'int', 'long', 'string'] as const
const FIELDS = [...SCALARS, 'array', 'map'] as const
const IS_PRESENT = [false, true]

const ENTRY = {
  type: 'record',
  name: 'MapEntry',
  fields: ['key', 'value'].map((name) => ({ name, type: 'Anything' })),
}
const COLLECTIONS = {
  array: { type: 'array', items: 'Anything' },
  map: { type: 'array', items: ENTRY },
}

/** In canonical form. */
export const ANYTHING_TEXT = JSON.stringify({
  type: 'record',
  name: 'Anything',
  namespace: NAMESPACE,
  fields: FIELDS.map((name) => ({
    name,
    type: ['null', name === 'array' || name === 'map' ? COLLECTIONS[name] : name],
    default: null,
  })),
})

/** `hint` is the float schema of a number that is known to be a float. */
export function writeAnything(
  writer: BinaryWriter,
  value: Value,
  hint: Schema | null = null,
  depth = 0,
): void {
  if (depth > MAX_VALUE_DEPTH) {
    throw new ValueError(`the value is cyclic or nested more than ${MAX_VALUE_DEPTH} deep`)
  }
  const present = value === null ? null : fieldFor(value, hint)
  for (const field of FIELDS) {
    writer.long(field === present ? 1 : 0)
    if (field !== present) continue
    if (isList(value)) {
      writer.block(value.length)
      for (const [index, item] of value.entries()) {
        writeAnything(writer, item, getFloatHint(value, index), depth + 1)
      }
      writer.long(0)
    } else if (isMap(value)) {
      writer.block(value.size)
      for (const [key, item] of value) {
        writeAnything(writer, key, null, depth + 1)
        writeAnything(writer, item, getFloatHint(value, key), depth + 1)
      }
      writer.long(0)
    } else if (field !== 'array' && field !== 'map') writer[field](value as never)
  }
}

function fieldFor(
  value: NonNullable<Value>,
  hint: Schema | null,
): Exclude<(typeof FIELDS)[number], 'int'> {
  if (typeof value === 'string') return 'string'
  if (typeof value === 'boolean') return 'boolean'
  if (typeof value === 'number') {
    if (hint?.type === 'FLOAT32') return 'float'
    return hint === null && Number.isSafeInteger(value) ? 'long' : 'double'
  }
  if (typeof value === 'bigint') {
    if (isInt64(value)) return 'long'
    throw mismatch('an integer in the int64 range', value)
  }
  if (Buffer.isBuffer(value)) return 'bytes'
  if (isList(value)) return 'array'
  if (isMap(value)) return 'map'
  throw new ValueError(`a ${javaClassOf(value, null)} cannot be written without a schema`)
}

export function readSchemaless(reader: BinaryReader): SchemaAndValue {
  const { value, hint } = readAnything(reader)
  const data = { schema: null, value }
  if (hint !== null) setFloatHint(data, 'value', hint)
  return data
}

interface Hinted {
  readonly value: Value
  readonly hint: Schema | null
}

/** If several fields are set, the first one wins, as in Confluent's converter. */
function readAnything(reader: BinaryReader): Hinted {
  let value: Value = null
  let hint: Schema | null = null
  for (const field of FIELDS) {
    if (!reader.choice(IS_PRESENT)) continue
    const found =
      field === 'array' ? readList(reader) : field === 'map' ? readMap(reader) : reader[field]()
    if (value !== null) continue
    value = found
    if (field === 'float') hint = FLOAT32_SCHEMA
    if (field === 'double') hint = FLOAT64_SCHEMA
  }
  return { value, hint }
}

function readList(reader: BinaryReader): Value {
  const items = readItems(reader, readAnything)
  const list = items.map(({ value }) => value)
  for (const [index, { hint }] of items.entries()) {
    if (hint !== null) setFloatHint(list, index, hint)
  }
  return list
}

function readMap(reader: BinaryReader): Value {
  const map = new Map<Value, Value>()
  readItems(reader, () => {
    const key = readAnything(reader).value
    const { value, hint } = readAnything(reader)
    map.set(key, value)
    if (hint !== null) setFloatHint(map, key, hint)
  })
  return map
}
