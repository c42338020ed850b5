import { invalidValue, parseConfigValue, type ConfigValue } from '../../src/base/config-value.ts'
import { present } from '../../src/base/assert.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { listenerPrefix } from '../../src/base/with-prefix.ts'
import { brokerConfigDef } from '../config/config.ts'

/** Reports a setting that is ignored or leaves a check disabled. */
export type WarnOfSetting = (setting: string, reason: string) => void

/**
 * Typed broker configs for one listener, or for one of its SASL mechanisms. The most specific name
 * wins: `listener.name.L.MECHANISM.x`, then `listener.name.L.x`, then `x`. The getters throw a
 * `ConfigError` that contains the name as it was configured.
 */
export class SecuritySettings {
  /** The most specific prefix. */
  readonly prefix: string
  readonly #originals: Readonly<Record<string, string>>
  readonly #prefixes: readonly string[]

  constructor(originals: Readonly<Record<string, string>>, listener: string, mechanism?: string) {
    const ofListener = listenerPrefix(listener)
    const own = mechanism === undefined ? '' : `${mechanism.toLowerCase()}.`
    this.prefix = ofListener + own
    this.#originals = originals
    this.#prefixes = [this.prefix, ...(own === '' ? [] : [own, ofListener]), '']
  }

  /** The name under which the config is set, or its most specific name if it is not set. */
  nameOf(key: string): string {
    const prefix = this.#prefixes.find((each) => this.#originals[each + key] !== undefined)
    return (prefix ?? this.prefix) + key
  }

  /** The configured text, or null if it is unset or blank. */
  optional(key: string): string | null {
    return this.#originals[this.nameOf(key)]?.trim() || null
  }

  string(key: string): string {
    return this.#value(key) as string
  }

  boolean(key: string): boolean {
    return this.#value(key) as boolean
  }

  list(key: string): readonly string[] {
    return (this.#value(key) as readonly string[]).filter((item) => item !== '')
  }

  number(key: string, min = -Infinity): number {
    const value = this.#value(key) as number
    if (value >= min) return value
    throw new ConfigError(
      invalidValue(this.nameOf(key), String(value), `Value must be at least ${min}`),
    )
  }

  /** Kafkette cannot load Java classes, so a class config must name one that it implements. */
  className(key: string, supported: readonly string[]): string | null {
    const name = this.optional(key)
    if (name === null || supported.includes(name)) return name
    throw this.error(key, `is "${name}", but only ${supported.join(' or ')} is supported`)
  }

  error(key: string, problem: string): ConfigError {
    return new ConfigError(`${this.nameOf(key)} ${problem}`)
  }

  #value(key: string): ConfigValue {
    const { type, defaultValue = null } = present(brokerConfigDef.keys.get(key), key)
    const name = this.nameOf(key)
    const text = this.#originals[name]
    if (text === undefined) return defaultValue
    const parsed = parseConfigValue(type, text)
    if ('problem' in parsed) throw new ConfigError(invalidValue(name, text, parsed.problem))
    return parsed.value
  }
}
