// The entries that an incremental snapshot adds to every offset, in Debezium's format.
import { ConnectError, type SourceMap } from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { decodeKey, encodeKey, type ChunkKey } from './chunk-keys.ts'
import type { TableRequest } from './snapshot-source.ts'

/** How far the first of the waiting tables has been read. */
export interface Scan {
  readonly maximum: ChunkKey
  readonly totalRows: number | null
  /** The key of the last row that was queued or superseded by a change. */
  after: ChunkKey | null
}

export interface SnapshotProgress {
  tables: readonly TableRequest[]
  scan: Scan | null
  /** The ID of the latest signal. */
  correlationId: string | null
}

const PREFIX = 'incremental_snapshot_'
const LAST_KEY = `${PREFIX}primary_key`
const MAXIMUM_KEY = `${PREFIX}maximum_key`
const TOTAL_ROWS = `${PREFIX}total_rows`
const CORRELATION_ID = `${PREFIX}correlation_id`
const TABLES = `${PREFIX}collections`
const TABLE_FIELDS = {
  id: `${TABLES}_id`,
  condition: `${TABLES}_additional_condition`,
  surrogateKey: `${TABLES}_surrogate_key`,
  correlationId: `${TABLES}_correlation_id`,
} as const
/** Debezium has no such entry. See `KafkaChannel`. */
export const SIGNAL_POSITION = `${PREFIX}kafka_signal`

export function writeProgress({ tables, scan, correlationId }: SnapshotProgress): SourceMap | null {
  if (tables.length === 0) return null
  const names = Object.keys(TABLE_FIELDS) as (keyof TableRequest)[]
  const list = tables.map((table) =>
    Object.fromEntries(names.map((name) => [TABLE_FIELDS[name], table[name]])),
  )
  const totalRows = scan?.totalRows ?? null
  return {
    [TABLES]: JSON.stringify(list),
    [CORRELATION_ID]: correlationId,
    [MAXIMUM_KEY]: encodeKey(scan?.maximum ?? null),
    [LAST_KEY]: encodeKey(scan?.after ?? null),
    ...(totalRows !== null && { [TOTAL_ROWS]: String(totalRows) }),
  }
}

/** Cheaper than `writeProgress`, for the rows of a chunk. */
export function withLastKey(entries: SourceMap | null, key: ChunkKey): SourceMap {
  return { ...entries, [LAST_KEY]: encodeKey(key) }
}

/** Throws `ConnectError` for an invalid list of tables. With an unreadable key, its table restarts. */
export function readProgress(offset: SourceMap, warn: (message: string) => void): SnapshotProgress {
  const tables = parseTables(String(offset[TABLES] ?? '[]'))
  const progress = { tables, scan: null, correlationId: textOf(offset[CORRELATION_ID]) }
  if (tables[0] === undefined) return progress
  try {
    const [maximum = null, after = null] = [MAXIMUM_KEY, LAST_KEY].map((name) =>
      decodeKey(String(offset[name] ?? encodeKey(null))),
    )
    const total = Number(offset[TOTAL_ROWS] ?? Number.NaN)
    const totalRows = Number.isSafeInteger(total) ? total : null
    return { ...progress, scan: maximum === null ? null : { maximum, after, totalRows } }
  } catch (error) {
    warn(restartWarning(tables[0].id, messageOf(error)))
    return progress
  }
}

/** Throws `ConnectError` for an offset that `readProgress` would reject. */
export function checkProgress(offset: SourceMap): void {
  readProgress(offset, () => undefined)
}

/** Java marks the offsets of these snapshots, but their position is that of the stream. */
export function isOnDemandSnapshot({ snapshot }: SourceMap): boolean {
  return snapshot === 'BLOCKING' || snapshot === 'INCREMENTAL'
}

export function restartWarning(tableId: string, reason: string): string {
  return `The incremental snapshot of ${tableId} restarts at the first row, because the stored key cannot be used. ${reason}.`
}

export function withoutProgress(offset: SourceMap): SourceMap {
  return Object.fromEntries(Object.entries(offset).filter(([name]) => !name.startsWith(PREFIX)))
}

function parseTables(text: string): TableRequest[] {
  try {
    return (JSON.parse(text) as Record<string, unknown>[]).map((entry) => {
      const id = textOf(entry[TABLE_FIELDS.id])
      if (id === null) throw new TypeError('An entry has no ID')
      return {
        id,
        condition: textOf(entry[TABLE_FIELDS.condition]),
        surrogateKey: textOf(entry[TABLE_FIELDS.surrogateKey]),
        correlationId: textOf(entry[TABLE_FIELDS.correlationId]),
      }
    })
  } catch (error) {
    const message = `"${TABLES}" in the offset must be a JSON list of objects with "${TABLE_FIELDS.id}"`
    throw new ConnectError(message, { cause: error })
  }
}

function textOf(value: unknown): string | null {
  return typeof value === 'string' && value !== '' ? value : null
}
