import { ConfigError } from '../../src/base/errors.ts'
import { isYamlMapping } from '../../src/real/yaml-file.ts'
import { convertValue } from './merge.ts'

/** A value of a Compose file with its location. The accessors throw `ConfigError`. */
export class ComposeField {
  readonly value: unknown
  readonly file: string
  readonly #path: string

  constructor(value: unknown, file: string, path = '') {
    this.value = value
    this.file = file
    this.#path = path
  }

  /** Such as `compose.yaml: services.kafka.ports[0]`. */
  get location(): string {
    return this.#path === '' ? this.file : `${this.file}: ${this.#path}`
  }

  get isAbsent(): boolean {
    return this.value === undefined || this.value === null
  }

  get isMapping(): boolean {
    return isYamlMapping(this.value)
  }

  get(key: string): ComposeField {
    const mapping = this.#mapping()
    const value = Object.hasOwn(mapping, key) ? mapping[key] : undefined
    return new ComposeField(value, this.file, this.#path === '' ? key : `${this.#path}.${key}`)
  }

  entries(): [string, ComposeField][] {
    return Object.keys(this.#mapping()).map((key) => [key, this.get(key)])
  }

  /** A single value counts as a list of one. */
  items(): ComposeField[] {
    if (!Array.isArray(this.value)) return this.isAbsent ? [] : [this]
    return this.value.map(
      (item, index) => new ComposeField(item, this.file, `${this.#path}[${index}]`),
    )
  }

  text(): string {
    const { value } = this
    if (typeof value === 'string') return value
    if (typeof value === 'number' || typeof value === 'boolean') return String(value)
    throw this.#unexpected('a string')
  }

  optionalText(): string | undefined {
    return this.isAbsent ? undefined : this.text()
  }

  /** Converts the value, whether or not it has the tag `!override`. */
  convert(convert: (field: ComposeField) => unknown): unknown {
    return convertValue(this.value, (value) => convert(this.withValue(value)))
  }

  withValue(value: unknown): ComposeField {
    return new ComposeField(value, this.file, this.#path)
  }

  error(message: string): ConfigError {
    return new ConfigError(`${this.location}: ${message}`)
  }

  #mapping(): Readonly<Record<string, unknown>> {
    if (isYamlMapping(this.value)) return this.value
    if (this.isAbsent) return {}
    throw this.#unexpected('a mapping')
  }

  #unexpected(expected: string): ConfigError {
    const collection = Array.isArray(this.value) ? 'a list' : 'a mapping'
    const found = typeof this.value === 'object' ? collection : `a ${typeof this.value}`
    return this.error(`expected ${expected}, found ${this.isAbsent ? 'nothing' : found}`)
  }
}
