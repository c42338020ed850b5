import { InvalidArgumentError, Option } from 'commander'
import { DEFAULTS, formatBytes, type LoadBenchmark } from '../../bench/cluster/load-case.ts'
import { PAYLOADS } from '../../bench/load/payload.ts'
import { CODEC_NAMES } from '../../src/base/codec-names.ts'
import { choiceOption, parseChoice } from '../log-flags.ts'
import { setFileOption } from '../secret-input.ts'
import { addSetting, duration, integer, list, size } from '../option-values.ts'
import { collectFiles } from '../file-patterns.ts'
import { OutputOption } from '../output-option.ts'

const MIB = 1024 * 1024
const MAX_BATCH_BYTES = 32 * MIB
const MAX_BROKERS = 20
const MAX_PERCENT = 90
const MAX_RTT_MS = 2000
const BANDWIDTH = { min: 1e6, max: 1e11 }
const RATE = integer(1, 100_000_000)
const EXTERNAL = 'bootstrapServer'

function option<T>(flags: string, description: string, parse: (text: string) => T): Option {
  return new Option(flags, description).argParser(parse)
}

/** Which clusters to measure, how often, and where the results go. */
export function commonOptions(runs: string): readonly Option[] {
  return [
    choiceOption('--against <other>', 'alternate runs with Apache Kafka; requires Java 17', [
      'kafka',
    ]).conflicts(EXTERNAL),
    new Option(
      '--kafka-home <directory>',
      'an Apache Kafka installation (default: KAFKA_HOME, or else download it with Maven)',
    ),
    new Option('--bootstrap-server <servers>', 'measure this cluster instead of starting one'),
    new Option('--command-config <file>', 'TLS and SASL client configs for --bootstrap-server'),
    new Option('--set <name=value>', 'set a broker property on both sides; may be repeated')
      .argParser(addSetting)
      .conflicts(EXTERNAL),
    setFileOption().conflicts(EXTERNAL),
    option('--runs <count>', `measured runs per side (default: ${runs})`, integer(1, 1000)),
    new Option('--json', 'print JSON instead of tables'),
    new OutputOption('--html <file>', 'also write a page with charts', 'page'),
    new Option(
      '--baseline <file...>',
      'exit with 1 if a figure is worse than in this output of --json, beyond the noise',
    ).argParser(collectFiles),
    option(
      '--tolerance <percent>',
      'for --baseline: a change that is never a regression (default: 5)',
      parsePercent,
    ),
    option(
      '--sensitivity <percent>',
      'for --baseline: a regression that a pass must rule out (default: 25)',
      parsePercent,
    ),
    new Option('--ignore-machine', 'for --baseline: accept another CPU or --bootstrap-server'),
  ]
}

/** The settings of one case, which a suite file may also contain. */
export function caseOptions(benchmark: LoadBenchmark): readonly Option[] {
  const defaults = DEFAULTS[benchmark]
  const isThroughput = benchmark === 'throughput'
  const consumerOptions = [
    choiceOption('--workload <kind>', 'what to measure; default: produce', ['produce', 'fetch']),
    option(
      '--fan-out <count>',
      'consumers that each fetch all data; makes --connections default to 1',
      integer(1, 10_000),
    ),
    option(
      '--consumers <count>',
      'consumers that each read all records while they are produced (default: 0)',
      integer(0, 1000),
    ),
  ]
  return [
    ...(isThroughput ? consumerOptions : []),
    option(
      '--record-size <sizes>',
      `bytes in a record's value (default: ${formatBytes(defaults.recordSize)})`,
      list(size(1, MAX_BATCH_BYTES)),
    ),
    option(
      '--batch-size <sizes>',
      `limit for an uncompressed batch; 0 sends single records (default: ${formatBytes(defaults.batchSize)})`,
      list(size(0, MAX_BATCH_BYTES)),
    ),
    option(
      '--partitions <counts>',
      `partitions of the topic (default: ${defaults.partitions})`,
      list(integer(1, 100_000)),
    ),
    option(
      '--connections <counts>',
      `client connections (default: ${defaults.connections})`,
      list(integer(1, 10_000)),
    ),
    option(
      '--in-flight <counts>',
      'Produce requests per connection (default: 5)',
      list(integer(1, 1000)),
    ),
    option(
      '--partitions-per-request <count>',
      'batches in a Produce request, each for another partition (default: 1)',
      integer(1, 1000),
    ),
    new Option('--idempotent', 'make each connection an idempotent producer'),
    new Option('--keys', 'give each record a key of 16 bytes'),
    new Option('--tls', 'use TLS for the clients and for replication'),
    ...producerOptions(isThroughput ? ['0', '1', 'all'] : ['1', 'all'], defaults.rate),
    ...networkOptions('client', 'between the clients and the brokers'),
    ...networkOptions('broker', 'between a leader and its followers'),
    option('--replication-factor <count>', 'replicas (default: 1)', integer(1, MAX_BROKERS)),
    brokersOption(1, 'the replication factor'),
    option(
      '--duration <time>',
      `length of a run (default: ${defaults.durationMs / 1000}s)`,
      duration(1),
    ),
    option(
      '--max-bytes <size>',
      'a run writes at most this much, counting all replicas (default: 2 GiB; for fetch, 1 GiB)',
      size(1024, 2 ** 50),
    ),
  ]
}

export function suiteOptions(benchmark: LoadBenchmark): readonly Option[] {
  const bareLoop = new Option(
    '--bare-loop',
    'also measure a server that only writes Produce requests to files, as a limit',
  ).conflicts(EXTERNAL)
  return [
    benchmark === 'throughput'
      ? new Option('--suite [file]', 'run the standard cases, or those of a file')
      : new Option('--suite <file>', 'run the cases of a file'),
    new Option(
      '--only <text...>',
      'run the cases of the suite whose names contain one of these; end one with $ to match the end',
    ),
    ...(benchmark === 'throughput' ? [bareLoop] : []),
    option(
      '--warm-up <time>',
      'minimum warm-up; 0 disables it (default: 3s; with --against, 20s, and 60s per JVM)',
      duration(0),
    ),
    option(
      '--max-warm-up <time>',
      'limit if throughput keeps rising (default: 10s; with --against, 40s, and 120s per JVM)',
      duration(0),
    ),
  ]
}

export function failoverOptions(): readonly Option[] {
  return [
    choiceOption('--signal <name>', 'crash or controlled shutdown; default: kill', [
      'kill',
      'term',
    ]).conflicts(EXTERNAL),
    new Option('--controller', 'put the partition leader on the active controller').conflicts(
      EXTERNAL,
    ),
    option('--record-size <size>', "bytes in a record's value (default: 100)", size(4, MIB / 2)),
    choiceOption('--acks <acks>', 'required acknowledgements; default: all', [
      '1',
      'all',
    ]).argParser((text) => parseAcks(text, ['1', 'all'])),
    choiceOption('--compression <codec>', 'default: none', CODEC_NAMES),
    clientOption(),
    option('--rate <count>', 'records per second, on a fixed schedule (default: 1000)', RATE),
    option('--replication-factor <count>', 'replicas (default: 3)', integer(2, MAX_BROKERS)),
    brokersOption(3, '3, or the replication factor'),
    option('--timeout <time>', 'limit for the election of a new leader (default: 2m)', duration(1)),
  ]
}

export function startupOptions(): readonly Option[] {
  return [brokersOption(1, '1'), new Option('--no-embedded', 'do not measure startCluster()')]
}

function producerOptions(acks: readonly string[], rate: number | null): readonly Option[] {
  return [
    option(
      '--acks <values>',
      `required acknowledgements: ${acks.join(', ')} (default: all)`,
      list((text) => parseAcks(text, acks)),
    ),
    option(
      '--compression <codecs>',
      `${CODEC_NAMES.join(', ')} (default: none)`,
      list((text) => parseChoice(text, CODEC_NAMES)),
    ),
    option(
      '--payload <kinds>',
      `contents of the values: ${PAYLOADS.join(', ')} (default: letters)`,
      list((text) => parseChoice(text, PAYLOADS)),
    ),
    clientOption(),
    option(
      '--rate <counts>',
      `records per second on a fixed schedule, or "unlimited" (default: ${rate ?? 'unlimited'})`,
      list((text) => (text === 'unlimited' ? null : RATE(text))),
    ),
  ]
}

function parseAcks(text: string, choices: readonly string[]): string {
  return parseChoice(text.replace(/^-1$/, 'all'), choices)
}

function clientOption(): Option {
  return choiceOption('--client <name>', 'load generator; default: raw', ['raw', 'kafkajs'])
}

function networkOptions(link: string, where: string): readonly Option[] {
  return [
    option(`--${link}-rtt <times>`, `round-trip time ${where}, such as 20ms`, list(parseRtt)),
    option(
      `--${link}-bandwidth <rates>`,
      `limit in each direction ${where}, such as 100Mbit`,
      list(parseBandwidth),
    ),
  ]
}

/** Throughput cannot fall by 100%, so that sensitivity would pass everything. */
function parsePercent(text: string): number {
  return integer(0, MAX_PERCENT)(text.replace(/%$/, ''))
}

export function parseRtt(text: string): number {
  const [, count, unit] = /^(\d+(?:\.\d+)?)(ms|s)$/.exec(text === '0' ? '0ms' : text) ?? []
  const valueMs = Number(count) * (unit === 's' ? 1000 : 1)
  if (valueMs <= MAX_RTT_MS) return valueMs
  throw new InvalidArgumentError('Expected a time from 0 to 2s with a unit, such as 0.5ms or 20ms.')
}

/** Returns bits per second. A unit without a time, such as `MB`, could mean bits or bytes. */
export function parseBandwidth(text: string): number {
  const [, count, prefix = '', unit] =
    /^(\d+(?:\.\d+)?) ?([kmgKMG])([Bb]it(?:\/s)?|bps|b\/s|B\/s)$/.exec(text) ?? []
  const scale = 1000 ** ('kmg'.indexOf(prefix.toLowerCase()) + 1) * (unit === 'B/s' ? 8 : 1)
  const value = Math.round(Number(count) * scale)
  if (value >= BANDWIDTH.min && value <= BANDWIDTH.max) return value
  throw new InvalidArgumentError(
    'Expected a bandwidth from 1Mbit to 100Gbit, such as 100Mbit, 1Gbit or 50MB/s.',
  )
}

function brokersOption(min: number, byDefault: string): Option {
  return option(
    '--brokers <count>',
    `brokers to start (default: ${byDefault})`,
    integer(min, MAX_BROKERS),
  ).conflicts(EXTERNAL)
}
