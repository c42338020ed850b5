// Decides whether a report is worse than its baseline. docs/reference/bench.md states the rules.
import { METRICS, type MetricName } from '../report/metrics.ts'
import type { CaseResult, Comparison, FigureChange, Report } from '../report/report.ts'
import { studentT } from './student-t.ts'

/** The chance of a false alarm over all figures, and of a false pass for one figure. */
const RISK = 0.01
/** Tails and resource use vary too much between runs to require a conclusive result. */
const OPTIONAL: readonly MetricName[] = [
  'latencyP99Ms',
  'endToEndP99Ms',
  'brokerCpuSecondsPerGib',
  'brokerRssMib',
]

export type Thresholds = Pick<Comparison, 'tolerancePercent' | 'sensitivityPercent'>
export const DEFAULT_THRESHOLDS: Thresholds = { tolerancePercent: 5, sensitivityPercent: 25 }

/** The figures for which a pass must rule out a regression. */
export function requiredFigures(
  benchmark: Report['benchmark'],
  settings: CaseResult['settings'],
): readonly MetricName[] {
  if (benchmark === 'failover') return ['unavailableMs']
  if (benchmark === 'startup') return ['firstAckMs']
  // At saturation, the median latency follows from the throughput.
  const hasLatency = settings['rate'] !== null && settings['acks'] !== '0'
  return [
    'mbPerSecond',
    ...(hasLatency ? (['latencyP50Ms'] as const) : []),
    ...(benchmark === 'latency' ? (['endToEndP50Ms'] as const) : []),
  ]
}

/** Compares the first side of the cases that both reports have. */
export function compareReports(
  baseline: Pick<Report, 'cases'>,
  report: Pick<Report, 'benchmark' | 'cases'>,
  thresholds: Thresholds,
): Pick<Comparison, 'verdict' | 'figures'> {
  const samples = report.cases.flatMap((now) => {
    const before = baseline.cases.find(({ name }) => name === now.name)
    if (before === undefined) return []
    const required = requiredFigures(report.benchmark, now.settings)
    return [...required, ...OPTIONAL.filter((figure) => now.sides[0]!.summary[figure])].map(
      (figure) => ({
        heading: { case: now.name, figure, isRequired: required.includes(figure) },
        before: valuesOf(before, figure),
        now: valuesOf(now, figure),
      }),
    )
  })
  const figures = samples.map(({ heading, before, now }) => {
    // The required and the optional figures each share half of the risk (Bonferroni).
    const peers = samples.filter((each) => each.heading.isRequired === heading.isRequired)
    const alarmRisk = RISK / 2 / peers.length
    return { ...heading, ...compareFigure(heading.figure, before, now, alarmRisk, thresholds) }
  })
  if (figures.some(({ verdict }) => verdict === 'regression'))
    return { verdict: 'regression', figures }
  const required = figures.filter(({ isRequired }) => isRequired)
  const isPass = required.length > 0 && required.every(({ verdict }) => verdict === 'pass')
  return { verdict: isPass ? 'pass' : 'inconclusive', figures }
}

function valuesOf({ sides }: CaseResult, figure: MetricName): readonly number[] {
  return sides[0]!.runs.map(({ figures }) => figures[figure] ?? Number.NaN)
}

/** A two-sample t-test on logarithms. A value of 0 or NaN makes the result inconclusive. */
function compareFigure(
  figure: MetricName,
  before: readonly number[],
  now: readonly number[],
  alarmRisk: number,
  { tolerancePercent, sensitivityPercent }: Thresholds,
): Omit<FigureChange, 'case' | 'figure' | 'isRequired'> {
  const [a, b] = [momentsOf(before), momentsOf(now)]
  const freedom = before.length + now.length - 2
  const pooled = Math.sqrt(
    ((a.squares + b.squares) / freedom) * (1 / before.length + 1 / now.length),
  )
  const worse = METRICS[figure].better === 'higher' ? -1 : 1
  const change = b.mean - a.mean
  const percentOf = (logRatio: number): number => 100 * Math.expm1(logRatio)
  const bestPercent = percentOf(change - worse * studentT(alarmRisk, freedom) * pooled)
  const worstPercent = percentOf(change + worse * studentT(RISK, freedom) * pooled)
  const isRuledOut = worse * worstPercent < sensitivityPercent
  return {
    baseline: Math.exp(a.mean),
    current: Math.exp(b.mean),
    changePercent: percentOf(change),
    bestPercent,
    worstPercent,
    verdict:
      worse * bestPercent > tolerancePercent ? 'regression' : isRuledOut ? 'pass' : 'inconclusive',
  }
}

function momentsOf(values: readonly number[]): { readonly mean: number; readonly squares: number } {
  const logs = values.map((value) => Math.log(value))
  const mean = logs.reduce((sum, value) => sum + value, 0) / logs.length
  return { mean, squares: logs.reduce((sum, value) => sum + (value - mean) ** 2, 0) }
}
