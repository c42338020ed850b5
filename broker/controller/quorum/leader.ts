import { assert, present } from '../../../src/base/assert.ts'
import type { BrokerId, LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import { ZERO_UUID } from '../../../src/base/uuid.ts'
import { electionOf, type ElectionState } from './election-state.ts'
import { ReplicaProgress, type FetchObservation } from './replica-progress.ts'
import type { ReplicaKey, VoterSet } from './voter-set.ts'

const MAX_OBSERVERS = 1000
const OBSERVER_SESSION_MS = 300_000
const CHECK_QUORUM_FACTOR = 1.5

export interface LeaderFields {
  readonly epoch: LeaderEpoch
  readonly self: ReplicaKey
  readonly voters: VoterSet
  /** The voters that elected this leader, in ascending order. */
  readonly granting: readonly BrokerId[]
  /** The offset of this epoch's LeaderChange record. */
  readonly epochStartOffset: Offset
  readonly nowMs: number
  readonly fetchTimeoutMs: number
}

/**
 * The leader of one epoch. It tracks each replica's progress, advances the high watermark and
 * detects when a majority has stopped fetching.
 */
export class Leader {
  readonly kind = 'leader'
  readonly epoch: LeaderEpoch
  readonly leaderId: BrokerId
  readonly granting: readonly BrokerId[]
  readonly epochStartOffset: Offset
  readonly #self: ReplicaKey
  readonly #voters: VoterSet
  readonly #fetchTimeoutMs: number
  readonly #others = new Map<BrokerId, ReplicaProgress>()
  readonly #observers = new Map<BrokerId, ReplicaProgress>()
  /** The voters that have fetched since the check quorum deadline was last reset. */
  readonly #fetched = new Set<BrokerId>()
  #checkQuorumDeadlineMs: number
  #durableEnd: Offset = -1
  #highWatermark: Offset = -1

  constructor(fields: LeaderFields) {
    this.epoch = fields.epoch
    this.leaderId = fields.self.id
    this.granting = fields.granting
    this.epochStartOffset = fields.epochStartOffset
    this.#self = fields.self
    this.#voters = fields.voters
    this.#fetchTimeoutMs = fields.fetchTimeoutMs
    for (const id of fields.voters.othersThan(fields.self.id)) {
      this.#others.set(id, new ReplicaProgress({ id, directoryId: ZERO_UUID }))
    }
    this.#checkQuorumDeadlineMs = this.#quorumDeadline(fields.nowMs)
  }

  get election(): ElectionState {
    return electionOf(this.epoch, this.leaderId, this.#self)
  }

  /**
   * -1 until a majority has a record of this epoch. Until then a future leader could still
   * overwrite records of earlier epochs, even those on a majority, so they are not committed.
   */
  get highWatermark(): Offset {
    return this.#highWatermark
  }

  /** The leader resigns unless a majority fetches by this time. `Infinity` for a sole voter. */
  get checkQuorumDeadlineMs(): number {
    return this.#checkQuorumDeadlineMs
  }

  get voterProgress(): readonly ReplicaProgress[] {
    return [...this.#others.values()]
  }

  get observerProgress(): readonly ReplicaProgress[] {
    return [...this.#observers.values()].sort((a, b) => a.key.id - b.key.id)
  }

  /** Records the leader's own durable end offset. Returns true if the high watermark moved. */
  onDurable(endOffset: Offset): boolean {
    this.#durableEnd = endOffset
    return this.#advance()
  }

  /** Records a fetch from a log that has not diverged. True if the high watermark moved. */
  onFetch(key: ReplicaKey, fetch: FetchObservation): boolean {
    const voter = this.#others.get(key.id)
    if (voter === undefined) {
      this.#observer(key, fetch.nowMs).onFetch(key, fetch)
      return false
    }
    voter.onFetch(key, fetch)
    this.onVoterContact(key.id, fetch.nowMs)
    return this.#advance()
  }

  /** Any fetch in this epoch shows that the voter can reach the leader (check quorum). */
  onVoterContact(voterId: BrokerId, nowMs: number): void {
    if (!this.#others.has(voterId)) return
    this.#fetched.add(voterId)
    if (this.#fetched.size < this.#voters.majority - 1) return
    this.#fetched.clear()
    this.#checkQuorumDeadlineMs = this.#quorumDeadline(nowMs)
  }

  /** BeginQuorumEpoch is due for a new voter, and again after half a fetch timeout of silence. */
  announcementDueMs(voterId: BrokerId): number {
    const voter = present(this.#others.get(voterId), `voter ${voterId}`)
    return Math.max(voter.lastFetchMs, voter.announcedAtMs) + this.#fetchTimeoutMs / 2
  }

  onAnnounced(voterId: BrokerId, nowMs: number): void {
    present(this.#others.get(voterId), `voter ${voterId}`).announcedAtMs = nowMs
  }

  /** The other voters, longest log first. */
  successors(): readonly BrokerId[] {
    return [...this.#others.values()]
      .sort((a, b) => b.endOffset - a.endOffset || a.key.id - b.key.id)
      .map((voter) => voter.key.id)
  }

  canGrant(): boolean {
    return false
  }

  #advance(): boolean {
    // Fast path: an idle quorum fetches continuously but rarely has anything to commit.
    if (!this.#isMajorityAhead()) return false
    const ends = [this.#durableEnd, ...this.voterProgress.map((voter) => voter.endOffset)]
    ends.sort((a, b) => b - a)
    const candidate = present(ends[this.#voters.majority - 1], 'the offset of a majority')
    if (candidate <= this.epochStartOffset || candidate <= this.#highWatermark) return false
    this.#highWatermark = candidate
    return true
  }

  #isMajorityAhead(): boolean {
    let ahead = this.#durableEnd > this.#highWatermark ? 1 : 0
    for (const voter of this.#others.values()) if (voter.endOffset > this.#highWatermark) ahead += 1
    return ahead >= this.#voters.majority
  }

  #quorumDeadline(nowMs: number): number {
    if (this.#voters.size === 1) return Infinity
    return nowMs + this.#fetchTimeoutMs * CHECK_QUORUM_FACTOR
  }

  #observer(key: ReplicaKey, nowMs: number): ReplicaProgress {
    const known = this.#observers.get(key.id)
    if (known !== undefined) return known
    for (const [id, observer] of this.#observers) {
      if (nowMs - observer.lastFetchMs > OBSERVER_SESSION_MS) this.#observers.delete(id)
    }
    if (this.#observers.size >= MAX_OBSERVERS) {
      const oldest = this.#observers.keys().next().value
      assert(oldest !== undefined, 'A full map must have a first key')
      this.#observers.delete(oldest)
    }
    const added = new ReplicaProgress(key)
    this.#observers.set(key.id, added)
    return added
  }
}
