// Parses the JSON that the Java driver accepts: Extended JSON in its current and legacy forms, and
// the shell's syntax, with unquoted names, single quotes, /patterns/ and calls such as ObjectId().
import { DataError } from '../../../connect/api/index.ts'
import { isInt64 } from '../../../src/base/int64.ts'
import { bsonInt32, isDocument, type BsonDocument, type BsonValue } from './bson-values.ts'
import { bsonRegex, callShellFunction, unwrapExtendedJson } from './json-wrappers.ts'
import { MAX_BSON_DEPTH } from './raw-bson.ts'

/** Java does not count a byte order mark or a no-break space as white space. */
const SPACE = /[^\S\ufeff\u00a0\u2007\u202f]*/y
const WORD = /[\p{L}$_][\p{L}\p{Nd}$_]*/uy
const NUMBER = /-?(?:Infinity|\d+(\.\d+)?([eE][+-]?\d+)?)(?=[\s,)\]}]|$)/y
const PATTERN = /\/((?:[^\\/]|\\.)*)\/([imxs]*)/sy
const STRING_STOPS = { '"': /["\\]/g, "'": /['\\]/g } as const
const ESCAPES = new Map(
  Object.entries({ b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', '/': '/', '\\': '\\' }),
)
const CONSTANTS = new Map<string, BsonValue>([
  ['true', true],
  ['false', false],
  ['null', null],
  ['NaN', Number.NaN],
])

/** Parses one value. Throws `DataError`, whose message does not quote the input. */
export function parseBsonValue(text: string): BsonValue {
  const parser = new JsonParser(text)
  const value = parser.readValue(0)
  parser.expectEnd()
  return value
}

/** Java's `BsonDocument.parse`, which ignores any text after the document. Throws `DataError`. */
export function parseBsonDocument(text: string): BsonDocument {
  const value = new JsonParser(text).readValue(0)
  if (isDocument(value)) return value
  throw new DataError('Invalid JSON: expected a document, found another type of value')
}

class JsonParser {
  readonly #text: string
  #at = 0

  constructor(text: string) {
    this.#text = text
  }

  readValue(depth: number): BsonValue {
    if (depth >= MAX_BSON_DEPTH) throw this.#error(`at most ${MAX_BSON_DEPTH} levels of nesting`)
    const first = this.#peek()
    if (first === '"' || first === "'") return this.#readString(first)
    if (this.#accept('{')) return this.#readDocument(depth)
    if (this.#accept('[')) return this.#readList(']', depth)
    const number = this.#match(NUMBER)
    if (number !== null) return this.#toNumber(number)
    const pattern = this.#match(PATTERN)
    if (pattern !== null) return bsonRegex(pattern[1] ?? '', pattern[2] ?? '')
    return this.#readWord(depth)
  }

  expectEnd(): void {
    if (this.#peek() !== undefined) throw this.#error('the end of the text')
  }

  /** As in Java, commas between members are optional, and a trailing one is allowed. */
  #readDocument(depth: number): BsonValue {
    const document: BsonDocument = new Map()
    while (!this.#accept('}')) {
      const first = this.#peek()
      const name = first === '"' || first === "'" ? this.#readString(first) : this.#match(WORD)?.[0]
      if (name === undefined) throw this.#error('a field name or "}"')
      if (!this.#accept(':')) throw this.#error('":"')
      document.set(name, this.readValue(depth + 1))
      this.#accept(',')
    }
    return unwrapExtendedJson(document)
  }

  #readList(closing: string, depth: number): BsonValue[] {
    const items: BsonValue[] = []
    while (!this.#accept(closing)) {
      items.push(this.readValue(depth + 1))
      this.#accept(',')
    }
    return items
  }

  #readWord(depth: number): BsonValue {
    const start = this.#at
    let word = this.#match(WORD)?.[0]
    if (word === 'new' && this.#peek() !== undefined) word = this.#match(WORD)?.[0]
    const constant = CONSTANTS.get(word ?? '')
    if (constant !== undefined) return constant
    const parameters = word !== undefined && this.#accept('(') ? this.#readList(')', depth) : []
    const value = callShellFunction(word ?? '', parameters)
    if (value !== undefined) return value
    this.#at = start
    throw this.#error('a value')
  }

  #toNumber([text, fraction, exponent]: RegExpExecArray): BsonValue {
    const value = Number(text)
    if (fraction !== undefined || exponent !== undefined || text.endsWith('Infinity')) return value
    if (value === (value | 0)) return bsonInt32(value)
    if (Number.isFinite(value) && isInt64(BigInt(text))) return BigInt(text)
    throw this.#error('an integer of at most 64 bits')
  }

  #readString(quote: '"' | "'"): string {
    const stops = STRING_STOPS[quote]
    let result = ''
    for (this.#at += 1; ;) {
      stops.lastIndex = this.#at
      if (!stops.test(this.#text)) throw this.#error('a closing quote')
      result += this.#text.slice(this.#at, stops.lastIndex - 1)
      this.#at = stops.lastIndex
      if (this.#text[this.#at - 1] === quote) return result
      result += this.#readEscape()
    }
  }

  #readEscape(): string {
    const unicode = this.#match(/u([\da-fA-F]{4})/y)
    if (unicode !== null) return String.fromCharCode(Number.parseInt(unicode[1] ?? '', 16))
    const letter = this.#text[this.#at] ?? ''
    const character = letter === '"' || letter === "'" ? letter : ESCAPES.get(letter)
    if (character === undefined) throw this.#error('a valid escape sequence')
    this.#at += 1
    return character
  }

  #peek(): string | undefined {
    const code = this.#text.charCodeAt(this.#at)
    if (code <= 0x20 || code > 0x7e) this.#match(SPACE)
    return this.#text[this.#at]
  }

  #accept(character: string): boolean {
    if (this.#peek() !== character) return false
    this.#at += 1
    return true
  }

  #match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at
    const match = pattern.exec(this.#text)
    if (match !== null) this.#at = pattern.lastIndex
    return match
  }

  #error(expected: string): DataError {
    return new DataError(`Invalid JSON: expected ${expected} at position ${this.#at}`)
  }
}
