import type { SourceMap } from '../api/plugin-types.ts'
import type { OffsetStore } from '../store/offset-store.ts'
import { sourceKey, type SourceOffset } from '../store/offset-records.ts'

export class MemoryOffsets implements OffsetStore {
  readonly stored = new Map<string, SourceOffset>()
  open = (): Promise<void> => Promise.resolve()
  refresh = (): Promise<void> => Promise.resolve()
  close = (): Promise<void> => Promise.resolve()

  read(connector: string, partition: SourceMap): SourceMap | null {
    return this.stored.get(sourceKey(connector, partition))?.offset ?? null
  }

  partitions(connector: string): readonly SourceMap[] {
    const mine = [...this.stored.values()].filter((each) => each.connector === connector)
    return mine.map(({ partition }) => partition)
  }

  write(offsets: readonly SourceOffset[]): Promise<void> {
    for (const offset of offsets) {
      const key = sourceKey(offset.connector, offset.partition)
      if (offset.offset === null) this.stored.delete(key)
      else this.stored.set(key, offset)
    }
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
