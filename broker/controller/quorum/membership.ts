import type { BrokerId, Offset } from '../../../src/base/ids.ts'
import type { Address } from '../../../src/ports/network.ts'
import type { RaftLog } from './raft-log.ts'
import type { RaftOptions } from './raft-options.ts'
import {
  DYNAMIC_KRAFT_VERSION,
  findEndpoint,
  isSameAddress,
  SUPPORTED_KRAFT_VERSIONS,
  VoterSet,
  type ReplicaKey,
  type Voter,
} from './voter-set.ts'

export type MembershipOptions = Pick<RaftOptions, 'nodeId' | 'directoryId' | 'quorum'>
export type MembershipLog = Pick<RaftLog, 'voterHistory' | 'committedEnd' | 'endOffset'>

/**
 * Says who the voters are and how to reach them. The voters are those of the latest VotersRecord.
 * Without one, they are those that the directory was formatted with, or `controller.quorum.voters`.
 */
export class Membership {
  readonly self: ReplicaKey
  readonly #quorum: RaftOptions['quorum']
  readonly #log: MembershipLog
  readonly #configured: VoterSet
  readonly #formatted: VoterSet | null
  /** The last address reported for a leader, which this node's log may not have yet. */
  #leader: { readonly id: BrokerId; readonly address: Address } | null = null

  constructor({ nodeId, directoryId, quorum }: MembershipOptions, log: MembershipLog) {
    this.self = { id: nodeId, directoryId }
    this.#quorum = quorum
    this.#log = log
    this.#configured = VoterSet.fromConfig(quorum.staticVoters, quorum.listenerName)

    // A dynamic quorum's first batch has its voters. A log without them belongs to the static one.
    const hasRunStatic = this.#configured.size > 0 && log.endOffset > 0
    this.#formatted = hasRunStatic ? null : quorum.initialVoters
  }

  get voters(): VoterSet {
    return this.#log.voterHistory.latest?.voters ?? this.#formatted ?? this.#configured
  }

  get kraftVersion(): number {
    return this.voters === this.#configured ? 0 : DYNAMIC_KRAFT_VERSION
  }

  /** The offset of the latest VotersRecord; -1 if there is none. */
  get votersOffset(): Offset {
    return this.#log.voterHistory.latest?.offset ?? -1
  }

  /** The first of `controller.listener.names`, through which nodes reach each other. */
  get listenerName(): string {
    return this.#quorum.listenerName
  }

  get isController(): boolean {
    return this.#quorum.endpoints.length > 0
  }

  get isVoter(): boolean {
    return this.voters.isVoter(this.self)
  }

  /**
   * Whether this node starts elections. A removed voter does so until the removal is committed,
   * without its own vote. The remaining voters may lack that record, and then cannot win without
   * this node's vote, which their shorter logs do not get (section 4.2.2 of Ongaro's thesis).
   */
  get canLead(): boolean {
    if (this.isVoter) return true
    if (this.votersOffset < this.#log.committedEnd) return false

    const previous = this.#log.voterHistory.before(this.votersOffset)
    return previous?.voters.isVoter(this.self) ?? false
  }

  /** This node as it describes itself. A listener without a host or port keeps its stored one. */
  get ownVoter(): Voter {
    const endpoints = this.#quorum.endpoints.map(({ name, host, port }) => {
      const stored = this.#storedAddress(this.self.id, name)
      return {
        name,
        host: host === '' ? (stored?.host ?? 'localhost') : host,
        port: port === 0 ? (stored?.port ?? 0) : port,
      }
    })
    return { ...this.self, endpoints, kraftVersions: SUPPORTED_KRAFT_VERSIONS }
  }

  /**
   * `controller.quorum.voters` wins over the log, so that a whole quorum can restart on other
   * ports, as a test cluster does. Kafka ignores that setting at kraft.version 1.
   */
  addressOf(id: BrokerId, listenerName = this.listenerName): Address | null {
    const configured = findEndpoint(this.#configured.get(id)?.endpoints ?? [], listenerName)
    if (configured !== null) return configured

    if (id === this.#leader?.id && listenerName === this.listenerName) return this.#leader.address
    return this.#storedAddress(id, listenerName)
  }

  /** Remembers the address that came with a report of the current leader. */
  learnLeader(id: BrokerId, address: Address | null): void {
    if (address !== null && id !== this.self.id) this.#leader = { id, address }
    else if (id !== this.#leader?.id) this.#leader = null
  }

  /** The nodes that may know a newer leader than `leaderId`: the voters and bootstrap servers. */
  contacts(leaderId: BrokerId): readonly Address[] {
    const excluded = [this.self.id, leaderId].flatMap((id) => this.addressOf(id) ?? [])
    const voters = this.voters.ids.flatMap((id) => this.addressOf(id) ?? [])

    const contacts: Address[] = []
    for (const address of [...voters, ...this.#quorum.bootstrapServers]) {
      const isListed = [...excluded, ...contacts].some((each) => isSameAddress(each, address))
      if (!isListed) contacts.push(address)
    }
    return contacts
  }

  #storedAddress(id: BrokerId, listenerName: string): Address | null {
    return findEndpoint(this.voters.get(id)?.endpoints ?? [], listenerName)
  }
}
