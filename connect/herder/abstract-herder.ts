import type { RawConfigValues } from '../../src/base/config-validation.ts'
import type { ConnectorPlugin, Properties } from '../api/plugin-types.ts'
import type { ConfigInfos, PluginInfo, SettingDefinition } from '../config/config-infos.ts'
import { redactValidation } from '../config/connector-secrets.ts'
import { withNulls, withoutNulls } from '../config/null-values.ts'
import { listPlugins, pluginDefinitions } from '../config/plugin-settings.ts'
import { validateConnector } from '../config/validate-connector.ts'
import type { DistributedChecks } from '../config/validation-context.ts'
import { RequestError, InvalidConnectorError } from '../api/errors.ts'
import { parseLogLevel, type LoggerLevel, type Loggers } from '../common/loggers.ts'
import type { RunState } from '../common/run-state.ts'
import type { Metric } from '../api/metric.ts'
import { unstartedConnector } from '../runtime/plugin-isolation.ts'
import { Worker, type WorkerOptions } from '../runtime/worker.ts'
import { taskName, type TaskId } from '../common/task-id.ts'
import type { ConnectorState } from '../store/config-state.ts'
import type { ConfigStore } from '../store/config-store.ts'
import type {
  ConnectorInfo,
  ConnectorReport,
  ConnectorType,
  WorkerHealth,
  InstanceReport,
  TaskConfig,
  TaskReport,
} from './herder.ts'
import type { InstanceId, InstanceStatus, StatusStore } from '../store/status-store.ts'
import { Redactor } from '../../src/base/redaction.ts'

export interface HerderOptions extends WorkerOptions {
  readonly configs: ConfigStore
  readonly statuses: StatusStore
  readonly loggers: Loggers
  /** The worker's advertised REST address, as `host:port`. */
  readonly workerId: string
}

/**
 * Logic shared by the standalone and distributed herders (Java's AbstractHerder). It owns the
 * worker, records status changes, and serves the requests that need only the stores and plugins.
 */
export abstract class AbstractHerder {
  protected readonly worker: Worker
  protected readonly configs: ConfigStore
  protected readonly statuses: StatusStore
  protected readonly options: HerderOptions

  constructor(options: HerderOptions) {
    this.options = options
    this.configs = options.configs
    this.statuses = options.statuses
    this.worker = new Worker(options, {
      onConnector: (connector, state, trace) => {
        this.onStatus({ connector, task: null }, state, trace)
      },
      onTask: (id, state, trace) => this.onStatus(id, state, trace),
      onTopicUsed: (topic, id) => this.#onTopicUsed(topic, id),
      onReconfiguration: (name) => this.onReconfiguration(name),
    })
  }

  connectors(): readonly string[] {
    return [...this.configs.state().connectors.keys()]
  }

  report(name: string): ConnectorReport {
    const status = this.statuses.connector(name)
    if (status === null) throw new RequestError(404, `No status found for connector ${name}`)
    const tasks = [...this.statuses.tasks(name)].sort(([a], [b]) => a - b)
    return {
      name,
      connector: reportOf(status),
      tasks: tasks.map(([task, each]) => ({ task, ...reportOf(each) })),
      type: this.typeOf(this.configs.state().connectors.get(name)?.properties),
    }
  }

  taskReport(id: TaskId): TaskReport {
    const status = this.statuses.task(id)
    if (status === null) throw new RequestError(404, `No status found for task ${taskName(id)}`)
    return { task: id.task, ...reportOf(status) }
  }

  topics(name: string): readonly string[] {
    return this.statuses.topics(name).map(({ topic }) => topic)
  }

  resetTopics(name: string): void {
    for (const topic of this.topics(name)) this.statuses.removeTopic(name, topic)
  }

  plugins(): readonly PluginInfo[] {
    return listPlugins(this.options.plugins)
  }

  pluginConfig(plugin: string, version: string | null): readonly SettingDefinition[] {
    return pluginDefinitions(this.options.plugins, plugin, version)
  }

  async validate(properties: RawConfigValues): Promise<ConfigInfos> {
    const { worker, plugins } = this.options
    // A copy, because the worker need not remember the secrets of a config that may never run.
    const redactor = new Redactor(this.options.redactor.secrets)
    const submitted = withoutNulls(properties)
    let resolved = submitted
    try {
      const infos = await validateConnector(properties, {
        worker,
        plugins,
        distributed: this.distributedChecks(),
        create: (plugin, input) => unstartedConnector(this.options, plugin, input),
        resolve: async (input) => {
          resolved = await this.worker.resolve(submitted, redactor)
          return { ...input, ...resolved }
        },
      })
      return redactValidation(redactor, infos, submitted, resolved)
    } catch (error) {
      throw redactor.redactError(error)
    }
  }

  /** Worker, connector and task metrics, under Kafka Connect's MBean names. */
  metrics(): readonly Metric[] {
    return this.worker.metrics()
  }

  loggerLevels(): ReadonlyMap<string, LoggerLevel> {
    return this.options.loggers.levels()
  }

  loggerLevel(name: string): LoggerLevel | null {
    return this.options.loggers.level(name)
  }

  /** Returns the loggers that changed on this worker. An unknown level changes nothing. */
  protected changeLoggerLevel(namespace: string, input: string): readonly string[] {
    const level = parseLogLevel(input)
    return level === undefined ? [] : this.options.loggers.setLevel(namespace, level)
  }

  /** The group generation, or 0 in standalone mode. */
  protected abstract generation(): number
  /** Additional validation for distributed mode, or null in standalone mode. */
  protected abstract distributedChecks(): DistributedChecks | null
  protected abstract onReconfiguration(name: string): void

  protected stateOf(name: string): ConnectorState {
    const state = this.configs.state().connectors.get(name)
    if (state === undefined) throw new RequestError(404, `Connector ${name} not found`)
    return state
  }

  /** Returns the config of a connector whose offsets may be modified. */
  protected requireStopped(name: string): Properties {
    const { properties, target, taskConfigs } = this.stateOf(name)
    if (target === 'STOPPED' && taskConfigs.length === 0) return properties
    throw new RequestError(
      400,
      `Connectors must be in the STOPPED state before their offsets can be modified. This can be done for the specified connector by issuing a 'PUT' request to the '/connectors/${name}/stop' endpoint`,
    )
  }

  protected infoOf(name: string): ConnectorInfo {
    const state = this.stateOf(name)
    const properties = withNulls(state)
    const tasks = [...state.taskConfigs.keys()].map((task) => ({ connector: name, task }))
    return { name, properties, tasks, type: this.typeOf(properties) }
  }

  protected taskConfigsOf(name: string): readonly TaskConfig[] {
    return this.stateOf(name).taskConfigs.map((properties, task) => ({
      id: { connector: name, task },
      properties,
    }))
  }

  protected typeOf(properties: RawConfigValues | undefined): ConnectorType {
    return this.pluginOf(properties)?.kind ?? 'unknown'
  }

  /** Returns null if the connector class is not installed on this worker. */
  protected pluginOf(properties: RawConfigValues | undefined): ConnectorPlugin | null {
    const className = properties?.['connector.class']?.trim() ?? ''
    return this.options.plugins.lookUp(['source', 'sink'], className)
  }

  /** Records a state change of a connector or task. */
  protected onStatus(id: InstanceId, state: RunState, trace: string | null): void {
    const stored = this.configs.state().connectors.get(id.connector)
    // A null value fails the connector before its class is instantiated, so it has no version.
    const properties = id.task === null && stored?.nullKeys ? undefined : stored?.properties
    const status: InstanceStatus = {
      state,
      trace: trace === null ? null : this.options.redactor.redact(trace),
      workerId: this.options.workerId,
      generation: this.generation(),
      version: this.pluginOf(properties)?.version ?? null,
    }
    // An instance that stops may already be running on another worker, whose status must win.
    if (state === 'UNASSIGNED' || state === 'FAILED') this.statuses.putSafe(id, status)
    else this.statuses.put(id, status)
  }

  #onTopicUsed(topic: string, { connector, task }: TaskId): void {
    if (!this.options.worker.config.boolean('topic.tracking.enable')) return
    if (this.topics(connector).includes(topic)) return
    const discoveredMs = this.options.clock.wallMs()
    this.statuses.putTopic({ topic, connector, task, discoveredMs })
  }
}

/** Throws `InvalidConnectorError` if the validation found an error. */
export function requireValidConfig({ error_count: count, configs }: ConfigInfos): void {
  if (count === 0) return
  throw new InvalidConnectorError(configs.flatMap(({ value }) => value.errors))
}

function reportOf({ state, workerId, version, trace }: InstanceStatus): InstanceReport {
  return { state, workerId, version: version ?? null, trace }
}

/** The health of a started worker. */
export function healthOf(isResponsive: boolean): WorkerHealth {
  const message = isResponsive
    ? 'Worker has completed startup and is ready to handle requests.'
    : 'Worker was unable to handle this request and may be unable to handle other requests.'
  return { status: isResponsive ? 'healthy' : 'unhealthy', message }
}
