import { SimRandom } from '../src/sim/sim-random.ts'
import { caseResult, type BaselineComparison } from '../bench/report/report.ts'
import { compareReports, DEFAULT_THRESHOLDS } from '../bench/baseline/compare.ts'

const STEPS = 2 ** 30

export interface Scenario {
  readonly runs: number
  readonly cases: number
  /** The number of reports in the baseline. Default: 1. */
  readonly reports?: number
  /** The standard deviation between runs, as a fraction. */
  readonly noise: number
  /** The same for the baseline's runs. Default: `noise`. */
  readonly baselineNoise?: number
  /** The standard deviation between measurements, which their own runs do not show. */
  readonly drift: number
  /** The fraction of its throughput that the first case loses. */
  readonly loss: number
}

/** Returns how often `--baseline` reaches each verdict on log-normal throughput. */
export function simulateVerdicts(
  { runs, cases, reports = 1, noise, baselineNoise = noise, drift, loss }: Scenario,
  trials: number,
): Record<BaselineComparison['verdict'], number> {
  const random = new SimRandom(0, 1)
  const uniform = (): number => (random.below(STEPS) + 0.5) / STEPS
  const vary = (deviation: number): number =>
    Math.exp(deviation * Math.sqrt(-2 * Math.log(uniform())) * Math.cos(2 * Math.PI * uniform()))
  const measure = (firstLevel: number, deviation: number) => ({
    benchmark: 'throughput' as const,
    cases: Array.from({ length: cases }, (_, index) => {
      const level = (index === 0 ? firstLevel : 1) * vary(drift)
      const figures = Array.from({ length: runs }, () => ({ mbPerSecond: level * vary(deviation) }))
      const side = { name: '', warmUp: null, runs: figures.map((each) => ({ figures: each })) }
      return caseResult({ name: String(index), settings: { rate: null } }, [side])
    }),
  })
  const counts = { pass: 0, regression: 0, inconclusive: 0 }
  for (let trial = 0; trial < trials; trial += 1) {
    const baselines = Array.from({ length: reports }, () => measure(1, baselineNoise))
    counts[compareReports(baselines, measure(1 - loss, noise), DEFAULT_THRESHOLDS).verdict] += 1
  }
  return counts
}
