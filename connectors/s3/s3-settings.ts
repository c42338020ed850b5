import {
  ConnectorSettings,
  type Properties,
  type SettingProblem,
  type SettingTable,
  type ValuesOf,
} from '../../connect/api/index.ts'
import {
  checkS3Format,
  S3_FORMAT_CLASS,
  S3_FORMAT_SETTINGS,
} from '../storage/formats/format-settings.ts'
import { checkDirectorySetting, checkStorage } from '../storage/storage-settings.ts'
import { findStorageRejections, STORAGE_SETTINGS } from '../storage/storage-settings.ts'

const STORAGE_CLASS = 'io.confluent.connect.s3.storage.S3Storage'
const AVRO_FORMAT = 'io.confluent.connect.s3.format.avro.AvroFormat'
const CANNED_ACLS = [
  'private',
  'public-read',
  'public-read-write',
  'authenticated-read',
  'aws-exec-read',
  'bucket-owner-read',
  'bucket-owner-full-control',
]

const CONNECTION_SETTINGS = {
  's3.bucket.name': {
    type: 'string',
    importance: 'high',
    check: (value) =>
      /^[a-z\d][\w.-]*$/i.test(String(value))
        ? null
        : 'Must be a bucket name, without a scheme or a path',
    documentation: 'The bucket. It must exist.',
  },
  's3.region': {
    type: 'string',
    default: 'us-west-2',
    check: (value) =>
      /^[a-z\d][a-z\d-]*$/i.test(String(value)) ? null : 'Must be a region such as us-east-1',
    documentation: 'The region of the bucket.',
  },
  'store.url': {
    type: 'string',
    default: null,
    importance: 'high',
    documentation: 'The HTTP or HTTPS address of an S3-compatible server. Default: Amazon S3.',
  },
  'aws.access.key.id': {
    type: 'string',
    default: '',
    importance: 'high',
    documentation: "The access key. Default: the AWS SDK's credential provider chain.",
  },
  'aws.secret.access.key': {
    type: 'password',
    default: null,
    importance: 'high',
    documentation: 'The secret key that belongs to aws.access.key.id.',
  },
  's3.path.style.access.enabled': {
    type: 'boolean',
    default: true,
    importance: 'low',
    documentation: 'Put the bucket in the path of a request instead of in the host name.',
  },
  's3.wan.mode': {
    type: 'boolean',
    default: false,
    importance: 'low',
    documentation: 'Use S3 Transfer Acceleration.',
  },
  's3.part.size': {
    type: 'int',
    default: 25 * 1024 * 1024,
    valid: '[5242880,...]',
    documentation: 'The part size of multipart uploads, in bytes. Smaller files take one request.',
  },
  's3.part.retries': {
    type: 'int',
    default: 3,
    valid: '[0,...]',
    documentation: 'The retries of one request, before the whole upload starts again.',
  },
  's3.retry.backoff.ms': {
    type: 'long',
    default: 200,
    valid: '[0,...]',
    importance: 'low',
    documentation: 'The wait before the first retry of a request. It doubles with each retry.',
  },
  's3.send.digest': {
    type: 'boolean',
    default: false,
    importance: 'low',
    documentation: 'Send a Content-MD5 header with each upload.',
  },
} as const satisfies SettingTable

const OBJECT_SETTINGS = {
  'enable.conditional.writes': {
    type: 'boolean',
    default: true,
    documentation: 'If rotation depends on the clock, keep existing files and skip their records.',
  },
  's3.ssea.name': {
    type: 'string',
    default: '',
    check: (value) =>
      /^(?:AES256|aws:kms|aws:kms:dsse|)$/.test(String(value))
        ? null
        : 'Must be AES256, aws:kms, aws:kms:dsse or empty',
    documentation: 'The server-side encryption algorithm: AES256, aws:kms or aws:kms:dsse.',
  },
  's3.sse.kms.key.id': {
    type: 'string',
    default: '',
    documentation: 'The KMS key for server-side encryption with aws:kms.',
  },
  's3.sse.customer.key': {
    type: 'password',
    default: null,
    documentation: 'A Base64-encoded 256-bit key for server-side encryption (SSE-C).',
  },
  's3.acl.canned': {
    type: 'string',
    default: null,
    check: (value) =>
      value === null || CANNED_ACLS.includes(String(value))
        ? null
        : { kind: 'unknown-choice', message: `String must be one of: ${CANNED_ACLS.join(', ')}` },
    documentation: 'The canned ACL of new objects.',
  },
  's3.object.tagging': {
    type: 'boolean',
    default: false,
    documentation: 'Tag objects with startOffset, endOffset and recordCount.',
  },
  's3.object.tagging.key.value.pairs': {
    type: 'list',
    default: [],
    documentation: 'More tags, each written as key:value.',
  },
  's3.object.behavior.on.tagging.error': {
    type: 'string',
    default: 'ignore',
    valid: '(case insensitive) [ignore, fail]',
    documentation: 'Whether to store an object without tags, or to fail, if its tags are rejected.',
  },
} as const satisfies SettingTable

export const LAYOUT_SETTINGS = {
  'file.delim': {
    type: 'string',
    default: '+',
    check: (value) =>
      /[/\\\p{Cc}]/u.test(String(value)) ? 'Must not contain slashes or control characters' : null,
    documentation: 'The separator between the topic, partition and offset in a file name.',
  },
  'behavior.on.null.values': {
    type: 'string',
    default: 'fail',
    valid: '(case insensitive) [ignore, fail, write]',
    documentation: 'Whether a null value is skipped, fails the task or is written as a tombstone.',
  },
  'report.null.values.to.dlq': {
    type: 'boolean',
    default: true,
    documentation: 'Send skipped null values to the dead letter queue, if there is one.',
  },
  'tombstone.encoded.partition': {
    type: 'string',
    default: 'tombstone',
    valid: 'non-empty string',
    check: checkDirectorySetting,
    documentation: "The directory for tombstones, within their topic's directory.",
  },
  'store.kafka.keys': {
    type: 'boolean',
    default: false,
    documentation: 'Write the keys to a .keys file beside each file of values.',
  },
  'keys.format.class': {
    ...S3_FORMAT_CLASS,
    default: AVRO_FORMAT,
    importance: 'low',
    documentation: 'The format of the key files.',
  },
  'store.kafka.headers': {
    type: 'boolean',
    default: false,
    documentation: 'Write the headers to a .headers file beside each file of values.',
  },
  'headers.format.class': {
    ...S3_FORMAT_CLASS,
    default: AVRO_FORMAT,
    importance: 'low',
    documentation: 'The format of the header files: Avro, JSON or Parquet.',
  },
  's3.schema.partition.affix.type': {
    type: 'string',
    default: 'NONE',
    valid: '[NONE, PREFIX, SUFFIX]',
    documentation:
      "Add a schema_name=NAME directory before or after the partitioner's directories.",
  },
  'rotate.file.on.partition.change': {
    type: 'boolean',
    default: true,
    documentation: 'With rotate.interval.ms, also rotate when the time-based directory changes.',
  },
  'partitioner.max.open.files': {
    type: 'int',
    default: -1,
    valid: '[-1,...]',
    documentation: 'Rotate before a Kafka partition has more open files than this. -1 disables it.',
  },
} as const satisfies SettingTable

const SETTINGS = {
  ...CONNECTION_SETTINGS,
  ...S3_FORMAT_SETTINGS,
  ...STORAGE_SETTINGS,
  ...LAYOUT_SETTINGS,
  ...OBJECT_SETTINGS,
} as const

export type S3Values = ValuesOf<typeof SETTINGS>

export const s3Settings = new ConnectorSettings({
  javaPlugin: "Confluent's S3 sink 12.1.9",
  settings: SETTINGS,
  removed: { 'scrub.invalid.names': null },
  ineffective: [
    {
      names: 's3.elastic.buffer.enable s3.elastic.buffer.init.capacity',
      reason: 'Buffers always grow on demand.',
    },
    {
      names: 's3.http.send.expect.continue',
      reason: 'Uploads never wait for 100 Continue.',
      accepted: ['false'],
    },
    { names: 'max.write.duration.ms', reason: 'Files are uploaded in the background.' },
    { names: 'max.files.scan.limit', reason: 'An object records the offsets that it contains.' },
    { names: 'schema.cache.size', reason: 'The setting is named schemas.cache.config.' },
    {
      names: 'confluent.license confluent.topic confluent.topic.*',
      reason: 'There is no license.',
    },
  ],
  unsupported: [
    {
      names: 'storage.class',
      reason: 'Only S3Storage is available.',
      accepted: [STORAGE_CLASS],
    },
    {
      names: 's3.credentials.provider.*',
      reason: 'Set aws.access.key.id, or configure the AWS SDK through its environment variables.',
      accepted: [
        'com.amazonaws.auth.DefaultAWSCredentialsProviderChain',
        'software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider',
      ],
    },
    { names: 's3.proxy.*', reason: 'The connector connects to the server directly.' },
  ],
  rejectedByJava: findRejections,
  check: (values) => [
    ...checkStorage(values),
    ...checkS3Format(values),
    ...(values['store.kafka.keys'] ? checkS3Format(values, values['keys.format.class']) : []),
    ...(values['store.kafka.headers'] ? checkS3Format(values, values['headers.format.class']) : []),
    ...checkCombinations(values),
  ],
})

function findRejections(values: S3Values, properties: Properties): SettingProblem[] {
  const problems = findStorageRejections(values)
  const reject = (name: string, isRejected: boolean, problem: string): void => {
    if (isRejected) problems.push({ name, message: `${name} ${problem}.` })
  }

  reject(
    'storage.class',
    (properties['storage.class'] ?? '').trim() === '',
    `is required. Set it to ${STORAGE_CLASS}`,
  )
  reject(
    'partitioner.class',
    values['partitioner.class'].startsWith('io.confluent.connect.hdfs.'),
    'belongs to the HDFS sink. Use the package io.confluent.connect.storage.partitioner',
  )
  reject(
    's3.object.tagging.key.value.pairs',
    values['s3.object.tagging.key.value.pairs'].some((pair) => /^[^:]+:+$/.test(pair)),
    'must not have an empty value',
  )
  return problems
}

function checkCombinations(values: S3Values): SettingProblem[] {
  const problems: SettingProblem[] = []
  const reject = (
    name: keyof S3Values,
    isInvalid: boolean,
    problem: string,
    kind?: 'unsupported',
  ): void => {
    if (isInvalid) problems.push({ name, kind, message: `${name} ${problem}.` })
  }
  const url = values['store.url'] ?? ''
  const customerKey = values['s3.sse.customer.key'] ?? ''
  const usesKms = values['s3.ssea.name'].startsWith('aws:kms')
  reject(
    'store.url',
    url !== '' && !(/^https?:\/\/[^@?#]+$/i.test(url) && URL.canParse(url)),
    'must be an http:// or https:// URL without credentials or a query',
    // Confluent's sink adds a missing scheme.
    /^[\w.-]+$/.test(url) ? 'unsupported' : undefined,
  )
  reject(
    'aws.secret.access.key',
    (values['aws.access.key.id'] === '') !== ((values['aws.secret.access.key'] ?? '') === ''),
    'and aws.access.key.id must be set together',
  )
  reject(
    's3.wan.mode',
    values['s3.wan.mode'] && (values['s3.path.style.access.enabled'] || url !== ''),
    'requires s3.path.style.access.enabled=false and no store.url',
  )
  reject(
    's3.sse.customer.key',
    customerKey !== '' && (usesKms || Buffer.from(customerKey, 'base64').length !== 32),
    'must be a Base64-encoded 256-bit key, and cannot be combined with aws:kms',
  )
  reject(
    's3.sse.kms.key.id',
    values['s3.sse.kms.key.id'] !== '' && !usesKms,
    'requires s3.ssea.name=aws:kms',
  )
  reject(
    's3.object.tagging.key.value.pairs',
    values['s3.object.tagging.key.value.pairs'].some((pair) => pair.indexOf(':') < 1),
    'must be a list of key:value pairs',
  )
  reject(
    'store.kafka.keys',
    values['behavior.on.null.values'].toLowerCase() === 'write' && !values['store.kafka.keys'],
    'must be true if behavior.on.null.values=write',
  )
  reject(
    'headers.format.class',
    values['store.kafka.headers'] && values['headers.format.class'].endsWith('ByteArrayFormat'),
    'must be the Avro, JSON or Parquet format',
  )
  return problems
}
