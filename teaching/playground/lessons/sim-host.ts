import { readNodeStatus } from '../../../broker/index.ts'
import {
  HARNESS,
  LESSON_PROPERTIES,
  type LessonClusterState,
  type HostProcess,
  type LessonConnect,
  type LessonEvent,
  type LessonFault,
  type LessonHost,
  type NodeAction,
} from '../../lessons/api/host.ts'
import { LessonCounter } from '../../lessons/api/lesson-counter.ts'
import { apiOf } from '../../lessons/api/produce-connections.ts'
import type { LessonCluster } from '../../lessons/index.ts'
import { ClusterObserver } from '../../../dashboard/frames/cluster-observer.ts'
import type { FaultState, Frame, WorkerState } from '../../../dashboard/model/index.ts'
import type { MessageEndpoint } from '../../../failures/history/traffic.ts'
import {
  bootstrapServers,
  nodeIdIn,
  processOf,
  type Holds,
} from '../../../scenarios/simulator/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import { Admin } from '../../../src/client/index.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { EventKind, NodeEvent } from '../../../src/ports/events.ts'
import type { Network } from '../../../src/ports/network.ts'
import type { ApiName } from '../../../src/wire/request.ts'
import type { ActivityStage } from '../activity.ts'
import { ConnectWorkers } from '../connect-workers.ts'
import { startStage, type StageShape } from '../stage.ts'

const POLL_MS = 50
const KEPT_EVENTS = 200

interface SimFault extends LessonFault {
  hits: number
}

/**
 * Runs a lesson on a new simulated cluster. The lesson's promises settle only after events of the
 * harness and of its own processes, so everything that waits for a node polls on the harness's clock.
 */
export class SimLessonHost implements LessonHost {
  readonly stage: ActivityStage
  readonly clock: Clock
  readonly stepMs = 1000
  amendFrame: (frame: Frame) => Frame = (frame) => frame
  readonly counter: LessonCounter
  readonly #holds: Holds
  readonly #connect: LessonConnect | null
  readonly #events = new Map<string, LessonEvent[]>()
  readonly #faults = new Map<SimFault, FaultState>()
  /** The `loseResponse` faults that have not fired yet. */
  readonly #losses = new Map<SimFault, { readonly process: string; readonly api: ApiName }>()
  readonly #workerCount: number
  #faultCount = 0
  #started: Promise<void> | null = null

  constructor(
    seed: number,
    { controllers = 1, connectWorkers = 0 }: LessonCluster = {},
    shape: StageShape = {},
  ) {
    this.stage = startStage(seed, { controllers, properties: LESSON_PROPERTIES, ...shape })
    const { world } = this.stage.backend
    const harness = world.node(HARNESS)
    harness.mayAwait = true
    this.clock = harness.ports.clock
    this.#workerCount = connectWorkers
    this.#holds = this.stage.backend.holds
    this.#connect = connectWorkers === 0 ? null : this.#startConnect(connectWorkers)
    this.counter = this.#startCounter()
    this.stage.observer.amend = (frame) => this.#amend(frame)
    world.onEvent((event) => this.#keepEvent(event))
  }

  get connect(): LessonConnect {
    if (this.#connect !== null) return this.#connect
    throw new ConfigError('To use Connect, a lesson needs cluster: { connectWorkers: 2 }')
  }

  startProcess(name: string): HostProcess {
    const { backend } = this.stage
    const machine = backend.world.node(name)
    const configs = { 'bootstrap.servers': bootstrapServers(backend.bootstrap), 'client.id': name }
    // The harness has to stay up, because it has the lesson's clock.
    if (name === HARNESS) return { ports: machine.ports, configs, end: () => undefined }
    machine.mayAwait = true
    backend.startClient({
      name,
      start: () => undefined,
      stop: () => undefined,
      pending: () => null,
    })
    const { ports } = machine
    return {
      ports: { ...ports, network: this.#watchRequests(name, ports.network) },
      configs,
      end: (how) => {
        machine.crash()
        if (how === 'killed') this.#noteFault(`${name} was killed`)
      },
    }
  }

  /** The first call waits for the cluster to start. */
  async state(): Promise<LessonClusterState> {
    await (this.#started ??= this.#start())
    const { cluster } = this.stage.backend
    const nodes = cluster.nodes.map(({ name, nodeId: id, isBroker }) => {
      const view = cluster.view(name)
      const status = view === null ? null : readNodeStatus(view)
      return { id, isBroker, address: null, process: processOf(cluster, name), status }
    })
    // Unlike the stage's observer, a new one does not depend on when the page has read frames.
    const sample = { atMs: 0, wallMs: null, nodes, workers: [], faults: [] }
    const frame = new ClusterObserver().buildFrame(sample)
    return {
      partitions: frame.partitions,
      nodes: frame.nodes.map((node, index) => ({
        ...node,
        isBroker: nodes[index]?.isBroker === true,
      })),
    }
  }

  events<Kind extends EventKind>(kind: Kind): readonly LessonEvent<Kind>[] {
    return [...(this.#events.get(kind) ?? [])] as LessonEvent<Kind>[]
  }

  note(text: string): void {
    this.stage.observer.feed.note(this.stage.backend.nowMs(), 'lesson', ['notice', text])
  }

  async controlNode(id: number, action: NodeAction): Promise<void> {
    const { cluster } = this.stage.backend
    const machine = cluster.machineOf(id)
    const { name, isUp, isPaused } = machine
    const subject = `${cluster.planned(name).isBroker ? 'Broker' : 'Controller'} ${id}`
    if (isPaused && (action === 'resume' || action === 'stop')) {
      machine.resume()
      this.note(`${subject} was resumed`)
    }
    if (action === 'kill' && cluster.crash(name)) this.#noteFault(`${subject} was killed`)
    if (action === 'pause' && isUp && !isPaused) {
      machine.pause()
      this.#noteFault(`${subject} was paused`)
    }
    if (action === 'stop') {
      if (cluster.shutdown(name, () => undefined)) this.note(`${subject} is shutting down`)
      await this.#until(() => !machine.isUp)
    }
    if (action === 'start' && cluster.restart(name)) {
      this.note(`${subject} is starting`)
      await this.#until(() => cluster.isReady(name))
    }
  }

  cut(node: number, peers: readonly MessageEndpoint[], label: string): LessonFault {
    const own = this.#machineName(node)
    const undos = peers
      .map((peer) => this.#machineName(peer))
      .flatMap((peer) => [this.#holds.cut(own, peer), this.#holds.cut(peer, own)])
    return this.#addFault(label, () => undos.forEach((undo) => undo()))
  }

  stallFollowers(leader: number, followers: readonly number[], label: string): LessonFault {
    const { network } = this.stage.backend.world
    const cut = this.cut(leader, followers, label)
    let isRemoved = false
    const remove = (): void => {
      if (isRemoved) return
      isRemoved = true
      // The blocked Fetch responses would otherwise arrive, even if the leader has crashed.
      for (const id of followers) network.reset(this.#machineName(leader), this.#machineName(id))
      cut.remove()
    }
    return { hits: followers.length, remove }
  }

  loseResponse(process: string, api: ApiName, label: string): LessonFault {
    const fault: SimFault = this.#addFault(label, () => this.#losses.delete(fault))
    this.#losses.set(fault, { process, api })
    return fault
  }

  async compact(): Promise<void> {
    const { cluster } = this.stage.backend
    const pending = new Set(cluster.nodes.map(({ name }) => name))
    for (const name of pending) {
      cluster.machine(name).ports.clock.after(0, 'lesson.compact', () => {
        cluster.compact(name, () => pending.delete(name))
      })
    }
    await this.#until(() => [...pending].every((name) => processOf(cluster, name) !== 'running'))
  }

  async #start(): Promise<void> {
    const { cluster } = this.stage.backend
    await this.#until(() => cluster.nodes.every(({ name }) => cluster.isReady(name)))
    // Creates the offsets topic, which needs all three brokers, before the lesson can kill one.
    const { configs, ports } = this.startProcess(HARNESS)
    const admin = new Admin(configs, ports)
    await admin.groups.offsets(HARNESS)
    await admin.close()
    await this.#until(() => (this.#connect?.runningWorkers().length ?? 0) === this.#workerCount)
  }

  #startCounter(): LessonCounter {
    const { world, cluster } = this.stage.backend
    const counter = new LessonCounter({
      nowMs: () => world.scheduler.nowMs,
      views: () => cluster.nodes.flatMap(({ name }) => cluster.view(name) ?? []),
    })

    world.onEvent((event) => counter.logs.onEvent(event))
    world.afterStep((node) => {
      const view = node === null ? null : cluster.view(node)
      counter.update(view === null ? [] : [view])
    })
    return counter
  }

  #startConnect(count: number): LessonConnect {
    const workers = new ConnectWorkers(this.stage, { plugins: [] })
    const numbers = Array.from({ length: count }, (_, index) => index + 1)
    for (const number of numbers) workers.start(number)
    const running = (): readonly WorkerState[] =>
      workers.states().filter(({ process, address }) => process === 'running' && address !== null)
    const check = (number: number): void => {
      if (numbers.includes(number)) return
      throw new ConfigError(`There is no worker ${number}; the workers are ${numbers.join(', ')}`)
    }
    return {
      runningWorkers: () => running().map(({ id }) => id),
      putConnector: async (name, config) => {
        await (this.#started ??= this.#start())
        workers.put(name, config)
        await this.#until(() => !workers.isChanging(name))
        const error = workers.errors.get(name)
        if (error !== undefined) throw new ConfigError(`Connector ${name} is invalid: ${error}`)
      },
      tasks: async (connector) =>
        workers.report(connector)?.tasks.map(({ task: id, state, workerId }) => ({
          id,
          state,
          worker: running().find(({ address }) => address === workerId)?.id ?? null,
        })) ?? null,
      killWorker: async (number) => {
        check(number)
        workers.kill(number)
        this.#noteFault(`Worker ${number} was killed`)
      },
      startWorker: async (number) => {
        check(number)
        workers.start(number)
        await this.#until(() => running().some(({ id }) => id === number))
      },
    }
  }

  /** Makes the connection lossy just before the request that `loseResponse` awaits is written. */
  #watchRequests(name: string, network: Network): Network {
    return {
      listen: (...args) => network.listen(...args),
      connect: (address, handler) => {
        const connection = network.connect(address, handler)
        const write = connection.write.bind(connection)
        connection.write = (chunks, onSent) => {
          for (const [fault, { process, api }] of this.#losses) {
            if (process !== name || api !== apiOf(chunks)) continue
            this.stage.backend.world.network.loseFrom(address.host, name)
            fault.hits += 1
            this.#losses.delete(fault)
            break
          }
          return write(chunks, onSent)
        }
        return connection
      },
    }
  }

  #amend(frame: Frame): Frame {
    const faults = [...frame.faults, ...this.#faults.values()]
    return this.amendFrame({ ...frame, faults })
  }

  #addFault(label: string, undo: () => void): SimFault {
    const fault: SimFault = {
      hits: 0,
      remove: () => {
        if (!this.#faults.delete(fault)) return
        undo()
        this.note(`Fault ended: ${label}`)
      },
    }
    this.#faultCount += 1
    this.#faults.set(fault, {
      id: `lesson-${this.#faultCount}`,
      text: label,
      hits: null,
      undo: null,
    })
    this.#noteFault(label)
    return fault
  }

  #noteFault(text: string): void {
    this.stage.observer.feed.noteFault(this.stage.backend.nowMs(), text)
  }

  #keepEvent({ node: name, kind, fields }: NodeEvent): void {
    const node = nodeIdIn(this.stage.backend.cluster, name)
    if (node === undefined) return
    const kept = getOrInsert(this.#events, kind, () => [])
    if (kept.push({ node, fields } as LessonEvent) > KEPT_EVENTS) kept.shift()
  }

  #machineName(endpoint: MessageEndpoint): string {
    const { cluster } = this.stage.backend
    if (typeof endpoint === 'string') return endpoint
    const node = cluster.nodes.find(({ nodeId }) => nodeId === endpoint)
    if (node !== undefined) return node.name
    const ids = cluster.nodes.map(({ nodeId }) => nodeId).join(', ')
    throw new ConfigError(`There is no node ${endpoint}; the nodes are ${ids}`)
  }

  /** The runner's timeout ends the wait. */
  async #until(isMet: () => boolean): Promise<void> {
    while (!isMet()) {
      await new Promise<void>((resolve) => this.clock.after(POLL_MS, 'lesson.poll', resolve))
    }
  }
}
