/** The slabs double up to this size, so that an idle converter holds little memory. */
const SLAB_BYTES = 64 * 1024
const WORD_BYTES = 4
const QUOTE = 0x22
const ZERO = 0x30
const BACKSLASH = 0x5c
/** Node copies a longer string faster than a loop does. */
const MAX_COPIED_LENGTH = 256
/** Integers are written in groups of nine digits, which allows 32-bit arithmetic. */
const GROUP_DIGITS = 9
const GROUP_SIZE = 10 ** GROUP_DIGITS
/** Java writes a double in this range without an exponent. */
const MIN_PLAIN = 1e-3
const MAX_PLAIN = 1e7
const FRACTION_DIGITS = 6
const FRACTION_SIZE = 10 ** FRACTION_DIGITS
/** Strings that need no escaping. */
const PLAIN = /^[ !#-[\]-~]*$/
/** Surrogates and control characters, which Jackson and JSON.stringify escape differently. */
const ESCAPED = /\\\\|[\ud800-\udfff]|\\u[0-9a-f]{4}/g

/** A short text that is written often, such as a field's name. Words are copied faster than bytes. */
export interface Fragment {
  readonly words: readonly number[]
  /** In bytes, without the padding of the last word. */
  readonly length: number
}

export function encodeFragment(json: string): Fragment {
  const length = Buffer.byteLength(json)
  const padded = Buffer.alloc(WORD_BYTES * Math.ceil(length / WORD_BYTES))
  padded.write(json)
  const words = Array.from({ length: padded.length / WORD_BYTES }, (_, index) =>
    padded.readInt32LE(WORD_BYTES * index),
  )
  return { words, length }
}

/** Writes JSON tokens as bytes. That is faster than joining strings and encoding the result. */
export class JsonOutput {
  #slab = Buffer.alloc(0)
  #view = new DataView(new ArrayBuffer(0))
  #start = 0
  #end = 0

  /** Starts a document, and discards an unfinished one. */
  begin(): void {
    this.#end = this.#start
  }

  /** Later documents do not overwrite the result. */
  finish(): Buffer {
    const document = this.#slab.subarray(this.#start, this.#end)
    this.#start = this.#end
    return document
  }

  /** `character` must be ASCII. */
  writeCharacter(character: string): void {
    this.#reserve(1)[this.#end++] = character.charCodeAt(0)
  }

  /** `json` must be ASCII, such as a number. */
  writeAscii(json: string): void {
    const slab = this.#reserve(json.length)
    for (let index = 0; index < json.length; index += 1) slab[this.#end++] = json.charCodeAt(index)
  }

  writeJson(json: string): void {
    const bytes = this.#reserve(Buffer.byteLength(json)).write(json, this.#end)
    this.#end += bytes
  }

  /** `json` must be UTF-8. */
  writeBytes(json: Uint8Array): void {
    this.#reserve(json.length).set(json, this.#end)
    this.#end += json.length
  }

  writeFragment({ words, length }: Fragment): void {
    this.#reserve(WORD_BYTES * words.length)
    const view = this.#view
    const at = this.#end
    for (let index = 0; index < words.length; index += 1) {
      view.setInt32(at + WORD_BYTES * index, words[index] ?? 0, true)
    }
    this.#end = at + length
  }

  writeString(text: string): void {
    const { length } = text
    if (length > MAX_COPIED_LENGTH) return this.writeJson(quoted(text))

    const slab = this.#reserve(length + 2)
    let at = this.#end
    slab[at++] = QUOTE
    for (let index = 0; index < length; index += 1) {
      const code = text.charCodeAt(index)
      const isPlain = code >= 0x20 && code < 0x80 && code !== QUOTE && code !== BACKSLASH
      if (!isPlain) return this.writeJson(quoted(text))
      slab[at++] = code
    }
    slab[at++] = QUOTE
    this.#end = at
  }

  /** `value` must be a safe integer. */
  writeInteger(value: number): void {
    if (value < 0) this.writeCharacter('-')
    const size = Math.abs(value)
    if (size < GROUP_SIZE) return this.#writeGroup(size, 1)

    const high = Math.floor(size / GROUP_SIZE)
    this.#writeGroup(high, 1)
    this.#writeGroup(size - high * GROUP_SIZE, GROUP_DIGITS)
  }

  /**
   * Writes a double such as 19.99 like Java, or returns false unless it has at most six decimals.
   * No shorter text gives the same double, because a double tells all 13-digit numbers apart.
   */
  tryWriteDouble(value: number): boolean {
    const size = Math.abs(value)
    const scaled = Math.round(size * FRACTION_SIZE)
    if (size < MIN_PLAIN || size >= MAX_PLAIN || scaled / FRACTION_SIZE !== size) return false

    const whole = Math.floor(size)
    if (value < 0) this.writeCharacter('-')
    this.#writeGroup(whole, 1)
    this.writeCharacter('.')

    this.#writeGroup(scaled - whole * FRACTION_SIZE, FRACTION_DIGITS)
    // Writing can move the document to a new slab, so the position is taken afterwards.
    const minEnd = this.#end - FRACTION_DIGITS + 1
    while (this.#end > minEnd && this.#slab[this.#end - 1] === ZERO) this.#end -= 1
    return true
  }

  #writeGroup(group: number, minDigits: number): void {
    let digits = 1
    for (let limit = 10; limit <= group || digits < minDigits; limit *= 10) digits += 1

    const slab = this.#reserve(digits)
    let rest = group | 0
    for (let at = this.#end + digits - 1; at >= this.#end; at -= 1) {
      slab[at] = ZERO + (rest % 10)
      rest = (rest / 10) | 0
    }
    this.#end += digits
  }

  #reserve(bytes: number): Buffer {
    if (this.#end + bytes > this.#slab.length) this.#moveToNewSlab(bytes)
    return this.#slab
  }

  #moveToNewSlab(freeBytes: number): void {
    const spareBytes = Math.min(SLAB_BYTES, 2 * this.#slab.length)
    const slab = Buffer.allocUnsafeSlow(spareBytes + 2 * (this.#end - this.#start) + freeBytes)
    this.#end = this.#slab.copy(slab, 0, this.#start, this.#end)
    this.#start = 0
    this.#slab = slab
    this.#view = new DataView(slab.buffer, slab.byteOffset)
  }
}

export function quoted(text: string): string {
  if (PLAIN.test(text)) return `"${text}"`
  return JSON.stringify(text).replace(ESCAPED, (match) => {
    if (match === '\\\\') return match
    const code = match.length === 1 ? match.charCodeAt(0) : parseInt(match.slice(2), 16)
    return `\\u${code.toString(16).toUpperCase().padStart(4, '0')}`
  })
}
