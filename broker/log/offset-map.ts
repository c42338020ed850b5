import type { Offset } from '../../src/base/ids.ts'

/** Approximate overhead of one entry in a JavaScript `Map`. */
const ENTRY_BYTES = 64

/**
 * The latest offset of each key in an offset range. Unlike Kafka's OffsetMap it stores full keys,
 * so hash collisions cannot occur. It holds up to `maxBytes`, but always at least one key.
 */
export class OffsetMap {
  readonly #offsets = new Map<string, Offset>()
  readonly #maxBytes: number
  #bytes = 0
  #latestOffset = -1

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** The last offset that the map covers; -1 initially. */
  get latestOffset(): Offset {
    return this.#latestOffset
  }

  advanceTo(offset: Offset): void {
    if (offset > this.#latestOffset) this.#latestOffset = offset
  }

  /** Returns false, and changes nothing, if there is no room for a new key. */
  put(key: Buffer, offset: Offset): boolean {
    const text = key.toString('latin1')
    if (!this.#offsets.has(text)) {
      const bytes = ENTRY_BYTES + text.length
      if (this.#offsets.size > 0 && this.#bytes + bytes > this.#maxBytes) return false
      this.#bytes += bytes
    }
    this.#offsets.set(text, offset)
    return true
  }

  /** Returns -1 for an unknown key. */
  get(key: Buffer): Offset {
    return this.#offsets.get(key.toString('latin1')) ?? -1
  }
}
