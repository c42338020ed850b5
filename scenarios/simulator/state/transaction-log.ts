import { WireError } from '../../../src/base/errors.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import {
  coordinatorKeyType,
  decodeCoordinatorKey,
  decodeCoordinatorValue,
} from '../../../src/wire/coordinator-record.ts'
import { forEachBatch, readRecords } from '../../../src/wire/record-batch.ts'
import {
  transactionLogKey,
  transactionLogValue,
  type TransactionLogValue,
} from '../../../src/wire/records/transaction-coordinator.ts'
import { hasBatch } from './batch.ts'
import type { PartitionModel } from './partition-model.ts'
import type { ReplicaWatch } from './replica-watch.ts'

export const TRANSACTIONS_TOPIC = '__transaction_state'

/** A record of `__transaction_state`; a null value is a tombstone. */
export interface TransactionStep {
  readonly transactionalId: string
  readonly offset: number
  readonly value: TransactionLogValue | null
}

/** Partitions of the transaction, as `topic-partition`. */
export function partitionsOf({ transactionPartitions }: TransactionLogValue): readonly string[] {
  return (transactionPartitions ?? []).flatMap(({ topic, partitionIds }) =>
    partitionIds.map((partition) => topicPartitionKey(topic, partition)),
  )
}

/** Reads the committed records from any live replica, or returns null if none has them. */
export function stepsFrom(
  watch: ReplicaWatch,
  model: PartitionModel,
  from: number,
): readonly TransactionStep[] | null {
  const last = model.committed.at(-1)
  if (last === undefined) return []
  const { end } = last
  for (const replica of watch.liveReplicas(model)) {
    // A stale leader may still have divergent records at the same offsets.
    if (!replica.log.isRooted || !hasBatch(replica.log.batches, last)) continue
    const steps: TransactionStep[] = []
    for (let next = from; next < end;) {
      const before = next
      next = readSteps(replica.log.bytesAt(next), next, end, steps)
      if (next === before) return null
    }
    return steps
  }
  return null
}

function readSteps(bytes: Buffer, from: number, end: number, steps: TransactionStep[]): number {
  let next = from
  forEachBatch(bytes, ({ baseOffset, lastOffset, isControl }, position) => {
    if (baseOffset < next || lastOffset >= end) return
    next = lastOffset + 1
    if (isControl) return
    for (const { key, value, offset } of readRecords(bytes, position)) {
      const step = key === null ? null : stepOf(key, value, offset)
      if (step !== null) steps.push(step)
    }
  })
  return next
}

function stepOf(key: Buffer, value: Buffer | null, offset: number): TransactionStep | null {
  try {
    if (coordinatorKeyType(key) !== transactionLogKey.apiKey) return null
    const { transactionalId } = decodeCoordinatorKey(transactionLogKey, key)
    const decoded = value === null ? null : decodeCoordinatorValue(transactionLogValue, value)
    return { transactionalId, offset, value: decoded }
  } catch (error) {
    if (error instanceof WireError) return null
    throw error
  }
}
