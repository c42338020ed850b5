import { InvalidSchemaError } from '../schema-format.ts'
import { parseInteger, unescapeBytes } from './literals.ts'
import { excerpt, isIdentifier } from './model.ts'

const SPACE = /\s+|\/\/[^\n\r]*/y
/** A number with an exponent, a word that may contain dots, or any other character. */
const TOKEN = /[\d.]+[eE][+-]\d+|[\w.]+|[^]/y

/** Reads the tokens of .proto text. Every method throws `InvalidSchemaError` with the line. */
export class ProtoTokens {
  /** The current token, with its quotes if it is a string. Empty at the end of the text. */
  current = ''
  readonly #text: string
  #start = 0

  constructor(text: string) {
    this.#text = text
    this.next()
  }

  /** Returns the current token and advances. */
  next(): string {
    const token = this.current
    const start = (this.#start = this.#skipSpace(this.#start + token.length))
    const first = this.#text[start]
    TOKEN.lastIndex = start
    this.current =
      first === '"' || first === "'"
        ? this.#text.slice(start, this.#findClosingQuote(start) + 1)
        : (TOKEN.exec(this.#text)?.[0] ?? '')
    return token
  }

  accept(token: string): boolean {
    if (this.current !== token) return false
    this.next()
    return true
  }

  expect(token: string): void {
    if (!this.accept(token)) throw this.unexpected(`"${token}"`)
  }

  identifier(): string {
    if (!isIdentifier(this.current)) throw this.unexpected('a name')
    return this.next()
  }

  /** A name with dots, which may be split over several lines. */
  qualifiedName(): string {
    if (!/^[A-Za-z_.]/.test(this.current)) throw this.unexpected('a name')
    let part = this.next()
    let name = part
    while (
      /^[\w.]/.test(this.current) &&
      (part.endsWith('.') || (this.current.startsWith('.') && part.includes('.')))
    ) {
      part = this.next()
      name += part
    }
    if (name.replace(/^\./, '').split('.').every(isIdentifier)) return name
    throw this.error(`${excerpt(name)} is not a valid name`)
  }

  integer(): number {
    const sign = this.accept('-') ? '-' : ''
    const value = parseInteger(sign + this.current)
    if (value === null) throw this.unexpected('an integer')
    this.next()
    return Number(value)
  }

  isString(): boolean {
    return this.current.startsWith('"') || this.current.startsWith("'")
  }

  /** Joins adjacent string literals. */
  string(): Buffer {
    if (!this.isString()) throw this.unexpected('a string')
    const parts: Buffer[] = []
    while (this.isString()) {
      const bytes = unescapeBytes(this.current.slice(1, -1))
      if (bytes === null) throw this.error('a string has an invalid escape sequence')
      parts.push(bytes)
      this.next()
    }
    return Buffer.concat(parts)
  }

  unexpected(expected: string): InvalidSchemaError {
    const found = this.current === '' ? 'the end of the file' : excerpt(this.current)
    return this.error(`expected ${expected} but found ${found}`)
  }

  error(reason: string): InvalidSchemaError {
    const line = this.#text.slice(0, this.#start).split('\n').length
    return new InvalidSchemaError(`Syntax error in line ${line}: ${reason}`)
  }

  #skipSpace(start: number): number {
    for (let at = start; ;) {
      SPACE.lastIndex = at
      if (SPACE.test(this.#text)) at = SPACE.lastIndex
      else if (this.#text.startsWith('/*', at)) {
        const end = this.#text.indexOf('*/', at + 2)
        if (end === -1) throw this.error('a comment is not closed')
        at = end + 2
      } else return at
    }
  }

  #findClosingQuote(start: number): number {
    const text = this.#text
    for (let at = start + 1; at < text.length && text[at] !== '\n'; at += 1) {
      if (text[at] === text[start]) return at
      if (text[at] === '\\') at += 1
    }
    throw this.error('a string is not closed')
  }
}
