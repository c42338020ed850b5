// In a changelog, a windowed key is the key followed by a suffix of fixed length that starts with a
// time. That layout would interleave the windows of keys that are prefixes of each other, so the
// local store escapes the key's zero bytes and ends it with two zeros.
import { describeValue } from '../serdes/value-checks.ts'
import type { ByteRange } from './byte-store.ts'
import { concatBytes, decodeInt64, encodeInt32, encodeInt64 } from './byte-strings.ts'

const KEY_END = '\0\0'
const ESCAPED_ZERO = '\0\xff'

function escapeKey(key: string): string {
  return key.includes('\0') ? key.replaceAll('\0', ESCAPED_ZERO) : key
}

/** The start of every local key that belongs to `key`. */
export function keyPrefix(key: string): string {
  return escapeKey(key) + KEY_END
}

/** Builds the local keys of windows without duplicates. Successive calls mostly repeat their input. */
export class WindowKeyBuilder {
  #startMs = -1
  #suffix = ''
  #key: string | null = null
  #local = ''

  build(key: string, startMs: number): string {
    if (startMs !== this.#startMs) {
      this.#suffix = concatBytes(KEY_END + encodeInt64(startMs), encodeInt32(0))
      this.#startMs = startMs
    } else if (key === this.#key) return this.#local
    this.#key = key
    this.#local = concatBytes(escapeKey(key), this.#suffix)
    return this.#local
  }
}

export class WindowedKeys {
  readonly suffixBytes: number

  constructor(suffixBytes: number) {
    this.suffixBytes = suffixBytes
  }

  /** The serialized key without its window. */
  innerKey(local: string): string {
    const key = local.slice(0, -this.suffixBytes - KEY_END.length)
    return key.includes('\0') ? key.replaceAll(ESCAPED_ZERO, '\0') : key
  }

  /** The time that retention applies to: a window's start or a session's end. */
  timeMs(local: string): number {
    return decodeInt64(local, local.length - this.suffixBytes)
  }

  toChangelog(local: string): string {
    return this.innerKey(local) + local.slice(-this.suffixBytes)
  }

  fromChangelog(key: string): string {
    return keyPrefix(key.slice(0, -this.suffixBytes)) + key.slice(-this.suffixBytes)
  }
}

/** The suffix is the window's start and a 32-bit sequence number. */
export const WINDOW_KEYS: WindowedKeys = new WindowedKeys(12)
/** The suffix is the session's end and start. */
export const SESSION_KEYS: WindowedKeys = new WindowedKeys(16)

export interface TimeRange extends ByteRange {
  readonly minTimeMs: number
  readonly maxTimeMs: number
}

/** The entries of one key, or of all keys if `key` is null, with times from `fromMs` to `toMs`. */
export function timeRange(
  key: string | null,
  fromMs: number,
  toMs: number,
  isReverse: boolean,
): TimeRange {
  const minTimeMs = Math.min(Math.max(Math.ceil(checkBound(fromMs)), 0), 2 ** 53)
  const maxTimeMs = Math.max(Math.min(Math.floor(checkBound(toMs)), Number.MAX_SAFE_INTEGER), -1)
  if (key === null) return { from: '', to: null, isReverse, minTimeMs, maxTimeMs }
  const prefix = keyPrefix(key)
  const from = prefix + encodeInt64(minTimeMs)
  return { from, to: prefix + encodeInt64(maxTimeMs + 1), isReverse, minTimeMs, maxTimeMs }
}

export function checkBound(timeMs: number): number {
  if (typeof timeMs === 'number' && !Number.isNaN(timeMs)) return timeMs
  throw new TypeError(`A time must be a number of milliseconds, not ${describeValue(timeMs)}`)
}

/** Whether a window can start or end at this time. */
export function isWindowTime(timeMs: number): boolean {
  return Number.isSafeInteger(checkBound(timeMs)) && timeMs >= 0
}
