import type { Re2Pattern } from '../../src/base/patterns/re2.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { TransactionState as DescribedTransaction } from '../../src/wire/messages/65-describe-transactions.ts'
import type { ListTransactionsResponse } from '../../src/wire/messages/66-list-transactions.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { PartitionSet } from './partition-set.ts'
import type { Transaction } from './transaction.ts'
import { stateNamed } from './transaction-state.ts'

/** The filters of ListTransactions. Empty and null filters match everything. */
export interface ListFilter {
  /** Unknown names are returned in `unknownStateFilters`. */
  readonly stateNames: readonly string[]
  readonly producerIds: readonly number[]
  /** Matches transactions that started longer ago than this. A negative value disables it. */
  readonly durationMs: number
  /** Must match the entire transactional ID. */
  readonly pattern: Re2Pattern | null
}

export function describeTransaction(
  transaction: Transaction,
  partitions: PartitionSet,
): Input<DescribedTransaction> {
  return {
    errorCode: ErrorCode.NONE,
    transactionalId: transaction.transactionalId,
    transactionState: transaction.state,
    transactionTimeoutMs: transaction.timeoutMs,
    transactionStartTimeMs: transaction.startMs,
    producerId: transaction.producerId,
    producerEpoch: transaction.producerEpoch,
    topics: partitions
      .byTopic()
      .map(({ topic, partitions: numbers }) => ({ topic, partitions: [...numbers] })),
  }
}

export function listTransactions(
  transactions: readonly Transaction[],
  filter: ListFilter,
  nowMs: number,
): Input<ListTransactionsResponse> {
  const { stateNames, producerIds, durationMs, pattern } = filter
  const matches = ({ transactionalId, producerId, state, startMs }: Transaction): boolean =>
    (producerIds.length === 0 || producerIds.includes(producerId)) &&
    (stateNames.length === 0 || stateNames.includes(state)) &&
    (durationMs < 0 || nowMs - startMs > durationMs) &&
    (pattern === null || pattern.testExact(transactionalId))
  return {
    errorCode: ErrorCode.NONE,
    unknownStateFilters: stateNames.filter((name) => stateNamed(name) === null),
    transactionStates: transactions
      .filter(matches)
      .map(({ transactionalId, producerId, state }) => ({
        transactionalId,
        producerId,
        transactionState: state,
      })),
  }
}
