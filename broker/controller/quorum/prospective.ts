import type { BrokerId, LeaderEpoch } from '../../../src/base/ids.ts'
import { electionOf, NO_NODE, type ElectionState } from './election-state.ts'
import { isSameReplica, type ReplicaKey } from './voter-set.ts'
import type { VoteTally } from './vote-tally.ts'

export interface ProspectiveFields {
  readonly epoch: LeaderEpoch
  /** The leader of this epoch, which has stopped responding, or -1. */
  readonly leaderId: BrokerId
  readonly votedKey: ReplicaKey | null
  readonly electionDeadlineMs: number
  readonly tally: VoteTally
}

/**
 * A voter that requests pre-votes. It does not raise its epoch until a majority would vote for it,
 * so a node that was only partitioned cannot depose a healthy leader (KIP-996).
 */
export class Prospective {
  readonly kind = 'prospective'
  readonly epoch: LeaderEpoch
  readonly leaderId: BrokerId
  readonly votedKey: ReplicaKey | null
  readonly electionDeadlineMs: number
  readonly tally: VoteTally

  constructor(fields: ProspectiveFields) {
    this.epoch = fields.epoch
    this.leaderId = fields.leaderId
    this.votedKey = fields.votedKey
    this.electionDeadlineMs = fields.electionDeadlineMs
    this.tally = fields.tally
  }

  get election(): ElectionState {
    return electionOf(this.epoch, this.leaderId, this.votedKey)
  }

  /** Like a follower, it rejects a standard vote if it knows the leader of this epoch. */
  canGrant(candidate: ReplicaKey, isLogUpToDate: boolean, isPreVote: boolean): boolean {
    if (isPreVote) return isLogUpToDate
    if (this.votedKey !== null) return isSameReplica(this.votedKey, candidate)
    return this.leaderId === NO_NODE && isLogUpToDate
  }
}
