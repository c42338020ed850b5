import {
  createNode,
  type BrokerNode,
  type NodeView,
  type ShutdownKind,
} from '../../../broker/index.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { SimNode } from '../../../src/sim/sim-node.ts'
import { SimWorld } from '../../../src/sim/sim-world.ts'

const CLIENT_PORT = 9092
const CONTROLLER_PORT = 9093
/** The base for the IDs of dedicated controllers: `c1` is 101. */
const CONTROLLER_ID_BASE = 100
const CLUSTER_ID = 'SimulatedClusterAAAAAA'

/** Short timeouts, which keep simulations fast. */
const PROPERTIES: Readonly<Record<string, string>> = {
  'broker.heartbeat.interval.ms': '200',
  'broker.session.timeout.ms': '1500',
  'controller.quorum.election.timeout.ms': '300',
  'controller.quorum.fetch.timeout.ms': '800',
  'controller.quorum.request.timeout.ms': '800',
  'replica.lag.time.max.ms': '3000',
  'replica.fetch.backoff.ms': '100',
  'offsets.topic.replication.factor': '3',
  'offsets.topic.num.partitions': '2',
  'auto.create.topics.enable': 'false',
}

export interface SimClusterOptions {
  readonly seed: number
  readonly brokers: number
  /** The number of dedicated controllers (`c1`, ...). With none, nodes run in combined mode. */
  readonly controllers?: number
  readonly properties?: Readonly<Record<string, string>>
  /** Further plaintext listeners of each broker, as ports by name. */
  readonly listeners?: Readonly<Record<string, number>>
}

/** Complete nodes that run the production code in a simulated world. */
export class SimCluster {
  readonly world: SimWorld
  /** The brokers. */
  readonly nodes: readonly SimNode[]
  readonly controllers: readonly SimNode[]
  readonly events: NodeEvent[] = []
  readonly #ready = new Set<number>()
  readonly #running = new Map<number, BrokerNode>()
  readonly #properties: Readonly<Record<string, string>>
  readonly #listeners: readonly (readonly [string, number])[]
  #controllerId = -1
  #controllerEpoch = -1

  constructor(options: SimClusterOptions) {
    const { seed, brokers, controllers = 0 } = options
    this.world = new SimWorld({ seed })
    this.#properties = { ...PROPERTIES, ...options.properties }
    this.#listeners = Object.entries({ PLAINTEXT: CLIENT_PORT, ...options.listeners })
    this.nodes = Array.from({ length: brokers }, (_, i) => this.world.node(`b${i + 1}`))
    this.controllers = Array.from({ length: controllers }, (_, i) => this.world.node(`c${i + 1}`))
    this.world.onEvent((event) => {
      this.events.push(event)
      if (event.kind === 'quorum.leader-changed') this.#noteController(event)
    })
    for (const id of this.allIds) this.#start(id)
  }

  /** The broker IDs. */
  get ids(): readonly number[] {
    return this.nodes.map((_, index) => index + 1)
  }

  get controllerIds(): readonly number[] {
    if (this.controllers.length === 0) return this.ids
    return this.controllers.map((_, index) => CONTROLLER_ID_BASE + index + 1)
  }

  get allIds(): readonly number[] {
    return [...new Set([...this.controllerIds, ...this.ids])].toSorted((a, b) => a - b)
  }

  /** The most recently elected quorum leader. */
  get controllerId(): number {
    return this.#controllerId
  }

  bootstrap(): { host: string; port: number }[] {
    return this.nodes.map(({ name }) => ({ host: name, port: CLIENT_PORT }))
  }

  isReady(id: number): boolean {
    return this.#ready.has(id)
  }

  view(id: number): NodeView {
    return this.#running.get(id)!.view()
  }

  waitReady(limitMs = 20_000): boolean {
    return this.world.runUntil(() => this.allIds.every((id) => this.isReady(id)), limitMs)
  }

  crash(id: number, options?: { readonly losesUnsynced?: boolean }): void {
    this.#ready.delete(id)
    this.#node(id).crash(options)
  }

  restart(id: number): void {
    this.#node(id).restart()
    this.#start(id)
  }

  /** Starts a clean shutdown. `isEnded` becomes true when it completes. */
  shutdown(id: number, kind: ShutdownKind = 'controlled'): { readonly isEnded: boolean } {
    const state = { isEnded: false }
    this.#running.get(id)!.shutdown(kind, () => (state.isEnded = true))
    return state
  }

  #node(id: number): SimNode {
    return id > CONTROLLER_ID_BASE
      ? this.controllers[id - CONTROLLER_ID_BASE - 1]!
      : this.nodes[id - 1]!
  }

  #start(id: number): void {
    const { ports, name } = this.#node(id)
    const isController = this.controllerIds.includes(id)
    const isBroker = this.ids.includes(id)
    const voters = this.controllerIds.map(
      (voter) => `${voter}@${this.#node(voter).name}:${CONTROLLER_PORT}`,
    )
    const listeners = [
      ...(isBroker ? this.#listeners.map(([each, port]) => `${each}://${name}:${port}`) : []),
      ...(isController ? [`CONTROLLER://${name}:${CONTROLLER_PORT}`] : []),
    ]
    const roles = [...(isBroker ? ['broker'] : []), ...(isController ? ['controller'] : [])]
    const node = createNode(
      {
        clusterId: CLUSTER_ID,
        properties: {
          ...this.#properties,
          'process.roles': roles.join(','),
          'node.id': String(id),
          'controller.quorum.voters': voters.join(','),
          'controller.listener.names': 'CONTROLLER',
          listeners: listeners.join(','),
        },
        onReady: () => {
          this.#ready.add(id)
        },
        onFatal: (error) => {
          throw error
        },
      },
      ports,
    )
    this.#running.set(id, node)
    node.start()
  }

  #noteController({ fields }: NodeEvent): void {
    const { leader, epoch } = fields
    if (typeof leader !== 'number' || typeof epoch !== 'number') return
    if (leader === -1 || epoch < this.#controllerEpoch) return
    this.#controllerEpoch = epoch
    this.#controllerId = leader
  }
}
