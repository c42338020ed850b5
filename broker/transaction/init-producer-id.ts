import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  identityOf,
  isInTransition,
  respondWith,
  writeAndRespond,
  type Decision,
  type DecisionContext,
} from './decision.ts'
import { fenceAndAbort } from './end-transaction.ts'
import {
  bumpEpoch,
  isExhausted,
  newTransaction,
  NO_PRODUCER_EPOCH,
  rotateProducerId,
  type ProducerIdentity,
  type Transaction,
} from './transaction.ts'

export interface InitProducerId {
  readonly transactionalId: string
  readonly timeoutMs: number
  /** The producer's current ID and epoch (KIP-360); null for a new producer. */
  readonly expected: ProducerIdentity | null
}

/**
 * Assigns a producer ID and epoch, fencing earlier producers. An ongoing transaction is aborted
 * first, and the client gets CONCURRENT_TRANSACTIONS until the abort completes.
 */
export function decideInitProducerId(request: InitProducerId, context: DecisionContext): Decision {
  const { transactionalId, timeoutMs, expected } = request
  const { newProducerId, nowMs } = context
  if (isInTransition(context)) return respondWith(ErrorCode.CONCURRENT_TRANSACTIONS)
  let { transaction } = context
  if (transaction === null) {
    if (newProducerId === null) return { kind: 'needs-producer-id' }
    transaction = newTransaction(transactionalId, newProducerId, timeoutMs, nowMs)
  }
  if (expected !== null && !isKnown(transaction, expected)) {
    return respondWith(ErrorCode.PRODUCER_FENCED)
  }
  if (transaction.state === 'Ongoing') {
    return fenceAndAbort(transaction, context, ErrorCode.CONCURRENT_TRANSACTIONS)
  }
  const expectedEpoch = expected?.producerEpoch ?? null
  const isCurrentEpoch = expectedEpoch === null || expectedEpoch === transaction.producerEpoch
  if (isExhausted(transaction.producerEpoch) && isCurrentEpoch) {
    if (newProducerId === null) return { kind: 'needs-producer-id' }
    const keepsLast = expected !== null
    const next = rotateProducerId(transaction, newProducerId, timeoutMs, keepsLast, nowMs)
    return writeAndRespond(next, identityOf(next))
  }
  // Kafka fails with an internal error on an old epoch of a producer ID with exhausted epochs.
  if (isExhausted(transaction.producerEpoch)) return respondWith(ErrorCode.UNKNOWN_SERVER_ERROR)
  const next = bumpEpoch(transaction, timeoutMs, expectedEpoch, nowMs)
  return next === null
    ? respondWith(ErrorCode.PRODUCER_FENCED)
    : writeAndRespond(next, identityOf(next))
}

/** Accepts the current producer ID, the previous one after a rotation, or any ID on first use. */
function isKnown(transaction: Transaction, expected: ProducerIdentity): boolean {
  return (
    transaction.producerEpoch === NO_PRODUCER_EPOCH ||
    expected.producerId === transaction.producerId ||
    (expected.producerId === transaction.previousProducerId && isExhausted(expected.producerEpoch))
  )
}
