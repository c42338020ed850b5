import { KafketteError, TimeoutError, TlsError } from '../src/base/errors.ts'
import { nearestName } from '../src/base/nearest-name.ts'
import { KafkaError } from '../src/client/index.ts'

/** A command line that cannot be parsed. The message matches Kafka's. */
export class OptionError extends KafketteError {
  /** A spelling suggestion. */
  readonly hint: string | null

  constructor(message: string, hint: string | null = null) {
    super('OPTION', message)
    this.hint = hint
  }
}

/** Suggests the closest name for a typo, or returns null if none is close. */
export function nearestHint(input: string, names: Iterable<string>): string | null {
  const nearest = nearestName(input, names)
  return nearest === null ? null : `Did you mean: ${nearest}?`
}

/** An invalid combination of options. The tool prints the message and its help, and exits 1. */
export class UsageError extends KafketteError {
  constructor(message: string) {
    super('USAGE', message)
  }
}

/** A tool's own failure. `javaClass` is the exception that Kafka's tool would throw. */
export class ToolError extends KafketteError {
  readonly javaClass: string

  constructor(
    message: string,
    javaClass = 'java.lang.IllegalArgumentException',
    options?: { readonly cause?: unknown },
  ) {
    super('TOOL', message, options)
    this.javaClass = javaClass
  }
}

const PACKAGE = 'org.apache.kafka.common.errors'

/** Exceptions of Kafka's client whose names do not follow from the name of the error code. */
const JAVA_CLASSES: ReadonlyMap<string, string> = new Map([
  ['UNKNOWN_SERVER_ERROR', 'UnknownServerException'],
  ['CORRUPT_MESSAGE', 'CorruptRecordException'],
  ['REQUEST_TIMED_OUT', 'TimeoutException'],
  ['MESSAGE_TOO_LARGE', 'RecordTooLargeException'],
  ['STALE_CONTROLLER_EPOCH', 'ControllerMovedException'],
  ['OFFSET_METADATA_TOO_LARGE', 'OffsetMetadataTooLarge'],
  ['NETWORK_EXCEPTION', 'NetworkException'],
  ['INVALID_TOPIC_EXCEPTION', 'InvalidTopicException'],
  ['RECORD_LIST_TOO_LARGE', 'RecordBatchTooLargeException'],
  ['TOPIC_AUTHORIZATION_FAILED', 'TopicAuthorizationException'],
  ['GROUP_AUTHORIZATION_FAILED', 'GroupAuthorizationException'],
  ['CLUSTER_AUTHORIZATION_FAILED', 'ClusterAuthorizationException'],
  ['TOPIC_ALREADY_EXISTS', 'TopicExistsException'],
  ['INVALID_CONFIG', 'InvalidConfigurationException'],
  ['OUT_OF_ORDER_SEQUENCE_NUMBER', 'OutOfOrderSequenceException'],
  ['DUPLICATE_SEQUENCE_NUMBER', 'DuplicateSequenceException'],
  ['INVALID_PRODUCER_ID_MAPPING', 'InvalidPidMappingException'],
  ['INVALID_TRANSACTION_TIMEOUT', 'InvalidTxnTimeoutException'],
  ['TRANSACTIONAL_ID_AUTHORIZATION_FAILED', 'TransactionalIdAuthorizationException'],
  ['KAFKA_STORAGE_ERROR', 'KafkaStorageException'],
  ['SASL_AUTHENTICATION_FAILED', 'SaslAuthenticationException'],
  ['SSL_AUTHENTICATION_FAILED', 'SslAuthenticationException'],
  ['DELEGATION_TOKEN_AUTH_DISABLED', 'DelegationTokenDisabledException'],
  ['DELEGATION_TOKEN_REQUEST_NOT_ALLOWED', 'UnsupportedByAuthenticationException'],
  ['DELEGATION_TOKEN_AUTHORIZATION_FAILED', 'DelegationTokenAuthorizationException'],
  ['NON_EMPTY_GROUP', 'GroupNotEmptyException'],
  ['PRINCIPAL_DESERIALIZATION_FAILURE', 'PrincipalDeserializationException'],
  ['FETCH_SESSION_TOPIC_ID_ERROR', 'FetchSessionTopicIdException'],
  ['INVALID_REGULAR_EXPRESSION', 'InvalidRegularExpression'],
])

type ClusterError = KafkaError | TimeoutError | TlsError

/** `org.apache.kafka.common.errors.TopicExistsException` for TOPIC_ALREADY_EXISTS. */
export function javaClassOf(error: ClusterError): string {
  return `${PACKAGE}.${JAVA_CLASSES.get(error.code) ?? `${camelCase(error.code)}Exception`}`
}

/** True for an error response, a timeout or a TLS failure, as opposed to the tool's own errors. */
export function isFromCluster(error: unknown): error is ClusterError {
  return error instanceof KafkaError || error instanceof TimeoutError || error instanceof TlsError
}

/** `class: message`, as Java prints the cause of a failed request. */
export function causeText(error: ClusterError): string {
  return `${javaClassOf(error)}: ${error.message}`
}

/** Kafka's tools wrap a failed request in an ExecutionException, which adds the class name. */
export function executionMessage(error: Error): string {
  return isFromCluster(error) ? causeText(error) : error.message
}

/** Gives a timeout the message of Kafka's admin client, and keeps the original as its cause. */
export async function withCallName<T>(call: string, response: Promise<T>): Promise<T> {
  try {
    return await response
  } catch (error) {
    if (!(error instanceof TimeoutError)) throw error
    const timeout = new TimeoutError(`Timed out waiting for a node assignment. Call: ${call}`)
    timeout.cause = error
    throw timeout
  }
}

function camelCase(code: string): string {
  return code
    .split('_')
    .map((word) => word.slice(0, 1) + word.slice(1).toLowerCase())
    .join('')
}
