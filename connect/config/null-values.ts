// Kafka's validation misses a null for a setting that the connector class defines. A distributed
// worker stores the null, and the connector fails when it starts.
import type { RawConfigValues } from '../../src/base/config-validation.ts'
import type { Properties } from '../api/plugin-types.ts'
import { ConnectError } from '../api/errors.ts'

export function withoutNulls(raw: RawConfigValues): Properties {
  return Object.fromEntries(
    Object.entries(raw).flatMap(([name, value]) => (value === null ? [] : [[name, value]])),
  )
}

/** A stored connector configuration as it was submitted. */
export function withNulls(stored: {
  readonly properties: Properties
  readonly nullKeys?: readonly string[]
}): RawConfigValues {
  const { properties, nullKeys = [] } = stored
  return { ...properties, ...Object.fromEntries(nullKeys.map((name) => [name, null])) }
}

/** Kafka's message about the first null value; null if there is none. */
export function describeNullValue(raw: RawConfigValues): string | null {
  const name = Object.keys(raw).find((key) => raw[key] === null)
  return name === undefined
    ? null
    : `Non-string value found in original settings for key ${name}: null`
}

/** Throws `ConnectError` if a value is null. */
export function requireNonNull(raw: RawConfigValues): Properties {
  const problem = describeNullValue(raw)
  if (problem !== null) throw new ConnectError(problem)
  return raw as Properties
}
