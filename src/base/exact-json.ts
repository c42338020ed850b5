/** Parsed JSON. Integers outside the safe range are `bigint`. */
export type Json =
  | null
  | boolean
  | number
  | bigint
  | string
  | readonly Json[]
  | { readonly [name: string]: Json }

/** A number literal as written, which preserves the scale of a decimal such as `12.50`. */
export class ExactNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  toJSON(): unknown {
    return rawJson(this.text)
  }
}

type Reviver = (key: string, value: unknown, context: { readonly source?: string }) => unknown

/** A number that a `number` may not hold exactly. V8 searches for `\d{16}` eight times slower. */
const LONG_NUMBER = new RegExp('\\d'.repeat(16))
/** `JSON.stringify` writes the result as this text. TypeScript's library lacks the function. */
export const rawJson: (text: string) => unknown = (
  JSON as unknown as { rawJSON: (text: string) => unknown }
).rawJSON

/** Like `JSON.parse`, but large integers become `bigint`, and fractions `ExactNumber` on request. */
export function parseExactJson(text: string, keepsFractions = false): Json {
  if (!keepsFractions && !LONG_NUMBER.test(text)) return JSON.parse(text) as Json
  const parse = JSON.parse as (text: string, reviver: Reviver) => unknown
  return parse(text, (_key, value, { source }) => {
    if (typeof value !== 'number' || source === undefined) return value
    if (/^-?\d+$/.test(source)) return Number.isSafeInteger(value) ? value : BigInt(source)
    return keepsFractions ? new ExactNumber(source) : value
  }) as Json
}

/** Compact JSON in which a `bigint` keeps all its digits. */
export function jsonText(value: Json): string {
  return JSON.stringify(value, (_key, item: unknown) =>
    typeof item === 'bigint' ? rawJson(String(item)) : item,
  )
}

export function isJsonObject(value: Json | undefined): value is { readonly [name: string]: Json } {
  return (
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    !(value instanceof ExactNumber)
  )
}

export function isJsonArray(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value)
}
