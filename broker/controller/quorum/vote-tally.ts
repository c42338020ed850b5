import { assert } from '../../../src/base/assert.ts'
import type { BrokerId } from '../../../src/base/ids.ts'
import type { VoterSet } from './voter-set.ts'

/** The results of one round of votes or pre-votes. A rejection may change; a grant is final. */
export class VoteTally {
  readonly #voters: VoterSet
  readonly #answers = new Map<BrokerId, boolean>()

  constructor(voters: VoterSet) {
    this.#voters = voters
  }

  record(voterId: BrokerId, isGranted: boolean): void {
    assert(this.#voters.has(voterId), `${voterId} is no voter`)
    if (this.#answers.get(voterId) === true) return
    this.#answers.set(voterId, isGranted)
  }

  has(voterId: BrokerId): boolean {
    return this.#answers.has(voterId)
  }

  get isGranted(): boolean {
    return this.granting().length >= this.#voters.majority
  }

  /** Whether so many voters have rejected that a majority is impossible. */
  get isRejected(): boolean {
    const refused = this.#answers.size - this.granting().length
    return this.#voters.size - refused < this.#voters.majority
  }

  /** The voters that granted the vote, in ascending order. */
  granting(): readonly BrokerId[] {
    return this.#voters.ids.filter((id) => this.#answers.get(id) === true)
  }

  /** The voters that have not responded, in ascending order. */
  unanswered(): readonly BrokerId[] {
    return this.#voters.ids.filter((id) => !this.#answers.has(id))
  }
}
