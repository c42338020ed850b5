import { fitsDouble } from '../../src/base/record-json.ts'

export const QUOTE = 0x22
export const COMMA = 0x2c
export const COLON = 0x3a
export const OPEN_BRACKET = 0x5b
export const CLOSE_BRACKET = 0x5d
export const OPEN_BRACE = 0x7b
export const CLOSE_BRACE = 0x7d
const SPACE = 0x20
const MINUS = 0x2d
const POINT = 0x2e
const ZERO = 0x30
const BACKSLASH = 0x5c

/** With this many digits, one division by a power of ten gives the nearest double. */
const MAX_DIGITS = 15
/** Enough for any double that Java writes without an exponent. */
const MAX_LITERAL_LENGTH = 21
const LITERALS = [null, true, false].map((value) => ({
  value,
  bytes: new TextEncoder().encode(String(value)),
}))

/**
 * Reads the tokens of JSON for JsonConverter's fast paths. A method returns undefined for text that
 * is invalid or unusual, such as a number that a double cannot hold.
 */
export class JsonScanner {
  readonly #bytes: Buffer
  readonly #text: string
  readonly #start: number
  #at: number
  #hasFraction = false

  /** `text` is the decoded form of `bytes` from `start` on. Bytes are faster to scan, and text to slice. */
  constructor(bytes: Buffer, text: string, start = 0) {
    this.#bytes = bytes
    this.#text = text
    this.#start = start
    this.#at = start
  }

  get position(): number {
    return this.#at
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length
  }

  /** Whether the last number was written with a fraction, as `1.0` is. */
  get hasFraction(): boolean {
    return this.#hasFraction
  }

  readScalar(): string | number | boolean | null | undefined {
    const code = this.peek()
    if (code === QUOTE) return this.readString()
    if (code === MINUS || isDigit(code)) return this.#readNumber()

    for (const { value, bytes } of LITERALS) if (this.acceptBytes(bytes)) return value
    return undefined
  }

  /** The next character must be a quote. */
  readString(): string | undefined {
    const bytes = this.#bytes
    const start = this.#at
    let hasEscapes = false
    let at = start + 1
    for (let code; (code = bytes[at] ?? 0) !== QUOTE; at += 1) {
      if (code < SPACE) return undefined
      if (code !== BACKSLASH) continue
      hasEscapes = true
      at += 1
    }

    this.#at = at + 1
    if (!hasEscapes) return this.slice(start + 1, at)
    try {
      return JSON.parse(this.slice(start, at + 1)) as string
    } catch {
      return undefined
    }
  }

  slice(start: number, end: number): string {
    const offset = this.#start
    const isAscii = this.#text.length === this.#bytes.length - offset
    return isAscii
      ? this.#text.slice(start - offset, end - offset)
      : this.#bytes.toString('utf8', start, end)
  }

  /** Stops before an exponent, so the caller's next step fails. */
  #readNumber(): number | undefined {
    const bytes = this.#bytes
    const sign = this.accept(MINUS) ? -1 : 1
    const start = this.#at
    let at = start
    let digits = 0
    for (let code; isDigit((code = bytes[at] ?? 0)); at += 1) digits = 10 * digits + (code - ZERO)
    if (at === start || (at > start + 1 && bytes[start] === ZERO)) return undefined

    let divisor = 1
    if (bytes[at] === POINT) {
      for (let code; isDigit((code = bytes[++at] ?? 0)); divisor *= 10)
        digits = 10 * digits + (code - ZERO)
      if (divisor === 1) return undefined
    }
    if (digits === 0 && sign < 0) return undefined

    this.#at = at
    this.#hasFraction = divisor > 1
    if (divisor === 1) return Number.isSafeInteger(digits) ? sign * digits : undefined
    if (at - start <= MAX_DIGITS) return (sign * digits) / divisor

    const literal = this.slice(start, at)
    return literal.length <= MAX_LITERAL_LENGTH && fitsDouble(literal)
      ? sign * Number(literal)
      : undefined
  }

  /** Skips spaces, and returns the next character's code. */
  peek(): number {
    let code = this.#bytes[this.#at] ?? 0
    while (code === SPACE) code = this.#bytes[++this.#at] ?? 0
    return code
  }

  accept(code: number): boolean {
    if (this.peek() !== code) return false
    this.#at += 1
    return true
  }

  acceptBytes(expected: Uint8Array): boolean {
    const bytes = this.#bytes
    const start = this.#at
    for (let at = 0; at < expected.length; at += 1) {
      if (bytes[start + at] !== expected[at]) return false
    }
    this.#at += expected.length
    return true
  }
}

export function isDigit(code: number): boolean {
  return code >= ZERO && code <= ZERO + 9
}
