import { ConnectError, type SourceMap } from '../../../connect/api/index.ts'
import { isOnDemandSnapshot } from '../signals/snapshot-progress.ts'

export interface BinlogPosition {
  readonly file: string
  readonly position: number
}

/** Debezium's offset, plus the table definitions. */
export interface Offset extends BinlogPosition {
  /** The transactions that precede the position. */
  readonly gtids: string | null
  /** How much of the transaction at the position is delivered: whole events, then rows. */
  readonly events: number
  readonly rows: number
  /** See `Catalog.encode`. Java Debezium's offsets have none. */
  readonly history: string | null
}

/** Throws `ConnectError` for an offset that is not in Debezium's format. */
export function readOffset(offset: SourceMap): Offset {
  const { file, gtids, schema_history: history } = offset
  const count = (name: string, fallback?: number): number => {
    const value = Number(offset[name] ?? fallback)
    if (Number.isInteger(value) && value >= 0 && value < 2 ** 32) return value
    throw new ConnectError(`The offset needs an integer from 0 to 4294967295 in "${name}"`)
  }
  if (typeof file !== 'string' || file === '') {
    throw new ConnectError('The offset needs the name of a binlog file in "file"')
  }
  return {
    file,
    position: count('pos'),
    events: count('event', 0),
    rows: count('row', 0),
    gtids: typeof gtids === 'string' ? gtids : null,
    history: typeof history === 'string' ? history : null,
  }
}

export function isInSnapshot(offset: SourceMap): boolean {
  const { snapshot = null, snapshot_completed } = offset
  if (isOnDemandSnapshot(offset)) return false
  return snapshot !== null && String(snapshot) !== 'false' && String(snapshot_completed) !== 'true'
}

export function writeOffset(offset: Offset, seconds: number, serverId = 0): SourceMap {
  const map: Record<string, string | number> = {
    ts_sec: seconds,
    file: offset.file,
    pos: offset.position,
  }
  if (offset.gtids !== null) map['gtids'] = offset.gtids
  if (offset.rows !== 0) map['row'] = offset.rows
  if (serverId !== 0) map['server_id'] = serverId
  if (offset.events !== 0) map['event'] = offset.events
  if (offset.history !== null) map['schema_history'] = offset.history
  return map
}

/** A file's sequence number grows beyond six digits, so a longer name comes later. */
export function isLaterFile(file: string, other: string): boolean {
  return file.length === other.length ? file > other : file.length > other.length
}
