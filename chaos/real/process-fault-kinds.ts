import { FAULT_KINDS, type FaultKind } from '../../checker/plan/fault.ts'
import type { Plan } from '../../checker/plan/plan.ts'

/** Faults that no process is given. */
const SIMULATION_ONLY: ReadonlySet<FaultKind> = new Set<FaultKind>([
  'power-cut-all',
  'stale-disk',
  'lose-write',
  'misdirect-write',
  'read-error',
  'write-error',
  'lying-fsync',
  'clock-skew',
  'clock-jump',
  'clock-drift',
])

/** Faults that come between a node and its files: Kafkette lets them in, another program would need root. */
const WITHIN_NODE: ReadonlySet<FaultKind> = new Set<FaultKind>([
  'fsync-error',
  'disk-full',
  'slow-disk',
])

/** Faults that need nothing but a client: what can be done to a cluster that somebody else started. */
const CLIENT_SIDE: ReadonlySet<FaultKind> = new Set<FaultKind>([
  'elect-preferred',
  'create-partitions',
  'recreate-topic',
  'reassign-topic',
  'alter-topic',
  'client-crash',
  'client-pause',
])

/** Each reaches all that the next one does. */
export type FaultReach = 'disks' | 'processes' | 'clients-only'

export function canInject(kind: FaultKind, reach: FaultReach): boolean {
  if (reach === 'clients-only') return CLIENT_SIDE.has(kind)
  return WITHIN_NODE.has(kind) ? reach === 'disks' : !SIMULATION_ONLY.has(kind)
}

/** Kinds of the plan's faults that cannot be injected there, in the order of the catalogue. */
export function outOfReach(plan: Plan, reach: FaultReach): readonly FaultKind[] {
  const wanted = new Set(plan.faults.map(({ kind }) => kind))
  return FAULT_KINDS.filter((kind) => wanted.has(kind) && !canInject(kind, reach))
}
