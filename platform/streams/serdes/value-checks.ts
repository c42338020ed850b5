import { inspect, types } from 'node:util'
import { acceptLoss, hasReplacedBytes, INVALID_UTF8 } from '../../../src/base/data-loss.ts'
import type { Header } from '../api/record.ts'

/** False for an array and for a plain object, also one from another realm, such as a jest test. */
export function isClassInstance(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype !== null && Object.getPrototypeOf(prototype) !== null
}

/** `the number 5` or `an instance of Map`, for error messages. */
export function describeValue(value: unknown): string {
  if (value === null || value === undefined) return String(value)
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object') {
    return `the ${typeof value} ${inspect(value, { maxStringLength: 40 })}`
  }
  if (Array.isArray(value)) return 'an array'
  if (types.isDate(value) && Number.isNaN(value.getTime())) return 'an invalid Date'
  const className: unknown = value.constructor?.name
  const isPlain = typeof className !== 'string' || className === 'Object' || className === ''
  return isPlain ? 'an object' : `an instance of ${className}`
}

/** The error for a value that `serde` cannot serialize. */
export function wrongType(serde: string, expected: string, value: unknown): TypeError {
  return new TypeError(
    `${serde} expects ${expected}, but found ${describeValue(value)}; ` +
      'pass a keySerde or valueSerde that matches the data',
  )
}

/** The error for bytes that `serde` cannot deserialize. */
export function wrongBytes(serde: string, expected: string, found: string): RangeError {
  return new RangeError(
    `${serde} expects ${expected}, but found ${found}; use the serde that wrote the data`,
  )
}

/** The error for bytes that `serde` cannot deserialize without changing them. */
export function lossyBytes(serde: string, found: string): RangeError {
  return new RangeError(
    `${serde} found ${found}; use Serdes.bytes() to pass the data through unchanged, or Serdes.lossy(serde) to accept the change`,
  )
}

export function unpairedSurrogate(serde: string): TypeError {
  return new TypeError(
    `${serde} found a string with an unpaired surrogate, which UTF-8 cannot encode; call toWellFormed() to replace it`,
  )
}

export function decodeText(serde: string, bytes: Buffer): string {
  const text = bytes.toString()
  if (!hasReplacedBytes(text, bytes) || acceptLoss(INVALID_UTF8)) return text
  throw lossyBytes(serde, 'bytes that are not valid UTF-8')
}

/** Throws `TypeError` for a header that the producer would change or could not write. */
export function checkHeader({ key, value }: Header): void {
  const data: unknown = value
  if (
    typeof key !== 'string' ||
    !(data === null || typeof data === 'string' || types.isUint8Array(data))
  ) {
    throw new TypeError(
      `a header needs a string as its key and a Buffer or null as its value, not ${describeValue(key)} and ${describeValue(data)}`,
    )
  }
  if (!key.isWellFormed() || (typeof data === 'string' && !data.isWellFormed())) {
    throw unpairedSurrogate('The sink')
  }
}
