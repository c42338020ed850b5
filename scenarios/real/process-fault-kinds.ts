import { FAULT_KINDS, type FaultKind } from '../../simulator/plan/fault.ts'
import type { Plan } from '../../simulator/plan/plan.ts'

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

/** These need hooks in the node's file I/O. With Apache Kafka they would require root. */
const WITHIN_NODE: ReadonlySet<FaultKind> = new Set<FaultKind>([
  'fsync-error',
  'disk-full',
  'slow-disk',
])

/** These need only a client, so they also work on an external cluster. */
const CLIENT_SIDE: ReadonlySet<FaultKind> = new Set<FaultKind>([
  'elect-preferred',
  'create-partitions',
  'recreate-topic',
  'reassign-topic',
  'alter-topic',
  'client-crash',
  'client-pause',
])

/** The faults that a cluster supports. Each level includes the ones after it. */
export type FaultSupport = 'disks' | 'processes' | 'clients-only'

export function canInject(kind: FaultKind, faultSupport: FaultSupport): boolean {
  if (faultSupport === 'clients-only') return CLIENT_SIDE.has(kind)
  return WITHIN_NODE.has(kind) ? faultSupport === 'disks' : !SIMULATION_ONLY.has(kind)
}

/** Returns the plan's fault kinds that cannot be injected, in the order of `FAULT_KINDS`. */
export function unsupportedFaults(plan: Plan, faultSupport: FaultSupport): readonly FaultKind[] {
  const wanted = new Set(plan.faults.map(({ kind }) => kind))
  return FAULT_KINDS.filter((kind) => wanted.has(kind) && !canInject(kind, faultSupport))
}
