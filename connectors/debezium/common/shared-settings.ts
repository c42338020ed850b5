import type { CheckResult } from '../../../src/base/config-def.ts'
import {
  choiceSetting,
  type ConnectorSettings,
  type IneffectiveSettings,
  type MissingSettings,
  type Properties,
  type SettingProblem,
  type SettingTable,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { invalidValue, type ConfigValue } from '../../../src/base/config-value.ts'
import { SIGNAL_FAMILIES, SIGNAL_INEFFECTIVE, SIGNAL_SETTINGS } from '../signals/signal-settings.ts'
import { COLUMN_RULE_FAMILIES, columnRuleProblems } from './column-rules.ts'
import { keyColumnPatterns, patternListProblem } from './name-filters.ts'

export interface PatternsSetting {
  readonly type: 'string'
  readonly default: null
  readonly documentation: string
  readonly check: (value: ConfigValue) => CheckResult
}

const TOPIC_CHARACTERS = /^[\w.-]*$/

/** Defines a comma-separated list of regular expressions. */
export function patternsSetting(documentation: string): PatternsSetting {
  return {
    type: 'string',
    default: null,
    documentation,
    check: (value) => (value === null ? null : patternListProblem(String(value))),
  }
}

function topicCheck(name: string): (value: ConfigValue) => string | null {
  const problem = 'Only letters, digits, hyphens, dots and underscores are allowed'
  return (value) =>
    TOPIC_CHARACTERS.test(String(value)) ? null : invalidValue(name, String(value), problem)
}

/** Each connector adds `database.port`, `snapshot.mode` and `time.precision.mode`. */
export const SHARED_SETTINGS = {
  'topic.prefix': {
    type: 'string',
    importance: 'high',
    valid: 'non-empty string',
    check: topicCheck('topic.prefix'),
    documentation: 'The first part of all topic names. It also identifies the stored offset.',
  },
  'database.hostname': {
    type: 'string',
    importance: 'high',
    valid: 'non-empty string',
    documentation: 'The host of the database server.',
  },
  'database.user': { type: 'string', importance: 'high', documentation: 'The database user.' },
  'database.password': {
    type: 'password',
    default: '',
    importance: 'high',
    documentation: 'The password of the database user.',
  },
  'table.include.list': patternsSetting(
    'Patterns for the qualified names of the tables to capture.',
  ),
  'table.exclude.list': patternsSetting(
    'Patterns for the qualified names of the tables to ignore.',
  ),
  'column.include.list': patternsSetting(
    'Patterns for the qualified names of the columns to include in record values.',
  ),
  'column.exclude.list': patternsSetting(
    'Patterns for the qualified names of the columns to omit from record values.',
  ),
  'column.propagate.source.type': patternsSetting(
    'Patterns for the columns whose database type is added to the schema parameters.',
  ),
  'datatype.propagate.source.type': patternsSetting(
    'Patterns for the types, qualified by table, that are added to the schema parameters.',
  ),
  'message.key.columns': {
    type: 'string',
    default: null,
    documentation: 'Replaces the primary key as the record key: table:column,column;table:column.',
    check: (value: ConfigValue): CheckResult => {
      const patterns = keyColumnPatterns(value === null ? null : String(value))
      if (patterns !== null) return patternListProblem(patterns.join(','))
      return invalidValue(
        'message.key.columns',
        String(value),
        'Expected table:column,column;table:column',
      )
    },
  },
  'decimal.handling.mode': choiceSetting(
    ['precise', 'double', 'string'],
    'The representation of decimal columns.',
  ),
  'binary.handling.mode': choiceSetting(
    ['bytes', 'base64', 'base64-url-safe', 'hex'],
    'The representation of binary columns.',
  ),
  'schema.name.adjustment.mode': choiceSetting(
    ['none', 'avro', 'avro_unicode'],
    'How characters that Avro forbids are replaced in schema names.',
  ),
  'field.name.adjustment.mode': choiceSetting(
    ['none', 'avro', 'avro_unicode'],
    'How characters that Avro forbids are replaced in field names.',
  ),
  'sanitize.field.names': {
    type: 'boolean',
    default: false,
    documentation: 'The older form of field.name.adjustment.mode=avro.',
  },
  'include.schema.comments': {
    type: 'boolean',
    default: false,
    documentation: 'Whether column comments become the doc of their field schemas.',
  },
  'tombstones.on.delete': {
    type: 'boolean',
    default: true,
    documentation: 'Whether a tombstone follows each delete event.',
  },
  'skipped.operations': {
    type: 'list',
    default: ['t'],
    documentation: 'The operations to omit while streaming: c, u, d and t, or none.',
    check: (value: ConfigValue): string | null =>
      /^(?:none|[rcudt](?:,[rcudt])*|)$/i.test(String(value))
        ? null
        : invalidValue(
            'skipped.operations',
            String(value),
            'Expected a list of c, u, d and t, or none',
          ),
  },
  'skip.messages.without.change': {
    type: 'boolean',
    default: false,
    documentation: 'Whether to omit updates that change no included column.',
  },
  'provide.transaction.metadata': {
    type: 'boolean',
    default: false,
    documentation: 'Whether to write BEGIN and END events and fill the transaction field.',
  },
  'extended.headers.enabled': {
    type: 'boolean',
    default: true,
    documentation: 'Whether change events have the __debezium.context headers.',
  },
  'unavailable.value.placeholder': {
    type: 'string',
    default: '__debezium_unavailable_value',
    documentation:
      'Replaces a value that the database log does not contain. The prefix hex: introduces bytes.',
  },
  'event.converting.failure.handling.mode': choiceSetting(
    ['warn', 'fail', 'skip'],
    'Whether a column value that cannot be converted fails the task or becomes null.',
  ),
  'event.processing.failure.handling.mode': choiceSetting(
    ['fail', 'warn', 'skip', 'ignore'],
    'Whether a row that cannot be converted fails the task or is skipped.',
  ),
  'topic.delimiter': {
    type: 'string',
    default: '.',
    check: topicCheck('topic.delimiter'),
    documentation: 'Separates the parts of topic names.',
  },
  'topic.transaction': {
    type: 'string',
    default: 'transaction',
    check: topicCheck('topic.transaction'),
    documentation: 'The last part of the name of the transaction metadata topic.',
  },
  'topic.heartbeat.prefix': {
    type: 'string',
    default: '__debezium-heartbeat',
    check: topicCheck('topic.heartbeat.prefix'),
    documentation: 'The first part of the name of the heartbeat topic.',
  },
  'topic.heartbeat.name': {
    type: 'string',
    default: '',
    check: topicCheck('topic.heartbeat.name'),
    documentation: 'The complete name of the heartbeat topic, if it is not empty.',
  },
  'heartbeat.interval.ms': {
    type: 'int',
    default: 0,
    valid: '[0,...]',
    documentation: 'The interval between heartbeat records. 0 disables them.',
  },
  'heartbeat.action.query': {
    type: 'string',
    default: '',
    documentation: 'A statement to run on the database with each heartbeat.',
  },
  'snapshot.include.collection.list': patternsSetting(
    'Patterns for the captured tables that the snapshot reads. By default it reads all of them.',
  ),
  'snapshot.select.statement.overrides': {
    type: 'list',
    default: [],
    documentation:
      'The tables whose snapshot query is in snapshot.select.statement.overrides.TABLE.',
  },
  'snapshot.delay.ms': {
    type: 'long',
    default: 0,
    valid: '[0,...]',
    documentation: 'The delay before a snapshot.',
  },
  'streaming.delay.ms': {
    type: 'long',
    default: 0,
    valid: '[0,...]',
    documentation: 'The delay between a snapshot and streaming.',
  },
  'snapshot.lock.timeout.ms': {
    type: 'long',
    default: 10_000,
    documentation: 'How long a snapshot waits for a table lock.',
  },
  'max.batch.size': {
    type: 'int',
    default: 2048,
    valid: '[1,...]',
    documentation: 'The maximum number of records in one poll.',
  },
  'max.queue.size': {
    type: 'int',
    default: 8192,
    valid: '[1,...]',
    documentation: 'The maximum number of records that wait for a poll before reading pauses.',
  },
  'max.queue.size.in.bytes': {
    type: 'long',
    default: 0,
    valid: '[0,...]',
    documentation:
      'The approximate size of the waiting rows at which reading pauses. 0 means 16 MiB.',
  },
  'poll.interval.ms': {
    type: 'long',
    default: 500,
    valid: '[1,...]',
    documentation: 'The longest time that a poll waits. A new record ends the wait at once.',
  },
  'errors.max.retries': {
    type: 'int',
    default: -1,
    valid: '[-1,...]',
    documentation: 'The number of consecutive reconnects before the task fails. -1 means no limit.',
  },
  'retriable.restart.connector.wait.ms': {
    type: 'long',
    default: 10_000,
    valid: '[0,...]',
    documentation: 'The delay before a reconnect.',
  },
  ...SIGNAL_SETTINGS,
} as const satisfies SettingTable

export type SharedValues = ValuesOf<typeof SHARED_SETTINGS>

/** The values that a task needs even if its database has no tables. */
export type CaptureValues = Omit<
  SharedValues,
  | `${'database' | 'table' | 'column' | 'datatype' | 'snapshot'}.${string}`
  | `${'decimal' | 'binary' | 'event.converting.failure'}.handling.mode`
  | 'message.key.columns'
  | 'field.name.adjustment.mode'
  | 'sanitize.field.names'
  | 'include.schema.comments'
  | 'unavailable.value.placeholder'
>

export const SHARED_FAMILIES = [
  ...COLUMN_RULE_FAMILIES,
  ...SIGNAL_FAMILIES,
  'snapshot.select.statement.overrides.*',
]

/** Older spellings. Debezium 3.7.1 reads none of them. */
export const SHARED_RENAMED = {
  'database.server.name': 'topic.prefix',
  'table.whitelist': 'table.include.list',
  'table.blacklist': 'table.exclude.list',
  'column.whitelist': 'column.include.list',
  'column.blacklist': 'column.exclude.list',
  'heartbeat.topics.prefix': 'topic.heartbeat.prefix',
  'toasted.value.placeholder': 'unavailable.value.placeholder',
} as const

export const SHARED_REMOVED = {
  'sanitize.field.names': 'field.name.adjustment.mode',
  'transaction.topic': 'topic.transaction',
}

export const SHARED_INEFFECTIVE: readonly IneffectiveSettings[] = [
  {
    names: 'source.struct.version',
    accepted: ['v2'],
    inJava: 'removed',
    reason: 'Debezium has removed it, and always writes v2.',
  },
  { names: 'notification.http.*', reason: 'There is no http notification channel.' },
  {
    names: `snapshot.max.threads snapshot.max.threads.multiplier legacy.snapshot.max.threads
      snapshot.fetch.size query.fetch.size snapshot.tables.order.by.row.count`,
    reason: 'A snapshot reads one table at a time, as fast as the worker accepts records.',
  },
  {
    names: `poll.dispatch.interval.ms queue.provider.type topic.cache.size memory.management.*
      executor.shutdown.timeout.ms connection.validation.timeout.ms database.query.timeout.ms
      custom.retriable.exception custom.sanitize.pattern guardrail.collections.* internal.*`,
    reason: 'It tunes the Java implementation.',
  },
  {
    names: 'custom.metric.tags statistics.metrics.enabled openlineage.integration.*',
    reason: 'The connector reports only the metrics of Kafka Connect.',
  },
  ...SIGNAL_INEFFECTIVE,
]

export const SHARED_UNSUPPORTED: readonly MissingSettings[] = [
  {
    names: `converters post.processors sourceinfo.struct.maker transaction.metadata.factory
      topic.naming.strategy snapshot.query.mode snapshot.*.custom.name`,
    accepted: [
      'select_all',
      'io.debezium.schema.SchemaTopicNamingStrategy',
      'io.debezium.schema.DefaultTopicNamingStrategy',
      'io.debezium.pipeline.txmetadata.DefaultTransactionMetadataFactory',
    ],
    reason: 'It names a Java class.',
  },
]

/** For a connector's `check`. `lists` are the prefixes of its own include and exclude lists. */
export function sharedProblems(
  values: Pick<SharedValues, 'max.queue.size' | 'max.batch.size'>,
  properties: Properties,
  lists: readonly string[],
): readonly SettingProblem[] {
  const problems = [...columnRuleProblems(properties)]
  const isSet = (name: string): boolean => (properties[name] ?? '').trim() !== ''
  for (const list of ['table', 'column', ...lists]) {
    const [include, name] = [`${list}.include.list`, `${list}.exclude.list`]
    if (!isSet(include) || !isSet(name)) continue
    problems.push({ name, message: `${include} and ${name} cannot be combined.` })
  }
  if (values['max.queue.size'] <= values['max.batch.size']) {
    const message = 'max.queue.size must be larger than max.batch.size.'
    problems.push({ name: 'max.queue.size', message })
  }
  return problems
}

/** Like `settings.read`, but the values of settings whose names end in `mode` are in lower case. */
export function readSettings<Table extends SettingTable>(
  settings: ConnectorSettings<Table>,
  properties: Properties,
): ValuesOf<Table> {
  const entries = Object.entries(properties).map(
    ([name, text]) => [name, name.endsWith('mode') ? text.toLowerCase() : text] as const,
  )
  return settings.read(Object.fromEntries(entries))
}
