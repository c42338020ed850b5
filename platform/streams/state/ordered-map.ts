import { present } from '../../../src/base/assert.ts'
import type { ByteEntry, ByteRange, Page } from './byte-store.ts'

const MAX_CHUNK_KEYS = 512

/** The index of the first of `keys` that is at least `key`. */
function lowerBound(keys: readonly string[], key: string): number {
  let low = 0
  let high = keys.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((keys[middle] as string) < key) low = middle + 1
    else high = middle
  }
  return low
}

/** A sorted set as a two-level B+ tree: chunks of sorted keys, and the separators between them. */
class SortedKeys {
  /** Only a sole chunk may be empty. */
  readonly #chunks: string[][] = []
  /** No key of chunk N is above separator N, and every key of chunk N + 1 is. */
  readonly #separators: string[] = []

  constructor(sorted: readonly string[]) {
    const size = MAX_CHUNK_KEYS / 2
    this.#chunks.push(sorted.slice(0, size))
    for (let start = size; start < sorted.length; start += size) {
      this.#separators.push(present(sorted[start - 1], 'a key'))
      this.#chunks.push(sorted.slice(start, start + size))
    }
  }

  add(key: string): void {
    const index = lowerBound(this.#separators, key)
    const chunk = present(this.#chunks[index], 'a chunk')
    chunk.splice(lowerBound(chunk, key), 0, key)
    if (chunk.length <= MAX_CHUNK_KEYS) return
    this.#chunks.splice(index + 1, 0, chunk.splice(MAX_CHUNK_KEYS / 2))
    this.#separators.splice(index, 0, present(chunk.at(-1), 'a key'))
  }

  delete(key: string): void {
    const index = lowerBound(this.#separators, key)
    const chunk = present(this.#chunks[index], 'a chunk')
    chunk.splice(lowerBound(chunk, key), 1)
    if (chunk.length > 0 || this.#chunks.length === 1) return
    this.#chunks.splice(index, 1)
    this.#separators.splice(Math.min(index, this.#separators.length - 1), 1)
  }

  /** The first `limit` keys of a range, in scan order. */
  read({ from, to, isReverse }: ByteRange, limit: number): string[] {
    const start = isReverse ? to : from
    const step = isReverse ? -1 : 1
    let index = start === null ? this.#separators.length : lowerBound(this.#separators, start)
    let chunk = present(this.#chunks[index], 'a chunk')
    let position = (start === null ? chunk.length : lowerBound(chunk, start)) - Number(isReverse)
    const keys: string[] = []
    while (keys.length < limit) {
      if (position < 0 || position >= chunk.length) {
        index += step
        if (index < 0 || index >= this.#chunks.length) break
        chunk = present(this.#chunks[index], 'a chunk')
        position = isReverse ? chunk.length - 1 : 0
      }
      const key = chunk[position] as string
      if (isReverse ? key < from : to !== null && key >= to) break
      keys.push(key)
      position += step
    }
    return keys
  }
}

/**
 * A hash map that can also be read in key order. The order is built by the first scan and
 * maintained from then on, so a store that is never scanned does not pay for it.
 */
export class OrderedMap<V extends object | string | null> {
  readonly #values = new Map<string, V>()
  #order: SortedKeys | null = null

  get size(): number {
    return this.#values.size
  }

  get(key: string): V | undefined {
    return this.#values.get(key)
  }

  set(key: string, value: V): void {
    const { size } = this.#values
    this.#values.set(key, value)
    if (this.#values.size > size) this.#order?.add(key)
  }

  delete(key: string): void {
    if (this.#values.delete(key)) this.#order?.delete(key)
  }

  clear(): void {
    this.#values.clear()
    this.#order = null
  }

  /** In insertion order. Entries may be deleted during the iteration. */
  entries(): Iterable<[string, V]> {
    return this.#values
  }

  sortedKeys(): string[] {
    return [...this.#values.keys()].sort()
  }

  read(range: ByteRange, limit: number): Page<V> {
    this.#order ??= new SortedKeys(this.sortedKeys())
    const keys = this.#order.read(range, limit)
    const entries = keys.map((key): ByteEntry<V> => ({ key, value: this.#values.get(key) as V }))
    return { entries, lastKey: keys[limit - 1] ?? null }
  }
}
