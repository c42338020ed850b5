// MySQL's binary JSON format, printed without white space as Debezium does.
import { pad } from '../../../../src/base/dates/calendar.ts'
import { javaDouble } from '../../../../src/base/java-double.ts'
import { Wire } from '../column-types.ts'
import { Cursor } from './cursor.ts'
import { readDecimal } from './packed-values.ts'

const Json = {
  SMALL_OBJECT: 0,
  LARGE_OBJECT: 1,
  SMALL_ARRAY: 2,
  LARGE_ARRAY: 3,
  LITERAL: 4,
  INT16: 5,
  UINT16: 6,
  INT32: 7,
  UINT32: 8,
  INT64: 9,
  UINT64: 10,
  DOUBLE: 11,
  STRING: 12,
  OPAQUE: 15,
} as const
const LITERALS = ['null', 'true', 'false']
/** The server's own limit. */
const MAX_DEPTH = 100

export function printBinaryJson(bytes: Buffer): string {
  return printValue(bytes, bytes.readUInt8(0), 1, 0)
}

function printValue(bytes: Buffer, type: number, at: number, depth: number): string {
  switch (type) {
    case Json.LITERAL:
      return LITERALS[bytes.readUInt8(at)] ?? 'null'
    case Json.INT16:
      return String(bytes.readInt16LE(at))
    case Json.UINT16:
      return String(bytes.readUInt16LE(at))
    case Json.INT32:
      return String(bytes.readInt32LE(at))
    case Json.UINT32:
      return String(bytes.readUInt32LE(at))
    case Json.INT64:
      return String(bytes.readBigInt64LE(at))
    case Json.UINT64:
      return String(bytes.readBigUInt64LE(at))
    case Json.DOUBLE:
      return printDouble(bytes.readDoubleLE(at))
    case Json.STRING:
      return JSON.stringify(readSized(bytes, at).toString())
    case Json.OPAQUE:
      return printOpaque(bytes.readUInt8(at), readSized(bytes, at + 1))
    default:
      if (type > Json.LARGE_ARRAY) throw new RangeError(`Unknown JSON value type ${type}`)
      if (depth > MAX_DEPTH) throw new RangeError(`JSON is nested deeper than ${MAX_DEPTH} levels`)
      return printContainer(bytes, type, at, depth + 1)
  }
}

/** A container has a count, a size, key entries and value entries. Small values are inlined. */
function printContainer(bytes: Buffer, type: number, start: number, depth: number): string {
  const isObject = type <= Json.LARGE_OBJECT
  const width = type === Json.LARGE_OBJECT || type === Json.LARGE_ARRAY ? 4 : 2
  const lastInlined = width === 4 ? Json.UINT32 : Json.UINT16
  const count = bytes.readUIntLE(start, width)
  const keys = new Cursor(bytes, start + 2 * width)
  const values = new Cursor(bytes, keys.at + (isObject ? count * (width + 2) : 0))
  let text = ''
  for (let index = 0; index < count; index++) {
    if (index > 0) text += ','
    if (isObject) {
      const key = start + keys.uint(width)
      text += `${JSON.stringify(bytes.toString('utf8', key, key + keys.uint(2)))}:`
    }
    const valueType = values.uint(1)
    const isInlined = valueType >= Json.LITERAL && valueType <= lastInlined
    const at = isInlined ? values.skip(width) : start + values.uint(width)
    text += printValue(bytes, valueType, at, depth)
  }
  return isObject ? `{${text}}` : `[${text}]`
}

/** Where Java would use an exponent, Debezium prints every digit of the binary value. */
function printDouble(value: number): string {
  const short = javaDouble(value)
  if (!short.includes('E')) return short
  let [scaled, scale] = [value, 0]
  for (; !Number.isInteger(scaled); scale++) scaled *= 2
  const digits = String(BigInt(Math.abs(scaled)) * 5n ** BigInt(scale)).padStart(scale + 1, '0')
  const plain = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`
  return value < 0 ? `-${plain}` : plain
}

/** The length has seven bits per byte. */
function readSized(bytes: Buffer, at: number): Buffer {
  const cursor = new Cursor(bytes, at)
  let length = 0
  for (let factor = 1; ; factor *= 128) {
    const byte = cursor.uint(1)
    length += (byte & 0x7f) * factor
    if (byte < 0x80) return cursor.slice(length)
  }
}

function printOpaque(type: number, bytes: Buffer): string {
  if (type === Wire.DECIMAL) {
    return readDecimal(new Cursor(bytes, 2), bytes.readUInt8(0), bytes.readUInt8(1))
  }
  const isDateTime = type === Wire.DATETIME || type === Wire.TIMESTAMP
  if (!isDateTime && type !== Wire.DATE && type !== Wire.TIME) {
    return `"${bytes.toString('base64')}"`
  }
  const signed = bytes.readBigInt64LE(0)
  const packed = signed < 0n ? -signed : signed
  const bits = (shift: bigint, width: number) => Number(BigInt.asUintN(width, packed >> shift))
  const fraction = `.${pad(bits(0n, 24), 6)}`.replace(/\.?0*$/, '')
  const hours = pad(bits(36n, type === Wire.TIME ? 10 : 5))
  const time = `${hours}:${pad(bits(30n, 6))}:${pad(bits(24n, 6))}${fraction}`
  if (type === Wire.TIME) return `"${signed < 0n ? '-' : ''}${time}"`
  const months = bits(46n, 17)
  const date = `${pad(Math.floor(months / 13), 4)}-${pad(months % 13)}-${pad(bits(41n, 5))}`
  return isDateTime ? `"${date} ${time}"` : `"${date}"`
}
