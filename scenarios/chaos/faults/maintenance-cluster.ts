// What a cluster must have from its start, so that the maintenance faults of a run can apply.
import type { StartClusterOptions } from '../../../fixture/index.ts'
import { RELEASE_SETTING } from '../../../fixture/internal.ts'
import type { ScheduledFault } from '../scenario.ts'
import { findMaintenance } from './maintenance-schedule.ts'

/**
 * The releases from which an upgrade starts, if the application works with them. The first has the
 * older group and transaction protocols. Null stands for the default release.
 */
export const UPGRADE_STARTS = ['3.9', '4.3', null] as const

export type UpgradeStart = (typeof UPGRADE_STARTS)[number]

const RACKS = ['rack-1', 'rack-2', 'rack-3']
export const RACK_AWARE = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'

/** The rack of the application, which is the one that fails by default. */
export function clientRackOf(options: StartClusterOptions | undefined): string {
  return String(options?.racks?.[0] ?? RACKS[0])
}

/** Whether the runner chooses the release with which the cluster starts. */
export function choosesRelease(
  options: StartClusterOptions | undefined,
  faults: readonly ScheduledFault[],
): boolean {
  const own = options?.protocol ?? options?.properties?.[RELEASE_SETTING]
  return (
    own === undefined &&
    faults.some(({ fault }) => findMaintenance(fault)?.needs.includes('releases'))
  )
}

/** The user's own options take precedence. */
export function withMaintenance(
  options: StartClusterOptions,
  faults: readonly ScheduledFault[],
  upgradeStart: UpgradeStart = UPGRADE_STARTS[0],
): StartClusterOptions {
  const definitions = faults.flatMap(({ fault }) => findMaintenance(fault) ?? [])
  // An application may have a fixed port as its bootstrap address.
  const movesBrokers = !options.port && definitions.some(({ needs }) => needs.includes('addresses'))
  const readsFollowers = definitions.some(({ witness }) => witness === 'follower-fetch')
  const startsOlder = upgradeStart !== null && choosesRelease(options, faults)

  return {
    ...options,
    ...(movesBrokers && { stableBootstrap: options.stableBootstrap ?? true }),
    ...(startsOlder && { protocol: upgradeStart }),
    ...(readsFollowers && {
      racks: options.racks ?? RACKS,
      properties: { 'replica.selector.class': RACK_AWARE, ...options.properties },
    }),
  }
}
