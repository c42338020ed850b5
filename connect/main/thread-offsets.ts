import { OffsetTable, type OffsetStore } from '../store/offset-store.ts'
import type { SourceOffset } from '../store/offset-records.ts'
import type { ThreadRequest } from './thread-messages.ts'

/** A task thread's cache of its connector's offsets, which writes through to the worker's store. */
export class ThreadOffsets extends OffsetTable implements OffsetStore {
  readonly #callWorker: (request: ThreadRequest) => Promise<readonly SourceOffset[]>

  constructor(callWorker: (request: ThreadRequest) => Promise<readonly SourceOffset[]>) {
    super()
    this.#callWorker = callWorker
  }

  open(): Promise<void> {
    return this.refresh()
  }

  async refresh(): Promise<void> {
    const offsets = await this.#callWorker({ operation: 'refresh' })
    this.offsets.clear()
    this.apply(offsets)
  }

  async write(offsets: readonly SourceOffset[]): Promise<void> {
    await this.#callWorker({ operation: 'write', offsets })
    this.apply(offsets)
  }

  close(): Promise<void> {
    return Promise.resolve()
  }
}
