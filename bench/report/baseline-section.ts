import { formatNumber, metricTitle } from './metrics.ts'
import type { BaselineComparison, FigureChange, ReportSection } from './report.ts'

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
    notes: [...notes.map((note) => `Note: ${note}`), describeVerdict(comparison)],
  }
}

export function describeVerdict({
  verdict,
  figures,
  sensitivityPercent,
}: BaselineComparison): string {
  const list = (some: readonly FigureChange[]): string =>
    some.map((each) => `${nameOf(each)} ${formatPercent(each.changePercent)}`.trim()).join('; ')
  if (verdict === 'regression') {
    return `Regression beyond the noise: ${list(figures.filter((each) => each.verdict === verdict))}.`
  }
  const open = figures.filter((each) => each.verdict === 'inconclusive')
  if (verdict === 'inconclusive') {
    return (
      `Inconclusive: the noise could hide a regression of ${sensitivityPercent}% in ` +
      `${list(open.filter(({ isRequired }) => isRequired))}. ` +
      'Use an idle machine, or raise --runs or --duration for both measurements.'
    )
  }
  const passed = `${figures.length - open.length} of ${figures.length} figures`
  return (
    `Pass: a regression of ${sensitivityPercent}% is ruled out in ${passed}.` +
    (open.length === 0 ? '' : ' The others are optional, and too noisy to tell.')
  )
}

function nameOf(change: FigureChange): string {
  return `${change.case}: ${metricTitle(change.figure)}`
}

function formatPercent(percent: number): string {
  if (!Number.isFinite(percent)) return ''
  return `${percent.toLocaleString('en-US', { maximumFractionDigits: 1, signDisplay: 'exceptZero' })}%`
}
