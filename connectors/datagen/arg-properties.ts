import { floatingValue, printJson } from '../../platform/registry/formats/avro/index.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { isJsonObject, type Json } from '../../src/base/exact-json.ts'

export const ARG_PROPERTIES = 'arg.properties'

/** How far a length without an upper bound may exceed its lower bound. */
export const DEFAULT_SPREAD = 15

/** Both ends are inclusive. */
export interface Bounds {
  readonly min: number
  readonly max: number
}

/**
 * The `arg.properties` of a type, or an object within them. It remembers which keys were read, so
 * that the others can be reported. The methods throw `ConfigError`.
 */
export class ArgProperties {
  readonly #name: string
  readonly #json: Readonly<Record<string, Json>>
  readonly #unread: Set<string>
  readonly #children: ArgProperties[] = []

  constructor(json: Json | undefined = {}, name = ARG_PROPERTIES) {
    if (!isJsonObject(json)) throw invalid(name, 'an object', json)
    this.#name = name
    this.#json = json
    this.#unread = new Set(Object.keys(json))
  }

  unreadKeys(): readonly string[] {
    return [
      ...[...this.#unread].map((key) => `${this.#name}.${key}`),
      ...this.#children.flatMap((child) => child.unreadKeys()),
    ]
  }

  has(key: string): boolean {
    return (this.#json[key] ?? null) !== null
  }

  get(key: string): Json | undefined {
    this.#unread.delete(key)
    return this.#json[key] ?? undefined
  }

  object(key: string): ArgProperties {
    const child = new ArgProperties(this.get(key), `${this.#name}.${key}`)
    this.#children.push(child)
    return child
  }

  string(key: string): string | undefined {
    const json = this.get(key)
    if (json === undefined || typeof json === 'string') return json
    throw this.invalid(key, 'a string')
  }

  number(key: string, min: number, max: number): number | undefined {
    const json = this.get(key)
    if (json === undefined) return undefined
    const value = floatingValue(json) ?? NaN
    if (value >= min && value <= max) return value
    throw this.invalid(key, `a number from ${min} to ${max}`)
  }

  integer(key: string, min: bigint, max: bigint): bigint | undefined {
    const json = this.get(key)
    if (json === undefined) return undefined
    const isInteger = typeof json === 'bigint' || typeof json === 'number'
    if (isInteger && json >= min && json <= max) return BigInt(json)
    throw this.invalid(key, `an integer from ${min} to ${max}`)
  }

  /** Reads `length`: a number, or an inclusive `min` and an exclusive `max`. */
  length(): Bounds | null {
    if (!this.has('length')) return null
    const read = (from: ArgProperties, key: string, absent: number): number =>
      Number(from.integer(key, 0n, 2n ** 31n - 1n) ?? absent)
    if (!isJsonObject(this.get('length'))) {
      const exact = read(this, 'length', 0)
      return { min: exact, max: exact }
    }
    const bounds = this.object('length')
    const [min, max] = [read(bounds, 'min', 0), read(bounds, 'max', Infinity)]
    if (min < max && (bounds.has('min') || bounds.has('max'))) return { min, max: max - 1 }
    throw this.invalid('length', 'an object with min, max or both, and min below max')
  }

  /** Rejects the properties that select another way to generate a value than `key` does. */
  checkExclusive(key: 'options' | 'iteration'): void {
    const keys = ['options', 'iteration', 'length', 'regex', 'range']
    const other = keys.find((each) => each !== key && this.has(each))
    if (other !== undefined) throw new ConfigError(`${key} and ${other} cannot be combined`)
  }

  invalid(key: string, expected: string): ConfigError {
    return invalid(`${this.#name}.${key}`, expected, this.#json[key])
  }
}

function invalid(name: string, expected: string, found: Json | undefined): ConfigError {
  const text = found === undefined ? 'nothing' : printJson(found).slice(0, 100)
  return new ConfigError(`${name} must be ${expected}, found ${text}`)
}
