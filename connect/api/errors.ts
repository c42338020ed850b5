import { isError, KafketteError } from '../../src/base/errors.ts'

/** A worker has not run a request that it rejects with this message. */
export const REBALANCE_EXPECTED = 'Request cannot be completed because a rebalance is expected'

/** An error in a connector, converter or transform (Java's ConnectException). */
export class ConnectError extends KafketteError {
  constructor(message: string, options?: { readonly cause?: unknown }) {
    super('CONNECT', message, options)
  }
}

/** A connector exceeded `tasks.max` (Java's TooManyTasksException). It is not retried. */
export class TooManyTasksError extends ConnectError {}

/** A failure that the worker retries (Java's RetriableException). */
export class RetriableConnectError extends ConnectError {
  override readonly code: string = 'CONNECT_RETRIABLE'

  /** Matches by code, because a plugin may bring its own copy of this package. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    if (this !== RetriableConnectError) return super[Symbol.hasInstance](value)
    return isError(value) && 'code' in value && value.code === 'CONNECT_RETRIABLE'
  }
}

/** Data that does not match its schema or cannot be converted (Java's DataException). */
export class DataError extends ConnectError {
  override readonly code: string = 'CONNECT_DATA'
}

/** A failed herder request, with the HTTP status that Kafka Connect returns for it. */
export class RequestError extends KafketteError {
  readonly status: number

  constructor(status: number, message: string, options?: { readonly cause?: unknown }) {
    super('CONNECT_REQUEST', message, options)
    this.status = status
  }
}

/** A connector failed validation. The message lists every error, in Kafka Connect's wording. */
export class InvalidConnectorError extends RequestError {
  override readonly name: string = 'RequestError'
  readonly problems: readonly string[]

  constructor(problems: readonly string[]) {
    const lines = [
      `Connector configuration is invalid and contains the following ${problems.length} error(s):`,
      ...problems,
      'You can also find the above list of errors at the endpoint `/connector-plugins/{connectorType}/config/validate`',
    ]
    super(400, lines.join('\n'))
    this.problems = problems
  }
}

/** Another worker must handle the request (Java's NotLeaderException, NotAssignedException). */
export class ForwardError extends KafketteError {
  /** That worker's REST URL, or null if it is currently unknown. */
  readonly url: string | null

  constructor(message: string, url: string | null) {
    super('CONNECT_FORWARD', message)
    this.url = url
  }
}
