import type { Properties, SourceMap } from '../api/plugin-types.ts'
import { sourceKey, type OffsetRecord, type SourceOffset } from './offset-records.ts'

/** An offsets topic and the configs of its clients. */
export interface OffsetTopic {
  readonly topic: string
  readonly consumer: Properties
  readonly admin: Properties
  /** Null if the topic is only read. */
  readonly producer: Properties | null
}

/** The offset storage that is available to tasks in distributed mode. */
export interface GroupOffsets {
  /** `group.id` */
  readonly id: string
  /** `offset.storage.topic` */
  readonly offsetsTopic: string
  /** `exactly.once.source.support=enabled` */
  readonly isExactlyOnce: boolean
  /** Returns a store that creates the topic, if it is missing, when it is opened. */
  openOffsets(topic: OffsetTopic): OffsetStore
}

/** Persists source offsets across worker restarts (Java's OffsetBackingStore). */
export interface OffsetStore {
  /** Loads the stored offsets. Rejects with `ConnectError`. */
  open(): Promise<void>
  /** Reads the offsets that other workers have written. Rejects with `ConnectError`. */
  refresh(): Promise<void>
  read(connector: string, partition: SourceMap): SourceMap | null
  /** The source partitions that have an offset, in the order they were first stored. */
  partitions(connector: string): readonly SourceMap[]
  /** Resolves when the offsets are durable. */
  write(offsets: readonly SourceOffset[]): Promise<void>
  /** Encodes offsets for another producer's transaction. Only topic-backed stores have this. */
  records?(offsets: readonly SourceOffset[]): readonly OffsetRecord[]
  close(): Promise<void>
}

/** Serves the reads of an `OffsetStore` from memory. */
export abstract class OffsetTable {
  protected readonly offsets: Map<string, SourceOffset> = new Map()

  read(connector: string, partition: SourceMap): SourceMap | null {
    return this.offsets.get(sourceKey(connector, partition))?.offset ?? null
  }

  partitions(connector: string): readonly SourceMap[] {
    const mine = [...this.offsets.values()].filter((each) => each.connector === connector)
    return mine.map(({ partition }) => partition)
  }

  /** A null offset removes its partition. */
  protected apply(offsets: readonly SourceOffset[]): void {
    for (const each of offsets) {
      const key = sourceKey(each.connector, each.partition)
      if (each.offset === null) this.offsets.delete(key)
      else this.offsets.set(key, each)
    }
  }
}
