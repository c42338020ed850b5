import type { BrokerId, LeaderEpoch } from '../../../src/base/ids.ts'
import { electionOf, NO_NODE, type ElectionState } from './election-state.ts'
import type { ReplicaKey } from './voter-set.ts'
import type { VoteTally } from './vote-tally.ts'

/** A voter that has started a new epoch and requests votes. Its own vote counts once durable. */
export class Candidate {
  readonly kind = 'candidate'
  readonly epoch: LeaderEpoch
  readonly leaderId: BrokerId = NO_NODE
  readonly self: ReplicaKey
  readonly electionDeadlineMs: number
  readonly tally: VoteTally
  #backoffUntilMs: number | null = null

  constructor(epoch: LeaderEpoch, self: ReplicaKey, electionDeadlineMs: number, tally: VoteTally) {
    this.epoch = epoch
    this.self = self
    this.electionDeadlineMs = electionDeadlineMs
    this.tally = tally
  }

  get election(): ElectionState {
    return electionOf(this.epoch, NO_NODE, this.self)
  }

  /** When to retry after a lost election; null until the election is lost. */
  get backoffUntilMs(): number | null {
    return this.#backoffUntilMs
  }

  backOff(untilMs: number): void {
    this.#backoffUntilMs = untilMs
  }

  /** A candidate has already voted for itself in this epoch, so it grants only pre-votes. */
  canGrant(_candidate: ReplicaKey, isLogUpToDate: boolean, isPreVote: boolean): boolean {
    return isPreVote && isLogUpToDate
  }
}
