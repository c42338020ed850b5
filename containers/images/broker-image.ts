import { matchRestriction, weakenedSecurity } from '../../src/base/restrictions.ts'
import { BROKER_RESTRICTIONS } from '../../fixture/internal.ts'
import type { Draft } from './draft.ts'
import { defaultsFor } from './select-release.ts'
import type { Properties, VariableSetting } from './service.ts'

/** How the entry point of one image configures Apache Kafka. */
export interface BrokerImageRules {
  /** Where a server.properties may be mounted. */
  readonly files: readonly string[]
  /** The settings in the variables, which override a mounted file. */
  readonly settings: (draft: Draft, hasFile: boolean) => readonly VariableSetting[]
  /** Adds the image's defaults to the merged settings. */
  readonly complete: (draft: Draft, hasFile: boolean) => void
  readonly clusterIdVariable?: string
  readonly dataDirectory?: string
  /** A JAAS file that the image uses without `KAFKA_OPTS`. */
  readonly jaasFiles?: readonly string[]
}

/** The values in Apache Kafka's sample server.properties, from which several images start. */
const SAMPLE_DEFAULTS: Properties = {
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
}

/** Only the sample for ZooKeeper mode has this. */
export const NO_REBALANCE_DELAY: Properties = { 'group.initial.rebalance.delay.ms': '0' }

export function sampleDefaults({ properties }: Draft): Properties {
  return defaultsFor(properties, SAMPLE_DEFAULTS)
}

/** Warns about variables that the image does not read. Throws `ConfigError` for a restriction. */
export function rejectUnread(
  draft: Draft,
  unread: readonly VariableSetting[],
  applied: readonly VariableSetting[],
  reason: string,
): void {
  const lost = unread.filter(
    ({ name, value }) => !applied.some((each) => each.name === name && each.value === value),
  )
  for (const { variable, name, value } of lost) {
    if (matchRestriction(name, value, BROKER_RESTRICTIONS) === null) continue
    throw weakenedSecurity(`${variable} has no effect (${reason})`)
  }
  const names = lost.map(({ variable }) => variable)
  draft.ignore(names, reason, 'warning')
}
