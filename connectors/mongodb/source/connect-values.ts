// Converts BSON to Connect data of a given schema, for output.format.*=schema.
import {
  DataError,
  DECIMAL_NAME,
  Instant,
  narrowInteger,
  structOf,
  TIMESTAMP_NAME,
  type Decimal,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import { plainInteger } from '../../../src/base/numbers.ts'
import { decimal128Text, decodeDecimal128 } from '../../databases/bson/decimal128.ts'
import { valueJson, type JsonMode } from '../../databases/bson/extended-json.ts'
import {
  BSON_TYPE,
  dataOf,
  rawFields,
  textOf,
  typeNameOf,
  type RawValue,
} from '../../databases/bson/raw-bson.ts'

/** Any value fits a string, as JSON in `mode`. Throws `DataError` for other mismatches. */
export function toConnectValue(schema: Schema, value: RawValue, mode: JsonMode): Value {
  if (value.type === BSON_TYPE.null && schema.isOptional) return null
  const converted = convert(schema, value, mode)
  if (converted !== null) return converted
  throw new DataError(
    `Schema type of ${schema.type.toLowerCase()} but value was of type: ${typeNameOf(value.type)}`,
  )
}

/** Throws `DataError` for the values that Java's BigDecimal cannot hold. */
export function decimalOf({ bytes }: RawValue): Decimal {
  const decimal = decodeDecimal128(bytes)
  if (decimal !== null && (decimal.unscaled !== 0n || bytes.readInt8(15) >= 0)) return decimal
  throw new DataError(`The Decimal128 ${decimal128Text(bytes)} has no equivalent in Connect`)
}

/** Returns null if the value has the wrong type. */
function convert(schema: Schema, value: RawValue, mode: JsonMode): Value {
  const { type, bytes } = value
  switch (schema.type) {
    case 'STRING':
      return type === BSON_TYPE.string ? textOf(value) : unquote(valueJson(value, mode))
    case 'BOOLEAN':
      return type === BSON_TYPE.boolean ? bytes[0] !== 0 : null
    case 'BYTES':
      return schema.name === DECIMAL_NAME ? decimalOf(value) : toBytes(value)
    case 'STRUCT':
      return type === BSON_TYPE.document ? toStruct(schema, rawFields(bytes), mode) : null
    case 'ARRAY':
    case 'MAP': {
      if (type !== (schema.type === 'MAP' ? BSON_TYPE.document : BSON_TYPE.array)) return null
      const items = new Map<string, Value>()
      for (const [name, item] of rawFields(bytes))
        items.set(name, toConnectValue(schema.valueSchema, item, mode))
      return schema.type === 'MAP' ? items : [...items.values()]
    }
    default:
      return toNumber(schema, value)
  }
}

function unquote(json: string): string {
  return json.startsWith('"') ? json.slice(1, -1) : json
}

/** Copies the bytes, so that a record does not keep the whole response in memory. */
function toBytes(value: RawValue): Buffer | null {
  if (value.type === BSON_TYPE.string) return Buffer.from(textOf(value))
  if (value.type === BSON_TYPE.binary) return Buffer.from(dataOf(value))
  return value.type === BSON_TYPE.document ? Buffer.from(value.bytes) : null
}

function toNumber(schema: Schema, value: RawValue): Value {
  const number = numberOf(value)
  if (number === null) return null
  if (schema.name === TIMESTAMP_NAME) return new Instant(number)
  if (schema.type === 'FLOAT64') return Number(number)
  if (schema.type === 'FLOAT32') return Math.fround(Number(number))
  if (value.type === BSON_TYPE.int32) return number
  const long = narrowInteger(number, value.type === BSON_TYPE.double, 64)
  return schema.type === 'INT64' ? long : narrowInteger(long, false, 32)
}

function numberOf({ type, bytes }: RawValue): number | bigint | null {
  if (type === BSON_TYPE.int32) return bytes.readInt32LE()
  if (type === BSON_TYPE.double) return bytes.readDoubleLE()
  if (type === BSON_TYPE.timestamp) return bytes.readInt32LE(4) * 1000
  const isInt64 = type === BSON_TYPE.int64 || type === BSON_TYPE.dateTime
  return isInt64 ? plainInteger(bytes.readBigInt64LE()) : null
}

function toStruct(schema: Schema, fields: ReadonlyMap<string, RawValue>, mode: JsonMode): Value {
  const values = schema.fields.map(({ name, schema: fieldSchema }) => {
    const value = lookUp(fields, name)
    if (value !== undefined) return toConnectValue(fieldSchema, value, mode)
    if (fieldSchema.isOptional || fieldSchema.defaultValue !== null) return fieldSchema.defaultValue
    throw new DataError(`Missing field '${name}'`)
  })
  return structOf(schema, values)
}

/** A name that the document lacks is tried as a dotted path. */
function lookUp(fields: ReadonlyMap<string, RawValue>, path: string): RawValue | undefined {
  const dot = path.indexOf('.')
  if (dot === -1 || fields.has(path)) return fields.get(path)
  const parent = fields.get(path.slice(0, dot))
  if (parent?.type !== BSON_TYPE.document) return undefined
  return lookUp(rawFields(parent.bytes), path.slice(dot + 1))
}
