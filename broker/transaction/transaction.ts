import { assert } from '../../src/base/assert.ts'
import type { ProducerId } from '../../src/base/ids.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { PartitionSet } from './partition-set.ts'
import { isValidTransition, type TransactionState } from './transaction-state.ts'

export const NO_PRODUCER_ID = -1
export const NO_PRODUCER_EPOCH = -1
/** The last epoch is reserved for markers, so that a producer can always be fenced. */
export const MAX_PRODUCER_EPOCH = 32_767
const NO_START = -1

/** The client's transaction version. Version 2 bumps the epoch after each transaction (KIP-890). */
export type ClientVersion = 0 | 2

export interface ProducerIdentity {
  readonly producerId: ProducerId
  readonly producerEpoch: number
}

/** The immutable state of a transactional ID, like Kafka's TransactionMetadata. */
export interface Transaction extends ProducerIdentity {
  readonly transactionalId: string
  /** The producer ID before the last transition, used to recognize a retry across a rotation. */
  readonly previousProducerId: ProducerId
  /** The ID to rotate to when the transaction completes, if the epochs are exhausted. */
  readonly nextProducerId: ProducerId
  /** The epoch before the last bump, used to recognize a retry. Not persisted: -1 after loading. */
  readonly lastProducerEpoch: number
  readonly timeoutMs: number
  readonly state: TransactionState
  readonly partitions: PartitionSet
  /** Wall clock; -1 if no transaction has started since the last InitProducerId. */
  readonly startMs: number
  /** Wall clock. */
  readonly lastUpdateMs: number
  readonly clientVersion: number
}

export function isExhausted(epoch: number): boolean {
  return epoch >= MAX_PRODUCER_EPOCH - 1
}

/** The state of an unused transactional ID. Its first InitProducerId sets the epoch to 0. */
export function newTransaction(
  transactionalId: string,
  producerId: ProducerId,
  timeoutMs: number,
  nowMs: number,
): Transaction {
  return {
    transactionalId,
    producerId,
    producerEpoch: NO_PRODUCER_EPOCH,
    previousProducerId: NO_PRODUCER_ID,
    nextProducerId: NO_PRODUCER_ID,
    lastProducerEpoch: NO_PRODUCER_EPOCH,
    timeoutMs,
    state: 'Empty',
    partitions: PartitionSet.EMPTY,
    startMs: NO_START,
    lastUpdateMs: nowMs,
    clientVersion: 0,
  }
}

/**
 * Applies InitProducerId when no transaction is in progress. If `expectedEpoch` (KIP-360) is null
 * or current, the epoch is bumped. The previous epoch marks a retry. Any other epoch is fenced, and
 * the result is null.
 */
export function bumpEpoch(
  before: Transaction,
  timeoutMs: number,
  expectedEpoch: number | null,
  nowMs: number,
): Transaction | null {
  assert(!isExhausted(before.producerEpoch), `Producer ${before.producerId} has no epochs left`)
  const epochs = nextEpochs(before, expectedEpoch)
  if (epochs === null) return null
  return step(before, 'Empty', nowMs, {
    ...epochs,
    timeoutMs,
    partitions: PartitionSet.EMPTY,
    startMs: NO_START,
  })
}

function nextEpochs(
  { producerEpoch, lastProducerEpoch }: Transaction,
  expectedEpoch: number | null,
): Pick<Transaction, 'producerEpoch' | 'lastProducerEpoch'> | null {
  const bumped = producerEpoch + 1
  if (expectedEpoch === null) {
    return { producerEpoch: bumped, lastProducerEpoch: NO_PRODUCER_EPOCH }
  }
  if (producerEpoch === NO_PRODUCER_EPOCH || expectedEpoch === producerEpoch) {
    return { producerEpoch: bumped, lastProducerEpoch: producerEpoch }
  }
  return expectedEpoch === lastProducerEpoch ? { producerEpoch, lastProducerEpoch } : null
}

/** Applies InitProducerId when the epochs are exhausted: a new producer ID starts at epoch 0. */
export function rotateProducerId(
  before: Transaction,
  producerId: ProducerId,
  timeoutMs: number,
  keepsLastEpoch: boolean,
  nowMs: number,
): Transaction {
  return step(before, 'Empty', nowMs, {
    producerId,
    producerEpoch: 0,
    lastProducerEpoch: keepsLastEpoch ? before.producerEpoch : NO_PRODUCER_EPOCH,
    timeoutMs,
    partitions: PartitionSet.EMPTY,
    startMs: NO_START,
  })
}

export function addPartitions(
  before: Transaction,
  added: readonly TopicPartition[],
  clientVersion: ClientVersion,
  nowMs: number,
): Transaction {
  return step(before, 'Ongoing', nowMs, {
    partitions: before.partitions.with(added),
    startMs: before.state === 'Ongoing' ? before.startMs : nowMs,
    clientVersion,
  })
}

export interface EndPlan {
  readonly isCommit: boolean
  readonly clientVersion: ClientVersion
  /** The ID to rotate to, or -1 if the epochs are not exhausted. */
  readonly nextProducerId: ProducerId
  /** True if the transaction never started. Its start time is then its end time. */
  readonly isEmpty: boolean
}

/** Prepares a commit or abort. Version 2 bumps the epoch, which fences late writes. */
export function prepareEnd(before: Transaction, plan: EndPlan, nowMs: number): Transaction {
  const { isCommit, clientVersion, nextProducerId, isEmpty } = plan
  const state = isCommit ? 'PrepareCommit' : 'PrepareAbort'
  const bumps = clientVersion === 2
  // A producer that is already at the maximum epoch can still be aborted, without a bump.
  const isStuck = before.producerEpoch === MAX_PRODUCER_EPOCH && !isCommit
  return step(before, state, nowMs, {
    producerEpoch: before.producerEpoch + (bumps && !isStuck ? 1 : 0),
    lastProducerEpoch: bumps ? before.producerEpoch : before.lastProducerEpoch,
    nextProducerId,
    startMs: isEmpty ? nowMs : before.startMs,
    clientVersion,
  })
}

/** Fences the producer before a coordinator-initiated abort in transaction versions 0 and 1. */
export function fenceEpoch(before: Transaction): Transaction {
  return {
    ...before,
    producerEpoch: Math.min(before.producerEpoch + 1, MAX_PRODUCER_EPOCH),
    lastProducerEpoch: NO_PRODUCER_EPOCH,
  }
}

/** Completes the transaction after all markers are written. */
export function completeEnd(before: Transaction, nowMs: number): Transaction {
  const isRotated = before.clientVersion === 2 && before.nextProducerId !== NO_PRODUCER_ID
  return step(
    before,
    before.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
    nowMs,
    {
      producerId: isRotated ? before.nextProducerId : before.producerId,
      producerEpoch: isRotated ? 0 : before.producerEpoch,
      nextProducerId: NO_PRODUCER_ID,
      partitions: PartitionSet.EMPTY,
    },
  )
}

function step(
  before: Transaction,
  state: TransactionState,
  lastUpdateMs: number,
  changes: Partial<Transaction>,
): Transaction {
  assert(
    isValidTransition(before.state, state),
    `Invalid transition from ${before.state} to ${state}`,
  )
  return { ...before, previousProducerId: before.producerId, state, lastUpdateMs, ...changes }
}
