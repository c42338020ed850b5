import { assert } from '../../../src/base/assert.ts'
import type { BrokerId } from '../../../src/base/ids.ts'
import type { VoterSet } from './voter-set.ts'

/** The results of one round of votes or pre-votes. A rejection may change; a grant is final. */
export class VoteTally {
  /** The voters at the start of the round. */
  readonly voters: VoterSet
  readonly #votes = new Map<BrokerId, boolean>()

  constructor(voters: VoterSet) {
    this.voters = voters
  }

  record(voterId: BrokerId, isGranted: boolean): void {
    assert(this.voters.has(voterId), `Node ${voterId} is not a voter`)
    if (this.#votes.get(voterId) === true) return
    this.#votes.set(voterId, isGranted)
  }

  has(voterId: BrokerId): boolean {
    return this.#votes.has(voterId)
  }

  get isGranted(): boolean {
    return this.granting().length >= this.voters.majority
  }

  /** Whether so many voters have rejected that a majority is impossible. */
  get isRejected(): boolean {
    const rejections = this.#votes.size - this.granting().length
    return this.voters.size - rejections < this.voters.majority
  }

  /** The voters that granted the vote, in ascending order. */
  granting(): readonly BrokerId[] {
    return this.voters.ids.filter((id) => this.#votes.get(id) === true)
  }

  /** The voters that have not responded, in ascending order. */
  pendingVoters(): readonly BrokerId[] {
    return this.voters.ids.filter((id) => !this.#votes.has(id))
  }
}
