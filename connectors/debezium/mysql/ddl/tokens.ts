import { ConnectError } from '../../../../connect/api/index.ts'

/** The dialect, and the parts of `sql_mode` that change how a statement is parsed. */
export interface SqlMode {
  readonly isMariadb: boolean
  readonly ansiQuotes: boolean
  readonly noBackslashEscapes: boolean
  readonly realAsFloat: boolean
}

export const DEFAULT_SQL_MODE: SqlMode = {
  isMariadb: false,
  ansiQuotes: false,
  noBackslashEscapes: false,
  realAsFloat: false,
}

export interface DdlToken {
  /** A `word` is a keyword or an unquoted identifier, and a `name` is a quoted identifier. */
  readonly kind: 'word' | 'name' | 'string' | 'number' | 'hex' | 'bits' | 'symbol' | 'end'
  /** The text without quotes and escapes. */
  readonly text: string
  readonly start: number
  readonly end: number
}

/** A statement that the connector cannot apply to its table definitions. */
export class DdlError extends ConnectError {}

/** The server executes the contents of a versioned comment, so only its delimiters are skipped. */
const IGNORED = /\s+|\/\*!\d*|\*\/|\/\*[^]*?\*\/|(?:#|--(?=\s|$))[^\n]*/y
const IGNORED_IN_MARIADB = new RegExp(String.raw`/\*M!\d*|${IGNORED.source}`, 'y')
const UNQUOTED = [
  ['hex', /x'([\da-f]*)'|0x([\da-f]+)(?![\w$])/iy],
  ['bits', /b'([01]*)'|0b([01]+)(?![\w$])/iy],
  [
    'number',
    /((?:\d+(?:\.\d*)?|(?<![\w$`"\u0080-\uffff])\.\d+)(?:e[+-]?\d+)?)(?![\w$\u0080-\uffff])/iy,
  ],
  ['word', /([\w$\u0080-\uffff]+)/y],
] as const
const ESCAPES: Readonly<Record<string, string>> = {
  0: '\0',
  b: '\b',
  n: '\n',
  r: '\r',
  t: '\t',
  Z: '\u001A',
  '%': '\\%',
  _: '\\_',
}

/** Reads a statement token by token, so that the rest of an irrelevant one is never scanned. */
export class Tokens {
  readonly sql: string
  readonly mode: SqlMode
  #current: DdlToken

  constructor(sql: string, mode: SqlMode) {
    this.sql = sql
    this.mode = mode
    this.#current = this.#scan(0)
  }

  get current(): DdlToken {
    return this.#current
  }

  /** Whether the current item of a comma-separated list has ended. */
  get isAtItemEnd(): boolean {
    return this.#current.kind === 'end' || this.isAt(',', ')', ';')
  }

  next(): DdlToken {
    const token = this.#current
    if (token.kind === 'end') throw new DdlError('The statement ends unexpectedly')
    this.#current = this.#scan(token.end)
    return token
  }

  /** Whether the current token is one of these upper-case keywords or symbols. */
  isAt(...choices: readonly string[]): boolean {
    const { kind, text } = this.#current
    return (kind === 'word' || kind === 'symbol') && choices.includes(text.toUpperCase())
  }

  /** Consumes the first of the phrases that follows, such as `IF NOT EXISTS`. */
  accept(...phrases: readonly string[]): boolean {
    const first = this.#current
    return phrases.some((phrase) => {
      const matches = phrase.split(' ').every((word) => this.isAt(word) && this.next())
      if (!matches) this.#current = first
      return matches
    })
  }

  expect(phrase: string): void {
    if (!this.accept(phrase)) throw this.unexpected(phrase)
  }

  /** Reads an identifier. Character sets and collations may also be written as strings. */
  name(): string {
    const { kind } = this.#current
    if (kind !== 'word' && kind !== 'name' && kind !== 'string') throw this.unexpected('a name')
    return this.next().text
  }

  /** Skips one token, or a whole group in parentheses. */
  skip(): void {
    let depth = 0
    do {
      if (this.isAt('(')) depth++
      else if (this.isAt(')')) depth--
      this.next()
    } while (depth > 0)
  }

  skipItem(): void {
    while (!this.isAtItemEnd) this.skip()
  }

  /** Reads a comma-separated list in parentheses. */
  list<Item>(readItem: () => Item): Item[] {
    const items: Item[] = []
    this.expect('(')
    do items.push(readItem())
    while (this.accept(','))
    this.expect(')')
    return items
  }

  /** The message omits the statement's text, which may hold a secret. */
  unexpected(expected: string): DdlError {
    return new DdlError(`Expected ${expected} at character ${this.#current.start + 1}`)
  }

  #scan(from: number): DdlToken {
    const { sql } = this
    let start = from
    const ignored = this.mode.isMariadb ? IGNORED_IN_MARIADB : IGNORED
    for (ignored.lastIndex = start; ignored.test(sql);) start = ignored.lastIndex
    const first = sql[start]
    if (first === undefined) return { kind: 'end', text: '', start, end: start }
    if ('`"\''.includes(first)) return this.#scanQuoted(first, start)
    for (const [kind, pattern] of UNQUOTED) {
      pattern.lastIndex = start
      const match = pattern.exec(sql)
      if (match === null) continue
      return { kind, text: match[1] ?? match[2] ?? '', start, end: pattern.lastIndex }
    }
    return { kind: 'symbol', text: first, start, end: start + 1 }
  }

  #scanQuoted(quote: string, start: number): DdlToken {
    const { sql, mode } = this
    const kind = quote === '`' || (quote === '"' && mode.ansiQuotes) ? 'name' : 'string'
    const hasEscapes = kind === 'string' && !mode.noBackslashEscapes
    let text = ''
    for (let at = start + 1; at < sql.length; at++) {
      const character = sql.charAt(at)
      if (character === '\\' && hasEscapes) text += ESCAPES[sql.charAt(++at)] ?? sql.charAt(at)
      else if (character !== quote) text += character
      else if (sql[at + 1] === quote) text += sql.charAt(++at)
      else return { kind, text, start, end: at + 1 }
    }
    throw new DdlError(`The quote at character ${start + 1} is not closed`)
  }
}
