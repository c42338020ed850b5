import { assert } from '../../src/base/assert.ts'
import type { BrokerId, LeaderEpoch } from '../../src/base/ids.ts'
import type { ErrorCode } from '../../src/wire/error-codes.ts'

/** An ISR change requested from the controller with AlterPartition. */
export interface IsrProposal {
  readonly kind: 'expand' | 'shrink'
  readonly isr: readonly BrokerId[]
  /** The proposed members and their broker epochs; -1 if unknown (KIP-903). */
  readonly members: readonly { readonly brokerId: BrokerId; readonly brokerEpoch: number }[]
  readonly leaderEpoch: number
  /** The controller applies the change only if the partition epoch still matches. */
  readonly partitionEpoch: number
}

/** The AlterPartition result for one partition. */
export interface AlterPartitionResult {
  readonly error: ErrorCode
  readonly leaderEpoch: LeaderEpoch
  readonly isr: readonly BrokerId[]
  readonly partitionEpoch: number
}

/**
 * The leader's view of the ISR. `committed` is the ISR that the controller has confirmed, and is
 * used for the min.insync.replicas check before an append. `maximal` adds the members of a pending
 * proposal. The high watermark waits for all of them, because the controller may already consider
 * them electable (KIP-497).
 */
export class IsrState {
  #committed: ReadonlySet<BrokerId>
  #maximal: ReadonlySet<BrokerId>
  #proposal: IsrProposal | null = null

  constructor(isr: readonly BrokerId[]) {
    this.#committed = new Set(isr)
    this.#maximal = this.#committed
  }

  get committed(): ReadonlySet<BrokerId> {
    return this.#committed
  }

  get maximal(): ReadonlySet<BrokerId> {
    return this.#maximal
  }

  /** The pending proposal. There is at most one. */
  get proposal(): IsrProposal | null {
    return this.#proposal
  }

  propose(proposal: IsrProposal): void {
    assert(this.#proposal === null, 'only one ISR change may be pending')
    this.#proposal = proposal
    this.#maximal = new Set([...this.#committed, ...proposal.isr])
  }

  /** Adopts the ISR from an AlterPartition response or from metadata, and clears the proposal. */
  commit(isr: readonly BrokerId[]): void {
    this.#committed = new Set(isr)
    this.#maximal = this.#committed
    this.#proposal = null
  }

  /** Discards a proposal that the controller is known not to have applied. */
  rollBack(): void {
    assert(this.#proposal !== null, 'only a proposal can be rolled back')
    this.#maximal = this.#committed
    this.#proposal = null
  }
}
