import { ConfigError } from '../../src/base/errors.ts'
import type { Acks, ClientName } from '../load/job.ts'
import type { Compression } from '../load/payload.ts'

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
  readonly compression: Compression
  readonly acks: Acks
  readonly replicationFactor: number
  /** Null for an external cluster. */
  readonly brokers: number | null
  readonly partitions: number
  readonly connections: number
  readonly fanOut: number
  readonly inFlight: number
  /** Records per second, or null for as many as the cluster accepts. */
  readonly rate: number | null
  readonly durationMs: number
  readonly maxBytes: number
}

/** The settings that accept a list, and how a case's name states their value. */
export const SWEEPS = {
  recordSize: { label: 'record size', format: formatBytes },
  batchSize: { label: 'batch size', format: formatBytes },
  partitions: { label: 'partitions', format: String },
  connections: { label: 'connections', format: String },
} as const
export type Sweep = keyof typeof SWEEPS
const SWEEP_NAMES = Object.keys(SWEEPS) as readonly Sweep[]

export type CaseOptions = Partial<Omit<LoadCase, Sweep> & Record<Sweep, readonly number[]>>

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
  compression: 'none',
  acks: 'all',
  replicationFactor: 1,
  brokers: null,
  partitions: 8,
  connections: 8,
  fanOut: 1,
  inFlight: 5,
  rate: null,
  durationMs: 3000,
  maxBytes: 2 * GIB,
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

/** Returns a case for each combination of the listed values. Throws `ConfigError`. */
export function expandCases(
  benchmark: LoadBenchmark,
  { name: group, options }: SuiteEntry,
  isExternal: boolean,
): readonly NamedCase[] {
  const { recordSize: _r, batchSize: _b, partitions: _p, connections: _c, ...single } = options
  const defaults = DEFAULTS[benchmark]
  const base: LoadCase = {
    ...defaults,
    brokers: isExternal ? null : (options.replicationFactor ?? defaults.replicationFactor),
    ...(options.workload === 'fetch' && { maxBytes: FETCH_MAX_BYTES }),
    ...(options.fanOut !== undefined && { connections: 1 }),
    ...single,
  }
  validate(base, options)
  let cases = [base]
  for (const sweep of SWEEP_NAMES) {
    const values = options[sweep] ?? [base[sweep]]
    cases = cases.flatMap((each) => values.map((value) => ({ ...each, [sweep]: value })))
  }
  const sweeps = SWEEP_NAMES.filter((sweep) => (options[sweep]?.length ?? 0) > 1)
  return cases.map((settings) => {
    const name = [group, ...sweeps.map((sweep) => describeValue(sweep, settings[sweep]))]
      .filter((part) => part !== '')
      .join(', ')
    return { name: name === '' ? settings.workload : name, group, sweeps, settings }
  })
}

export function describeValue(sweep: Sweep, value: number): string {
  return `${SWEEPS[sweep].label} ${SWEEPS[sweep].format(value)}`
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
