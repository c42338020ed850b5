import type { OffsetStore, SourceOffset } from '../../../../connect/index.ts'
import type { Store } from '../../../../src/ports/store.ts'

type Partition = SourceOffset['partition']
type Offset = SourceOffset['offset']

const PREFIX = 'connect.offset/'

/**
 * Keeps a standalone worker's source offsets in its node's store instead of a file. Synced writes
 * survive a crash; unsynced writes can be lost in a power failure.
 */
export class StoredOffsets implements OffsetStore {
  readonly #store: Store
  readonly #onStored: (offset: SourceOffset) => void
  #writes = 0
  /** The number of the latest durable write, by key. */
  readonly #durable = new Map<string, number>()

  /**
   * Calls `onStored` when an offset becomes durable, unless a later write to its key already is.
   */
  constructor(store: Store, onStored: (offset: SourceOffset) => void) {
    this.#store = store
    this.#onStored = onStored
  }

  open(): Promise<void> {
    return Promise.resolve()
  }

  refresh(): Promise<void> {
    return Promise.resolve()
  }

  partitions(connector: string): readonly Partition[] {
    const prefix = `${PREFIX}${connector}/`
    return this.#store.keys(prefix).map((key) => ({ task: key.slice(prefix.length) }))
  }

  read(connector: string, partition: Partition): Offset {
    const stored = this.#store.get(keyOf(connector, partition))
    return typeof stored === 'object' && stored !== null ? (stored as Offset) : null
  }

  write(offsets: readonly SourceOffset[]): Promise<void> {
    this.#writes += 1
    const number = this.#writes
    for (const { connector, partition, offset } of offsets) {
      const key = keyOf(connector, partition)
      if (offset === null) this.#store.delete(key)
      else this.#store.put(key, offset)
    }
    return new Promise((resolve, reject) => {
      this.#store.sync((error) => {
        if (error !== null) return reject(error)
        for (const offset of offsets) this.#noteStored(offset, number)
        resolve()
      })
    })
  }

  /** Syncs may complete out of order. */
  #noteStored(offset: SourceOffset, number: number): void {
    const key = keyOf(offset.connector, offset.partition)
    if (number < (this.#durable.get(key) ?? 0)) return
    this.#durable.set(key, number)
    this.#onStored(offset)
  }

  close(): Promise<void> {
    return Promise.resolve()
  }
}

function keyOf(connector: string, partition: Partition): string {
  return `${PREFIX}${connector}/${String(partition.task)}`
}
