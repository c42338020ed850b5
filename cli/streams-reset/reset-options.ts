import type { ToolIo } from '../kafka-tool.ts'
import { flag, option, type OptionSpec, type ParsedOptions } from '../options/option-parser.ts'
import { forbidTogether } from '../options/option-rules.ts'
import { UsageError } from '../tool-errors.ts'

const LIST = { separator: ',' }
const SCENARIOS = [
  'to-offset',
  'to-datetime',
  'by-duration',
  'to-earliest',
  'to-latest',
  'from-file',
  'shift-by',
]

export const RESET_OPTIONS: readonly OptionSpec[] = [
  option('application-id', 'REQUIRED: the ID of the Streams application.', 'id'),
  option('bootstrap-server', 'host:port of one or more brokers.', 'server to connect to', {
    defaultValue: 'localhost:9092',
  }),
  option('input-topics', 'Topics to reset, by default to the earliest offset.', 'list', LIST),
  option('intermediate-topics', '(DEPRECATED) Topics to skip to the end of.', 'list', LIST),
  option('internal-topics', 'Delete only these of the internal topics.', 'list', LIST),
  option('to-offset', 'Reset the input topics to this offset.', 'offset', { type: 'Long' }),
  option('to-datetime', 'Reset them to a time: YYYY-MM-DDThh:mm:ss.sss.', 'datetime'),
  option('by-duration', 'Reset them to this long ago: PnDTnHnMnS.', 'duration'),
  flag('to-earliest', 'Reset them to the earliest offset.'),
  flag('to-latest', 'Reset them to the latest offset.'),
  option('from-file', 'Reset them as a CSV file of topic,partition,offset says.', 'file name'),
  option(
    'shift-by',
    'Add this positive or negative number to their offsets.',
    'number-of-offsets',
    {
      type: 'Long',
    },
  ),
  option('command-config', 'A properties file for the admin client.', 'file name'),
  option('config-file', '(DEPRECATED) Use --command-config.', 'file name'),
  flag('force', "Remove the group's members instead of failing. Stop every instance first."),
  flag('dry-run', 'Show the offsets and topics without changing them.'),
]

/** Throws `UsageError`, and prints the deprecation notices. */
export function checkResetOptions(options: ParsedOptions, io: ToolIo): void {
  if (!options.has('application-id')) {
    throw new UsageError('Missing required option(s) [application-id]')
  }
  for (const name of SCENARIOS) {
    const others = SCENARIOS.filter((other) => other !== name)
    forbidTogether(options, name, others)
    if (options.has(name) && !options.has('input-topics')) {
      io.err(`warning: --${name} has no effect without --input-topics`)
    }
  }
  forbidTogether(options, 'config-file', ['command-config'])
  if (options.has('config-file')) {
    io.out(
      'Option --config-file has been deprecated and will be removed in a future version. Use --command-config instead.',
    )
  }
}
