import type { SourceMap } from '../api/plugin-types.ts'
import type { OffsetRecord, SourceOffset } from './offset-records.ts'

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
