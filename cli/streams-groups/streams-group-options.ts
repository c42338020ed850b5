import {
  asForConsumerGroups,
  checkResetScenarios,
  RESET_SCENARIOS,
} from '../consumer-groups/consumer-group-options.ts'
import { checkDescribe, checkScope } from '../groups/group-options.ts'
import { flag, option, type OptionSpec, type ParsedOptions } from '../options/option-parser.ts'
import { forbidTogether, needsOneOf, requireOptions } from '../options/option-rules.ts'
import { UsageError } from '../tool-errors.ts'

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets']

export const STREAMS_GROUP_OPTIONS: readonly OptionSpec[] = [
  option('bootstrap-server', 'REQUIRED: host:port of one or more brokers.', 'server to connect to'),
  ...asForConsumerGroups('command-config', 'timeout'),
  option('group', 'Group ID, which is the application.id; may be repeated.', 'streams group'),
  flag('all-groups', 'Select every streams group.'),
  ...asForConsumerGroups('list', 'describe', 'offsets', 'members', 'state', 'verbose', 'delete'),
  flag('topology', "With --describe: show the topology that the broker's plugin has stored."),
  flag('delete-offsets', "Delete a group's committed offsets for input topics."),
  option('input-topic', 'A topic or some partitions; may be repeated.', 'topic | topic:0,1,2'),
  flag('all-input-topics', 'Select every source topic partition with a committed offset.'),
  flag(
    'reset-offsets',
    'Reset the offsets of inactive groups. Requires --dry-run or --execute, --all-input-topics ' +
      'or --input-topic, and one of --to-datetime, --by-duration, --to-earliest, --to-latest, ' +
      '--shift-by, --from-file, --to-current or --to-offset.',
  ),
  ...asForConsumerGroups('dry-run', 'execute', 'export', ...RESET_SCENARIOS),
  option(
    'delete-internal-topic',
    'With --reset-offsets --execute: delete this repartition or changelog topic; may be repeated.',
    'topic',
  ),
  flag(
    'delete-all-internal-topics',
    'With --delete, or --reset-offsets --execute: delete the repartition and changelog topics.',
  ),
]

/** Throws `UsageError` or `OptionError` with the messages of kafka-streams-groups.sh. */
export function checkStreamsGroupOptions(options: ParsedOptions): void {
  for (const name of ['members', 'offsets', 'topology', 'verbose'])
    needsOneOf(options, name, ['describe'])
  needsOneOf(options, 'state', ['describe', 'list'])
  requireOptions(options, ['bootstrap-server'])
  const hasTopics = options.has('input-topic') || options.has('all-input-topics')
  if (options.has('describe')) checkDescribe(options, ['topology'])
  if (options.has('delete')) {
    checkScope(options, 'delete')
    reject(
      hasTopics,
      'Kafka Streams does not support topic-specific offset deletion from a streams group.',
    )
  }
  if (options.has('delete-offsets')) {
    const groups = options.values('group')
    reject(
      !hasTopics || groups.length === 0,
      'Option [delete-offsets] takes the [group] and one of these options: [all-input-topics], [input-topic]',
    )
    reject(
      groups.length > 1,
      `Option [delete-offsets] supports only one [group] at a time, but found: [${groups.join(', ')}]`,
    )
  }
  checkReset(options)
  checkTopicDeletion(options)
  forbidTogether(options, 'group', ['all-groups', 'list'])
  forbidTogether(options, 'input-topic', ['all-input-topics', 'describe', 'list'])
  forbidTogether(options, 'all-input-topics', ['describe', 'list'])
  reject(
    ACTIONS.filter((name) => options.has(name)).length !== 1,
    'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, or --delete-offsets.',
  )
}

function checkReset(options: ParsedOptions): void {
  const modes = ['dry-run', 'execute'].filter((name) => options.has(name)).length
  if (!options.has('reset-offsets')) {
    reject(modes > 0, 'Only Option [reset-offsets] accepts [execute] or [dry-run]')
    for (const name of ['export', ...RESET_SCENARIOS]) needsOneOf(options, name, ['reset-offsets'])
    return
  }
  reject(modes > 1, 'Option [reset-offsets] only accepts one of [execute] and [dry-run]')
  reject(modes === 0, 'Option [reset-offsets] takes the option: [execute] or [dry-run]')
  checkResetScenarios(options)
}

function checkTopicDeletion(options: ParsedOptions): void {
  const isReset = options.has('reset-offsets')
  if (options.has('delete-all-internal-topics')) {
    const name = 'Option [delete-all-internal-topics]'
    reject(
      !isReset && !options.has('delete'),
      `${name} takes one of these options: [delete], [reset-offsets]`,
    )
    reject(
      isReset && !options.has('execute'),
      `${name} takes [execute] when [reset-offsets] is used.`,
    )
  }
  forbidTogether(options, 'delete-internal-topic', ['delete-all-internal-topics'])
  reject(
    options.has('delete-internal-topic') && !(isReset && options.has('execute')),
    'Option [delete-internal-topic] takes [reset-offsets] when [execute] is used.',
  )
}

function reject(isWrong: boolean, message: string): void {
  if (isWrong) throw new UsageError(message)
}
