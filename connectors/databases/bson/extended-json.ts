// Writes encoded BSON as Extended JSON, character for character like the Java driver's JsonWriter.
// The text is assembled as UTF-8 in one reused buffer, so a document costs one string.
import { DataError } from '../../../connect/api/index.ts'
import { civilFromDays, pad, splitDays } from '../../../src/base/dates/calendar.ts'
import { javaDouble } from '../../../src/base/java-double.ts'
import { decimal128Text } from './decimal128.ts'
import { BSON_TYPE, dataOf, endOfName, MAX_BSON_DEPTH, RawValue, sizeOfValue } from './raw-bson.ts'

/**
 * The first three are Java's `JsonMode`s. `simplified` is the SimplifiedJson formatter of MongoDB's
 * source connector: relaxed, with plain strings for IDs, dates, decimals, symbols and binary data.
 */
export type JsonMode = 'strict' | 'extended' | 'relaxed' | 'simplified'

const BUFFER_BYTES = 64 * 1024
/** The end of the year 9999. Relaxed mode writes later dates as numbers. */
const LAST_ISO_MS = 253_402_300_799_999
const QUOTE = 0x22
const BACKSLASH = 0x5c
const HEX_DIGITS = Buffer.from('0123456789abcdef')
/** Java escapes marks, modifier letters, and everything outside the Basic Multilingual Plane. */
const ESCAPED = /["\\]|[^\p{Lu}\p{Ll}\p{Lt}\p{Lo}\p{N}\p{Zs}\p{P}\p{S}]|[\u{10000}-\u{10ffff}]/gu
const SHORT_ESCAPES = new Set(['"', '\\', '\b', '\f', '\n', '\r', '\t'])

const reusedOutput = Buffer.allocUnsafeSlow(BUFFER_BYTES)
let output = reusedOutput
let length = 0

/** Formats a well-formed BSON document. Relaxed mode is the default of Java's `toJson()`. */
export function documentJson(document: Buffer, mode: JsonMode = 'relaxed'): string {
  return toJson(document, BSON_TYPE.document, mode)
}

/** Formats any value as it would appear in a document. */
export function valueJson({ type, bytes }: RawValue, mode: JsonMode = 'relaxed'): string {
  return toJson(bytes, type, mode)
}

function toJson(bytes: Buffer, type: number, mode: JsonMode): string {
  length = 0
  writeValue(bytes, type, 0, mode, 0)
  const text = output.toString('utf8', 0, length)
  output = reusedOutput
  return text
}

function writeValue(bytes: Buffer, type: number, at: number, mode: JsonMode, depth: number): void {
  switch (type) {
    case BSON_TYPE.string:
      return writeString(bytes, at)
    case BSON_TYPE.document:
    case BSON_TYPE.array:
      return writeContainer(bytes, at, type === BSON_TYPE.array, mode, depth + 1)
    case BSON_TYPE.int32:
      return writeNumber('$numberInt', String(bytes.readInt32LE(at)), mode === 'extended')
    case BSON_TYPE.int64:
      return writeNumber(
        '$numberLong',
        String(readInt64(bytes, at)),
        mode === 'extended' || mode === 'strict',
      )
    case BSON_TYPE.double:
      return writeDouble(bytes.readDoubleLE(at), mode)
    case BSON_TYPE.boolean:
      return write(bytes[at] === 0 ? 'false' : 'true')
    case BSON_TYPE.null:
      return write('null')
    case BSON_TYPE.objectId:
      return writeObjectId(bytes, at, mode)
    case BSON_TYPE.dateTime:
      return writeDate(readInt64(bytes, at), mode)
    case BSON_TYPE.timestamp:
      write('{"$timestamp": {"t": ')
      write(String(bytes.readUInt32LE(at + 4)))
      write(', "i": ')
      write(String(bytes.readUInt32LE(at)))
      return write('}}')
    default:
      return writeRareValue(
        bytes.subarray(at, at + sizeOfValue(bytes, type, at)),
        type,
        mode,
        depth,
      )
  }
}

function writeRareValue(bytes: Buffer, type: number, mode: JsonMode, depth: number): void {
  switch (type) {
    case BSON_TYPE.decimal128:
      if (mode === 'simplified') return write(`"${decimal128Text(bytes)}"`)
      return writeNumber('$numberDecimal', decimal128Text(bytes), true)
    case BSON_TYPE.binary:
      return writeBinary(new RawValue(type, bytes), mode)
    case BSON_TYPE.regex:
      return writeRegex(bytes, mode)
    case BSON_TYPE.symbol:
    case BSON_TYPE.javascript:
      if (type === BSON_TYPE.symbol && mode === 'simplified') return writeString(bytes, 0)
      write(type === BSON_TYPE.symbol ? '{"$symbol": ' : '{"$code": ')
      writeString(bytes, 0)
      return write('}')
    case BSON_TYPE.javascriptWithScope:
      write('{"$code": ')
      writeString(bytes, 4)
      write(', "$scope": ')
      writeContainer(bytes, 8 + bytes.readInt32LE(4), false, mode, depth + 1)
      return write('}')
    case BSON_TYPE.dbPointer:
      write(mode === 'extended' ? '{"$dbPointer": {"$ref": ' : '{"$ref": ')
      writeString(bytes, 0)
      write(', "$id": ')
      writeObjectId(bytes, bytes.length - 12, mode)
      return write(mode === 'extended' ? '}}' : '}')
    case BSON_TYPE.undefined:
      return write('{"$undefined": true}')
    default:
      return write(type === BSON_TYPE.minKey ? '{"$minKey": 1}' : '{"$maxKey": 1}')
  }
}

function writeContainer(
  bytes: Buffer,
  start: number,
  isArray: boolean,
  mode: JsonMode,
  depth: number,
): void {
  if (depth > MAX_BSON_DEPTH)
    throw new DataError(`A document is nested deeper than ${MAX_BSON_DEPTH} levels`)
  write(isArray ? '[' : '{')
  const last = start + bytes.readInt32LE(start) - 1
  for (let at = start + 4; at < last;) {
    if (at > start + 4) write(', ')
    const type = bytes[at] ?? 0
    const nameEnd = endOfName(bytes, at + 1)
    if (!isArray) {
      writeQuoted(bytes, at + 1, nameEnd)
      write(': ')
    }
    writeValue(bytes, type, nameEnd + 1, mode, depth)
    at = nameEnd + 1 + sizeOfValue(bytes, type, nameEnd + 1)
  }
  write(isArray ? ']' : '}')
}

function writeNumber(wrapper: string, digits: string, isWrapped: boolean): void {
  if (!isWrapped) return write(digits)
  write('{"')
  write(wrapper)
  write('": "')
  write(digits)
  write('"}')
}

function writeDouble(value: number, mode: JsonMode): void {
  const isWrapped = mode === 'extended' || (mode !== 'strict' && !Number.isFinite(value))
  writeNumber('$numberDouble', javaDouble(value), isWrapped)
}

function writeObjectId(bytes: Buffer, start: number, mode: JsonMode): void {
  write(mode === 'simplified' ? '"' : '{"$oid": "')
  reserve(24)
  for (let at = start; at < start + 12; at += 1) {
    const byte = bytes[at] ?? 0
    output[length++] = HEX_DIGITS[byte >> 4] ?? 0
    output[length++] = HEX_DIGITS[byte & 15] ?? 0
  }
  write(mode === 'simplified' ? '"' : '"}')
}

function writeDate(epochMs: number | bigint, mode: JsonMode): void {
  if (mode === 'simplified') return write(`"${isoText(epochMs)}"`)
  write('{"$date": ')
  if (mode === 'relaxed' && epochMs >= 0 && epochMs <= LAST_ISO_MS) write(`"${isoText(epochMs)}"`)
  else writeNumber('$numberLong', String(epochMs), mode !== 'strict')
  write('}')
}

/** Java's ISO formatters omit the trailing zeros of the fraction. */
function isoText(epochMs: number | bigint): string {
  const [days, ofDayMs] = splitDays(epochMs)
  const { year, month, day } = civilFromDays(days)
  const sign = year > 9999 ? '+' : year < 0 ? '-' : ''
  const time = new Date(ofDayMs)
    .toISOString()
    .slice(11, 23)
    .replace(/\.000$|0+$/, '')
  return `${sign}${pad(Math.abs(year), 4)}-${pad(month)}-${pad(day)}T${time}Z`
}

function writeBinary(value: RawValue, mode: JsonMode): void {
  const base64 = dataOf(value).toString('base64')
  const subtype = value.bytes.toString('hex', 4, 5).toUpperCase()
  if (mode === 'simplified') write(`"${base64}"`)
  else if (mode === 'strict') write(`{"$binary": "${base64}", "$type": "${subtype}"}`)
  else write(`{"$binary": {"base64": "${base64}", "subType": "${subtype}"}}`)
}

function writeRegex(bytes: Buffer, mode: JsonMode): void {
  const patternEnd = endOfName(bytes, 0)
  const options = Buffer.from(bytes.subarray(patternEnd + 1, -1).toSorted())
  write(mode === 'strict' ? '{"$regex": ' : '{"$regularExpression": {"pattern": ')
  writeQuoted(bytes, 0, patternEnd)
  write(mode === 'strict' ? ', "$options": ' : ', "options": ')
  writeQuoted(options, 0, options.length)
  write(mode === 'strict' ? '}' : '}}')
}

function writeString(bytes: Buffer, at: number): void {
  writeQuoted(bytes, at + 4, at + 3 + bytes.readInt32LE(at))
}

function writeQuoted(bytes: Buffer, start: number, end: number): void {
  reserve(end - start + 2)
  const target = output
  let to = length
  let at = start
  target[to++] = QUOTE
  for (; at < end; at += 1) {
    const byte = bytes[at] ?? 0
    if (byte < 0x20 || byte > 0x7e || byte === QUOTE || byte === BACKSLASH) break
    target[to++] = byte
  }
  length = to
  if (at < end) {
    const rest = bytes.toString('utf8', at, end).replace(ESCAPED, escapeCharacter)
    reserve(Buffer.byteLength(rest) + 1)
    length += output.write(rest, length)
  }
  output[length++] = QUOTE
}

function escapeCharacter(character: string): string {
  if (SHORT_ESCAPES.has(character)) return JSON.stringify(character).slice(1, -1)
  return character.replace(
    /[^]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}

function write(ascii: string): void {
  reserve(ascii.length)
  const target = output
  for (let at = 0; at < ascii.length; at += 1) target[length + at] = ascii.charCodeAt(at)
  length += ascii.length
}

function reserve(count: number): void {
  if (length + count <= output.length) return
  const larger = Buffer.allocUnsafeSlow(2 * (length + count))
  output.copy(larger, 0, 0, length)
  output = larger
}

function readInt64(bytes: Buffer, at: number): number | bigint {
  const value = bytes.readInt32LE(at + 4) * 2 ** 32 + bytes.readUInt32LE(at)
  return Number.isSafeInteger(value) ? value : bytes.readBigInt64LE(at)
}
