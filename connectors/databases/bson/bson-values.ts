// Editable BSON that keeps every type and the order of fields, and needs no driver.
import { DataError } from '../../../connect/api/index.ts'
import {
  BSON_TYPE,
  MAX_BSON_DEPTH,
  OLD_BINARY_SUBTYPE,
  rawFields,
  RawValue,
  textOf,
} from './raw-bson.ts'

/** A `number` is a double and a `bigint` an int64. Other scalars, such as int32, stay encoded. */
export type BsonValue =
  | null
  | boolean
  | string
  | number
  | bigint
  | RawValue
  | BsonValue[]
  | BsonDocument
export type BsonDocument = Map<string, BsonValue>

export const UUID_SUBTYPE = 4
const NO_BYTES = Buffer.alloc(0)

export function isDocument(value: BsonValue | undefined): value is BsonDocument {
  return value instanceof Map
}

export function documentOf(name: string, value: BsonValue): BsonDocument {
  return new Map([[name, value]])
}

export function bsonInt32(value: number): RawValue {
  const bytes = Buffer.allocUnsafe(4)
  bytes.writeInt32LE(value)
  return new RawValue(BSON_TYPE.int32, bytes)
}

export function bsonDate(epochMs: number | bigint): RawValue {
  return new RawValue(BSON_TYPE.dateTime, int64Bytes(BigInt(epochMs)))
}

export function bsonTimestamp(seconds: number, increment: number): RawValue {
  const bytes = Buffer.allocUnsafe(8)
  bytes.writeUInt32LE(increment >>> 0, 0)
  bytes.writeUInt32LE(seconds >>> 0, 4)
  return new RawValue(BSON_TYPE.timestamp, bytes)
}

export function bsonBinary(data: Buffer, subtype = 0): RawValue {
  const body = subtype === OLD_BINARY_SUBTYPE ? [bsonInt32(data.length).bytes, data] : [data]
  const bytes = Buffer.concat([Buffer.of(0, 0, 0, 0, subtype), ...body])
  bytes.writeInt32LE(bytes.length - 5)
  return new RawValue(BSON_TYPE.binary, bytes)
}

/** The value of an int32, an int64 or a double; null for other types. */
export function numberOf(value: BsonValue | undefined): number | bigint | null {
  if (typeof value === 'number' || typeof value === 'bigint') return value
  return value instanceof RawValue && value.type === BSON_TYPE.int32
    ? value.bytes.readInt32LE()
    : null
}

/** Throws if the bytes are not one BSON document. The result shares memory with them. */
export function decodeDocument(bytes: Buffer, depth = 1): BsonDocument {
  if (depth > MAX_BSON_DEPTH)
    throw new DataError(`A document is nested deeper than ${MAX_BSON_DEPTH} levels`)
  const document: BsonDocument = new Map()
  for (const [name, raw] of rawFields(bytes)) document.set(name, decodeValue(raw, depth))
  return document
}

export function decodeValue(raw: RawValue, depth = 0): BsonValue {
  switch (raw.type) {
    case BSON_TYPE.null:
      return null
    case BSON_TYPE.boolean:
      return raw.bytes[0] !== 0
    case BSON_TYPE.string:
      return textOf(raw)
    case BSON_TYPE.double:
      return raw.bytes.readDoubleLE()
    case BSON_TYPE.int64:
      return raw.bytes.readBigInt64LE()
    case BSON_TYPE.document:
      return decodeDocument(raw.bytes, depth + 1)
    case BSON_TYPE.array:
      return [...decodeDocument(raw.bytes, depth + 1).values()]
    default:
      return raw
  }
}

export function encodeDocument(fields: Iterable<readonly [string | number, BsonValue]>): Buffer {
  const parts: Buffer[] = [Buffer.alloc(4)]
  for (const [name, value] of fields) {
    const { type, bytes } = encodeValue(value)
    parts.push(Buffer.of(type), nameBytes(String(name)), bytes)
  }
  const document = Buffer.concat([...parts, Buffer.of(0)])
  document.writeInt32LE(document.length)
  return document
}

export function encodeValue(value: BsonValue): RawValue {
  if (value instanceof RawValue) return value
  if (value === null) return new RawValue(BSON_TYPE.null, NO_BYTES)
  if (typeof value === 'boolean') return new RawValue(BSON_TYPE.boolean, Buffer.of(Number(value)))
  if (typeof value === 'bigint') return new RawValue(BSON_TYPE.int64, int64Bytes(value))
  if (typeof value === 'string') {
    const bytes = Buffer.from(`\0\0\0\0${value}\0`)
    bytes.writeInt32LE(bytes.length - 4)
    return new RawValue(BSON_TYPE.string, bytes)
  }
  if (typeof value === 'number') {
    const bytes = Buffer.allocUnsafe(8)
    bytes.writeDoubleLE(value)
    return new RawValue(BSON_TYPE.double, bytes)
  }
  const type = isDocument(value) ? BSON_TYPE.document : BSON_TYPE.array
  return new RawValue(type, encodeDocument(value.entries()))
}

/** Encodes a field name or a part of a regular expression, which a zero byte terminates. */
export function nameBytes(name: string): Buffer {
  if (name.includes('\0'))
    throw new DataError('A BSON field name or pattern cannot contain the character U+0000')
  return Buffer.from(`${name}\0`)
}

function int64Bytes(value: bigint): Buffer {
  const bytes = Buffer.allocUnsafe(8)
  bytes.writeBigInt64LE(value)
  return bytes
}
