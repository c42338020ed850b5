// The fast path of JsonConverter without schemas. JSON.parse hides how a number was written, so the
// general path scans the text several times, and then copies the parsed objects to maps.
import { setFloatHint } from '../api/data/float-hints.ts'
import { FLOAT64_SCHEMA } from '../api/data/schema.ts'
import type { Value } from '../api/data/value.ts'
import {
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  isDigit,
  JsonScanner,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
} from './json-scanner.ts'

/** JSON.parse is faster for long texts. The limit also bounds the recursion and the cached keys. */
const MAX_BYTES = 1000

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
  #scanner = new JsonScanner(Buffer.alloc(0), '')
  /** The first key that was seen at each position. A map need not hash a reused string again. */
  readonly #keys: Key[] = []
  #keyCount = 0

  /** `text` is the decoded form of `bytes`. */
  read(bytes: Buffer, text: string): Value | undefined {
    if (bytes.length > MAX_BYTES) return undefined
    this.#scanner = new JsonScanner(bytes, text)
    this.#keyCount = 0

    const map = this.#scanner.accept(OPEN_BRACE) ? this.#readMap() : undefined
    return this.#scanner.isAtEnd ? map : undefined
  }

  #readValue(): Value | undefined {
    if (this.#scanner.accept(OPEN_BRACE)) return this.#readMap()
    return this.#scanner.accept(OPEN_BRACKET) ? this.#readList() : this.#scanner.readScalar()
  }

  /** Whether the value that was just read is a float that equals an integer, such as `1.0`. */
  #needsHint(value: Value): boolean {
    return Number.isInteger(value) && this.#scanner.hasFraction
  }

  #readMap(): Value | undefined {
    const map = new Map<Value, Value>()
    if (this.#scanner.accept(CLOSE_BRACE)) return map

    let count = 0
    do {
      const key = this.#scanner.peek() === QUOTE ? this.#readKey() : undefined
      if (key === undefined || !this.#scanner.accept(COLON)) return undefined
      const value = this.#readValue()
      if (value === undefined) return undefined

      map.set(key, value)
      if (this.#needsHint(value)) setFloatHint(map, key, FLOAT64_SCHEMA)
      count += 1
    } while (this.#scanner.accept(COMMA))
    return map.size === count && this.#scanner.accept(CLOSE_BRACE) ? map : undefined
  }

  #readList(): Value | undefined {
    const items: Value[] = []
    if (this.#scanner.accept(CLOSE_BRACKET)) return items

    do {
      const item = this.#readValue()
      if (item === undefined) return undefined

      items.push(item)
      if (this.#needsHint(item)) setFloatHint(items, items.length - 1, FLOAT64_SCHEMA)
    } while (this.#scanner.accept(COMMA))
    return this.#scanner.accept(CLOSE_BRACKET) ? items : undefined
  }

  #readKey(): string | undefined {
    const start = this.#scanner.position
    const index = this.#keyCount++
    const known = this.#keys[index]
    if (known !== undefined && this.#scanner.acceptBytes(known.bytes)) return known.name

    const name = this.#scanner.readString()
    // JSON.parse moves integer keys to the front.
    if (name === undefined || isDigit(name.charCodeAt(0))) return undefined
    if (known === undefined) {
      const quoted = this.#scanner.slice(start, this.#scanner.position)
      this.#keys[index] = { name, bytes: new TextEncoder().encode(quoted) }
    }
    return name
  }
}
