// The interface between signals and a database. Nothing here is specific to SQL.
import type { Struct } from '../../../connect/api/index.ts'
import type { SnapshotSelection } from '../common/captured-table.ts'
import type { ChunkKey } from './chunk-keys.ts'

/** A table or collection that waits for an incremental snapshot. */
export interface TableRequest {
  /** `namespace.name` */
  readonly id: string
  /** The user's filter, in the database's own language. */
  readonly condition: string | null
  /** Replaces the key as the order of the chunks. */
  readonly surrogateKey: string | null
  /** The ID of the signal. */
  readonly correlationId: string | null
}

export interface ChunkRow {
  readonly position: ChunkKey
  /** The record's key, or the whole row if there is none. Null if it cannot be converted. */
  readonly identity: Struct | null
  /** Queues the row's record with the stream's current offset. */
  emit(): void
}

export interface Chunk {
  readonly rows: readonly ChunkRow[]
  /** Whether the read may have missed the transaction that the stream is processing. */
  readonly missesTransaction?: () => boolean
}

/** Reads a table with the definition that it had when it was opened. */
export interface TableReader {
  readonly hasRecordKey: boolean
  /** Whether a key from a stored offset has the types that this reader uses. */
  accepts(key: ChunkKey): boolean
  /** Returns null if no row matches. */
  readMaximum(): Promise<ChunkKey | null>
  /** May return an estimate. Without this method, notifications have no totals. */
  countRows?(maximum: ChunkKey): Promise<number>
  /** Reads the next rows in key order. It must see every change that the stream has processed. */
  readChunk(after: ChunkKey | null, maximum: ChunkKey, limit: number): Promise<Chunk>
}

export type OpenedTable = TableReader | 'UNKNOWN_SCHEMA' | 'NO_PRIMARY_KEY'

/** How one of Debezium's connectors differs from the others. */
export interface Quirks {
  /** Whether Debezium skips the waiting tables after a failed query. */
  readonly abortsAfterFailure?: boolean
  /** Debezium 3.6 has no DATA_COLLECTIONS_RESOLVED notification, and reports every stop. */
  readonly isRelease36?: boolean
  /** Replaces SQL_EXCEPTION in notifications. */
  readonly failureStatus?: 'UNKNOWN_SCHEMA'
  readonly lacksSurrogateKeys?: boolean
}

/** One session's database. Its methods are called one at a time, while the stream waits. */
export interface SnapshotSource {
  readonly quirks: Quirks
  /** The IDs of the captured tables. */
  listTables(): Promise<readonly string[]>
  /** Whether Debezium considers a table when it expands a pattern. By default, it does. */
  matchesPatterns?(tableId: string): boolean
  openTable(request: TableRequest): Promise<OpenedTable>
  insertWatermark(id: string, type: string, data: Readonly<Record<string, string>>): Promise<void>
  deleteWatermark(id: string): Promise<void>
  /** For `read.only`. The function tells whether the stream has reached the log's current end. */
  markEndOfLog?(): Promise<() => boolean>
  takeBlockingSnapshot(selection: SnapshotSelection): Promise<void>
  /** Whether an error ends the session, instead of only the snapshot of one table. */
  endsSession(error: unknown): boolean
}
