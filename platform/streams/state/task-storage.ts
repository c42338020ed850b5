import type { BackingStore } from './byte-store.ts'
import { MemoryByteStore } from './memory-byte-store.ts'

/** Holds the persistent stores of one task, and the changelog offsets that they reflect. */
export interface TaskStorage {
  /** Offsets of the last checkpoint, by a key that the caller chooses. Empty for new or wiped state. */
  readonly checkpointed: ReadonlyMap<string, number>
  /** Opens or creates a store. Throws `StreamsError` if it exists with another `layout`. */
  openStore(name: string, layout: string): BackingStore
  /** Makes all writes so far durable, and then records `offsets`. */
  checkpoint(offsets: ReadonlyMap<string, number>): void
  /** Empties every store and forgets the checkpoint. Call it before the task's stores are opened. */
  wipe(): void
  /** Does not checkpoint. */
  close(): void
}

/** Keeps even persistent stores in memory. */
export function memoryStorage(): TaskStorage {
  const stores = new Map<string, BackingStore>()
  let checkpointed: ReadonlyMap<string, number> = new Map()
  const wipe = (): void => {
    stores.clear()
    checkpointed = new Map()
  }
  return {
    get checkpointed() {
      return checkpointed
    },
    openStore(name) {
      const store = stores.get(name) ?? new MemoryByteStore(name)
      stores.set(name, store)
      return store
    },
    checkpoint(offsets) {
      checkpointed = new Map(offsets)
    },
    wipe,
    close: wipe,
  }
}
