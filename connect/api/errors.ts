import { isError, KafketteError } from '../../src/base/errors.ts'

const RETRIABLE = 'CONNECT_RETRIABLE'

/** What a connector, converter or transform reports as wrong (Java's ConnectException). The task fails. */
export class ConnectError extends KafketteError {
  constructor(message: string, options?: { readonly cause?: unknown }) {
    super('CONNECT', message, options)
  }
}

/** A connector made more tasks than `tasks.max` (Java's TooManyTasksException): asking it again changes nothing. */
export class TooManyTasksError extends ConnectError {}

/** A failure that the worker retries (Java's RetriableException). */
export class RetriableConnectError extends ConnectError {
  override readonly code: string = RETRIABLE

  /** Matches by code, because a plugin may bring its own copy of this package. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    if (this !== RetriableConnectError) return super[Symbol.hasInstance](value)
    return isError(value) && 'code' in value && value.code === RETRIABLE
  }
}

/** Data that does not match its schema or cannot be converted (Java's DataException). */
export class DataError extends ConnectError {
  override readonly code: string = 'CONNECT_DATA'
}

/** A request about connectors that cannot be carried out, with the HTTP status that Kafka Connect gives it. */
export class RequestError extends KafketteError {
  /** 400 wrong, 403 not allowed, 404 not there, 409 there already or a rebalance is going on, 500 failed. */
  readonly status: number

  constructor(status: number, message: string, options?: { readonly cause?: unknown }) {
    super('CONNECT_REQUEST', message, options)
    this.status = status
  }
}

/** Another worker has to carry out this request (Java's NotLeaderException, NotAssignedException). */
export class ForwardError extends KafketteError {
  /** The REST address of that worker; null: it is not known now. */
  readonly url: string | null

  constructor(message: string, url: string | null) {
    super('CONNECT_FORWARD', message)
    this.url = url
  }
}
