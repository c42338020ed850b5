import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'

/** The result of an append. `lastOffset` is valid only if `error` is NONE. */
export interface CoordinatorAppend {
  readonly error: ErrorCode
  readonly lastOffset: Offset
}

/** A coordinator's access to the partitions of its topic, such as `__consumer_offsets`. */
export interface CoordinatorLog {
  /**
   * Appends a batch to the local log with the checks of acks=all, without waiting for followers.
   * Fails with NOT_ENOUGH_REPLICAS, NOT_LEADER_OR_FOLLOWER (stale `leaderEpoch`),
   * UNKNOWN_TOPIC_OR_PARTITION or MESSAGE_TOO_LARGE. A transaction's first batch needs its
   * verification guard (INVALID_TXN_STATE). A marker is validated according to its
   * transaction.version (INVALID_PRODUCER_EPOCH, TRANSACTION_COORDINATOR_FENCED).
   */
  append(
    partition: number,
    batch: Buffer,
    leaderEpoch: LeaderEpoch,
    transaction?: { readonly guard?: object | null; readonly transactionVersion?: number },
  ): CoordinatorAppend
  /**
   * Calls `done` once, possibly synchronously: with NONE when the high watermark passes `offset`,
   * REQUEST_TIMED_OUT after `timeoutMs`, or NOT_LEADER_OR_FOLLOWER if leadership is lost first.
   */
  whenCommitted(
    partition: number,
    offset: Offset,
    leaderEpoch: LeaderEpoch,
    timeoutMs: number,
    done: (error: ErrorCode) => void,
  ): void
  /**
   * Reads complete batches, committed or not, starting with the batch that contains `offset`.
   * Returns at least one batch unless `offset` is at the log end.
   */
  read(partition: number, offset: Offset, maxBytes: number): Buffer
  logStartOffset(partition: number): Offset
  logEndOffset(partition: number): Offset
  highWatermark(partition: number): Offset
  /** The topic's max.message.bytes. */
  readonly maxBatchBytes: number
}

/**
 * Maps a failed write to the error that the client receives, because log errors refer to a
 * partition that the client does not know. Follows Kafka's CoordinatorOperationExceptionHelper.
 */
export function coordinatorError(error: ErrorCode): ErrorCode {
  switch (error) {
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.NOT_ENOUGH_REPLICAS:
    case ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    case ErrorCode.REQUEST_TIMED_OUT:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.FENCED_LEADER_EPOCH:
    case ErrorCode.UNKNOWN_LEADER_EPOCH:
    case ErrorCode.KAFKA_STORAGE_ERROR:
      return ErrorCode.NOT_COORDINATOR
    case ErrorCode.MESSAGE_TOO_LARGE:
    case ErrorCode.RECORD_LIST_TOO_LARGE:
    case ErrorCode.INVALID_FETCH_SIZE:
      return ErrorCode.UNKNOWN_SERVER_ERROR
    default:
      return error
  }
}
