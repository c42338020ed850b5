export type CorruptionKind = 'flipped-bit' | 'lost-write' | 'misdirected-write'

/** A range of a file that reads back differently from how it was written. */
export interface Corruption {
  readonly kind: CorruptionKind
  readonly position: number
  readonly length: number
}

interface Layer extends Corruption {
  /** The replacement bytes, or an XOR mask for a flipped bit. */
  readonly bytes: Buffer
}

/**
 * The corrupt ranges of a file. They are stored apart from the original bytes so that they can be
 * reported and repaired. Truncation removes the corruption beyond the new size.
 */
export class CorruptionOverlay {
  #layers: Layer[] = []

  get isEmpty(): boolean {
    return this.#layers.length === 0
  }

  get corruptions(): readonly Corruption[] {
    return this.#layers.map(({ kind, position, length }) => ({ kind, position, length }))
  }

  flip(position: number, bit: number): void {
    this.#add('flipped-bit', position, Buffer.from([1 << bit]))
  }

  replace(kind: CorruptionKind, position: number, bytes: Buffer): void {
    if (bytes.length > 0) this.#add(kind, position, bytes)
  }

  truncate(size: number): void {
    this.#layers = this.#layers.flatMap((layer) => {
      const length = Math.min(layer.length, size - layer.position)
      if (length <= 0) return []
      return [{ ...layer, length, bytes: layer.bytes.subarray(0, length) }]
    })
  }

  clear(): void {
    this.#layers = []
  }

  /** Applies the corruption to bytes read at `position`, copying them if any are affected. */
  apply(position: number, original: Buffer): Buffer {
    let bytes = original
    for (const layer of this.#layers) {
      const from = Math.max(position, layer.position)
      const to = Math.min(position + original.length, layer.position + layer.length)
      if (from >= to) continue
      if (bytes === original) bytes = Buffer.from(original)
      for (let at = from; at < to; at += 1) {
        const value = layer.bytes[at - layer.position] ?? 0
        const before = bytes[at - position] ?? 0
        bytes[at - position] = layer.kind === 'flipped-bit' ? before ^ value : value
      }
    }
    return bytes
  }

  clone(): CorruptionOverlay {
    const copy = new CorruptionOverlay()
    copy.#layers = [...this.#layers]
    return copy
  }

  #add(kind: CorruptionKind, position: number, bytes: Buffer): void {
    this.#layers.push({ kind, position, length: bytes.length, bytes })
  }
}
