import type { ProducerId } from '../../src/base/ids.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  type ClientVersion,
  type ProducerIdentity,
  type Transaction,
} from './transaction.ts'
import { isPrepared } from './transaction-state.ts'

/** The inputs to a decision about one request. */
export interface DecisionContext {
  /** Null if the transactional ID is unused or has expired. */
  readonly transaction: Transaction | null
  /** True if the latest record is not committed yet. */
  readonly isPending: boolean
  /** A newly allocated ID, if an earlier attempt returned `needs-producer-id`. */
  readonly newProducerId: ProducerId | null
  /** Wall clock. */
  readonly nowMs: number
  /** The finalized transaction.version. */
  readonly level: number
}

export type Decision =
  /** Write `next`, then respond. */
  | {
      readonly kind: 'written'
      readonly next: Transaction
      readonly error: ErrorCode
      readonly identity: ProducerIdentity
    }
  /** Respond without writing, because the request is invalid or a retry. */
  | { readonly kind: 'unchanged'; readonly error: ErrorCode; readonly identity: ProducerIdentity }
  /** Allocate a producer ID and decide again. */
  | { readonly kind: 'needs-producer-id' }

export const NO_IDENTITY: ProducerIdentity = {
  producerId: NO_PRODUCER_ID,
  producerEpoch: NO_PRODUCER_EPOCH,
}

export function respondWith(error: ErrorCode): Decision {
  return { kind: 'unchanged', error, identity: NO_IDENTITY }
}

/**
 * Kafka's pending transition, which lasts until the markers are written. Requests must wait for it
 * before their producer ID and epoch are checked: EndTxn has already returned the next ones, and
 * the producer may be using them.
 */
export function isInTransition({ transaction, isPending }: DecisionContext): boolean {
  return isPending || (transaction !== null && isPrepared(transaction.state))
}

export function identityOf({ producerId, producerEpoch }: ProducerIdentity): ProducerIdentity {
  return { producerId, producerEpoch }
}

/** The record format of transaction.version 0 cannot store that a client uses version 2. */
export function canRecord(clientVersion: ClientVersion, level: number): boolean {
  return clientVersion === 0 || level > 0
}

/** Writes `next` and responds with `identity`, or with an error that makes the client retry. */
export function writeAndRespond(
  next: Transaction,
  identity: ProducerIdentity,
  error: ErrorCode = ErrorCode.NONE,
): Decision {
  return { kind: 'written', next, error, identity }
}
