// Apache Kafka starts with a setting that it does not know, so tests that were written for Spring's
// embedded broker often have one: the `port` beside `listeners`, or the setting of a client.
import type { StartClusterOptions } from '../../fixture/index.ts'
import {
  BROKER_RESTRICTIONS,
  clusterOptions,
  configDefsOf,
  MANAGED_BROKER_CONFIGS,
} from '../../fixture/internal.ts'
import { matchRestriction } from '../../src/base/restrictions.ts'
import type { Warn } from '../server/kafka-variables.ts'

/**
 * Removes the unknown and the managed broker settings, with a warning for each. A setting that
 * looks like an access restriction stays, so that the cluster rejects it.
 */
export function withoutUnusableSettings(
  options: StartClusterOptions,
  warn: Warn,
): StartClusterOptions {
  const release = clusterOptions({ protocol: options.protocol }).releases.oldest
  const { settings } = configDefsOf(release)
  const properties = { ...options.properties }

  for (const [name, value] of Object.entries(properties)) {
    const isManaged = MANAGED_BROKER_CONFIGS.has(name)
    if (!isManaged && settings.isKnown(name)) continue
    if (matchRestriction(name, String(value), BROKER_RESTRICTIONS) !== null) continue

    const reason = isManaged
      ? 'the cluster manages its own nodes and log directories'
      : `Kafka ${release.name} does not have it${settings.suggestionFor(name)}`
    warn(`Broker setting "${name}" has no effect: ${reason}`)
    delete properties[name]
  }

  return { ...options, properties }
}
