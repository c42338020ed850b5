import { randomInt } from 'node:crypto'
import type { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import type { Properties } from '../../src/client/index.ts'
import {
  overrideSettings,
  parseEntries,
  settingsOfFile,
  withoutJavaOnly,
} from '../console/client-settings.ts'
import { compilePatternOption } from '../console/pattern-option.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { flag, option, type OptionSpec, type ParsedOptions } from '../options/option-parser.ts'
import { forbidTogether, requireOptions, shownNames } from '../options/option-rules.ts'
import { ToolError, UsageError } from '../tool-errors.ts'
import { localDateFormat, type DateFormat } from './local-date-format.ts'

const GROUPS = 100_000

export const CONSUMER_PERF_OPTIONS: readonly OptionSpec[] = [
  option('bootstrap-server', 'REQUIRED: The brokers to connect to.', 'server to connect to'),
  option('topic', 'The topic to consume from.', 'topic'),
  option('include', 'Consume from the topics that match this pattern.', 'Java regex'),
  option('num-records', 'REQUIRED: The number of records to consume.', 'count', { type: 'Long' }),
  option('messages', 'Deprecated: use --num-records.', 'count', { type: 'Long' }),
  option('group', 'The group ID. Default: perf-consumer- and a random number.', 'gid'),
  option('fetch-size', 'The most bytes to fetch from a partition in one request.', 'size', {
    type: 'Integer',
    defaultValue: '1048576',
  }),
  option('socket-buffer-size', 'Has no effect: the system sizes TCP buffers.', 'size', {
    type: 'Integer',
    defaultValue: '2097152',
  }),
  option('command-property', 'A consumer config. Overrides the file.', 'prop1=val1'),
  option('command-config', 'A properties file with consumer configs.', 'config file'),
  option('consumer.config', 'Deprecated: use --command-config.', 'config file'),
  flag('from-latest', 'Start at the end of partitions that have no committed offset.'),
  flag('print-metrics', 'Print the consumer metrics at the end.'),
  flag('show-detailed-stats', 'Print a line for each reporting interval instead of a summary.'),
  flag('hide-header', 'Do not print the column names.'),
  option('timeout', 'Stop if no record arrives for this long.', 'milliseconds', {
    kind: 'optional',
    type: 'Long',
    defaultValue: '10000',
  }),
  option('reporting-interval', 'The interval of --show-detailed-stats.', 'interval_ms', {
    type: 'Long',
    defaultValue: '5000',
  }),
  option('date-format', 'A java.text.SimpleDateFormat pattern for the times.', 'date format', {
    defaultValue: 'yyyy-MM-dd HH:mm:ss:SSS',
  }),
]

export interface ConsumerPerfPlan {
  readonly topics: readonly string[] | JavaPattern
  readonly recordCount: number
  readonly timeoutMs: number
  readonly reportingIntervalMs: number
  readonly isDetailed: boolean
  readonly printsMetrics: boolean
  readonly formatDate: DateFormat
  readonly properties: Properties
}

/** Checks which options are present, and prints deprecation notices. Throws `UsageError`. */
export function checkConsumerPerfOptions(options: ParsedOptions, io: ToolIo): void {
  requireOptions(options, ['bootstrap-server'])
  requireExactlyOne(options, ['topic', 'include'])
  requireExactlyOne(options, ['messages', 'num-records'])
  forbidTogether(options, 'consumer.config', ['command-config'])
  const deprecated = { messages: 'num-records', 'consumer.config': 'command-config' }
  for (const [old, now] of Object.entries(deprecated)) {
    if (options.has(old)) io.out(`Warning: --${old} is deprecated. Use --${now} instead.`)
  }
}

function requireExactlyOne(options: ParsedOptions, names: readonly string[]): void {
  if (names.filter((name) => options.has(name)).length === 1) return
  throw new UsageError(`Exactly one of the following arguments is required: ${shownNames(names)}`)
}

/** Converts the values and reads the config file. Throws `OptionError` or `ToolError`. */
export function consumerPerfPlan(options: ParsedOptions, io: ToolIo): ConsumerPerfPlan {
  const properties = propertiesOf(options, io)
  const reportingIntervalMs = options.number('reporting-interval') ?? 0
  if (reportingIntervalMs <= 0) throw new ToolError('Reporting interval must be greater than 0.')
  const include = options.value('include')
  return {
    topics:
      include === null
        ? [options.value('topic') ?? '']
        : compilePatternOption('--include', include),
    recordCount: options.number('messages') ?? options.number('num-records') ?? 0,
    timeoutMs: options.number('timeout') ?? 0,
    reportingIntervalMs,
    isDetailed: options.has('show-detailed-stats'),
    printsMetrics: options.has('print-metrics'),
    formatDate: localDateFormat(options.value('date-format') ?? ''),
    properties,
  }
}

function propertiesOf(options: ParsedOptions, io: ToolIo): Properties {
  if (options.has('socket-buffer-size')) {
    io.err('warning: --socket-buffer-size has no effect, because the system sizes TCP buffers')
  }
  const configured = withoutJavaOnly({
    ...settingsOfFile([...options.values('consumer.config'), ...options.values('command-config')]),
    ...parseEntries(options.values('command-property')),
  })
  const fixed: Properties = {
    'group.id': options.value('group') ?? `perf-consumer-${randomInt(GROUPS)}`,
    'receive.buffer.bytes': String(options.number('socket-buffer-size')),
    'max.partition.fetch.bytes': String(options.number('fetch-size')),
    'auto.offset.reset': options.has('from-latest') ? 'latest' : 'earliest',
    'check.crcs': 'false',
  }
  return {
    'client.id': 'perf-consumer-client',
    ...overrideSettings(configured, fixed, io),
    'bootstrap.servers': options.value('bootstrap-server') ?? '',
  }
}
