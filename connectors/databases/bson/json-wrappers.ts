// The JSON notations of BSON's own types: `{"$oid": "..."}` and the shell's `ObjectId("...")`.
import { parseInteger } from '../../../src/base/int64.ts'
import { DataError, parseFloating } from '../../../connect/api/index.ts'
import { daysFromCivil } from '../../../src/base/dates/calendar.ts'
import { wallClockMs } from '../../../src/real/system-timers.ts'
import {
  bsonBinary,
  bsonDate,
  bsonInt32,
  bsonTimestamp,
  encodeDocument,
  encodeValue,
  isDocument,
  nameBytes,
  numberOf,
  UUID_SUBTYPE,
  type BsonDocument,
  type BsonValue,
} from './bson-values.ts'
import { parseDecimal128 } from './decimal128.ts'
import { BSON_TYPE, RawValue } from './raw-bson.ts'

type Argument = BsonValue | undefined
/** Returns null if the arguments are invalid. */
type Reader = (first: Argument, second: Argument) => BsonValue

const ISO_TIME =
  /^([+-]?\d{4,6})-(\d\d)-(\d\d)(?:T([01]\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:\.(\d{0,9}))?)?(?:Z|([+-])(\d\d)(?::?(\d\d))?))?$/i
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i
const BASE64 = /^[A-Za-z\d+/]*={0,2}$/

const readMinKey: Reader = () => new RawValue(BSON_TYPE.minKey, Buffer.alloc(0))
const readMaxKey: Reader = () => new RawValue(BSON_TYPE.maxKey, Buffer.alloc(0))
const readUndefined: Reader = () => new RawValue(BSON_TYPE.undefined, Buffer.alloc(0))

/** By key. A reader's second argument is the `$scope` of code. */
const WRAPPERS = new Map<string, Reader>([
  ['$oid', readObjectId],
  // Unlike ISODate(), this form requires the colon in an offset.
  [
    '$date',
    (value) => (typeof value === 'string' && /[+-]\d{4}$/.test(value) ? null : readDate(value)),
  ],
  ['$numberInt', withText(readInt32)],
  ['$numberLong', withText(readInt64)],
  ['$numberDouble', withText(parseFloating)],
  ['$numberDecimal', withText(readDecimal)],
  ['$uuid', readUuid],
  ['$binary', withMembers('base64', 'subType', readBinary)],
  ['$timestamp', withMembers('t', 'i', readTimestamp)],
  ['$regularExpression', withMembers('pattern', 'options', readRegex)],
  ['$dbPointer', withMembers('$ref', '$id', readPointer)],
  ['$symbol', (text) => readText(BSON_TYPE.symbol, text)],
  ['$code', readCode],
  ['$minKey', readMinKey],
  ['$maxKey', readMaxKey],
  ['$undefined', readUndefined],
])

const SHELL_FUNCTIONS = new Map<string, Reader>([
  ['ObjectId', readObjectId],
  ['ISODate', readDateOrNow],
  ['Date', readDateOrNow],
  ['NumberInt', readInt32],
  ['NumberLong', readInt64],
  ['NumberDecimal', readDecimal],
  ['UUID', readUuid],
  ['BinData', (subtype, base64) => readBinary(base64, subtype)],
  ['Timestamp', readTimestamp],
  ['RegExp', (pattern, options) => readRegex(pattern, options ?? '')],
  ['MinKey', readMinKey],
  ['MaxKey', readMaxKey],
  ['undefined', readUndefined],
])

/** Returns the value that a wrapper stands for, or else the document. Throws `DataError`. */
export function unwrapExtendedJson(document: BsonDocument): BsonValue {
  const [key] = document.keys()
  if (key?.startsWith('$') !== true) return document
  // The legacy forms share their keys with query operators, which stay documents.
  const legacy =
    document.size === 2 &&
    (readRegex(document.get('$regex'), document.get('$options')) ??
      readBinary(document.get('$binary'), document.get('$type')))
  if (legacy instanceof RawValue) return legacy
  const read = WRAPPERS.get(key)
  if (read === undefined) return document
  const scope = key === '$code' ? document.get('$scope') : undefined
  const value =
    document.size === (scope === undefined ? 1 : 2) ? read(document.get(key), scope) : null
  if (value === null) throw new DataError(`Invalid JSON: malformed ${key} value`)
  return value
}

/** Returns undefined if there is no such function. Throws `DataError`. */
export function callShellFunction(name: string, [first, second]: readonly BsonValue[]): Argument {
  const value = SHELL_FUNCTIONS.get(name)?.(first, second)
  if (value === null) throw new DataError(`Invalid JSON: malformed arguments of ${name}()`)
  return value
}

export function bsonRegex(pattern: string, options: string): RawValue {
  const sorted = options.split('').toSorted().join('')
  return new RawValue(BSON_TYPE.regex, Buffer.concat([nameBytes(pattern), nameBytes(sorted)]))
}

/** Returns null unless the text is a UUID with hyphens. */
export function readUuid(text: Argument): RawValue | null {
  if (typeof text !== 'string' || !UUID.test(text)) return null
  return bsonBinary(Buffer.from(text.replaceAll('-', ''), 'hex'), UUID_SUBTYPE)
}

/** Parses an ISO 8601 date, or a time with an offset, to milliseconds. Null if it is invalid. */
export function parseIsoTime(text: string): number | null {
  const match = ISO_TIME.exec(text)
  if (match === null) return null
  const part = (group: number): number => Number(match[group] ?? 0)
  const days = daysFromCivil(part(1), part(2), part(3))
  if (days === null) return null
  const offsetMinutes = (match[8] === '-' ? -1 : 1) * (part(9) * 60 + part(10))
  const minutes = (days * 24 + part(4)) * 60 + part(5) - offsetMinutes
  return (minutes * 60 + part(6)) * 1000 + Number((match[7] ?? '').padEnd(3, '0').slice(0, 3))
}

function withText(read: (text: string) => BsonValue): Reader {
  return (text) => (typeof text === 'string' ? read(text) : null)
}

function withMembers(first: string, second: string, read: Reader): Reader {
  return (body) =>
    isDocument(body) && body.size === 2 ? read(body.get(first), body.get(second)) : null
}

function integerOf(value: Argument, bits: 32 | 64): number | bigint | null {
  if (typeof value === 'number') return null
  return parseInteger(typeof value === 'string' ? value : String(numberOf(value)), bits)
}

function readInt32(value: Argument): BsonValue {
  const integer = integerOf(value, 32)
  return integer === null ? null : bsonInt32(Number(integer))
}

function readInt64(value: Argument): BsonValue {
  const integer = integerOf(value, 64)
  return integer === null ? null : BigInt(integer)
}

function readDecimal(value: Argument): BsonValue {
  const text = typeof value === 'string' ? value : numberOf(value)
  return text === null ? null : new RawValue(BSON_TYPE.decimal128, parseDecimal128(String(text)))
}

function readObjectId(hex: Argument): BsonValue {
  if (typeof hex !== 'string' || !/^[\da-f]{24}$/i.test(hex)) return null
  return new RawValue(BSON_TYPE.objectId, Buffer.from(hex, 'hex'))
}

function readDate(value: Argument): BsonValue {
  const epochMs = typeof value === 'string' ? parseIsoTime(value) : integerOf(value, 64)
  return epochMs === null ? null : bsonDate(epochMs)
}

function readDateOrNow(value: Argument): BsonValue {
  return value === undefined ? bsonDate(wallClockMs()) : readDate(value)
}

function readTimestamp(seconds: Argument, increment: Argument): BsonValue {
  const [high, low] = [integerOf(seconds, 64), integerOf(increment, 64)]
  return high === null || low === null ? null : bsonTimestamp(Number(high), Number(low))
}

function readBinary(base64: Argument, subtype: Argument): BsonValue {
  const isHex = typeof subtype === 'string' && /^[\da-f]{1,2}$/i.test(subtype)
  const code = isHex ? Number.parseInt(subtype, 16) : numberOf(subtype)
  if (typeof base64 !== 'string' || code === null || !BASE64.test(base64)) return null
  return bsonBinary(Buffer.from(base64, 'base64'), Number(code))
}

function readRegex(pattern: Argument, options: Argument): BsonValue {
  return typeof pattern === 'string' && typeof options === 'string'
    ? bsonRegex(pattern, options)
    : null
}

function readText(type: number, text: Argument): RawValue | null {
  return typeof text === 'string' ? new RawValue(type, encodeValue(text).bytes) : null
}

function readCode(text: Argument, scope: Argument): BsonValue {
  const code = readText(BSON_TYPE.javascript, text)
  if (code === null || scope === undefined) return code
  if (!isDocument(scope)) return null
  const bytes = Buffer.concat([Buffer.alloc(4), code.bytes, encodeDocument(scope)])
  bytes.writeInt32LE(bytes.length)
  return new RawValue(BSON_TYPE.javascriptWithScope, bytes)
}

function readPointer(namespace: Argument, id: Argument): BsonValue {
  const name = readText(BSON_TYPE.string, namespace)
  if (name === null || !(id instanceof RawValue) || id.type !== BSON_TYPE.objectId) return null
  return new RawValue(BSON_TYPE.dbPointer, Buffer.concat([name.bytes, id.bytes]))
}
