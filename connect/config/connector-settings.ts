import { ConfigDef, type ConfigKey, type ConfigKeyMetadata } from '../../src/base/config-def.ts'
import { invalidValue, type ConfigValue } from '../../src/base/config-value.ts'
import { setting } from '../api/plugin-facts.ts'
import { regexProblem } from '../api/regex-problem.ts'

const COMMON = 'Common'
const ERRORS = 'Error Handling'
const TOPICS = 'Topic Creation'
const EXACTLY_ONCE = 'Exactly Once Support'

function shown(
  group: string,
  order: number,
  width: ConfigKeyMetadata['width'],
  displayName: string,
  documentation: string,
): ConfigKeyMetadata {
  return { group, order, width, displayName, documentation }
}

/** Settings of every connector (Kafka's ConnectorConfig). */
const OF_ALL: readonly ConfigKey[] = [
  {
    ...setting('name', 'string', undefined, 'high', null, {
      ...shown(COMMON, 1, 'medium', 'Connector name', 'Name of the connector, unique among all.'),
    }),
    check: nameProblem,
  },
  setting(
    'connector.class',
    'string',
    undefined,
    'high',
    null,
    shown(
      COMMON,
      2,
      'long',
      'Connector class',
      'The connector to run: its class in full, the last part of it, or that without "Connector".',
    ),
  ),
  setting(
    'connector.plugin.version',
    'string',
    null,
    'medium',
    null,
    shown(COMMON, 3, 'medium', 'Connector version', 'Which version of the connector to run.'),
  ),
  setting(
    'tasks.max',
    'int',
    1,
    'high',
    '[1,...]',
    shown(COMMON, 4, 'short', 'Tasks max', 'Into how many tasks the work may be split.'),
  ),
  setting(
    'tasks.max.enforce',
    'boolean',
    true,
    'low',
    null,
    shown(
      COMMON,
      5,
      'short',
      'Enforce tasks max',
      'Deprecated. Whether a connector fails that makes more tasks than it may; false: it only warns.',
    ),
  ),
  ...converterSettings(
    'key',
    6,
    'Key converter',
    'Turns keys of records into bytes and back. Without it the worker decides.',
  ),
  ...converterSettings(
    'value',
    8,
    'Value converter',
    'Turns values of records into bytes and back. Without it the worker decides.',
  ),
  ...converterSettings(
    'header',
    10,
    'Header converter',
    'Turns values of headers into bytes and back. Without it the worker decides.',
  ),
  {
    ...setting(
      'transforms',
      'list',
      [],
      'low',
      null,
      shown(
        'Transforms',
        12,
        'long',
        'Transforms',
        'Names of the transforms that records go through, in this order.',
      ),
    ),
    check: (value) => duplicateProblem('transforms', value),
  },
  {
    ...setting(
      'predicates',
      'list',
      [],
      'low',
      null,
      shown(
        'Predicates',
        13,
        'long',
        'Predicates',
        'Names of the conditions that transforms may depend on.',
      ),
    ),
    check: (value) => duplicateProblem('predicates', value),
  },
  setting(
    'config.action.reload',
    'string',
    'restart',
    'low',
    '[none, restart]',
    shown(
      COMMON,
      14,
      'medium',
      'Reload Action',
      'What happens when a value from a config provider runs out: the connector is restarted, or nothing.',
    ),
  ),
  setting(
    'errors.retry.timeout',
    'long',
    0,
    'medium',
    null,
    shown(
      ERRORS,
      1,
      'medium',
      'Retry Timeout for Errors',
      'How long, in milliseconds, a failed step is tried again. 0: never, -1: without end.',
    ),
  ),
  setting(
    'errors.retry.delay.max.ms',
    'long',
    60_000,
    'medium',
    null,
    shown(
      ERRORS,
      2,
      'medium',
      'Maximum Delay Between Retries for Errors',
      'The longest wait between two attempts, in milliseconds.',
    ),
  ),
  setting(
    'errors.tolerance',
    'string',
    'none',
    'medium',
    '[none, all]',
    shown(
      ERRORS,
      3,
      'short',
      'Error Tolerance',
      'What a record does that cannot be transformed or converted: "none" fails the task, "all" skips the record.',
    ),
  ),
  setting(
    'errors.log.enable',
    'boolean',
    false,
    'medium',
    null,
    shown(ERRORS, 4, 'short', 'Log Errors', 'Whether every failed step of a record is logged.'),
  ),
  setting(
    'errors.log.include.messages',
    'boolean',
    false,
    'medium',
    null,
    shown(
      ERRORS,
      5,
      'short',
      'Log Error Details',
      'Whether the log of errors names the record too, with its key and value in a source.',
    ),
  ),
]

/** Additional settings of sinks (Kafka's SinkConnectorConfig). */
const OF_SINKS: readonly ConfigKey[] = [
  {
    ...setting(
      'topics',
      'list',
      [],
      'high',
      null,
      shown(COMMON, 4, 'long', 'Topics', 'The topics to read, separated by commas.'),
    ),
    check: (value) => emptyEntryProblem('topics', value),
  },
  {
    ...setting(
      'topics.regex',
      'string',
      '',
      'high',
      null,
      shown(
        COMMON,
        4,
        'long',
        'Topics regex',
        'A regular expression for the names of the topics to read, instead of a list.',
      ),
    ),
    check: (value) => regexProblem('topics.regex', value),
  },
  setting(
    'errors.deadletterqueue.topic.name',
    'string',
    '',
    'medium',
    null,
    shown(
      ERRORS,
      6,
      'medium',
      'Dead Letter Queue Topic Name',
      'The topic for records that could not be processed. Empty: there is none.',
    ),
  ),
  setting(
    'errors.deadletterqueue.topic.replication.factor',
    'short',
    3,
    'medium',
    null,
    shown(
      ERRORS,
      7,
      'medium',
      'Dead Letter Queue Topic Replication Factor',
      'Replicas of that topic when it has to be created.',
    ),
  ),
  setting(
    'errors.deadletterqueue.context.headers.enable',
    'boolean',
    false,
    'medium',
    null,
    shown(
      ERRORS,
      8,
      'medium',
      'Enable Error Context Headers',
      'Whether records there tell in headers (`__connect.errors.`) where they came from and what went wrong.',
    ),
  ),
]

/** Additional settings of sources (Kafka's SourceConnectorConfig). */
const OF_SOURCES: readonly ConfigKey[] = [
  {
    ...setting(
      'topic.creation.groups',
      'list',
      [],
      'low',
      null,
      shown(
        TOPICS,
        1,
        'long',
        'Topic Creation Groups',
        'Names of groups of topics that are created with settings of their own.',
      ),
    ),
    check: (value) => duplicateProblem('topic.creation.groups', value),
  },
  setting(
    'exactly.once.support',
    'string',
    'requested',
    'medium',
    '(case insensitive) [REQUIRED, REQUESTED]',
    shown(
      EXACTLY_ONCE,
      2,
      'short',
      'Exactly once support',
      'With "required" the connector is refused unless it and the worker can write each record exactly once.',
    ),
  ),
  setting(
    'transaction.boundary',
    'string',
    'poll',
    'medium',
    '(case insensitive) [INTERVAL, POLL, CONNECTOR]',
    shown(
      EXACTLY_ONCE,
      3,
      'short',
      'Transaction Boundary',
      'When an exactly-once source commits: after each batch ("poll"), by time ("interval") or as the connector says.',
    ),
  ),
  setting(
    'transaction.boundary.interval.ms',
    'long',
    null,
    'low',
    '[0,...]',
    shown(
      EXACTLY_ONCE,
      4,
      'short',
      'Transaction boundary interval',
      'Time between two commits, in milliseconds, with the boundary "interval". Default: offset.flush.interval.ms.',
    ),
  ),
  setting(
    'offsets.storage.topic',
    'string',
    null,
    'low',
    'non-empty string',
    shown(
      'offsets.topic',
      1,
      'long',
      'Offsets topic',
      'A topic of its own for the offsets of this connector. Without effect on a standalone worker.',
    ),
  ),
]

/** The connector settings that the framework defines. Each plugin adds its own. */
export const connectorSettings = {
  common: new ConfigDef(OF_ALL),
  sink: new ConfigDef([...OF_ALL, ...OF_SINKS]),
  source: new ConfigDef([...OF_ALL, ...OF_SOURCES]),
} as const

function converterSettings(
  use: 'key' | 'value' | 'header',
  order: number,
  displayName: string,
  documentation: string,
): readonly ConfigKey[] {
  const version = `${use}.converter.plugin.version`
  return [
    setting(
      `${use}.converter`,
      'class',
      null,
      'low',
      null,
      shown(COMMON, order, 'short', `${displayName} class`, documentation),
    ),
    setting(
      version,
      'string',
      null,
      'low',
      null,
      shown(
        COMMON,
        order + 1,
        'short',
        `${displayName} version`,
        `Which version of the ${use} converter to use.`,
      ),
    ),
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
