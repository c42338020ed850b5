// The sentence and the chart with which a report opens.
import { baselineAnswer } from './baseline-section.ts'
import { formatNumber, METRICS, metricTitle, type MetricName } from './metrics.ts'
import type { Answer, CaseResult, Report, Spread } from './report.ts'
import { formatSpread } from './section-text.ts'
import { serviceAnswer } from './service-report.ts'
import { barChart, ratioChart, seriesOf } from './svg-charts.ts'

/** The figures that a sentence can be about. */
const SUBJECTS = {
  mbPerSecond: 'throughput',
  latencyP99Ms: 'p99 latency',
  endToEndP99Ms: 'p99 end-to-end latency',
  unavailableMs: 'longest gap between acknowledgements',
  firstAckMs: 'time to the first acknowledgement',
} as const satisfies Partial<Record<MetricName, string>>

type Subject = keyof typeof SUBJECTS
/** For the first side. Null if there is no winner. */
type Outcome = 'better' | 'worse' | null

/** With a baseline, the verdict is the answer, and the measurement follows it. */
export function answerOf(report: Report): Answer {
  const { service, baseline } = report
  const measured = service === undefined ? clusterAnswer(report) : serviceAnswer(report, service)
  if (baseline === undefined) return measured

  const verdict = baselineAnswer(baseline)
  return { ...verdict, notes: [...verdict.notes, measured.sentence, ...measured.notes] }
}

function clusterAnswer(report: Report): Answer {
  const { cases } = report
  const metric = subjectOf(report)
  const compared = cases.filter(({ ratios }) => ratios !== null)

  if (compared.length < 2) {
    const sentence =
      compared[0] === undefined
        ? describeFigure(cases, metric)
        : describeRatio(compared[0], metric, cases.length > 1)
    const labels = cases.map(({ name }) => name)
    const chart = barChart({ title: metricTitle(metric), labels, series: seriesOf(cases, metric) })
    return { sentence, notes: [], chart, chartedMetric: metric }
  }

  const rows = compared.flatMap(({ name, ratios }) =>
    ratios![metric] ? { label: name, ...ratios![metric] } : [],
  )
  const legend = `Above 1, ${compared[0]!.sides[0]!.name} is better`
  const chart = ratioChart(`${METRICS[metric].label} ratio`, legend, rows)
  return { sentence: describeRatios(compared, metric), notes: [], chart }
}

function subjectOf({ benchmark, cases }: Report): Subject {
  if (benchmark === 'latency') return 'endToEndP99Ms'
  if (benchmark === 'failover') return 'unavailableMs'
  if (benchmark === 'startup') return 'firstAckMs'

  // At a fixed rate, the throughput is the user's own setting.
  const isPaced = ({ settings, sides }: CaseResult): boolean =>
    typeof settings['rate'] === 'number' && 'latencyP99Ms' in sides[0]!.summary
  return cases.every(isPaced) ? 'latencyP99Ms' : 'mbPerSecond'
}

function describeFigure(cases: readonly CaseResult[], metric: Subject): string {
  const { name, runs } = cases[0]!.sides[0]!
  const subject = `${SUBJECTS[metric]} of ${name}`
  const amount = ({ median }: Spread): string => `${formatNumber(median)} ${METRICS[metric].unit}`
  const sorted = cases
    .flatMap(({ name: label, sides }) => {
      const spread = sides[0]!.summary[metric]
      return spread ? { label, ...spread } : []
    })
    .toSorted((a, b) => a.median - b.median)
  const lowest = sorted[0]
  const highest = sorted.at(-1)
  if (lowest === undefined || highest === undefined) return `The ${subject} is unavailable.`

  if (cases.length === 1) {
    const range = `from ${formatNumber(lowest.min)} to ${formatNumber(lowest.max)}`
    return runs.length === 1
      ? `The ${subject} was ${amount(lowest)} in one run.`
      : `The ${subject} was ${amount(lowest)}, the median of ${runs.length} runs ${range}.`
  }

  const range = `from ${amount(lowest)} (${lowest.label}) to ${amount(highest)} (${highest.label})`
  if (runs.length === 1) return `In one run of each case, the ${subject} ranged ${range}.`
  const doubt = lowest.max >= highest.min ? ', but the runs of these two cases overlap' : ''
  return `The ${subject} ranged ${range}${doubt}.`
}

function describeRatio(result: CaseResult, metric: Subject, isOneOfMany: boolean): string {
  const { name, sides, ratios } = result
  const [ours, theirs] = sides.map((side) => side.name)
  const pairs = sides[0]!.runs.length
  const runs = pairs === 1 ? 'a single pair of runs' : `${pairs} pairs of runs`
  const subject = `${isOneOfMany ? `With ${name}, the` : 'The'} ${SUBJECTS[metric]}`
  const ratio = formatSpread(ratios![metric])
  const outcome = outcomeOf(result, metric)

  return outcome === null
    ? `${subject} shows no winner between ${ours} and ${theirs} in ${runs}, with a ratio of ${ratio}.`
    : `${subject} of ${ours} was ${outcome} than that of ${theirs} in each of ${runs}, with a ratio of ${ratio}.`
}

function describeRatios(cases: readonly CaseResult[], metric: Subject): string {
  const { sides } = cases[0]!
  const [ours, theirs] = sides.map(({ name }) => name)
  const count = (outcome: Outcome): number =>
    cases.filter((each) => outcomeOf(each, metric) === outcome).length
  const medians = cases.flatMap(({ ratios }) => ratios![metric]?.median ?? [])
  const range = `ratios from ${formatNumber(Math.min(...medians))} to ${formatNumber(Math.max(...medians))}`

  if (count(null) === cases.length) {
    const reason = sides[0]!.runs.length === 1 ? 'a single pair of runs for each of ' : ''
    return `The ${SUBJECTS[metric]} shows no winner between ${ours} and ${theirs} in ${reason}${cases.length} cases, with ${range}.`
  }

  const worse = count('worse') === 0 ? '' : ` and worse in ${count('worse')}`
  const open = count(null) === 0 ? '' : ` (${count(null)} had no winner)`
  return `The ${SUBJECTS[metric]} of ${ours} was better than that of ${theirs} in ${count('better')} of ${cases.length} cases${worse}${open}, with median ${range}.`
}

/** A side wins only with several pairs, whose ratios, as printed, are all on its side of 1. */
function outcomeOf({ sides, ratios }: CaseResult, metric: Subject): Outcome {
  const ratio = ratios![metric]
  const isComplete = sides.every(({ runs }) => runs.every(({ figures }) => figures[metric]! > 0))
  if (!ratio || !isComplete || sides[0]!.runs.length === 1) return null

  if (ratio.min > 1 && formatNumber(ratio.min) !== '1') return 'better'
  return ratio.max < 1 && formatNumber(ratio.max) !== '1' ? 'worse' : null
}
