import { messageOf } from '../../../src/base/errors.ts'
import type { ClientPorts } from '../../../src/client/index.ts'
import type { Properties } from '../../api/plugin-types.ts'
import { parseLogLevel } from '../../common/loggers.ts'
import type { RunState } from '../../common/run-state.ts'
import { samplingOf } from '../../runtime/task-setup.ts'
import type { Worker } from '../../runtime/worker.ts'
import { internalClientSettings } from '../../store/internal-clients.ts'
import type { KafkaConfigStore } from '../../store/kafka-config-store.ts'
import type { KafkaStatusStore } from '../../store/kafka-status-store.ts'
import type { TaskId } from '../../common/task-id.ts'
import { createWorkerLogger, type WorkerLogger } from '../../common/worker-event.ts'
import type { HerderOptions } from '../abstract-herder.ts'
import type { ConnectorState, RestartRequest } from '../../store/config-state.ts'
import type { ConnectorReport } from '../herder.ts'
import { restartPlan } from '../restart-plan.ts'
import type { InstanceId } from '../../store/status-store.ts'
import { isStoredAs, needsNewTasks } from '../../store/task-configs.ts'
import { StageTracker } from '../stage.ts'
import { AssignedWork } from './assigned-work.ts'
import { ConfigInbox } from './config-inbox.ts'
import { ZombieFencer } from './zombie-fencer.ts'
import { HerderLoop } from './herder-loop.ts'
import { GroupMembership } from './group-membership.ts'
import { ConnectProtocol } from './group-protocol.ts'
import type { InterWorkerClient } from './inter-worker-client.ts'
import { LeaderDuties } from './leader-duties.ts'
import { LeaderWrites } from './leader-writes.ts'
import type { RequestSigner } from './request-signing.ts'
import { SessionKeys } from './session-keys.ts'
import { TaskPublisher } from './task-publisher.ts'

export interface DistributedHerderOptions extends HerderOptions {
  readonly configs: KafkaConfigStore
  readonly statuses: KafkaStatusStore
  readonly ports: ClientPorts
  readonly client: InterWorkerClient
  /** This worker's advertised REST URL, with a trailing slash. */
  readonly url: string
  /** Called after each rebalance. */
  readonly onRebalanced?: (() => void) | undefined
}

export interface HerderHooks {
  readonly worker: Worker
  readonly isSource: (state: ConnectorState) => boolean
  /** Throws `RequestError` if the connector has no status. */
  readonly report: (name: string) => ConnectorReport
  readonly onStatus: (id: InstanceId, state: RunState, trace: string | null) => void
}

/** Wires together the components that run a distributed herder's background work. */
export class HerderComponents {
  readonly inbox: ConfigInbox
  readonly membership: GroupMembership
  readonly work: AssignedWork
  readonly writes: LeaderWrites
  readonly fencer: ZombieFencer
  readonly publisher: TaskPublisher
  readonly keys: SessionKeys
  readonly loop: HerderLoop
  readonly stages: StageTracker
  readonly #options: DistributedHerderOptions
  readonly #hooks: HerderHooks
  readonly #log: WorkerLogger

  /** Throws `ConfigError` if the worker config is invalid. */
  constructor(options: DistributedHerderOptions, hooks: HerderHooks) {
    this.#options = options
    this.#hooks = hooks
    const { worker: settings, clock, random, emit, configs, client } = options
    const { worker, isSource } = hooks
    this.#log = createWorkerLogger(emit, null)
    this.stages = new StageTracker(clock)
    this.keys = new SessionKeys(settings, clock, random)
    this.inbox = new ConfigInbox({
      state: () => configs.state(),
      onChange: () => this.loop.wake(),
      onRebalanceNeeded: () => this.loop.onRebalanceNeeded(),
      onTaskConfigs: (name) => void this.publisher.repair(name),
      onSessionKey: () => undefined,
      onLoggerLevel: (namespace, level) => void this.setLoggerLevel(namespace, level),
    })
    this.membership = this.#createMembership()
    this.writes = new LeaderWrites(configs, () => this.loop.joined, this.stages)
    this.fencer = new ZombieFencer({
      configs,
      worker,
      isSource,
      client,
      writes: this.writes,
      loop: () => this.loop,
      work: () => this.work,
      signer: () => this.signer,
    })
    this.publisher = new TaskPublisher({
      clock,
      log: this.#log,
      taskConfigs: (name) => worker.taskConfigs(name),
      publish: (name, generated, isCurrent) => this.#publish(name, generated, isCurrent),
      isStored: (name, generated) =>
        isStoredAs(generated, configs.state().connectors.get(name)?.taskConfigs ?? []),
      catchUp: () => this.loop.queue.add(() => this.loop.refresh()).catch(() => undefined),
      isDue: (name) => this.#needsTasks(name),
      onTooManyTasks: (name, error) => {
        const text = `Connector failed: ${error.message}`
        createWorkerLogger(emit, name).emit('connector.failed', 'error', text)
        hooks.onStatus({ connector: name, task: null }, 'FAILED', options.traceOf(error))
      },
    })
    this.work = new AssignedWork({
      worker,
      config: () => this.loop.config,
      checksOf: (id) => this.#checksOf(id),
      onConnectorStarted: (name) => this.publisher.request(name),
      onConnectorStopping: (name) => this.publisher.cancel(name),
      log: this.#log,
    })
    this.loop = this.#createLoop()
  }

  /** Whether the protocol chosen in the last rebalance requires signed internal requests. */
  get isSessioned(): boolean {
    return this.membership.version >= ConnectProtocol.sessioned
  }

  get isExactlyOnce(): boolean {
    return this.#options.worker.config.string('exactly.once.source.support') === 'enabled'
  }

  /** Signs requests to other workers. Null if requests are not signed. */
  get signer(): RequestSigner | null {
    if (!this.isSessioned) return null
    return this.keys.signer(this.#options.configs.state().sessionKey)
  }

  /** Returns the loggers that changed. An unknown level changes nothing. */
  setLoggerLevel(namespace: string, level: string): readonly string[] {
    const known = parseLogLevel(level)
    return known === undefined ? [] : this.#options.loggers.setLevel(namespace, known)
  }

  #createMembership(): GroupMembership {
    const { ports, url } = this.#options
    const { config, properties } = this.#options.worker
    return new GroupMembership({
      ports,
      client: internalClientSettings('admin', properties, 'group'),
      groupId: config.string('group.id'),
      sessionTimeoutMs: config.int('session.timeout.ms'),
      rebalanceTimeoutMs: config.int('rebalance.timeout.ms'),
      heartbeatIntervalMs: config.int('heartbeat.interval.ms'),
      protocol: config.string('connect.protocol'),
      maxDelayMs: config.int('scheduled.rebalance.max.delay.ms'),
      url,
      config: () => this.loop.updateSnapshot(),
      onRejoinNeeded: () => this.loop.requestRejoin(),
      onUnreachable: () => this.loop.revokeAllWork(),
    })
  }

  #createLoop(): HerderLoop {
    const { clock, configs, statuses, worker } = this.#options
    const duties = new LeaderDuties(configs, statuses, this.keys, this.#log)
    return new HerderLoop({
      clock,
      stages: this.stages,
      log: this.#log,
      configs,
      inbox: this.inbox,
      membership: this.membership,
      work: this.work,
      rebalanceTimeoutMs: worker.config.int('rebalance.timeout.ms'),
      syncTimeoutMs: worker.config.int('worker.sync.timeout.ms'),
      unsyncBackoffMs: worker.config.int('worker.unsync.backoff.ms'),
      maxDelayMs: worker.config.int('scheduled.rebalance.max.delay.ms'),
      sampling: samplingOf(worker),
      onJoined: () => {
        duties.onJoined()
        this.#options.onRebalanced?.()
      },
      flushStatuses: () => statuses.flush(),
      lead: async () => {
        const { joined } = this.loop
        return joined === null ? Infinity : await duties.perform(joined)
      },
      changeTargets: (names) => this.#changeTargets(names),
      restart: (request) => this.#restart(request),
    })
  }

  #needsTasks(name: string): boolean {
    const target = this.#options.configs.state().connectors.get(name)?.target
    return this.work.has(name) && target === 'STARTED'
  }

  async #publish(
    name: string,
    generated: readonly Properties[],
    isCurrent: () => boolean,
  ): Promise<void> {
    const { leaderUrl, written } = await this.loop.queue.add(() => {
      const state = this.#options.configs.state().connectors.get(name)
      if (state === undefined || !isCurrent() || !needsNewTasks(state, generated)) {
        return { leaderUrl: null, written: null }
      }
      if (!this.writes.isLeader) return { leaderUrl: this.writes.leaderUrl, written: null }
      return { leaderUrl: null, written: this.writes.putTaskConfigs(name, generated) }
    })
    // Both waits are outside the request queue: many connectors may publish concurrently, and the
    // leader may be waiting for this worker to rejoin.
    await written
    if (leaderUrl !== null) {
      await this.#options.client.putTaskConfigs(leaderUrl, name, generated, this.signer)
    }
  }

  #changeTargets(names: ReadonlySet<string>): void {
    for (const name of names) {
      const state = this.loop.config.connectors.get(name)
      if (state === undefined) continue
      const changed = this.#hooks.worker.setTarget(name, state.target)
      changed.then(
        // Apply any config changes that were made while the connector was paused.
        () => (this.#needsTasks(name) ? this.publisher.request(name) : undefined),
        (error: unknown) => {
          const text = `Failed to transition connector ${name} to target state: ${messageOf(error)}`
          this.#log.emit('warning', 'error', text)
        },
      )
    }
  }

  async #restart(request: RestartRequest): Promise<void> {
    const { connector } = request
    if (this.#options.statuses.connector(connector) === null) return
    const plan = restartPlan(request, this.#hooks.report(connector))
    const tasks = this.work.running.tasks.filter(
      (id) => id.connector === connector && plan.tasks.includes(id.task),
    )
    const restartsConnector = plan.restartsConnector && this.work.has(connector)
    const connectors = restartsConnector ? [connector] : []
    await this.work.stop({ connectors, tasks })
    if (restartsConnector) {
      this.#hooks.onStatus({ connector, task: null }, 'RESTARTING', null)
    }
    for (const id of tasks) this.#hooks.onStatus(id, 'RESTARTING', null)
    this.work.start({ connectors, tasks })
  }

  #checksOf(id: TaskId): ReturnType<ZombieFencer['checksOf']> | null {
    const state = this.loop.config.connectors.get(id.connector)
    if (!this.isExactlyOnce || state === undefined || !this.#hooks.isSource(state)) return null
    return this.fencer.checksOf(id, state.taskGeneration)
  }
}
