import type { Config } from '../../../src/base/config-def.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import type { Properties } from '../../api/plugin-types.ts'
import { parseDistributedConfig } from '../../config/worker-config.ts'
import { internalClientSettings } from '../../store/internal-clients.ts'
import { clientSettings, type FlowSide } from '../client-settings.ts'
import { offsetSyncsLocation, policyOf } from '../flow.ts'
import { HEARTBEATS_TOPIC } from '../replication-policy.ts'
import {
  checkpointSettings,
  heartbeatSettings,
  sourceSettings,
  type CheckpointValues,
  type HeartbeatValues,
  type MirrorSourceValues,
} from '../settings.ts'
import type { FactorUse } from './cluster-probe.ts'
import { connectorConfig, workerConfig, type ConnectorName } from './flow-configs.ts'
import { flowName, isTrue, unlessInvalid, type ClusterPair } from './flows.ts'

export interface ClusterNeeds {
  readonly admin: Properties
  readonly factors: readonly FactorUse[]
}

/** A flow's validated configs. They keep their config provider references. */
export interface FlowPlan extends ClusterPair {
  readonly isEnabled: boolean
  readonly worker: Properties
  /** Null for a connector that the settings turn off, and whose validation would therefore fail. */
  readonly connectors: Readonly<Record<ConnectorName, Properties | null>>
  /** Why each invalid connector config cannot be written. */
  readonly invalid: ReadonlyMap<ConnectorName, string>
  readonly configTopic: string
  readonly adminTimeoutMs: number
  readonly onTarget: ClusterNeeds
  /** Null if the flow only emits heartbeats, which needs no source cluster. */
  readonly onSource: ClusterNeeds | null
  readonly warnings: readonly string[]
}

/** Null for a connector that is invalid or turned off. */
interface ConnectorValues {
  readonly source: MirrorSourceValues | null
  readonly heartbeat: HeartbeatValues | null
  readonly checkpoint: CheckpointValues | null
}

/** `resolved` is `properties` with the values of config providers. Throws `ConfigError`. */
export function planFlow(
  properties: Properties,
  resolved: Properties,
  flow: ClusterPair,
): FlowPlan {
  const worker = workerConfig(resolved, flow)
  const connector = connectorConfig(resolved, flow, 'MirrorSourceConnector')
  const targetAdmin = internalClientSettings('admin', worker, 'probe')
  const sourceAdmin = clientSettings(connector, 'source', 'admin')
  const isEnabled = isTrue(connector['enabled'])
  requireServers(targetAdmin, flow.target)
  // The worker repeats this validation when it starts, and reports the warnings then.
  const storage = inFlow(
    flow,
    () => parseDistributedConfig(worker, { emit: () => undefined }).config,
  )
  const invalid = new Map<ConnectorName, string>()
  const read = <T>(name: ConnectorName, settings: { read(config: Properties): T }): T | null =>
    unlessInvalid(
      () => {
        if (isEnabled && name !== 'MirrorHeartbeatConnector')
          requireServers(sourceAdmin, flow.source)
        return settings.read(connector)
      },
      (problem) => invalid.set(name, problem),
    )
  const hasCheckpoints =
    !isEnabled ||
    ['emit.checkpoints.enabled', 'emit.offset-syncs.enabled'].every(
      (name) => connector[name]?.trim().toLowerCase() !== 'false',
    )
  const values = {
    source: read('MirrorSourceConnector', sourceSettings),
    heartbeat: read('MirrorHeartbeatConnector', heartbeatSettings),
    checkpoint: hasCheckpoints ? read('MirrorCheckpointConnector', checkpointSettings) : null,
  }
  const source = isEnabled ? values.source : null
  const syncs = source?.['emit.offset-syncs.enabled'] === true ? offsetSyncsLocation(source) : null
  const factors = [...storageFactors(storage), ...connectorFactors(values, syncs)]
  const factorsOn = (side: FlowSide): readonly FactorUse[] =>
    factors.filter((use) => use.side === side)
  const configOf = (name: ConnectorName): Properties => connectorConfig(properties, flow, name)
  return {
    ...flow,
    isEnabled,
    worker: workerConfig(properties, flow),
    connectors: {
      MirrorSourceConnector: configOf('MirrorSourceConnector'),
      MirrorHeartbeatConnector: configOf('MirrorHeartbeatConnector'),
      MirrorCheckpointConnector: hasCheckpoints ? configOf('MirrorCheckpointConnector') : null,
    },
    invalid,
    configTopic: storage.string('config.storage.topic'),
    adminTimeoutMs:
      values.source?.['admin.timeout.ms'] ??
      sourceSettings.definition.settings['admin.timeout.ms'].default,
    onTarget: { admin: targetAdmin, factors: factorsOn('target') },
    onSource: source && { admin: sourceAdmin, factors: factorsOn('source') },
    warnings: source === null ? [] : findWarnings(source, hasCheckpoints, connector),
  }
}

function inFlow<T>(flow: ClusterPair, read: () => T): T {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    throw new ConfigError(`${flowName(flow)}: ${error.message}`)
  }
}

function requireServers(admin: Properties, alias: string): void {
  if ((admin['bootstrap.servers'] ?? '').trim() !== '') return
  throw new ConfigError(`Cluster "${alias}" has no address. Set ${alias}.bootstrap.servers.`)
}

function findWarnings(
  source: MirrorSourceValues,
  hasCheckpoints: boolean,
  config: Properties,
): readonly string[] {
  const warnings = (['topics', 'topics.exclude'] as const).flatMap((name) =>
    source[name]
      .filter((pattern) => /^["']|["']$|\s/.test(pattern) && !pattern.startsWith('(?'))
      .map(
        (pattern) =>
          `${name} has the pattern [${pattern}], but no topic name contains quotes or spaces. Separate patterns with commas, and put comments on their own lines`,
      ),
  )
  if (!hasCheckpoints && isTrue(config['sync.group.offsets.enabled'])) {
    warnings.push(
      'sync.group.offsets.enabled has no effect while checkpoints or offset syncs are disabled',
    )
  }
  return warnings
}

type PlacedFactor = FactorUse & { readonly side: FlowSide }

function storageFactors(worker: Config): readonly PlacedFactor[] {
  return ['config', 'offset', 'status'].map((storage) => {
    const setting = `${storage}.storage.replication.factor`
    const topic = worker.string(`${storage}.storage.topic`)
    return { side: 'target', setting, factor: worker.int(setting), topic }
  })
}

function connectorFactors(
  { source, heartbeat, checkpoint }: ConnectorValues,
  syncs: { readonly side: FlowSide; readonly topic: string } | null,
): readonly PlacedFactor[] {
  const all = { ...checkpoint, ...heartbeat, ...source }
  const alias = all['source.cluster.alias'] ?? ''
  const topics = {
    // Any name of a topic that does not exist will do.
    'replication.factor': source?.enabled === true && `${alias}.replication-factor-check`,
    'offset-syncs.topic.replication.factor': syncs?.topic ?? false,
    'checkpoints.topic.replication.factor':
      checkpoint?.enabled === true && policyOf(checkpoint).checkpointsTopic(alias),
    'heartbeats.topic.replication.factor':
      heartbeat?.['emit.heartbeats.enabled'] === true && HEARTBEATS_TOPIC,
  } as const
  return (Object.keys(topics) as (keyof typeof topics)[]).flatMap((setting) => {
    const topic = topics[setting]
    const side = topic === syncs?.topic ? syncs.side : 'target'
    return topic === false ? [] : [{ side, setting, factor: all[setting] ?? -1, topic }]
  })
}
