import { ConfigError } from '../../../src/base/errors.ts'
import type { Serde } from '../api/serde.ts'
import { STRING_SERDE } from './primitive-serdes.ts'
import { describeValue } from './value-checks.ts'

/** Throws `ConfigError` unless `serde` is one. `subject` starts the message. */
export function checkSerde(subject: string, serde: unknown): void {
  const { serialize, deserialize } = (serde ?? {}) as Partial<Serde<unknown>>
  if (typeof serialize === 'function' && typeof deserialize === 'function') return
  const hint = typeof serde === 'function' ? '; call the function to create the serde' : ''
  throw new ConfigError(
    `${subject} must be a serde such as Serdes.string(), not ${describeValue(serde)}${hint}`,
  )
}

/** Validates a serde option, which defaults to `Serdes.string()`. Throws `ConfigError`. */
export function serdeOption(name: string, serde: unknown): Serde<unknown> {
  if (serde === undefined) return STRING_SERDE
  checkSerde(`Option "${name}"`, serde)
  return serde as Serde<unknown>
}
