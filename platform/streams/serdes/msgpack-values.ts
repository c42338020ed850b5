// msgpackr silently changes several kinds of values. These functions run before and after it.
import { isUtf8 } from 'node:buffer'
import { types } from 'node:util'
import { acceptLoss, canEncode, INVALID_UTF8 } from '../../../src/base/data-loss.ts'
import { MAX_JSON_DEPTH } from '../../../src/base/json-limits.ts'
import { plainInteger } from '../../../src/base/numbers.ts'
import { isDataObject, isOmitted, UnsupportedValueError } from '../../../src/base/record-json.ts'
import { warnOfLoss } from '../../../src/real/loss-warning.ts'
import { lossyBytes, unpairedSurrogate, wrongBytes } from './value-checks.ts'

export const MSGPACK = 'Serdes.msgpack()'

/** For the formats 0xc4 to 0xdf: the size of the length, or of the data if it has a fixed size. */
const SIZES = [1, 2, 4, 1, 2, 4, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 16, 1, 2, 4, 2, 4, 2, 4]
const TIMESTAMP_EXTENSION = 0xff
/** Without its native addon, msgpackr reads longer strings with a `TextDecoder`. */
const MAX_SHORT_STRING_BYTES = 64
const NANOS_PER_MS = 1_000_000

/** Sees each bigint, and each instance of a class other than an array, a date or bytes. */
type PartListener = (part: unknown, path: readonly string[]) => void

/** Copies a value into types that msgpackr writes exactly. Throws `UnsupportedValueError`. */
export function toPackable(value: unknown, onPart: PartListener, path: string[] = []): unknown {
  if (typeof value === 'string' && !canEncode(value)) throw unpairedSurrogate(MSGPACK)
  if (Object.is(value, -0)) warnOfLoss(`${MSGPACK} wrote -0 as 0`)
  const isTooLarge = typeof value === 'bigint' && (value < -(2n ** 63n) || value >= 2n ** 64n)
  if (isTooLarge || typeof value === 'function' || typeof value === 'symbol')
    throw new UnsupportedValueError(value, path)
  if (typeof value === 'bigint') onPart(value, path)
  if (typeof value !== 'object' || value === null) return value
  if (path.length > MAX_JSON_DEPTH) {
    throw new TypeError(
      `${MSGPACK} found a cycle, or more than ${MAX_JSON_DEPTH} levels of nesting`,
    )
  }
  // msgpackr uses `instanceof`, so values from another realm are rebuilt in this one.
  if (types.isUint8Array(value)) return Buffer.from(value.buffer, value.byteOffset, value.length)
  if (types.isArrayBuffer(value)) return Buffer.from(value)
  if (types.isDate(value)) {
    if (Number.isNaN(value.getTime())) throw new UnsupportedValueError(value, path)
    return new Date(value.getTime())
  }
  return Array.isArray(value) ? packItems(value, onPart, path) : packObject(value, onPart, path)
}

function packItems(items: Iterable<unknown>, onPart: PartListener, path: string[]): unknown {
  return Array.from(items, (item, at) => packMember(String(at), item, onPart, path))
}

function packObject(value: object, onPart: PartListener, path: string[]): unknown {
  const { toJSON } = value as { toJSON?: unknown }
  const json: unknown = typeof toJSON === 'function' ? toJSON.call(value) : value
  const isPlain = value.constructor === Object
  const isCollection = !isPlain && (types.isMap(value) || types.isSet(value))
  if (json === value && !isCollection && !isDataObject(value))
    throw new UnsupportedValueError(value, path)
  if (!isPlain) onPart(value, path)
  if (json !== value) return packMember('toJSON()', json, onPart, path)
  if (isCollection && types.isSet(value)) return packItems(value, onPart, path)
  const members = new Map<unknown, unknown>()
  for (const [key, item] of isCollection
    ? (value as Map<unknown, unknown>)
    : Object.entries(value)) {
    const packable = isOmitted(value, item) ? null : packMember(String(key), item, onPart, path)
    members.set(toPackable(key, onPart, path), packable)
  }
  return members
}

function packMember(key: string, item: unknown, onPart: PartListener, path: string[]): unknown {
  path.push(key)
  const packable = toPackable(item, onPart, path)
  path.pop()
  return packable
}

/** Converts maps to objects. msgpackr's own conversion renames the key `__proto__`. */
export function fromUnpacked(value: unknown): unknown {
  if (typeof value === 'bigint') return plainInteger(value)
  if (Array.isArray(value)) return value.map(fromUnpacked)
  if (!(value instanceof Map)) return value
  // With an own property of this name, the assignment below does not set the prototype.
  const object: Record<string, unknown> = value.has('__proto__') ? { ['__proto__']: null } : {}
  for (const [key, item] of value) object[toPropertyName(key)] = fromUnpacked(item)
  return object
}

function toPropertyName(key: unknown): string {
  if (typeof key === 'string') return key
  if (typeof key === 'object' && key !== null) throw new TypeError('a map key is not a primitive')
  warnOfLoss(`${MSGPACK} converted a map key of another type to a string`)
  return String(key)
}

/** Checks the strings and timestamps of MessagePack that msgpackr has accepted. */
export function checkPacked(bytes: Buffer, isNative: boolean): void {
  for (let at = 0; at < bytes.length;) {
    const format = bytes[at++] as number
    if (format === 0xc1) throw wrongBytes(MSGPACK, 'MessagePack', 'the unused format 0xc1')
    const isFixedString = format >= 0xa0 && format <= 0xbf
    if (!isFixedString && (format < 0xc4 || format > 0xdf)) continue
    const isSizedString = format >= 0xd9 && format <= 0xdb
    const isExtension = (format >= 0xc7 && format <= 0xc9) || (format >= 0xd4 && format <= 0xd8)
    let size = isFixedString ? format - 0xa0 : (SIZES[format - 0xc4] as number)
    if (isSizedString || (format >= 0xc4 && format <= 0xc9)) {
      at += size
      size = bytes.readUIntBE(at - size, size)
    }
    if (isFixedString || isSizedString) checkString(bytes, at, at + size, isNative)
    else if (isExtension && bytes[at++] === TIMESTAMP_EXTENSION && size >= 8) {
      const nanos = bytes.readUInt32BE(at) >>> (size === 8 ? 2 : 0)
      if (nanos % NANOS_PER_MS !== 0) warnOfLoss(`${MSGPACK} rounded a timestamp to milliseconds`)
    }
    at += size
  }
}

function checkString(bytes: Buffer, start: number, end: number, isNative: boolean): void {
  if (
    !isNative &&
    end - start > MAX_SHORT_STRING_BYTES &&
    bytes.readUIntBE(start, 3) === 0xefbbbf
  ) {
    warnOfLoss(
      `${MSGPACK} dropped a byte order mark from a string; install msgpackr-extract to keep it`,
    )
  }
  let at = start
  while (at < end && (bytes[at] as number) < 0x80) at += 1
  if (at === end || isUtf8(bytes.subarray(at, end))) return
  if (!acceptLoss(INVALID_UTF8)) throw lossyBytes(MSGPACK, 'a string that is not valid UTF-8')
}
