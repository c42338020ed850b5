import { types } from 'node:util'
import type { Properties } from '../api/plugin-types.ts'
import { decimalText, javaText } from '../api/data/java-text.ts'
import { Decimal, Instant } from '../api/data/logical.ts'
import { Struct } from '../api/data/struct.ts'
import { isMap, type Value } from '../api/data/value.ts'

/** Connect data as plain JavaScript: maps and structs are objects, and decimals are strings. */
export type Plain =
  | null
  | boolean
  | number
  | bigint
  | string
  | Buffer
  | Date
  | readonly Plain[]
  | { readonly [name: string]: Plain }

/** Settings by name. Numbers and booleans are converted to strings. */
export type TestSettings = Readonly<Record<string, string | number | boolean>>

export function toProperties(settings: TestSettings): Properties {
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)]))
}

export function toPlain(value: Value): Plain {
  if (value === null || typeof value !== 'object' || Buffer.isBuffer(value)) return value
  if (value instanceof Instant) return new Date(value.epochMs)
  if (value instanceof Decimal) return decimalText(value)
  if (value instanceof Struct) {
    return Object.fromEntries(
      value.schema.fields.map(({ name }) => [name, toPlain(value.get(name))]),
    )
  }
  if (isMap(value)) {
    return Object.fromEntries([...value].map(([key, item]) => [javaText(key), toPlain(item)]))
  }
  return value.map(toPlain)
}

/** Connect data passes through unchanged, so a test can also send a `Struct`. */
function toConnectValue(plain: Plain | Value): Value {
  if (plain === null || typeof plain !== 'object' || Buffer.isBuffer(plain)) return plain
  if (types.isDate(plain)) return new Instant(plain.getTime())
  const isConnect =
    plain instanceof Instant ||
    plain instanceof Decimal ||
    plain instanceof Struct ||
    types.isMap(plain)
  if (isConnect) return plain
  if (Array.isArray(plain)) return (plain as readonly Plain[]).map(toConnectValue)
  return new Map(
    Object.entries(plain as object).map(([key, item]) => [key, toConnectValue(item as Plain)]),
  )
}

/** Like `toConnectValue`, but later changes to the argument do not affect the result. */
export function captureValue(plain: Plain | Value): Value {
  const value = toConnectValue(plain)
  if (Buffer.isBuffer(value)) return Buffer.from(value)
  if (Array.isArray(value)) return value.map(captureValue)
  if (!types.isMap(value)) return value

  const entries = [...value]
  return new Map(entries.map(([key, item]) => [key, captureValue(item)]))
}
