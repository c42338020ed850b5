import type { RaftConfig } from '../../../broker/controller/quorum/raft.ts'
import type { VoterChangeResult } from '../../../broker/controller/quorum/voter-changes.ts'
import {
  SUPPORTED_KRAFT_VERSIONS,
  VoterSet,
  type Voter,
} from '../../../broker/controller/quorum/voter-set.ts'
import { KafketteError } from '../../../src/base/errors.ts'
import { uuidFromBytes } from '../../../src/base/uuid.ts'
import type { Latency } from '../../../src/sim/sim-random.ts'
import { SimWorld } from '../../../src/sim/sim-world.ts'
import { metadataRecord } from '../../../src/wire/metadata-record.ts'
import { RaftChecker } from './raft-checker.ts'
import { CLUSTER_ID, CONTROLLER_PORT, LISTENER, RaftNode } from './raft-node.ts'

/** A tenth to a fifth of Kafka's defaults, so that a run takes less virtual time. */
export const FAST_CONFIG: RaftConfig = {
  electionTimeoutMs: 200,
  electionBackoffMaxMs: 200,
  fetchTimeoutMs: 400,
  requestTimeoutMs: 400,
  retryBackoffMs: 10,
  fetchMaxWaitMs: 100,
  autoJoin: false,
}

export interface RaftClusterOptions {
  readonly seed: number
  /** The number of voters. Their IDs start at 1. */
  readonly voters: number
  /** Whether the voters are formatted with each other, instead of being configured. */
  readonly isDynamic?: boolean
  /** The number of controllers that are not voters at first. Their IDs follow the voters'. */
  readonly spares?: number
  /** The number of observers. Their IDs start at 101. */
  readonly observers?: number
  readonly config?: Partial<RaftConfig>
  readonly fsyncLatency?: Latency
}

/** Raft nodes that exchange real frames over a simulated network, with an invariant checker. */
export class RaftCluster {
  readonly world: SimWorld
  readonly checker = new RaftChecker()
  readonly voterIds: readonly number[]
  readonly controllerIds: readonly number[]
  readonly ids: readonly number[]
  /** The controllers that listen on another port after their next start. */
  readonly ports = new Map<number, number>()
  /** Whether nodes that start have controller.quorum.voters. */
  hasStaticVoters: boolean
  /** The voters that the directories of these voters were formatted with. */
  initialVoters: VoterSet | null
  readonly #wipes = new Map<number, number>()
  readonly #config: RaftConfig
  readonly #nodes = new Map<number, RaftNode>()
  #cutsPowerOnCommit = false
  readonly #stopping = new Set<RaftNode>()
  #valueNext = 0

  constructor(options: RaftClusterOptions) {
    this.world = new SimWorld({ seed: options.seed, fsyncLatency: options.fsyncLatency })
    this.#config = { ...FAST_CONFIG, ...options.config }
    this.voterIds = range(1, options.voters)
    this.controllerIds = range(1, options.voters + (options.spares ?? 0))
    this.ids = [...this.controllerIds, ...range(101, options.observers ?? 0)]
    this.hasStaticVoters = options.isDynamic !== true
    this.initialVoters = this.hasStaticVoters
      ? null
      : new VoterSet(this.voterIds.map((id) => this.voter(id)))
    this.world.onEvent((event) => {
      const id = Number(event.node.slice('node-'.length))
      this.checker.onEvent(event, id)
      const node = this.#nodes.get(id)
      if (event.kind === 'quorum.elected' && node !== undefined) {
        this.checker.checkLog(id, node.log, true)
      }
      if (event.kind === 'quorum.committed' && this.#cutsPowerOnCommit) {
        this.#cutsPowerOnCommit = false
        this.world.scheduler.after(0, 'power-cut', () => this.cutPower())
      }
    })
  }

  startAll(): void {
    for (const id of this.ids) this.start(id)
  }

  start(id: number): RaftNode {
    const sim = this.world.node(nameOf(id))
    if (!sim.isUp) sim.restart()
    this.checker.onStart(id)
    const voters = this.voterIds.map((nodeId) => ({
      nodeId,
      host: nameOf(nodeId),
      port: CONTROLLER_PORT,
    }))
    const { directoryId, endpoints } = this.voter(id)
    const isInitialVoter = this.initialVoters?.isVoter({ id, directoryId }) === true
    const quorum = {
      staticVoters: this.hasStaticVoters ? voters : [],
      initialVoters: isInitialVoter ? this.initialVoters : null,
      bootstrapServers: this.hasStaticVoters
        ? []
        : this.controllerIds.flatMap((each) => this.voter(each).endpoints),
      listenerName: LISTENER,
      endpoints: this.controllerIds.includes(id) ? endpoints : [],
    }
    const config = this.#config
    const node = new RaftNode({ id, sim, directoryId, quorum, config, probe: this.checker })
    this.#nodes.set(id, node)
    return node
  }

  /** A node as it is now: with its current disk and port. */
  voter(id: number): Voter {
    const directory = Buffer.alloc(16, 7 + (this.#wipes.get(id) ?? 0))
    directory.writeUInt32BE(id, 12)
    const endpoint = {
      name: LISTENER,
      host: nameOf(id),
      port: this.ports.get(id) ?? CONTROLLER_PORT,
    }
    return {
      id,
      directoryId: uuidFromBytes(directory),
      endpoints: [endpoint],
      kraftVersions: SUPPORTED_KRAFT_VERSIONS,
    }
  }

  /** Gives a node an empty disk, which has a new directory id. The node is down afterwards. */
  wipe(id: number): void {
    this.crash(id)
    this.world.node(nameOf(id)).wipe()
    this.#wipes.set(id, (this.#wipes.get(id) ?? 0) + 1)
    this.checker.onWipe(id)
  }

  /** Sends AddRaftVoter or RemoveRaftVoter to a node. The list gets the response. */
  requestChange(node: RaftNode, change: 'add' | 'remove', voter: Voter): VoterChangeResult[] {
    const responses: VoterChangeResult[] = []
    const respond = ({ errorCode = 0, errorMessage = null }: Partial<VoterChangeResult>): void => {
      responses.push({ errorCode, errorMessage })
    }
    const key = { clusterId: CLUSTER_ID, voterId: voter.id, voterDirectoryId: voter.directoryId }
    const details = { timeoutMs: 0, listeners: [...voter.endpoints], ackWhenCommitted: true }

    if (change === 'add') node.raft.handleAddVoter({ ...key, ...details }, respond)
    else node.raft.handleRemoveVoter(key, respond)
    return responses
  }

  isUp(id: number): boolean {
    return this.#nodes.has(id)
  }

  crash(id: number, losesUnsynced = false): void {
    if (!this.#nodes.delete(id)) return
    this.world.node(nameOf(id)).crash({ losesUnsynced })
  }

  /** Cuts power to all nodes simultaneously, then restarts them. */
  cutPower(): void {
    for (const id of this.ids) this.crash(id, true)
    this.startAll()
  }

  /** Cuts power as soon as a node learns of a commit, the worst moment for unsynced data. */
  cutPowerOnNextCommit(): void {
    this.#cutsPowerOnCommit = true
  }

  /** Starts a clean shutdown. The node is down once it completes. */
  stop(id: number, losesUnsynced = false): void {
    const node = this.#nodes.get(id)
    if (node === undefined || this.#stopping.has(node)) return
    this.#stopping.add(node)
    node.raft.stop(() => this.crash(id, losesUnsynced))
  }

  /** Crashes the nodes that are still shutting down. */
  endStops(): void {
    for (const node of this.running) if (this.#stopping.has(node)) this.crash(node.id)
  }

  node(id: number): RaftNode {
    const node = this.#nodes.get(id)
    if (node === undefined) throw new Error(`node ${id} is down`)
    return node
  }

  get running(): readonly RaftNode[] {
    return this.ids.flatMap((id) => this.#nodes.get(id) ?? [])
  }

  cut(from: number, to: number): void {
    this.world.network.cut(nameOf(from), nameOf(to))
  }

  /** Partitions one node from all others, in both directions. */
  isolate(id: number): void {
    for (const other of this.ids) {
      if (other === id) continue
      this.cut(id, other)
      this.cut(other, id)
    }
  }

  heal(): void {
    this.world.network.healAll()
  }

  /** The active leader with the highest epoch. */
  get leader(): RaftNode | null {
    const active = this.running.filter((node) => node.activeEpoch !== null)
    active.sort((a, b) => b.raft.epoch - a.raft.epoch)
    return active[0] ?? null
  }

  /** Appends on every node that considers itself the leader. `size` pads the record. */
  propose(size = 0): void {
    for (const node of this.running) {
      if (node.activeEpoch !== null) this.proposeTo(node, size)
    }
  }

  proposeTo(node: RaftNode, size = 0): string {
    const name = `value-${(this.#valueNext += 1)}-${'x'.repeat(size)}`
    try {
      const record = metadataRecord('TopicRecord', { name })
      node.raft.append(node.raft.epoch, [record])
    } catch (error) {
      if (!(error instanceof KafketteError) || error.code !== 'NOT_LEADER') throw error
    }
    return name
  }

  runUntilLeader(limitMs = 10_000): RaftNode {
    const isLed = this.world.runUntil(() => this.leader !== null, limitMs)
    if (!isLed || this.leader === null) throw new Error(`no leader: ${this.describe()}`)
    return this.leader
  }

  /** All running nodes know the same leader and have the same, fully committed log. */
  get isConverged(): boolean {
    const { leader } = this
    if (leader === null) return false
    const end = leader.raft.logEndOffset
    return this.running.every(
      ({ raft }) =>
        raft.epoch === leader.raft.epoch &&
        raft.leaderId === leader.id &&
        raft.logEndOffset === end &&
        raft.highWatermark === end,
    )
  }

  runUntilConverged(limitMs = 20_000): void {
    if (!this.world.runUntil(() => this.isConverged, limitMs)) {
      throw new Error(`no convergence: ${this.describe()}`)
    }
  }

  /** Compares all logs. With `isComplete`, each must contain every committed batch. */
  checkLogs(isComplete: boolean): void {
    for (const node of this.running) this.checker.checkLog(node.id, node.log, isComplete)
  }

  describe(): string {
    return this.running
      .map(({ id, raft }) => {
        const { roleKind, epoch, leaderId, highWatermark, logEndOffset } = raft
        return `${id}: ${roleKind} @${epoch} of ${leaderId}, ${highWatermark}/${logEndOffset}`
      })
      .join('; ')
  }
}

export function nameOf(id: number): string {
  return `node-${id}`
}

function range(first: number, count: number): number[] {
  return Array.from({ length: count }, (_, index) => first + index)
}
