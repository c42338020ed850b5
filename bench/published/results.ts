// The results file, from which `npm run generate` writes every published figure.
import { readFileSync } from 'node:fs'
import { METRICS, type MetricName } from '../report/metrics.ts'
import type { Report } from '../report/report.ts'
import { busyShareOf } from '../report/warnings.ts'
import { compareSides } from '../support/compared-figure.ts'
import type { Measurement } from '../support/measurement.ts'
import type { PublishedBenchmark } from './benchmarks.ts'

export const RESULTS_FILE = new URL('../../docs/reference/benchmarks.json', import.meta.url)

const REPORTED_METRICS: readonly MetricName[] = [
  'mbPerSecond',
  'readyMs',
  'latencyP99Ms',
  'latencyP999Ms',
  'brokerCpuSecondsPerGib',
  'brokerRssMib',
]

/** Everything that must be equal for two figures to be published together. */
export interface Conditions {
  readonly commit: string
  readonly versions: Readonly<Record<'kafkette' | 'node' | 'java' | 'kafka', string>>
  readonly host: Pick<Report['environment'], 'cpu' | 'cores' | 'memoryBytes' | 'os'>
}

export interface BenchmarkResult extends PublishedBenchmark {
  /** The share of the CPU time that other work took, or null if it was small. */
  readonly busyShare: number | null
  readonly measurements: readonly Measurement[]
}

export interface Results extends Conditions {
  readonly format: 1
  readonly finishedAt: string
  readonly benchmarks: readonly BenchmarkResult[]
}

export function readResults(): Results {
  return JSON.parse(readFileSync(RESULTS_FILE, 'utf8')) as Results
}

/** Converts a report of `kafkette bench`. An ID is `BENCHMARK.CASE.METRIC`. */
export function measurementsOf({ benchmark, cases }: Report): readonly Measurement[] {
  return cases.flatMap((each) => {
    const { name, sides } = each
    const runs = sides.map((side) => side.runs)
    const words = name.toLowerCase().match(/[a-z0-9]+/g) ?? []
    const warmUps = sides.flatMap(({ warmUp }) => warmUp ?? [])

    return REPORTED_METRICS.filter((metric) => sides[0]!.summary[metric]).map((metric) => {
      const { label, unit, better } = METRICS[metric]
      const figure = {
        id: `${benchmark}.${words.join('-')}.${metric}`,
        name: `${name}, ${label}`,
        unit,
        better: better!,
        ...(busyShareOf(each) !== null && { isBusy: true }),
        ...(warmUps.length > 0 && { isPlateau: warmUps.every(({ isPlateau }) => isPlateau) }),
      }
      return compareSides(figure, sides, runs, ({ figures }) => figures[metric]!)
    })
  })
}
