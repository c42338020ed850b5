import { assert, present } from '../../../src/base/assert.ts'
import type { BrokerId, LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import { electionOf, type ElectionState } from './election-state.ts'
import { ReplicaProgress, type FetchObservation } from './replica-progress.ts'
import type { ReplicaKey, Voter, VoterSet } from './voter-set.ts'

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
 * detects when a majority has stopped fetching. A leader that has removed itself from the voters
 * leads until that is committed, and is not part of any majority (KIP-853).
 */
export class Leader {
  readonly kind = 'leader'
  readonly epoch: LeaderEpoch
  readonly leaderId: BrokerId
  readonly granting: readonly BrokerId[]
  readonly epochStartOffset: Offset
  readonly #self: ReplicaKey
  readonly #fetchTimeoutMs: number
  #voters: VoterSet
  #others = new Map<BrokerId, ReplicaProgress>()
  /** By `observerKey`, because a node may appear with its old and its new disk. */
  readonly #observers = new Map<string, ReplicaProgress>()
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
    this.#assignProgress()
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
    const voter = this.#voterOf(key)
    if (voter === undefined) {
      this.#observer(key, fetch.nowMs).onFetch(key, fetch)
      return false
    }
    voter.onFetch(key, fetch)
    this.onVoterContact(key, fetch.nowMs)
    return this.#advance()
  }

  /** Any fetch in this epoch shows that the voter can reach the leader (check quorum). */
  onVoterContact(key: ReplicaKey, nowMs: number): void {
    if (this.#voterOf(key) === undefined) return
    this.#fetched.add(key.id)
    if (this.#fetched.size + (this.#isVoter ? 1 : 0) < this.#voters.majority) return
    this.#fetched.clear()
    this.#checkQuorumDeadlineMs = this.#quorumDeadline(nowMs)
  }

  /** Switches to the voters that were just appended. Returns true if the high watermark moved. */
  onVoters(voters: VoterSet, nowMs: number): boolean {
    if (voters === this.#voters) return false

    this.#voters = voters
    this.#assignProgress()
    this.#fetched.clear()
    this.#checkQuorumDeadlineMs = this.#quorumDeadline(nowMs)
    return this.#advance()
  }

  /** Keeps what a static voter has said about itself, for the upgrade of kraft.version. */
  onDescribed(voter: Voter): void {
    const progress = this.#others.get(voter.id)
    if (progress !== undefined) progress.description = voter
  }

  /** Whether an observer has reached the end of the log at some time in this epoch. */
  hasCaughtUp(key: ReplicaKey): boolean {
    const observer = this.#observers.get(observerKey(key))
    return observer !== undefined && observer.lastCaughtUpTimestampMs >= 0
  }

  /** BeginQuorumEpoch is due for a new voter, and again after half a fetch timeout of silence. */
  announcementDueMs(voterId: BrokerId): number {
    const voter = present(this.#others.get(voterId), `voter ${voterId}`)
    return Math.max(voter.lastFetchMs, voter.announcedAtMs) + this.#fetchTimeoutMs / 2
  }

  onAnnounced(voterId: BrokerId, nowMs: number): void {
    const voter = this.#others.get(voterId)
    if (voter !== undefined) voter.announcedAtMs = nowMs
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

  get #isVoter(): boolean {
    return this.#voters.isVoter(this.#self)
  }

  #voterOf(key: ReplicaKey): ReplicaProgress | undefined {
    return this.#voters.isVoter(key) ? this.#others.get(key.id) : undefined
  }

  /** A replica keeps its progress when it changes from an observer to a voter, or back. */
  #assignProgress(): void {
    for (const progress of this.#others.values()) {
      this.#observers.set(observerKey(progress.key), progress)
    }

    this.#others = new Map()
    for (const { id, directoryId } of this.#voters.all) {
      if (id === this.#self.id) continue

      const key = { id, directoryId }
      this.#others.set(id, this.#observers.get(observerKey(key)) ?? new ReplicaProgress(key))
      this.#observers.delete(observerKey(key))
    }
  }

  #advance(): boolean {
    // Fast path: an idle quorum fetches continuously but rarely has anything to commit.
    if (!this.#isMajorityAhead()) return false
    const ends = this.voterProgress.map((voter) => voter.endOffset)
    if (this.#isVoter) ends.push(this.#durableEnd)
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
    if (this.#others.size === 0) return Infinity
    return nowMs + this.#fetchTimeoutMs * CHECK_QUORUM_FACTOR
  }

  #observer(key: ReplicaKey, nowMs: number): ReplicaProgress {
    const known = this.#observers.get(observerKey(key))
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
    this.#observers.set(observerKey(key), added)
    return added
  }
}

function observerKey({ id, directoryId }: ReplicaKey): string {
  return `${id}:${directoryId}`
}
