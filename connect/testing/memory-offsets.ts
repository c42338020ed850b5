import { OffsetTable, type OffsetStore } from '../store/offset-store.ts'
import type { SourceOffset } from '../store/offset-records.ts'

export class MemoryOffsets extends OffsetTable implements OffsetStore {
  readonly stored: ReadonlyMap<string, SourceOffset> = this.offsets
  open = (): Promise<void> => Promise.resolve()
  refresh = (): Promise<void> => Promise.resolve()
  close = (): Promise<void> => Promise.resolve()

  write(offsets: readonly SourceOffset[]): Promise<void> {
    this.apply(offsets)
    return Promise.resolve()
  }

  /** Returns a view for one worker. Its writes never complete once `isDead` returns true. */
  forWorker(isDead: () => boolean): OffsetStore {
    return {
      open: this.open,
      refresh: this.refresh,
      close: this.close,
      read: (connector, partition) => this.read(connector, partition),
      partitions: (connector) => this.partitions(connector),
      write: (offsets) => (isDead() ? new Promise(() => undefined) : this.write(offsets)),
    }
  }
}
