// Stores hold keys and values as byte strings: JavaScript strings with one character per byte. They
// are immutable, compare in Kafka's unsigned byte order, can be Map keys, and never keep a fetched
// batch alive as a Buffer slice would.

// The global `Buffer` is an accessor, which is slower to read than an import.
import { Buffer } from 'node:buffer'

export const INT64_BYTES = 8
const MAX_SHORT_BYTES = 16
/** Up to this length, a loop fills a Buffer faster than a native call. */
const MAX_LOOP_BYTES = 24

/** Reusable argument lists for `String.fromCharCode`, by length. */
const CODE_LISTS = Array.from({ length: 64 }, (_, length) => Array.from({ length }, () => 0))

/**
 * Like `+`, for a result that is hashed or read again at once. V8 would create a rope, and
 * flattening a short rope takes several times as long as this copy.
 */
export function concatBytes(first: string, second: string): string {
  const codes = CODE_LISTS[first.length + second.length]
  if (codes === undefined) return first + second
  let end = 0
  for (let index = 0; index < first.length; index += 1) codes[end++] = first.charCodeAt(index)
  for (let index = 0; index < second.length; index += 1) codes[end++] = second.charCodeAt(index)
  return String.fromCharCode(...codes)
}

/** Faster than a native call. Returns null if the range is long or is not ASCII. */
export function decodeShortAscii(bytes: Buffer, start: number, length: number): string | null {
  const codes = length <= MAX_SHORT_BYTES ? CODE_LISTS[length] : undefined
  if (codes === undefined) return null
  for (let index = 0; index < codes.length; index += 1) {
    const code = bytes[start + index] as number
    if (code > 127) return null
    codes[index] = code
  }
  return String.fromCharCode(...codes)
}

export function toByteString(bytes: Buffer): string {
  return bytes.toString('latin1')
}

export function toBuffer(bytes: string): Buffer {
  if (bytes.length > MAX_LOOP_BYTES) return Buffer.from(bytes, 'latin1')
  const buffer = Buffer.allocUnsafe(bytes.length)
  for (let index = 0; index < bytes.length; index += 1) buffer[index] = bytes.charCodeAt(index)
  return buffer
}

/** Encodes text as UTF-8 faster than a native call. Returns null if it is long or is not ASCII. */
export function encodeShortAscii(text: string): Buffer | null {
  return text.length <= MAX_LOOP_BYTES && isAscii(text, 0) ? toBuffer(text) : null
}

export function isAscii(text: string, start: number): boolean {
  for (let index = start; index < text.length; index += 1) {
    if (text.charCodeAt(index) > 127) return false
  }
  return true
}

export function encodeInt32(value: number): string {
  return String.fromCharCode(value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255)
}

export function decodeInt32(bytes: string, position: number): number {
  return (
    (bytes.charCodeAt(position) << 24) |
    (bytes.charCodeAt(position + 1) << 16) |
    (bytes.charCodeAt(position + 2) << 8) |
    bytes.charCodeAt(position + 3)
  )
}

/** Big-endian, so that non-negative values sort in numeric order. `value` is a safe integer. */
export function encodeInt64(value: number): string {
  const high = Math.floor(value / 2 ** 32)
  return String.fromCharCode(
    high >>> 24,
    (high >>> 16) & 255,
    (high >>> 8) & 255,
    high & 255,
    value >>> 24,
    (value >>> 16) & 255,
    (value >>> 8) & 255,
    value & 255,
  )
}

/** Equal to `encodeInt64(first) + encodeInt64(second)`, without the strings in between. */
export function encodeInt64Pair(first: number, second: number): string {
  const firstHigh = Math.floor(first / 2 ** 32)
  const secondHigh = Math.floor(second / 2 ** 32)
  return String.fromCharCode(
    firstHigh >>> 24,
    (firstHigh >>> 16) & 255,
    (firstHigh >>> 8) & 255,
    firstHigh & 255,
    first >>> 24,
    (first >>> 16) & 255,
    (first >>> 8) & 255,
    first & 255,
    secondHigh >>> 24,
    (secondHigh >>> 16) & 255,
    (secondHigh >>> 8) & 255,
    secondHigh & 255,
    second >>> 24,
    (second >>> 16) & 255,
    (second >>> 8) & 255,
    second & 255,
  )
}

export function decodeInt64(bytes: string, position: number): number {
  return decodeInt32(bytes, position) * 2 ** 32 + (decodeInt32(bytes, position + 4) >>> 0)
}

/** The smallest key that is greater than `key`. */
export function keyAfter(key: string): string {
  return `${key}\0`
}

/** The smallest key that is greater than every key with this prefix, or null if there is none. */
export function keyAfterPrefix(prefix: string): string | null {
  let end = prefix.length
  while (end > 0 && prefix.charCodeAt(end - 1) === 255) end -= 1
  if (end === 0) return null
  return prefix.slice(0, end - 1) + String.fromCharCode(prefix.charCodeAt(end - 1) + 1)
}
