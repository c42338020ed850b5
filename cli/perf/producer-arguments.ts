import { randomBytes } from 'node:crypto'
import { randomUuid } from '../../src/base/uuid.ts'
import type { Properties } from '../../src/client/index.ts'
import type { Random } from '../../src/ports/random.ts'
import { SimRandom } from '../../src/sim/sim-random.ts'
import { textOf } from '../argument-tool.ts'
import { readProperties } from '../command-config.ts'
import { withoutJavaOnly } from '../console/client-settings.ts'
import type { ToolIo } from '../kafka-tool.ts'
import {
  argument,
  ArgumentError,
  usageOf,
  type ArgumentTool,
  type ParsedArguments,
} from '../options/argument-parser.ts'
import { ToolError } from '../tool-errors.ts'
import { filePayloads, monotonicPayloads, randomPayloads, type Payloads } from './payloads.ts'
import { redactCommand } from '../../src/base/redaction.ts'

const DEFAULT_TRANSACTION_DURATION_MS = 3000
const DEFAULT_REPORTING_INTERVAL_MS = 5000
const DEPRECATED = [
  ['producer-props', 'command-property'],
  ['producer.config', 'command-config'],
] as const

export const PRODUCER_PERF_TOOL: ArgumentTool = {
  name: 'producer-perf-test',
  about: 'This tool is used to verify the producer performance.',
  subcommands: [],
  oneOf: [
    argument('--record-size', 'Integer', 'Send random letters of this size in bytes.'),
    argument('--payload-file', 'String', 'Send random payloads from this UTF-8 file.'),
    { names: ['--payload-monotonic'], description: 'Send the numbers 0, 1, 2 and so on.' },
  ],
  options: [
    argument('--bootstrap-server', 'String', 'The brokers. Overrides bootstrap.servers.'),
    argument('--topic', 'String', 'The topic to produce to.', { isRequired: true }),
    argument('--num-records', 'Long', 'The number of records to send.', { isRequired: true }),
    argument('--payload-delimiter', 'String', 'A Java pattern. Default: a line ending.'),
    argument('--throughput', 'Double', 'Records per second, or -1 for no limit.', {
      isRequired: true,
    }),
    argument('--producer-props', 'String', 'Deprecated: use --command-property.', {
      isVariadic: true,
    }),
    argument('--command-property', 'String', 'Configs as NAME=VALUE. Overrides the file.', {
      isVariadic: true,
    }),
    argument('--producer.config', 'String', 'Deprecated: use --command-config.'),
    argument('--command-config', 'String', 'A properties file with producer configs.'),
    { names: ['--print-metrics'], description: 'Print the producer metrics at the end.' },
    argument('--transactional-id', 'String', 'Use transactions. Overrides transactional.id.'),
    argument(
      '--transaction-duration-ms',
      'Long',
      'Use transactions of this length. Default: 3000.',
    ),
    argument('--warmup-records', 'Long', 'Add a summary without the first N records.'),
    argument('--reporting-interval', 'Long', 'Milliseconds between reports. Default: 5000.'),
    argument('--record-key-range', 'Integer', 'The keys are the numbers 0 to N-1.'),
    argument(
      '--key-distribution',
      'String',
      'none for null keys (default), range to cycle through the keys, or random.',
      { choices: ['none', 'range', 'random'] },
    ),
    argument('--random-seed', 'Long', 'The seed of random keys and payloads. Default: 0.'),
  ],
}

export interface ProducerPerfPlan {
  readonly topic: string
  readonly recordCount: number
  readonly warmupRecords: number
  /** `Infinity` if there is no limit. */
  readonly recordsPerSecond: number
  /** Returns the key of the record with the given index. */
  readonly keys: (index: number) => string | null
  readonly payloads: Payloads
  readonly properties: Properties
  /** Null without transactions. */
  readonly transactionDurationMs: number | null
  readonly reportingIntervalMs: number
  readonly printsMetrics: boolean
}

/** Validates the arguments and reads the files. Throws `ArgumentError` or `ToolError`. */
export function producerPerfPlan(parsed: ParsedArguments, io: ToolIo): ProducerPerfPlan {
  const problem = findProblem(parsed)
  if (problem !== null) throw new ArgumentError(problem, usageOf(PRODUCER_PERF_TOOL, null))
  const { values } = parsed
  const seed = BigInt.asUintN(64, BigInt(textOf(values, 'random-seed') ?? 0))
  const random = new SimRandom(Number(seed >> 32n), Number(BigInt.asUintN(32, seed)))
  const payloads = payloadsOf(parsed, random, io)
  for (const [old, now] of DEPRECATED.filter(([name]) => values.has(name))) {
    io.out(
      `Option --${old} has been deprecated and will be removed in a future version. Use --${now} instead.`,
    )
  }
  const properties = propertiesOf(parsed)
  const throughput = Number(values.get('throughput'))
  const durationMs = Number(
    values.get('transaction-duration-ms') ?? DEFAULT_TRANSACTION_DURATION_MS,
  )
  return {
    topic: textOf(values, 'topic') ?? '',
    recordCount: Number(values.get('num-records')),
    warmupRecords: Math.max(0, Number(values.get('warmup-records') ?? 0)),
    recordsPerSecond: throughput < 0 ? Infinity : throughput,
    keys: keysOf(parsed, random),
    payloads,
    properties,
    transactionDurationMs: 'transactional.id' in properties ? durationMs : null,
    reportingIntervalMs: Number(values.get('reporting-interval') ?? DEFAULT_REPORTING_INTERVAL_MS),
    printsMetrics: values.has('print-metrics'),
  }
}

/** Kafka's checks, in Kafka's order. */
function findProblem({ values }: ParsedArguments): string | null {
  const checkPositive = (name: string): string | null =>
    Number(values.get(name) ?? 1) > 0 ? null : `--${name} should be greater than zero.`
  const hasConfigs = ['bootstrap-server', ...DEPRECATED.flat()].some((name) => values.has(name))
  const hasKeys = (values.get('key-distribution') ?? 'none') !== 'none'
  const problems = [
    checkPositive('num-records'),
    Number(values.get('warmup-records') ?? 0) < Number(values.get('num-records'))
      ? null
      : 'The value for --warmup-records must be strictly fewer than the number of records in the test, --num-records.',
    checkPositive('record-size'),
    hasConfigs
      ? null
      : 'At least one of --bootstrap-server, --command-property, --producer-props, --producer.config or --command-config must be specified.',
    ...DEPRECATED.map(([old, now]) =>
      values.has(old) && values.has(now)
        ? `--${now} and --${old} cannot be specified together.`
        : null,
    ),
    checkPositive('transaction-duration-ms'),
    checkPositive('reporting-interval'),
    checkPositive('record-key-range'),
    hasKeys && !values.has('record-key-range')
      ? "--record-key-range is required when --key-distribution is 'range' or 'random'."
      : null,
    !hasKeys && values.has('record-key-range')
      ? "--key-distribution must be 'range' or 'random' when --record-key-range is specified."
      : null,
    // Kafka's tool blocks forever.
    Number(values.get('throughput')) === 0
      ? '--throughput should be greater than zero, or -1 for no limit.'
      : null,
  ]
  return problems.find((problem) => problem !== null) ?? null
}

function keysOf({ values }: ParsedArguments, random: Random): ProducerPerfPlan['keys'] {
  const count = Number(values.get('record-key-range'))
  const distribution = values.get('key-distribution')
  if (distribution === 'range') return (index) => String(index % count)
  return distribution === 'random' ? () => String(random.below(count)) : () => null
}

function payloadsOf({ values }: ParsedArguments, random: Random, io: ToolIo): Payloads {
  const file = textOf(values, 'payload-file')
  const delimiter = textOf(values, 'payload-delimiter')
  if (file !== null) return filePayloads(file, delimiter, random, io)
  if (delimiter !== null) io.err('warning: --payload-delimiter is ignored without --payload-file')
  if (values.has('payload-monotonic')) return monotonicPayloads
  return randomPayloads(
    Number(values.get('record-size')),
    Number(values.get('num-records')),
    random,
  )
}

function propertiesOf({ values, repeated }: ParsedArguments): Properties {
  const file = textOf(values, 'command-config') ?? textOf(values, 'producer.config')
  const properties: Record<string, string> = {
    'client.id': 'perf-producer-client',
    ...(file === null ? {} : readProperties(file)),
  }
  for (const entry of repeated.get('command-property') ?? repeated.get('producer-props') ?? []) {
    const [, name, value] = /^([^=]+)=([^=]+)$/.exec(entry) ?? []
    if (name === undefined || value === undefined)
      throw new ToolError(`Invalid property: ${redactCommand([entry]).join()}`)
    properties[name] = value
  }
  const servers = textOf(values, 'bootstrap-server')
  if (servers !== null) properties['bootstrap.servers'] = servers
  const transactionalId = textOf(values, 'transactional-id')
  if (transactionalId !== null) properties['transactional.id'] = transactionalId
  else if (values.has('transaction-duration-ms')) {
    properties['transactional.id'] ??= `performance-producer-${randomUuid(randomBytes)}`
  }
  return withoutJavaOnly(properties)
}
