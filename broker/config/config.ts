import { ConfigDef, type Config, type ConfigKey } from '../../src/base/config-def.ts'
import { parseConfigValue, type ConfigType, type ConfigValue } from '../../src/base/config-value.ts'
import { assert } from '../../src/base/assert.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { CONFIG_ROWS, type ConfigRow } from './config-keys.ts'
import { SettingChecks } from './setting-checks.ts'

/** Lists the security settings whose values came from a config provider. They are never described. */
export const PROVIDED_SETTINGS = 'kafkette.provided.settings'

/** Kafkette's own configs. They are internal, so DescribeConfigs does not list them. */
const OWN_ROWS: readonly ConfigRow[] = [
  // The Kafka release to advertise to clients, such as "2.8". Null advertises everything.
  ['broker', 'kafkette.protocol.version', 'string', null, null, 'low', true],
  // The initial broker logger levels, such as "root=WARN,kafka.log=DEBUG".
  ['broker', 'kafkette.log.levels', 'list', null, null, 'low', true],
  // The disk work per turn of the event loop while logs are opened, recovered, removed or closed.
  ['broker', 'kafkette.log.slice.bytes', 'int', 8_388_608, '[1,...]', 'low', true],
  // The listeners whose requests and connections are exempt from quotas.
  ['broker', 'kafkette.quota.exempt.listeners', 'list', '', null, 'low', true],
  // The client IDs that are exempt from quotas. Any client can claim one, so this is for tests.
  ['broker', 'kafkette.quota.exempt.client.ids', 'list', '', null, 'low', true],
  ['broker', PROVIDED_SETTINGS, 'list', null, null, 'low', true],
]

/** Every broker config of Kafka 4.4, with its type, default and allowed values. */
export const brokerConfigDef = configDefOf('broker')

export const brokerSettings = new SettingChecks(brokerConfigDef)

export const topicConfigDef = configDefOf('topic')

/** Every group config of Kafka 4.4 (KIP-848 and later). */
export const groupConfigDef = configDefOf('group')

/** Every config of a client metrics subscription (KIP-714). */
export const clientMetricsConfigDef = configDefOf('client-metrics')

/** The sources of a broker's config values, highest precedence first. */
export interface BrokerConfigSources {
  /** Dynamic configs of this broker. */
  readonly perBroker: ReadonlyMap<string, string>
  /** Dynamic cluster-wide defaults. */
  readonly clusterWide: ReadonlyMap<string, string>
  /** The properties that the broker started with. */
  readonly staticProperties: Readonly<Record<string, string>>
}

/**
 * Parses a node's properties, ignoring unknown names. Throws `ConfigError` for an invalid value, also
 * under a listener prefix, and for an unsupported one that would weaken security.
 */
export function parseBrokerConfig(properties: Readonly<Record<string, string>>): Config {
  const entries = Object.entries(properties).map(([name, text]) => {
    const problem = brokerSettings.problemWith(name, text)
    if (problem !== null) throw new ConfigError(problem)
    return [name, brokerSettings.normalize(name, text)] as const
  })
  return brokerConfigDef.parse(Object.fromEntries(entries))
}

function configDefOf(scope: string): ConfigDef {
  const rows = [...CONFIG_ROWS, ...OWN_ROWS].filter((row) => row[0] === scope)
  return new ConfigDef(rows.map(configKeyOf), scope)
}

function configKeyOf(row: ConfigRow): ConfigKey {
  const [, name, type, raw, valid, importance, isInternal] = row
  return {
    name,
    type: type as ConfigType,
    defaultValue: defaultOf(type as ConfigType, raw),
    valid,
    importance: importance as ConfigKey['importance'],
    isInternal,
  }
}

function defaultOf(type: ConfigType, raw: ConfigRow[3]): ConfigValue | undefined {
  if (raw === '(required)') return undefined
  if (raw === '(max)') return Infinity
  if (type !== 'list' || raw === null) return raw
  const parsed = parseConfigValue(type, String(raw))
  assert('value' in parsed, 'Parsing a list cannot fail')
  return parsed.value
}
