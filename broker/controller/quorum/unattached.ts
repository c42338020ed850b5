import type { BrokerId, LeaderEpoch } from '../../../src/base/ids.ts'
import { electionOf, NO_NODE, type ElectionState } from './election-state.ts'
import { isSameReplica, type ReplicaKey } from './voter-set.ts'

/** Knows no leader for its epoch, but may have voted. A voter starts a pre-vote at the deadline. */
export class Unattached {
  readonly kind = 'unattached'
  readonly epoch: LeaderEpoch
  readonly leaderId: BrokerId = NO_NODE
  readonly votedKey: ReplicaKey | null
  /** Monotonic. An observer lets it pass. */
  readonly electionDeadlineMs: number

  constructor(epoch: LeaderEpoch, votedKey: ReplicaKey | null, electionDeadlineMs: number) {
    this.epoch = epoch
    this.votedKey = votedKey
    this.electionDeadlineMs = electionDeadlineMs
  }

  get election(): ElectionState {
    return electionOf(this.epoch, NO_NODE, this.votedKey)
  }

  canGrant(candidate: ReplicaKey, isLogUpToDate: boolean, isPreVote: boolean): boolean {
    if (isPreVote || this.votedKey === null) return isLogUpToDate
    return isSameReplica(this.votedKey, candidate)
  }
}
