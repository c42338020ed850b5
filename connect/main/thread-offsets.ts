import type { SourceMap } from '../api/plugin-types.ts'
import type { OffsetStore } from '../store/offset-store.ts'
import { sourceKey, type SourceOffset } from '../store/offset-records.ts'
import type { ThreadRequest } from './thread-messages.ts'

/** A task thread's cache of its connector's offsets, which writes through to the worker's store. */
export class ThreadOffsets implements OffsetStore {
  readonly #callWorker: (request: ThreadRequest) => Promise<readonly SourceOffset[]>
  readonly #known = new Map<string, SourceOffset>()

  constructor(callWorker: (request: ThreadRequest) => Promise<readonly SourceOffset[]>) {
    this.#callWorker = callWorker
  }

  open(): Promise<void> {
    return this.refresh()
  }

  async refresh(): Promise<void> {
    const offsets = await this.#callWorker({ operation: 'refresh' })
    this.#known.clear()
    this.#cache(offsets)
  }

  read(connector: string, partition: SourceMap): SourceMap | null {
    return this.#known.get(sourceKey(connector, partition))?.offset ?? null
  }

  partitions(connector: string): readonly SourceMap[] {
    const mine = [...this.#known.values()].filter((each) => each.connector === connector)
    return mine.map(({ partition }) => partition)
  }

  async write(offsets: readonly SourceOffset[]): Promise<void> {
    await this.#callWorker({ operation: 'write', offsets })
    this.#cache(offsets)
  }

  close(): Promise<void> {
    return Promise.resolve()
  }

  #cache(offsets: readonly SourceOffset[]): void {
    for (const each of offsets) {
      const key = sourceKey(each.connector, each.partition)
      if (each.offset === null) this.#known.delete(key)
      else this.#known.set(key, each)
    }
  }
}
