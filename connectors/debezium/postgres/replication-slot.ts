import type { Client } from 'pg'
import { ConnectError } from '../../../connect/api/index.ts'
import { monotonicMs, sleep } from '../../../src/real/system-timers.ts'
import { selectRows } from './catalog.ts'
import { parseLsn } from './offsets.ts'
import type { PostgresValues } from './postgres-settings.ts'

export interface Slot {
  readonly confirmedLsn: number
  /** Whether the server has removed WAL that the slot needs. */
  readonly isLost: boolean
  /** The snapshot of a new slot. It is valid until the next command on its connection. */
  readonly exportedSnapshot: string | null
}

interface SlotRow {
  readonly plugin: string | null
  readonly database: string | null
  readonly active_pid: number | null
  readonly confirmed_flush_lsn: string | null
  /** This column exists since PostgreSQL 13. */
  readonly wal_status?: string | null
}

/** Another process has kept the slot for too long. */
export class SlotInUseError extends ConnectError {}

const SLOT = 'SELECT * FROM pg_replication_slots WHERE slot_name = $1'
const POLL_MS = 50

/** Waits until the slot is not in use. Returns null if it does not exist. */
export async function findSlot(client: Client, values: PostgresValues): Promise<Slot | null> {
  const { 'slot.name': name, 'database.dbname': database } = values
  const deadlineMs = monotonicMs() + values['slot.max.retries'] * values['slot.retry.delay.ms']
  for (;;) {
    const [row] = await selectRows<SlotRow>(client, SLOT, [name])
    if (row === undefined) return null
    if (row.plugin !== 'pgoutput' || row.database !== database) {
      throw new ConnectError(
        `Replication slot "${name}" is for plugin ${row.plugin} and database "${row.database}", not for pgoutput and "${database}". Use another slot.name.`,
      )
    }
    if (row.active_pid === null) {
      const confirmedLsn = parseLsn(row.confirmed_flush_lsn ?? '0/0')
      return { confirmedLsn, isLost: row.wal_status === 'lost', exportedSnapshot: null }
    }
    if (monotonicMs() >= deadlineMs) {
      throw new SlotInUseError(
        `Replication slot "${name}" is in use by process ${row.active_pid}. Each connector needs its own slot.name.`,
      )
    }
    await sleep(POLL_MS)
  }
}

/** `replication` is a replication connection. The command waits for open transactions to end. */
export async function createSlot(
  replication: Client,
  name: string,
  isFailover: boolean,
): Promise<Slot> {
  const options = isFailover ? "(SNAPSHOT 'export', FAILOVER)" : 'EXPORT_SNAPSHOT'
  const { rows } = await replication.query<{ consistent_point: string; snapshot_name: string }>(
    `CREATE_REPLICATION_SLOT "${name}" LOGICAL pgoutput ${options}`,
  )
  const [row] = rows
  if (row === undefined) throw new ConnectError(`PostgreSQL did not create slot "${name}"`)
  const confirmedLsn = parseLsn(row.consistent_point)
  return { confirmedLsn, isLost: false, exportedSnapshot: row.snapshot_name }
}

export async function dropSlot(replication: Client, name: string): Promise<void> {
  await replication.query(`DROP_REPLICATION_SLOT "${name}" WAIT`)
}
