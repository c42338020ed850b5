import {
  createNode,
  type BrokerNode,
  type NodeView,
  type NodeOptions,
} from '../../../broker/index.ts'
import { assert, present } from '../../../src/base/assert.ts'
import { CorruptionError, DiskError, messageOf } from '../../../src/base/errors.ts'
import type { Address } from '../../../src/ports/network.ts'
import { folderOf, type CrashOptions, type SimNode } from '../../../src/sim/sim-node.ts'
import type { SimWorld } from '../../../src/sim/sim-world.ts'
import { CLIENT_PORT, nodesOf, type PlannedNode } from '../plan/cluster-nodes.ts'
import type { NodesPlan } from '../plan/plan.ts'
import { propertiesOf } from './cluster-defaults.ts'
import { formatInitialVoters } from './dynamic-quorum.ts'
import { SimAddresses } from './sim-addresses.ts'

declare module '../../../src/ports/events.ts' {
  interface SinkEvents {
    'node.start-refused': { reason: string }
    'node.exited': { reason: string }
  }
}

const CLUSTER_ID = 'SimulatedClusterAAAAAA'
/** A clean shutdown that takes longer is killed, as a service manager would do. */
const SHUTDOWN_LIMIT_MS = 10_000
const META_BYTES = 1024

/** The data that a node lost between two incarnations. */
export interface DataLoss {
  /** The disk was wiped or restored from a backup. */
  readonly lostDisk: boolean
  /** Unsynced writes may be gone. */
  readonly lostTail: boolean
}

export type StartListener = (view: NodeView, node: PlannedNode, losses: DataLoss) => void

interface Member {
  readonly planned: PlannedNode
  readonly machine: SimNode
  readonly properties: Readonly<Record<string, string>>
  /** The running node; null while it is down. */
  node: BrokerNode | null
  lostDisk: boolean
  lostTail: boolean
  /** The disk problem that prevented the last start or ended the last incarnation. */
  startFailure: string | null
  isEnding: boolean
  /** Whether the last incarnation completed a controlled shutdown. */
  hasShutDown?: boolean
  isReady?: boolean
}

/** Starts, stops and restarts the simulated nodes of a plan. */
export class SimCluster {
  readonly world: SimWorld
  /** The brokers that the plan has. */
  readonly bootstrap: readonly Address[]
  /** The directory IDs of a dynamic quorum's initial voters, by node ID. */
  readonly initialVoters: ReadonlyMap<number, string> | null
  readonly addresses = new SimAddresses(() => this.#findRunningBroker())
  /** Views of the nodes that run, by node id. */
  readonly views = new Map<number, NodeView>()
  /** The same by name. */
  readonly viewsByName = new Map<string, NodeView>()
  /** Changes the options of each incarnation. Set it before `start`. */
  amend: (options: NodeOptions, node: PlannedNode) => NodeOptions = (options) => options
  readonly #plan: NodesPlan
  #nodes: readonly PlannedNode[]
  /** Includes the brokers that have been removed. */
  #brokerCount: number
  readonly #members = new Map<string, Member>()
  readonly #startListeners: StartListener[] = []
  readonly #stopListeners: ((node: PlannedNode) => void)[] = []

  constructor(world: SimWorld, plan: NodesPlan) {
    this.world = world
    this.#plan = plan
    this.#nodes = nodesOf(plan)
    this.#brokerCount = plan.brokers
    world.network.route = (address) => this.addresses.route(address)
    const brokers = this.nodes.filter(({ isBroker }) => isBroker)
    this.bootstrap = brokers.map(({ name }) => ({ host: name, port: CLIENT_PORT }))
    for (const planned of this.nodes) this.#addMember(planned)
    this.initialVoters = formatInitialVoters(world, plan, CLUSTER_ID)
  }

  /** In ID order. */
  get nodes(): readonly PlannedNode[] {
    return this.#nodes
  }

  /** Starts a new broker, with the next ID and the plan's properties. */
  addBroker(): PlannedNode {
    this.#brokerCount += 1
    const all = nodesOf({ ...this.#plan, brokers: this.#brokerCount })
    const planned = present(all[this.#brokerCount - 1], 'the added broker')

    this.#nodes = [...this.nodes, planned].sort((a, b) => a.nodeId - b.nodeId)
    this.#begin(this.#addMember(planned))
    return planned
  }

  /** Takes a broker that is down out of `nodes`. It stays registered, and fenced. */
  removeBroker(name: string): void {
    this.#nodes = this.nodes.filter((node) => node.name !== name)
  }

  /** The listener is called for every incarnation, before it runs. */
  onStart(listener: StartListener): void {
    this.#startListeners.push(listener)
  }

  onStop(listener: (node: PlannedNode) => void): void {
    this.#stopListeners.push(listener)
  }

  /** Starts all nodes for the first time. */
  start(): void {
    for (const member of this.#members.values()) this.#begin(member)
  }

  has(name: string): boolean {
    return this.#members.has(name)
  }

  machine(name: string): SimNode {
    return this.#member(name).machine
  }

  machineOf(nodeId: number): SimNode {
    const node = this.nodes.find((each) => each.nodeId === nodeId)
    return this.machine(present(node, `node ${nodeId}`).name)
  }

  planned(name: string): PlannedNode {
    return this.#member(name).planned
  }

  rackOf(name: string): string | undefined {
    return this.#member(name).properties['broker.rack']
  }

  /** Returns the folder of the n-th log directory, for n >= 2. The first is the disk's root. */
  logFolder(name: string, index: number): string | null {
    const paths = (this.#member(name).properties['log.dirs'] ?? '').split(',')
    const path = index < 2 ? undefined : paths[index - 1]
    return path === undefined ? null : folderOf(path)
  }

  /** Reads a log file from whichever log directory hosts it. */
  written(nodeId: number, path: string, position: number, length: number): Buffer {
    const { disk, name } = this.machineOf(nodeId)
    const further = this.#member(name).properties['log.dirs']?.split(',').slice(1) ?? []
    for (const logDir of further) {
      // A failed directory may still hold the log of an earlier topic with this name.
      const hosting = this.views.get(nodeId)?.logDirOf(path.slice(0, path.indexOf('/'))) ?? logDir
      if (hosting !== logDir) continue
      const elsewhere = `${folderOf(logDir)}/${path}`
      if (disk.tree.file(elsewhere) !== null) return disk.written(elsewhere, position, length)
    }
    return disk.written(path, position, length)
  }

  /** The ID in the meta.properties of a running node. */
  directoryId(nodeId: number): string | null {
    const text = this.machineOf(nodeId).disk.written('meta.properties', 0, META_BYTES).toString()
    return /^directory\.id=(.+)$/m.exec(text)?.[1] ?? null
  }

  isRunning(name: string): boolean {
    return this.#member(name).node !== null
  }

  hasShutDown(name: string): boolean {
    return this.#member(name).hasShutDown === true
  }

  /** Whether the running incarnation has completed its start. */
  isReady(name: string): boolean {
    return this.isRunning(name) && this.#member(name).isReady === true
  }

  /** Compacts the logs of a running node now. */
  compact(name: string, done: () => void): void {
    this.#member(name).node?.compact(done)
  }

  /** Null while it is down. */
  node(name: string): BrokerNode | null {
    return this.#member(name).node
  }

  view(name: string): NodeView | null {
    return this.viewsByName.get(name) ?? null
  }

  /** Returns why the node failed to start or exited, or null. */
  startFailure(name: string): string | null {
    return this.#member(name).startFailure
  }

  /** False when it was down already. */
  crash(name: string, options: CrashOptions = {}): boolean {
    const member = this.#member(name)
    if (!member.machine.isUp) return false
    member.machine.crash(options)
    member.lostTail ||= options.losesUnsynced === true
    this.#ended(member)
    return true
  }

  /** False when it was up already. */
  restart(name: string): boolean {
    const member = this.#member(name)
    if (member.machine.isUp) return false
    member.machine.restart()
    this.#begin(member)
    return true
  }

  /** Shuts the node down cleanly. Returns false if it is already down or shutting down. */
  shutdown(name: string, done: () => void): boolean {
    const member = this.#member(name)
    const { node, machine } = member
    if (node === null || machine.isPaused || member.isEnding) return false
    member.isEnding = true
    const exit = (): void => {
      if (member.node !== node) return
      this.crash(name)
      done()
    }
    const { scheduler } = this.world
    // Exit in a separate event, because the callback still runs inside the node.
    node.shutdown('controlled', () => {
      member.hasShutDown = true
      scheduler.after(0, 'cluster.exit', exit)
    })
    scheduler.after(SHUTDOWN_LIMIT_MS * 1000, 'cluster.kill', exit)
    return true
  }

  /** Empties the disk and the store of a node that is down. */
  wipe(name: string): void {
    const member = this.#member(name)
    assert(!member.machine.isUp, `cannot wipe the disk of ${name} while it is running`)
    member.machine.wipe()
    this.noteLostDisk(name)
  }

  /** Records that the next incarnation starts with a wiped or stale disk. */
  noteLostDisk(name: string): void {
    const member = this.#member(name)
    member.lostDisk = true
    member.startFailure = null
  }

  #findRunningBroker(): string {
    const brokers = this.nodes.filter(({ isBroker }) => isBroker)
    return present(brokers.find(({ name }) => this.isReady(name)) ?? brokers[0], 'a broker').name
  }

  #addMember(planned: PlannedNode): Member {
    const member: Member = {
      planned,
      machine: this.world.node(planned.name),
      properties: propertiesOf(planned, this.#plan, this.nodes),
      node: null,
      lostDisk: false,
      lostTail: false,
      startFailure: null,
      isEnding: false,
    }
    this.#members.set(planned.name, member)
    return member
  }

  #begin(member: Member): void {
    const { planned, machine } = member
    const properties = { ...member.properties, ...this.#advertised(planned) }

    member.isEnding = false
    member.hasShutDown = false
    member.isReady = false
    let node: BrokerNode
    try {
      const options: NodeOptions = {
        clusterId: CLUSTER_ID,
        properties,
        onReady: () => (member.isReady = true),
        onFatal: (error) => this.#onFatal(member, error),
      }
      node = createNode(this.amend(options, planned), machine.ports)
    } catch (error) {
      // A fault triggered by a probe may have killed the node during startup.
      if (!machine.isUp) return
      // Disk problems end the process. Any other exception is a bug and ends the run.
      if (!(error instanceof DiskError || error instanceof CorruptionError)) throw error
      member.startFailure = messageOf(error)
      machine.ports.events.emit('node.start-refused', { reason: member.startFailure })
      machine.crash()
      return
    }
    if (!machine.isUp) return
    const { lostDisk, lostTail } = member
    member.node = node
    member.startFailure = null
    member.lostDisk = false
    member.lostTail = false
    const view = node.view()
    this.views.set(planned.nodeId, view)
    this.viewsByName.set(planned.name, view)
    for (const listener of this.#startListeners) listener(view, planned, { lostDisk, lostTail })
    node.start()
  }

  /** Returns `advertised.listeners` if the next incarnation needs it. */
  #advertised({ name, isController }: PlannedNode): Readonly<Record<string, string>> {
    const listeners = []
    if (this.addresses.hasMoved(name)) listeners.push(`PLAINTEXT://${this.addresses.of(name)}`)
    if (isController && this.#plan.dynamicQuorum?.changesEndpoints === true) {
      listeners.push(`CONTROLLER://${this.addresses.newControllerAlias(name)}`)
    }
    return listeners.length === 0 ? {} : { 'advertised.listeners': listeners.join(',') }
  }

  /** The node exits on its own after a fatal error such as a disk failure. */
  #onFatal(member: Member, error: Error): void {
    if (!member.machine.isUp) return
    member.machine.ports.events.emit('node.exited', { reason: messageOf(error) })
    // Partition logs are opened after startup, and their corruption will recur on the next one.
    if (error instanceof CorruptionError) member.startFailure = messageOf(error)
    this.crash(member.planned.name)
  }

  #ended(member: Member): void {
    member.node = null
    member.isEnding = false
    this.views.delete(member.planned.nodeId)
    this.viewsByName.delete(member.planned.name)
    for (const listener of this.#stopListeners) listener(member.planned)
  }

  #member(name: string): Member {
    return present(this.#members.get(name), `node ${name}`)
  }
}
