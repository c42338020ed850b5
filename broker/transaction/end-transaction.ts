import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  canRecord,
  identityOf,
  isInTransition,
  NO_IDENTITY,
  respondWith,
  writeAndRespond,
  type Decision,
  type DecisionContext,
} from './decision.ts'
import {
  completeEnd,
  fenceEpoch,
  isExhausted,
  MAX_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  prepareEnd,
  type ClientVersion,
  type ProducerIdentity,
  type Transaction,
} from './transaction.ts'
import { isPrepared } from './transaction-state.ts'

/** First transaction.version that bumps the epoch at the end of every transaction. */
const EPOCH_BUMP_LEVEL = 2

export interface EndTransaction extends ProducerIdentity {
  readonly transactionalId: string
  readonly isCommit: boolean
}

/** Handles EndTxn according to the client's transaction version. */
export function decideEnd(
  request: EndTransaction,
  clientVersion: ClientVersion,
  context: DecisionContext,
): Decision {
  const { transaction } = context
  if (transaction === null) return respondWith(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
  return clientVersion === 2
    ? endWithBump(request, transaction, context)
    : endWithoutBump(request, transaction, context)
}

/**
 * Aborts a transaction after a timeout or when a new producer takes over. The old producer is
 * fenced by an epoch bump that no client sees. `error` is returned to the client, if there is one.
 */
export function fenceAndAbort(
  transaction: Transaction,
  { level, newProducerId, nowMs }: DecisionContext,
  error: ErrorCode,
): Decision {
  if (level < EPOCH_BUMP_LEVEL) {
    const plan = planOf(false, 0, NO_PRODUCER_ID)
    return writeAndRespond(prepareEnd(fenceEpoch(transaction), plan, nowMs), NO_IDENTITY, error)
  }
  const mustRotate = isExhausted(transaction.producerEpoch)
  if (mustRotate && newProducerId === null) return { kind: 'needs-producer-id' }
  const plan = planOf(false, 2, mustRotate ? newProducerId : null)
  return writeAndRespond(prepareEnd(transaction, plan, nowMs), NO_IDENTITY, error)
}

/** Transaction versions 0 and 1: the epoch is unchanged, so a retry looks like the original. */
function endWithoutBump(
  request: EndTransaction,
  transaction: Transaction,
  { isPending, nowMs }: DecisionContext,
): Decision {
  if (isPending) return respondWith(ErrorCode.CONCURRENT_TRANSACTIONS)
  const { isCommit } = request
  if (transaction.producerId !== request.producerId) {
    return respondWith(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
  }
  if (transaction.producerEpoch !== request.producerEpoch)
    return respondWith(ErrorCode.PRODUCER_FENCED)
  const { state } = transaction
  if (state === 'Ongoing') {
    const plan = planOf(isCommit, 0, NO_PRODUCER_ID)
    return writeAndRespond(prepareEnd(transaction, plan, nowMs), NO_IDENTITY)
  }
  if (isPrepared(state)) return respondWith(ErrorCode.CONCURRENT_TRANSACTIONS)
  return respondWith(hasSameResult(state, isCommit) ? ErrorCode.NONE : ErrorCode.INVALID_TXN_STATE)
}

/** Transaction version 2 (KIP-890): each end bumps the epoch, so a retry has the previous epoch. */
function endWithBump(
  request: EndTransaction,
  transaction: Transaction,
  context: DecisionContext,
): Decision {
  if (isInTransition(context)) return respondWith(ErrorCode.CONCURRENT_TRANSACTIONS)
  const { isCommit } = request
  const { state } = transaction
  const isRetryOverRotation = retriesOverRotation(request, transaction)
  if (transaction.producerId !== request.producerId && !isRetryOverRotation) {
    return respondWith(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
  }
  const isRetryOverBump = transaction.producerEpoch === request.producerEpoch + 1
  const isRetry = isRetryOverBump || isRetryOverRotation
  const isCurrentEpoch = transaction.producerEpoch === request.producerEpoch
  if (state === 'Ongoing') {
    return isCurrentEpoch
      ? prepareBumped(transaction, isCommit, false, context)
      : respondWith(ErrorCode.PRODUCER_FENCED)
  }
  if (!isCurrentEpoch && (state === 'Empty' || !isRetry))
    return respondWith(ErrorCode.PRODUCER_FENCED)
  if (isRetry && state !== 'Empty') {
    if (!hasSameResult(state, isCommit)) return respondWith(ErrorCode.INVALID_TXN_STATE)
    return { kind: 'unchanged', error: ErrorCode.NONE, identity: identityOf(transaction) }
  }
  // An empty transaction cannot commit. It can abort, as the producer may not know it is empty.
  if (isCommit) return respondWith(ErrorCode.INVALID_TXN_STATE)
  return prepareBumped(transaction, false, true, context)
}

function prepareBumped(
  transaction: Transaction,
  isCommit: boolean,
  isEmpty: boolean,
  { newProducerId, nowMs, level }: DecisionContext,
): Decision {
  if (!canRecord(2, level)) return respondWith(ErrorCode.UNSUPPORTED_VERSION)
  const mustRotate = isExhausted(transaction.producerEpoch)
  if (mustRotate && newProducerId === null) return { kind: 'needs-producer-id' }
  const plan = { ...planOf(isCommit, 2, mustRotate ? newProducerId : null), isEmpty }
  const next = prepareEnd(transaction, plan, nowMs)
  // Return the producer ID and epoch that apply once the transaction completes.
  return writeAndRespond(next, identityOf(completeEnd(next, nowMs)))
}

function planOf(isCommit: boolean, clientVersion: ClientVersion, nextProducerId: number | null) {
  return {
    isCommit,
    clientVersion,
    nextProducerId: nextProducerId ?? NO_PRODUCER_ID,
    isEmpty: false,
  }
}

function retriesOverRotation(request: EndTransaction, transaction: Transaction): boolean {
  return (
    transaction.previousProducerId === request.producerId &&
    request.producerEpoch === MAX_PRODUCER_EPOCH - 1 &&
    transaction.producerEpoch === 0
  )
}

function hasSameResult(state: Transaction['state'], isCommit: boolean): boolean {
  return state === (isCommit ? 'CompleteCommit' : 'CompleteAbort')
}
