// Decides whether a report is worse than its baseline. docs/reference/bench.md states the rules.
import { METRICS, type MetricName } from '../report/metrics.ts'
import type { CaseResult, BaselineComparison, FigureChange, Report } from '../report/report.ts'
import { studentT } from './student-t.ts'

/** The chance of a false alarm over all figures, and of a false pass for one figure. */
const RISK = 0.01
const ROUNDING_ERROR = 1e-9
/** The runs share a process, so they understate these metrics' noise. Only a large change counts. */
const RESOURCES: readonly MetricName[] = ['brokerCpuSecondsPerGib', 'brokerRssMib', 'serviceRssMib']
/** These metrics vary too much to require a conclusive result. */
const OPTIONAL: readonly MetricName[] = ['latencyP99Ms', 'endToEndP99Ms', ...RESOURCES]

export type Thresholds = Pick<BaselineComparison, 'tolerancePercent' | 'sensitivityPercent'>
export const DEFAULT_THRESHOLDS: Thresholds = { tolerancePercent: 5, sensitivityPercent: 25 }

/** The figures for which a pass must rule out a regression. */
export function requiredFigures(
  benchmark: Report['benchmark'],
  settings: CaseResult['settings'],
): readonly MetricName[] {
  if (benchmark === 'failover') return ['unavailableMs']
  if (benchmark === 'startup') return ['firstAckMs']
  if (benchmark === 'service') {
    // A percentage of the measured rate is a different absolute load in each report.
    if ('loadPercent' in settings) return []
    return ['rate' in settings ? 'endToEndP50Ms' : 'recordsPerSecond']
  }
  // At saturation, the median latency follows from the throughput.
  const hasLatency = settings['rate'] !== null && settings['acks'] !== '0'
  return [
    'mbPerSecond',
    ...(hasLatency ? (['latencyP50Ms'] as const) : []),
    ...(benchmark === 'latency' ? (['endToEndP50Ms'] as const) : []),
  ]
}

/** Compares the first side of the cases that all reports have. */
export function compareReports(
  baselines: readonly Pick<Report, 'cases'>[],
  report: Pick<Report, 'benchmark' | 'cases'>,
  thresholds: Thresholds,
): Pick<BaselineComparison, 'verdict' | 'figures'> {
  const samples = report.cases.flatMap((now) => {
    const before = baselines.flatMap(({ cases }) => cases.filter(({ name }) => name === now.name))
    if (before.length < baselines.length) return []
    const required = requiredFigures(report.benchmark, now.settings)
    if (required.length === 0) return []
    return [...required, ...OPTIONAL.filter((figure) => now.sides[0]!.summary[figure])].map(
      (figure) => ({
        heading: { case: now.name, figure, isRequired: required.includes(figure) },
        before: before.map((each) => valuesOf(each, figure)),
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

/** Works on logarithms. A value of 0 or NaN makes the result inconclusive. */
function compareFigure(
  figure: MetricName,
  before: readonly (readonly number[])[],
  now: readonly number[],
  alarmRisk: number,
  { tolerancePercent, sensitivityPercent }: Thresholds,
): Omit<FigureChange, 'case' | 'figure' | 'isRequired'> {
  const [baseline, current] = [geometricMean(before.flat()), geometricMean(now)]
  const worse = METRICS[figure].better === 'higher' ? -1 : 1
  const percentAt = (margin: number): number => 100 * ((current / baseline) * Math.exp(margin) - 1)
  const bestPercent = percentAt(-worse * marginOf(before, now, alarmRisk))
  const worstMargin = Math.max(marginOf(before, now, RISK), welchMargin(before.flat(), now, RISK))
  const worstPercent = percentAt(worse * worstMargin)
  const isWorse =
    worse * bestPercent > (RESOURCES.includes(figure) ? sensitivityPercent : tolerancePercent)
  const isRuledOut = worse * worstPercent < sensitivityPercent
  return {
    baseline,
    current,
    changePercent: percentAt(0),
    bestPercent,
    worstPercent,
    verdict: isWorse ? 'regression' : isRuledOut ? 'pass' : 'inconclusive',
  }
}

/**
 * The margin of a two-sample t-test on the runs. Several baselines also show the noise between
 * measurements, so their prediction interval applies if it is wider.
 */
function marginOf(
  before: readonly (readonly number[])[],
  now: readonly number[],
  risk: number,
): number {
  const runs = before.flat()
  const freedom = runs.length + now.length - 2
  const pooled = (squaresOf(runs) + squaresOf(now)) / freedom
  const ofRuns = studentT(risk, freedom) * Math.sqrt(pooled * (1 / runs.length + 1 / now.length))
  const count = before.length
  if (count === 1) return ofRuns
  const variance = squaresOf(before.map(geometricMean)) / (count - 1)
  return Math.max(ofRuns, studentT(risk, count - 1) * Math.sqrt(variance * (1 + 1 / count)))
}

/** The margin of Welch's t-test, which does not assume that both samples have the same variance. */
function welchMargin(before: readonly number[], now: readonly number[], risk: number): number {
  const [first, second] = [varianceOfMean(before), varianceOfMean(now)]
  const variance = first + second
  if (variance === 0) return 0
  const freedom =
    variance ** 2 / (first ** 2 / (before.length - 1) + second ** 2 / (now.length - 1))
  // `studentT` needs a whole number, and rounding down widens the margin.
  return studentT(risk, Math.floor(freedom + ROUNDING_ERROR)) * Math.sqrt(variance)
}

function varianceOfMean(values: readonly number[]): number {
  return squaresOf(values) / (values.length - 1) / values.length
}

function geometricMean(values: readonly number[]): number {
  return Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length)
}

function squaresOf(values: readonly number[]): number {
  const mean = geometricMean(values)
  return values.reduce((sum, value) => sum + Math.log(value / mean) ** 2, 0)
}
