import type { Percentiles } from '../load/latency-histogram.ts'

export interface Metric {
  readonly label: string
  readonly unit: string
  /** Null if neither direction is better, in which case there is no ratio. */
  readonly better: 'higher' | 'lower' | null
}

const lower = (label: string, unit = 'ms'): Metric => ({ label, unit, better: 'lower' })

/** In the order of the table's rows. The keys are part of the JSON format. */
export const METRICS = {
  mbPerSecond: { label: 'throughput', unit: 'MB/s', better: 'higher' },
  recordsPerSecond: { label: 'records', unit: 'per second', better: 'higher' },
  unavailableMs: lower('unavailable'),
  electionMs: lower('new leader in metadata'),
  importMs: lower('import'),
  readyMs: lower('ready'),
  firstAckMs: lower('first acknowledgement'),
  stopMs: lower('stop'),
  latencyP50Ms: lower('latency p50'),
  latencyP90Ms: lower('latency p90'),
  latencyP99Ms: lower('latency p99'),
  latencyP999Ms: lower('latency p99.9'),
  latencyMaxMs: lower('latency max'),
  endToEndP50Ms: lower('end-to-end p50'),
  endToEndP90Ms: lower('end-to-end p90'),
  endToEndP99Ms: lower('end-to-end p99'),
  endToEndP999Ms: lower('end-to-end p99.9'),
  endToEndMaxMs: lower('end-to-end max'),
  brokerCpuMs: lower('broker CPU time'),
  brokerCpuPercent: { label: 'broker CPU', unit: '% of a core', better: null },
  brokerCpuSecondsPerGib: lower('broker CPU per GiB', 's'),
  brokerRssMib: lower('broker RSS', 'MiB'),
  serviceCpuPercent: { label: 'service CPU', unit: '% of a core', better: null },
  serviceRssMib: lower('service RSS', 'MiB'),
  compressionRatio: { label: 'compression', unit: 'times smaller', better: null },
  clientMbitPerSecond: { label: 'client traffic', unit: 'Mbit/s', better: null },
  brokerMbitPerSecond: { label: 'replication traffic', unit: 'Mbit/s', better: null },
  proxyCpuPercent: { label: 'proxy CPU', unit: '% of a core', better: null },
  generatorCpuPercent: { label: 'generator CPU', unit: '% of a core', better: null },
} as const satisfies Record<string, Metric>

export type MetricName = keyof typeof METRICS
export const METRIC_NAMES = Object.keys(METRICS) as readonly MetricName[]

/** A figure that applies but is unavailable is NaN, which JSON turns into null. */
export type MetricFigures = Readonly<Partial<Record<MetricName, number>>>

/** The metrics of progress lines, summaries and charts. */
export const KEY_METRICS: readonly MetricName[] = [
  'mbPerSecond',
  'unavailableMs',
  'electionMs',
  'readyMs',
  'firstAckMs',
  'latencyP99Ms',
  'endToEndP99Ms',
  'brokerCpuSecondsPerGib',
  'brokerRssMib',
]

export function latencyFigures(
  prefix: 'latency' | 'endToEnd',
  percentiles: Percentiles | null,
): MetricFigures {
  if (percentiles === null) return {}
  return {
    [`${prefix}P50Ms`]: percentiles.p50,
    [`${prefix}P90Ms`]: percentiles.p90,
    [`${prefix}P99Ms`]: percentiles.p99,
    [`${prefix}P999Ms`]: percentiles.p999,
    [`${prefix}MaxMs`]: percentiles.max,
  }
}

export function metricTitle(name: MetricName): string {
  return `${METRICS[name].label} (${METRICS[name].unit})`
}

export function describeFigures(figures: MetricFigures): string {
  return KEY_METRICS.filter((name) => Number.isFinite(figures[name]))
    .map((name) => `${METRICS[name].label} ${formatNumber(figures[name]!)} ${METRICS[name].unit}`)
    .join(', ')
}

/** Three significant digits, or a whole number from 100 on. */
export function formatNumber(value: number): string {
  const digits = value >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 3 }
  return value.toLocaleString('en-US', digits)
}
