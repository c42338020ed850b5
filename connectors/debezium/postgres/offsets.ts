import {
  ConnectError,
  type AlteredSourceOffset,
  type SourceMap,
} from '../../../connect/api/index.ts'
import { checkProgress, isOnDemandSnapshot } from '../signals/snapshot-progress.ts'

/** The last event that was delivered from a transaction whose commit was not. */
export interface TransactionProgress {
  readonly txId: number
  readonly lsn: number
  /** How many changes at `lsn` were delivered. COPY and TRUNCATE give several changes one LSN. */
  readonly changes: number
}

export interface StoredPosition {
  readonly isSnapshotComplete: boolean
  /**
   * All transactions that committed before this LSN were delivered. The LSN of a change is no place
   * to resume from, because transactions interleave in the WAL and arrive in commit order.
   */
  readonly commitLsn: number | null
  /** `commitLsn`, or the LSN at which streaming starts after a snapshot. */
  readonly deliveredLsn: number | null
  readonly progress: TransactionProgress | null
}

const CHANGE_TYPES = new Set(['INSERT', 'UPDATE', 'DELETE', 'TRUNCATE', 'MESSAGE'])

/** Reads an offset in Debezium's format. Throws `ConnectError` if it is invalid. */
export function parseOffset(offset: SourceMap): StoredPosition {
  const lsn = numberAt(offset, 'lsn')
  if (lsn === null) throw new ConnectError('A source offset needs the number "lsn"')
  const { snapshot_completed, last_snapshot_record, messageType } = offset
  const snapshot = isOnDemandSnapshot(offset) ? false : (offset['snapshot'] ?? false)
  const txId = numberAt(offset, 'txId')
  const isChange = CHANGE_TYPES.has(String(messageType))
  const changes = isChange ? (numberAt(offset, 'lsn_events_processed') ?? 1) : 0
  const commitLsn = numberAt(offset, 'lsn_commit')
  return {
    isSnapshotComplete:
      snapshot === false || snapshot_completed === true || last_snapshot_record === true,
    commitLsn,
    deliveredLsn: commitLsn ?? (snapshot === false ? null : lsn),
    progress:
      txId !== null && (isChange || messageType === 'BEGIN') ? { txId, lsn, changes } : null,
  }
}

export function checkAlteredOffsets(server: string, offsets: readonly AlteredSourceOffset[]): void {
  for (const { partition, offset } of offsets) {
    if (offset === null) continue
    if (partition['server'] !== server || Object.keys(partition).length !== 1) {
      throw new ConnectError(`The source partition must be {"server": "${server}"}`)
    }
    parseOffset(offset)
    checkProgress(offset)
  }
}

export function parseLsn(text: string): number {
  const [high = '', low = ''] = text.split('/')
  return lsnOf(Number.parseInt(high, 16), Number.parseInt(low, 16))
}

export function lsnOf(high: number, low: number): number {
  if (high < 2 ** 21) return high * 2 ** 32 + low
  throw new ConnectError('WAL positions from 200000/0 (8 PiB) are not supported')
}

export function formatLsn(lsn: number): string {
  return `${Math.floor(lsn / 2 ** 32).toString(16)}/${(lsn >>> 0).toString(16)}`.toUpperCase()
}

function numberAt(offset: SourceMap, name: string): number | null {
  const value = offset[name] ?? null
  if (value === null) return null
  const number = typeof value === 'bigint' ? Number(value) : value
  if (typeof number === 'number' && Number.isSafeInteger(number) && number >= 0) return number
  throw new ConnectError(`"${name}" in a source offset must be an integer from 0 to 2^53`)
}
