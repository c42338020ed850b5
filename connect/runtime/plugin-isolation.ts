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
import type { WorkerEventListener } from '../common/worker-event.ts'
import type { ExactlyOnceChecks } from './source/exactly-once.ts'
import type { GroupOffsets, OffsetStore } from '../store/offset-store.ts'
import type { TaskLifecycle } from './task-lifecycle.ts'
import type { CreatedTask, TaskOptions } from './task-options.ts'
import type { Redactor } from '../../src/base/redaction.ts'

const SETTING = 'task.isolation'

export interface IsolatedTask {
  readonly id: TaskId
  readonly worker: WorkerConfig
  /** Config provider references are already resolved. */
  readonly connectorProperties: Properties
  readonly taskProperties: Properties
  readonly redactor: Redactor
  readonly offsets: OffsetStore
  readonly group: GroupOffsets | null
  readonly checks: ExactlyOnceChecks | null
  readonly lifecycle: TaskLifecycle
  readonly clock: Clock
  readonly emit: WorkerEventListener
  readonly onState: TaskOptions['onState']
  readonly onTopicUsed: TaskOptions['onTopicUsed']
  /** Removes the task's consumer from its group when it cannot leave by itself. Never rejects. */
  readonly removeMember: (member: string) => Promise<void>
}

export interface RunnableConnector extends Pick<
  SourceConnector,
  'start' | 'taskConfigs' | 'stop' | 'validate' | 'onWorkerKill'
> {
  /** The offsets match the connector's type. */
  alterOffsets?(
    properties: Properties,
    offsets: readonly (AlteredSourceOffset | AlteredSinkOffset)[],
  ): boolean | Promise<boolean>
  /** Terminates the connector forcibly. Only isolated connectors support this. */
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

interface IsolationOptions {
  readonly worker: WorkerConfig
  readonly clock: Clock
  readonly isolation?: PluginIsolation
}

/** Creates a connector instance for `validate` or `alterOffsets`, which need no `start`. */
export function unstartedConnector(
  options: IsolationOptions,
  plugin: ConnectorPlugin,
  properties: Properties,
): RunnableConnector {
  const { worker, isolation, clock } = options
  const wanted = properties[SETTING]?.trim() ?? worker.config.string(SETTING)
  const name = properties.name ?? ''
  // An invalid value is rejected when the connector starts.
  if (wanted !== 'thread' || isolation === undefined) return plugin.create()
  return isolation.createConnector({ name, plugin }, worker, clock)
}

/** Returns null if the connector runs on the worker's event loop. Throws `ConfigError`. */
export function isolationOf(
  { worker, isolation }: IsolationOptions,
  connector: Properties,
): PluginIsolation | null {
  const wanted = connector[SETTING]?.trim() ?? worker.config.string(SETTING)
  if (wanted === 'inline') return null
  if (wanted !== 'thread') {
    throw new ConfigError(`${SETTING} is "${wanted}", expected inline or thread`)
  }
  if (isolation !== undefined) return isolation
  throw new ConfigError(`${SETTING} is "thread", but this worker does not support threads`)
}
