// The Kafka release of a scenario's cluster, and the faults that it rules out.
import {
  clusterOptions,
  compareReleases,
  DEFAULT_RELEASE,
  parseRelease,
  RELEASE_SETTING,
  type ReleaseName,
} from '../../fixture/internal.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { withDefaults } from './environment.ts'
import { definitionOf } from './faults/fault-table.ts'
import type { RunReport } from './report.ts'
import type { Scenario, ScheduledFault } from './scenario.ts'

/** The releases of the brokers, oldest first. Throws `ConfigError`. */
export function releasesOf({ cluster }: Scenario): readonly ReleaseName[] {
  const { protocol, properties, brokers, firstBrokerId } = withDefaults(cluster)
  const setting = String(properties?.[RELEASE_SETTING] ?? DEFAULT_RELEASE)
  if (protocol === undefined) return [parseRelease(setting, RELEASE_SETTING)]

  const selection = { protocol, properties: { [RELEASE_SETTING]: setting } }
  const { byBroker, others } = clusterOptions({ ...selection, brokers, firstBrokerId }).releases
  const all = [...byBroker.values(), ...(byBroker.size === brokers ? [] : [others])]
  return [...new Set(all.map(({ name }) => name))].sort(compareReleases)
}

export function reportReleases(scenario: Scenario): Pick<RunReport, 'releases'> {
  const releases = releasesOf(scenario)
  return releases[0] === DEFAULT_RELEASE ? {} : { releases }
}

/** The reason why the oldest broker cannot have this fault, or null. */
export function findReleaseLimitation(scenario: Scenario, fault: ScheduledFault): string | null {
  const used = definitionOf(fault).findFeature?.(fault) ?? null
  if (used === null) return null

  const [oldest = DEFAULT_RELEASE] = releasesOf(scenario)
  const isTooOld = compareReleases(oldest, used.since) < 0
  return isTooOld ? `Kafka ${oldest} does not support ${used.feature}` : null
}

/** Throws `ConfigError` if the user asked for a fault that the release cannot have. */
export function checkReleaseSupports(
  scenario: Scenario,
  fault: ScheduledFault,
  flag: string,
): void {
  const limitation = findReleaseLimitation(scenario, fault)
  if (limitation !== null) throw new ConfigError(`${flag} cannot be used, because ${limitation}`)
}
