// Prints how often `kafkette bench --baseline` reaches each verdict on simulated runs. Given saved
// reports of one build instead, it compares each with every other one, and then with all others.
// Each regression is then a false alarm.
//
//   node tools/baseline-verdicts.ts [REPORT.json...]
import { readBaseline } from '../bench/baseline/baseline-file.ts'
import { compareReports, DEFAULT_THRESHOLDS } from '../bench/baseline/compare.ts'
import { simulateVerdicts } from './simulated-verdicts.ts'
import type { Report } from '../bench/report/report.ts'

const TRIALS = 10_000
const LOSSES = [0, 0.1, 0.15, 0.25, 0.5]
const SCENARIOS = [
  { runs: 3, cases: 1, noise: 0.02, drift: 0 },
  { runs: 5, cases: 1, noise: 0.02, drift: 0 },
  { runs: 3, cases: 1, noise: 0.1, drift: 0 },
  { runs: 10, cases: 1, noise: 0.1, drift: 0 },
  { runs: 5, cases: 10, noise: 0.05, drift: 0 },
  { runs: 5, cases: 1, noise: 0.02, drift: 0.05 },
  { runs: 5, cases: 1, noise: 0.02, drift: 0.05, reports: 5 },
  { runs: 3, cases: 1, noise: 0.15, baselineNoise: 0.02, drift: 0 },
  { runs: 3, cases: 1, noise: 0.15, baselineNoise: 0.02, drift: 0, reports: 5 },
]

const reports = process.argv.slice(2).map(readBaseline)
if (reports.length > 0) {
  const count = (pairs: readonly (readonly [readonly Report[], Report])[]): object => {
    const counts = { pass: 0, regression: 0, inconclusive: 0 }
    for (const [baselines, report] of pairs) {
      counts[compareReports(baselines, report, DEFAULT_THRESHOLDS).verdict] += 1
    }
    return counts
  }
  const others = (report: Report): readonly Report[] => reports.filter((each) => each !== report)
  console.log(
    'one report:',
    count(reports.flatMap((now) => others(now).map((one) => [[one], now] as const))),
  )
  console.log('all others:', count(reports.map((now) => [others(now), now])))
} else {
  console.log(`Percent of regression / pass verdicts for a loss of ${LOSSES.join(', ')}`)
  for (const scenario of SCENARIOS) {
    const cells = LOSSES.map((loss) => {
      const { regression, pass } = simulateVerdicts({ ...scenario, loss }, TRIALS)
      return [regression, pass].map((count) => ((100 * count) / TRIALS).toFixed(1)).join(' / ')
    })
    console.log(`${JSON.stringify(scenario)}: ${cells.join(' | ')}`)
  }
}
