import { assert } from '../../../src/base/assert.ts'
import type { BrokerId, LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { EventSink } from '../../../src/ports/events.ts'
import type { Random } from '../../../src/ports/random.ts'
import type { Store } from '../../../src/ports/store.ts'
import { Candidate } from './candidate.ts'
import {
  fromStored,
  isSameElection,
  NO_NODE,
  toStored,
  votedKeyOf,
  type ElectionState,
} from './election-state.ts'
import { Follower } from './follower.ts'
import { Leader } from './leader.ts'
import type { Membership } from './membership.ts'
import { Prospective, type ProspectiveFields } from './prospective.ts'
import type { RaftConfig } from './raft-options.ts'
import { Resigned } from './resigned.ts'
import { Unattached } from './unattached.ts'
import { VoteTally } from './vote-tally.ts'
import type { ReplicaKey } from './voter-set.ts'

export const QUORUM_STATE_KEY = 'quorum-state'
const MAX_EPOCH = 0x7fff_ffff

export type Role = Unattached | Prospective | Candidate | Leader | Follower | Resigned
export type RoleKind = Role['kind']

export interface QuorumStateOptions {
  readonly membership: Membership
  readonly config: RaftConfig
  readonly clock: Clock
  readonly random: Random
  readonly store: Store
  readonly events: EventSink
  /** Called when a write of the state completes or fails, but never during a transition. */
  readonly onStored: (error: Error | null) => void
}

/** Legal transitions within an epoch. Any role may become unattached or follower in a later one. */
const WITHIN_EPOCH: Readonly<Record<RoleKind, readonly RoleKind[]>> = {
  unattached: ['unattached', 'prospective', 'follower'],
  prospective: ['unattached', 'prospective', 'follower'],
  candidate: ['prospective', 'leader', 'follower'],
  leader: ['resigned'],
  follower: ['prospective'],
  resigned: [],
}

const TO_HIGHER_EPOCH: ReadonlySet<RoleKind> = new Set<RoleKind>(['unattached', 'follower'])

/**
 * Holds this node's role, checks every transition and persists the election state (KIP-595,
 * KIP-996).
 *
 *   from         to           when
 *   any          unattached   it sees a higher epoch whose leader is unknown
 *   any          follower     it learns the leader of a higher epoch
 *   unattached   unattached   it votes for a candidate in its epoch
 *   unattached   prospective  the election timeout expires (voters only)
 *   unattached   follower     it learns the leader of its epoch
 *   prospective  prospective  it votes for a candidate in its epoch
 *   prospective  unattached   the pre-vote fails or times out and no leader is known
 *   prospective  follower     the same with a known leader, or it learns the epoch's leader
 *   prospective  candidate    a majority grants the pre-vote (epoch + 1)
 *   candidate    prospective  the election fails or times out
 *   candidate    leader       a majority grants the vote
 *   candidate    follower     another voter wins the epoch
 *   leader       resigned     it shuts down or is removed, or no majority fetches for 1.5 timeouts
 *   follower     prospective  fetches time out or fail twice, or the leader resigns (voters only)
 *   resigned     unattached   the election timeout expires (epoch + 1)
 *
 * After a restart, a former leader is resigned, a follower is a follower again, and a node that
 * voted for itself is a candidate. Any other node is unattached and keeps its vote.
 *
 * A transition that changes the election state writes it to the store. `Raft` holds all requests
 * and responses until that write is durable, so a crash cannot undo a vote or lower the epoch.
 */
export class QuorumState {
  readonly #options: QuorumStateOptions
  readonly #self: ReplicaKey
  #role: Role
  #stored: ElectionState
  #version = 0
  #durableVersion = 0

  constructor(options: QuorumStateOptions, lastLogEpoch: LeaderEpoch, isLogEmpty: boolean) {
    this.#options = options
    this.#self = options.membership.self
    const found = options.store.get(QUORUM_STATE_KEY)
    this.#stored = fromStored(found)
    this.#role = this.#restored(lastLogEpoch, isLogEmpty)
    // The stored state may not be durable yet if the previous process died during a sync.
    if (found !== undefined) this.#sync()
    this.#persist(this.#role.election)
  }

  get role(): Role {
    return this.#role
  }

  get epoch(): LeaderEpoch {
    return this.#role.epoch
  }

  /** -1 if the leader is unknown, which includes a leader that has resigned. */
  get leaderId(): BrokerId {
    return this.#role.leaderId
  }

  /** The stored vote for the current epoch, or -1. */
  get votedFor(): BrokerId {
    return this.#stored.votedId
  }

  /** Incremented by each write of the state. Outgoing messages wait for it to be durable. */
  get version(): number {
    return this.#version
  }

  get durableVersion(): number {
    return this.#durableVersion
  }

  get isDurable(): boolean {
    return this.#durableVersion === this.#version
  }

  /** The timeout is random in [t, 2t), so that voters rarely start elections together. */
  electionDeadlineMs(): number {
    const { config, clock, random } = this.#options
    const timeoutMs = config.electionTimeoutMs
    return clock.monoMs() + timeoutMs + (timeoutMs > 0 ? random.below(timeoutMs) : 0)
  }

  /** `deadlineMs` is the election deadline. By default the current deadline is kept. */
  becomeUnattached(epoch: LeaderEpoch, deadlineMs?: number): void {
    const votedKey = epoch === this.epoch ? this.#votedKey() : null
    const electionDeadlineMs = deadlineMs ?? this.#remainingDeadlineMs()
    this.#transitionTo(new Unattached(epoch, votedKey, electionDeadlineMs))
  }

  voteFor(candidate: ReplicaKey): void {
    const role = this.#role
    assert(
      role.kind === 'unattached' || role.kind === 'prospective',
      `A node cannot vote in the ${role.kind} role`,
    )
    assert(role.votedKey === null, 'A node can vote only once per epoch')
    assert(role.leaderId === NO_NODE, 'A node cannot vote once the leader is known')
    const deadlineMs = this.electionDeadlineMs()
    this.#transitionTo(
      role.kind === 'unattached'
        ? new Unattached(role.epoch, candidate, deadlineMs)
        : new Prospective({ ...fieldsOf(role), votedKey: candidate }),
    )
    this.#options.events.emit('quorum.voted', { epoch: role.epoch, candidate: candidate.id })
  }

  /** Starts a pre-vote in the current epoch. The node's own pre-vote counts immediately. */
  becomeProspective(): void {
    const { voters, isVoter, canLead } = this.#options.membership
    assert(canLead || this.#role.kind === 'candidate', 'An observer cannot start an election')
    const tally = new VoteTally(voters)
    if (isVoter) tally.record(this.#self.id, true)
    this.#transitionTo(
      new Prospective({
        epoch: this.epoch,
        leaderId: this.leaderId,
        votedKey: this.#votedKey(),
        electionDeadlineMs: this.electionDeadlineMs(),
        tally,
      }),
    )
  }

  /** Starts the next epoch with a vote for this node. */
  becomeCandidate(): void {
    const { membership, events } = this.#options
    assert(membership.canLead, 'An observer cannot be a candidate')
    const epoch = this.epoch + 1
    assert(epoch <= MAX_EPOCH, 'The quorum epoch has overflowed')
    const tally = new VoteTally(membership.voters)
    this.#transitionTo(new Candidate(epoch, this.#self, this.electionDeadlineMs(), tally))
    events.emit('quorum.voted', { epoch, candidate: this.#self.id })
  }

  /** `epochStartOffset` is the offset at which the LeaderChange record will be appended. */
  becomeLeader(epochStartOffset: Offset): Leader {
    const role = this.#role
    assert(role.kind === 'candidate' && role.tally.isGranted, 'Only an elected candidate can lead')
    assert(this.isDurable, 'A candidate cannot lead before its own vote is durable')
    const { membership, clock, config, events } = this.#options
    const leader = new Leader({
      epoch: role.epoch,
      self: this.#self,
      voters: membership.voters,
      granting: role.tally.granting(),
      epochStartOffset,
      nowMs: clock.monoMs(),
      fetchTimeoutMs: config.fetchTimeoutMs,
    })
    events.emit('quorum.elected', {
      epoch: role.epoch,
      leader: this.#self.id,
      granting: leader.granting,
      startOffset: epochStartOffset,
    })
    this.#transitionTo(leader)
    return leader
  }

  becomeFollower(epoch: LeaderEpoch, leaderId: BrokerId): void {
    assert(leaderId !== this.#self.id, 'A node cannot follow itself')
    const isSameEpoch = epoch === this.epoch
    assert(
      !isSameEpoch || this.leaderId === NO_NODE || this.leaderId === leaderId,
      `Epoch ${epoch} has two leaders: ${this.leaderId} and ${leaderId}`,
    )
    const { clock, config } = this.#options
    this.#transitionTo(
      new Follower({
        epoch,
        leaderId,
        votedKey: isSameEpoch ? this.#votedKey() : null,
        fetchDeadlineMs: clock.monoMs() + config.fetchTimeoutMs,
      }),
    )
  }

  /** `firstSuccessor` is listed first, ahead of voters with longer logs. */
  becomeResigned(reason: string, firstSuccessor?: BrokerId): void {
    const role = this.#role
    assert(role.kind === 'leader', `A node cannot resign in the ${role.kind} role`)
    this.#options.events.emit('quorum.resigned', {
      epoch: role.epoch,
      leader: this.#self.id,
      reason,
    })
    const successors = role.successors()
    const isFirst = (id: BrokerId): boolean => id === firstSuccessor
    this.#transitionTo(
      new Resigned({
        epoch: role.epoch,
        self: this.#self,
        electionDeadlineMs: this.electionDeadlineMs(),
        successors: [...successors.filter(isFirst), ...successors.filter((id) => !isFirst(id))],
      }),
    )
  }

  #restored(lastLogEpoch: LeaderEpoch, isLogEmpty: boolean): Role {
    const { clock, config, membership } = this.#options
    const { voters, isVoter, canLead } = membership
    const { leaderEpoch: epoch, leaderId } = this.#stored
    const votedKey = votedKeyOf(this.#stored)
    const isSelfVote = votedKey?.id === this.#self.id
    const deadlineMs = membership.isController ? this.electionDeadlineMs() : Infinity
    if (lastLogEpoch > epoch) return new Unattached(lastLogEpoch, null, deadlineMs)
    if (isVoter && voters.size === 1) return new Unattached(epoch, votedKey, clock.monoMs())
    const hasLed = leaderId === this.#self.id || (isSelfVote && lastLogEpoch === epoch)
    if (canLead && hasLed) {
      const successors = voters.othersThan(this.#self.id)
      return new Resigned({ epoch, self: this.#self, electionDeadlineMs: deadlineMs, successors })
    }
    if (membership.addressOf(leaderId) !== null && leaderId !== this.#self.id) {
      const fetchDeadlineMs = clock.monoMs() + config.fetchTimeoutMs
      return new Follower({ epoch, leaderId, votedKey, fetchDeadlineMs })
    }
    if (canLead && isSelfVote) {
      return new Candidate(epoch, this.#self, deadlineMs, new VoteTally(voters))
    }
    const isNew = epoch === 0 && isLogEmpty && this.#self.id === voters.ids[0]
    return new Unattached(epoch, votedKey, isNew ? clock.monoMs() : deadlineMs)
  }

  #transitionTo(next: Role): void {
    const last = this.#role
    this.#assertLegal(last, next)
    this.#role = next
    this.#persist(next.election)
    const { events } = this.#options
    if (next.kind !== last.kind) {
      events.emit('quorum.role-changed', { epoch: next.epoch, from: last.kind, to: next.kind })
    }
    const isNewLeader = next.leaderId !== last.leaderId || next.epoch !== last.epoch
    if (isNewLeader && next.leaderId !== NO_NODE) {
      events.emit('quorum.leader-changed', { epoch: next.epoch, leader: next.leaderId })
    }
  }

  #assertLegal(last: Role, next: Role): void {
    const transition = `${last.kind} of epoch ${last.epoch} to ${next.kind} of epoch ${next.epoch}`
    assert(next.epoch >= last.epoch, `The epoch must not decrease: ${transition}`)
    const isCandidacy = last.kind === 'prospective' && next.kind === 'candidate'
    const isLegal =
      next.epoch === last.epoch
        ? WITHIN_EPOCH[last.kind].includes(next.kind)
        : TO_HIGHER_EPOCH.has(next.kind) || isCandidacy
    assert(isLegal, `Illegal transition from ${transition}`)
  }

  #persist(election: ElectionState): void {
    if (isSameElection(election, this.#stored)) return
    this.#stored = election
    this.#options.store.put(QUORUM_STATE_KEY, toStored(election))
    this.#sync()
  }

  #sync(): void {
    this.#version += 1
    const version = this.#version
    const { store, onStored } = this.#options
    store.sync((error) => {
      if (error === null) this.#durableVersion = Math.max(this.#durableVersion, version)
      onStored(error)
    })
  }

  #votedKey(): ReplicaKey | null {
    return votedKeyOf(this.#role.election)
  }

  /** A higher epoch does not reset the timer, or a losing candidate could starve this voter. */
  #remainingDeadlineMs(): number {
    const role = this.#role
    const isWaiting = role.kind !== 'leader' && role.kind !== 'follower'
    return isWaiting ? role.electionDeadlineMs : this.electionDeadlineMs()
  }
}

function fieldsOf(role: Prospective): ProspectiveFields {
  const { epoch, leaderId, votedKey, electionDeadlineMs, tally } = role
  return { epoch, leaderId, votedKey, electionDeadlineMs, tally }
}
