import type { HistoryEntry } from '../history/history.ts'
import type { SendOperation } from '../history/operation.ts'
import type { CheckedCluster, StateCheck, StateReport } from './state-check.ts'

type Identity = Pick<SendOperation, 'producerId' | 'producerEpoch'>

/**
 * A producer is fenced only if its coordinator has another epoch for it, which a successor or a
 * transaction timeout causes. As in Kafka, a deposed coordinator may also fence a producer whose
 * epoch it has not seen, so a transaction is no longer checked once any coordinator disagrees.
 */
export class ProducerFencingCheck implements StateCheck {
  readonly #state: CheckedCluster
  readonly #report: StateReport
  /** The producer of each open transaction, or null if a coordinator had another epoch for it. */
  readonly #producers = new Map<string, Identity | null>()

  constructor(state: CheckedCluster, report: StateReport) {
    this.#state = state
    this.#report = report
  }

  onHistory({ kind, operation }: HistoryEntry): void {
    if (operation.op === 'send' && kind === 'invoke') {
      const { transaction } = operation
      if (transaction === undefined || this.#producers.has(transaction)) return
      this.#producers.set(transaction, this.#isCurrent(operation) ? operation : null)
    }
    if (operation.op !== 'end-transaction') return
    const { transaction, session, error } = operation
    const producer = this.#producers.get(transaction) ?? null
    if (kind !== 'invoke') this.#producers.delete(transaction)
    if (producer === null || !this.#state.budget.holdsDurability) return
    if (!this.#isCurrent(producer)) {
      if (kind === 'invoke') this.#producers.set(transaction, null)
    } else if (kind === 'invoke') {
      this.#report.evaluated('current-producer-not-fenced')
    } else if (error === 'PRODUCER_FENCED') {
      const { producerId, producerEpoch } = producer
      this.#report.violated(
        'current-producer-not-fenced',
        `${session} was fenced in ${transaction}, although epoch ${producerEpoch} of producer ${producerId} is current`,
      )
    }
  }

  /** True if at least one coordinator knows the producer, and all of those have its epoch. */
  #isCurrent({ producerId, producerEpoch }: Identity): boolean {
    const known = [...this.#state.nodes.values()]
      .flatMap((node) => [...node.transactionShards()])
      .flatMap((shard) => [...shard.transactions()])
      .filter((each) => each.producerId === producerId)
    return known.length > 0 && known.every((each) => each.producerEpoch === producerEpoch)
  }
}
