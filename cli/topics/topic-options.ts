import { flag, option, type OptionSpec, type ParsedOptions } from '../options/option-parser.ts'
import { forbidTogether, requireOptions } from '../options/option-rules.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { ToolError, UsageError } from '../tool-errors.ts'

const ACTIONS = ['create', 'list', 'alter', 'describe', 'delete'] as const
const REPORTS = [
  'under-replicated-partitions',
  'under-min-isr-partitions',
  'at-min-isr-partitions',
  'unavailable-partitions',
] as const

/** The actions that each option may be used with. */
const ACTIONS_OF: readonly (readonly [name: string, actions: readonly string[]])[] = [
  ['config', ['alter', 'create']],
  ['partitions', ['alter', 'create']],
  ['replication-factor', ['create']],
  ['replica-assignment', ['alter', 'create']],
]
const ACTIONS_OF_CONDITIONS: readonly (readonly [name: string, actions: readonly string[]])[] = [
  ['if-exists', ['alter', 'delete', 'describe']],
  ['if-not-exists', ['create']],
  ['exclude-internal', ['list', 'describe']],
]

export const TOPIC_OPTIONS: readonly OptionSpec[] = [
  option('bootstrap-server', 'REQUIRED: host:port of one or more brokers.', 'server to connect to'),
  option(
    'command-config',
    'A properties file for the admin client.',
    'command config property file',
  ),
  flag('list', 'List the topics.'),
  flag('create', 'Create a topic.'),
  flag('delete', 'Delete topics.'),
  flag('alter', 'Add partitions to topics. To change topic configs, use "kafkette configs".'),
  flag('describe', 'Show topics with their partitions.'),
  option('topic', 'Topic name, or a regular expression except with --create.', 'topic'),
  option('topic-id', 'ID of the topic to describe.', 'topic-id'),
  option(
    'config',
    'With --create: a topic config; may be repeated. Change it later with "kafkette configs".',
    'name=value',
  ),
  option('delete-config', 'DEPRECATED: has no effect.', 'name'),
  option(
    'partitions',
    'Total number of partitions. With --create, defaults to num.partitions. ' +
      'Adding partitions changes which partition a key maps to.',
    '# of partitions',
    { type: 'Integer' },
  ),
  option(
    'replication-factor',
    "Replicas per partition. Defaults to the broker's default.replication.factor.",
    'replication factor',
    { type: 'Integer' },
  ),
  option(
    'replica-assignment',
    'Explicit replicas for each partition, instead of --partitions and --replication-factor.',
    'broker_id_for_part1_replica1 : broker_id_for_part1_replica2 , ' +
      'broker_id_for_part2_replica1 : broker_id_for_part2_replica2 , ...',
  ),
  flag('under-replicated-partitions', 'Describe only partitions with out-of-sync replicas.'),
  flag('unavailable-partitions', 'Describe only partitions without a live leader.'),
  flag('under-min-isr-partitions', 'Describe only partitions below min.insync.replicas.'),
  flag('at-min-isr-partitions', 'Describe only partitions exactly at min.insync.replicas.'),
  flag('topics-with-overrides', 'Describe only topics with config overrides.'),
  flag('if-exists', 'Do not fail if the topic does not exist.'),
  flag('if-not-exists', 'Do not fail if the topic already exists.'),
  flag('exclude-internal', 'Omit internal topics from --list and --describe.'),
  option(
    'partition-size-limit-per-response',
    'Page size of DescribeTopicPartitions responses.',
    'maximum number of partitions per response',
    { type: 'Integer' },
  ),
]

/** Applies the rules of kafka-topics.sh. Throws `UsageError` or `ToolError`. */
export function checkTopicOptions(options: ParsedOptions, io: ToolIo): void {
  if (ACTIONS.filter((name) => options.has(name)).length !== 1) {
    throw new UsageError(
      'Command must include exactly one action: --list, --describe, --create, --alter or --delete',
    )
  }
  if (options.has('delete-config')) {
    io.err(
      'delete-config option is no longer supported and deprecated since version 4.0. ' +
        'The config will be fully removed in future releases.',
    )
  }
  checkRequired(options, io)
  for (const [name, actions] of ACTIONS_OF) forbidOtherActions(options, name, actions)
  if (options.has('create')) {
    forbidTogether(options, 'replica-assignment', ['partitions', 'replication-factor'])
  }
  for (const report of REPORTS) {
    forbidOtherActions(options, report, ['describe'])
    forbidTogether(options, report, ['topics-with-overrides'])
  }
  forbidOtherActions(options, 'topics-with-overrides', ['describe'])
  for (const [name, actions] of ACTIONS_OF_CONDITIONS) forbidOtherActions(options, name, actions)
}

function checkRequired(options: ParsedOptions, io: ToolIo): void {
  if (!options.has('bootstrap-server')) throw new ToolError('--bootstrap-server must be specified')
  const hasName = options.has('topic')
  const hasId = options.has('topic-id')
  if (options.has('describe') && options.has('if-exists')) {
    if (!hasName && !hasId) {
      throw new UsageError('--topic or --topic-id is required to describe a topic')
    }
    if (hasName && hasId) {
      io.out(
        'Only topic id will be used when both --topic and --topic-id are specified and ' +
          'topicId is not Uuid.ZERO_UUID',
      )
    }
  }
  if (!options.has('list') && !options.has('describe')) requireOptions(options, ['topic'])
  if (!options.has('alter')) return
  if (options.has('config')) {
    throw new UsageError(
      'Option combination "[[bootstrap-server], [config]]" can\'t be used with option "[alter]" ' +
        '(To alter topic configurations, the kafka-configs tool can be used.)',
    )
  }
  requireOptions(options, ['partitions'])
}

function forbidOtherActions(
  options: ParsedOptions,
  name: string,
  allowed: readonly string[],
): void {
  forbidTogether(
    options,
    name,
    ACTIONS.filter((action) => !allowed.includes(action)),
  )
}
