import { hasErrorCode, messageOf, TimeoutError } from '../../../src/base/errors.ts'
import { poll, within } from '../../../src/real/until.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { Address } from '../../../src/ports/network.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import type { Random } from '../../../src/ports/random.ts'
import { SimRandom } from '../../../src/sim/sim-random.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import {
  applyFault,
  clientAdmin,
  faultName,
  FAULTS,
  isApplied,
  resolveFault,
  toPromise,
  type FaultCluster,
} from '../../../failures/faults/index.ts'
import { createClient, type Admin, type Client } from '../../../src/client/index.ts'
import { rackOf } from '../../simulator/plan/cluster-nodes.ts'
import type { Fault } from '../../simulator/plan/fault.ts'
import type { Plan, TopicPlan } from '../../simulator/plan/plan.ts'
import { problemOf, type Problem } from '../../simulator/run/problem.ts'
import type { FiredFault } from '../../simulator/run/run-result.ts'
import type { Backend } from '../../simulator/run/backend.ts'
import { ClientHost } from './client-host.ts'
import { ClusterWatch, type ClusterSnapshot } from './cluster-watch.ts'
import { LinkProxy } from './link-proxy.ts'
import { LinkTable, type Undo } from './link-table.ts'
import { NodeSupervisor } from './node-supervisor.ts'
import { capabilitiesOf, type FaultSupport } from './process-capabilities.ts'
import { processFaultCluster } from './process-fault-cluster.ts'
import { hostOf } from './node-layout.ts'
import type { ProcessNode } from './process-node.ts'

/** How long a fault waits for fresh metadata before it uses the last poll. */
const FRESH_SNAPSHOT_MS = 300
const PREPARE_LIMIT_MS = 30_000
const INTERRUPTED = 130
const TERMINATED = 143
const ADMIN_PROPERTIES = {
  'request.timeout.ms': '2000',
  'default.api.timeout.ms': '20000',
  'reconnect.backoff.max.ms': '400',
}

export interface ProcessBackendOptions {
  readonly mode: 'real' | 'kafka'
  readonly plan: Plan
  readonly nodes: readonly ProcessNode[]
  /** With `clients-only` the cluster is external: there are no proxies and no node faults. */
  readonly faultSupport: FaultSupport
  /** Deletes the cluster's files. */
  readonly release?: () => void
}

/**
 * A cluster of Kafkette or Apache Kafka processes. Every connection goes through a proxy in this
 * process, so links can be partitioned, held and delayed without root. Nodes are killed and paused
 * with signals.
 */
export class ProcessBackend implements Backend {
  readonly mode: 'real' | 'kafka'
  readonly bootstrap: readonly Address[]
  readonly fired: FiredFault[] = []
  readonly nodes: readonly ProcessNode[]
  readonly #client: Client
  readonly #admin: Admin
  readonly #faults: FaultCluster
  readonly #plan: Plan
  readonly #faultSupport: FaultSupport
  readonly #release: () => void
  readonly #random: Random
  readonly #beganMs = performance.now()
  readonly #table = new LinkTable()
  readonly #proxies: readonly LinkProxy[]
  readonly #watch: ClusterWatch
  readonly #clients = new Map<string, ClientHost>()
  readonly #listeners: ((event: NodeEvent) => void)[] = []
  readonly #undos = new Set<Undo>()
  readonly #timers = new Set<NodeJS.Timeout>()
  readonly #supervisor = new NodeSupervisor((node, error) => {
    this.#failure ??= `${node.name} failed to restart: ${messageOf(error)}`
  })
  readonly #stopListening: () => void
  #injecting = 0
  #isPrepared = false
  #healedMs = Infinity
  #failure: string | null = null
  #startClient: (name: string) => void = () => undefined
  #closed: Promise<void> | null = null

  constructor(options: ProcessBackendOptions) {
    this.mode = options.mode
    this.nodes = options.nodes
    this.#plan = options.plan
    this.#faultSupport = options.faultSupport
    this.#release = options.release ?? (() => undefined)
    this.#random = SimRandom.ofSeed(options.plan.seed).fork('backend')
    this.bootstrap = this.nodes.map(({ addresses: { host, client } }) => ({
      host,
      port: client.proxyPort,
    }))
    this.#proxies =
      this.#faultSupport === 'clients-only'
        ? []
        : this.nodes.flatMap((node) => proxiesOf(node, this.#table))
    this.#watch = new ClusterWatch(this.nodes, (event) => this.publish(event))
    this.#client = createClient({
      bootstrapServers: this.bootstrap.map(({ host, port }) => `${host}:${port}`).join(','),
      clientId: 'administrator',
      ports: realPorts(),
      properties: ADMIN_PROPERTIES,
    })
    this.#admin = this.#client.admin()
    this.#faults = this.#createFaultCluster()
    this.#stopListening = onExit(() => {
      for (const node of this.nodes) node.abandon()
      this.#release()
    })
  }

  /** Starts all nodes. If one fails, cleans up and rejects with its error. */
  async start(): Promise<this> {
    try {
      for (const proxy of this.#proxies) await proxy.listen()
      await Promise.all(this.nodes.map((node) => node.start()))
      this.#watch.start()
      return this
    } catch (error) {
      await this.close()
      throw error
    }
  }

  /** Creates the topics and waits until every partition has a leader and a full ISR. */
  async prepare(topics: readonly TopicPlan[]): Promise<void> {
    await this.#admin.createTopics(topics).catch((error: unknown) => {
      // A retry may find the topic that its first attempt created.
      if (!hasErrorCode(error, 'TOPIC_ALREADY_EXISTS')) throw error
    })
    this.#isPrepared = true
    const isInMetadata = ({ name, partitions }: TopicPlan): boolean =>
      Array.from({ length: partitions }, (_, index) => `${name}-${index}`).every((key) =>
        this.#watch.snapshot.partitions.has(key),
      )
    let reason: string | null = null
    const isOver = await poll(
      { timeoutMs: PREPARE_LIMIT_MS, everyMs: FRESH_SNAPSHOT_MS / 10 },
      () => {
        const missing = topics.find((topic) => !isInMetadata(topic))
        reason =
          missing === undefined
            ? unhealthyReason(this.#watch.snapshot, this.nodes)
            : `topic ${missing.name} is not in the metadata`
        return reason === null || this.#failure !== null
      },
    )
    if (isOver === null)
      throw new TimeoutError(
        `The cluster was not ready after ${PREPARE_LIMIT_MS} ms: ${String(reason)}`,
      )
  }

  /** Whether a network partition blocks this direction between two node names or client IDs. */
  isCut(from: string, to: string): boolean {
    return this.#table.isCut(from, to, 'client') || this.#table.isCut(from, to, 'controller')
  }

  nowMs(): number {
    return performance.now() - this.#beganMs
  }

  clientPorts(name: string): NodePorts {
    let client = this.#clients.get(name)
    if (client === undefined) {
      const random = this.#random.fork(`client ${name}`)
      client = new ClientHost(name, random, (event) => this.publish(event))
      this.#clients.set(name, client)
    }
    return client.start()
  }

  /** Calls `listener` when a crashed client restarts, so that its actor can be started again. */
  onClientStart(listener: (name: string) => void): void {
    this.#startClient = listener
  }

  onEvent(listener: (event: NodeEvent) => void): void {
    this.#listeners.push(listener)
  }

  publish(event: NodeEvent): void {
    for (const listener of this.#listeners) listener(event)
  }

  /** Records that a node exited without being stopped. */
  nodeDied(name: string, reason: string): void {
    this.#failure ??= `${name} exited unexpectedly: ${reason}`
  }

  /**
   * Handles a node's expected shutdown after a disk failure. It stays down until the heal phase.
   */
  onDiskFailure(node: ProcessNode): void {
    if (this.isHealed) this.#supervisor.start(node)
  }

  get isHealed(): boolean {
    return this.#healedMs !== Infinity
  }

  /** Describes the first node crash, failed restart or failed fault injection, if any. */
  get failure(): string | null {
    return this.#failure
  }

  get snapshot(): ClusterSnapshot {
    return this.#watch.snapshot
  }

  inject(fault: Fault): void {
    this.#track(fault, this.#apply(fault))
  }

  heal(): void {
    for (const timer of this.#timers) clearTimeout(timer)
    this.#timers.clear()
    for (const undo of [...this.#undos]) this.#undo(undo)
    this.#table.clear()
    for (const node of this.nodes) {
      node.resume()
      this.#supervisor.start(node)
    }
    for (const client of this.#clients.values()) {
      void client.resume()
      if (!client.isUp) this.#startClient(client.name)
    }
    this.#healedMs = performance.now()
  }

  pending(): Problem | null {
    const { snapshot } = this.#watch
    return (
      problemOf(
        'cluster-recovers',
        this.#injecting > 0 ? 'a fault is being injected' : this.#notUp(),
      ) ?? problemOf('partitions-recover', unhealthyReason(snapshot, this.nodes))
    )
  }

  #notUp(): string | null {
    const { starting } = this.#supervisor
    if (starting !== null) return `${starting} is starting`
    const down = this.nodes.find(({ isUp }) => !isUp)
    if (down !== undefined) return `${down.name} is down`
    const isOld = this.isHealed && this.#watch.snapshot.polledAtMs <= this.#healedMs
    return isOld ? 'the cluster has not been polled since the faults were removed' : null
  }

  close(): Promise<void> {
    this.#closed ??= this.#closeAll()
    return this.#closed
  }

  async #closeAll(): Promise<void> {
    for (const timer of this.#timers) clearTimeout(timer)
    this.#watch.close()
    for (const client of this.#clients.values()) client.crash()
    if (this.#faultSupport === 'clients-only' && this.#isPrepared) {
      await this.#admin
        .deleteTopics(this.#plan.topics.map(({ name }) => name))
        .catch(() => undefined)
    }
    await this.#client.close()
    await this.#supervisor.close(this.nodes)
    await Promise.all(this.#proxies.map((proxy) => proxy.close()))
    this.#release()
    this.#stopListening()
  }

  #track({ kind, target }: Fault, work: Promise<void>): void {
    this.#injecting += 1
    work
      .catch((error: unknown) => {
        this.#failure ??= `could not inject ${faultName(kind)} on ${target}: ${messageOf(error)}`
      })
      .finally(() => {
        this.#injecting -= 1
      })
  }

  async #apply(fault: Fault): Promise<void> {
    const { targets: scope, needs } = FAULTS[fault.kind]
    const matches = await toPromise(resolveFault(this.#faults, fault))
    if (matches.length === 0) this.#recordFired(fault, fault.target, true)

    for (const targets of matches) {
      const subject = scope === 'topic' || scope === 'cluster' ? 'cluster' : targets.join()
      const fired = this.#recordFired(fault, subject, false)
      const applying = toPromise(applyFault(this.#faults, fault, targets))

      // Another fault can make the cluster reject an admin request.
      const outcome = await (needs.includes('admin') ? applying.catch(() => null) : applying)
      if (outcome === null || !isApplied(outcome)) this.#markIdle(fired)
      else if (outcome.undo !== undefined) {
        const { undo } = outcome
        this.#undoLater(fault, () => this.#track(fault, toPromise(undo())))
      }
    }
  }

  #recordFired(row: Fault, node: string, isIdle: boolean): FiredFault {
    const fired = { row, node, atMs: this.nowMs(), isIdle }
    this.fired.push(fired)
    return fired
  }

  /** A fault is recorded when its injection starts, which is before its outcome is known. */
  #markIdle(fired: FiredFault): void {
    this.fired[this.fired.indexOf(fired)] = { ...fired, isIdle: true }
  }

  #undoLater(fault: Fault, undo: Undo): void {
    // The injection finished only after the heal phase began.
    if (this.isHealed) return undo()
    this.#undos.add(undo)
    if (fault.untilMs === undefined) return
    const end = (): void => {
      this.#undo(undo)
      const fields = { fault: fault.kind, target: fault.target }
      this.publish({ atMs: performance.now(), node: 'cluster', kind: 'fault.undone', fields })
    }
    this.#timers.add(setTimeout(end, Math.max(0, fault.untilMs - fault.atMs)))
  }

  #undo(undo: Undo): void {
    if (this.#undos.delete(undo)) undo()
  }

  #createFaultCluster(): FaultCluster {
    const { nodes } = this
    const { cluster } = this.#plan

    return processFaultCluster({
      capabilities: capabilitiesOf(this.#faultSupport),
      nodes,
      racks: new Map(nodes.map(({ id, name }) => [name, rackOf(id, cluster)['broker.rack']])),
      clients: this.#clients,
      table: this.#table,
      proxies: this.#proxies,
      random: this.#random,
      supervisor: this.#supervisor,
      admin: clientAdmin(this.#admin),
      // An unresponsive cluster must not delay a fault.
      poll: async () =>
        (await within({ timeoutMs: FRESH_SNAPSHOT_MS }, this.#watch.poll())) ?? this.snapshot,
      isHealthy: (snapshot) => (this.#notUp() ?? unhealthyReason(snapshot, nodes)) === null,
      after: (delayMs, fn) => {
        setTimeout(() => this.#closed === null && fn(), delayMs).unref()
      },
      emit: (event) => this.publish({ ...event, atMs: performance.now() }),
      startClient: (name) => this.#startClient(name),
    })
  }
}

function proxiesOf(node: ProcessNode, table: LinkTable): readonly LinkProxy[] {
  const { host, client, controller } = node.addresses
  const common = { table, node: node.name, host, hostOf }
  const proxies = [new LinkProxy({ ...common, ...client, role: 'client' })]
  if (controller !== null)
    proxies.push(new LinkProxy({ ...common, ...controller, role: 'controller' }))
  return proxies
}

/** Returns why the cluster is not yet healthy and fully replicated, or null if it is. */
function unhealthyReason(snapshot: ClusterSnapshot, nodes: readonly ProcessNode[]): string | null {
  const knowsControllers = nodes.some(({ addresses }) => addresses.controller !== null)
  if (knowsControllers && snapshot.controller === -1) return 'there is no active controller'
  const unresponsive = nodes.find(({ id }) => !snapshot.responding.includes(id))
  if (unresponsive !== undefined) return `${unresponsive.name} is not responding`
  const fenced = nodes.find(({ id }) => !snapshot.unfenced.includes(id))
  if (fenced !== undefined) return `${fenced.name} is fenced`
  for (const [key, { leader, isr, replicas }] of snapshot.partitions) {
    if (leader === -1) return `${key} has no leader`
    if (isr.length < replicas.length) {
      const missing = replicas.filter((id) => !isr.includes(id))
      return `${key} is waiting for ${missing.map((id) => `n${id}`).join(', ')} to rejoin the ISR`
    }
  }
  return null
}

/**
 * Runs `clear` on `process.exit`, SIGINT or SIGTERM, because paused child processes would otherwise
 * outlive this one. Returns a function that removes the handlers.
 */
function onExit(clear: () => void): () => void {
  const interrupt = (): void => process.exit(INTERRUPTED)
  const terminate = (): void => process.exit(TERMINATED)
  process.on('exit', clear)
  process.on('SIGINT', interrupt)
  process.on('SIGTERM', terminate)
  return () => {
    process.off('exit', clear)
    process.off('SIGINT', interrupt)
    process.off('SIGTERM', terminate)
  }
}
