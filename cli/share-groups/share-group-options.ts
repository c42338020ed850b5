import { checkDescribe } from '../groups/describe-options.ts'
import { flag, option, type OptionSpec, type ParsedOptions } from '../options/option-parser.ts'
import { forbidTogether, needsOneOf, requireOptions, shownNames } from '../options/option-rules.ts'
import { UsageError } from '../tool-errors.ts'

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets']
const SCENARIOS = ['to-datetime', 'to-earliest', 'to-latest']

export const SHARE_GROUP_OPTIONS: readonly OptionSpec[] = [
  option('bootstrap-server', 'REQUIRED: host:port of one or more brokers.', 'server to connect to'),
  option('command-config', 'A properties file for the admin client.', 'config file'),
  option('timeout', 'How long one request may take.', 'timeout (ms)', {
    type: 'Long',
    defaultValue: '30000',
  }),
  option('group', 'The group; may be repeated.', 'share group'),
  flag('all-groups', 'All share groups.'),
  flag('list', 'List the groups.'),
  flag('describe', 'Show from where a group still delivers records, and what is left (lag).'),
  flag('offsets', 'With --describe: offsets and lag; the default.'),
  flag('members', 'With --describe: the members.'),
  option(
    'state',
    'With --describe: the state. With --list: show the states, or only the groups in these (with commas).',
    '',
    { kind: 'optional' },
  ),
  flag('verbose', 'With --describe: epochs too.'),
  flag('delete', 'Delete groups that have no members.'),
  flag('delete-offsets', 'Forget where a group is in --topic.'),
  option('topic', 'The topic, or some of its partitions; may be repeated.', 'topic | topic:0,1,2'),
  flag('all-topics', 'With --reset-offsets: every partition that the group has read.'),
  flag(
    'reset-offsets',
    'Set where a group without members begins. Needs --all-topics or --topic, one of --to-datetime, --to-earliest, ' +
      '--to-latest, and --dry-run or --execute.',
  ),
  flag('dry-run', 'With --reset-offsets: only show the new offsets.'),
  flag('execute', 'With --reset-offsets: set them.'),
  flag('to-earliest', 'The first offset of the log.'),
  flag('to-latest', 'The end of the log.'),
  option(
    'to-datetime',
    "The first record at or after this time: 'YYYY-MM-DDThh:mm:ss.sss', in UTC unless a zone follows.",
    'datetime',
  ),
]

/** Throws `UsageError` or `OptionError` with the messages of kafka-share-groups.sh. */
export function checkShareGroupOptions(options: ParsedOptions): void {
  for (const name of ['members', 'offsets', 'verbose']) needsOneOf(options, name, ['describe'])
  needsOneOf(options, 'state', ['describe', 'list'])
  requireOptions(options, ['bootstrap-server'])
  if (options.has('describe')) checkDescribe(options)
  if (options.has('delete')) checkDelete(options)
  if (options.has('delete-offsets') && !(options.has('group') && options.has('topic'))) {
    throw new UsageError('Option [delete-offsets] takes the following options: [group], [topic]')
  }
  if (options.has('reset-offsets')) checkReset(options)
  forbidTogether(options, 'group', ['all-groups', 'list'])
  forbidTogether(options, 'topic', ['describe', 'list'])
  if (ACTIONS.filter((name) => options.has(name)).length === 1) return
  const names = ACTIONS.map((name) => `--${name}`).join(', ')
  throw new UsageError(`Command must include exactly one action: ${names}.`)
}

function checkDelete(options: ParsedOptions): void {
  const isGroup = options.has('group')
  const isAll = options.has('all-groups')
  if (!isGroup && !isAll) {
    throw new UsageError('Option [delete] takes the options [group] or [all-groups]')
  }
  if (isGroup && isAll) {
    throw new UsageError('Option [delete] takes either [group] or [all-groups], not both.')
  }
  if (options.has('topic')) {
    throw new UsageError('Option [delete] does not take the option: [topic]')
  }
}

function checkReset(options: ParsedOptions): void {
  const refuse = (what: string): never => {
    throw new UsageError(`Option [reset-offsets] ${what}`)
  }
  const isDry = options.has('dry-run')
  const isExecuted = options.has('execute')
  if (isDry && isExecuted) refuse('only accepts one of [execute] and [dry-run]')
  if (!isDry && !isExecuted) refuse('takes the option: [execute] or [dry-run]')
  if (!options.has('group')) refuse('takes the option: [group]')
  if (!options.has('topic') && !options.has('all-topics')) {
    refuse('takes one of these options: [all-topics], [topic]')
  }
  if (!SCENARIOS.some((name) => options.has(name))) {
    refuse(`takes one of these options: ${shownNames(SCENARIOS)}`)
  }
  for (const name of SCENARIOS) {
    forbidTogether(
      options,
      name,
      SCENARIOS.filter((other) => other !== name),
    )
  }
}
