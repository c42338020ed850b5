import { isRetriableError, KafkaError } from '../../../src/client/kafka-error.ts'
import { hasErrorCode, isError } from '../../../src/base/errors.ts'
import { StreamsError } from '../api/errors.ts'

/** The tasks can no longer be trusted, but the instance can open them again. */
export class TasksInvalidError extends StreamsError {
  constructor(message: string) {
    super('TASKS_INVALID', message)
  }
}

/** The instance was fenced or removed from the group, or the broker aborted its transaction. */
const FENCED_CODES = [
  'ILLEGAL_GENERATION',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_TXN_STATE',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'PRODUCER_FENCED',
  'REBALANCE_IN_PROGRESS',
  'TRANSACTION_ABORTABLE',
  'UNKNOWN_MEMBER_ID',
  'UNKNOWN_PRODUCER_ID',
]

/** Whether to discard the uncommitted work and rejoin the group, instead of stopping. */
export function isRecoverable(error: unknown): boolean {
  if (error instanceof StreamsError) return error instanceof TasksInvalidError
  if (!isError(error)) return false
  if (hasErrorCode(error, 'ABORTABLE_TRANSACTION')) return isRecoverable(error.cause)
  if (error instanceof KafkaError && error.code === 'CORRUPT_MESSAGE') return false
  return hasErrorCode(error, ...FENCED_CODES) || isRetriableError(error)
}
