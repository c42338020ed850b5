import { nearestHint, OptionError } from '../tool-errors.ts'

/** The value of an option. `shown` is its placeholder in the help. */
export interface OptionArgument {
  readonly kind: 'required' | 'optional'
  readonly type: 'String' | 'Integer' | 'Long'
  readonly shown: string
  readonly defaultValue?: string
  /** Splits one argument into several values. */
  readonly separator?: string
}

export interface OptionSpec {
  readonly name: string
  readonly description: string
  readonly argument?: OptionArgument
}

const INT_RANGE = 0x8000_0000n
const LONG_RANGE = 0x8000_0000_0000_0000n

export function flag(name: string, description: string): OptionSpec {
  return { name, description }
}

export function option(
  name: string,
  description: string,
  shown: string,
  more: Partial<OptionArgument> = {},
): OptionSpec {
  return { name, description, argument: { kind: 'required', type: 'String', shown, ...more } }
}

/** Values are converted on access, as in jopt-simple, the parser of Kafka's tools. */
export class ParsedOptions {
  readonly #specs: ReadonlyMap<string, OptionSpec>
  readonly #values = new Map<string, string[]>()
  /** Option names in command-line order, including repeats. */
  readonly names: string[] = []
  readonly positionals: string[] = []

  constructor(specs: ReadonlyMap<string, OptionSpec>) {
    this.#specs = specs
  }

  add(name: string, value: string | null): void {
    this.names.push(name)
    const values = this.#values.get(name) ?? []
    this.#values.set(name, values)
    if (value === null) return
    const separator = this.#specs.get(name)?.argument?.separator
    values.push(...(separator === undefined ? [value] : value.split(separator)))
  }

  has(name: string): boolean {
    return this.#values.has(name)
  }

  values(name: string): readonly string[] {
    const explicit = this.#values.get(name)
    if (explicit !== undefined && explicit.length > 0) return explicit
    const { defaultValue } = this.#specs.get(name)?.argument ?? {}
    return defaultValue === undefined ? [] : [defaultValue]
  }

  /** The value, the default or null. Throws `OptionError` if the option was repeated. */
  value(name: string): string | null {
    const values = this.values(name)
    if (values.length > 1) {
      throw new OptionError(
        `Found multiple arguments for option ${name}, but you asked for only one`,
      )
    }
    return values[0] ?? null
  }

  /** Throws `OptionError` unless the value is an integer in the range of its type. */
  number(name: string): number | null {
    const text = this.value(name)
    if (text === null) return null
    const range = this.#specs.get(name)?.argument?.type === 'Long' ? LONG_RANGE : INT_RANGE
    const number = /^[+-]?\d+$/.test(text) ? BigInt(text.replace('+', '')) : null
    if (number === null || number < -range || number >= range) {
      throw new OptionError(`Cannot parse argument '${text}' of option ${name}`)
    }
    return Number(number)
  }
}

/**
 * Parses like jopt-simple without abbreviations: `--name value`, `--name=value` or `-name`. A
 * required value may start with a dash, and an optional number may be negative. Throws `OptionError`.
 */
export function parseOptions(specs: readonly OptionSpec[], args: readonly string[]): ParsedOptions {
  const byName = new Map(specs.map((spec) => [spec.name, spec]))
  const parsed = new ParsedOptions(byName)
  const rest = [...args]
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === '--') break
    if (!word.startsWith('-') || word === '-') {
      parsed.positionals.push(word)
      continue
    }
    const isLong = word.startsWith('--')
    const at = word.indexOf('=')
    const name = word.slice(isLong ? 2 : 1, at < 0 ? undefined : at)
    const spec = byName.get(name)
    // jopt-simple reads an unknown `-abc` as one-letter options, so it reports the first letter.
    if (spec === undefined) {
      const known = specs.map((each) => `--${each.name}`)
      const problem = `${isLong ? name : name.slice(0, 1)} is not a recognized option`
      throw new OptionError(problem, nearestHint(`--${name}`, known))
    }
    parsed.add(name, argumentOf(spec, at < 0 ? null : word.slice(at + 1), rest))
  }
  parsed.positionals.push(...rest)
  return parsed
}

function argumentOf(spec: OptionSpec, inlineValue: string | null, rest: string[]): string | null {
  if (spec.argument === undefined) return null
  if (inlineValue !== null) return inlineValue
  const next = rest[0]
  const isNumber = spec.argument.type !== 'String' && /^-\d+$/.test(next ?? '')
  const isAbsent = next === undefined || (next.startsWith('-') && !isNumber)
  if (spec.argument.kind === 'optional' && isAbsent) return null
  if (next === undefined) throw new OptionError(`Option ${spec.name} requires an argument`)
  rest.shift()
  return next
}
