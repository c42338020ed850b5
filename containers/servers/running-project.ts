// Runs each server of a plan in a process of its own, as Docker would.
import { present } from '../../src/base/assert.ts'
import { KafketteError, TimeoutError } from '../../src/base/errors.ts'
import type { LogLevel } from '../../src/base/log-options.ts'
import type { TopicDescription } from '../../src/client/index.ts'
import { NodeNetwork } from '../../src/real/node-network.ts'
import { systemMonotonicMs } from '../../src/real/system-timers.ts'
import { poll, within } from '../../src/real/until.ts'
import type { Broker, Cluster, StartClusterOptions } from '../../fixture/index.ts'
import { restServersOf } from './cluster-services.ts'
import type { SuperUser } from '../model/program.ts'
import { startInOrder, type StartOptions } from '../init/start-order.ts'
import type { KafkaCluster } from './kafka-clusters.ts'
import type { ProjectPlan } from './plan.ts'
import { PortForwarder } from '../network/port-forwarder.ts'
import {
  createImageTopics,
  setSuperUsers,
  startError,
  startNodes,
  type ClusterContext,
} from './project-cluster.ts'
import { newPassword, RestProcess } from './rest-process.ts'
import type { Server } from './servers.ts'

const METADATA_TIMEOUT_MS = 5000

export interface ProjectRunOptions
  extends Pick<StartClusterOptions, 'trace'>, Pick<StartOptions, 'programs'> {
  readonly logLevel: LogLevel
  /** Limits the start of each server, and each init service. */
  readonly timeoutMs: number
  readonly signal: AbortSignal
  /** Receives the servers' output, and a line when a server exits. */
  readonly log: (service: string, line: string) => void
  /** Called when a client sends data to a published port. */
  readonly onClient?: () => void
  /** Default `none`. */
  readonly recording?: ClusterContext['recording']
  /** Publishes no port, so that it can run beside the same project. Default false. */
  readonly isPrivate?: boolean
  /** For the fixture's own clients. The nodes of one cluster need the same. Default: a new one. */
  readonly password?: string
}

export interface ServerHandle {
  stop(): Promise<void>
  kill(): Promise<void>
  pause(): Promise<void> | void
  resume(): Promise<void>
}

export class RunningProject {
  /** After `start`, the services whose scripts did not finish. */
  unfinished: readonly string[] = []
  readonly plan: ProjectPlan
  readonly #options: ProjectRunOptions
  readonly #password: string
  readonly #forwarder: PortForwarder
  readonly #starts = new Map<KafkaCluster, Promise<Cluster>>()
  readonly #clusters = new Map<KafkaCluster, Cluster>()
  readonly #topics = new Map<KafkaCluster, readonly string[]>()
  readonly #createdTopics = new Map<Server, readonly TopicDescription[]>()
  /** The brokers and controllers that have become ready. */
  readonly #nodes = new Map<Server, Broker>()
  /** The latest process of each Connect worker and registry. */
  readonly #processes = new Map<Server, RestProcess>()
  readonly #failure = Promise.withResolvers<Error>()
  /** Aborts the start, and prevents new processes. */
  readonly #ending = new AbortController()
  #stopped: Promise<void> | null = null

  constructor(plan: ProjectPlan, options: ProjectRunOptions) {
    this.plan = plan
    this.#options = options
    this.#forwarder = new PortForwarder(options.onClient)
    this.#password = options.password ?? newPassword()
  }

  /** Resolves when no broker is left, or no server in a project without brokers. */
  get failure(): Promise<Error> {
    return this.#failure.promise
  }

  pidOf(server: Server): number | undefined {
    return (this.#nodes.get(server) ?? this.#processes.get(server))?.pid
  }

  clusterOf(cluster: KafkaCluster): Cluster {
    return present(this.#clusters.get(cluster), 'a cluster that has started')
  }

  isRunning(server: Server): boolean {
    return this.#nodes.get(server)?.isRunning ?? this.#processes.get(server)?.isReady ?? false
  }

  /** Undefined until the server has been started once. */
  handleOf(server: Server): ServerHandle | undefined {
    return this.#nodes.get(server) ?? this.#processes.get(server)
  }

  /** Starts a server that is not running, with its data. */
  async restart(server: Server): Promise<void> {
    await (this.#nodes.get(server)?.start() ?? this.#start(server))
  }

  /** Null until the node's cluster has started. */
  superUserOf(node: Server): SuperUser | null {
    const k = this.#runningClusterOf(node)
    return k === undefined ? null : superUserOf(k)
  }

  setSuperUsers(node: Server, names: readonly string[]): Promise<void> {
    return setSuperUsers(present(this.#runningClusterOf(node), 'a running cluster'), names)
  }

  /** Resolves when every running broker has the latest metadata. */
  awaitMetadata(): Promise<unknown> {
    return Promise.all([...this.#clusters.values()].map(awaitTopics))
  }

  /** The topics that existed when the project became ready, except those of the servers. */
  topicsOf(cluster: KafkaCluster): readonly string[] {
    return this.#topics.get(cluster) ?? []
  }

  /** The topics that the images have created in a broker's cluster. A restart creates none. */
  takeCreatedTopics(broker: Server): readonly TopicDescription[] {
    const topics = this.#createdTopics.get(broker) ?? []
    this.#createdTopics.delete(broker)
    return topics
  }

  /** Resolves when every server is ready and the topics exist. Leaves nothing running if it fails. */
  async start(): Promise<void> {
    const signal = AbortSignal.any([this.#options.signal, this.#ending.signal])
    try {
      const forwards = this.#options.isPrivate === true ? [] : this.plan.network.forwards
      for (const forward of forwards) await this.#forwarder.listen(forward)
      signal.throwIfAborted()
      await within({ timeoutMs: Infinity, signal }, this.#startAll())
    } catch (error) {
      this.#stopped = this.#stopAll(false)
      await this.#stopped
      throw error
    }

    this.#forwarder.open()
  }

  /** The clusters that have started, and have brokers to explain a failure. */
  get brokerClusters(): Cluster[] {
    return this.plan.clusters
      .flatMap((cluster) => this.#clusters.get(cluster) ?? [])
      .filter(({ brokers }) => brokers.length > 0)
  }

  endDiagnoses(): void {
    for (const k of this.#clusters.values()) k.endDiagnosis()
  }

  stop(): Promise<void> {
    return (this.#stopped ??= this.#stopAll(true))
  }

  async #startAll(): Promise<void> {
    const { servers, clusters } = this.plan
    for (const server of servers) if (server.kind !== 'broker') this.#processOf(server)

    this.unfinished = await startInOrder(this.plan, {
      ...this.#options,
      signal: this.#ending.signal,
      start: (server) => this.#start(server),
      superUser: async (cluster) => superUserOf(await this.#startCluster(cluster)),
      setSuperUsers: async (cluster, names) =>
        setSuperUsers(await this.#startCluster(cluster), names),
      awaitMetadata: () => this.awaitMetadata(),
    })
    await Promise.all(clusters.map((cluster) => this.#finishStart(cluster)))
  }

  /** A broker or controller starts with its whole cluster. Safe to call twice. */
  async #start(server: Server): Promise<void> {
    const cluster = this.plan.clusters.find(({ nodes }) => nodes.includes(server))
    if (cluster !== undefined) await this.#startCluster(cluster)
    else await this.#withTimeout([server], () => this.#launch(server, this.#ending.signal))
  }

  #runningClusterOf(node: Server): Cluster | undefined {
    return [...this.#clusters].find(([{ nodes }]) => nodes.includes(node))?.[1]
  }

  #startCluster(cluster: KafkaCluster): Promise<Cluster> {
    const start =
      this.#starts.get(cluster) ?? this.#withTimeout(cluster.nodes, () => this.#runCluster(cluster))
    this.#starts.set(cluster, start)
    return start
  }

  async #runCluster(cluster: KafkaCluster): Promise<Cluster> {
    const { signal } = this.#ending
    const log = (service: string, line: string): void => {
      if (!signal.aborted) this.#options.log(service, line)
    }
    signal.throwIfAborted()

    const k = await startNodes({
      ...this.#options,
      recording: this.#options.recording ?? 'none',
      plan: this.plan,
      cluster,
      password: this.#password,
      signal,
      log,
      launch: (server, abort) => this.#launch(server, abort),
      onReady: (server, node) => this.#nodes.set(server, node),
      onDied: (server, reason) => this.#onDied(server, reason),
    })
    this.#clusters.set(cluster, k)

    const created = await within(
      { timeoutMs: Infinity, signal },
      createImageTopics(k, cluster, log),
    )
    for (const broker of cluster.brokers) this.#createdTopics.set(broker, created ?? [])
    return k
  }

  /** Hands the running servers to the cluster, and starts the period of diagnoses and traces. */
  async #finishStart(cluster: KafkaCluster): Promise<void> {
    const k = this.clusterOf(cluster)
    const { connect, registry, history, upgrade, trace } = k.components
    const [topics] = await Promise.all([awaitTopics(k), connect?.start(), registry?.start()])

    this.#topics.set(cluster, withoutServerTopics(topics, this.plan))

    const [worker] = restServersOf(this.plan, cluster, 'connect')
    if (worker !== undefined) upgrade?.ignoreWorkers(worker.properties['group.id'])
    history.readyMs = systemMonotonicMs()

    for (const { properties } of this.plan.servers) trace?.hide(properties)
    for (const { environment } of [...this.plan.project.services, ...this.plan.servers])
      trace?.hide(environment)
    for (const { password } of cluster.users) trace?.hide({ password })
    trace?.restart()
  }

  #processOf(server: Server): RestProcess {
    const { signal } = this.#ending
    const { logLevel, log } = this.#options
    signal.throwIfAborted()

    const last = this.#processes.get(server)
    if (last?.hasEnded === false) return last

    const running = new RestProcess(server, {
      network: this.plan.network,
      password: this.#password,
      logLevel,
      onLine: (line) => {
        if (!signal.aborted || server.kind === 'connect') log(server.service.name, line)
      },
      onDied: (reason) => this.#onDied(server, reason),
    })
    this.#processes.set(server, running)
    return running
  }

  async #launch(server: Server, signal: AbortSignal): Promise<RestProcess> {
    const running = this.#processOf(server)
    try {
      await within({ timeoutMs: Infinity, signal }, running.start())
      return running
    } catch (error) {
      await running.kill()
      const isSkippable = this.plan.network.routesFile === undefined
      throw signal.aborted ? error : startError(server, error, isSkippable)
    }
  }

  async #withTimeout<T>(servers: readonly Server[], start: () => Promise<T>): Promise<T> {
    const { timeoutMs } = this.#options
    const timer = setTimeout(() => {
      const names = servers
        .filter((each) => !this.#nodes.has(each))
        .map(({ service }) => service.name)
      const text =
        `${names.join(', ') || 'The topics'} did not become ready in ${timeoutMs} ms. ` +
        'Use --log-level info to see why, or raise --timeout'
      this.#ending.abort(new TimeoutError(text))
    }, timeoutMs)

    return start().finally(() => clearTimeout(timer))
  }

  #onDied(server: Server, reason: string): void {
    if (this.#ending.signal.aborted) return

    const { log, logLevel } = this.#options
    const isLogged = server.kind === 'broker' && logLevel !== 'silent'
    if (!isLogged) log(server.service.name, `error: the process has ended (${reason})`)

    const brokers = this.plan.clusters.flatMap((cluster) => cluster.brokers)
    const essential = brokers.length > 0 ? brokers : this.plan.servers
    const hasEnded = (each: Server): boolean =>
      this.#nodes.get(each)?.isRunning === false || this.#processes.get(each)?.hasEnded === true
    if (!essential.includes(server) || !essential.every(hasEnded)) return

    const what = brokers.length > 0 ? 'broker' : 'server'
    this.#failure.resolve(new KafketteError('ALL_DIED', `every ${what} has exited`))
  }

  /** Connect goes first, so that it can flush. A cluster stops the workers that it knows. */
  async #stopAll(isGraceful: boolean): Promise<void> {
    this.#ending.abort(new KafketteError('STOPPED', 'The project has been stopped'))
    this.#forwarder.close()
    await Promise.allSettled(this.#starts.values())

    const clusters = [...this.#clusters.values()]
    const workers = clusters.flatMap(({ components }) => components.connect?.workers ?? [])
    const known = new Set(workers.filter(({ isRunning }) => isRunning).map(({ pid }) => pid))
    const others = [...this.#processes].filter(
      ([{ kind }, { pid }]) => kind === 'connect' && !known.has(pid),
    )
    try {
      await Promise.all(others.map(([, running]) => (isGraceful ? running.stop() : running.kill())))
      await Promise.all(clusters.map((k) => k.stop()))
    } finally {
      await Promise.all([...this.#processes.values()].map((running) => running.kill()))
    }
  }
}

function superUserOf({ ownConnection }: Cluster): SuperUser {
  return { properties: ownConnection, network: new NodeNetwork() }
}

/** Returns the names of the topics, once every broker has the metadata that any node has now. */
async function awaitTopics({ brokers, components }: Cluster): Promise<readonly string[]> {
  const statuses = await Promise.all(components.fleet.nodes.map((node) => node.status()))
  const [newest] = statuses
    .flatMap((status) => status?.metadata ?? [])
    .sort((a, b) => b.offset - a.offset)
  if (newest === undefined) return []

  for (const broker of brokers) {
    await poll({ timeoutMs: METADATA_TIMEOUT_MS }, async () => {
      const status = await broker.status()
      return status === null || status.metadata.offset >= newest.offset ? true : null
    })
  }
  return newest.topics.map(({ name }) => name)
}

function withoutServerTopics(
  topics: readonly string[],
  { servers }: ProjectPlan,
): readonly string[] {
  const settings = servers.flatMap(({ properties }) => Object.entries(properties))
  const own = new Set(
    settings
      .filter(([name]) => /(storage|kafkastore)\.topic$/.test(name))
      .map(([, topic]) => topic),
  )

  return topics.filter((name) => !/^(__|_schemas$)/.test(name) && !own.has(name))
}
