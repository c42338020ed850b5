// The figures of the project's own benchmarks. `--json` prints them for `npm run bench publish`.
import { Option } from 'commander'
import { median, rounded } from './figures.ts'

/** One figure of Kafkette, and optionally of a peer. Values with the same index form a pair. */
export interface Measurement {
  /** The key in the results file, such as `streams.word-count.rate`. */
  readonly id: string
  readonly name: string
  readonly unit: string
  readonly better: 'higher' | 'lower'
  readonly values: readonly number[]
  readonly peer?: { readonly name: string; readonly values: readonly number[] }
  /** Whether the rates of both sides stopped rising before the pairs. Absent without a warm-up. */
  readonly isPlateau?: boolean
  /** Present if other work disturbed these runs, which a long benchmark's average can hide. */
  readonly isBusy?: boolean
}

/** Each pair's ratio, which is above 1 if Kafkette is better. */
export function pairRatios({ values, peer, better }: Measurement): readonly number[] {
  return (peer?.values ?? []).map((theirs, pair) =>
    better === 'higher' ? values[pair]! / theirs : theirs / values[pair]!,
  )
}

export function jsonOption(): Option {
  return new Option('--json', 'print every run as JSON instead of a table')
}

export function printMeasurements(measurements: readonly Measurement[], asJson = false): void {
  if (asJson) {
    process.stdout.write(`${JSON.stringify(measurements)}\n`)
    return
  }

  const rows = measurements.map((each) => [`${each.name}, ${each.unit}`, summarize(each)])
  console.table(Object.fromEntries(rows))
}

function summarize(measurement: Measurement): Record<string, number | string> {
  const { values, peer, isPlateau } = measurement
  const ratios = pairRatios(measurement).map(rounded)
  return {
    Kafkette: rounded(median(values)),
    ...(peer !== undefined && {
      [peer.name]: rounded(median(peer.values)),
      ratio: median(ratios),
      range: `${Math.min(...ratios)} to ${Math.max(...ratios)}`,
    }),
    ...(isPlateau === false && { warning: 'no plateau' }),
  }
}
