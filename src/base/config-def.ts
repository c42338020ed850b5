import { assert } from './assert.ts'
import {
  checkConfigValue,
  invalidValue,
  parseConfigValue,
  trimValue,
  type ConfigType,
  type ConfigValue,
} from './config-value.ts'
import { ConfigError, type ConfigProblem } from './errors.ts'
import { nearestName } from './nearest-name.ts'

/** A validator's error message, with or without a kind, or null if the value is valid. */
export type CheckResult = string | ConfigProblem | null

/** The definition of one configuration property (Kafka's `ConfigDef.ConfigKey`). */
export interface ConfigKey {
  readonly name: string
  readonly type: ConfigType
  /** Undefined if the property is required; null if it is unset by default. */
  readonly defaultValue: ConfigValue | undefined
  /** The valid values in the notation of Kafka's documentation, such as `[1,...]`. */
  readonly valid: string | null
  readonly importance: 'high' | 'medium' | 'low'
  readonly isInternal: boolean
  /** A validator for rules that `valid` cannot express. Returns the error message, or null. */
  readonly check?: ((value: ConfigValue) => CheckResult) | undefined
  readonly about?: ConfigKeyMetadata | undefined
}

/** Presentation metadata of a configuration property, as shown by the Connect REST API. */
export interface ConfigKeyMetadata {
  /** One or two sentences for users. */
  readonly documentation?: string
  /** The form section. A property without a group is not shown in forms. */
  readonly group?: string
  /** Position within the group; -1 without a group. */
  readonly order?: number
  /** Width of the input field. Default: `none`. */
  readonly width?: 'none' | 'short' | 'medium' | 'long'
  /** Default: the name. */
  readonly displayName?: string
  /** Names of the properties whose valid values or visibility depend on this one. */
  readonly dependents?: readonly string[]
  readonly recommender?: Recommender
}

/** Recommends values based on the other parsed values (Kafka's `ConfigDef.Recommender`). */
export interface Recommender {
  /** The valid values. An empty list allows any value. */
  validValues?(values: ReadonlyMap<string, ConfigValue>): readonly ConfigValue[]
  /** Default: visible. */
  isVisible?(values: ReadonlyMap<string, ConfigValue>): boolean
}

/** The optional parts of a property's definition. */
export interface ConfigKeyOptions extends ConfigKeyMetadata {
  /** Default: `medium`. */
  readonly importance?: ConfigKey['importance']
  /**
   * The valid values, as written in Kafka's documentation: `[1,...]`, `[1,...,100]`, `[small,
   * large]`, `non-empty string` or `non-empty list`.
   */
  readonly valid?: string
  /** A custom validator. Returns an error message, or null if the parsed value is valid. */
  readonly check?: (value: ConfigValue) => CheckResult
}

/** Defines a property (Kafka's `ConfigDef.define`). An undefined `defaultValue` makes it required. */
export function setting(
  name: string,
  type: ConfigType,
  defaultValue: ConfigValue | undefined,
  options: ConfigKeyOptions & { readonly isInternal?: boolean } = {},
): ConfigKey {
  const { importance = 'medium', valid = null, isInternal = false, check, ...about } = options
  return { name, type, defaultValue, valid, importance, isInternal, check, about }
}

/** An unknown property name and the most similar known name. */
export interface UnknownName {
  readonly name: string
  readonly nearest: string | null
}

/** Defines and parses a set of configuration properties, like Kafka's `ConfigDef`. */
export class ConfigDef {
  readonly keys: ReadonlyMap<string, ConfigKey>

  readonly #noun: string
  readonly #list: readonly ConfigKey[]
  /** A copy of this map is much faster than a new one with a broker's hundreds of keys. */
  readonly #defaults = new Map<string, ConfigValue>()

  /** `noun` names the configured resource in error messages. */
  constructor(keys: readonly ConfigKey[], noun = 'topic') {
    this.#noun = noun
    const byName = new Map<string, ConfigKey>()
    for (const key of keys) {
      byName.set(key.name, key)
      this.#defaults.set(key.name, key.defaultValue ?? null)
    }
    this.keys = byName
    this.#list = [...byName.values()]
  }

  /** Throws `ConfigError` if a value is invalid or a required property is missing. */
  parse(properties: Readonly<Record<string, string>>): Config {
    const values = new Map(this.#defaults)
    this.#list.forEach((key) => {
      const text = properties[key.name]
      if (text !== undefined) values.set(key.name, parseValid(key, text))
      else if (key.defaultValue === undefined) {
        throw new ConfigError(
          `Missing required configuration "${key.name}" which has no default value.`,
          { setting: key.name },
        )
      }
    })
    return new Config(values, properties)
  }

  /** Returns the error message if `text` is not a valid value for `name`, otherwise null. */
  problemWith(name: string, text: string): string | null {
    return this.findProblem(name, text)?.message ?? null
  }

  /** @internal Like `problemWith`, with the kind of the problem. */
  findProblem(name: string, text: string): ConfigProblem | null {
    const key = this.keys.get(name)
    if (key === undefined) return { message: `Unknown ${this.#noun} config name: ${name}` }
    return validateText(key, text)
  }

  unknownNames(properties: Readonly<Record<string, string>>): readonly UnknownName[] {
    return Object.keys(properties)
      .filter((name) => !this.keys.has(name))
      .map((name) => ({ name, nearest: nearestName(name, this.keys.keys()) }))
  }
}

function parseValid(key: ConfigKey, text: string): ConfigValue {
  const parsed = parseConfigValue(key.type, text)
  if ('problem' in parsed) {
    const message = invalidValue(key.name, text, parsed.problem)
    throw new ConfigError(message, { kind: 'wrong-type', setting: key.name })
  }

  const problem = validateParsedValue(key, parsed.value)
  if (problem === null) return parsed.value
  throw new ConfigError(problem.message, { kind: problem.kind, setting: key.name })
}

/** Returns Kafka's error if `text` is not a valid value, otherwise null. */
export function validateText(key: ConfigKey, text: string): ConfigProblem | null {
  const parsed = parseConfigValue(key.type, text)
  if ('value' in parsed) return validateParsedValue(key, parsed.value)
  return { kind: 'wrong-type', message: invalidValue(key.name, text, parsed.problem) }
}

/** Returns Kafka's error if a parsed value is invalid, otherwise null. */
export function validateParsedValue(key: ConfigKey, value: ConfigValue): ConfigProblem | null {
  const violation = checkConfigValue(key, value)
  if (violation === null) return toProblem(key.check?.(value))

  const { kind, shown, problem } = violation
  return { kind, message: invalidValue(key.name, shown, problem) }
}

export function toProblem(result: CheckResult = null): ConfigProblem | null {
  return typeof result === 'string' ? { message: result } : result
}

/** Parsed configuration. Getters assert that the property exists and has the requested type. */
export class Config {
  #values: ReadonlyMap<string, ConfigValue>
  #originals: Readonly<Record<string, string>>
  #trimmed: Readonly<Record<string, string>> | null = null

  constructor(
    values: ReadonlyMap<string, ConfigValue>,
    originals: Readonly<Record<string, string>>,
  ) {
    this.#values = values
    this.#originals = originals
  }

  /** The trimmed but unparsed values of the properties that were set explicitly. */
  get originals(): Readonly<Record<string, string>> {
    this.#trimmed ??= Object.fromEntries(
      Object.entries(this.#originals).map(([name, text]) => [name, trimValue(text)]),
    )
    return this.#trimmed
  }

  /** Replaces all values in place, so that every holder of this object sees a dynamic update. */
  become(other: Config): void {
    this.#values = other.#values
    this.#originals = other.#originals
    this.#trimmed = null
  }

  isSet(name: string): boolean {
    return this.#originals[name] !== undefined
  }

  value(name: string): ConfigValue {
    const value = this.#values.get(name)
    assert(value !== undefined, `${name} is not a defined property`)
    return value
  }

  int(name: string): number {
    return this.#number(name)
  }

  long(name: string): number {
    return this.#number(name)
  }

  double(name: string): number {
    return this.#number(name)
  }

  nullableNumber(name: string): number | null {
    return this.value(name) === null ? null : this.#number(name)
  }

  boolean(name: string): boolean {
    const value = this.value(name)
    assert(typeof value === 'boolean', `${name} is not a boolean`)
    return value
  }

  string(name: string): string {
    const value = this.value(name)
    assert(typeof value === 'string', `${name} is not a string`)
    return value
  }

  nullableString(name: string): string | null {
    return this.value(name) === null ? null : this.string(name)
  }

  /** Returns an empty list if the property is not set. */
  list(name: string): readonly string[] {
    const value = this.value(name)
    if (value === null) return []
    assert(typeof value === 'object', `${name} is not a list`)
    return value
  }

  #number(name: string): number {
    const value = this.value(name)
    assert(typeof value === 'number', `${name} is not a number`)
    return value
  }
}
