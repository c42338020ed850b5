import type { BackingStore, ByteRange, Page } from './byte-store.ts'
import { HeapGuard } from './heap-guard.ts'
import { OrderedMap } from './ordered-map.ts'

export class MemoryByteStore implements BackingStore {
  readonly attributes: Record<string, number> = {}
  readonly #entries = new OrderedMap<string>()
  readonly #guard: HeapGuard

  constructor(name: string) {
    this.#guard = new HeapGuard(`the in-memory store "${name}"`, 'keep it in LMDB')
  }

  get(key: string): string | null {
    return this.#entries.get(key) ?? null
  }

  put(key: string, value: string | null): void {
    if (value === null) this.#entries.delete(key)
    else {
      this.#guard.onAdded(key.length + value.length)
      this.#entries.set(key, value)
    }
  }

  read(range: ByteRange, limit: number): Page {
    return this.#entries.read(range, limit)
  }

  count(): number {
    return this.#entries.size
  }

  deleteBefore(end: string): void {
    for (const [key] of this.#entries.entries()) if (key < end) this.#entries.delete(key)
  }
}
