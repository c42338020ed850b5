import type { EventFields } from '../../src/ports/events.ts'
import { ErrorCode, errorMessage, isRetriable } from '../../src/wire/error-codes.ts'
import type { ErrorName } from '../../src/wire/error-response.ts'
import type { RequestContext } from '../api/request-context.ts'
import type { RequestExchange } from './request-exchange.ts'

type Struct = Readonly<Record<string, unknown>>
type Fields = Omit<EventFields['request.rejected'], 'error' | 'reason'>

/** Errors that are not marked retriable, but that healthy clients get and handle themselves. */
const ROUTINE_ERRORS: ReadonlySet<ErrorName> = new Set([
  'FENCED_MEMBER_EPOCH',
  'GROUP_ID_NOT_FOUND',
  'ILLEGAL_GENERATION',
  'MEMBER_ID_REQUIRED',
  'OFFSET_OUT_OF_RANGE',
  'OPERATION_NOT_ATTEMPTED',
  'REBALANCE_IN_PROGRESS',
  'REBOOTSTRAP_REQUIRED',
  'RESOURCE_NOT_FOUND',
  'STALE_MEMBER_EPOCH',
  'TOPIC_ALREADY_EXISTS',
  'UNKNOWN_MEMBER_ID',
  'UNKNOWN_SUBSCRIPTION_ID',
])

/** The `authentication.failed` event reports these. */
const LOGIN_ERRORS: ReadonlySet<ErrorName> = new Set([
  'SASL_AUTHENTICATION_FAILED',
  'UNSUPPORTED_SASL_MECHANISM',
])

/** Retriable errors that usually last until someone fixes the cause. */
const PERSISTENT_ERRORS: ReadonlySet<ErrorName> = new Set([
  'CORRUPT_MESSAGE',
  'KAFKA_STORAGE_ERROR',
  'NOT_ENOUGH_REPLICAS',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
])

/** The error messages of these APIs may quote a password from the request. */
const SENSITIVE_API = /AlterConfigs|Scram|Sasl|DelegationToken/
const MAX_TOPICS = 10

/**
 * Emits `request.rejected` if a client's request failed with an error that is not routine, and
 * `request.completed` if the request logger is enabled. Neither event contains records or configs.
 */
export function emitRequestOutcome(
  exchange: RequestExchange,
  context: RequestContext,
  response: unknown,
  hasErrors: boolean,
): void {
  const { events, brokerLoggers } = context.services
  const internal = exchange.isFromNode
  const isLogged = brokerLoggers.isEnabled('kafka.request.logger', internal ? 'TRACE' : 'DEBUG')
  if (internal && !isLogged) return
  const errors = hasErrors ? exchange.errorsIn(response) : []
  if (isLogged) {
    events.emit('request.completed', { ...describeRequest(exchange, context), errors, internal })
  }
  if (internal) return
  const error = errors.find((each) => isRejection(exchange.api, each))
  if (error !== undefined) {
    const code = ErrorCode[error]
    const message = SENSITIVE_API.test(exchange.api) ? null : findMessage(response, code)
    const reason = message ?? errorMessage(code)
    events.emit('request.rejected', { ...describeRequest(exchange, context), error, reason })
  } else if (response === 'close' && !exchange.expectsResponse) {
    const reason = 'A produce request with acks=0 failed, so the connection was closed.'
    events.emit('request.rejected', { ...describeRequest(exchange, context), error: null, reason })
  }
}

/** Whether a healthy client neither expects this error nor recovers from it by itself. */
export function isRejection(api: string, error: ErrorName): boolean {
  // Admin clients try this API first, and fall back to DescribeGroups if KIP-848 is off.
  if (api === 'ConsumerGroupDescribe' && error === 'UNSUPPORTED_VERSION') return false
  if (PERSISTENT_ERRORS.has(error)) return true
  if (LOGIN_ERRORS.has(error)) return false
  return !ROUTINE_ERRORS.has(error) && !isRetriable(ErrorCode[error])
}

function describeRequest(exchange: RequestExchange, { client }: RequestContext): Fields {
  const { groupId, transactionalId } = exchange.request as Struct
  const topics = exchange.topics().slice(0, MAX_TOPICS)
  return {
    api: exchange.api,
    version: exchange.version,
    clientId: exchange.clientId,
    client: `${client.host}:${client.port}`,
    ...(topics.length > 0 && { topics: topics.map(({ name, id }) => name || id) }),
    ...(typeof groupId === 'string' && { group: groupId }),
    ...(typeof transactionalId === 'string' && { transactionalId }),
  }
}

/** The first error message in the response that belongs to this error code. */
function findMessage(value: unknown, code: number): string | null {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return null
  const { errorCode, errorMessage: message } = value as Struct
  if (errorCode === code && typeof message === 'string' && message !== '') return message
  for (const child of Object.values(value)) {
    const found = findMessage(child, code)
    if (found !== null) return found
  }
  return null
}
