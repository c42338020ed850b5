import type { BrokerId, LeaderEpoch } from '../../../src/base/ids.ts'
import { electionOf, NO_NODE, type ElectionState } from './election-state.ts'
import type { ReplicaKey } from './voter-set.ts'

export interface ResignedFields {
  readonly epoch: LeaderEpoch
  readonly self: ReplicaKey
  readonly electionDeadlineMs: number
  /** The other voters, preferred successor first. EndQuorumEpoch is sent in this order. */
  readonly successors: readonly BrokerId[]
}

/**
 * The former leader of this epoch, after a shutdown, a restart or the loss of its majority. It
 * cannot vote or lead in this epoch again. At the deadline it becomes unattached in the next one.
 */
export class Resigned {
  readonly kind = 'resigned'
  readonly epoch: LeaderEpoch
  /** A resigned leader no longer advertises itself as the leader. */
  readonly leaderId: BrokerId = NO_NODE
  readonly self: ReplicaKey
  readonly electionDeadlineMs: number
  readonly successors: readonly BrokerId[]
  readonly #unackedVoters: Set<BrokerId>

  constructor(fields: ResignedFields) {
    this.epoch = fields.epoch
    this.self = fields.self
    this.electionDeadlineMs = fields.electionDeadlineMs
    this.successors = fields.successors
    this.#unackedVoters = new Set(fields.successors)
  }

  /** The stored state still records that this node led the epoch. */
  get election(): ElectionState {
    return electionOf(this.epoch, this.self.id, this.self)
  }

  /** The voters that have not acknowledged EndQuorumEpoch, preferred successor first. */
  get unackedVoters(): readonly BrokerId[] {
    return [...this.#unackedVoters]
  }

  onAcknowledged(voterId: BrokerId): void {
    this.#unackedVoters.delete(voterId)
  }

  canGrant(_candidate: ReplicaKey, isLogUpToDate: boolean, isPreVote: boolean): boolean {
    return isPreVote && isLogUpToDate
  }
}
