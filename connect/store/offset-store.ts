import type { SourceMap } from '../api/plugin-types.ts'
import type { OffsetRecord, SourceOffset } from './offset-records.ts'

/** Where source offsets are kept between two lives of a worker (Java's OffsetBackingStore). */
export interface OffsetStore {
  /** Reads what was stored. Throws `ConnectError` when it cannot be used. */
  open(): Promise<void>
  /** Reads what other workers have stored since. Throws `ConnectError`. */
  refresh(): Promise<void>
  read(connector: string, partition: SourceMap): SourceMap | null
  /** The parts of a source that have an offset, in the order they were first stored. */
  partitions(connector: string): readonly SourceMap[]
  /** Resolves when the offsets are durable. */
  write(offsets: readonly SourceOffset[]): Promise<void>
  /** What a write would send, for the transaction of another producer. Of stores in a topic. */
  records?(offsets: readonly SourceOffset[]): readonly OffsetRecord[]
  close(): Promise<void>
}
