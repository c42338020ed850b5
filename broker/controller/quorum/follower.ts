import type { BrokerId, LeaderEpoch } from '../../../src/base/ids.ts'
import { electionOf, type ElectionState } from './election-state.ts'
import type { ReplicaKey } from './voter-set.ts'

export interface FollowerFields {
  readonly epoch: LeaderEpoch
  readonly leaderId: BrokerId
  readonly votedKey: ReplicaKey | null
  readonly fetchDeadlineMs: number
}

/** Fetches from a known leader. A voter starts a pre-vote when the fetch deadline passes. */
export class Follower {
  readonly kind = 'follower'
  readonly epoch: LeaderEpoch
  readonly leaderId: BrokerId
  readonly votedKey: ReplicaKey | null
  #fetchDeadlineMs: number
  /** Whether the last fetch from the leader succeeded. */
  #hasLeaderContact = false
  #failedFetches = 0

  constructor(fields: FollowerFields) {
    this.epoch = fields.epoch
    this.leaderId = fields.leaderId
    this.votedKey = fields.votedKey
    this.#fetchDeadlineMs = fields.fetchDeadlineMs
  }

  get election(): ElectionState {
    return electionOf(this.epoch, this.leaderId, this.votedKey)
  }

  get fetchDeadlineMs(): number {
    return this.#fetchDeadlineMs
  }

  /** The number of consecutive fetches that were rejected or lost their connection. */
  get failedFetches(): number {
    return this.#failedFetches
  }

  onFetched(fetchDeadlineMs: number): void {
    this.#fetchDeadlineMs = fetchDeadlineMs
    this.#hasLeaderContact = true
    this.#failedFetches = 0
  }

  /** The leader has probably failed, so this node now grants pre-votes. */
  onFetchFailed(): void {
    this.#hasLeaderContact = false
    this.#failedFetches += 1
  }

  /** The leader has resigned. This node starts an election at `atMs`. */
  onLeaderResigned(atMs: number): void {
    this.#hasLeaderContact = false
    this.#fetchDeadlineMs = atMs
  }

  /**
   * A follower never grants a vote, because its epoch already has a leader. It grants a pre-vote
   * only after losing contact with that leader (KIP-996).
   */
  canGrant(_candidate: ReplicaKey, isLogUpToDate: boolean, isPreVote: boolean): boolean {
    return isPreVote && isLogUpToDate && !this.#hasLeaderContact
  }
}
