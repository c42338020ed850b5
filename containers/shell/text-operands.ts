// The command line and the input files of the text utilities.
import { isUtf8 } from 'node:buffer'
import { parseArgs } from 'node:util'
import { messageOf } from '../../src/base/errors.ts'
import { readInputs, type CommandCall } from './command.ts'
import { reject } from './library-utilities.ts'

/** The values of each option, by its letter if it has one. */
export type Options = ReadonlyMap<string, readonly string[]>

/** In `known`, `e:regexp=` is an option with a letter and a value. Throws `UnsupportedCall`. */
export function parseOptions(
  program: string,
  args: readonly string[],
  known: string,
): { options: Options; positionals: string[] } {
  const entries = [...known.matchAll(/(?:(\w):)?([\w-]+)(=?)/g)].map(
    ([, short, name = '', equals]) =>
      [name, { type: equals ? 'string' : 'boolean', ...(short && { short }) }] as const,
  )
  const config = Object.fromEntries(entries)
  const { tokens, positionals } = parseArgs({ args, options: config, strict: false, tokens: true })

  const options = new Map<string, string[]>()
  for (const token of tokens) {
    if (token.kind !== 'option') continue

    const key = (config[token.name] ?? reject(program, token.rawName)).short ?? token.name
    options.set(key, [...(options.get(key) ?? []), token.value ?? ''])
  }
  return { options, positionals }
}

export class Operands {
  /** The messages about files that could not be read. */
  errors = ''
  readonly #program: string
  readonly #call: CommandCall
  #hasInvalidBytes = false

  constructor(program: string, call: CommandCall) {
    this.#program = program
    this.#call = call
  }

  /** Returns null for a missing file or a directory. */
  read(path: string): string | null {
    try {
      const bytes = Buffer.from(readInputs(this.#call, [path]).join(''), 'latin1')
      this.#hasInvalidBytes ||= !isUtf8(bytes)
      return String(bytes)
    } catch (error) {
      this.errors += `${this.#program}: ${messageOf(error)}\n`
      return null
    }
  }

  /** Throws `UnsupportedCall` if the text has lost bytes of the input. */
  checkOutput(text: string): string {
    const isDamaged = this.#hasInvalidBytes && text.includes('\uFFFD')
    return isDamaged ? reject(this.#program, 'input that is not UTF-8') : text
  }
}
