// The ranges, defaults and literals of scalar and enum fields.
import { plainInteger, shortenFloat } from '../../../../src/base/numbers.ts'
import { parseFloating, parseIntLiteral } from './literals.ts'
import { findOption, type ProtoField, type OptionValue, type ScalarType } from './model.ts'

/** An enum is its number. A 64-bit integer is a `bigint` only outside the safe range. */
export type Scalar = number | bigint | boolean | string | Buffer

const INT32 = [-(2 ** 31), 2 ** 31 - 1] as const
const UINT32 = [0, 2 ** 32 - 1] as const
const INT64 = [-(2n ** 63n), 2n ** 63n - 1n] as const
const UINT64 = [0, 2n ** 64n - 1n] as const
const RANGES: Partial<Record<ScalarType, readonly [number | bigint, number | bigint]>> = {
  int32: INT32,
  sint32: INT32,
  sfixed32: INT32,
  uint32: UINT32,
  fixed32: UINT32,
  int64: INT64,
  sint64: INT64,
  sfixed64: INT64,
  uint64: UINT64,
  fixed64: UINT64,
}

/** Returns null if the value does not fit the type. */
export function toScalar(type: ProtoField['type'], value: unknown): Scalar | null {
  if (typeof type === 'object') {
    if (type.kind === 'message') return null
    if (typeof value === 'string') return type.numbersByName.get(value) ?? null
    const number = toScalar('int32', value)
    return type.isOpen || type.namesByNumber.has(number as number) ? number : null
  }
  const range = RANGES[type]
  if (range !== undefined) {
    if (typeof value !== 'bigint' && !Number.isSafeInteger(value)) return null
    const integer = value as number | bigint
    if (integer < range[0] || integer > range[1]) return null
    return typeof integer === 'bigint' ? plainInteger(integer) : integer + 0
  }
  if (type === 'string') return typeof value === 'string' ? value : null
  if (type === 'bool') return typeof value === 'boolean' ? value : null
  if (type === 'bytes') {
    if (!ArrayBuffer.isView(value)) return null
    return Buffer.from(value.buffer, value.byteOffset, value.byteLength)
  }
  if (typeof value !== 'number' && typeof value !== 'bigint') return null
  const number = Number(value)
  const overflows =
    type === 'float' && Number.isFinite(number) && !Number.isFinite(Math.fround(number))
  return overflows ? null : number
}

/** Returns null if the literal does not fit the type. */
export function parseLiteral(type: ProtoField['type'], literal: OptionValue): Scalar | null {
  if (literal.kind === 'string') {
    return type === 'bytes' ? literal.bytes : type === 'string' ? literal.bytes.toString() : null
  }
  if (literal.kind !== 'word' || type === 'string') return null
  const { text } = literal
  if (typeof type === 'object') return toScalar(type, text)
  if (type === 'bool') return text === 'true' || text === 'false' ? text === 'true' : null
  return toScalar(
    type,
    type === 'float' || type === 'double' ? parseFloating(text) : parseIntLiteral(text),
  )
}

/** Like `parseLiteral`, but quotes are optional, because Confluent keeps only a default's text. */
export function parseDefault(type: ProtoField['type'], literal: OptionValue): Scalar | null {
  if (literal.kind !== 'string' && literal.kind !== 'word') return null
  const bytes = literal.kind === 'string' ? literal.bytes : Buffer.from(literal.text)
  const isText = type === 'string' || type === 'bytes'
  return parseLiteral(
    type,
    isText ? { kind: 'string', bytes } : { kind: 'word', text: bytes.toString() },
  )
}

export function toLiteral(type: ProtoField['type'], value: Scalar): OptionValue {
  if (typeof value === 'string') return { kind: 'string', bytes: Buffer.from(value) }
  if (typeof value === 'object') return { kind: 'string', bytes: value }
  const shown = type === 'float' ? shortenFloat(value as number) : nameOrValue(type, value)
  const isName = typeof shown === 'string'
  const text = isName ? shown : String(shown).replace('Infinity', 'inf').replace('NaN', 'nan')
  return { kind: 'word', text: Object.is(value, -0) ? '-0' : text }
}

/** Replaces the number of an enum by its name, if it has one. */
export function nameOrValue(type: ProtoField['type'], value: Scalar): Scalar {
  if (typeof type === 'string' || type.kind === 'message') return value
  return type.namesByNumber.get(value as number) ?? value
}

/** The value of a scalar or enum field that is not set. */
export function defaultOf({ type, options, hasPresence }: ProtoField): Scalar {
  const literal = hasPresence ? findOption(options, 'default') : null
  const declared = literal === null ? null : parseDefault(type, literal)
  if (declared !== null) return declared
  if (typeof type === 'object') return type.kind === 'enum' ? (type.values[0]?.number ?? 0) : 0
  if (type === 'string') return ''
  if (type === 'bytes') return Buffer.alloc(0)
  return type === 'bool' ? false : 0
}
