// Decides when to take a snapshot, and whether the slot can continue from the stored offset.
import { ConnectError } from '../../../connect/api/index.ts'
import type { CaptureScope } from './capture-scope.ts'
import { formatLsn, type StoredPosition } from './offsets.ts'
import type { PostgresValues } from './postgres-settings.ts'
import type { Slot } from './replication-slot.ts'

export interface SnapshotPolicy {
  readonly atFirstStart: boolean
  /** Whether a snapshot replaces changes that the slot cannot deliver. */
  readonly afterGap: boolean
  readonly streams: boolean
}

const REMEDY = "Use snapshot.mode=when_needed, or reset the connector's offsets."

export function policyOf(values: PostgresValues): SnapshotPolicy {
  const mode = values['snapshot.mode']
  if (mode === 'configuration_based') {
    return {
      atFirstStart: values['snapshot.mode.configuration.based.snapshot.data'],
      afterGap: values['snapshot.mode.configuration.based.snapshot.on.data.error'],
      streams: values['snapshot.mode.configuration.based.start.stream'],
    }
  }
  return {
    atFirstStart: mode !== 'no_data' && mode !== 'never',
    afterGap: mode === 'when_needed' || mode === 'always',
    streams: mode !== 'initial_only',
  }
}

/** Whether a snapshot is required regardless of the slot's state. */
export function isSnapshotDue(scope: CaptureScope, stored: StoredPosition | null): boolean {
  const { atFirstStart, afterGap } = policyOf(scope.values)
  if (scope.values['snapshot.mode'] === 'always' && !scope.hasTakenSnapshot) return true
  if (stored === null) return atFirstStart
  return !stored.isSnapshotComplete && (atFirstStart || afterGap)
}

/**
 * Returns whether changes after the stored offset are unavailable, with a warning. Throws instead
 * if the settings neither replace those changes with a snapshot nor accept their loss.
 * `walEndLsn` is null on a standby, which may be behind the offset for a while after a restart.
 */
export function checkForGap(
  { values, context }: CaptureScope,
  { isSnapshotComplete, deliveredLsn }: StoredPosition,
  slot: Slot | null,
  walEndLsn: number | null,
): boolean {
  const name = `Replication slot "${values['slot.name']}"`
  const report = (problem: string, isAccepted: boolean): true => {
    if (policyOf(values).afterGap) context.warn(`${problem} Taking a new snapshot.`)
    else if (isAccepted) context.warn(problem)
    else throw new ConnectError(`${problem} ${REMEDY}`)
    return true
  }
  if (!isSnapshotComplete) return false
  if (slot === null || slot.isLost) {
    const problem = `${name} is missing or invalidated, so the changes after the stored offset are unavailable.`
    return report(problem, values['slot.drop.on.stop'])
  }
  if (deliveredLsn === null) return false
  const offset = `stored offset ${formatLsn(deliveredLsn)}`
  // The server would accept this offset, and skip all changes until its WAL reaches it.
  if (walEndLsn !== null && deliveredLsn > walEndLsn) {
    const problem = `The ${offset} is beyond the end of the WAL at ${formatLsn(walEndLsn)}. The database was restored or replaced.`
    return report(problem, false)
  }
  // This is also the state after a crash between recreating a lost slot and storing a new offset.
  if (deliveredLsn < slot.confirmedLsn) {
    const problem = `${name} is at ${formatLsn(slot.confirmedLsn)}, ahead of the ${offset}. The changes in between are unavailable.`
    return report(problem, values['offset.mismatch.strategy'].toLowerCase() !== 'trust_offset')
  }
  return false
}
