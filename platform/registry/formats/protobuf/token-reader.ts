// Reads names, literals and options exactly as written, from the tokenizer of protobufjs.
import type * as Protobuf from 'protobufjs'
import { lazyPackage } from '../../../../src/base/lazy-package.ts'
import { checkSchemaDepth, InvalidSchemaError } from '../schema-format.ts'
import { parseFloating, parseIntLiteral, unescapeBytes } from './literals.ts'
import { excerpt, isIdentifier, type Option, type OptionValue } from './model.ts'

const protobuf = lazyPackage<typeof Protobuf>('protobufjs')

/** A string is one token: this prefix and its bytes in hexadecimal. */
const STRING_PREFIX = '#'
const COMMENT_OR_STRING =
  /\/\/[^\n\r]*|\/\*[^]*?(\*\/|$)|"[^"\\\n]*(?:\\.[^"\\\n]*)*("?)|'[^'\\\n]*(?:\\.[^'\\\n]*)*('?)|#/g
const NAME_PART = String.raw`(?:[A-Za-z_]\w*|\(\.?[A-Za-z_][\w.]*\))`
const OPTION_NAME = new RegExp(`^${NAME_PART}(?:\\.${NAME_PART})*$`)
const MEMBER_NAME = /^(?:[A-Za-z_][\w.]*|\[[\w./]+\])$/

function syntaxError(line: number, reason: string): InvalidSchemaError {
  return new InvalidSchemaError(`Syntax error in line ${line}: ${reason}`)
}

/** Also removes comments, which the tokenizer misses directly after a name. */
function maskStrings(text: string): string {
  return text.replaceAll(COMMENT_OR_STRING, (match, commentEnd, double, single, offset: number) => {
    const error = (reason: string): Error =>
      syntaxError(text.slice(0, offset).split('\n').length, reason)
    if (match === STRING_PREFIX) throw error(`unexpected "${match}"`)
    if (commentEnd === '') throw error('a comment is not closed')
    if (match.startsWith('/')) return ` ${match.replaceAll(/[^\n]+/g, '')}`
    if ((double ?? single) === '') throw error('a string is not closed')
    const bytes = unescapeBytes(match.slice(1, -1))
    if (bytes === null) throw error('a string has an invalid escape sequence')
    return ` ${STRING_PREFIX}${bytes.toString('hex')} `
  })
}

/** Every method throws `InvalidSchemaError`. */
export class TokenReader {
  readonly #tokens: Protobuf.ITokenizerHandle

  constructor(text: string) {
    this.#tokens = protobuf().tokenize(`${maskStrings(text)} `, false)
  }

  peek(): string | null {
    return this.#tokens.peek()
  }

  next(): string {
    if (this.peek() === null) throw this.unexpected('more text')
    return this.#tokens.next() as string
  }

  accept(token: string): boolean {
    return this.#tokens.skip(token, true)
  }

  acceptAny<Token extends string>(...tokens: Token[]): Token | null {
    return tokens.find((token) => this.accept(token)) ?? null
  }

  expect(token: string): void {
    if (!this.accept(token)) throw this.unexpected(`"${token}"`)
  }

  error(reason: string): InvalidSchemaError {
    return syntaxError(this.#tokens.line, reason)
  }

  unexpected(expected: string): InvalidSchemaError {
    const token = this.peek()
    const found = token === null ? 'the end of the file' : excerpt(token)
    return this.error(`expected ${expected} but found ${this.#isString() ? 'a string' : found}`)
  }

  name(): string {
    if (!isIdentifier(this.peek() ?? '')) throw this.unexpected('a name')
    return this.next()
  }

  /** Reads the name of a type or package, which may have spaces around its dots. */
  dottedName(): string {
    const parts: string[] = []
    do {
      if (!/^[\w.-]+$/.test(this.peek() ?? '')) throw this.unexpected('a name')
      parts.push(this.next())
    } while (parts.at(-1)?.endsWith('.') === true || this.peek()?.startsWith('.') === true)
    return parts.join('')
  }

  integer(): number {
    const number = Number(parseIntLiteral(this.#peekSigned()) ?? NaN)
    if ((number | 0) !== number) throw this.unexpected('a 32-bit integer')
    this.next()
    return number
  }

  /** Reads one or more items with commas between them. */
  separated<Item>(readItem: () => Item): Item[] {
    const items = [readItem()]
    while (this.accept(',')) items.push(readItem())
    return items
  }

  /** Joins adjacent strings. */
  string(): Buffer {
    if (!this.#isString()) throw this.unexpected('a string')
    let hex = ''
    while (this.#isString()) hex += this.next().slice(1)
    return Buffer.from(hex, 'hex')
  }

  option(): Option {
    const name = this.#name(OPTION_NAME, '=')
    return { name, value: this.#value(1) }
  }

  /** Reads the options in brackets, if there are any. */
  trailingOptions(): Option[] {
    if (!this.accept('[')) return []
    const options = this.separated(() => this.option())
    this.expect(']')
    return options
  }

  #peekSigned(): string {
    return (this.accept('-') ? '-' : '') + (this.peek() ?? '')
  }

  #isString(): boolean {
    return this.peek()?.startsWith(STRING_PREFIX) === true
  }

  /** Reads a name that may have spaces around its punctuation, and the token after it. */
  #name(pattern: RegExp, end: string): string {
    const words: string[] = []
    while (/^[\w.(/)]/.test(this.peek() ?? '')) words.push(this.next())
    const joined = words.join(' ').replaceAll(/ ?([.(/)]) ?/g, '$1')
    const name = end === ']' ? `[${joined}]` : joined
    if (!pattern.test(name)) throw this.error(`${excerpt(name)} is not a valid option name`)
    this.expect(end)
    return name
  }

  #value(depth: number): OptionValue {
    checkSchemaDepth(depth)
    if (this.#isString()) return { kind: 'string', bytes: this.string() }
    if (this.accept('{')) return this.#members('}', depth)
    if (this.accept('<')) return this.#members('>', depth)
    if (this.accept('[')) {
      const items: OptionValue[] = []
      while (!this.accept(']')) {
        items.push(this.#value(depth + 1))
        if (this.peek() !== ']') this.expect(',')
      }
      return { kind: 'list', items }
    }
    const text = this.#peekSigned()
    if (parseFloating(text) === null && !text.split('.').every(isIdentifier)) {
      throw this.unexpected('a value')
    }
    this.next()
    return { kind: 'word', text }
  }

  /** Reads a message in Protobuf's text format. */
  #members(closing: string, depth: number): OptionValue {
    const members: Option[] = []
    while (!this.accept(closing)) {
      if (!MEMBER_NAME.test(this.peek() ?? '') && this.peek() !== '[')
        throw this.unexpected('a name')
      const name = this.accept('[') ? this.#name(MEMBER_NAME, ']') : this.next()
      this.accept(':')
      members.push({ name, value: this.#value(depth + 1) })
      if (!this.accept(',')) this.accept(';')
    }
    return { kind: 'message', members }
  }
}
