import { CONNECT_VERSION } from './connect-version.ts'
import { warnOnce } from './differences.ts'
import type {
  ConnectorContext,
  Properties,
  SettingReport,
  SinkConnectorPlugin,
  SinkTask,
  SinkTaskContext,
  SourceConnector,
  SourceConnectorPlugin,
  SourceTask,
  SourceTaskContext,
} from './plugin-types.ts'
import type { ConnectorSettings, SettingTable } from './connector-settings.ts'
import type { PreviewContext } from './preview.ts'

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

interface Startable<Context> extends Pick<TaskPlanner, 'stop' | 'onWorkerKill'> {
  start?(properties: Properties, context: Context): void | Promise<void>
}

/** Holds a task or planner, and discards it if it is stopped or killed while its module loads. */
class LazyInstance<Instance extends Startable<Context>, Context> {
  current: Instance | undefined
  #isStopped = false
  #isKilled = false

  /** A paused connector is stopped, and starts again when it is resumed. */
  async start(
    load: () => Promise<Instance>,
    properties: Properties,
    context: Context,
  ): Promise<void> {
    this.current = undefined
    this.#isStopped = false
    const instance = await load()
    if (this.#isStopped || this.#isKilled) return
    this.current = instance
    await instance.start?.(properties, context)
  }

  stop(): void | Promise<void> {
    this.#isStopped = true
    return this.current?.stop?.()
  }

  kill(): void {
    this.#isKilled = true
    this.current?.onWorkerKill?.()
  }
}

export function lazySourcePlugin<Table extends SettingTable>(
  plugin: LazyPlugin<Table, SourceTask> &
    Pick<SourceConnector, 'exactlyOnceSupport' | 'alterOffsets'> &
    Pick<SourceConnectorPlugin, 'copiesBytes' | 'preview' | 'approximation'>,
): SourceConnectorPlugin {
  const { exactlyOnceSupport, alterOffsets } = plugin
  return {
    ...describe(plugin),
    kind: 'source',
    preview: withEffectiveSettings(plugin.settings, plugin.preview),
    copiesBytes: plugin.copiesBytes,
    approximation: plugin.approximation,
    get config() {
      return plugin.settings.config
    },
    create: () => ({ ...createConnector(plugin), exactlyOnceSupport, alterOffsets }),
    createTask: () => {
      const task = new LazyInstance<SourceTask, SourceTaskContext>()
      return {
        start: (properties, context) =>
          task.start(
            () => plugin.loadTask(),
            plugin.settings.effective(properties, context),
            context,
          ),
        poll: () => task.current?.poll() ?? null,
        commit: () => task.current?.commit?.(),
        metrics: () => task.current?.metrics?.() ?? [],
        commitRecord: (record, stored) => task.current?.commitRecord?.(record, stored),
        onWorkerKill: () => task.kill(),
        stop: () => task.stop(),
      }
    },
  }
}

export function lazySinkPlugin<Table extends SettingTable>(
  plugin: LazyPlugin<Table, SinkTask> & Pick<SinkConnectorPlugin, 'preview'>,
): SinkConnectorPlugin {
  return {
    ...describe(plugin),
    kind: 'sink',
    preview: withEffectiveSettings(plugin.settings, plugin.preview),
    get config() {
      return plugin.settings.config
    },
    create: () => createConnector(plugin),
    createTask: () => {
      const task = new LazyInstance<SinkTask, SinkTaskContext>()
      return {
        start: (properties, context) =>
          task.start(
            () => plugin.loadTask(),
            plugin.settings.effective(properties, context),
            context,
          ),
        open: (partitions) => task.current?.open?.(partitions),
        put: (records) => task.current?.put(records),
        preCommit: async (offsets) => {
          const { current } = task
          if (current === undefined) return []
          if (current.preCommit !== undefined) return await current.preCommit(offsets)
          await current.flush?.(offsets)
          return offsets
        },
        close: (partitions) => task.current?.close?.(partitions),
        onWorkerKill: () => task.kill(),
        stop: () => task.stop(),
      }
    },
  }
}

type CreatePreview<Preview> = (properties: Properties, context: PreviewContext) => Promise<Preview>

/** A preview gets the same settings as a task. */
function withEffectiveSettings<Table extends SettingTable, Preview>(
  settings: ConnectorSettings<Table>,
  create: CreatePreview<Preview> | undefined,
): CreatePreview<Preview> | undefined {
  return (
    create && ((properties, context) => create(settings.effective(properties, context), context))
  )
}

function describe<Table extends SettingTable>({
  className,
  taskClassName,
  settings,
}: LazyPlugin<Table, unknown>): Pick<
  SinkConnectorPlugin,
  'className' | 'taskClassName' | 'version' | 'knowsSetting' | 'notices'
> {
  return {
    className,
    taskClassName,
    version: CONNECT_VERSION,
    knowsSetting: (name, properties) => settings.knows(name, properties),
    notices: (properties, mode) => settings.notices(properties, mode),
  }
}

function createConnector<Table extends SettingTable>({
  settings,
  tasks,
}: LazyPlugin<Table, unknown>): TaskPlanner & Pick<SourceConnector, 'validate'> {
  let configured: Properties = {}
  const planner = new LazyInstance<TaskPlanner, ConnectorContext>()
  return {
    validate: (properties, mode): readonly SettingReport[] =>
      settings
        .problems(properties, mode)
        .map(({ name, kind, message }) => ({ name, kind, errors: [message] })),
    start: async (properties: Properties, context: ConnectorContext) => {
      settings.read(properties, context)
      for (const { name, message } of settings.notices(properties, context)) {
        warnOnce(context, message, name ?? undefined)
      }
      configured = properties
      if (typeof tasks !== 'function') return
      await planner.start(tasks, settings.effective(properties, context), context)
    },
    taskConfigs: (maxTasks) =>
      planner.current?.taskConfigs(maxTasks) ??
      Array.from({ length: tasks === 'one' ? 1 : maxTasks }, () => configured),
    stop: () => planner.stop(),
    onWorkerKill: () => planner.kill(),
  }
}
