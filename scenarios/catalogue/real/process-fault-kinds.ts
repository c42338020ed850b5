import { FAULT_KINDS, FAULTS, type FaultKind } from '../../simulator/plan/fault.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { KafketteError } from '../../../src/base/errors.ts'

/** The faults that a cluster supports. Each level includes the ones after it. */
export type FaultSupport = 'disks' | 'processes' | 'clients-only'

export function canInject(kind: FaultKind, faultSupport: FaultSupport): boolean {
  if (lacksSignal(kind, faultSupport)) return false

  const { needs } = FAULTS[kind]
  if (faultSupport === 'clients-only') return needs === 'client'
  return needs === 'kafkette' ? faultSupport === 'disks' : needs !== 'simulator'
}

/** Returns the plan's fault kinds that cannot be injected, in the order of `FAULT_KINDS`. */
export function unsupportedFaults(plan: Plan, faultSupport: FaultSupport): readonly FaultKind[] {
  const wanted = new Set(plan.faults.map(({ kind }) => kind))
  return FAULT_KINDS.filter((kind) => wanted.has(kind) && !canInject(kind, faultSupport))
}

/** Throws `KafketteError` UNSUPPORTED if the platform leaves the plan without any fault. */
export function checkPlatformSupports({ name, faults }: Plan, faultSupport: FaultSupport): void {
  if (faults.some(({ kind }) => canInject(kind, faultSupport))) return
  if (!faults.some(({ kind }) => lacksSignal(kind, faultSupport))) return

  const text = `${name} was not tested, because Windows lacks the signals for its faults; use --mode sim`
  throw new KafketteError('UNSUPPORTED', text)
}

/** Only Apache Kafka needs SIGTERM for a controlled shutdown. */
function lacksSignal(kind: FaultKind, faultSupport: FaultSupport): boolean {
  if (process.platform !== 'win32' || faultSupport === 'clients-only') return false
  return kind === 'shutdown'
    ? faultSupport === 'processes'
    : kind === 'pause' || kind === 'slow-node'
}
