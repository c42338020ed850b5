// Converts the key and the value of a record to BSON.
import {
  DataError,
  Decimal,
  exactMsOf,
  getNumberHint,
  Instant,
  isList,
  isMap,
  rejectDifference,
  Struct,
  type PluginContext,
  type Schema,
  type SinkRecord,
  type Value,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { namesInHashOrder } from '../../../src/base/java-hash-map.ts'
import {
  bsonBinary,
  bsonDate,
  bsonInt32,
  decodeDocument,
  isDocument,
  type BsonDocument,
  type BsonValue,
} from '../../databases/bson/bson-values.ts'
import { encodeDecimal128 } from '../../databases/bson/decimal128.ts'
import { parseBsonDocument } from '../../databases/bson/json-parser.ts'
import { BSON_TYPE, RawValue } from '../../databases/bson/raw-bson.ts'
import type { RecordPart } from './topic-settings.ts'

const STRUCT_IN_MAP =
  'A key or value that is a map may contain structs here. The MongoDB Kafka connector cannot convert them.'

/** A part is converted on first use, so a key that nothing reads need not be a document. */
export class RecordDocuments {
  readonly record: SinkRecord
  readonly #context: PluginContext
  readonly #converted: Partial<Record<RecordPart, BsonDocument>> = {}

  constructor(record: SinkRecord, context: PluginContext) {
    this.record = record
    this.#context = context
  }

  /** Returns null for a null key or value. Callers edit the document in place. */
  find(part: RecordPart): BsonDocument | null {
    const data = this.record[part]
    if (data === null) return null
    try {
      return (this.#converted[part] ??= toDocument(
        this.record[`${part}Schema`],
        data,
        this.#context,
      ))
    } catch (cause) {
      const message = `Could not convert the ${part} into a BSON document: ${messageOf(cause)}`
      throw new DataError(message, { cause })
    }
  }

  get(part: RecordPart): BsonDocument {
    const document = this.find(part)
    if (document === null) throw new DataError(`The record has no ${part}`)
    return document
  }
}

function toDocument(schema: Schema | null, data: Value, context: PluginContext): BsonDocument {
  if (typeof data === 'string') return parseBsonDocument(data)
  if (Buffer.isBuffer(data)) return decodeDocument(data)
  if (isMap(data) && containsStruct(data)) rejectDifference(context, STRUCT_IN_MAP)

  const value = toBson(schema, data, false)
  if (isDocument(value)) return value
  throw new DataError('Expected a struct, a map, JSON text or BSON bytes')
}

function containsStruct(value: Value): boolean {
  if (!isMap(value) && !isList(value)) return value instanceof Struct
  for (const item of value.values()) if (containsStruct(item)) return true
  return false
}

function toBson(schema: Schema | null, value: Value, isInStruct: boolean): BsonValue {
  if (typeof value === 'number') return toNumber(schema, value)
  if (value === null || typeof value !== 'object') return value
  if (Buffer.isBuffer(value)) return bsonBinary(value)
  if (value instanceof Instant) return bsonDate(exactMsOf(value))
  if (value instanceof Decimal) return new RawValue(BSON_TYPE.decimal128, encodeDecimal128(value))
  if (value instanceof Struct) {
    const { fields } = value.schema
    return new Map(
      fields.map((field) => [field.name, toBson(field.schema, value.get(field.name), true)]),
    )
  }
  const itemOf = (item: Value, slot: Value): BsonValue =>
    toBson(schema?.valueSchema ?? getNumberHint(value, slot), item, isInStruct)
  if (isList(value)) return value.map(itemOf)
  const names = isMap(value) ? [...value.keys()] : []
  if (!names.every((name) => typeof name === 'string'))
    throw new DataError('The keys of a map must be strings')

  // As in Java, the default replaces a null in a struct's map, but not in its array.
  const fallback = (isInStruct ? schema?.valueSchema.defaultValue : null) ?? null
  // Java's converters return a HashMap. Its order matters, because MongoDB compares IDs by it.
  return new Map(
    namesInHashOrder(names).map((name) => [name, itemOf(value.get(name) ?? fallback, name)]),
  )
}

/** An integer without a schema is an int64, as JsonConverter reads it. */
function toNumber(schema: Schema | null, value: number): BsonValue {
  const type = schema?.type ?? (Number.isSafeInteger(value) ? 'INT64' : 'FLOAT64')
  if (type === 'FLOAT32' || type === 'FLOAT64') return value
  return type === 'INT64' ? BigInt(value) : bsonInt32(value)
}

/** Finds a field by its name, or else by a dotted path. */
export function lookUpField(document: BsonDocument, path: string): BsonValue | undefined {
  const dot = path.indexOf('.')
  if (dot === -1 || document.has(path)) return document.get(path)
  const parent = document.get(path.slice(0, dot))
  return isDocument(parent) ? lookUpField(parent, path.slice(dot + 1)) : undefined
}
