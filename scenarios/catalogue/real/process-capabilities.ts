import {
  FAULT_KINDS,
  findMissingCapability,
  type Capability,
  type ClusterFaultKind,
} from '../../../failures/faults/index.ts'
import { KafketteError } from '../../../src/base/errors.ts'
import type { Plan } from '../../simulator/plan/plan.ts'

const EXTERNAL = ['clients', 'admin'] as const
const ANY_PROCESS = [
  ...EXTERNAL,
  'processes',
  'shutdown',
  'signals',
  'cpu',
  'power',
  'wiping',
  'indexes',
  'corruption',
  'directories',
  'cuts',
  'connections',
] as const

/** Hooks in the file I/O of Apache Kafka would require root. */
export const PROCESS_CAPABILITIES = {
  'clients-only': EXTERNAL,
  processes: ANY_PROCESS,
  disks: [...ANY_PROCESS, 'disks'],
} as const satisfies Record<string, readonly Capability[]>

/** An external cluster, processes of Apache Kafka, or our own. */
export type FaultSupport = keyof typeof PROCESS_CAPABILITIES

/** Windows lacks the signals for some. Only Apache Kafka needs SIGTERM for a controlled shutdown. */
export function capabilitiesOf(faultSupport: FaultSupport): readonly Capability[] {
  const all: readonly Capability[] = PROCESS_CAPABILITIES[faultSupport]
  if (process.platform !== 'win32') return all

  const lacking = new Set(['signals', 'cpu', ...(faultSupport === 'processes' ? ['shutdown'] : [])])
  return all.filter((each) => !lacking.has(each))
}

/** Returns the plan's fault kinds that cannot be injected, in the order of `FAULT_KINDS`. */
export function unsupportedFaults(
  plan: Plan,
  faultSupport: FaultSupport,
): readonly ClusterFaultKind[] {
  const wanted = new Set(plan.faults.map(({ kind }) => kind))
  const capabilities = capabilitiesOf(faultSupport)

  return FAULT_KINDS.filter(
    (kind) => wanted.has(kind) && findMissingCapability(kind, capabilities) !== undefined,
  )
}

/** Throws `KafketteError` UNSUPPORTED if the platform leaves the plan without any fault. */
export function checkPlatformSupports({ name, faults }: Plan, faultSupport: FaultSupport): void {
  const hasFault = (capabilities: readonly Capability[]): boolean =>
    faults.some(({ kind }) => findMissingCapability(kind, capabilities) === undefined)
  if (hasFault(capabilitiesOf(faultSupport)) || !hasFault(PROCESS_CAPABILITIES[faultSupport]))
    return

  const text = `${name} was not tested, because Windows lacks the signals for its faults; use --mode sim`
  throw new KafketteError('UNSUPPORTED', text)
}
