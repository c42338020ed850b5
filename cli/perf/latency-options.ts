import type { Properties } from '../../src/client/index.ts'
import { settingsOfFile, withoutJavaOnly } from '../console/client-settings.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { option, type OptionSpec, type ParsedOptions } from '../options/option-parser.ts'
import { requireOptions } from '../options/option-rules.ts'
import { ToolError, UsageError } from '../tool-errors.ts'

/** In the order of the positional form, where the config file may follow. */
const REQUIRED = ['bootstrap-server', 'topic', 'num-records', 'producer-acks', 'record-size']
const POSITIONAL = [...REQUIRED, 'command-config']
const ZERO_BY_DEFAULT = { kind: 'optional', type: 'Integer', defaultValue: '0' } as const

export const LATENCY_OPTIONS: readonly OptionSpec[] = [
  option('bootstrap-server', 'REQUIRED: The brokers to connect to.', 'bootstrap-server'),
  option('topic', 'REQUIRED: The topic, which is created if it does not exist.', 'topic-name'),
  option('num-records', 'REQUIRED: The number of records to send.', 'count', { type: 'Integer' }),
  option('producer-acks', "REQUIRED: '1' or 'all'.", 'producer-acks'),
  option('record-size', 'REQUIRED: The size of each value.', 'bytes', { type: 'Integer' }),
  option('record-key-size', 'The size of each key.', 'bytes', ZERO_BY_DEFAULT),
  option('num-headers', 'The number of headers in each record.', 'count', ZERO_BY_DEFAULT),
  option('record-header-key-size', 'The size of each header key.', 'bytes', ZERO_BY_DEFAULT),
  option(
    'record-header-size',
    'The size of each header value; -1 is null.',
    'bytes',
    ZERO_BY_DEFAULT,
  ),
  option('command-config', 'A properties file with client configs.', 'config-file', {
    kind: 'optional',
  }),
]

export interface LatencyPlan {
  readonly bootstrapServers: string
  readonly topic: string
  readonly recordCount: number
  readonly acks: string
  readonly valueBytes: number
  readonly keyBytes: number
  readonly headerKeyBytes: number
  /** -1 for a null value. */
  readonly headerValueBytes: number
  readonly headerCount: number
  readonly properties: Properties
}

/** Converts the deprecated positional form to options. Throws `ToolError` if it is incomplete. */
export function nameLegacyArguments(args: readonly string[], io: ToolIo): readonly string[] {
  if (args.some((word) => word.startsWith('--'))) return args
  if (args.length < REQUIRED.length || args.length > POSITIONAL.length) {
    throw new ToolError(
      `Invalid number of arguments. Expected 5 or 6 positional arguments, but got ${args.length}. ` +
        `Usage: ${REQUIRED.join(' ')} [optional] command-config`,
    )
  }
  const names = POSITIONAL.map((name) => `--${name}`)
  io.out(
    'WARNING: Positional argument usage is deprecated and will be removed in Apache Kafka 5.0. ' +
      `Please use named arguments instead: ${names.join(', ')}`,
  )
  return args.map((value, index) => `${names[index]}=${value}`)
}

/** Throws `UsageError`, `OptionError` or `ToolError`. */
export function latencyPlan(options: ParsedOptions): LatencyPlan {
  requireOptions(options, REQUIRED)
  const acks = options.value('producer-acks')
  if (acks !== '1' && acks !== 'all') {
    throw new UsageError(
      "Invalid value for --producer-acks. Latency testing requires synchronous acknowledgement. Please use '1' or 'all'.",
    )
  }
  const atLeast = (name: string, min: number, expected = 'a non-negative integer'): number => {
    const value = options.number(name) ?? 0
    if (value < min) throw new UsageError(`Value for --${name} must be ${expected}.`)
    return value
  }
  return {
    bootstrapServers: options.value('bootstrap-server') ?? '',
    topic: options.value('topic') ?? '',
    acks,
    recordCount: atLeast('num-records', 1, 'a positive integer'),
    valueBytes: atLeast('record-size', 0),
    keyBytes: atLeast('record-key-size', 0),
    headerKeyBytes: atLeast('record-header-key-size', 0),
    headerValueBytes: atLeast(
      'record-header-size',
      -1,
      'a non-negative integer or -1 for null header value',
    ),
    headerCount: atLeast('num-headers', 0),
    properties: withoutJavaOnly(settingsOfFile(options.values('command-config'))),
  }
}
