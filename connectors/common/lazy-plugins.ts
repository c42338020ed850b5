import { CONNECT_VERSION } from '../../connect/api/plugin-definition.ts'
import type {
  ConnectorContext,
  Properties,
  SettingReport,
  SinkConnectorPlugin,
  SinkTask,
  SourceConnector,
  SourceConnectorPlugin,
  SourceTask,
} from '../../connect/api/plugin-types.ts'
import type { ConnectorSettings, SettingTable } from './connector-settings.ts'

/** Splits a connector's work into tasks. */
export type TaskPlanner = Pick<SourceConnector, 'start' | 'taskConfigs' | 'stop' | 'onWorkerKill'>

interface LazyPlugin<Table extends SettingTable, Task> {
  readonly className: string
  readonly taskClassName?: string
  readonly settings: ConnectorSettings<Table>
  /**
   * `one` and `max` give one or `tasks.max` tasks, each with the connector's settings. A function
   * imports a planner.
   */
  readonly tasks: 'one' | 'max' | (() => Promise<TaskPlanner>)
  /** Imports the implementation, so that a worker loads only the settings of unused connectors. */
  loadTask(): Promise<Task>
}

export function lazySourcePlugin<Table extends SettingTable>(
  plugin: LazyPlugin<Table, SourceTask> &
    Pick<SourceConnector, 'exactlyOnceSupport' | 'alterOffsets'>,
): SourceConnectorPlugin {
  const { exactlyOnceSupport, alterOffsets } = plugin
  return {
    ...describe(plugin),
    kind: 'source',
    get config() {
      return plugin.settings.config
    },
    create: () => ({ ...createConnector(plugin), exactlyOnceSupport, alterOffsets }),
    createTask: () => {
      let task: SourceTask | undefined
      return {
        start: async (properties, context) => {
          task = await plugin.loadTask()
          await task.start(properties, context)
        },
        poll: () => task?.poll() ?? null,
        commit: () => task?.commit?.(),
        commitRecord: (record, stored) => task?.commitRecord?.(record, stored),
        onWorkerKill: () => task?.onWorkerKill?.(),
        stop: () => task?.stop(),
      }
    },
  }
}

export function lazySinkPlugin<Table extends SettingTable>(
  plugin: LazyPlugin<Table, SinkTask>,
): SinkConnectorPlugin {
  return {
    ...describe(plugin),
    kind: 'sink',
    get config() {
      return plugin.settings.config
    },
    create: () => createConnector(plugin),
    createTask: () => {
      let task: SinkTask | undefined
      return {
        start: async (properties, context) => {
          task = await plugin.loadTask()
          await task.start(properties, context)
        },
        open: (partitions) => task?.open?.(partitions),
        put: (records) => task?.put(records),
        preCommit: async (offsets) => {
          if (task?.preCommit !== undefined) return await task.preCommit(offsets)
          await task?.flush?.(offsets)
          return offsets
        },
        close: (partitions) => task?.close?.(partitions),
        onWorkerKill: () => task?.onWorkerKill?.(),
        stop: () => task?.stop(),
      }
    },
  }
}

function describe<Table extends SettingTable>({
  className,
  taskClassName,
  settings,
}: LazyPlugin<Table, unknown>): Pick<
  SinkConnectorPlugin,
  'className' | 'taskClassName' | 'version' | 'knowsSetting'
> {
  const knowsSetting = (name: string): boolean => settings.knows(name)
  return { className, taskClassName, version: CONNECT_VERSION, knowsSetting }
}

function createConnector<Table extends SettingTable>({
  settings,
  tasks,
}: LazyPlugin<Table, unknown>): TaskPlanner & Pick<SourceConnector, 'validate'> {
  let configured: Properties = {}
  let planner: TaskPlanner | undefined
  return {
    validate: (properties): readonly SettingReport[] =>
      settings.problems(properties).map(({ name, message }) => ({ name, errors: [message] })),
    start: async (properties: Properties, context: ConnectorContext) => {
      settings.read(properties)
      for (const warning of settings.warnings(properties)) context.warn(warning)
      configured = properties
      planner = typeof tasks === 'function' ? await tasks() : undefined
      await planner?.start?.(properties, context)
    },
    taskConfigs: (maxTasks) =>
      planner?.taskConfigs(maxTasks) ??
      Array.from({ length: tasks === 'one' ? 1 : maxTasks }, () => configured),
    stop: () => planner?.stop?.(),
    onWorkerKill: () => planner?.onWorkerKill?.(),
  }
}
