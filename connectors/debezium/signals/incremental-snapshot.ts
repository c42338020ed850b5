import { randomUUID } from 'node:crypto'
import { followsJava, type SourceMap, type SourceTaskContext } from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import type { ChangeEmitter, UnpositionedRecord } from '../common/change-emitter.ts'
import type { ChunkKey } from './chunk-keys.ts'
import { ChunkWindow, lastRowsByKey } from './chunk-window.ts'
import type { Details, Notifications } from './notifications.ts'
import { unquoteName } from './qualified-names.ts'
import { closesByDeleting, signalTableOf, type SignalValues } from './signal-settings.ts'
import {
  readProgress,
  restartWarning,
  withLastKey,
  writeProgress,
  type SnapshotProgress,
} from './snapshot-progress.ts'
import type { Chunk, SnapshotSource, TableRequest } from './snapshot-source.ts'

export const WINDOW_OPEN = 'snapshot-window-open'
export const WINDOW_CLOSE = 'snapshot-window-close'

/** Why a table has no further chunk. */
type Status = 'SUCCEEDED' | 'EMPTY' | 'NO_PRIMARY_KEY' | 'UNKNOWN_SCHEMA' | 'SQL_EXCEPTION'

const SKIP_REASONS: Partial<Record<Status, string>> = {
  NO_PRIMARY_KEY: 'It has no primary key. Give the signal a surrogate-key.',
  UNKNOWN_SCHEMA: 'It does not exist, or the include and exclude lists omit it.',
}

/**
 * Reads tables in chunks while the stream continues, with the algorithm of Netflix's DBLog. Each
 * chunk is read between two watermarks in the database's log, and is queued when the stream reaches
 * the second one. The stream waits during each call. The progress outlives reconnects.
 */
export class IncrementalSnapshot {
  readonly #values: SignalValues
  readonly #emitter: ChangeEmitter
  readonly #context: SourceTaskContext
  readonly #notifications: Notifications
  readonly #progress: SnapshotProgress
  #window: ChunkWindow | null = null
  #windowId = ''
  #scannedRows = 0
  #isPaused = false
  #isAnnounced = true
  /** As in Debezium, `stop-snapshot` takes effect before the next read. */
  #stopPatterns: string[] = []

  constructor(
    values: SignalValues,
    emitter: ChangeEmitter,
    context: SourceTaskContext,
    notifications: Notifications,
    stored: SourceMap,
  ) {
    this.#values = values
    this.#emitter = emitter
    this.#context = context
    this.#notifications = notifications
    this.#progress = readProgress(stored, (message) => context.warn(message))
    this.#publish()
    if (this.isRunning && !this.isPossible) {
      context.warn('The incremental snapshot in the offset needs signal.data.collection to resume')
    }
  }

  get isPossible(): boolean {
    return this.#values['read.only'] === true || signalTableOf(this.#values) !== null
  }

  get isRunning(): boolean {
    return this.#progress.tables.length > 0
  }

  /** Whether `step` has something to do. */
  get isDue(): boolean {
    if (this.#window !== null) return this.#window.isClosed()
    return this.isRunning && !this.#isPaused && this.isPossible
  }

  /** Queues the chunk of a closed window, or else reads the next chunk. */
  async step(source: SnapshotSource): Promise<void> {
    if (this.#window !== null) this.#emit(this.#window)
    else await this.#readWindow(source)
  }

  /** Turns the `data-collections` of a signal into IDs. */
  expand(source: SnapshotSource, patterns: readonly string[], ids: readonly string[]): string[] {
    const all = expandPatterns(patterns, ids)
    const inDebezium = expandPatterns(
      patterns,
      ids.filter((id) => source.matchesPatterns?.(id) ?? true),
    )
    const missed = all.find((id) => !inDebezium.includes(id))
    const difference = `A pattern in a signal matches ${missed}. Debezium matches only the collections that the task has published a record of. List the names instead.`
    return missed !== undefined && followsJava(this.#context, difference) ? inDebezium : all
  }

  add(tables: readonly TableRequest[], correlationId: string | null): void {
    if (!this.isRunning) this.#isAnnounced = false
    this.#progress.tables = [...this.#progress.tables, ...tables]
    this.#progress.correlationId = correlationId
    this.#publish()
  }

  /** An empty list stops all tables. */
  stop(patterns: readonly string[]): void {
    if (this.isRunning) this.#stopPatterns.push(...(patterns.length > 0 ? patterns : ['.*']))
  }

  setPaused(isPaused: boolean): void {
    if (!this.isRunning || this.#isPaused === isPaused) return
    this.#isPaused = isPaused
    this.#notify(isPaused ? 'PAUSED' : 'RESUMED')
  }

  /** Ignores the watermarks of other connectors and of earlier sessions. */
  onWatermark(type: string, id: string): void {
    const window = this.#window
    if (window === null || !id.startsWith(this.#windowId)) return
    if (type === WINDOW_OPEN) window.isOpen = true
    else window.isClosed = () => true
  }

  onChange(tableId: string, messages: readonly UnpositionedRecord[]): void {
    if (this.#window?.tableId === tableId) this.#window.deduplicate(messages)
  }

  /** The chunk is read again. Without `tableId`, this applies to any table. */
  discardWindow(tableId?: string): void {
    if (tableId === undefined || this.#window?.tableId === tableId) this.#window = null
  }

  #emit(window: ChunkWindow): void {
    const { scan } = this.#progress
    // The window is discarded first, so that its own rows do not count as concurrent changes.
    this.#window = null
    for (const row of window.unchangedRows()) {
      this.#emitter.progress = withLastKey(this.#emitter.progress, row.position)
      row.emit()
    }
    if (scan !== null) scan.after = window.end
    this.#scannedRows += window.size
    this.#publish()
  }

  async #readWindow(source: SnapshotSource): Promise<void> {
    if (!this.#isAnnounced) {
      this.#isAnnounced = true
      this.#notify('STARTED')
      if (source.quirks.isRelease36 !== true) this.#notify('DATA_COLLECTIONS_RESOLVED')
    }
    this.#applyStops(source)
    const [first] = this.#progress.tables
    if (first === undefined) return
    const marksLog = this.#values['read.only'] === true
    const id = (this.#windowId = randomUUID())
    const openWindowTimestamp = this.#timestamp()
    const origin = {
      ...(first.correlationId !== null && { correlationId: first.correlationId }),
      dataCollectionId: first.id,
    }
    const open = (): Promise<void> =>
      source.insertWatermark(`${id}-open`, WINDOW_OPEN, { openWindowTimestamp, ...origin })
    const close = (): Promise<void> => {
      if (closesByDeleting(this.#values)) return source.deleteWatermark(`${id}-open`)
      const times = { openWindowTimestamp, closeWindowTimestamp: this.#timestamp() }
      return source.insertWatermark(`${id}-close`, WINDOW_CLOSE, { ...times, ...origin })
    }
    try {
      if (!marksLog) await this.#writeWatermark(source, open)
      const window = await this.#findChunk(source)
      if (!marksLog) await this.#writeWatermark(source, close)
      else if (window !== null && source.markEndOfLog !== undefined) {
        window.isOpen = true
        window.isClosed = await source.markEndOfLog()
      }
      this.#window = window
    } catch (error) {
      if (source.endsSession(error)) throw error
      this.#endTable(
        source.quirks.failureStatus ?? 'SQL_EXCEPTION',
        `Its watermark failed: ${messageOf(error)}`,
      )
    }
  }

  async #writeWatermark(source: SnapshotSource, write: () => Promise<void>): Promise<void> {
    for (let retries = this.#values['signal.emit.failure.max.retries']; ; retries -= 1) {
      try {
        return await write()
      } catch (error) {
        if (retries === 0 || source.endsSession(error) || this.#context.signal.aborted) throw error
      }
      await this.#context.sleep(this.#values['signal.emit.failure.backoff.ms'])
    }
  }

  /** Finishes completed tables until it finds a table with another chunk. */
  async #findChunk(source: SnapshotSource): Promise<ChunkWindow | null> {
    for (let table = this.#progress.tables[0]; table; table = this.#progress.tables[0]) {
      const request = table
      try {
        // The second attempt has the new columns, if DDL came between opening and reading.
        const result = await this.#readChunk(source, request).catch((error: unknown) => {
          if (source.endsSession(error)) throw error
          return this.#readChunk(source, request)
        })
        if (typeof result !== 'string') return result
        this.#endTable(result, SKIP_REASONS[result])
      } catch (error) {
        if (source.endsSession(error)) throw error
        this.#endTable(source.quirks.failureStatus ?? 'SQL_EXCEPTION', messageOf(error))
        this.#skipRestAfterFailure(source)
      }
    }
    return null
  }

  #skipRestAfterFailure(source: SnapshotSource): void {
    const difference =
      'The incremental snapshot continues with the next table after a failure. Debezium does not read the waiting tables.'
    if (!this.isRunning || source.quirks.abortsAfterFailure !== true) return
    if (!followsJava(this.#context, difference)) return
    while (this.isRunning)
      this.#endTable(source.quirks.failureStatus ?? 'SQL_EXCEPTION', 'An earlier table failed.')
  }

  async #readChunk(source: SnapshotSource, table: TableRequest): Promise<ChunkWindow | Status> {
    const progress = this.#progress
    const reader = await source.openTable(table)
    if (typeof reader === 'string') return reader
    const keys = [progress.scan?.maximum ?? null, progress.scan?.after ?? null]
    if (keys.some((key) => key !== null && !reader.accepts(key))) {
      this.#context.warn(restartWarning(table.id, 'Its types differ from those of the columns'))
      progress.scan = null
    }
    if (progress.scan === null) {
      const maximum = await reader.readMaximum()
      if (maximum === null) return 'EMPTY'
      progress.scan = {
        maximum,
        totalRows: (await reader.countRows?.(maximum)) ?? null,
        after: null,
      }
      this.#publish()
    }
    const { after, maximum, totalRows } = progress.scan
    const limit = this.#values['incremental.snapshot.chunk.size']
    const chunk = await reader.readChunk(after, maximum, limit)
    const end = chunk.rows.at(-1)?.position
    if (end === undefined) return 'SUCCEEDED'
    const size = chunk.rows.length
    this.#notify('IN_PROGRESS', {
      current_collection_in_progress: table.id,
      maximum_key: describeKey(maximum),
      last_processed_key: describeKey(end),
      ...(totalRows !== null && chunkCounts(totalRows, this.#scannedRows + size, limit)),
    })
    return new ChunkWindow(table.id, this.#mergeKeys(table, chunk, reader.hasRecordKey), end, size)
  }

  #mergeKeys({ id }: TableRequest, chunk: Chunk, hasRecordKey: boolean): Chunk {
    const rows = lastRowsByKey(chunk.rows, hasRecordKey)
    if (rows.length === chunk.rows.length) return chunk
    const difference = `The incremental snapshot of ${id} publishes every row. The rows have no unique record key, so Debezium publishes only one row for each key in a chunk. Set message.key.columns to unique columns.`
    return followsJava(this.#context, difference) ? { ...chunk, rows } : chunk
  }

  #endTable(status: Status, reason?: string): void {
    const [table] = this.#progress.tables
    if (table === undefined) return
    if (reason !== undefined) {
      this.#context.warn(`The incremental snapshot skips ${table.id}. ${reason}`)
    }
    const totalRows = this.#progress.scan?.totalRows ?? null
    this.#notify('TABLE_SCAN_COMPLETED', {
      scanned_collection: table.id,
      total_rows_scanned: this.#scannedRows,
      status,
      ...(totalRows !== null && { total_rows: totalRows }),
    })
    this.#keepTables(this.#progress.tables.slice(1))
    if (!this.isRunning) this.#notifications.incremental('COMPLETED', this.#progress.correlationId)
  }

  #applyStops(source: SnapshotSource): void {
    const [first, ...rest] = this.#progress.tables
    if (this.#stopPatterns.length === 0 || first === undefined) return
    const ids = this.#progress.tables.map(({ id }) => id)
    const stopped = new Set(this.expand(source, this.#stopPatterns.splice(0), ids))
    this.#keepTables(this.#progress.tables.filter(({ id }) => !stopped.has(id)))
    if (this.isRunning && source.quirks.isRelease36 !== true) return
    // Debezium lists the current table last.
    const listed = [...rest, first].map(({ id }) => id).filter((id) => stopped.has(id))
    this.#notify('ABORTED', { data_collections: listed.join() })
  }

  #keepTables(tables: readonly TableRequest[]): void {
    if (tables[0] !== this.#progress.tables[0]) {
      this.#progress.scan = null
      this.#scannedRows = 0
    }
    this.#progress.tables = tables
    this.#publish()
  }

  #notify(type: string, details: Details = {}): void {
    const { tables, correlationId } = this.#progress
    const ids = tables.map(({ id }) => id).join()
    this.#notifications.incremental(type, correlationId, { data_collections: ids, ...details })
  }

  #publish(): void {
    this.#emitter.progress = writeProgress(this.#progress)
  }

  #timestamp(): string {
    return new Date(this.#context.nowMs()).toISOString()
  }
}

/** Patterns are case-sensitive. A pattern that matches no table is taken as a name. */
function expandPatterns(patterns: readonly string[], ids: readonly string[]): string[] {
  const expanded = patterns.flatMap((source) => {
    const matching = ids.filter(new JavaPattern(source).test)
    return matching.length > 0 ? matching : unquoteName(source)
  })
  return [...new Set(expanded)]
}

function describeKey(key: ChunkKey): string {
  return key.map((part) => part?.text ?? '<null>').join()
}

function chunkCounts(totalRows: number, scannedRows: number, chunkSize: number): Details {
  const chunks = Math.ceil(totalRows / chunkSize)
  const index = Math.min(chunks, Math.ceil(scannedRows / chunkSize))
  return { total_rows: totalRows, total_chunks: chunks, chunk_index: index }
}
