import { CUT_PEERS, type MachineAction, type ProcessState } from '../../../dashboard/model/index.ts'
import type { Fault, SimBackend } from '../../../scenarios/simulator/index.ts'
import {
  FAULT_KINDS,
  faultName,
  FAULTS,
  splitTargets,
  type ClusterFaultKind,
} from '../../../failures/faults/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { OFFERED_KINDS } from './offered-faults.ts'

const PAUSES: readonly ClusterFaultKind[] = ['pause', 'client-pause']
const OUTAGES: readonly ClusterFaultKind[] = [
  'client-crash',
  ...FAULT_KINDS.filter((kind) => FAULTS[kind].needs.includes('processes')),
]
const NETWORK_PARTITIONS: readonly ClusterFaultKind[] = ['cut', 'hold']

/** Injects and removes the backend's faults for the viewer. It can also end a scenario's faults. */
export class SandboxFaults {
  readonly #backend: SimBackend

  constructor(backend: SimBackend) {
    this.#backend = backend
  }

  processOf(name: string): ProcessState {
    const { isUp, isPaused } = this.#backend.world.node(name)
    if (isUp) return isPaused ? 'paused' : 'running'
    const last = this.#active(name, OUTAGES).at(-1)
    return last?.kind === 'shutdown' ? 'stopped' : 'killed'
  }

  cutsOf(name: string): readonly string[] {
    return this.#active(name, NETWORK_PARTITIONS).map(peersOf)
  }

  /** Throws `ConfigError` if the action does not apply to the machine as it is now. */
  apply(action: MachineAction, target: string): void {
    const isNode = this.#assertMachine(target)
    const at = { target, atMs: 0 }
    if (action === 'start') return this.#start(target, isNode)
    if (!isNode && action !== 'kill' && action !== 'pause') {
      throw new ConfigError(`"${action}" applies only to brokers and controllers`)
    }
    if (action === 'wipe') return this.#wipe(target)
    const process = this.processOf(target)
    const isFatal = action === 'kill' || action === 'power-cut'
    if (process !== 'running' && !(process === 'paused' && isFatal)) {
      throw new ConfigError(`${target} is ${process}`)
    }
    if (action === 'stop' && this.#active(target, ['shutdown']).length > 0) {
      throw new ConfigError(`${target} is already shutting down`)
    }
    if (action === 'lose-responses' && !this.#backend.cluster.planned(target).isBroker) {
      throw new ConfigError(`${target} is not a broker, so it sends no responses to clients`)
    }
    const kinds = {
      kill: isNode ? 'crash' : 'client-crash',
      pause: isNode ? 'pause' : 'client-pause',
      stop: 'shutdown',
      'power-cut': 'power-cut',
      'lose-responses': 'lose-responses',
    } as const
    this.#inject({ kind: kinds[action], ...at })
    if (isFatal) this.#undo(target, PAUSES)
  }

  /** Throws `ConfigError` if the fault is not offered, or is not meant for this machine. */
  injectNamed(name: string, target: string): void {
    const kind = OFFERED_KINDS.find((each) => faultName(each) === name)
    if (kind === undefined) throw new ConfigError(`The sandbox has no fault "${name}"`)

    const { targets, needs } = FAULTS[kind]
    if (targets !== 'topic' && targets !== 'cluster') {
      const isNode = this.#assertMachine(target)
      if (targets !== 'machine' && isNode === (targets === 'client')) {
        throw new ConfigError(`"${name}" applies only to ${isNode ? 'clients' : 'nodes'}`)
      }
      if (needs.includes('wiping')) this.#assertErasable(target)
    }

    this.#inject({ kind, target, atMs: 0 } as Fault)
  }

  cut(target: string, peers: string): void {
    this.#assertEnds(target, peers)
    if (this.cutsOf(target).includes(peers)) {
      throw new ConfigError(`${target} is already cut off from ${peers}`)
    }
    if (this.#resolve(peers).every((name) => name === target)) {
      throw new ConfigError(`There is no other machine to cut ${target} off from`)
    }

    this.#inject({ kind: 'cut', target, atMs: 0, params: { peers } })
  }

  /** Ends each cut between `target` and `peers` entirely, even if it also affects other links. */
  heal(target: string, peers?: string): void {
    this.#assertEnds(target, peers ?? 'all')

    const cuts =
      peers === undefined
        ? this.#active(target, NETWORK_PARTITIONS)
        : this.#cutsBetween(target, peers)
    if (cuts.length === 0) throw new ConfigError(this.#explainNoCut(target, peers))

    for (const cut of cuts) this.#backend.undo(cut)
  }

  /** Ends every fault, and starts every node that is down. */
  repair(): void {
    const { activeFaults, cluster } = this.#backend
    for (const { row } of activeFaults) this.#backend.undo(row)
    for (const { name } of cluster.nodes) cluster.restart(name)
  }

  #start(name: string, isNode: boolean): void {
    const faults = [...PAUSES, ...OUTAGES]
    if (this.#active(name, faults).length === 0) {
      if (this.processOf(name) === 'running') throw new ConfigError(`${name} is already running`)
      if (!isNode) throw new ConfigError(`Only the scenario can start ${name} again`)
    }
    this.#undo(name, faults)
    if (!isNode) return

    // A node that has exited by itself, or that a lesson has killed or paused, has no fault to undo.
    if (this.processOf(name) === 'paused') this.#backend.world.node(name).resume()
    this.#backend.cluster.restart(name)
  }

  #cutsBetween(target: string, peers: string): readonly Fault[] {
    const others = this.#resolve(peers).filter((name) => name !== target)

    return this.#backend.activeFaults
      .filter(({ row, node }) => {
        if (!NETWORK_PARTITIONS.includes(row.kind)) return false
        const ends = new Set(splitTargets(peersOf(row)).flatMap((part) => this.#resolve(part)))
        if (node === target) return others.some((name) => ends.has(name))
        return others.includes(node) && ends.has(target)
      })
      .map(({ row }) => row)
  }

  #explainNoCut(target: string, peers: string | undefined): string {
    if (peers === undefined) return `${target} has not been cut off`

    const others = this.#resolve(peers).filter((name) => name !== target)
    const isCut = this.#backend.world.network
      .cuts()
      .some((ends) => ends.includes(target) && others.some((name) => ends.includes(name)))

    return isCut
      ? 'This cut is part of the lesson or scenario, so you cannot heal it'
      : `${target} is not cut off from ${peers}`
  }

  /** A scenario's selector, such as `controller`, may have meant any machine when its fault fired. */
  #resolve(peers: string): readonly string[] {
    const { cluster, clients } = this.#backend
    if (peers === 'clients') return clients
    if (cluster.has(peers) || clients.includes(peers) || this.#backend.isRemoved(peers))
      return [peers]

    const nodes = cluster.nodes.map(({ name }) => name)
    if (peers === 'brokers') return nodes.filter((name) => cluster.planned(name).isBroker)
    if (peers === 'controllers') return nodes.filter((name) => cluster.planned(name).isController)
    return peers === 'nodes' ? nodes : [...nodes, ...clients]
  }

  #wipe(name: string): void {
    const { cluster } = this.#backend
    this.#assertErasable(name)
    // The fault applies only to a running node.
    if (!cluster.machine(name).isUp) this.#start(name, true)
    if (!cluster.machine(name).isUp) return cluster.wipe(name)
    this.#inject({ kind: 'wipe-disk', target: name, atMs: 0 })
    this.#undo(name, PAUSES)
  }

  /** After a scenario's last fault, the backend would restart a killed node at once. */
  #inject(fault: Fault): void {
    this.#backend.endHealing()
    this.#backend.inject(fault)
  }

  #undo(name: string, kinds: readonly ClusterFaultKind[]): void {
    for (const fault of this.#active(name, kinds)) this.#backend.undo(fault)
  }

  #active(name: string, kinds: readonly ClusterFaultKind[]): readonly Fault[] {
    return this.#backend.activeFaults
      .filter(({ row, node }) => (node === name || node === 'all') && kinds.includes(row.kind))
      .map(({ row }) => row)
  }

  #assertErasable(name: string): void {
    if (this.#backend.cluster.planned(name).isController) {
      throw new ConfigError(`${name} is a controller, whose disk holds the cluster's metadata`)
    }
  }

  #assertEnds(target: string, peers: string): void {
    this.#assertMachine(target)
    if (!CUT_PEERS.some((each) => each === peers)) this.#assertMachine(peers)
  }

  /** Returns whether the machine is a node. */
  #assertMachine(name: string): boolean {
    if (this.#backend.cluster.has(name)) return true
    if (this.#backend.clients.includes(name)) return false
    throw new ConfigError(`There is no broker, controller or client "${name}"`)
  }
}

function peersOf({ params }: Fault): string {
  return params !== undefined && 'peers' in params ? (params.peers ?? 'all') : 'all'
}
