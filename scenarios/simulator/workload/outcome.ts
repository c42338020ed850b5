import { ConnectionError, KafketteError, TimeoutError } from '../../../src/base/errors.ts'
import { KafkaError } from '../../../src/client/kafka-error.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { type Operation } from '../history/operation.ts'
import { type IncarnationContext } from './workload-actor.ts'

/** `fail` had no effect; `info` may have. A wrong `fail` is a false alarm, a wrong `info` hides a bug. */
export type Unsuccessful = 'fail' | 'info'

type Reasons = ReadonlyMap<number, string>

/**
 * Produce errors that guarantee that the request appended nothing and never will. All other errors
 * are `info`, notably:
 * - NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID: also returned after the
 *   append, if leadership moves or the topic is deleted while the request awaits replication.
 * - REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS_AFTER_APPEND: the batch may be committed later.
 * - KAFKA_STORAGE_ERROR, UNKNOWN_SERVER_ERROR: the bytes may already have reached the file.
 * - DUPLICATE_SEQUENCE_NUMBER: an earlier attempt was appended at an unknown offset.
 */
const SEND_REJECTIONS: Reasons = new Map([
  [ErrorCode.NOT_ENOUGH_REPLICAS, 'checked before the append (19, not 20)'],
  [ErrorCode.CORRUPT_MESSAGE, 'the CRC is checked before the append'],
  [ErrorCode.INVALID_RECORD, 'records are validated before the append'],
  [ErrorCode.INVALID_TIMESTAMP, 'records are validated before the append'],
  [ErrorCode.MESSAGE_TOO_LARGE, 'sizes are checked before the append'],
  [ErrorCode.RECORD_LIST_TOO_LARGE, 'sizes are checked before the append'],
  [ErrorCode.INVALID_REQUIRED_ACKS, 'the request itself is rejected'],
  [ErrorCode.INVALID_REQUEST, 'the request itself is rejected'],
  [ErrorCode.UNSUPPORTED_VERSION, 'the request itself is rejected'],
  [ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT, 'the request itself is rejected'],
  [ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, 'the request itself is rejected'],
  [ErrorCode.INVALID_TOPIC_EXCEPTION, 'the name is checked before the append'],
  [ErrorCode.POLICY_VIOLATION, 'checked before the append'],
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'authorized before the append'],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'authorized before the append'],
  [ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, 'producer state is checked before the append'],
  [ErrorCode.INVALID_PRODUCER_EPOCH, 'producer state is checked before the append'],
  [ErrorCode.PRODUCER_FENCED, 'producer state is checked before the append'],
  [ErrorCode.UNKNOWN_PRODUCER_ID, 'producer state is checked before the append'],
  [ErrorCode.INVALID_TXN_STATE, 'producer state is checked before the append'],
])

/**
 * OffsetCommit errors that leave the committed offset unchanged. NOT_COORDINATOR and
 * COORDINATOR_NOT_AVAILABLE are `info`: they can also follow an append that is not yet committed.
 */
const COMMIT_REJECTIONS: Reasons = new Map([
  [ErrorCode.ILLEGAL_GENERATION, 'membership is checked before the append'],
  [ErrorCode.UNKNOWN_MEMBER_ID, 'membership is checked before the append'],
  [ErrorCode.REBALANCE_IN_PROGRESS, 'membership is checked before the append'],
  [ErrorCode.FENCED_INSTANCE_ID, 'membership is checked before the append'],
  [ErrorCode.FENCED_MEMBER_EPOCH, 'membership is checked before the append'],
  [ErrorCode.STALE_MEMBER_EPOCH, 'membership is checked before the append'],
  [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 'nothing is written while the log is read'],
  [ErrorCode.INVALID_GROUP_ID, 'the request itself is rejected'],
  [ErrorCode.GROUP_ID_NOT_FOUND, 'the request itself is rejected'],
  [ErrorCode.UNSUPPORTED_VERSION, 'the request itself is rejected'],
  [ErrorCode.INVALID_REQUEST, 'the request itself is rejected'],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, 'authorized before the append'],
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'authorized before the append'],
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'the topic is looked up before the append'],
  [ErrorCode.UNKNOWN_TOPIC_ID, 'the topic is looked up before the append'],
  [ErrorCode.OFFSET_METADATA_TOO_LARGE, 'checked before the append'],
  [ErrorCode.INVALID_COMMIT_OFFSET_SIZE, 'checked before the append'],
])

/**
 * CreateTopics and DeleteTopics errors that mean a first attempt changed nothing.
 * REQUEST_TIMED_OUT, NOT_CONTROLLER and UNKNOWN_SERVER_ERROR are `info`: they can follow the write.
 */
const ADMIN_REJECTIONS: Reasons = new Map([
  [ErrorCode.TOPIC_ALREADY_EXISTS, 'looked up before the change'],
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'looked up before the change'],
  [ErrorCode.UNKNOWN_TOPIC_ID, 'looked up before the change'],
  [ErrorCode.INVALID_TOPIC_EXCEPTION, 'validated before the change'],
  [ErrorCode.INVALID_PARTITIONS, 'validated before the change'],
  [ErrorCode.INVALID_REPLICATION_FACTOR, 'validated before the change'],
  [ErrorCode.INVALID_REPLICA_ASSIGNMENT, 'validated before the change'],
  [ErrorCode.INVALID_CONFIG, 'validated before the change'],
  [ErrorCode.INVALID_REQUEST, 'the request itself is rejected'],
  [ErrorCode.UNSUPPORTED_VERSION, 'the request itself is rejected'],
  [ErrorCode.POLICY_VIOLATION, 'validated before the change'],
  [ErrorCode.TOPIC_DELETION_DISABLED, 'validated before the change'],
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'authorized before the change'],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'authorized before the change'],
  [ErrorCode.THROTTLING_QUOTA_EXCEEDED, 'rejected before the change'],
])

const TABLES = {
  send: SEND_REJECTIONS,
  commit: COMMIT_REJECTIONS,
  admin: ADMIN_REJECTIONS,
} as const

export type OutcomeTable = keyof typeof TABLES

/**
 * Classifies the error of one attempt. A retried operation is `fail` only if every attempt was
 * rejected; one attempt that may have taken effect makes it `info`.
 */
export function outcomeOf(table: OutcomeTable, error: Error): Unsuccessful {
  if (!(error instanceof KafkaError)) return 'info'
  return TABLES[table].has(error.errorCode) ? 'fail' : 'info'
}

/** `crashed` leaves the outcome unknown. */
export type EndOperation<Op> = (error: Error | 'crashed' | null, result?: Partial<Op>) => void

/**
 * Records the invocation, and returns the function that records the completion. `onError` is the
 * outcome of every error, or classifies each one. `result` is added on success.
 */
export function beginOperation<Op extends Operation>(
  { history, process }: Pick<IncarnationContext, 'history' | 'process'>,
  operation: Op,
  onError: Unsuccessful | ((error: Error) => Unsuccessful),
): EndOperation<Op> {
  const index = history.invoke(process, operation)
  const end = (kind: 'ok' | Unsuccessful, fields: object): void =>
    history.end(index, process, kind, { ...operation, ...fields })
  return (error, result = {}) => {
    if (error === null) end('ok', result)
    else if (error === 'crashed') end('info', { error: 'CLIENT_CRASHED' })
    else end(typeof onError === 'string' ? onError : onError(error), { error: errorNameOf(error) })
  }
}

export function errorNameOf(error: Error): string {
  if (error instanceof TimeoutError) return 'TIMEOUT'
  if (error instanceof ConnectionError) return 'DISCONNECTED'
  if (error instanceof KafketteError) return error.code
  return 'UNKNOWN'
}

export function errorOfCode(code: number): KafkaError | null {
  return code === ErrorCode.NONE ? null : new KafkaError(code)
}
