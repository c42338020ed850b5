// The kinds of fault, for the code that must not load their definitions, such as `--help`.
import type { MaintenanceName } from '../cluster-fault-params.ts'
import type { Codec, FaultClass } from '../scenario.ts'
import { KINDS } from './kind-summaries.ts'

export const FAULT_CLASSES = [
  'broker',
  'network',
  'error',
  'application',
  'input',
  'registry',
  'dependency',
  'maintenance',
] as const satisfies readonly FaultClass[]

/** In the order of their IDs in a batch, which start at 1. */
export const CODECS = ['gzip', 'snappy', 'lz4', 'zstd'] as const satisfies readonly Codec[]

interface KindSummary {
  readonly class: FaultClass
  readonly effect: string
  readonly schedules: readonly (number | string)[]
}

export const FAULT_KINDS: Readonly<Record<string, KindSummary>> = KINDS

/** The class `maintenance`, or the name of one of its faults, such as `new-address`. */
export type MaintenanceKind = 'maintenance' | MaintenanceName

export type FaultKind = Exclude<keyof typeof KINDS, MaintenanceKind>

/** A schedule has these kinds only if the user names them. */
export const MAINTENANCE_KINDS: readonly string[] = listKinds((it) => it.class === 'maintenance')

/** What the name `maintenance` selects. A saved seed keeps its faults, so this list cannot grow. */
export const MAINTENANCE_SCHEDULE: readonly string[] = [
  'upgrade-rollback',
  'rolling-upgrade',
  'replace-broker',
  'add-broker',
  'drain-broker',
  'rack-failure',
  'rotate-certificates',
  'rotate-password',
  'new-address',
  'recreate-topic',
  'unclean-election',
] satisfies MaintenanceName[]

/** The kinds of fault that `productionFaults` has. */
export const APPLICATION_KINDS: readonly string[] = listKinds((it) => it.schedules.includes(3))

/** The kinds that schedule 3 adds to schedule 2. */
export const NEWER_KINDS: readonly string[] = listKinds((it) => it.schedules[0] === 3)

export const CONNECTOR_KINDS: readonly string[] = listKinds((it) =>
  it.schedules.includes('connectors'),
)

/** Each option that describes the producers of the input, with the kind that uses it. */
export const DECLARATIONS = [
  ['transactionalInput', 'aborted-input'],
  ['inputCompression', 'compressed-input'],
] as const

function listKinds(isListed: (kind: KindSummary) => boolean): readonly string[] {
  return Object.entries(FAULT_KINDS).flatMap(([name, kind]) => (isListed(kind) ? name : []))
}
