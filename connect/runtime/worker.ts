import type { RawConfigValues } from '../../src/base/config-validation.ts'
import type { Properties } from '../api/plugin-types.ts'
import { pluginContext } from '../config/worker-config.ts'
import { checkOverrides } from '../config/client-settings.ts'
import { collectSecrets } from '../config/connector-secrets.ts'
import { warnAboutIgnoredSettings } from '../config/ignored-settings.ts'
import { missingConnector } from '../config/plugin-settings.ts'
import { parseConnectorConfig, type ConnectorConfig } from '../config/connector-config.ts'
import { requireNonNull, withoutNulls } from '../config/null-values.ts'
import { ConnectError } from '../api/errors.ts'
import { storedTaskConfigs } from '../store/task-configs.ts'
import { ConfigResolver, type ResolvedProperties } from '../plugins/config-resolver.ts'
import type { RunState, TargetState } from '../common/run-state.ts'
import { taskName, type TaskId } from '../common/task-id.ts'
import { createWorkerLogger } from '../common/worker-event.ts'
import type { ExactlyOnceChecks } from './source/exactly-once.ts'
import { ConfigExpiries } from './config-expiries.ts'
import { ManagedTask } from './managed-task.ts'
import type { Metric } from '../api/metric.ts'
import { WorkerMetrics } from './metrics/worker-metrics.ts'
import { OffsetRequests } from './offsets/offset-requests.ts'
import { RunningConnector, tooManyTasks } from './running-connector.ts'
import { createTask } from './task-factory.ts'
import { isolationOf } from './plugin-isolation.ts'
import type { TaskFactoryOptions } from './task-setup.ts'
import type { ConnectorOffset } from '../store/offset-records.ts'
import type { CreatedTask } from './task-options.ts'
import type { Redactor } from '../../src/base/redaction.ts'

export interface WorkerListener {
  /** `trace` is null unless the state is FAILED. */
  onConnector(name: string, state: RunState, trace: string | null): void
  onTask(id: TaskId, state: RunState, trace: string | null): void
  /** Called repeatedly for each topic that a task uses, if `topic.tracking.enable` is set. */
  onTopicUsed(topic: string, id: TaskId): void
  /** Called when the connector's task configs must be regenerated. */
  onReconfiguration(name: string): void
}

export type WorkerOptions = TaskFactoryOptions

export interface TaskStart {
  readonly id: TaskId
  /** The connector config, with config provider references unresolved. */
  readonly connectorProperties: Properties
  /** The task config that the connector generated. */
  readonly taskProperties: Properties
  readonly target: TargetState
  /** The connector's task count. The task fails if it exceeds an enforced `tasks.max`. */
  readonly taskCount: number
  /** Set for source tasks when exactly-once support is enabled. */
  readonly checks?: ExactlyOnceChecks
}

interface ConnectorEntry {
  readonly running: RunningConnector
  /** Config provider references are unresolved. */
  readonly properties: Properties
}

interface TaskEntry {
  readonly start: TaskStart
  readonly managed: ManagedTask
}

/**
 * Runs the connectors and tasks that the herder assigns, and reports their state changes to the
 * listener (Java's Worker). A failed task stays failed and does not affect the others.
 */
export class Worker {
  readonly #options: WorkerOptions
  readonly #listener: WorkerListener
  readonly #resolver: ConfigResolver
  readonly #offsets: OffsetRequests
  readonly #metrics = new WorkerMetrics()
  readonly #connectors = new Map<string, ConnectorEntry>()
  readonly #tasks = new Map<string, TaskEntry>()
  readonly #expiries: ConfigExpiries

  /** Throws `ConfigError` if `config.providers` is invalid. */
  constructor(options: WorkerOptions, listener: WorkerListener) {
    this.#options = options
    this.#listener = listener
    this.#resolver = new ConfigResolver(options.worker.properties, options.plugins)
    this.#offsets = new OffsetRequests(options)
    this.#expiries = new ConfigExpiries(options.clock, (name) => void this.#reload(name))
  }

  get connectors(): readonly string[] {
    return [...this.#connectors.keys()]
  }

  /** Includes failed tasks. */
  get tasks(): readonly TaskId[] {
    return [...this.#tasks.values()].map(({ start }) => start.id)
  }

  /** Resolves config provider references. The result holds secrets: never store or expose it. */
  async resolve(
    properties: Properties,
    redactor: Redactor = this.#options.redactor,
  ): Promise<Properties> {
    return (await this.#resolve(properties, redactor)).properties
  }

  /** If the start fails, marks the connector FAILED and rejects. */
  async startConnector(
    name: string,
    submitted: RawConfigValues,
    target: TargetState,
  ): Promise<void> {
    if (this.#connectors.has(name)) throw new ConnectError(`Connector "${name}" is already running`)
    const { emit, clock, traceOf, worker } = this.#options
    const log = createWorkerLogger(
      emit,
      name,
      null,
      'org.apache.kafka.connect.runtime.WorkerConnector',
    )
    let isCounted = false
    const running = new RunningConnector({
      name,
      configure: () => this.#configOf(name, requireNonNull(submitted), emit),
      create: (config) =>
        this.#options.plugins.instances.track(
          isolationOf(this.#options, config.properties)?.createConnector(config, worker, clock) ??
            config.plugin.create(),
        ),
      clock,
      ports: this.#options.clients.ports,
      log,
      context: pluginContext(worker, log),
      traceOf,
      onState: (state, trace) => {
        if (!isCounted) this.#metrics.started('connector', state !== 'FAILED')
        isCounted = true
        this.#listener.onConnector(name, state, trace)
      },
      onReconfiguration: () => this.#listener.onReconfiguration(name),
    })
    this.#connectors.set(name, { running, properties: withoutNulls(submitted) })
    await running.transitionTo(target)
  }

  async stopConnector(name: string): Promise<void> {
    const connector = this.#connectors.get(name)
    this.#connectors.delete(name)
    this.#expiries.cancel(name)
    await connector?.running.stop()
  }

  /** Applies to the connector and its local tasks. Rejects if the connector cannot start. */
  async setTarget(name: string, target: TargetState): Promise<void> {
    for (const { start, managed } of this.#tasks.values()) {
      if (start.id.connector === name) managed.lifecycle.setTarget(target)
    }
    await this.#connectors.get(name)?.running.transitionTo(target)
  }

  /** Generates task configs in their stored form. Rejects with `ConnectError`. */
  async taskConfigs(name: string): Promise<readonly Properties[]> {
    const connector = this.#connectors.get(name)
    if (connector === undefined)
      throw new ConnectError(`Connector "${name}" is not running on this worker`)
    const configs = await connector.running.taskConfigs()
    const { config } = connector.running
    if (config === null) return configs
    return storedTaskConfigs(config.plugin, connector.properties, configs)
  }

  /** Throws `ConnectError` if the task already exists. A task that cannot start becomes FAILED. */
  startTask(start: TaskStart): void {
    const { id, target } = start
    const name = taskName(id)
    if (this.#tasks.has(name)) {
      throw new ConnectError(`Task already exists in this worker: ${name}`)
    }
    const { clock, emit, traceOf } = this.#options
    let isCounted = false
    const managed = new ManagedTask({
      id,
      target,
      clock,
      emit,
      traceOf,
      create: (task) => this.#create(start, task),
      onState: (state, trace) => {
        if (!isCounted && (state === 'RUNNING' || state === 'FAILED')) {
          isCounted = true
          this.#metrics.started('task', state === 'RUNNING')
        }
        this.#listener.onTask(id, state, trace)
      },
    })
    this.#tasks.set(name, { start, managed })
  }

  /** Waits at most `task.shutdown.graceful.timeout.ms` for all the tasks together. */
  async stopTasks(ids: readonly TaskId[]): Promise<void> {
    const timeoutMs = this.#options.worker.config.long('task.shutdown.graceful.timeout.ms')
    const stopped = ids.flatMap((id) => this.#tasks.get(taskName(id)) ?? [])
    for (const { start, managed } of stopped) {
      managed.stop()
      this.#tasks.delete(taskName(start.id))
    }
    await Promise.all(stopped.map(({ managed }) => managed.stopped(timeoutMs)))
  }

  /** Stops all tasks, then the connectors. Never rejects. */
  async stop(): Promise<void> {
    await this.stopTasks(this.tasks)
    await Promise.all(this.connectors.map((name) => this.stopConnector(name)))
    this.#expiries.close()
    this.#resolver.close()
  }

  /** Reads committed offsets. The connector need not run here. Rejects with `ConnectError`. */
  async offsets(name: string, properties: Properties): Promise<readonly ConnectorOffset[]> {
    return await this.#offsets.read(await this.#quietConfigOf(name, properties))
  }

  /**
   * Alters the offsets of a stopped connector, or resets them if `offsets` is null. Resolves to
   * Kafka's response message. Rejects with `RequestError` for malformed offsets, and otherwise with
   * `ConnectError`.
   */
  async alterOffsets(
    name: string,
    properties: Properties,
    offsets: readonly ConnectorOffset[] | null,
  ): Promise<string> {
    return await this.#offsets.alter(await this.#quietConfigOf(name, properties), offsets)
  }

  /** Fences the producers of an exactly-once source's first `taskCount` tasks. */
  async fenceZombies(name: string, properties: Properties, taskCount: number): Promise<void> {
    await this.#offsets.fence(await this.#quietConfigOf(name, properties), taskCount)
  }

  metrics(): readonly Metric[] {
    const tasks = [...this.#tasks.values()].map(({ managed }) => managed)
    const connectors = [...this.#connectors].map(([name, { running }]) => [name, running] as const)
    return this.#metrics.all(new Map(connectors), tasks)
  }

  async #resolve(submitted: Properties, redactor: Redactor): Promise<ResolvedProperties> {
    const resolved = await this.#resolver.resolve(submitted)
    collectSecrets(redactor, this.#options.plugins, submitted, resolved.properties)
    return resolved
  }

  async #create(start: TaskStart, task: ManagedTask): Promise<CreatedTask> {
    const { id, connectorProperties, taskProperties, taskCount, checks = null } = start
    const config = await this.#configOf(id.connector, connectorProperties, () => undefined)
    const text = tooManyTasks(id.connector, taskCount, config.maxTasks)
    if (text !== null && config.config.boolean('tasks.max.enforce')) throw new ConnectError(text)
    const properties = await this.resolve(taskProperties)
    const { lifecycle, emit } = task
    const shared = { ...this.#options, emit }
    const common = {
      id,
      lifecycle,
      checks,
      onState: (state: RunState) => task.enter(state),
      onTopicUsed: this.#topicListener(id, task),
    }
    const isolation = isolationOf(this.#options, config.properties)
    const created =
      isolation?.createTask({
        ...shared,
        ...common,
        group: this.#options.group ?? null,
        connectorProperties: config.properties,
        taskProperties: properties,
        removeMember: (member) => this.#offsets.removeMember(config, member),
      }) ?? createTask(shared, { ...common, config, properties })
    this.#options.plugins.instances.track(created.running)
    return created
  }

  #topicListener(id: TaskId, task: ManagedTask): (topic: string) => void {
    if (!this.#options.worker.config.boolean('topic.tracking.enable')) return () => undefined
    return (topic) => {
      if (!task.lifecycle.isCancelled) this.#listener.onTopicUsed(topic, id)
    }
  }

  async #quietConfigOf(name: string, submitted: Properties): Promise<ConnectorConfig> {
    const { plugins, worker } = this.#options
    const quiet = createWorkerLogger(() => undefined, name)
    const config = parseConnectorConfig(await this.resolve(submitted), plugins, quiet)
    checkOverrides(worker, config)
    return config
  }

  /** Resolves a config for running, and schedules a reload if a provider value has a TTL. */
  async #configOf(
    name: string,
    submitted: Properties,
    emit: WorkerOptions['emit'],
  ): Promise<ConnectorConfig> {
    const { plugins, worker } = this.#options
    const { properties, ttlMs } = await this.#resolve(submitted, this.#options.redactor)
    // The worker that accepted the config may have a plugin that this one lacks.
    const missing = missingConnector(properties['connector.class'] ?? '', plugins)
    if (missing !== null) throw new ConnectError(missing)
    const config = parseConnectorConfig(properties, plugins, createWorkerLogger(emit, name))
    warnAboutIgnoredSettings(config, createWorkerLogger(emit, name))
    checkOverrides(worker, config)
    const isReloaded = config.config.string('config.action.reload') === 'restart'
    if (ttlMs !== null && isReloaded) this.#expiries.set(name, ttlMs)
    else this.#expiries.cancel(name)
    return config
  }

  /** Restarts a connector and its tasks on this worker after config provider values expire. */
  async #reload(name: string): Promise<void> {
    const tasks = [...this.#tasks.values()].filter(({ start }) => start.id.connector === name)
    await this.stopTasks(tasks.map(({ start }) => start.id))
    try {
      await this.#connectors.get(name)?.running.restart()
    } catch {
      // The connector has already been reported as FAILED.
    }
    for (const { start, managed } of tasks) {
      // The herder may have started the task in the meantime.
      if (managed.state === 'FAILED' || this.#tasks.has(taskName(start.id))) continue
      this.startTask({ ...start, target: managed.lifecycle.isPaused ? 'PAUSED' : 'STARTED' })
    }
    if (this.#connectors.has(name)) this.#listener.onReconfiguration(name)
  }
}
