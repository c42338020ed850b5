import type { EventField } from '../ports/events.ts'

/** The initial buffer size. The buffer is flushed when it is half full. */
const BATCH_WORDS = 16 * 1024
/** Longer strings rarely repeat, so they are not interned. */
const MAX_INTERNED_LENGTH = 80
const MAX_INTERNED_STRINGS = 20_000
/** The number of shapes cached per kind. Any others are rebuilt for each row. */
const MAX_CACHED_SHAPES = 8
const NO_NUMBER = -1

/** Value types, encoded in three bits each. */
const TAG = {
  null: 0,
  false: 1,
  true: 2,
  int32: 3,
  double: 4,
  text: 5,
  newText: 6,
  list: 7,
} as const
const TAGS_PER_WORD = 10
/** Enough space for any value other than a string. */
const ROOM_WORDS = 8

/** The field names of a kind of row, in insertion order. */
interface Shape {
  readonly names: readonly string[]
  /** Indexes into `names` that sort them. */
  readonly order: readonly number[]
  /** Uniquely identifies the kind and its field names. */
  readonly label: string
  /** The label's number in the string table, or `NO_NUMBER` if it is not interned. */
  labelNumber: number
  /** The last string of each field and its number in the string table, in sorted field order. */
  readonly lastTexts: (string | null)[]
  readonly lastNumbers: number[]
}

/**
 * Encodes trace rows for hashing. Two sequences of rows have the same encoding only if they are
 * equal, ignoring the order of fields. A string is written in full the first time and as a number
 * after that. Every ten values are preceded by a word that holds their type tags.
 */
export class RowPacker {
  readonly #onBatch: (bytes: Buffer) => void
  readonly #texts = new Map<string, number>()
  /** Consecutive rows often belong to the same node. */
  #lastNode = ''
  #lastNodeNumber = NO_NUMBER
  readonly #shapes = new Map<string, Shape[]>()
  readonly #doubles = new Float64Array(1)
  readonly #doubleWords = new Int32Array(this.#doubles.buffer)
  /** The values of the current row, in the order of its shape's `names`. */
  readonly #values: (EventField | undefined)[] = []
  #words = new Int32Array(BATCH_WORDS)
  #used = 0
  /** The index of the current tag word. */
  #tagsAt = 0
  #tags = 0
  #tagCount = 0

  /** The buffer passed to `onBatch` is valid only during the call. */
  constructor(onBatch: (bytes: Buffer) => void) {
    this.#onBatch = onBatch
  }

  add(
    atUs: number,
    node: string,
    kind: string,
    fields: Readonly<Record<string, EventField>>,
  ): void {
    // Flush only between rows, so that batch boundaries do not affect the encoding.
    if (this.#used > BATCH_WORDS / 2) this.flush()
    const shape = this.#shapeOf(kind, fields)
    this.#beginTags()
    this.#number(atUs)
    this.#nodeName(node)
    this.#label(shape)
    const { order } = shape
    const values = this.#values
    for (let index = 0; index < order.length; index += 1) {
      const value = values[order[index] ?? 0]
      if (typeof value === 'string') this.#fieldText(shape, index, value)
      else this.#value(value)
    }
    this.#words[this.#tagsAt] = this.#tags
  }

  flush(): void {
    if (this.#used === 0) return
    this.#onBatch(Buffer.from(this.#words.buffer, 0, this.#used * 4))
    this.#used = 0
  }

  /** Returns the shape of the fields, and loads their values into `#values`. */
  #shapeOf(kind: string, fields: Readonly<Record<string, EventField>>): Shape {
    let known = this.#shapes.get(kind)
    if (known === undefined) {
      known = []
      this.#shapes.set(kind, known)
    }
    for (let index = 0; index < known.length; index += 1) {
      const shape = known[index]
      if (shape !== undefined && this.#loadValues(shape.names, fields)) return shape
    }
    const names = Object.keys(fields)
    const sorted = names.toSorted()
    const order = sorted.map((name) => names.indexOf(name))
    const label = JSON.stringify([kind, ...sorted])
    const shape: Shape = {
      names,
      order,
      label,
      labelNumber: NO_NUMBER,
      lastTexts: names.map(() => null),
      lastNumbers: names.map(() => NO_NUMBER),
    }
    if (known.length < MAX_CACHED_SHAPES) known.push(shape)
    this.#loadValues(names, fields)
    return shape
  }

  /** Loads the values into `#values`; returns false unless the fields have exactly these names. */
  #loadValues(names: readonly string[], fields: Readonly<Record<string, EventField>>): boolean {
    const values = this.#values
    let index = 0
    for (const name in fields) {
      if (names[index] !== name) return false
      values[index] = fields[name]
      index += 1
    }
    return index === names.length
  }

  #value(value: EventField | undefined): void {
    if (typeof value === 'number') this.#number(value)
    else if (typeof value === 'string') this.#text(value)
    else if (value === null || value === undefined) this.#tag(TAG.null)
    else if (typeof value === 'boolean') this.#tag(value ? TAG.true : TAG.false)
    else this.#list(value)
  }

  #list(values: readonly (number | string)[]): void {
    this.#tag(TAG.list)
    this.#words[this.#used++] = values.length
    for (const value of values) this.#value(value)
  }

  #number(value: number): void {
    const int32 = value | 0
    if (int32 === value) {
      this.#tag(TAG.int32)
      this.#words[this.#used++] = int32
      return
    }
    this.#tag(TAG.double)
    // The bit pattern of NaN depends on the engine, so it is replaced by a canonical one.
    this.#doubles[0] = value
    const isNumber = !Number.isNaN(value)
    this.#words[this.#used++] = isNumber ? (this.#doubleWords[0] ?? 0) : -1
    this.#words[this.#used++] = isNumber ? (this.#doubleWords[1] ?? 0) : -1
  }

  // The next three methods encode like `#text`, but skip its map lookup for a repeated string.
  #nodeName(node: string): void {
    if (this.#lastNodeNumber !== NO_NUMBER && node === this.#lastNode) {
      return this.#knownText(this.#lastNodeNumber)
    }
    this.#lastNode = node
    this.#lastNodeNumber = this.#text(node)
  }

  #label(shape: Shape): void {
    if (shape.labelNumber === NO_NUMBER) shape.labelNumber = this.#text(shape.label)
    else this.#knownText(shape.labelNumber)
  }

  #fieldText({ lastTexts, lastNumbers }: Shape, index: number, text: string): void {
    const last = lastNumbers[index] ?? NO_NUMBER
    if (last !== NO_NUMBER && lastTexts[index] === text) return this.#knownText(last)
    lastTexts[index] = text
    lastNumbers[index] = this.#text(text)
  }

  #knownText(number: number): void {
    this.#tag(TAG.text)
    this.#words[this.#used++] = number
  }

  /** Returns the string's number in the string table, or `NO_NUMBER` if it is not interned. */
  #text(text: string): number {
    const known = this.#texts.get(text)
    if (known !== undefined) {
      this.#knownText(known)
      return known
    }
    this.#tag(TAG.newText)
    this.#newText(text)
    // Interning depends only on the preceding rows, so the encoding stays deterministic.
    const number = this.#texts.size
    if (text.length > MAX_INTERNED_LENGTH || number >= MAX_INTERNED_STRINGS) return NO_NUMBER
    this.#texts.set(text, number)
    return number
  }

  /** Writes the length, followed by two UTF-16 code units per word. */
  #newText(text: string): void {
    const { length } = text
    this.#reserve(length + ROOM_WORDS)
    const words = this.#words
    let at = this.#used
    words[at++] = length
    for (let index = 0; index < length; index += 2) {
      const second = index + 1 < length ? text.charCodeAt(index + 1) : 0
      words[at++] = text.charCodeAt(index) | (second << 16)
    }
    this.#used = at
  }

  /** Records the type of the next value and reserves space for it. */
  #tag(tag: number): void {
    this.#reserve(2 * ROOM_WORDS)
    if (this.#tagCount === TAGS_PER_WORD) {
      this.#words[this.#tagsAt] = this.#tags
      this.#beginTags()
    }
    this.#tags |= tag << (3 * this.#tagCount)
    this.#tagCount += 1
  }

  #beginTags(): void {
    this.#reserve(ROOM_WORDS)
    this.#tagsAt = this.#used
    this.#used += 1
    this.#tags = 0
    this.#tagCount = 0
  }

  #reserve(words: number): void {
    if (this.#used + words <= this.#words.length) return
    const grown = new Int32Array(2 * (this.#used + words))
    grown.set(this.#words)
    this.#words = grown
  }
}
