import { rejectPromise, type Serde } from '../api/serde.ts'
import type { ValueAndTimestamp } from '../api/stores.ts'
import { LONG_SERDE, STRING_SERDE } from '../serdes/primitive-serdes.ts'
import { describeValue } from '../serdes/value-checks.ts'
import {
  concatBytes,
  decodeInt64,
  encodeInt64,
  encodeInt64Pair,
  INT64_BYTES,
  isAscii,
  toBuffer,
  toByteString,
} from './byte-strings.ts'

/** V8 may represent a longer string as a slice that keeps a much larger string alive. */
const MAX_UNSLICED_LENGTH = 12

/** A serde for byte strings, bound to a store's changelog topic. */
export interface StoreCodec {
  encode(value: unknown): string
  /** Like `encode`, with the timestamp before the value. */
  encodeTimestamped(value: unknown, timestampMs: number): string
  /** Reads from `start` to the end. */
  decode(bytes: string, start: number): unknown
}

/** Strings and longs, the usual keys and counts, are converted without a Buffer in between. */
export function storeCodec(serde: Serde<unknown>, topic: string): StoreCodec {
  const encode = (value: unknown): string =>
    toByteString(rejectPromise(serde.serialize(value, topic), topic))
  const decode = (bytes: string, start: number): unknown =>
    rejectPromise(serde.deserialize(toBuffer(bytes.slice(start)), topic), topic)
  if (serde === STRING_SERDE) {
    return withTimestamps({
      encode: (value) =>
        typeof value === 'string' && value.length <= MAX_UNSLICED_LENGTH && isAscii(value, 0)
          ? value
          : encode(value),
      decode: (bytes, start) => (isAscii(bytes, start) ? bytes.slice(start) : decode(bytes, start)),
    })
  }
  const general = withTimestamps({ encode, decode })
  if (serde === LONG_SERDE) {
    return {
      encode: (value) =>
        Number.isSafeInteger(value) ? encodeInt64(value as number) : encode(value),
      encodeTimestamped: (value, timestampMs) =>
        Number.isSafeInteger(value)
          ? encodeInt64Pair(timestampMs, value as number)
          : general.encodeTimestamped(value, timestampMs),
      decode(bytes, start) {
        const value = bytes.length - start === INT64_BYTES ? decodeInt64(bytes, start) : NaN
        return Number.isSafeInteger(value) ? value : decode(bytes, start)
      },
    }
  }
  return general
}

function withTimestamps({ encode, decode }: Omit<StoreCodec, 'encodeTimestamped'>): StoreCodec {
  return {
    encode,
    encodeTimestamped: (value, timestampMs) => concatBytes(encodeInt64(timestampMs), encode(value)),
    decode,
  }
}

/** Converts the keys and values of one store. A timestamped value starts with its timestamp. */
export class EntryCodec {
  readonly #name: string
  readonly #keys: StoreCodec
  readonly #values: StoreCodec
  readonly #isTimestamped: boolean
  #lastKey: string | null = null
  #lastKeyBytes = ''

  constructor(name: string, keys: StoreCodec, values: StoreCodec, isTimestamped: boolean) {
    this.#name = name
    this.#keys = keys
    this.#values = values
    this.#isTimestamped = isTimestamped
  }

  encodeKey(key: unknown): string {
    if (key === null || key === undefined) {
      throw new TypeError(`A key of store "${this.#name}" cannot be ${String(key)}`)
    }
    if (typeof key !== 'string') return this.#keys.encode(key)
    // A put usually follows a get of the same key.
    if (key !== this.#lastKey) {
      this.#lastKeyBytes = this.#keys.encode(key)
      this.#lastKey = key
    }
    return this.#lastKeyBytes
  }

  decodeKey(bytes: string): unknown {
    return this.#keys.decode(bytes, 0)
  }

  encodeValue(value: unknown): string | null {
    if (value === null || value === undefined) return null
    if (!this.#isTimestamped) return this.#values.encode(value)
    const { value: plain, timestampMs } = value as ValueAndTimestamp<unknown>
    if (!Number.isSafeInteger(timestampMs)) {
      throw new TypeError(
        `Store "${this.#name}" is timestamped and expects { value, timestampMs } with an integer ` +
          `timestamp, but timestampMs is ${describeValue(timestampMs)}`,
      )
    }
    if (plain === null || plain === undefined) return null
    return this.#values.encodeTimestamped(plain, timestampMs)
  }

  decodeValue(bytes: string | null): unknown {
    if (bytes === null) return null
    if (!this.#isTimestamped) return this.#values.decode(bytes, 0)
    return { value: this.#values.decode(bytes, INT64_BYTES), timestampMs: decodeInt64(bytes, 0) }
  }

  /** The value without its timestamp. */
  decodePlainValue(bytes: string | null): unknown {
    return bytes === null ? null : this.#values.decode(bytes, this.#isTimestamped ? INT64_BYTES : 0)
  }
}
