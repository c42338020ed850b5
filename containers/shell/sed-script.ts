import { reject } from './library-utilities.ts'
import { PosixRegex } from './posix-regex.ts'
import { formatAll } from './printf.ts'

/** A null regex stands for the one that was used last. */
export type SedAddress =
  | { readonly kind: 'line'; readonly line: number; readonly step: number }
  | { readonly kind: 'following'; readonly count: number }
  | { readonly kind: 'last' }
  | { readonly kind: 'regex'; readonly regex: PosixRegex | null }

export interface Instruction {
  readonly first: SedAddress | undefined
  readonly last: SedAddress | undefined
  readonly isNegated: boolean
  readonly name: string
  /** A text, label, path or exit code. For `s` its flags, and for `y` the characters to replace. */
  readonly argument: string
  /** Of `s` and `y`. */
  readonly replacement?: string
  readonly regex?: PosixRegex | null
  /** The index at which a branch continues, or a block whose address does not match. */
  target?: number
}

const SET = String.raw`\[\^?\]?(?:\[:\w+:\]|[^\]\n])*\]`
const CHARACTER_ESCAPE = /^\\([afnrtv]|x[0-7][\da-f]|o[01][0-7]{2})$/i

export class SedParser {
  readonly #isExtended: boolean
  #rest: string

  constructor(script: string, isExtended: boolean) {
    this.#rest = script
    this.#isExtended = isExtended
  }

  /** Throws `UnsupportedCall`. */
  parse(): Instruction[] {
    const instructions: Instruction[] = []
    const blocks: Instruction[] = []
    while (this.#take(/^(?:[\s;]|#.*)*/) !== undefined && this.#rest !== '') {
      const instruction = this.#instruction()
      if (instruction.name === '{') blocks.push(instruction)
      if (instruction.name === '}') (blocks.pop() ?? this.#reject()).target = instructions.length
      instructions.push(instruction)
    }
    if (blocks.length > 0) reject('sed', 'an unmatched {')

    for (const branch of instructions.filter(({ name }) => 'btT'.includes(name))) {
      const label = branch.argument
      const index = instructions.findIndex(({ name, argument }) => name + argument === `:${label}`)
      if (index < 0 && label !== '') reject('sed', `the undefined label ${label}`)
      branch.target = index < 0 ? instructions.length : index
    }
    return instructions
  }

  #instruction(): Instruction {
    const first = this.#address()
    const last = this.#take(/^\s*,\s*/) === undefined ? undefined : this.#address()
    const isNegated = this.#take(/^\s*!/) !== undefined
    const name = this.#take(/^\s*([{}=:abcdDFgGhHilnNpPqQrRstTwxyz])/) ?? this.#reject()

    const instruction = { first, last, isNegated, name, ...this.#operands(name) }
    if (!/[{:]/.test(name) && !/^[ \t]*([;\n}#]|$)/.test(this.#rest)) this.#reject()
    return instruction
  }

  #address(): SedAddress | undefined {
    if (this.#take(/^\$/) !== undefined) return { kind: 'last' }

    const count = this.#take(/^\+(\d+)/)
    if (count !== undefined) return { kind: 'following', count: Number(count) }

    const line = this.#take(/^\d+/)
    if (line !== undefined)
      return { kind: 'line', line: Number(line), step: Number(this.#take(/^~(\d+)/) ?? 0) }

    const delimiter = this.#take(/^\/|^\\(.)/)
    if (delimiter === undefined) return undefined

    const source = this.#until(delimiter, true)
    return { kind: 'regex', regex: this.#compile(source, this.#take(/^[IM]*/) ?? '') }
  }

  #operands(name: string): Pick<Instruction, 'argument' | 'replacement' | 'regex'> {
    if ('aic'.includes(name)) {
      const text = this.#take(/^[ \t]*(?:\\\n|\\(?![\\]))?((?:\\[^]|[^\n])*)/) ?? ''
      return { argument: unescape(text).replaceAll(/\\(.)/gs, '$1') }
    }
    if ('rRw'.includes(name)) return { argument: this.#take(/^ *(.+)/) ?? this.#reject() }
    if (':btT'.includes(name)) return { argument: this.#take(/^[ \t]*([^\s;}]*)/) ?? '' }
    if ('qQ'.includes(name)) return { argument: this.#take(/^ *(\d*)/) ?? '' }
    if (!'sy'.includes(name)) return { argument: '' }

    const delimiter = this.#take(/^[^\\\n]/) ?? this.#reject()
    const source = this.#until(delimiter, name === 's')
    const replacement = this.#until(delimiter, false)
    if (name === 's') {
      const flags = this.#take(/^(?: *[gpiImM\d])*/) ?? ''
      return { argument: flags, replacement, regex: this.#compile(source, flags) }
    }

    const from = source.replaceAll(/\\(.)/gs, '$1')
    const to = replacement.replaceAll(/\\(.)/gs, '$1')
    if (Array.from(from).length !== Array.from(to).length) this.#reject()
    return { argument: from, replacement: to }
  }

  /** Takes the text before the delimiter, which may occur in the set of a regex. */
  #until(delimiter: string, isRegex: boolean): string {
    const code = `\\u{${delimiter.charCodeAt(0).toString(16)}}`
    const item = String.raw`${isRegex ? `${SET}|` : ''}\\[^]|[^\\\n${isRegex ? '[' : ''}]`
    const text = this.#take(new RegExp(`^((?:(?!${code})(?:${item}))*)${code}`, 'u'))

    return unescape(text ?? this.#reject(), isRegex).replaceAll(/\\(.)/gs, (escape, character) =>
      character === delimiter && (isRegex || delimiter !== '&') ? delimiter : escape,
    )
  }

  #compile(source: string, flags: string): PosixRegex | null {
    if (source === '') return null
    return new PosixRegex(source, {
      isExtended: this.#isExtended,
      ignoresCase: /i/i.test(flags),
      isMultiline: /m/i.test(flags),
    })
  }

  /** Consumes a match, and returns its first group or its text. */
  #take(pattern: RegExp): string | undefined {
    const match = pattern.exec(this.#rest)
    this.#rest = this.#rest.slice(match?.[0].length ?? 0)
    return match?.[1] ?? match?.[0]
  }

  #reject(): never {
    return reject('sed', `the script at "${this.#rest.split('\n')[0]}"`)
  }
}

/** Replaces escapes such as `\t` and `\x27`. Outside a regex, the character has no special meaning. */
function unescape(text: string, isRegex = false): string {
  return text.replaceAll(/\\(x[\da-fA-F]{2}|[od]\d{3}|.)/gs, (escape: string) => {
    if (!CHARACTER_ESCAPE.test(escape) || /^\\[A-Z]/.test(escape))
      return escape.length > 2 ? reject('sed', escape) : escape

    const character = String(formatAll(escape.replace('o', ''), []))
    return isRegex ? character : character.replace(/[&\\]/, '\\$&')
  })
}
