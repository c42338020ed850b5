// Confluent's election protocol: a classic group of protocol type `sr`, with JSON metadata.
import { messageOf } from '../../src/base/errors.ts'
import { tryParseJson } from '../../src/base/lenient-json.ts'
import {
  Cluster,
  Coordinator,
  CoordinatorType,
  GroupMember,
  parseClientConfig,
  type AssignmentInput,
  type ClientPorts,
  type JoinResult,
  type Properties,
} from '../../src/client/index.ts'

const RETRY_MS = 1000
const DUPLICATE_URLS = 1

/** A member's metadata. The field names are those on the wire. */
export interface Identity {
  readonly version: 1
  readonly host: string
  readonly port: number
  readonly master_eligibility: boolean
  readonly scheme: string
  /** Whether the member is the current leader. */
  readonly leader?: boolean
}

interface Assignment {
  readonly version: 1
  readonly error: number
  readonly master: string | null
  readonly master_identity: Identity | null
}

export interface RegistryLeader {
  readonly url: string
  readonly isSelf: boolean
}

export interface ElectionOptions {
  readonly groupId: string
  /** Keeps the current leader, instead of choosing the smallest URL. */
  readonly isSticky: boolean
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly rebalanceTimeoutMs: number
}

export interface ElectionListener {
  /** The leader is null if no member is eligible. */
  onElected(leader: RegistryLeader | null): void
  onRebalance(): void
  /** The member keeps trying to join. */
  onProblem(message: string): void
}

export class LeaderElection {
  readonly #options: ElectionOptions
  readonly #listener: ElectionListener
  readonly #cluster: Cluster
  readonly #member: GroupMember
  #isLeader = false
  #isStopped = false

  constructor(
    options: ElectionOptions & { readonly identity: Identity; readonly client: Properties },
    ports: ClientPorts,
    listener: ElectionListener,
  ) {
    this.#options = options
    this.#listener = listener
    this.#cluster = new Cluster(parseClientConfig('admin', options.client).config, ports)
    const metadata = (): Buffer => encode({ ...options.identity, leader: this.#isLeader })
    this.#member = new GroupMember({
      ...options,
      cluster: this.#cluster,
      coordinator: new Coordinator(this.#cluster, CoordinatorType.GROUP, options.groupId),
      protocolType: 'sr',
      groupInstanceId: null,
      handler: {
        protocols: () => [{ name: 'v0', metadata: metadata() }],
        assign: (round, done) => done(null, this.#assign(round)),
        onRejoinNeeded: () => this.join(),
        onLost: () => (this.#isLeader = false),
      },
    })
  }

  get memberId(): string {
    return this.#member.memberId
  }

  join(): void {
    if (this.#isStopped || this.#member.state === 'joining') return
    this.#listener.onRebalance()
    this.#member.join((error, joined) => {
      if (this.#isStopped) return
      if (joined !== null) return this.#onJoined(joined)
      this.#listener.onProblem(`Cannot join group ${this.#options.groupId}: ${messageOf(error)}`)
      this.#cluster.ports.clock.after(RETRY_MS, 'registry.election.retry', () => this.join())
    })
  }

  /** Leaves the group, so that the others need not wait for the session to expire. */
  async leave(): Promise<void> {
    this.#isStopped = true
    await new Promise((resolve) => this.#member.leave('the registry is stopping', resolve))
  }

  close(): void {
    this.#isStopped = true
    this.#member.close()
    this.#cluster.close()
  }

  #assign({ members }: AssignmentInput): ReadonlyMap<string, Buffer> {
    const all = members.flatMap(({ memberId, metadata }) => {
      const identity = decode<Identity>(metadata)
      return typeof identity?.host !== 'string'
        ? []
        : [{ memberId, identity, url: urlOf(identity) }]
    })
    const eligible = all
      .filter(({ identity }) => identity.master_eligibility)
      .sort((a, b) => (a.url < b.url ? -1 : 1))
    const current = eligible.filter(({ identity }) => identity.leader === true)
    const [chosen] = this.#options.isSticky && current.length === 1 ? current : eligible
    const assignment = encode({
      version: 1,
      error: new Set(all.map(({ url }) => url)).size < all.length ? DUPLICATE_URLS : 0,
      master: chosen?.memberId ?? null,
      master_identity: chosen?.identity ?? null,
    } satisfies Assignment)
    return new Map(members.map(({ memberId }) => [memberId, assignment]))
  }

  #onJoined({ assignment, memberId }: JoinResult): void {
    const { error, master, master_identity: identity } = decode<Assignment>(assignment) ?? {}
    if (error === DUPLICATE_URLS) {
      this.#listener.onProblem(
        'Several instances advertise the same URL; check host.name and listeners',
      )
    }
    this.#isLeader = master === memberId
    this.#listener.onElected(identity ? { url: urlOf(identity), isSelf: this.#isLeader } : null)
  }
}

export function urlOf({ scheme, host, port }: Pick<Identity, 'scheme' | 'host' | 'port'>): string {
  return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}`
}

function encode(value: object): Buffer {
  return Buffer.from(JSON.stringify(value))
}

/** Returns null for the bytes of a member that is not a schema registry. */
function decode<Value>(bytes: Buffer): Value | null {
  return tryParseJson(bytes.toString())
}
