// The fast path of JsonConverter without schemas. JSON.parse hides how a number was written, so the
// general path scans the text several times, and then copies the parsed objects to maps.
import { setFloatHint } from '../api/data/float-hints.ts'
import { FLOAT64_SCHEMA } from '../api/data/schema.ts'
import type { Value } from '../api/data/value.ts'

const SPACE = 0x20
const QUOTE = 0x22
const COMMA = 0x2c
const MINUS = 0x2d
const POINT = 0x2e
const ZERO = 0x30
const COLON = 0x3a
const OPEN_BRACKET = 0x5b
const BACKSLASH = 0x5c
const CLOSE_BRACKET = 0x5d
const OPEN_BRACE = 0x7b
const CLOSE_BRACE = 0x7d

/** With this many digits, one division by a power of ten gives the nearest double. */
const MAX_DIGITS = 15
/** JSON.parse is faster for long texts. The limit also bounds the recursion and the cached keys. */
const MAX_BYTES = 1000
const LITERALS = [null, true, false].map((value) => ({
  value,
  bytes: new TextEncoder().encode(String(value)),
}))

interface Key {
  readonly name: string
  /** With the quotes. */
  readonly bytes: Uint8Array
}

/**
 * Reads a JSON object into a map in one pass. Every method returns undefined for text that is
 * invalid or unusual, such as an exponent or a repeated key. The caller then takes the general path.
 */
export class SchemalessReader {
  /** The first key that was seen at each position. A map need not hash a reused string again. */
  readonly #keys: Key[] = []
  #keyCount = 0
  #bytes: Buffer = Buffer.alloc(0)
  #text = ''
  #at = 0
  /** Whether the last number was a float that equals an integer, such as `1.0`. */
  #needsHint = false

  /** `text` is the decoded form of `bytes`. Bytes are faster to scan, and text is faster to slice. */
  read(bytes: Buffer, text: string): Value | undefined {
    if (bytes.length > MAX_BYTES) return undefined
    this.#bytes = bytes
    this.#text = text
    this.#at = 0
    this.#keyCount = 0

    const map = this.#accept(OPEN_BRACE) ? this.#readMap() : undefined
    return this.#at === bytes.length ? map : undefined
  }

  #readValue(): Value | undefined {
    const code = this.#peek()
    if (code === MINUS || isDigit(code)) return this.#readNumber()
    if (code === QUOTE) return this.#readString()
    if (this.#accept(OPEN_BRACE)) return this.#readMap()
    if (this.#accept(OPEN_BRACKET)) return this.#readList()

    for (const { value, bytes } of LITERALS) if (this.#acceptBytes(bytes)) return value
    return undefined
  }

  #readMap(): Value | undefined {
    const map = new Map<Value, Value>()
    if (this.#accept(CLOSE_BRACE)) return map

    let count = 0
    do {
      const key = this.#peek() === QUOTE ? this.#readKey() : undefined
      if (key === undefined || !this.#accept(COLON)) return undefined
      const value = this.#readValue()
      if (value === undefined) return undefined

      map.set(key, value)
      if (this.#needsHint) setFloatHint(map, key, FLOAT64_SCHEMA)
      count += 1
    } while (this.#accept(COMMA))
    return map.size === count && this.#accept(CLOSE_BRACE) ? map : undefined
  }

  #readList(): Value | undefined {
    const items: Value[] = []
    if (this.#accept(CLOSE_BRACKET)) return items

    do {
      const item = this.#readValue()
      if (item === undefined) return undefined

      items.push(item)
      if (this.#needsHint) setFloatHint(items, items.length - 1, FLOAT64_SCHEMA)
    } while (this.#accept(COMMA))
    return this.#accept(CLOSE_BRACKET) ? items : undefined
  }

  #readKey(): string | undefined {
    const start = this.#at
    const index = this.#keyCount++
    const known = this.#keys[index]
    if (known !== undefined && this.#acceptBytes(known.bytes)) return known.name

    const name = this.#readString()
    // JSON.parse moves integer keys to the front.
    if (name === undefined || isDigit(name.charCodeAt(0))) return undefined
    if (known === undefined) {
      this.#keys[index] = { name, bytes: new Uint8Array(this.#bytes.subarray(start, this.#at)) }
    }
    return name
  }

  #readString(): string | undefined {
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
    if (!hasEscapes) return this.#slice(start + 1, at)
    try {
      return JSON.parse(this.#slice(start, at + 1)) as string
    } catch {
      return undefined
    }
  }

  #slice(start: number, end: number): string {
    const isAscii = this.#text.length === this.#bytes.length
    return isAscii ? this.#text.slice(start, end) : this.#bytes.toString('utf8', start, end)
  }

  #readNumber(): number | undefined {
    const bytes = this.#bytes
    const sign = this.#accept(MINUS) ? -1 : 1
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
    if (at - start > MAX_DIGITS || (digits === 0 && sign < 0)) return undefined

    const number = (sign * digits) / divisor
    this.#at = at
    this.#needsHint = divisor > 1 && Number.isInteger(number)
    return number
  }

  /** Skips spaces, and returns the next character's code. */
  #peek(): number {
    let code = this.#bytes[this.#at] ?? 0
    while (code === SPACE) code = this.#bytes[++this.#at] ?? 0
    return code
  }

  #accept(code: number): boolean {
    if (this.#peek() !== code) return false
    this.#at += 1
    return true
  }

  #acceptBytes(expected: Uint8Array): boolean {
    const bytes = this.#bytes
    const start = this.#at
    for (let at = 0; at < expected.length; at += 1) {
      if (bytes[start + at] !== expected[at]) return false
    }
    this.#at += expected.length
    return true
  }
}

function isDigit(code: number): boolean {
  return code >= ZERO && code <= ZERO + 9
}
