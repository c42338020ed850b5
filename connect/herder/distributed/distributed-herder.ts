import type { RawConfigValues } from '../../../src/base/config-validation.ts'
import { messageOf } from '../../../src/base/errors.ts'
import type { Properties } from '../../api/plugin-types.ts'
import { withNulls } from '../../config/null-values.ts'
import type { DistributedChecks } from '../../config/validation-context.ts'
import { ConnectError, ForwardError, REBALANCE_EXPECTED, RequestError } from '../../api/errors.ts'
import type { TargetState } from '../../common/run-state.ts'
import type { Metric } from '../../api/metric.ts'
import { settlesWithin } from '../../runtime/waiting.ts'
import { internalClientSettings } from '../../store/internal-clients.ts'
import { taskName, type TaskId } from '../../common/task-id.ts'
import { AbstractHerder, healthOf, requireValidConfig } from '../abstract-herder.ts'
import type { ConnectorState, RestartRequest } from '../../store/config-state.ts'
import type {
  ConnectorInfo,
  ConnectorReport,
  WorkerHealth,
  Herder,
  RequestSignature,
  TaskConfig,
} from '../herder.ts'
import { restartPlan } from '../restart-plan.ts'
import type { HerderStage } from '../stage.ts'
import { HerderComponents, type DistributedHerderOptions } from './herder-components.ts'
import type { ConnectorOffset } from '../../store/offset-records.ts'

const HEALTH_TIMEOUT_MS = 10_000
/** Indexed by protocol version. */
const PROTOCOL_NAMES = ['EAGER', 'COMPATIBLE', 'SESSIONED'] as const

/** The herder of a worker in distributed mode (Java's DistributedHerder). */
export class DistributedHerder extends AbstractHerder implements Herder {
  readonly #options: DistributedHerderOptions
  readonly #components: HerderComponents
  #clusterId: string | null = null
  #isLoopStarted = false
  #isStarted = false
  #stopping: Promise<void> | null = null

  /** Throws `ConfigError` if the worker config is invalid. */
  constructor(options: DistributedHerderOptions) {
    super(options)
    this.#options = options
    this.#components = new HerderComponents(options, {
      worker: this.worker,
      isSource: ({ properties }) => this.typeOf(properties) === 'source',
      report: (name) => this.report(name),
      onStatus: (id, state, trace) => this.onStatus(id, state, trace),
    })
  }

  /** Looks up the cluster ID. Rejects with `ConnectError` if no broker responds. */
  async connect(): Promise<void> {
    const { clients, worker } = this.#options
    const settings = internalClientSettings('admin', worker.properties, 'cluster')
    try {
      this.#clusterId = await clients.clusterId(settings)
    } catch (error) {
      const text = `Cannot reach a Kafka cluster at bootstrap.servers=${settings['bootstrap.servers']}: ${messageOf(error)}`
      throw new ConnectError(text, { cause: error })
    }
  }

  /** Reads the internal topics and joins. Rejects with `ConfigError` or `ConnectError`. */
  async start(): Promise<void> {
    const { configs, statuses, offsets } = this.#options
    await this.#components.stages.during(
      'initializing and reading to the end of internal topics',
      () =>
        Promise.all([offsets.open(), statuses.start(), configs.start(this.#components.inbox.add)]),
    )
    this.#components.inbox.start()
    this.#isLoopStarted = true
    this.#components.loop.start()
    // Wait for the request queue to run, so that a started worker can serve requests.
    await this.#components.loop.queue.add(() => {
      this.#isStarted = true
    })
  }

  /** After `onWorkStopped`, it only writes statuses, leaves the group and closes its clients. */
  stop(onWorkStopped?: () => void): Promise<void> {
    this.#stopping ??= this.#stop(onWorkStopped)
    return this.#stopping
  }

  clusterId(): string | null {
    return this.#clusterId
  }

  /** The generation of the last completed rebalance, or -1 before the first. */
  get groupGeneration(): number {
    return this.generation()
  }

  get isLeader(): boolean {
    return this.#components.writes.isLeader
  }

  /** The connector's config as last read from the config topic. Unlike `info`, it never waits. */
  storedConfig(name: string): Properties | null {
    return this.configs.state().connectors.get(name)?.properties ?? null
  }

  override metrics(): readonly Metric[] {
    const { rebalances, joined } = this.#components.loop
    if (joined === null) return [...super.metrics(), ...rebalances.all(null)]
    const { generation, leaderUrl, version, work } = joined
    const last = {
      generation,
      leaderUrl,
      protocol: PROTOCOL_NAMES[version],
      connectors: work.connectors.length,
      tasks: work.tasks.length,
    }
    return [...super.metrics(), ...rebalances.all(last)]
  }

  stage(): HerderStage {
    return this.#components.stages.current
  }

  async health(): Promise<WorkerHealth> {
    if (!this.#isStarted) return { status: 'starting', message: 'Worker is still starting up.' }
    const probe = this.#components.loop.queue.add(() => undefined)
    return healthOf(await settlesWithin(this.#options.clock, HEALTH_TIMEOUT_MS, probe))
  }

  info(name: string): Promise<ConnectorInfo> {
    return this.#enqueueIfStable(() => this.infoOf(name))
  }

  taskConfigs(name: string): Promise<readonly TaskConfig[]> {
    return this.#enqueueIfStable(() => this.taskConfigsOf(name))
  }

  async put(
    name: string,
    properties: RawConfigValues,
    { replaces, target }: { readonly replaces: boolean; readonly target: TargetState | null },
  ): Promise<{ readonly isCreated: boolean; readonly info: ConnectorInfo }> {
    requireValidConfig(await this.validate(properties))
    return this.#components.loop.queue.add(async () => {
      this.#components.writes.requireLeader('Only the leader can set connector configs.')
      const known = this.configs.state().connectors.get(name)
      if (known !== undefined && !replaces) {
        throw new RequestError(409, `Connector ${name} already exists`)
      }
      await this.#components.writes.putConnector(name, properties, target)
      const tasks = (known?.taskConfigs ?? []).map((_, task) => ({ connector: name, task }))
      const info = { name, properties, tasks, type: this.typeOf(properties) }
      return { isCreated: known === undefined, info }
    })
  }

  async patch(name: string, changes: RawConfigValues): Promise<ConnectorInfo> {
    const properties = await this.#components.loop.queue.add(() => {
      this.#components.writes.requireLeader('Only the leader can set connector configs.')
      return withNulls(this.stateOf(name))
    })
    const patched = Object.entries({ ...properties, ...changes }).filter(
      ([key]) => changes[key] !== null,
    )
    const options = { replaces: true, target: null }
    return (await this.put(name, Object.fromEntries(patched), options)).info
  }

  remove(name: string): Promise<void> {
    return this.#components.loop.queue.add(async () => {
      this.#components.writes.requireLeader('Only the leader can delete connector configs.')
      this.stateOf(name)
      await this.#components.writes.removeConnector(name)
    })
  }

  async setTarget(name: string, target: TargetState): Promise<void> {
    if (!this.configs.state().connectors.has(name)) {
      throw new RequestError(404, `Unknown connector ${name}`)
    }
    if (target !== 'STOPPED') return await this.configs.putTarget(name, target)
    await this.#components.loop.queue.add(async () => {
      this.#components.writes.requireLeader(
        'Only the leader can transition connectors to the STOPPED state.',
      )
      // Remove the tasks first, so that a STOPPED connector never has any.
      await this.#components.writes.putTaskConfigs(name, [])
      await this.configs.putTarget(name, target)
    })
  }

  async restartConnector(name: string): Promise<void> {
    const restart = await this.#enqueueIfStable(async () => {
      this.#requireKnown(name)
      if (!this.#components.work.has(name)) throw this.#forwardToOwner('connector', name, null)
      await this.#components.work.stop({ connectors: [name], tasks: [] })
      // The promise is wrapped so that a slow connector start does not block the request queue.
      return { started: this.#components.work.startConnector(name) }
    })
    await restart.started
  }

  restartTask(id: TaskId): Promise<void> {
    return this.#enqueueIfStable(async () => {
      const state = this.#requireKnown(id.connector)
      // Kafka still knows the tasks of a stopped connector. They have no owner, which gives a 409.
      if (state.taskConfigs[id.task] === undefined && !state.retiredTasks?.includes(id.task)) {
        throw new RequestError(404, `Unknown task: ${taskName(id)}`)
      }
      const isHere = this.#components.work.running.tasks.some(
        (each) => taskName(each) === taskName(id),
      )
      if (!isHere) throw this.#forwardToOwner('task', id.connector, id.task)
      await this.#components.work.restartTasks([id])
    })
  }

  restart(request: RestartRequest): Promise<ConnectorReport> {
    return this.#enqueueIfStable(async () => {
      this.#requireKnown(request.connector)
      this.#components.writes.requireLeader('Only the leader can process restart requests.')
      if (this.statuses.connector(request.connector) === null) {
        throw new RequestError(404, `Status for connector ${request.connector} not found`)
      }
      const { report } = restartPlan(request, this.report(request.connector))
      await this.#components.writes.putRestart(request)
      return report
    })
  }

  async offsets(name: string): Promise<readonly ConnectorOffset[]> {
    const { properties } = await this.#components.loop.queue.add(() => this.stateOf(name))
    return await this.worker.offsets(name, properties)
  }

  async alterOffsets(name: string, offsets: readonly ConnectorOffset[] | null): Promise<string> {
    const check = (): Promise<Properties> => this.#enqueueIfStable(() => this.#requireStopped(name))
    const properties = await check()
    const isSource = this.pluginOf(properties)?.kind === 'source'
    if (!isSource || !this.#components.isExactlyOnce) {
      return await this.worker.alterOffsets(name, properties, offsets)
    }
    try {
      await this.#components.fencer.fence(name)
    } catch (error) {
      const text =
        'Failed to perform zombie fencing for source connector prior to modifying offsets'
      throw new ConnectError(text, { cause: error })
    }
    return await this.worker.alterOffsets(name, await check(), offsets)
  }

  async setLoggerLevel(
    namespace: string,
    level: string,
    scope: 'worker' | 'cluster',
  ): Promise<readonly string[] | null> {
    if (scope === 'worker') return this.#components.setLoggerLevel(namespace, level)
    await this.configs.putLoggerLevel(namespace, level.toUpperCase())
    return null
  }

  async putTaskConfigs(
    name: string,
    configs: readonly Properties[],
    signature: RequestSignature,
  ): Promise<void> {
    this.#verify(signature)
    const { written } = await this.#components.loop.queue.add(() => {
      this.#components.writes.requireLeader('Only the leader may write task configurations.')
      this.stateOf(name)
      // Writes start in queue order, but do not wait for each other.
      return { written: this.#components.writes.putTaskConfigs(name, configs) }
    })
    await written
  }

  async fenceZombies(name: string, signature: RequestSignature): Promise<void> {
    this.#verify(signature)
    await this.#components.fencer.fence(name)
  }

  protected generation(): number {
    return this.#components.loop.joined?.generation ?? -1
  }

  protected distributedChecks(): DistributedChecks {
    const { config } = this.#options.worker
    return { workerGroup: config.string('group.id'), isExactlyOnce: this.#components.isExactlyOnce }
  }

  protected onReconfiguration(name: string): void {
    this.#components.publisher.request(name)
  }

  async #stop(onWorkStopped?: () => void): Promise<void> {
    const { configs, statuses, offsets } = this.#options
    this.#components.publisher.close()
    if (this.#isLoopStarted) await this.#components.loop.stop(onWorkStopped)
    await this.worker.stop()
    await Promise.all([configs.stop(), statuses.stop(), offsets.close()])
  }

  /** Queues a request that depends on the assignment. It gets a 409 if a rebalance is pending. */
  #enqueueIfStable<T>(run: () => T | Promise<T>): Promise<T> {
    return this.#components.loop.queue.add(() => {
      if (!this.#components.loop.isRebalanceDue) return run()
      throw new RequestError(409, REBALANCE_EXPECTED)
    })
  }

  #requireKnown(name: string): ConnectorState {
    const state = this.configs.state().connectors.get(name)
    if (state === undefined) throw new RequestError(404, `Unknown connector: ${name}`)
    return state
  }

  async #requireStopped(name: string): Promise<Properties> {
    const { writes, loop } = this.#components
    writes.requireLeader('Only the leader can process external offsets modification requests')
    if (!(await loop.refresh())) {
      throw new ConnectError(
        'Failed to read to end of config topic before modifying connector offsets',
      )
    }
    return this.requireStopped(name)
  }

  /** A follower forwards the request to the leader, and the leader forwards it to the owner. */
  #forwardToOwner(kind: 'connector' | 'task', name: string, task: number | null): ForwardError {
    const { writes, membership } = this.#components
    if (!writes.isLeader) {
      return new ForwardError('Only the leader can process restart requests.', writes.leaderUrl)
    }
    const text = `Cannot restart ${kind} since it is not assigned to this member`
    return new ForwardError(text, membership.ownerUrl(name, task))
  }

  #verify(signature: RequestSignature): void {
    if (!this.#components.isSessioned) return
    this.#components.keys.verify(signature, this.configs.state().sessionKey)
  }
}
