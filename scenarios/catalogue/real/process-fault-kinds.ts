import { FAULT_KINDS, FAULTS, type FaultKind } from '../../simulator/plan/fault.ts'
import type { Plan } from '../../simulator/plan/plan.ts'

/** The faults that a cluster supports. Each level includes the ones after it. */
export type FaultSupport = 'disks' | 'processes' | 'clients-only'

export function canInject(kind: FaultKind, faultSupport: FaultSupport): boolean {
  const { needs } = FAULTS[kind]
  if (faultSupport === 'clients-only') return needs === 'client'
  return needs === 'kafkette' ? faultSupport === 'disks' : needs !== 'simulator'
}

/** Returns the plan's fault kinds that cannot be injected, in the order of `FAULT_KINDS`. */
export function unsupportedFaults(plan: Plan, faultSupport: FaultSupport): readonly FaultKind[] {
  const wanted = new Set(plan.faults.map(({ kind }) => kind))
  return FAULT_KINDS.filter((kind) => wanted.has(kind) && !canInject(kind, faultSupport))
}
