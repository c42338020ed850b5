import { ConfigDef, setting, type Config, type ConfigKey } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { getOrInsert } from '../../src/base/get-or-insert.ts'
import { parseRelease } from '../release/release-names.ts'
import {
  OLDEST_RELEASE_SETTING,
  RELEASE_SETTING,
  selectedRelease,
  ZOOKEEPER_MODE_SETTING,
  type Release,
} from '../release/release.ts'
import { BROKER_KEYS, CLIENT_METRICS_KEYS, GROUP_KEYS, TOPIC_KEYS } from './config-keys.ts'
import { nodeKeys, releaseKeys } from './release-keys.ts'
import { SettingChecks } from './setting-checks.ts'

/** Lists the security settings whose values came from a config provider. They are never described. */
export const PROVIDED_SETTINGS = 'kafkette.provided.settings'

/** The paths by which clients know the entries of `log.dirs`, such as those of a container. */
export const LOG_DIR_NAMES = 'kafkette.log.dir.names'

const INTERNAL = { importance: 'low', isInternal: true } as const

/** Kafkette's own configs. They are internal, so DescribeConfigs does not list them. */
const OWN_KEYS: readonly ConfigKey[] = [
  setting(RELEASE_SETTING, 'string', null, INTERNAL),
  setting(OLDEST_RELEASE_SETTING, 'string', null, INTERNAL),
  setting(ZOOKEEPER_MODE_SETTING, 'boolean', false, INTERNAL),
  // How long a Metadata request waits for the topics that it auto-creates. Kafka does not wait.
  setting('kafkette.auto.create.topics.wait.ms', 'int', 0, { ...INTERNAL, valid: '[0,...]' }),
  // A provider's restrictions, as JSON.
  setting('kafkette.policy', 'string', null, INTERNAL),
  // The initial broker logger levels, such as "root=WARN,kafka.log=DEBUG".
  setting('kafkette.log.levels', 'list', null, INTERNAL),
  // The disk work per turn of the event loop while logs are opened, recovered, removed or closed.
  setting('kafkette.log.slice.bytes', 'int', 8_388_608, { ...INTERNAL, valid: '[1,...]' }),
  // The listeners whose requests and connections are exempt from quotas.
  setting('kafkette.quota.exempt.listeners', 'list', [], INTERNAL),
  // The client IDs that are exempt from quotas. Any client can claim one, so this is for tests.
  setting('kafkette.quota.exempt.client.ids', 'list', [], INTERNAL),
  setting(PROVIDED_SETTINGS, 'list', null, INTERNAL),
  setting(LOG_DIR_NAMES, 'list', null, INTERNAL),
]

/** Every broker config of Kafka 4.4, with its type, default and allowed values. */
export const brokerConfigDef = new ConfigDef([...BROKER_KEYS, ...OWN_KEYS], 'broker')

export const brokerSettings = new SettingChecks(brokerConfigDef)

/** The replication throttles (KIP-73, KIP-113), which exist only as dynamic broker configs. */
export const throttleConfigDef = new ConfigDef(
  [
    'leader.replication.throttled.rate',
    'follower.replication.throttled.rate',
    'replica.alter.log.dirs.io.max.bytes.per.second',
  ].map((name) => setting(name, 'long', Infinity, { importance: 'medium', valid: '[0,...]' })),
  'broker',
)

export const topicConfigDef = new ConfigDef(TOPIC_KEYS, 'topic')

/** Every group config of Kafka 4.4 (KIP-848 and later). */
export const groupConfigDef = new ConfigDef(GROUP_KEYS, 'group')

/** Every config of a client metrics subscription (KIP-714). */
export const clientMetricsConfigDef = new ConfigDef(CLIENT_METRICS_KEYS, 'client-metrics')

/** The configs of one release. */
export interface ConfigDefs {
  readonly broker: ConfigDef
  readonly topic: ConfigDef
  readonly group: ConfigDef
  /** Parses a node's properties. Unlike `broker`, it also has the configs of later releases. */
  readonly node: ConfigDef
  /** Checks a node's properties. */
  readonly settings: SettingChecks
}

const DEFAULT_DEFS: ConfigDefs = {
  broker: brokerConfigDef,
  topic: topicConfigDef,
  group: groupConfigDef,
  node: brokerConfigDef,
  settings: brokerSettings,
}
const olderDefs = new Map<string, ConfigDefs>()

export function configDefsOf({ name, table }: Release): ConfigDefs {
  if (table === null) return DEFAULT_DEFS

  return getOrInsert(olderDefs, name, () => {
    const current = [...brokerConfigDef.keys.values()]
    const released = releaseKeys(current, table, 'broker')
    const node = new ConfigDef(nodeKeys(current, released), 'broker')

    return {
      broker: new ConfigDef(released, 'broker'),
      topic: new ConfigDef(releaseKeys(TOPIC_KEYS, table, 'topic'), 'topic'),
      group: new ConfigDef(releaseKeys(GROUP_KEYS, table, 'group'), 'group'),
      node,
      settings: new SettingChecks(node),
    }
  })
}

/** The sources of a broker's config values, highest precedence first. */
export interface BrokerConfigSources {
  /** Dynamic configs of this broker. */
  readonly perBroker: ReadonlyMap<string, string>
  /** Dynamic cluster-wide defaults. */
  readonly clusterWide: ReadonlyMap<string, string>
  /** The properties that the broker started with. */
  readonly staticProperties: Readonly<Record<string, string>>
  /** Provides the defaults. */
  readonly release: Release
}

/** The nodes of a cluster share most of their properties, which need only one check. */
let lastValid: Readonly<Record<string, string>> = {}

/**
 * Parses a node's properties, ignoring unknown names. Throws `ConfigError` for an invalid value, also
 * under a listener prefix, and for an unsupported one that would weaken security.
 */
export function parseBrokerConfig(properties: Readonly<Record<string, string>>): Config {
  const { node, settings } = configDefsOf(selectedRelease(properties))
  const oldest = properties[OLDEST_RELEASE_SETTING]
  if (oldest !== undefined) parseRelease(oldest, OLDEST_RELEASE_SETTING)

  if (lastValid[RELEASE_SETTING] !== properties[RELEASE_SETTING]) lastValid = {}
  const entries = Object.entries(properties).map(([name, text]) => {
    const problem = lastValid[name] === text ? null : settings.problemWith(name, text)
    if (problem !== null) throw new ConfigError(problem)
    return [name, settings.normalize(name, text)] as const
  })
  lastValid = { ...properties }

  return node.parse(Object.fromEntries(entries))
}
