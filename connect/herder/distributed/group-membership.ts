import {
  Cluster,
  Coordinator,
  CoordinatorType,
  GroupMember,
  parseClientConfig,
  type AssignmentInput,
  type ClientPorts,
  type GroupProtocol,
  type JoinResult,
  type Properties,
} from '../../../src/client/index.ts'
import type { Timer } from '../../../src/ports/clock.ts'
import type { ConfigState } from '../../store/config-state.ts'
import { GroupLeader } from './group-leader.ts'
import {
  ConnectProtocol,
  decodeAssignment,
  encodeMetadata,
  type WorkerAssignment,
  type ProtocolName,
  type ProtocolVersion,
} from './group-protocol.ts'
import { mergeWork, NO_WORK, withoutWork, type Work } from './work.ts'

/** The protocols offered for each value of `connect.protocol`, in order of preference. */
const OFFERED: Readonly<Record<string, readonly ProtocolName[]>> = {
  eager: ['default'],
  compatible: ['compatible', 'default'],
  sessioned: ['sessioned', 'compatible', 'default'],
}

export interface GroupMembershipOptions {
  readonly ports: ClientPorts
  /** The config of the client that connects to the coordinator. */
  readonly client: Properties
  readonly groupId: string
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  readonly heartbeatIntervalMs: number
  /** `eager`, `compatible` or `sessioned`. */
  readonly protocol: string
  readonly maxDelayMs: number
  /** This worker's advertised REST URL, with a trailing slash. */
  readonly url: string
  readonly config: () => ConfigState
  readonly onRejoinNeeded: () => void
  /** Called when the coordinator has been unreachable for a heartbeat interval. */
  readonly onUnreachable: () => void
}

/** The outcome of a rebalance for this worker. */
export interface RebalanceResult {
  readonly generation: number
  readonly memberId: string
  readonly isLeader: boolean
  readonly version: ProtocolVersion
  readonly leaderUrl: string
  /** An `AssignmentError`. */
  readonly error: number
  /** The config offset that this worker must reach before it starts the work. */
  readonly configOffset: number
  /** The complete assignment, including work retained from earlier rebalances. */
  readonly work: Work
  readonly revoked: Work
  readonly delayMs: number
}

/** This worker's group membership (Java's WorkerGroupMember and WorkerCoordinator). */
export class GroupMembership {
  readonly #options: GroupMembershipOptions
  readonly #cluster: Cluster
  readonly #member: GroupMember
  readonly #leader: GroupLeader
  /** The cumulative assignment: everything assigned so far and not revoked. */
  #assignment: WorkerAssignment | null = null
  #version: ProtocolVersion
  #lastGeneration = -1
  #unreachableTimer: Timer | null = null

  constructor(options: GroupMembershipOptions) {
    const { ports, client, groupId, protocol } = options
    this.#options = options
    this.#version = ConnectProtocol[offered(protocol)[0] ?? 'default']
    this.#cluster = new Cluster(parseClientConfig('admin', client).config, ports)
    this.#leader = new GroupLeader(ports.clock, options.maxDelayMs)
    this.#member = new GroupMember({
      ...options,
      cluster: this.#cluster,
      coordinator: new Coordinator(this.#cluster, CoordinatorType.GROUP, groupId),
      protocolType: 'connect',
      groupInstanceId: null,
      handler: {
        protocols: () => this.#protocols(),
        assign: (round, done) => this.#assign(round, done),
        onRejoinNeeded: options.onRejoinNeeded,
        // The next rebalance determines which work this worker keeps.
        onLost: () => undefined,
        onContact: (error) => this.#onContact(error),
      },
    })
  }

  get isJoined(): boolean {
    return this.#member.state === 'stable'
  }

  get version(): ProtocolVersion {
    return this.#version
  }

  ownerUrl(connector: string, task: number | null): string | null {
    return this.#leader.ownerUrl(connector, task)
  }

  /** Completes one rebalance. Rejects on a fatal error, or after `leave` or `close`. */
  async join(): Promise<RebalanceResult> {
    this.#leader.clearOwners()
    const round = await new Promise<JoinResult>((resolve, reject) => {
      this.#member.join((error, joined) => {
        if (joined !== null) resolve(joined)
        else reject(error ?? new Error('The rebalance ended without an assignment'))
      })
    })
    return this.#onJoined(round)
  }

  /** Makes the next JoinGroup request report an empty assignment. */
  clearAssignment(): void {
    this.#assignment = null
  }

  leave(reason: string): Promise<void> {
    return new Promise((resolve) => {
      this.#member.leave(reason, () => resolve())
    })
  }

  close(): void {
    this.#cancelUnreachableTimer()
    this.#member.close()
    this.#cluster.close()
  }

  #protocols(): readonly GroupProtocol[] {
    const { url, config, protocol } = this.#options
    const metadata = { url, configOffset: config().offset, assignment: this.#assignment }
    return offered(protocol).map((name) => ({
      name,
      metadata: encodeMetadata(ConnectProtocol[name], metadata),
    }))
  }

  #assign(
    round: AssignmentInput,
    done: (error: Error | null, assignments: ReadonlyMap<string, Buffer> | null) => void,
  ): void {
    let assignments: ReadonlyMap<string, Buffer>
    try {
      assignments = this.#leader.assign(round, this.#options.config(), this.#lastGeneration)
    } catch (error) {
      if (!(error instanceof Error)) throw error
      return done(error, null)
    }
    done(null, assignments)
  }

  #onJoined(round: JoinResult): RebalanceResult {
    const { generation, memberId, isLeader, protocol } = round
    const version = ConnectProtocol[protocol as ProtocolName]
    const received = decodeAssignment(round.assignment)
    const kept = version === 0 ? NO_WORK : (this.#assignment?.assigned ?? NO_WORK)
    const work = mergeWork(withoutWork(kept, received.revoked), received.assigned)
    this.#assignment = { ...received, assigned: work, revoked: NO_WORK }
    this.#version = version
    this.#lastGeneration = generation
    const { leaderUrl, error, configOffset, revoked, delayMs } = received
    return {
      generation,
      memberId,
      isLeader,
      version,
      leaderUrl,
      error,
      configOffset,
      work,
      revoked,
      delayMs,
    }
  }

  #onContact(error: Error | null): void {
    if (error === null) return this.#cancelUnreachableTimer()
    if (this.#unreachableTimer !== null) return
    const { ports, heartbeatIntervalMs, onUnreachable } = this.#options
    this.#unreachableTimer = ports.clock.after(heartbeatIntervalMs, 'connect.unreachable', () => {
      this.#unreachableTimer = null
      onUnreachable()
    })
  }

  #cancelUnreachableTimer(): void {
    if (this.#unreachableTimer !== null) this.#options.ports.clock.cancel(this.#unreachableTimer)
    this.#unreachableTimer = null
  }
}

function offered(protocol: string): readonly ProtocolName[] {
  return OFFERED[protocol.toLowerCase()] ?? []
}
