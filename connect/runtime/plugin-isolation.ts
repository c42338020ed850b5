import { ConfigError } from '../../src/base/errors.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type {
  AlteredSinkOffset,
  AlteredSourceOffset,
  ConnectorPlugin,
  Properties,
  SourceConnector,
} from '../api/plugin-types.ts'
import type { ConnectorConfig } from '../config/connector-config.ts'
import type { WorkerConfig } from '../config/worker-config.ts'
import type { TaskId } from '../common/task-id.ts'
import type { Tell } from '../common/worker-event.ts'
import type { ExactlyOnceChecks } from './source/exactly-once.ts'
import type { GroupOffsets } from './offsets/offset-place.ts'
import type { OffsetStore } from '../store/offset-store.ts'
import type { TaskLife } from './task-life.ts'
import type { TaskOptions } from './task-options.ts'
import type { CreatedTask, TaskFactoryOptions } from './task-parts.ts'

const SETTING = 'task.isolation'

/** What it takes to run a task somewhere else. */
export interface IsolatedTask {
  readonly id: TaskId
  readonly worker: WorkerConfig
  /** With the values of config providers. */
  readonly connectorProperties: Properties
  readonly taskProperties: Properties
  readonly offsets: OffsetStore
  readonly group: GroupOffsets | null
  readonly checks: ExactlyOnceChecks | null
  readonly life: TaskLife
  readonly clock: Clock
  readonly tell: Tell
  readonly onState: TaskOptions['onState']
  readonly onTopicUsed: TaskOptions['onTopicUsed']
  /** Lets the task's consumer leave its group when it cannot do so itself. Never rejects. */
  readonly removeMember: (member: string) => Promise<void>
}

/** A connector as its worker needs it. */
export interface RunnableConnector extends Pick<
  SourceConnector,
  'start' | 'taskConfigs' | 'stop' | 'validate'
> {
  /** The offsets are of its own kind. */
  alterOffsets?(
    properties: Properties,
    offsets: readonly (AlteredSourceOffset | AlteredSinkOffset)[],
  ): boolean | Promise<boolean>
  /** Ends it, whatever it does; only for one that can be ended so. */
  end?(): void
}

/** Runs connectors and tasks outside of the worker's event loop. */
export interface PluginIsolation {
  createTask(task: IsolatedTask): CreatedTask
  createConnector(
    config: Pick<ConnectorConfig, 'name' | 'plugin'>,
    worker: WorkerConfig,
    clock: Clock,
  ): RunnableConnector
}

/** A connector that is asked something without being started. */
export function unstartedConnector(
  options: Pick<TaskFactoryOptions, 'worker' | 'isolation' | 'clock'>,
  plugin: ConnectorPlugin,
  properties: Properties,
): RunnableConnector {
  const { worker, isolation, clock } = options
  const wanted = properties[SETTING]?.trim() ?? worker.config.string(SETTING)
  const name = properties.name ?? ''
  // Another value is refused when the connector starts.
  if (wanted !== 'thread' || isolation === undefined) return plugin.create()
  return isolation.createConnector({ name, plugin }, worker, clock)
}

/** What runs a connector and its tasks; null: the worker's own event loop. Throws `ConfigError`. */
export function isolationOf(
  { worker, isolation }: Pick<TaskFactoryOptions, 'worker' | 'isolation'>,
  connector: Properties,
): PluginIsolation | null {
  const wanted = connector[SETTING]?.trim() ?? worker.config.string(SETTING)
  if (wanted === 'inline') return null
  if (wanted !== 'thread') {
    throw new ConfigError(`${SETTING} is "${wanted}", expected inline or thread`)
  }
  if (isolation !== undefined) return isolation
  throw new ConfigError(`${SETTING} is "thread", but this worker has no threads`)
}
