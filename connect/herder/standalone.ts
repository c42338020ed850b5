import type { RawConfigValues } from '../../src/base/config-validation.ts'
import { messageOf } from '../../src/base/errors.ts'
import type { Properties } from '../api/plugin-types.ts'
import { workerAdminSettings } from '../config/client-settings.ts'
import { parseConnectorConfig } from '../config/connector-config.ts'
import { describeNullValue, withoutNulls } from '../config/null-values.ts'
import type { DistributedChecks } from '../config/validation-context.ts'
import { ConnectError, RequestError } from '../api/errors.ts'
import type { RunState, TargetState } from '../common/run-state.ts'
import { checkConverters } from '../runtime/task-plugins.ts'
import { settlesWithin } from '../runtime/waiting.ts'
import { taskName, type TaskId } from '../common/task-id.ts'
import { createWorkerLogger } from '../common/worker-event.ts'
import type { RestartRequest } from '../store/config-state.ts'
import {
  AbstractHerder,
  healthOf,
  requireValidConfig,
  type HerderOptions,
} from './abstract-herder.ts'
import type { ConnectorInfo, ConnectorReport, WorkerHealth, Herder, TaskConfig } from './herder.ts'
import { restartPlan } from './restart-plan.ts'
import { SerialQueue } from './serial-queue.ts'
import type { HerderStage } from './stage.ts'
import type { InstanceId } from '../store/status-store.ts'
import { needsNewTasks } from '../store/task-configs.ts'
import type { ConnectorOffset } from '../store/offset-records.ts'

/** A herder that is blocked for this long is unhealthy (KIP-1017). */
const HEALTH_TIMEOUT_MS = 10_000

/**
 * The herder of a standalone worker (Java's StandaloneHerder). Configs and statuses are held in
 * memory, and only source offsets are persisted. Changes are applied one at a time.
 */
export class StandaloneHerder extends AbstractHerder implements Herder {
  readonly #queue: SerialQueue
  #clusterId: string | null = null
  #isReady = false

  /** Throws `ConfigError` if the worker's default converters cannot be created. */
  constructor(options: HerderOptions) {
    super(options)
    this.#queue = new SerialQueue(options.clock)
    checkConverters(options.worker, options.plugins)
  }

  /** Looks up the cluster ID. Rejects with `ConnectError` if no broker responds. */
  async connect(): Promise<void> {
    const { clients, worker } = this.options
    try {
      this.#clusterId = await clients.clusterId(workerAdminSettings(worker))
    } catch (error) {
      const servers = worker.config.list('bootstrap.servers').join(',')
      const text = `Cannot reach a Kafka cluster at bootstrap.servers=${servers}: ${messageOf(error)}`
      throw new ConnectError(text, { cause: error })
    }
  }

  /** Reads the stored offsets. Rejects with `ConnectError`. */
  async start(): Promise<void> {
    await this.options.offsets.open()
    // This herder is the only writer, so it listens only for target states, which apply later.
    await this.configs.start((change) => {
      if (change.kind !== 'target') return
      this.#applyTarget(change.name).catch((error: unknown) => this.#logFailure(change.name, error))
    })
  }

  /** Marks the worker as healthy. Call this once the initial connectors have been added. */
  ready(): void {
    this.#isReady = true
  }

  async stop(): Promise<void> {
    this.#isReady = false
    await this.#queue.run('shutting down', () => this.worker.stop())
    await this.options.offsets.close()
  }

  /** Adds a connector from a file. Unlike `put`, reports one error, with spelling suggestions. */
  async add(properties: Properties, target: TargetState | null): Promise<void> {
    const resolved = await this.worker.resolve(properties)
    const quiet = createWorkerLogger(() => undefined, null)
    const { name } = parseConnectorConfig(resolved, this.options.plugins, quiet)
    await this.put(name, properties, { replaces: false, target })
  }

  clusterId(): string | null {
    return this.#clusterId
  }

  stage(): HerderStage | null {
    return this.#queue.stage
  }

  async health(): Promise<WorkerHealth> {
    if (!this.#isReady) return { status: 'starting', message: 'Worker is still starting up.' }
    return healthOf(await settlesWithin(this.options.clock, HEALTH_TIMEOUT_MS, this.#queue.idle()))
  }

  async info(name: string): Promise<ConnectorInfo> {
    return await this.#queue.run('describing a connector', () => this.infoOf(name))
  }

  async taskConfigs(name: string): Promise<readonly TaskConfig[]> {
    return await this.#queue.run('listing tasks', () => this.taskConfigsOf(name))
  }

  async put(
    name: string,
    submitted: RawConfigValues,
    { replaces, target }: { readonly replaces: boolean; readonly target: TargetState | null },
  ): Promise<{ readonly isCreated: boolean; readonly info: ConnectorInfo }> {
    requireValidConfig(await this.validate(submitted))
    const problem = describeNullValue(submitted)
    if (problem !== null) throw new RequestError(500, problem)
    const properties = withoutNulls(submitted)
    const written = await this.#queue.run(`writing the config of connector ${name}`, async () => {
      const isCreated = !this.configs.state().connectors.has(name)
      if (!isCreated && !replaces) throw new RequestError(409, `Connector ${name} already exists`)
      await this.worker.stopConnector(name)
      await this.configs.putConnector(name, properties, target)
      return { isCreated, started: { promise: this.#startConnector(name) } }
    })
    await written.started.promise
    return { isCreated: written.isCreated, info: this.infoOf(name) }
  }

  async patch(name: string, changes: RawConfigValues): Promise<ConnectorInfo> {
    const properties = withoutNulls({ ...this.stateOf(name).properties, ...changes })
    return (await this.put(name, properties, { replaces: true, target: null })).info
  }

  async remove(name: string): Promise<void> {
    await this.#queue.run(`removing connector ${name}`, async () => {
      this.stateOf(name)
      await this.#removeTasks(name)
      await this.worker.stopConnector(name)
      await this.configs.removeConnector(name)
      for (const task of this.statuses.tasks(name).keys()) {
        this.statuses.remove({ connector: name, task })
      }
      this.statuses.remove({ connector: name, task: null })
      this.resetTopics(name)
    })
  }

  /** Resolves once the state is stored and, for STOPPED, the tasks are removed. */
  async setTarget(name: string, target: TargetState): Promise<void> {
    await this.#queue.run(`changing the target state of connector ${name}`, async () => {
      if (!this.configs.state().connectors.has(name)) {
        throw target === 'STOPPED'
          ? new RequestError(500, `No connector \`${name}\` configured`)
          : new RequestError(404, `Unknown connector ${name}`)
      }
      if (target === 'STOPPED') await this.#removeTasks(name)
      await this.configs.putTarget(name, target)
    })
  }

  async restartConnector(name: string): Promise<void> {
    const started = await this.#queue.run(`restarting connector ${name}`, async () => {
      this.stateOf(name)
      await this.worker.stopConnector(name)
      return { promise: this.#startConnector(name) }
    })
    await started.promise
  }

  async restartTask(id: TaskId): Promise<void> {
    await this.#queue.run(`restarting task ${taskName(id)}`, async () => {
      if (this.stateOf(id.connector).taskConfigs[id.task] === undefined) {
        throw new RequestError(404, `Task ${taskName(id)} not found`)
      }
      await this.worker.stopTasks([id])
      this.#startTasks(id.connector, [id.task])
    })
  }

  async restart(request: RestartRequest): Promise<ConnectorReport> {
    const { connector } = request
    return await this.#queue.run(`restarting connector ${connector}`, async () => {
      if (!this.configs.state().connectors.has(connector)) {
        throw new RequestError(404, `Unknown connector: ${connector}`)
      }
      if (this.statuses.connector(connector) === null) {
        throw new RequestError(404, `Status for connector ${connector} not found`)
      }
      const { restartsConnector, tasks, report } = restartPlan(request, this.report(connector))
      if (restartsConnector) {
        await this.worker.stopConnector(connector)
        this.onStatus({ connector, task: null }, 'RESTARTING', null)
      }
      await this.worker.stopTasks(tasks.map((task) => ({ connector, task })))
      for (const task of tasks) this.onStatus({ connector, task }, 'RESTARTING', null)
      // A failure to start appears in the connector's status, not in this response.
      if (restartsConnector) this.#startConnector(connector).catch(() => undefined)
      this.#startTasks(connector, tasks)
      return report
    })
  }

  async offsets(name: string): Promise<readonly ConnectorOffset[]> {
    return await this.worker.offsets(name, this.stateOf(name).properties)
  }

  async alterOffsets(name: string, offsets: readonly ConnectorOffset[] | null): Promise<string> {
    return await this.#queue.run(`changing the offsets of connector ${name}`, async () => {
      return await this.worker.alterOffsets(name, this.requireStopped(name), offsets)
    })
  }

  setLoggerLevel(
    namespace: string,
    level: string,
    scope: 'worker' | 'cluster',
  ): Promise<readonly string[] | null> {
    const changed = this.changeLoggerLevel(namespace, level)
    return Promise.resolve(scope === 'worker' ? changed : null)
  }

  putTaskConfigs(): Promise<void> {
    const text =
      'Kafka Connect in standalone mode does not support externally setting task configurations.'
    return Promise.reject(new RequestError(500, text))
  }

  fenceZombies(): Promise<void> {
    const text = 'Kafka Connect in standalone mode does not support exactly-once source connectors.'
    return Promise.reject(new RequestError(500, text))
  }

  protected override onStatus(id: InstanceId, state: RunState, trace: string | null): void {
    super.onStatus(id, state, trace)
    if (id.task !== null && state === 'RUNNING') this.#logIfAllTasksRunning(id.connector)
  }

  protected generation(): number {
    return 0
  }

  protected distributedChecks(): DistributedChecks | null {
    return null
  }

  protected onReconfiguration(name: string): void {
    this.#updateTasks(name).catch((error: unknown) => this.#logFailure(name, error))
  }

  async #applyTarget(name: string): Promise<void> {
    const target = this.configs.state().connectors.get(name)?.target
    if (target === undefined) return
    await this.worker.setTarget(name, target)
    await this.#updateTasks(name)
  }

  /** Await this outside the queue, so that a connector that hangs does not block the others. */
  async #startConnector(name: string): Promise<void> {
    const { properties, target } = this.stateOf(name)
    await this.worker.startConnector(name, properties, target)
    await this.#updateTasks(name)
  }

  /** Regenerates a running connector's task configs, and restarts its tasks if they changed. */
  async #updateTasks(name: string): Promise<void> {
    const state = this.configs.state().connectors.get(name)
    const isRunning = this.statuses.connector(name)?.state === 'RUNNING'
    if (state === undefined || state.target !== 'STARTED' || !isRunning) return
    const configs = await this.worker.taskConfigs(name)
    await this.#queue.run(`updating the tasks of connector ${name}`, async () => {
      const now = this.configs.state().connectors.get(name)
      // If the connector was changed or deleted in the meantime, that operation updates the tasks.
      if (now?.properties !== state.properties || now.target !== 'STARTED') return
      if (!needsNewTasks(now, configs)) return
      await this.#removeTasks(name)
      await this.configs.putTaskConfigs(name, configs)
      this.#startTasks(name, [...configs.keys()])
      if (configs.length > 0) return
      createWorkerLogger(this.options.emit, name).emit(
        'warning',
        'warn',
        'The connector generated no tasks',
      )
    })
  }

  async #removeTasks(name: string): Promise<void> {
    const tasks = [...this.stateOf(name).taskConfigs.keys()]
    if (tasks.length === 0) return
    await this.worker.stopTasks(tasks.map((task) => ({ connector: name, task })))
    await this.configs.putTaskConfigs(name, [])
    for (const task of tasks) this.statuses.remove({ connector: name, task })
  }

  #startTasks(name: string, tasks: readonly number[]): void {
    const { properties, target, taskConfigs } = this.stateOf(name)
    for (const task of tasks) {
      this.worker.startTask({
        id: { connector: name, task },
        connectorProperties: properties,
        taskProperties: taskConfigs[task] ?? {},
        target,
        taskCount: taskConfigs.length,
      })
    }
  }

  #logIfAllTasksRunning(connector: string): void {
    const tasks = this.configs.state().connectors.get(connector)?.taskConfigs ?? []
    const states = this.statuses.tasks(connector)
    if ([...tasks.keys()].some((task) => states.get(task)?.state !== 'RUNNING')) return
    const noun = tasks.length === 1 ? 'task' : 'tasks'
    const message = `connector ${connector}: ${tasks.length} ${noun} running`
    this.options.emit({ kind: 'connector.running', level: 'info', connector, task: null, message })
  }

  #logFailure(name: string, error: unknown): void {
    createWorkerLogger(this.options.emit, name).emit('warning', 'error', messageOf(error))
  }
}
