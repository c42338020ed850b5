import { messageOf } from '../../../src/base/errors.ts'
import type { SourceMap } from '../../api/plugin-types.ts'
import {
  offsetRecord,
  sourceKey,
  type OffsetRecord,
  type SourceOffset,
} from '../../store/offset-records.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'
import type { OffsetStore } from '../../store/offset-store.ts'

export interface ConnectorOffsetsOptions {
  /** The connector's own store (`offsets.storage.topic`), which this class opens and closes. */
  readonly own: OffsetStore | null
  /** The worker's global store. */
  readonly shared: OffsetStore
  readonly log: WorkerLogger
}

/** Prefers a connector's own store to the worker's copy (Java's ConnectorOffsetBackingStore). */
export class ConnectorOffsets implements OffsetStore {
  readonly #options: ConnectorOffsetsOptions
  #opened: Promise<void> | null = null

  constructor(options: ConnectorOffsetsOptions) {
    this.#options = options
  }

  open(): Promise<void> {
    this.#opened ??= this.#options.own?.open() ?? Promise.resolve()
    return this.#opened
  }

  async refresh(): Promise<void> {
    const { own, shared } = this.#options
    const isOpen = this.#opened !== null
    await this.open()
    if (isOpen) await own?.refresh()
    await shared.refresh()
  }

  read(connector: string, partition: SourceMap): SourceMap | null {
    const { own, shared } = this.#options
    return own?.read(connector, partition) ?? shared.read(connector, partition)
  }

  partitions(connector: string): readonly SourceMap[] {
    const { own, shared } = this.#options
    const all = [...(own?.partitions(connector) ?? []), ...shared.partitions(connector)]
    return [...new Map(all.map((each) => [sourceKey(connector, each), each])).values()]
  }

  /** Tombstones go to the global store first, or reads would fall back to its old offsets. */
  async write(offsets: readonly SourceOffset[]): Promise<void> {
    const { own, shared, log } = this.#options
    if (own === null) return await shared.write(offsets)
    const tombstones = offsets.filter(({ offset }) => offset === null)
    if (tombstones.length > 0) await shared.write(tombstones)
    await own.write(offsets)
    const updates = offsets.filter(({ offset }) => offset !== null)
    if (updates.length === 0) return
    shared.write(updates).catch((error: unknown) => {
      const text = `Failed to write offsets to secondary backing store: ${messageOf(error)}`
      log.emit('warning', 'warn', text)
    })
  }

  records(offsets: readonly SourceOffset[]): readonly OffsetRecord[] {
    const { own, shared } = this.#options
    return (own ?? shared).records?.(offsets) ?? offsets.map(offsetRecord)
  }

  async close(): Promise<void> {
    if (this.#opened !== null) await this.#options.own?.close()
  }
}
