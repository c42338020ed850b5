// Reads encoded BSON in place. Plain objects would reorder numeric keys and merge the number types.
import { DataError } from '../../../connect/api/index.ts'

/** The type codes of the BSON specification. */
export const BSON_TYPE = {
  double: 1,
  string: 2,
  document: 3,
  array: 4,
  binary: 5,
  undefined: 6,
  objectId: 7,
  boolean: 8,
  dateTime: 9,
  null: 10,
  regex: 11,
  dbPointer: 12,
  javascript: 13,
  symbol: 14,
  javascriptWithScope: 15,
  int32: 16,
  timestamp: 17,
  int64: 18,
  decimal128: 19,
  maxKey: 127,
  minKey: 255,
} as const

/** MongoDB stores at most 180 levels, and a change event adds a few. */
export const MAX_BSON_DEPTH = 256
/** This deprecated binary subtype repeats the length before the data. */
export const OLD_BINARY_SUBTYPE = 2

/** A BSON value in its wire encoding, without the type code and the field name. */
export class RawValue {
  readonly type: number
  readonly bytes: Buffer

  constructor(type: number, bytes: Buffer) {
    this.type = type
    this.bytes = bytes
  }
}

/** The encoded size of the value that starts at `at`. Throws `DataError` for an unknown type. */
export function sizeOfValue(bytes: Buffer, type: number, at: number): number {
  switch (type) {
    case BSON_TYPE.double:
    case BSON_TYPE.dateTime:
    case BSON_TYPE.timestamp:
    case BSON_TYPE.int64:
      return 8
    case BSON_TYPE.string:
    case BSON_TYPE.javascript:
    case BSON_TYPE.symbol:
      return 4 + bytes.readUInt32LE(at)
    case BSON_TYPE.document:
    case BSON_TYPE.array:
    case BSON_TYPE.javascriptWithScope:
      return bytes.readUInt32LE(at)
    case BSON_TYPE.binary:
      return 5 + bytes.readUInt32LE(at)
    case BSON_TYPE.objectId:
      return 12
    case BSON_TYPE.boolean:
      return 1
    case BSON_TYPE.regex:
      return endOfName(bytes, endOfName(bytes, at) + 1) + 1 - at
    case BSON_TYPE.dbPointer:
      return 16 + bytes.readUInt32LE(at)
    case BSON_TYPE.int32:
      return 4
    case BSON_TYPE.decimal128:
      return 16
    case BSON_TYPE.undefined:
    case BSON_TYPE.null:
    case BSON_TYPE.maxKey:
    case BSON_TYPE.minKey:
      return 0
    default:
      throw new DataError(`Invalid BSON: unknown type code ${type}`)
  }
}

/** The position of the zero byte that ends a field name. */
export function endOfName(bytes: Buffer, start: number): number {
  let at = start
  while (at < bytes.length && bytes[at] !== 0) at += 1
  return at
}

/** The fields of a document, or the items of an array, in order. Throws if it is malformed. */
export function rawFields(document: Buffer): Map<string, RawValue> {
  const last = document.length - 1
  if (last < 4 || document.readInt32LE(0) !== document.length || document[last] !== 0)
    throw new DataError('Invalid BSON: the length of a document does not match its content')
  const fields = new Map<string, RawValue>()
  for (let at = 4; at < last;) {
    const type = document[at] ?? 0
    const start = endOfName(document, at + 1) + 1
    const end = start + sizeOfValue(document, type, start)
    if (end > last) throw new DataError('Invalid BSON: a value extends beyond its document')
    const value = new RawValue(type, document.subarray(start, end))
    fields.set(document.toString('utf8', at + 1, start - 1), value)
    at = end
  }
  return fields
}

/** Finds one field of a well-formed document without decoding the others. `name` is ASCII. */
export function findRawField(document: Buffer, name: string): RawValue | null {
  for (let at = 4; at < document.length - 1;) {
    const type = document[at] ?? 0
    let matched = 0
    while (matched < name.length && document[at + 1 + matched] === name.charCodeAt(matched))
      matched += 1
    const start = endOfName(document, at + 1 + matched) + 1
    const end = start + sizeOfValue(document, type, start)
    if (matched === name.length && start === at + matched + 2)
      return new RawValue(type, document.subarray(start, end))
    at = end
  }
  return null
}

/** The text of a string, a symbol or JavaScript code. */
export function textOf({ bytes }: RawValue): string {
  return bytes.toString('utf8', 4, bytes.length - 1)
}

/** The data of a binary value. Its subtype is `bytes[4]`. */
export function dataOf({ bytes }: RawValue): Buffer {
  return bytes.subarray(bytes[4] === OLD_BINARY_SUBTYPE ? 9 : 5)
}

export function typeNameOf(type: number): string {
  return Object.entries(BSON_TYPE).find(([, code]) => code === type)?.[0] ?? 'unknown'
}
