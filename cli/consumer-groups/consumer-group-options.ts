import { checkDescribe, checkScope } from '../groups/group-options.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { flag, option, type OptionSpec, type ParsedOptions } from '../options/option-parser.ts'
import {
  allowOnlyOne,
  forbidTogether,
  needsOneOf,
  requireOptions,
} from '../options/option-rules.ts'
import { UsageError } from '../tool-errors.ts'

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets', 'validate-regex']

export const RESET_SCENARIOS = [
  'to-offset',
  'to-datetime',
  'by-duration',
  'to-earliest',
  'to-latest',
  'to-current',
  'shift-by',
  'from-file',
] as const

const NOT_EXECUTED =
  'WARN: No action will be performed as the --execute option is missing. In version 5.0, this command will require ' +
  'either --dry-run or --execute to be specified. You should add the --dry-run option explicitly if you are scripting ' +
  'this command and want to keep the current default behavior without prompting.'

export const CONSUMER_GROUP_OPTIONS: readonly OptionSpec[] = [
  option(
    'bootstrap-server',
    'REQUIRED except with --validate-regex: host:port of one or more brokers.',
    'server to connect to',
  ),
  option('command-config', 'A properties file for the admin client.', 'config file'),
  option('timeout', 'Timeout of each request.', 'timeout (ms)', {
    type: 'Long',
    defaultValue: '30000',
  }),
  option('group', 'Group ID; may be repeated.', 'consumer group'),
  flag('all-groups', 'Select every consumer group.'),
  flag('list', 'List the groups.'),
  flag('describe', "Show a group's offsets and lag, members or state."),
  flag('offsets', 'With --describe: show committed offsets and lag (the default).'),
  flag('members', 'With --describe: show the members.'),
  option(
    'state',
    'With --describe: show the state. With --list: show states, or filter by a list of them.',
    '',
    { kind: 'optional' },
  ),
  option(
    'type',
    'With --list: show group types, or filter by a list of them (classic, consumer).',
    '',
    { kind: 'optional' },
  ),
  flag('verbose', 'With --describe: include epochs and assignments.'),
  flag('delete', 'Delete empty groups and their offsets.'),
  flag('delete-offsets', "Delete a group's committed offsets for --topic."),
  option('topic', 'A topic or some partitions; may be repeated.', 'topic | topic:0,1,2'),
  flag('all-topics', 'With --reset-offsets: select every partition with a committed offset.'),
  flag(
    'reset-offsets',
    'Reset the offsets of inactive groups. Requires --all-topics or --topic, and one of ' +
      '--to-datetime, --by-duration, --to-earliest, --to-latest, --shift-by, --from-file, ' +
      '--to-current or --to-offset. This is a dry run unless --execute is given.',
  ),
  flag('dry-run', 'With --reset-offsets: only show the new offsets.'),
  flag('execute', 'With --reset-offsets: apply the new offsets.'),
  flag('export', 'With --reset-offsets: print the new offsets as CSV for --from-file.'),
  flag('to-earliest', 'Reset to the log start offset.'),
  flag('to-latest', 'Reset to the end of the log.'),
  flag('to-current', 'Reset to the committed offset, or to the end of the log if none.'),
  option('to-offset', 'Reset to this offset.', 'offset', { type: 'Long' }),
  option('shift-by', 'Add this to each offset; may be negative.', 'number-of-offsets', {
    type: 'Long',
  }),
  option(
    'to-datetime',
    "Reset to the first record at or after 'YYYY-MM-DDThh:mm:ss.sss' (UTC by default).",
    'datetime',
  ),
  option(
    'by-duration',
    "Reset to this long ago, as 'PnDTnHnMnS', for example PT1H30M.",
    'duration',
  ),
  option('from-file', 'Reset to the offsets in a file from --export.', 'path to CSV file'),
  option('validate-regex', 'Check whether a pattern is valid RE2 syntax.', 'regex'),
]

/** The named options, in the order of this tool's help, for a tool that shares them. */
export function asForConsumerGroups(...names: readonly string[]): readonly OptionSpec[] {
  return CONSUMER_GROUP_OPTIONS.filter(({ name }) => names.includes(name))
}

/** Throws `UsageError` or `OptionError` with the messages of kafka-consumer-groups.sh. */
export function checkConsumerGroupOptions(options: ParsedOptions, io: ToolIo): void {
  for (const name of ['members', 'offsets', 'verbose']) needsOneOf(options, name, ['describe'])
  needsOneOf(options, 'state', ['describe', 'list'])
  needsOneOf(options, 'type', ['list'])
  if (!options.has('validate-regex')) requireOptions(options, ['bootstrap-server'])
  if (options.has('describe')) checkDescribe(options)
  if (options.has('delete')) {
    checkScope(options, 'delete')
    if (options.has('topic')) {
      throw new UsageError(
        'The consumer does not support topic-specific offset deletion from a consumer group.',
      )
    }
  }
  if (options.has('delete-offsets') && !(options.has('group') && options.has('topic'))) {
    throw new UsageError('Option [delete-offsets] takes the following options: [group], [topic]')
  }
  if (options.has('reset-offsets')) checkReset(options, io)
  forbidTogether(options, 'group', ['all-groups', 'list'])
  forbidTogether(options, 'topic', ['describe', 'list'])
  if (ACTIONS.filter((name) => options.has(name)).length === 1) return
  const names = ACTIONS.map((name) => `--${name}`).join(', ')
  throw new UsageError(`Command must include exactly one action: ${names}`)
}

function checkReset(options: ParsedOptions, io: ToolIo): void {
  if (options.has('dry-run') && options.has('execute')) {
    throw new UsageError('Option [reset-offsets] only accepts one of [execute] and [dry-run]')
  }
  if (!options.has('dry-run') && !options.has('execute')) io.err(NOT_EXECUTED)
  checkResetScenarios(options)
}

/** Requires a group selection, and at most one way to choose the new offsets. */
export function checkResetScenarios(options: ParsedOptions): void {
  checkScope(options, 'reset-offsets')
  allowOnlyOne(options, RESET_SCENARIOS)
}
