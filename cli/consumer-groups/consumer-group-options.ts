import { checkDescribe, checkScope } from '../groups/describe-options.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { flag, option, type OptionSpec, type ParsedOptions } from '../options/option-parser.ts'
import { forbidTogether, needsOneOf, requireOptions } from '../options/option-rules.ts'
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
  option('timeout', 'How long one request may take.', 'timeout (ms)', {
    type: 'Long',
    defaultValue: '30000',
  }),
  option('group', 'The group; may be repeated.', 'consumer group'),
  flag('all-groups', 'All groups of consumers.'),
  flag('list', 'List the groups.'),
  flag('describe', 'Show what a group has read and what it has not (lag).'),
  flag('offsets', 'With --describe: committed offsets and lag; the default.'),
  flag('members', 'With --describe: the members.'),
  option(
    'state',
    'With --describe: the state. With --list: show the states, or only the groups in these (with commas).',
    '',
    { kind: 'optional' },
  ),
  option(
    'type',
    'With --list: show the types, or only the groups of these (with commas): classic, consumer.',
    '',
    { kind: 'optional' },
  ),
  flag('verbose', 'With --describe: epochs and assignments too.'),
  flag('delete', 'Delete groups that have no members, with their offsets.'),
  flag('delete-offsets', 'Delete committed offsets of --topic.'),
  option('topic', 'The topic, or some of its partitions; may be repeated.', 'topic | topic:0,1,2'),
  flag('all-topics', 'With --reset-offsets: every partition with a committed offset.'),
  flag(
    'reset-offsets',
    'Set the offsets of groups without members. Needs --all-topics or --topic, and one of --to-datetime, ' +
      '--by-duration, --to-earliest, --to-latest, --shift-by, --from-file, --to-current, --to-offset. Only shows what ' +
      'would be set unless --execute is given.',
  ),
  flag('dry-run', 'With --reset-offsets: only show the new offsets.'),
  flag('execute', 'With --reset-offsets: set them.'),
  flag('export', 'With --reset-offsets: show them as lines for --from-file.'),
  flag('to-earliest', 'The first offset of the log.'),
  flag('to-latest', 'The end of the log.'),
  flag('to-current', 'What is committed; the end of the log where nothing is.'),
  option('to-offset', 'This offset.', 'offset', { type: 'Long' }),
  option('shift-by', 'So many offsets on, or back when negative.', 'number-of-offsets', {
    type: 'Long',
  }),
  option(
    'to-datetime',
    "The first record at or after this time: 'YYYY-MM-DDThh:mm:ss.sss', in UTC unless a zone follows.",
    'datetime',
  ),
  option(
    'by-duration',
    "The first record that is at most so old: 'PnDTnHnMnS', for example PT1H30M.",
    'duration',
  ),
  option('from-file', 'The offsets in a file that --export made.', 'path to CSV file'),
  option('validate-regex', 'Tell whether a pattern is one in the syntax of RE2.', 'regex'),
]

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
  checkScope(options, 'reset-offsets')
  for (const name of RESET_SCENARIOS) {
    forbidTogether(
      options,
      name,
      RESET_SCENARIOS.filter((other) => other !== name),
    )
  }
}
