// Resolves mm2.properties as Apache's MirrorMakerConfig does. The results must stay identical, so
// that either implementation finds the other's offsets and leaves its connector configs unchanged.
import { withPrefix } from '../../../src/base/with-prefix.ts'
import type { Properties } from '../../api/plugin-types.ts'
import { connectorSettings } from '../../config/connector-settings.ts'
import { BYTE_ARRAY_CONVERTER } from '../../runtime/task-plugins.ts'
import { checkpointSettings, heartbeatSettings, PACKAGE, sourceSettings } from '../settings.ts'
import { flowName, type ClusterPair } from './flows.ts'

const CONNECTOR_SETTINGS = {
  MirrorSourceConnector: sourceSettings,
  MirrorHeartbeatConnector: heartbeatSettings,
  MirrorCheckpointConnector: checkpointSettings,
} as const

export type ConnectorName = keyof typeof CONNECTOR_SETTINGS

export const CONNECTOR_NAMES = Object.keys(CONNECTOR_SETTINGS) as readonly ConnectorName[]
export const CLIENT_KINDS = ['producer', 'consumer', 'admin'] as const

/** The top-level keys that reach the workers. Apache matches these prefixes without a dot. */
export const WORKER_PREFIXES = [
  'offset.storage',
  'config.storage',
  'status.storage',
  'key.converter',
  'value.converter',
  'header.converter',
  'task',
  'worker',
  'replication.policy',
  'config.providers',
]
const CONNECTOR_PREFIXES = ['config.providers', 'replication.policy']
export const BYTE_ARRAY_CONVERTERS = {
  'key.converter': BYTE_ARRAY_CONVERTER,
  'value.converter': BYTE_ARRAY_CONVERTER,
  'header.converter': BYTE_ARRAY_CONVERTER,
}

/**
 * The top-level keys that reach the connectors: their own settings, and those that sources and
 * sinks share. Apache also passes `name` and `connector.class`, which cannot suit three connectors.
 */
export const SHARED_CONNECTOR_NAMES: ReadonlySet<string> = new Set(
  [
    ...Object.values(CONNECTOR_SETTINGS).flatMap(({ config, definition }) => [
      ...config.keys.keys(),
      // The connectors report these themselves.
      ...[...(definition.ineffective ?? []), ...(definition.unsupported ?? [])].flatMap(
        ({ names }) => names.split(' '),
      ),
    ]),
    ...[...connectorSettings.source.keys.keys()].filter((name) =>
      connectorSettings.sink.keys.has(name),
    ),
  ].filter((name) => name !== 'name' && name !== 'connector.class'),
)

/** Whether the producers, consumers and admin clients of a cluster inherit the setting. */
export function isConnectionSetting(name: string): boolean {
  return /^(bootstrap\.servers$|security\.protocol$|sasl\.|ssl\.(?!client\.auth$))/.test(name)
}

/** The config of the worker that runs a flow. It belongs to the flow's target cluster. */
export function workerConfig(properties: Properties, flow: ClusterPair): Properties {
  const { source, target } = flow
  return {
    'client.id': flowName(flow),
    'group.id': `${source}-mm2`,
    'offset.storage.topic': `mm2-offsets.${source}.internal`,
    'status.storage.topic': `mm2-status.${source}.internal`,
    'config.storage.topic': `mm2-configs.${source}.internal`,
    ...BYTE_ARRAY_CONVERTERS,
    ...clusterSettings(properties, target),
    ...pick(properties, (name) => WORKER_PREFIXES.some((prefix) => name.startsWith(prefix))),
  }
}

/** The config of one of a flow's connectors. Config provider references stay unresolved. */
export function connectorConfig(
  properties: Properties,
  flow: ClusterPair,
  connector: ConnectorName,
): Properties {
  return {
    name: connector,
    'connector.class': `${PACKAGE}.${connector}`,
    'source.cluster.alias': flow.source,
    'target.cluster.alias': flow.target,
    enabled: 'false',
    ...pick(properties, isConnectorDefault),
    ...sideSettings('source', clusterSettings(properties, flow.source)),
    ...sideSettings('target', clusterSettings(properties, flow.target)),
    ...withPrefix(properties, `${flowName(flow)}.`),
  }
}

function isConnectorDefault(name: string): boolean {
  if (isConnectionSetting(name)) return name !== 'bootstrap.servers'
  return (
    SHARED_CONNECTOR_NAMES.has(name) || CONNECTOR_PREFIXES.some((prefix) => name.startsWith(prefix))
  )
}

/** A cluster's own keys, with the top-level connection settings as defaults. */
function clusterSettings(properties: Properties, alias: string): Properties {
  const own = withPrefix(properties, `${alias}.`)
  const connection = pick({ ...properties, ...own }, isConnectionSetting)
  const inherited = CLIENT_KINDS.flatMap((kind) =>
    Object.entries(connection).map(([name, value]) => [`${kind}.${name}`, value] as const),
  )
  return { ...connection, ...Object.fromEntries(inherited), ...own }
}

function sideSettings(side: 'source' | 'target', cluster: Properties): Properties {
  return Object.fromEntries(
    Object.entries(cluster).map(([name, value]) => {
      const isForClient = CLIENT_KINDS.some((kind) => name.startsWith(kind))
      return [isForClient ? `${side}.${name}` : `${side}.cluster.${name}`, value]
    }),
  )
}

export function pick(properties: Properties, isWanted: (name: string) => boolean): Properties {
  return Object.fromEntries(Object.entries(properties).filter(([name]) => isWanted(name)))
}
