// Names the exceptions that Kafka's Java client throws for error codes.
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

/** `org.apache.kafka.common.errors.TopicExistsException` for TOPIC_ALREADY_EXISTS. */
export function exceptionClassOf(code: string): string {
  if (code === 'INVALID_RECORD') return 'org.apache.kafka.common.InvalidRecordException'
  return `${PACKAGE}.${JAVA_CLASSES.get(code) ?? `${camelCase(code)}Exception`}`
}

function camelCase(code: string): string {
  return code
    .split('_')
    .map((word) => word.slice(0, 1) + word.slice(1).toLowerCase())
    .join('')
}
