import { parseArgs, type ParseArgsOptionsConfig } from 'node:util'
import { ProgramExit, unsupported } from './outcome.ts'

export interface Flag {
  readonly name: string
  readonly value: string
}

export interface FlagSyntax {
  readonly program: string
  /** Separated by white space: `name` or `name|n`, followed by `=` if the option has a value. */
  readonly options: string
  /** The exit code for a missing or invalid value. Default: 1. */
  readonly usageExitCode?: number
  /** Go's programs also accept `-n=value` and `--switch=false`. */
  readonly isGo?: boolean
}

/** A command line in getopt syntax. An option that the syntax lacks throws `UnsupportedCall`. */
export class Flags {
  /** In command-line order. A switch has the value `true` or `false`. */
  readonly given: Flag[] = []
  readonly positionals: readonly string[]
  readonly #syntax: FlagSyntax

  constructor(args: readonly string[], syntax: FlagSyntax) {
    const options = optionsOf(syntax.options)
    const { tokens, positionals } = parseArgs({ args, options, strict: false, tokens: true })
    this.positionals = positionals
    this.#syntax = syntax

    for (const token of tokens) {
      if (token.kind !== 'option') continue
      const { name, rawName, value, inlineValue } = token
      if (!Object.hasOwn(options, name)) throw unsupported(`${syntax.program} ${rawName}`)

      if (options[name]?.type === 'boolean') {
        this.given.push({ name, value: String(this.#isOn(rawName, value)) })
      } else if (value === undefined) {
        throw this.usageError(`option ${rawName} requires a value`)
      } else {
        const mayHaveSign = syntax.isGo === true && inlineValue && !rawName.startsWith('--')
        this.given.push({ name, value: mayHaveSign ? value.replace(/^=/, '') : value })
      }
    }
  }

  /** Whether a switch is on. */
  has(name: string): boolean {
    return this.value(name) === 'true'
  }

  /** The last value under any of the names. */
  value(...names: readonly string[]): string | undefined {
    return this.values(...names).at(-1)
  }

  values(...names: readonly string[]): string[] {
    return this.given.filter(({ name }) => names.includes(name)).map(({ value }) => value)
  }

  /** The values of an option that also takes comma-separated lists. */
  list(name: string): string[] {
    return this.values(name).flatMap((value) => (value === '' ? [] : value.split(',')))
  }

  integer(name: string): number | undefined {
    return this.#number(name, /^[+-]?\d{1,9}$/)
  }

  /** Converts an option in seconds. */
  durationMs(name: string): number | undefined {
    const seconds = this.#number(name, /^\d{0,15}\.?\d+$/)
    return seconds === undefined ? undefined : Math.ceil(seconds * 1000)
  }

  usageError(problem: string): ProgramExit {
    const { program, usageExitCode = 1 } = this.#syntax
    return new ProgramExit(usageExitCode, `${program}: ${problem}`)
  }

  #number(name: string, pattern: RegExp): number | undefined {
    const text = this.value(name)
    if (text === undefined) return undefined
    if (pattern.test(text)) return Number(text)
    throw this.usageError(`invalid number "${text}" for option ${name}`)
  }

  #isOn(option: string, value: string | undefined): boolean {
    if (value === undefined) return true
    if (this.#syntax.isGo === true && /^(1|0|t|f|true|false)$/i.test(value))
      return /^[1t]/i.test(value)
    throw this.usageError(`option ${option} does not take that value`)
  }
}

export function optionsOf(table: string): ParseArgsOptionsConfig {
  const options: ParseArgsOptionsConfig = {}
  for (const [, name = '', short, sign] of table.matchAll(/([^\s|=]+)(?:\|(\S))?(=)?/g)) {
    const letter = name.length === 1 ? name : short
    options[name] = { type: sign ? 'string' : 'boolean', ...(letter && { short: letter }) }
  }
  return options
}

/** Splits at the first separator. The second part is undefined if there is none. */
export function splitPair(text: string, separator: string): [string, string | undefined] {
  const at = text.indexOf(separator)
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + separator.length)]
}
