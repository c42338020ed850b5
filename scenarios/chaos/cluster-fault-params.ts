// The parameters of the cluster's faults that the fixture can apply, by name. Only types import this file.
import type { FIXTURE_CAPABILITIES } from '../../fixture/internal.ts'
import type {
  ClusterFaultKind,
  FaultName,
  FaultNeeds,
  FaultParams,
  MaintenanceKind,
} from '../../failures/faults/index.ts'

type FixtureCapability = (typeof FIXTURE_CAPABILITIES)[number]

/**
 * The compiler spells out an inferred type in the package's declarations. Those must not refer to
 * valibot, which is bundled, and a named type would.
 */
declare function inferParams(): {
  readonly [
    K in ClusterFaultKind as FaultNeeds<K> extends FixtureCapability ? FaultName<K> : never
  ]: {
    readonly [P in keyof FaultParams<K>]: FaultParams<K>[P]
  }
}

declare function inferMaintenance(): {
  readonly [K in MaintenanceKind as FaultName<K>]: true
}

const params = inferParams()
const maintenance = inferMaintenance()

export type ClusterFaultParams = typeof params
export type MaintenanceName = keyof typeof maintenance
