import type { ProducerId } from '../../src/base/ids.ts'
import type { ErrorCode } from '../../src/wire/error-codes.ts'

/** An encoded record. A null value is a tombstone. */
export interface CoordinatorRecord {
  readonly key: Buffer
  readonly value: Buffer | null
}

/** Writes the records of an outcome as part of this producer's transaction. */
export interface TransactionalProducer {
  readonly producerId: ProducerId
  readonly producerEpoch: number
  /** The transaction's verification guard; see `CoordinatorLog.append`. */
  readonly guard?: object | null
}

/** The end marker of a producer's transaction. */
export interface TransactionEnd {
  readonly producerId: ProducerId
  readonly producerEpoch: number
  readonly isCommit: boolean
  readonly coordinatorEpoch: number
  /** The transaction.version that the transaction coordinator uses. */
  readonly transactionVersion: number
}

/**
 * The result of an operation, like Kafka's CoordinatorResult. The runtime appends the records as
 * one batch, replays them into the shard, runs `onAppended`, and responds once they are committed.
 */
export interface CoordinatorResult<Res> {
  readonly records: readonly CoordinatorRecord[]
  /** Omitted if the shard responds through the request's `Reply`, now or later. */
  readonly response?: Res
  /** Set if the response reveals no uncommitted state and so need not wait for the commit. */
  readonly skipsCommitWait?: boolean
  /** False allows the records to be spread over several batches. */
  readonly isAtomic?: boolean
  readonly producer?: TransactionalProducer
  /** Written instead of records. */
  readonly end?: TransactionEnd
  /** Runs after the replay, also when there are no records. */
  readonly onAppended?: () => void
  /**
   * Runs with the client's error if the append fails. An operation that kept its `Reply` responds
   * here.
   */
  readonly onAppendFailed?: (error: ErrorCode) => void
  /**
   * Runs as a separate operation once the current log end is committed. It has no timeout, and is
   * dropped if this broker loses leadership.
   */
  readonly onCommitted?: () => CoordinatorResult<never>
}

/** Responds to one waiting client. Calls after the first are ignored. */
export interface Reply<Res> {
  /** Responds once the current log end, including this operation's records, is committed. */
  send(response: Res): void
  /** Like `send`, but with an error response, which is sent immediately if the append fails. */
  fail(error: ErrorCode): void
}

export const NO_OUTCOME: CoordinatorResult<never> = { records: [] }
