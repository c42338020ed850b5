import type { Properties } from '../api/plugin-types.ts'
import { checkOverrides } from '../config/client-settings.ts'
import { warnAboutIgnoredSettings } from '../config/ignored-settings.ts'
import { missingConnector } from '../config/missing-connector.ts'
import { parseConnectorConfig, type ConnectorConfig } from '../config/connector-config.ts'
import { requireNonNull, withoutNulls } from '../config/null-values.ts'
import { ConnectError } from '../api/errors.ts'
import type { ConnectorOffset, GivenProperties } from '../herder/herder.ts'
import { storedTaskConfigs } from '../store/task-configs.ts'
import { ConfigResolver } from '../plugins/config-resolver.ts'
import type { RunState, TargetState } from '../common/run-state.ts'
import { taskName, type TaskId } from '../common/task-id.ts'
import { voiceOf } from '../common/worker-event.ts'
import type { ExactlyOnceChecks } from './source/exactly-once.ts'
import { Expiries } from './expiries.ts'
import { ManagedTask } from './managed-task.ts'
import type { Metric } from './metrics/metric.ts'
import { WorkerMetrics } from './metrics/worker-metrics.ts'
import { OffsetRequests } from './offsets/offset-requests.ts'
import { RunningConnector, tooManyTasks } from './running-connector.ts'
import { createTask } from './task-factory.ts'
import { isolationOf } from './plugin-isolation.ts'
import type { CreatedTask, TaskFactoryOptions } from './task-parts.ts'

/** What a worker tells its herder. */
export interface WorkerListener {
  /** `trace`: why it is FAILED, else null. */
  onConnector(name: string, state: RunState, trace: string | null): void
  onTask(id: TaskId, state: RunState, trace: string | null): void
  /** A record went to or came from this topic; told again and again, unless `topic.tracking.enable` is false. */
  onTopicUsed(topic: string, id: TaskId): void
  /** The connector wants to make its task configs anew. */
  onReconfiguration(name: string): void
}

export type WorkerOptions = TaskFactoryOptions

export interface TaskStart {
  readonly id: TaskId
  /** Of the connector, as the user wrote them. */
  readonly connectorProperties: Properties
  /** Of this task, as the connector made them. */
  readonly taskProperties: Properties
  readonly target: TargetState
  /** How many tasks the connector has; more than `tasks.max` do not start. */
  readonly taskCount: number
  /** For a source of an exactly-once worker. */
  readonly checks?: ExactlyOnceChecks
}

interface ConnectorEntry {
  readonly running: RunningConnector
  /** As the user wrote them. */
  readonly properties: Properties
}

interface TaskEntry {
  readonly start: TaskStart
  readonly managed: ManagedTask
}

/**
 * Runs connectors and tasks as its herder tells it; which of them, and where, is not its business (Java's Worker).
 * What becomes of them is told to the listener. A task that fails stays failed; the others go on.
 */
export class Worker {
  readonly #options: WorkerOptions
  readonly #listener: WorkerListener
  readonly #resolver: ConfigResolver
  readonly #offsets: OffsetRequests
  readonly #metrics = new WorkerMetrics()
  readonly #connectors = new Map<string, ConnectorEntry>()
  readonly #tasks = new Map<string, TaskEntry>()
  readonly #expiries: Expiries

  /** Throws `ConfigError` when `config.providers` cannot be used. */
  constructor(options: WorkerOptions, listener: WorkerListener) {
    this.#options = options
    this.#listener = listener
    this.#resolver = new ConfigResolver(options.worker.properties, options.plugins)
    this.#offsets = new OffsetRequests(options)
    this.#expiries = new Expiries(options.clock, (name) => void this.#reload(name))
  }

  get connectors(): readonly string[] {
    return [...this.#connectors.keys()]
  }

  /** Those that were started and not stopped, also when they have failed. */
  get tasks(): readonly TaskId[] {
    return [...this.#tasks.values()].map(({ start }) => start.id)
  }

  /** With the values of config providers, for those who check settings; never to be stored or shown. */
  async resolve(properties: Properties): Promise<Properties> {
    return (await this.#resolver.resolve(properties)).properties
  }

  /** Rejects with `ConfigError` or `ConnectError` when it cannot be started; it is FAILED then. */
  async startConnector(name: string, given: GivenProperties, target: TargetState): Promise<void> {
    if (this.#connectors.has(name)) throw new ConnectError(`connector "${name}" runs already`)
    const { tell, clock, traceOf, worker } = this.#options
    const voice = voiceOf(tell, name, null, 'org.apache.kafka.connect.runtime.WorkerConnector')
    let isCounted = false
    const running = new RunningConnector({
      name,
      configure: () => this.#configOf(name, requireNonNull(given), tell),
      create: (config) =>
        isolationOf(this.#options, config.properties)?.createConnector(config, worker, clock) ??
        config.plugin.create(),
      clock,
      voice,
      traceOf,
      onState: (state, trace) => {
        if (!isCounted) this.#metrics.started('connector', state !== 'FAILED')
        isCounted = true
        this.#listener.onConnector(name, state, trace)
      },
      onReconfiguration: () => this.#listener.onReconfiguration(name),
    })
    this.#connectors.set(name, { running, properties: withoutNulls(given) })
    await running.moveTo(target)
  }

  async stopConnector(name: string): Promise<void> {
    const connector = this.#connectors.get(name)
    this.#connectors.delete(name)
    this.#expiries.cancel(name)
    await connector?.running.stop()
  }

  /** Of the connector and its tasks, as far as they are here. Rejects when the connector cannot be started. */
  async setTarget(name: string, target: TargetState): Promise<void> {
    for (const { start, managed } of this.#tasks.values()) {
      if (start.id.connector === name) managed.life.setTarget(target)
    }
    await this.#connectors.get(name)?.running.moveTo(target)
  }

  /**
   * What the running connector makes of its settings, as it is to be stored: with `task.class`, the topics of a sink, and
   * references to config providers in place of their values. Rejects with `ConnectError`.
   */
  async taskConfigs(name: string): Promise<readonly Properties[]> {
    const connector = this.#connectors.get(name)
    if (connector === undefined) throw new ConnectError(`connector "${name}" does not run here`)
    const configs = await connector.running.taskConfigs()
    const { config } = connector.running
    if (config === null) return configs
    return storedTaskConfigs(config.plugin, connector.properties, configs)
  }

  /** Throws `ConnectError` when the task is here already. One that cannot be started is FAILED. */
  startTask(start: TaskStart): void {
    const { id, target } = start
    const name = taskName(id)
    if (this.#tasks.has(name)) {
      throw new ConnectError(`Task already exists in this worker: ${name}`)
    }
    const { clock, tell, traceOf } = this.#options
    let isCounted = false
    const managed = new ManagedTask({
      id,
      target,
      clock,
      tell,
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

  /** Resolves when they are over, or after `task.shutdown.graceful.timeout.ms` for all together. */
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

  /** The committed offsets of a connector, which need not run here. Rejects with `ConnectError`. */
  async offsets(name: string, properties: Properties): Promise<readonly ConnectorOffset[]> {
    return await this.#offsets.read(await this.#quietConfigOf(name, properties))
  }

  /**
   * Changes offsets of a connector whose tasks are all stopped; `offsets` null: all are forgotten. Resolves to Kafka's
   * sentence about it. Rejects with `RequestError` when they are no offsets, with `ConnectError` when it failed.
   */
  async alterOffsets(
    name: string,
    properties: Properties,
    offsets: readonly ConnectorOffset[] | null,
  ): Promise<string> {
    return await this.#offsets.alter(await this.#quietConfigOf(name, properties), offsets)
  }

  /** Makes sure that the producers of the first `taskCount` tasks of an exactly-once source write nothing any more. */
  async fenceZombies(name: string, properties: Properties, taskCount: number): Promise<void> {
    await this.#offsets.fence(await this.#quietConfigOf(name, properties), taskCount)
  }

  /** Kafka's metrics of the worker, its connectors and its tasks. */
  metrics(): readonly Metric[] {
    const tasks = [...this.#tasks.values()].map(({ managed }) => managed)
    const connectors = [...this.#connectors].map(([name, { running }]) => [name, running] as const)
    return this.#metrics.all(new Map(connectors), tasks)
  }

  async #create(start: TaskStart, task: ManagedTask): Promise<CreatedTask> {
    const { id, connectorProperties, taskProperties, taskCount, checks = null } = start
    const config = await this.#configOf(id.connector, connectorProperties, () => undefined)
    const text = tooManyTasks(id.connector, taskCount, config.maxTasks)
    if (text !== null && config.config.boolean('tasks.max.enforce')) throw new ConnectError(text)
    const properties = await this.resolve(taskProperties)
    const { life, tell } = task
    const shared = { ...this.#options, tell }
    const common = {
      id,
      life,
      checks,
      onState: (state: RunState) => task.enter(state),
      onTopicUsed: this.#topicListener(id, task),
    }
    const isolation = isolationOf(this.#options, config.properties)
    if (isolation === null) return createTask(shared, { ...common, config, properties })
    return isolation.createTask({
      ...shared,
      ...common,
      group: this.#options.group ?? null,
      connectorProperties: config.properties,
      taskProperties: properties,
      removeMember: (member) => this.#offsets.removeMember(config, member),
    })
  }

  #topicListener(id: TaskId, task: ManagedTask): (topic: string) => void {
    if (!this.#options.worker.config.boolean('topic.tracking.enable')) return () => undefined
    return (topic) => {
      if (!task.life.isCancelled) this.#listener.onTopicUsed(topic, id)
    }
  }

  async #quietConfigOf(name: string, given: Properties): Promise<ConnectorConfig> {
    const { plugins, worker } = this.#options
    const quiet = voiceOf(() => undefined, name)
    const config = parseConnectorConfig(await this.resolve(given), plugins, quiet)
    checkOverrides(worker, config)
    return config
  }

  /** For something that will run: when values expire, it gets new ones. */
  async #configOf(
    name: string,
    given: Properties,
    tell: WorkerOptions['tell'],
  ): Promise<ConnectorConfig> {
    const { plugins, worker } = this.#options
    const { properties, ttlMs } = await this.#resolver.resolve(given)
    // Another worker of the group may have had it.
    const missing = missingConnector(properties['connector.class'] ?? '', plugins)
    if (missing !== null) throw new ConnectError(missing)
    const config = parseConnectorConfig(properties, plugins, voiceOf(tell, name))
    warnAboutIgnoredSettings(config, voiceOf(tell, name))
    checkOverrides(worker, config)
    const isReloaded = config.config.string('config.action.reload') === 'restart'
    if (ttlMs !== null && isReloaded) this.#expiries.set(name, ttlMs)
    else this.#expiries.cancel(name)
    return config
  }

  /** Starts a connector and its tasks again, as far as they are here, because values of their settings expired. */
  async #reload(name: string): Promise<void> {
    const tasks = [...this.#tasks.values()].filter(({ start }) => start.id.connector === name)
    await this.stopTasks(tasks.map(({ start }) => start.id))
    try {
      await this.#connectors.get(name)?.running.restart()
    } catch {
      // It is FAILED, which was told.
    }
    for (const { start, managed } of tasks) {
      // Somebody else may have started or removed it meanwhile.
      if (managed.state === 'FAILED' || this.#tasks.has(taskName(start.id))) continue
      this.startTask({ ...start, target: managed.life.isPaused ? 'PAUSED' : 'STARTED' })
    }
    if (this.#connectors.has(name)) this.#listener.onReconfiguration(name)
  }
}
