import { checkDescribe } from '../groups/group-options.ts'
import { flag, option, type OptionSpec, type ParsedOptions } from '../options/option-parser.ts'
import {
  allowOnlyOne,
  forbidTogether,
  needsOneOf,
  requireOptions,
  shownNames,
} from '../options/option-rules.ts'
import { UsageError } from '../tool-errors.ts'
import { asForConsumerGroups } from '../consumer-groups/consumer-group-options.ts'

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets']
const SCOPES = ['all-topics', 'from-file', 'topic']
const SCENARIOS = [
  'to-offset',
  'to-datetime',
  'to-earliest',
  'to-latest',
  'to-current',
  'from-file',
]

export const SHARE_GROUP_OPTIONS: readonly OptionSpec[] = [
  option('bootstrap-server', 'REQUIRED: host:port of one or more brokers.', 'server to connect to'),
  ...asForConsumerGroups('command-config', 'timeout'),
  option('group', 'Group ID; may be repeated.', 'share group'),
  flag('all-groups', 'Select every share group.'),
  flag('list', 'List the groups.'),
  flag('describe', "Show a group's start offsets and lag, members or state."),
  flag('offsets', 'With --describe: show start offsets and lag (the default).'),
  ...asForConsumerGroups('members', 'state'),
  flag('verbose', 'With --describe: include epochs.'),
  flag('delete', 'Delete empty groups.'),
  flag('delete-offsets', "Delete a group's offsets for --topic."),
  option('topic', 'A topic or some partitions; may be repeated.', 'topic | topic:0,1,2'),
  flag('all-topics', 'With --reset-offsets: select every partition the group has read.'),
  flag(
    'reset-offsets',
    'Reset the start offsets of an inactive group. Requires --dry-run or --execute, and ' +
      '--from-file or else --all-topics or --topic with one of --to-datetime, --to-earliest, ' +
      '--to-latest, --to-current or --to-offset.',
  ),
  ...asForConsumerGroups('dry-run', 'execute', 'export', ...SCENARIOS),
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
  else
    for (const name of ['export', 'from-file', 'to-current', 'to-offset'])
      needsOneOf(options, name, ['reset-offsets'])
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
    throw new UsageError('Option [delete] takes the options [group] or [all-groups].')
  }
  if (isGroup && isAll) {
    throw new UsageError('Option [delete] takes either [group] or [all-groups], not both.')
  }
  if (options.has('topic') || options.has('all-topics')) {
    throw new UsageError('Option [delete] does not take the options [topic] or [all-topics].')
  }
}

function checkReset(options: ParsedOptions): void {
  const reject = (what: string): never => {
    throw new UsageError(`Option [reset-offsets] ${what}`)
  }
  const isDry = options.has('dry-run')
  const isExecuted = options.has('execute')
  if (isDry && isExecuted) reject('only accepts one of [execute] and [dry-run]')
  if (!isDry && !isExecuted) reject('takes the option: [execute] or [dry-run]')
  if (!options.has('group')) reject('takes the option: [group]')
  if (!SCOPES.some((name) => options.has(name))) {
    reject(`takes one of these options: ${shownNames(SCOPES)}`)
  }
  forbidTogether(options, 'topic', ['all-topics', 'from-file'])
  forbidTogether(options, 'all-topics', ['from-file'])
  if (!SCENARIOS.some((name) => options.has(name))) {
    reject(`takes one of these options: ${shownNames(SCENARIOS.toSorted())}`)
  }
  allowOnlyOne(options, SCENARIOS)
}
