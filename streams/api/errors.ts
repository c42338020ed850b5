import { KafketteError, messageOf } from '../../src/base/errors.ts'
import { describeOrigin, positionOf, type RecordMetadata } from './record.ts'

/** A failure that stops an application. The processing exception handler cannot override it. */
export class StreamsError extends KafketteError {}

/** The topology is invalid, or does not fit the cluster's topics. Code: `TOPOLOGY`. */
export class TopologyError extends StreamsError {
  constructor(message: string) {
    super('TOPOLOGY', message)
  }
}

export type RecordErrorCode = 'DESERIALIZATION' | 'TIMESTAMP' | 'PROCESSING' | 'PRODUCTION'

/** A record could not be deserialized, processed or produced. `cause` is the original error. */
export class RecordError extends StreamsError {
  declare readonly code: RecordErrorCode
  /** The input record that led to the failure. Null if a punctuator did. */
  readonly record: RecordMetadata | null

  /** `action` completes the sentence "Failed to ...", for example "deserialize the key". */
  constructor(
    code: RecordErrorCode,
    action: string,
    origin: RecordMetadata | null,
    cause: unknown,
  ) {
    const where = origin === null ? 'in a punctuator' : `input record ${describeOrigin(origin)}`
    super(code, `Failed to ${action} (${where}): ${messageOf(cause)}`, { cause })
    this.record = positionOf(origin)
  }
}

/** `continue` skips the record and reports it as a `SkippedRecord`; `fail` stops the application. */
export type ExceptionHandlerResponse = 'continue' | 'fail'

/** The key and value are the input's bytes for a deserialization error, and the output's for a failed send. */
export interface FailedRecord {
  readonly key: unknown
  readonly value: unknown
}

export type ExceptionHandler = (
  error: RecordError,
  record: FailedRecord,
) => ExceptionHandlerResponse

/** Every handler defaults to `fail`. */
export interface ExceptionHandlers {
  /** Called when the key or value of an input record cannot be deserialized. */
  readonly deserializationExceptionHandler?: ExceptionHandler
  /** Called when a processor, a DSL callback or a punctuator throws. */
  readonly processingExceptionHandler?: ExceptionHandler
  /** Called when an output record cannot be serialized, or the broker rejects it. */
  readonly productionExceptionHandler?: ExceptionHandler
}

/** A record that was dropped by an operator, for example as late, or skipped by a handler. */
export interface SkippedRecord {
  /** Null if the record was created by a punctuator. */
  readonly record: RecordMetadata | null
  /** A complete sentence that includes the topic, partition and offset. */
  readonly message: string
  /** Set if an exception handler responded with `continue`. */
  readonly error: RecordError | null
}

/** Throws `error` unless the handler responds with `continue`. */
export function skipOrThrow(
  handler: ExceptionHandler | undefined,
  error: RecordError,
  record: FailedRecord,
): SkippedRecord {
  let response: unknown
  try {
    response = handler === undefined ? 'fail' : handler(error, record)
  } catch (cause) {
    throw new RecordError(error.code, `handle the error "${error.message}"`, error.record, cause)
  }
  if (response === 'fail') throw error
  if (response === 'continue') {
    return { record: error.record, message: `Skipped a record. ${error.message}`, error }
  }
  const problem = `an exception handler must return "continue" or "fail", not ${String(response)}`
  throw new RecordError(error.code, `handle the error "${error.message}"`, error.record, problem)
}
