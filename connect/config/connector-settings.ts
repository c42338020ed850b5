import {
  ConfigDef,
  setting,
  type ConfigKey,
  type ConfigKeyMetadata,
} from '../../src/base/config-def.ts'
import { invalidValue, type ConfigValue } from '../../src/base/config-value.ts'
import { regexProblem } from '../api/regex-problem.ts'

const COMMON = 'Common'
const ERRORS = 'Error Handling'
const TOPICS = 'Topic Creation'
const EXACTLY_ONCE = 'Exactly Once Support'

function metadata(
  group: string,
  order: number,
  width: ConfigKeyMetadata['width'],
  displayName: string,
  documentation: string,
): ConfigKeyMetadata {
  return { group, order, width, displayName, documentation }
}

/** Settings of every connector (Kafka's ConnectorConfig). */
const COMMON_SETTINGS: readonly ConfigKey[] = [
  setting('name', 'string', undefined, {
    importance: 'high',
    ...metadata(COMMON, 1, 'medium', 'Connector name', 'The unique name of the connector.'),
    check: nameProblem,
  }),
  setting('connector.class', 'string', undefined, {
    importance: 'high',
    ...metadata(
      COMMON,
      2,
      'long',
      'Connector class',
      'The full or simple name of the connector class. The suffix "Connector" is optional.',
    ),
  }),
  setting(
    'connector.plugin.version',
    'string',
    null,
    metadata(COMMON, 3, 'medium', 'Connector version', 'The connector version to run.'),
  ),
  setting('tasks.max', 'int', 1, {
    importance: 'high',
    valid: '[1,...]',
    ...metadata(COMMON, 4, 'short', 'Tasks max', 'The maximum number of tasks.'),
  }),
  setting('tasks.max.enforce', 'boolean', true, {
    importance: 'low',
    ...metadata(
      COMMON,
      5,
      'short',
      'Enforce tasks max',
      'Deprecated. Whether a connector that exceeds tasks.max fails, instead of causing a warning.',
    ),
  }),
  ...converterSettings(
    'key',
    6,
    'Key converter',
    "The converter for record keys. Default: the worker's key.converter.",
  ),
  ...converterSettings(
    'value',
    8,
    'Value converter',
    "The converter for record values. Default: the worker's value.converter.",
  ),
  ...converterSettings(
    'header',
    10,
    'Header converter',
    "The converter for header values. Default: the worker's header.converter.",
  ),
  setting('transforms', 'list', [], {
    importance: 'low',
    ...metadata(
      'Transforms',
      12,
      'long',
      'Transforms',
      'Aliases of the transforms to apply, in order.',
    ),
    check: (value) => duplicateProblem('transforms', value),
  }),
  setting('predicates', 'list', [], {
    importance: 'low',
    ...metadata(
      'Predicates',
      13,
      'long',
      'Predicates',
      'Aliases of the predicates that transforms can use.',
    ),
    check: (value) => duplicateProblem('predicates', value),
  }),
  setting('config.action.reload', 'string', 'restart', {
    importance: 'low',
    valid: '[none, restart]',
    ...metadata(
      COMMON,
      14,
      'medium',
      'Reload Action',
      'Whether to restart the connector when a value from a config provider expires.',
    ),
  }),
  setting(
    'errors.retry.timeout',
    'long',
    0,
    metadata(
      ERRORS,
      1,
      'medium',
      'Retry Timeout for Errors',
      'How long to retry a failed operation, in milliseconds. 0 disables retries, and -1 retries forever.',
    ),
  ),
  setting(
    'errors.retry.delay.max.ms',
    'long',
    60_000,
    metadata(
      ERRORS,
      2,
      'medium',
      'Maximum Delay Between Retries for Errors',
      'The maximum delay between retries, in milliseconds.',
    ),
  ),
  setting('errors.tolerance', 'string', 'none', {
    valid: '[none, all]',
    ...metadata(
      ERRORS,
      3,
      'short',
      'Error Tolerance',
      'How to handle a record that cannot be converted or transformed: "none" fails the task, and "all" skips the record.',
    ),
  }),
  setting(
    'errors.log.enable',
    'boolean',
    false,
    metadata(ERRORS, 4, 'short', 'Log Errors', 'Whether to log each failed operation.'),
  ),
  setting(
    'errors.log.include.messages',
    'boolean',
    false,
    metadata(
      ERRORS,
      5,
      'short',
      'Log Error Details',
      'Whether error logs identify the record. For a source, this includes its key and value.',
    ),
  ),
]

/** Additional settings of sinks (Kafka's SinkConnectorConfig). */
const SINK_SETTINGS: readonly ConfigKey[] = [
  setting('topics', 'list', [], {
    importance: 'high',
    ...metadata(COMMON, 4, 'long', 'Topics', 'A comma-separated list of topics to consume.'),
    check: (value) => emptyEntryProblem('topics', value),
  }),
  setting('topics.regex', 'string', '', {
    importance: 'high',
    ...metadata(
      COMMON,
      4,
      'long',
      'Topics regex',
      'A Java regular expression for the topics to consume. It cannot be combined with topics.',
    ),
    check: (value) => regexProblem('topics.regex', value),
  }),
  setting(
    'errors.deadletterqueue.topic.name',
    'string',
    '',
    metadata(
      ERRORS,
      6,
      'medium',
      'Dead Letter Queue Topic Name',
      'The dead letter queue topic for records that cannot be processed. If empty, there is none.',
    ),
  ),
  setting(
    'errors.deadletterqueue.topic.replication.factor',
    'short',
    3,
    metadata(
      ERRORS,
      7,
      'medium',
      'Dead Letter Queue Topic Replication Factor',
      'The replication factor used to create the dead letter queue topic.',
    ),
  ),
  setting(
    'errors.deadletterqueue.context.headers.enable',
    'boolean',
    false,
    metadata(
      ERRORS,
      8,
      'medium',
      'Enable Error Context Headers',
      'Whether to add `__connect.errors.*` headers that describe the origin and error of each dead letter.',
    ),
  ),
]

/** Additional settings of sources (Kafka's SourceConnectorConfig). */
const SOURCE_SETTINGS: readonly ConfigKey[] = [
  setting('topic.creation.groups', 'list', [], {
    importance: 'low',
    ...metadata(
      TOPICS,
      1,
      'long',
      'Topic Creation Groups',
      'Aliases of the topic creation groups, each of which has its own topic settings.',
    ),
    check: (value) => duplicateProblem('topic.creation.groups', value),
  }),
  setting('exactly.once.support', 'string', 'requested', {
    valid: '(case insensitive) [REQUIRED, REQUESTED]',
    ...metadata(
      EXACTLY_ONCE,
      2,
      'short',
      'Exactly once support',
      'With "required", the connector is rejected unless both it and the worker support exactly-once delivery.',
    ),
  }),
  setting('transaction.boundary', 'string', 'poll', {
    valid: '(case insensitive) [INTERVAL, POLL, CONNECTOR]',
    ...metadata(
      EXACTLY_ONCE,
      3,
      'short',
      'Transaction Boundary',
      'When an exactly-once source commits a transaction: after each batch ("poll"), periodically ("interval") or when the task requests it ("connector").',
    ),
  }),
  setting('transaction.boundary.interval.ms', 'long', null, {
    importance: 'low',
    valid: '[0,...]',
    ...metadata(
      EXACTLY_ONCE,
      4,
      'short',
      'Transaction boundary interval',
      'The commit interval for transaction.boundary=interval, in milliseconds. Default: offset.flush.interval.ms.',
    ),
  }),
  setting('offsets.storage.topic', 'string', null, {
    importance: 'low',
    valid: 'non-empty string',
    ...metadata(
      'offsets.topic',
      1,
      'long',
      'Offsets topic',
      'A dedicated offsets topic for this connector. It is ignored in standalone mode.',
    ),
  }),
]

/** The connector settings that the framework defines. Each plugin adds its own. */
export const connectorSettings = {
  common: new ConfigDef(COMMON_SETTINGS),
  sink: new ConfigDef([...COMMON_SETTINGS, ...SINK_SETTINGS]),
  source: new ConfigDef([...COMMON_SETTINGS, ...SOURCE_SETTINGS]),
} as const

function converterSettings(
  use: 'key' | 'value' | 'header',
  order: number,
  displayName: string,
  documentation: string,
): readonly ConfigKey[] {
  const version = `${use}.converter.plugin.version`
  return [
    setting(`${use}.converter`, 'class', null, {
      importance: 'low',
      ...metadata(COMMON, order, 'short', `${displayName} class`, documentation),
    }),
    setting(version, 'string', null, {
      importance: 'low',
      ...metadata(
        COMMON,
        order + 1,
        'short',
        `${displayName} version`,
        `The ${use} converter version to use.`,
      ),
    }),
  ]
}

function nameProblem(value: ConfigValue): string | null {
  if (value === null) return null
  const name = String(value)
  if (name === '') return invalidValue('name', '', 'String may not be empty')
  const controls = name.match(/\p{Cc}/gu) ?? []
  if (controls.length === 0) return null
  const codes = controls.map((letter) => letter.codePointAt(0)).join(', ')
  const problem = `String may not contain control sequences but had the following ASCII chars: ${codes}`
  return invalidValue('name', name, problem)
}

function duplicateProblem(name: string, value: ConfigValue): string | null {
  if (value === null) return invalidValue(name, 'null', 'entry must be non null')
  const aliases = Array.isArray(value) ? value.map(String) : []
  if (new Set(aliases).size === aliases.length) return null
  return invalidValue(name, `[${aliases.join(', ')}]`, 'Duplicate alias provided.')
}

function emptyEntryProblem(name: string, value: ConfigValue): string | null {
  return Array.isArray(value) && value.includes('')
    ? `Configuration '${name}' values must not be empty.`
    : null
}
