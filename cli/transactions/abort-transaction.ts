import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import type { Admin, KafkaError, TransactionToAbort } from '../../src/client/index.ts'
import type { ParsedArguments } from '../options/argument-parser.ts'
import { ToolError } from '../tool-errors.ts'
import { orFail, valueOf } from './request-failure.ts'

/** Identifies a transaction by its first offset or by its producer. */
export type AbortSpec =
  | { readonly startOffset: number }
  | Pick<TransactionToAbort, 'producerId' | 'producerEpoch' | 'coordinatorEpoch'>

export function abortSpec({ values }: ParsedArguments): AbortSpec {
  const startOffset = values.get('start-offset')
  if (startOffset !== undefined) return { startOffset: Number(startOffset) }
  const producerId = values.get('producer-id')
  if (producerId === undefined) {
    throw new ToolError(
      'The transaction to abort must be identified either with --start-offset (for brokers on 3.0 or above) or with ' +
        '--producer-id, --producer-epoch, and --coordinator-epoch (for older brokers)',
    )
  }
  const required = (name: string): number => {
    const value = values.get(name)
    if (value === undefined) throw new ToolError(`Missing required argument --${name}`)
    return Number(value)
  }
  const producerEpoch = required('producer-epoch')
  // The coordinator epoch is -1 until the producer's first marker; 0 is the lowest valid one.
  const coordinatorEpoch = Math.max(0, required('coordinator-epoch'))
  return { producerId: Number(producerId), producerEpoch, coordinatorEpoch }
}

export async function abortTransaction(
  admin: Admin,
  partition: TopicPartition,
  spec: AbortSpec,
): Promise<void> {
  const transaction =
    'startOffset' in spec
      ? await transactionAt(admin, partition, spec.startOffset)
      : { ...partition, ...spec }
  const text = specText(transaction)
  await orFail(
    `Failed to abort transaction ${text}`,
    admin.transactions.abort(transaction),
    (error) => `WriteTxnMarkers request with ${text} failed ${failureReason(error, transaction)}`,
  )
}

function failureReason(
  { code, message }: KafkaError,
  { coordinatorEpoch }: TransactionToAbort,
): string {
  switch (code) {
    case 'INVALID_PRODUCER_EPOCH':
      return 'due an invalid producer epoch'
    case 'TRANSACTION_COORDINATOR_FENCED':
      return `since the provided coordinator epoch ${coordinatorEpoch} has been fenced by the active coordinator`
    case 'CLUSTER_AUTHORIZATION_FAILED':
      return 'due to cluster authorization error'
    default:
      return `due to unexpected error: ${message}`
  }
}

async function transactionAt(
  admin: Admin,
  partition: TopicPartition,
  startOffset: number,
): Promise<TransactionToAbort> {
  const key = topicPartitionKey(partition.topic, partition.partition)
  const outcomes = await admin.transactions.describeProducers([partition])
  const failed = `Failed to validate producer state for partition ${key}`
  const producers = await orFail(failed, valueOf(outcomes.get(key)))
  const producer = producers.find(({ openSince }) => openSince === startOffset)
  if (producer === undefined) {
    throw new ToolError(
      `Could not find any open transactions starting at offset ${startOffset} on partition ${key}`,
    )
  }
  const { producerId, producerEpoch, coordinatorEpoch } = producer
  return {
    ...partition,
    producerId,
    producerEpoch,
    coordinatorEpoch: Math.max(0, coordinatorEpoch),
  }
}

/** Matches Java's `AbortTransactionSpec.toString`. */
function specText(transaction: TransactionToAbort): string {
  const { topic, partition, producerId, producerEpoch, coordinatorEpoch } = transaction
  return (
    `AbortTransactionSpec(topicPartition=${topicPartitionKey(topic, partition)}, producerId=${producerId}, ` +
    `producerEpoch=${producerEpoch}, coordinatorEpoch=${coordinatorEpoch})`
  )
}
