import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  canRecord,
  isInTransition,
  NO_IDENTITY,
  respondWith,
  writeAndRespond,
  type Decision,
  type DecisionContext,
} from './decision.ts'
import {
  addPartitions,
  type ClientVersion,
  type ProducerIdentity,
  type Transaction,
} from './transaction.ts'
import { isPrepared } from './transaction-state.ts'

export interface AddPartitions extends ProducerIdentity {
  readonly transactionalId: string
  readonly partitions: readonly TopicPartition[]
}

/** Adds partitions to the transaction. The first call starts the transaction. */
export function decideAddPartitions(
  request: AddPartitions,
  clientVersion: ClientVersion,
  context: DecisionContext,
): Decision {
  const { transaction, nowMs, level } = context
  if (transaction === null) return respondWith(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
  if (isInTransition(context)) return respondWith(ErrorCode.CONCURRENT_TRANSACTIONS)
  const error = validateProducer(transaction, request)
  if (error !== ErrorCode.NONE) return respondWith(error)
  const { partitions } = request
  if (transaction.state === 'Ongoing' && transaction.partitions.hasAll(partitions)) {
    return respondWith(ErrorCode.NONE)
  }
  if (!canRecord(clientVersion, level)) return respondWith(ErrorCode.UNSUPPORTED_VERSION)
  return writeAndRespond(addPartitions(transaction, partitions, clientVersion, nowMs), NO_IDENTITY)
}

/**
 * Checks whether each partition is in the transaction (KIP-890). A pending transition is ignored,
 * because the leader checks again when it appends.
 */
export function verifyPartitions(
  request: AddPartitions,
  transaction: Transaction | null,
): ReadonlyMap<TopicPartition, ErrorCode> {
  const error =
    transaction === null
      ? ErrorCode.INVALID_PRODUCER_ID_MAPPING
      : validateProducer(transaction, request)
  return new Map(
    request.partitions.map((partition) => {
      if (error !== ErrorCode.NONE) return [partition, error]
      const isIn = transaction?.partitions.has(partition) ?? false
      return [partition, isIn ? ErrorCode.NONE : ErrorCode.TRANSACTION_ABORTABLE]
    }),
  )
}

function validateProducer(
  { producerId, producerEpoch, state }: Transaction,
  request: ProducerIdentity,
): ErrorCode {
  if (producerId !== request.producerId) return ErrorCode.INVALID_PRODUCER_ID_MAPPING
  if (producerEpoch !== request.producerEpoch) return ErrorCode.PRODUCER_FENCED
  return isPrepared(state) ? ErrorCode.CONCURRENT_TRANSACTIONS : ErrorCode.NONE
}
