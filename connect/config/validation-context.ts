import type { RawConfigValues } from '../../src/base/config-validation.ts'
import type { ConnectorPlugin, Properties, SourceConnector } from '../api/plugin-types.ts'
import type { Plugins } from '../plugins/plugins.ts'
import type { WorkerConfig } from './worker-config.ts'

export interface ValidationContext {
  readonly worker: WorkerConfig
  readonly plugins: Plugins
  /** Null: the worker is alone. */
  readonly distributed: DistributedChecks | null
  /** Puts the values of config providers in. */
  readonly resolve?: (properties: RawConfigValues) => RawConfigValues | Promise<RawConfigValues>
  /** Default: `plugin.create()`. */
  readonly create?: (
    plugin: ConnectorPlugin,
    properties: Properties,
  ) => Pick<SourceConnector, 'validate'>
}

/** What a worker in a group knows more of than one that is alone. */
export interface DistributedChecks {
  /** `group.id` of the workers: no sink may be in it. */
  readonly workerGroup: string
  /** `exactly.once.source.support=enabled`. */
  readonly isExactlyOnce: boolean
}
