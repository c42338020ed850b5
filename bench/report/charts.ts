import { describeValue, formatValue, SWEEPS, type Sweep } from '../cluster/load-case.ts'
import { KEY_METRICS, METRICS, metricTitle, type MetricName } from './metrics.ts'
import { sweepGroups, type CaseResult, type Report } from './report.ts'
import { scatterChart } from './scatter-chart.ts'
import { barChart, curveChart, SERIES_COLOURS, seriesOf } from './svg-charts.ts'

const PERCENTILES = { p50: 'P50', p90: 'P90', p99: 'P99', 'p99.9': 'P999', max: 'Max' } as const
const DISTRIBUTIONS = { latency: 'latency', endToEnd: 'end-to-end latency' } as const

export interface Chart {
  readonly title: string
  readonly svg: string
}

/**
 * Curves for the settings with a list of values, and bars for all other cases. `shown` is a metric
 * that already has a chart.
 */
export function reportCharts({ cases, benchmark }: Report, shown?: MetricName): readonly Chart[] {
  const single = cases.filter(({ sweeps = [] }) => sweeps.length === 0)
  const swept = cases.filter((each) => !single.includes(each))
  const hasDistributions = benchmark === 'latency' || cases.length === 1
  const latency = benchmark === 'latency' ? 'endToEndP99Ms' : 'latencyP99Ms'
  return [
    ...[...sweepGroups(cases)].flatMap(([name, group]) => tradeOffs(name, group, latency)),
    ...(hasDistributions ? single.flatMap(distributions) : []),
    ...(single.length > 1 ? bars(single, shown) : []),
    ...curves(swept, shown),
  ]
}

/** Latency against throughput, with a point per value of the last listed setting. */
function tradeOffs(
  group: string,
  cases: readonly CaseResult[],
  metric: MetricName,
): readonly Chart[] {
  const { sweeps = [], sides } = cases[0]!
  const axis = sweeps.at(-1) as Sweep
  const lines = Map.groupBy(cases, (each) =>
    sweeps
      .slice(0, -1)
      .map((sweep) => describeValue(sweep, each.settings[sweep]))
      .join(', '),
  )
  const all = [...lines]
    .flatMap(([line, own]) =>
      sides.map((side, index) => ({
        name: [sides.length > 1 || line === '' ? side.name : '', line].filter(Boolean).join(', '),
        points: own.flatMap((each) => {
          const { mbPerSecond: x, [metric]: y } = each.sides[index]!.summary
          return x && y ? [{ label: formatValue(axis, each.settings[axis]), x, y }] : []
        }),
      })),
    )
    .filter(({ points }) => points.length > 0)
  const pages = Math.ceil(all.length / SERIES_COLOURS)
  return Array.from({ length: pages }, (_, page) => {
    const title =
      `${METRICS[metric].label} against throughput, by ${SWEEPS[axis]}` +
      (group === '' ? '' : `: ${group}`) +
      (pages > 1 ? ` (${page + 1} of ${pages})` : '')
    const svg = scatterChart({
      title,
      xTitle: metricTitle('mbPerSecond'),
      yTitle: metricTitle(metric),
      isOrdered: isOrdered(cases[0]!, axis),
      series: all.slice(page * SERIES_COLOURS, (page + 1) * SERIES_COLOURS),
    })
    return { title, svg }
  })
}

function bars(cases: readonly CaseResult[], shown?: MetricName): readonly Chart[] {
  const labels = cases.map(({ name }) => name)
  return keyMetrics(cases, shown).map((metric) => {
    const title = metricTitle(metric)
    return { title, svg: barChart({ title, labels, series: seriesOf(cases, metric) }) }
  })
}

/** The last listed setting is the x axis. Each combination of the others gets its own charts. */
function curves(cases: readonly CaseResult[], shown?: MetricName): readonly Chart[] {
  const sweepsOf = ({ sweeps }: CaseResult): readonly Sweep[] => sweeps as readonly Sweep[]
  const groups = Map.groupBy(cases, (each) => {
    const fixed = sweepsOf(each)
      .slice(0, -1)
      .map((sweep) => describeValue(sweep, each.settings[sweep]))
    return [each.group ?? '', ...fixed].filter((part) => part !== '').join(', ')
  })
  return [...groups].flatMap(([name, group]) => {
    const sweep = sweepsOf(group[0]!).at(-1)!
    const label = SWEEPS[sweep]
    const labels = group.map(({ settings }) => formatValue(sweep, settings[sweep]))
    return keyMetrics(group, shown).map((metric) => {
      const title = `${metricTitle(metric)} by ${label}${name === '' ? '' : `: ${name}`}`
      const data = { title, labels, series: seriesOf(group, metric) }
      return { title, svg: isOrdered(group[0]!, sweep) ? curveChart(data, label) : barChart(data) }
    })
  })
}

function distributions({ name, sides }: CaseResult): readonly Chart[] {
  return (['latency', 'endToEnd'] as const)
    .filter((prefix) => sides[0]!.summary[`${prefix}P50Ms`])
    .map((prefix) => {
      const title = `${DISTRIBUTIONS[prefix]} (ms): ${name}`
      const series = sides.map(({ name, summary }) => ({
        name,
        values: Object.values(PERCENTILES).map((suffix) => summary[`${prefix}${suffix}Ms`]),
      }))
      const data = { title, labels: Object.keys(PERCENTILES), series }
      return { title, svg: curveChart(data, 'percentile') }
    })
}

/** A line between two codecs would suggest that there are values in between. */
function isOrdered({ settings }: CaseResult, sweep: Sweep): boolean {
  return typeof settings[sweep] !== 'string'
}

function keyMetrics(cases: readonly CaseResult[], shown?: MetricName): readonly MetricName[] {
  return KEY_METRICS.filter(
    (metric) => metric !== shown && cases.some(({ sides }) => sides[0]!.summary[metric]),
  )
}
