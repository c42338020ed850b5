import { formatNumber, METRICS, metricTitle } from './metrics.ts'
import type { Answer, BaselineComparison, FigureChange, ReportSection, Spread } from './report.ts'
import { listSome } from './section-text.ts'
import { ratioChart } from './svg-charts.ts'

export function baselineSection(comparison: BaselineComparison): ReportSection {
  const { files, figures, notes } = comparison
  return {
    title: 'Comparison with the baseline',
    description: `Baseline: ${files.join(', ')}. Figures are geometric means; the noise allows any change from best to worst.`,
    head: ['', 'baseline', 'now', 'change', 'best', 'worst', 'verdict'],
    rows: figures.map((each) => [
      nameOf(each),
      ...[each.baseline, each.current].map((value) =>
        Number.isFinite(value) ? formatNumber(value) : '',
      ),
      ...[each.changePercent, each.bestPercent, each.worstPercent].map(formatPercent),
      each.verdict === 'regression' ? 'REGRESSION' : each.verdict,
    ]),
    notes: notes.map((note) => `Note: ${note}`),
  }
}

export function baselineAnswer(comparison: BaselineComparison): Answer {
  const rows = comparison.figures
    .filter(({ isRequired, verdict }) => isRequired || verdict === 'regression')
    .filter(({ baseline, current }) => baseline > 0 && current > 0)
    .map((each) => ({ label: `${each.case}: ${METRICS[each.figure].label}`, ...ratioOf(each) }))
  const advice = 'Use an idle machine, or raise --runs or --duration for both measurements.'
  return {
    sentence: describeVerdict(comparison),
    notes: comparison.verdict === 'inconclusive' ? [advice] : [],
    chart: ratioChart('ratio to the baseline', 'Above 1, this run is better', rows),
  }
}

function describeVerdict({ verdict, figures, sensitivityPercent }: BaselineComparison): string {
  const list = (some: readonly FigureChange[]): string =>
    listSome(some.map((each) => `${nameOf(each)} ${formatPercent(each.changePercent)}`.trim()))
  if (verdict === 'regression') {
    return `Regression beyond the noise: ${list(figures.filter((each) => each.verdict === verdict))}.`
  }
  const open = figures.filter((each) => each.verdict === 'inconclusive')
  if (verdict === 'inconclusive') {
    return (
      `Inconclusive: the noise could hide a regression of ${sensitivityPercent}% in ` +
      `${list(open.filter(({ isRequired }) => isRequired))}.`
    )
  }
  const passed = `${figures.length - open.length} of ${figures.length} figures`
  return (
    `Pass: a regression of ${sensitivityPercent}% is ruled out in ${passed}` +
    (open.length === 0 ? '.' : '; the others are optional, and too noisy to tell.')
  )
}

/** The change and its confidence bounds, oriented so that above 1 is better. */
function ratioOf({ figure, changePercent, bestPercent, worstPercent }: FigureChange): Spread {
  const ratioAt = (percent: number): number =>
    (1 + percent / 100) ** (METRICS[figure].better === 'higher' ? 1 : -1)
  return { median: ratioAt(changePercent), min: ratioAt(worstPercent), max: ratioAt(bestPercent) }
}

function nameOf(change: FigureChange): string {
  return `${change.case}: ${metricTitle(change.figure)}`
}

function formatPercent(percent: number): string {
  if (!Number.isFinite(percent)) return ''
  return `${percent.toLocaleString('en-US', { maximumFractionDigits: 1, signDisplay: 'exceptZero' })}%`
}
