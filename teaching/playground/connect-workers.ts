import {
  ForwardError,
  RequestError,
  startDistributed,
  type AnyPlugin,
  type ConnectorReport,
  type DistributedWorker,
  type Herder,
  type Properties,
} from '../../connect/index.ts'
import type { WorkerState } from '../../dashboard/model/index.ts'
import {
  connectGroupSettings,
  ConnectWire,
  reportOf,
  runningTasks,
} from '../../scenarios/simulator/index.ts'
import { messageOf } from '../../src/base/errors.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import type { ActivityStage } from './activity.ts'

const GROUP = { name: 'connect', exactlyOnce: false, delayMs: 0 }
const TICK_MS = 200
const PROPERTIES: Properties = {
  'config.storage.topic': 'connect-configs',
  'offset.storage.topic': 'connect-offsets',
  'status.storage.topic': 'connect-status',
  'offset.storage.partitions': '1',
  'session.timeout.ms': '6000',
  'heartbeat.interval.ms': '1000',
  'rebalance.timeout.ms': '10000',
  'worker.sync.timeout.ms': '5000',
  'offset.flush.interval.ms': '2000',
}

export interface ConnectWorkersOptions {
  /** The connectors that the workers have. */
  readonly plugins: readonly AnyPlugin[]
  /** Overrides the workers' settings. */
  readonly properties?: Properties
}

/**
 * A distributed Connect cluster on the machines `worker-1`, `worker-2` and so on, which client faults
 * can target. Its methods return at once, and the workers follow in simulated time.
 */
export class ConnectWorkers {
  /** Why the workers rejected a connector's config, by connector name. */
  readonly errors = new Map<string, string>()
  readonly #stage: ActivityStage
  readonly #options: ConnectWorkersOptions
  /** Null until a worker has joined the group. */
  readonly #workers = new Map<number, DistributedWorker | null>()
  /** The changes that no leader has made yet. Null deletes the connector. */
  readonly #changes = new Map<string, Properties | null>()

  constructor(stage: ActivityStage, options: ConnectWorkersOptions) {
    this.#stage = stage
    this.#options = options
    stage.observer.workers = () => this.states()
  }

  /** Adds the worker, or starts it again after a kill. */
  start(number: number): void {
    const { backend } = this.#stage
    const name = machineName(number)
    const machine = backend.world.node(name)
    if (this.#workers.has(number) && machine.isUp) return
    machine.mayAwait = true
    backend.startClient({
      name,
      start: (ports) => {
        this.#workers.set(number, null)
        ports.clock.after(0, 'playground.worker', () => void this.#run(number, ports))
      },
      stop: () => undefined,
      pending: () => null,
    })
  }

  kill(number: number): void {
    const machine = this.#stage.backend.world.node(machineName(number))
    if (machine.isUp) machine.crash()
  }

  /** Creates or reconfigures a connector. */
  put(name: string, config: Properties): void {
    this.errors.delete(name)
    this.#changes.set(name, { ...config, name })
  }

  remove(name: string): void {
    this.errors.delete(name)
    this.#changes.set(name, null)
  }

  /** Whether a `put` or `remove` of this connector is still pending. */
  isChanging(name: string): boolean {
    return this.#changes.has(name)
  }

  /** The connector's status according to the first running worker that has one. */
  report(name: string): ConnectorReport | null {
    const reports = this.states().flatMap(({ id, process }) => {
      const herder = process === 'running' ? this.#workers.get(id)?.herder : undefined
      return (herder && reportOf(herder, name)) ?? []
    })
    return reports[0] ?? null
  }

  /** A worker's tasks are those that are running on it, according to its own status store. */
  states(): readonly WorkerState[] {
    return [...this.#workers].map(([id, worker]) => {
      const client = machineName(id)
      const { isUp, isPaused } = this.#stage.backend.world.node(client)
      const process = isUp ? (isPaused ? 'paused' : 'running') : 'killed'
      if (!isUp || worker === null) return { id, client, process, address: null, tasks: [] }
      const address = new URL(worker.url).host
      return { id, client, process, address, tasks: runningTasks(worker.herder, address) }
    })
  }

  /** After a kill, the clock of these ports stops, and so does the loop. */
  async #run(number: number, ports: NodePorts): Promise<void> {
    let worker: DistributedWorker | null = null
    for (;;) {
      // Like a service manager, this retries a start that failed because brokers were down.
      worker ??= await this.#startWorker(number, ports).catch(() => null)
      this.#workers.set(number, worker)
      if (worker !== null) await this.#applyChanges(worker.herder)
      await new Promise<void>((resolve) => ports.clock.after(TICK_MS, 'playground.worker', resolve))
    }
  }

  #startWorker(number: number, ports: NodePorts): Promise<DistributedWorker> {
    const { plugins, properties } = this.#options
    const settings = connectGroupSettings(GROUP, machineName(number), this.#stage.backend.bootstrap)
    const workerProperties = { ...settings, ...PROPERTIES, ...properties }
    const wire = new ConnectWire(ports)
    return startDistributed({ workerProperties, ports, rest: wire, client: wire, plugins })
  }

  async #applyChanges(herder: Herder): Promise<void> {
    for (const [name, config] of [...this.#changes]) {
      try {
        if (config === null) await herder.remove(name)
        else await herder.put(name, config, { replaces: true, target: null })
      } catch (error) {
        if (!isRejection(error)) continue
        if (config !== null) this.errors.set(name, messageOf(error))
      }
      if (this.#changes.get(name) === config) this.#changes.delete(name)
    }
  }
}

function machineName(worker: number): string {
  return `worker-${worker}`
}

/** Any other error means that this worker is not the leader, or that a retry may succeed. */
function isRejection(error: unknown): boolean {
  if (error instanceof ForwardError) return false
  return error instanceof RequestError && (error.status === 400 || error.status === 404)
}
