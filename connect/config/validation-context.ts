import type { RawConfigValues } from '../../src/base/config-validation.ts'
import type { ConnectorPlugin, Properties, SourceConnector } from '../api/plugin-types.ts'
import type { Plugins } from '../plugins/plugins.ts'
import type { WorkerConfig } from './worker-config.ts'

export interface ValidationContext {
  readonly worker: WorkerConfig
  readonly plugins: Plugins
  /** Null in standalone mode. */
  readonly distributed: DistributedChecks | null
  /** Resolves config provider references. */
  readonly resolve?: (properties: RawConfigValues) => RawConfigValues | Promise<RawConfigValues>
  /** Default: `plugin.create()`. */
  readonly create?: (
    plugin: ConnectorPlugin,
    properties: Properties,
  ) => Pick<SourceConnector, 'validate'>
}

/** The inputs of the checks that only a distributed worker performs. */
export interface DistributedChecks {
  /** The workers' `group.id`, which sinks must not use. */
  readonly workerGroup: string
  /** `exactly.once.source.support=enabled`. */
  readonly isExactlyOnce: boolean
}
