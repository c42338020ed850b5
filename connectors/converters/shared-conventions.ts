// The schema parameters and name rules that Confluent's converters have in common.
import type { Schema } from '../../connect/api/index.ts'

export const GENERALIZED_ENUM = 'org.apache.kafka.connect.data.Enum'
export const GENERALIZED_UNION = 'org.apache.kafka.connect.data.Union'
export const PRECISION = 'connect.decimal.precision'

export interface ConnectEnum {
  /** Empty if the enum comes from JSON Schema. */
  readonly name: string
  readonly symbols: readonly (readonly [symbol: string, value: string])[]
}

/** Reads the generalized enum parameters, or those under `formatKey`. Null if there are no symbols. */
export function findEnum({ parameters }: Schema, formatKey: string): ConnectEnum | null {
  const key = parameters?.[GENERALIZED_ENUM] === undefined ? formatKey : GENERALIZED_ENUM
  const name = parameters?.[key]
  if (name === undefined) return null
  const symbols = Object.entries(parameters ?? {})
    .filter(([each]) => each.startsWith(`${key}.`))
    .map(([each, value]) => [each.slice(key.length + 1), value] as const)
  return symbols.length === 0 ? null : { name, symbols }
}

/** URL-encodes a name like Java, so `a/b` becomes `a_2Fb`, and puts `x` before an invalid start. */
export function scrub(name: string, invalidStart: RegExp): string {
  const encoded = new URLSearchParams({ name }).toString().slice('name='.length)
  return encoded.replace(invalidStart, 'x$&').replaceAll(/\W/g, '_')
}
