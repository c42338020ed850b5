import { ConfigError } from '../../src/base/errors.ts'
import type { Acks, ClientName } from '../load/job.ts'
import type { LinkName, NetworkLimits } from '../network/shaping-proxy.ts'
import type { Compression, Payload } from '../load/payload.ts'

const KIB = 1024
const MIB = 1024 * KIB
const GIB = 1024 * MIB

export type LoadBenchmark = 'throughput' | 'latency'

/** The settings of one measurement, named after their options. Sizes are bytes. */
export interface LoadCase {
  readonly workload: 'produce' | 'fetch'
  readonly client: ClientName
  readonly recordSize: number
  readonly batchSize: number
  readonly payload: Payload
  readonly keys: boolean
  readonly compression: Compression
  readonly acks: Acks
  readonly idempotent: boolean
  readonly tls: boolean
  readonly replicationFactor: number
  /** Null for an external cluster. */
  readonly brokers: number | null
  readonly partitions: number
  readonly partitionsPerRequest: number
  readonly connections: number
  /** The consumers that each read all records while they are produced. */
  readonly consumers: number
  readonly fanOut: number
  readonly inFlight: number
  /** Records per second, or null for as many as the cluster accepts. */
  readonly rate: number | null
  readonly durationMs: number
  readonly maxBytes: number
  /** Null without a limit, as are the other three. Bandwidths are bits per second. */
  readonly clientRttMs: number | null
  readonly clientBandwidth: number | null
  readonly brokerRttMs: number | null
  readonly brokerBandwidth: number | null
}

/** The settings that accept a list. The last one that a case varies is the axis of its charts. */
export const SWEEPS = {
  payload: 'payload',
  acks: 'acks',
  compression: 'compression',
  brokerBandwidth: 'broker bandwidth',
  brokerRttMs: 'broker RTT',
  clientBandwidth: 'client bandwidth',
  clientRttMs: 'client RTT',
  recordSize: 'record size',
  batchSize: 'batch size',
  partitions: 'partitions',
  connections: 'connections',
  inFlight: 'in flight',
  rate: 'rate',
} as const
type SweepValue = string | number | boolean | null | undefined
export type Sweep = keyof typeof SWEEPS
const SWEEP_NAMES = Object.keys(SWEEPS) as readonly Sweep[]

export type CaseOptions = Partial<
  Omit<LoadCase, Sweep> & { [Name in Sweep]: readonly LoadCase[Name][] }
>

export interface SuiteEntry {
  readonly name: string
  readonly options: CaseOptions
}

export interface NamedCase {
  readonly name: string
  /** The suite entry that this case comes from, or '' without a suite. */
  readonly group: string
  /** The settings that vary within the group. */
  readonly sweeps: readonly Sweep[]
  readonly settings: LoadCase
}

const THROUGHPUT_DEFAULTS: LoadCase = {
  workload: 'produce',
  client: 'raw',
  recordSize: KIB,
  batchSize: 64 * KIB,
  payload: 'letters',
  keys: false,
  compression: 'none',
  acks: 'all',
  idempotent: false,
  tls: false,
  replicationFactor: 1,
  brokers: null,
  partitions: 8,
  partitionsPerRequest: 1,
  connections: 8,
  consumers: 0,
  fanOut: 1,
  inFlight: 5,
  rate: null,
  durationMs: 3000,
  maxBytes: 2 * GIB,
  clientRttMs: null,
  clientBandwidth: null,
  brokerRttMs: null,
  brokerBandwidth: null,
}
export const DEFAULTS: Readonly<Record<LoadBenchmark, LoadCase>> = {
  throughput: THROUGHPUT_DEFAULTS,
  latency: {
    ...THROUGHPUT_DEFAULTS,
    batchSize: 0,
    partitions: 1,
    connections: 1,
    rate: 1000,
    durationMs: 5000,
  },
}
/** A fetch run rereads its data, so it needs less. */
const FETCH_MAX_BYTES = GIB
/** A broker remembers this many batches of an idempotent producer. */
const IDEMPOTENT_IN_FLIGHT = 5
const NO_BROKER_LINK: CaseOptions = { brokerRttMs: [null], brokerBandwidth: [null] }

/** Returns a case for each combination of the listed values. Throws `ConfigError`. */
export function expandCases(
  benchmark: LoadBenchmark,
  { name: group, options }: SuiteEntry,
  isExternal: boolean,
): readonly NamedCase[] {
  const single = Object.fromEntries(Object.entries(options).filter(([name]) => !(name in SWEEPS)))
  const defaults = DEFAULTS[benchmark]
  const base: LoadCase = {
    ...defaults,
    brokers: isExternal ? null : (options.replicationFactor ?? defaults.replicationFactor),
    ...(options.workload === 'fetch' && { maxBytes: FETCH_MAX_BYTES }),
    ...(options.fanOut !== undefined && { connections: 1 }),
    ...single,
  }
  validate(base, options)
  // Unless records are replicated during the run, nothing crosses the links between brokers.
  const lists =
    base.replicationFactor > 1 && base.workload === 'produce'
      ? options
      : { ...options, ...NO_BROKER_LINK }
  let cases = [base]
  for (const sweep of SWEEP_NAMES) {
    const values: readonly SweepValue[] = lists[sweep] ?? [base[sweep]]
    cases = cases.flatMap((each) => values.map((value) => ({ ...each, [sweep]: value })))
  }
  for (const each of cases) validateProducer(each)

  const sweeps = SWEEP_NAMES.filter((sweep) => (lists[sweep]?.length ?? 0) > 1)
  return cases.map((settings) => {
    const name = [group, ...sweeps.map((sweep) => describeValue(sweep, settings[sweep]))]
      .filter((part) => part !== '')
      .join(', ')
    return { name: name === '' ? settings.workload : name, group, sweeps, settings }
  })
}

/** Takes any setting of a report. */
export function describeValue(setting: string, value: SweepValue): string {
  const words = setting.replace(/Ms$/, '').replaceAll(/[A-Z]/g, ' $&').toLowerCase()
  return `${setting in SWEEPS ? SWEEPS[setting as Sweep] : words} ${formatValue(setting, value)}`
}

export function formatValue(setting: string, value: SweepValue): string {
  if (value === null || value === undefined) return setting.endsWith('Ms') ? 'none' : 'unlimited'
  if (typeof value !== 'number') return String(value)
  if (/(Size|Bytes)$/.test(setting)) return formatBytes(value)
  if (setting.endsWith('Bandwidth')) return `${value / 1e6} Mbit/s`
  if (setting.endsWith('RttMs')) return `${value} ms`
  return setting.endsWith('Ms') ? `${value / 1000} s` : String(value)
}

/** The links that a case limits. With any, its brokers are behind the proxy. */
export function limitedLinks(settings: LoadCase): readonly LinkName[] {
  return (['client', 'broker'] as const).filter(
    (link) => settings[`${link}RttMs`] !== null || settings[`${link}Bandwidth`] !== null,
  )
}

export function networkLimits(settings: LoadCase): NetworkLimits {
  return {
    client: { rttMs: settings.clientRttMs ?? 0, bitsPerSecond: settings.clientBandwidth },
    broker: { rttMs: settings.brokerRttMs ?? 0, bitsPerSecond: settings.brokerBandwidth },
  }
}

/** Uses the largest unit that divides the size. */
export function formatBytes(bytes: number): string {
  const units = Object.entries({ GiB: GIB, MiB: MIB, KiB: KIB })
  const [unit, size] = units.find(([, size]) => bytes > 0 && bytes % size === 0) ?? ['B', 1]
  return `${bytes / size} ${unit}`
}

export function checkReplicationFactor(replicationFactor: number, brokers: number | null): void {
  if (brokers === null || replicationFactor <= brokers) return
  throw new ConfigError(
    `--replication-factor ${replicationFactor} requires at least as many brokers, not ${brokers}`,
  )
}

function validate(settings: LoadCase, options: CaseOptions): void {
  checkReplicationFactor(settings.replicationFactor, settings.brokers)
  if (settings.workload === 'fetch' && options.rate !== undefined) {
    throw new ConfigError('--rate cannot be combined with --workload fetch')
  }
  if (settings.workload !== 'fetch' && options.fanOut !== undefined) {
    throw new ConfigError('--fan-out requires --workload fetch')
  }
}

function validateProducer(settings: LoadCase): void {
  const { client, idempotent, tls, keys, partitionsPerRequest } = settings
  if (client !== 'raw' && (idempotent || tls || keys || partitionsPerRequest > 1)) {
    throw new ConfigError(
      '--idempotent, --keys, --tls and --partitions-per-request require --client raw',
    )
  }
  if (idempotent && (settings.acks !== 'all' || settings.inFlight > IDEMPOTENT_IN_FLIGHT)) {
    throw new ConfigError(
      `--idempotent requires --acks all, and an --in-flight of at most ${IDEMPOTENT_IN_FLIGHT}`,
    )
  }
  const hasProducerOption = idempotent || partitionsPerRequest > 1 || settings.consumers > 0
  if (settings.workload === 'fetch' && hasProducerOption) {
    throw new ConfigError(
      '--idempotent, --partitions-per-request and --consumers require --workload produce',
    )
  }
  if (tls && settings.brokers === null) {
    throw new ConfigError('--tls cannot be combined with --bootstrap-server; use --command-config')
  }
  if (tls && limitedLinks(settings).length > 0) {
    throw new ConfigError('--tls cannot be combined with network limits')
  }
}
