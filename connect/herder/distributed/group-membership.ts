import {
  Cluster,
  Coordinator,
  CoordinatorType,
  GroupMember,
  parseClientConfig,
  type AssignmentRound,
  type ClientPorts,
  type GroupProtocol,
  type JoinedRound,
  type Properties,
} from '../../../src/client/index.ts'
import type { Timer } from '../../../src/ports/clock.ts'
import type { ConfigState } from '../../store/config-store.ts'
import { GroupLeader } from './group-leader.ts'
import {
  ConnectProtocol,
  decodeAssignment,
  encodeMetadata,
  type Assignment,
  type ProtocolName,
  type ProtocolVersion,
} from './group-protocol.ts'
import { joinedWork, NO_WORK, withoutWork, type Work } from './work.ts'

/** `connect.protocol`, and what a worker with it offers, preferred ones first. */
const OFFERED: Readonly<Record<string, readonly ProtocolName[]>> = {
  eager: ['default'],
  compatible: ['compatible', 'default'],
  sessioned: ['sessioned', 'compatible', 'default'],
}

export interface GroupMembershipOptions {
  readonly ports: ClientPorts
  /** Of the client that speaks to the coordinator. */
  readonly client: Properties
  readonly groupId: string
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  readonly heartbeatIntervalMs: number
  /** `eager`, `compatible` or `sessioned`. */
  readonly protocol: string
  /** `scheduled.rebalance.max.delay.ms` */
  readonly maxDelayMs: number
  /** Of this worker's REST server, with a slash at the end. */
  readonly url: string
  readonly config: () => ConfigState
  /** `join` is due. */
  readonly onRejoinNeeded: () => void
  /** The coordinator was not to be reached for a while: others may have this worker's work by now. */
  readonly onUnreachable: () => void
}

/** What a round has brought. */
export interface JoinedWork {
  readonly generation: number
  readonly memberId: string
  readonly isLeader: boolean
  readonly version: ProtocolVersion
  readonly leaderUrl: string
  /** An `AssignmentError`. */
  readonly error: number
  /** Work may start when this worker has read exactly so far. */
  readonly configOffset: number
  /** All that this worker is to run. */
  readonly work: Work
  readonly revoked: Work
  readonly delayMs: number
}

/** This worker's part in its group (Java's WorkerGroupMember and WorkerCoordinator). */
export class GroupMembership {
  readonly #options: GroupMembershipOptions
  readonly #cluster: Cluster
  readonly #member: GroupMember
  readonly #leader: GroupLeader
  /** As of the last round, with all that was given before and not revoked. */
  #assignment: Assignment | null = null
  #version: ProtocolVersion
  #lastGeneration = -1
  #unreachable: Timer | null = null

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
        // The next round tells what this worker still has.
        onLost: () => undefined,
        onContact: (error) => this.#onContact(error),
      },
    })
  }

  get isJoined(): boolean {
    return this.#member.state === 'stable'
  }

  /** Of the last round. */
  get version(): ProtocolVersion {
    return this.#version
  }

  /** Null: nobody has it, or this worker does not lead. */
  ownerUrl(connector: string, task: number | null): string | null {
    return this.#leader.ownerUrl(connector, task)
  }

  /** Takes part in a round. Rejects when that is impossible for good, or after `leave` and `close`. */
  async join(): Promise<JoinedWork> {
    this.#leader.forgetOwners()
    const round = await new Promise<JoinedRound>((resolve, reject) => {
      this.#member.join((error, joined) => {
        if (joined !== null) resolve(joined)
        else reject(error ?? new Error('no round'))
      })
    })
    return this.#onJoined(round)
  }

  /** What it had is not its own any more: the next round begins with nothing. */
  forgetWork(): void {
    this.#assignment = null
  }

  leave(reason: string): Promise<void> {
    return new Promise((resolve) => {
      this.#member.leave(reason, () => resolve())
    })
  }

  close(): void {
    this.#stopWaiting()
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
    round: AssignmentRound,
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

  #onJoined(round: JoinedRound): JoinedWork {
    const { generation, memberId, isLeader, protocol } = round
    const version = ConnectProtocol[protocol as ProtocolName]
    const given = decodeAssignment(round.assignment)
    const kept = version === 0 ? NO_WORK : (this.#assignment?.assigned ?? NO_WORK)
    const work = joinedWork(withoutWork(kept, given.revoked), given.assigned)
    this.#assignment = { ...given, assigned: work, revoked: NO_WORK }
    this.#version = version
    this.#lastGeneration = generation
    const { leaderUrl, error, configOffset, revoked, delayMs } = given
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
    if (error === null) return this.#stopWaiting()
    if (this.#unreachable !== null) return
    const { ports, heartbeatIntervalMs, onUnreachable } = this.#options
    this.#unreachable = ports.clock.after(heartbeatIntervalMs, 'connect.unreachable', () => {
      this.#unreachable = null
      onUnreachable()
    })
  }

  #stopWaiting(): void {
    if (this.#unreachable !== null) this.#options.ports.clock.cancel(this.#unreachable)
    this.#unreachable = null
  }
}

function offered(protocol: string): readonly ProtocolName[] {
  return OFFERED[protocol.toLowerCase()] ?? []
}
