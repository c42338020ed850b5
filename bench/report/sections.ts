// The text of a report, which the terminal and the HTML page share.
import { formatValue, SWEEPS, type Sweep } from '../cluster/load-case.ts'
import { baselineSection } from './baseline-section.ts'
import {
  formatNumber,
  KEY_METRICS,
  METRIC_NAMES,
  METRICS,
  metricTitle,
  type MetricName,
} from './metrics.ts'
import {
  sweepGroups,
  type CaseResult,
  type Report,
  type ReportSection,
  type BenchSide,
} from './report.ts'
import { describeLink, describeSettings, formatSpread, missesRate } from './section-text.ts'
import { serviceSections } from './service-report.ts'

/** A generator that uses this much of its one core limits the throughput. */
const GENERATOR_BOUND_PERCENT = 85
const SHARE = 'share of the bare loop'
const MIN_COMPRESSION_RATIO = 1.05
/** Followers that received less than this share of the records have fallen behind. */
const REPLICATED_SHARE = 0.8
const SWEEP_LATENCIES = ['latencyP50Ms', 'latencyP99Ms', 'endToEndP99Ms'] as const

export function headingLines({ environment, settings, cases }: Report): readonly string[] {
  const { cpu, cores, memoryBytes, os, node, kafkette, java } = environment
  const properties = Object.entries(settings.brokerProperties).map((entry) => entry.join('='))
  const [ours] = cases[0]!.sides
  return [
    `${cpu}, ${cores} cores, ${formatNumber(memoryBytes / 2 ** 30)} GiB, ${os}`,
    `Kafkette ${kafkette}, Node ${node}${java === null ? '' : `, Java ${java}`}`,
    ...(properties.length === 0 ? [] : [`Broker properties: ${properties.join(', ')}`]),
    settings.runs === 1
      ? 'Figures come from one run.'
      : `Figures are the median (min-max) of ${settings.runs} runs.`,
    ...(cases[0]!.ratios === null ? [] : [`A ratio above 1 means that ${ours!.name} is better.`]),
  ]
}

/** `overview` has a row for each case, and `details` has a table for each. */
export function sections(report: Report): Record<'details' | 'overview', readonly ReportSection[]> {
  const { cases, baseline, service } = report
  const verdict = baseline === undefined ? [] : [baselineSection(baseline)]
  if (service !== undefined) {
    return { details: [], overview: [...verdict, ...serviceSections(report, service)] }
  }

  if (cases.length === 1) return { details: [], overview: [...verdict, caseSection(cases[0]!)] }

  const single = cases.filter(({ sweeps = [] }) => sweeps.length === 0)
  const summary = single.length === 0 ? [] : [summarySection(single)]
  const sweeps = [...sweepGroups(cases)].map(([group, own]) => sweepSection(group, own))
  // The summary has the throughput in full.
  const details = cases.map((each) =>
    caseSection(each, single.includes(each) ? 'mbPerSecond' : undefined),
  )
  return { details, overview: [...verdict, ...summary, ...sweeps] }
}

function caseSection(result: CaseResult, omitted?: MetricName): ReportSection {
  const { name, settings, ratios, bareLoop } = result
  const sides = bareLoop === undefined ? result.sides : [...result.sides, bareLoop]
  const metrics = METRIC_NAMES.filter((metric) => metric !== omitted && metric in sides[0]!.summary)
  const rows = metrics.map((metric) => [
    metricTitle(metric),
    ...sides.map(({ summary }) => formatSpread(summary[metric])),
    ...(ratios === null ? [] : [formatSpread(ratios[metric])]),
  ])
  if (bareLoop !== undefined) {
    const shares = sides.map((_, index) => formatSpread(bareLoop.shares[index]))
    rows.splice(1, 0, [SHARE, ...shares, ...(ratios === null ? [] : [''])])
  }
  return {
    title: name,
    description: describeSettings(settings),
    head: ['', ...sides.map((side) => side.name), ...(ratios === null ? [] : ['ratio'])],
    rows,
    notes: [
      ...(result.links ?? []).map(describeLink),
      ...describeCompression(result),
      ...sides.flatMap((side) =>
        [...describeChecks(side), ...warnings(result, side)].map((note) => `${side.name}: ${note}`),
      ),
    ],
  }
}

/** The first metric in full. The others are ratios if there are two sides. */
function summarySection(cases: readonly CaseResult[]): ReportSection {
  const { sides, ratios } = cases[0]!
  const metrics = KEY_METRICS.filter((name) => cases.some((each) => each.sides[0]!.summary[name]))
  const first = metrics[0]!
  const absolute = sides.map(({ name }) => `${name}\n${metricTitle(first)}`)
  const sharing = cases.some(({ bareLoop }) => bareLoop !== undefined) ? sides : []
  return {
    title: 'Summary',
    description: '',
    head: [
      '',
      ...(ratios === null
        ? metrics.map(metricTitle)
        : [...absolute, ...metrics.map((name) => `${METRICS[name].label}\nratio`)]),
      ...sharing.map(({ name }) => `${name}\n${SHARE}`),
    ],
    rows: cases.map((each) => [
      each.name,
      ...(ratios === null
        ? metrics.map((name) => formatSpread(each.sides[0]!.summary[name]))
        : [
            ...sides.map((_, index) => formatSpread(each.sides[index]?.summary[first])),
            ...metrics.map((name) => formatSpread(each.ratios?.[name])),
          ]),
      ...sharing.map((_, index) => formatSpread(each.bareLoop?.shares[index])),
    ]),
    notes: [],
  }
}

/** A row for each case and side of a sweep. */
function sweepSection(group: string, cases: readonly CaseResult[]): ReportSection {
  const { sweeps = [], sides } = cases[0]!
  const isPaced = cases.some(({ settings }) => typeof settings['rate'] === 'number')
  const rate: MetricName = isPaced ? 'recordsPerSecond' : 'mbPerSecond'
  const metrics = [rate, ...SWEEP_LATENCIES].filter((name) =>
    cases.some((each) => each.sides[0]!.summary[name]),
  )
  const rows = sides.flatMap(({ name }, index) =>
    cases.map(({ settings, sides: { [index]: side } }) => [
      ...(sides.length > 1 ? [name] : []),
      ...sweeps.map((sweep) => {
        const isMissed = sweep === sweeps.at(-1) && missesRate(settings, side!)
        return `${isMissed ? '* ' : ''}${formatValue(sweep, settings[sweep])}`
      }),
      ...metrics.map((metric) => formatSpread(side!.summary[metric])),
    ]),
  )
  const hasMiss = cases.some((each) => each.sides.some((side) => missesRate(each.settings, side)))
  return {
    title: `Latency against throughput${group === '' ? '' : `: ${group}`}`,
    description: '',
    head: [
      ...(sides.length > 1 ? [''] : []),
      ...sweeps.map((sweep) => SWEEPS[sweep as Sweep]),
      ...metrics.map((name) => `${METRICS[name].label}\n(${METRICS[name].unit})`),
    ],
    rows,
    notes: hasMiss ? ['* The requested rate was not reached.'] : [],
  }
}

function describeCompression({ settings, sides }: CaseResult): readonly string[] {
  if ((sides[0]!.summary.compressionRatio?.median ?? Infinity) >= MIN_COMPRESSION_RATIO) return []
  const advice = settings['payload'] === 'json' ? 'a larger --batch-size' : '--payload json'
  return [`${settings['compression']} does not shrink these batches; try ${advice}`]
}

function describeChecks({ warmUp, runs }: BenchSide): readonly string[] {
  const notes: string[] = []
  if (warmUp !== null) {
    const outcome = warmUp.isPlateau ? 'reached a plateau' : 'did not reach a plateau'
    notes.push(`${outcome} in ${formatNumber(warmUp.loadedMs / 1000)} s of warm-up`)
  }
  const total = (key: 'records' | 'acknowledgedRecords' | 'readBackRecords'): number =>
    runs.reduce((sum, { verification }) => sum + (verification?.[key] ?? 0), 0)
  if (total('records') === 1) notes.push('the record was read back from the log')
  else if (total('records') > 0) {
    const kind = total('acknowledgedRecords') > 0 ? 'acknowledged' : 'sent'
    const [all, read] = [total('records'), total('readBackRecords')].map(formatNumber)
    notes.push(`all ${all} ${kind} records are in the log; ${read} were read back`)
  }
  return notes.length === 0 ? [] : [notes.join('; ')]
}

function warnings({ settings }: CaseResult, side: CaseResult['sides'][number]): readonly string[] {
  const { generatorCpuPercent, proxyCpuPercent, clientMbitPerSecond, brokerMbitPerSecond } =
    side.summary
  const followers =
    settings['workload'] === 'produce' ? Number(settings['replicationFactor']) - 1 : 0
  // In the latency benchmark, each record crosses the client link twice.
  const produced = (clientMbitPerSecond?.median ?? 0) / (side.summary.endToEndP50Ms ? 2 : 1)
  const opened = side.runs[0]?.details?.['connections'] ?? 0
  const requested = Number(settings['connections']) * Number(settings['fanOut'])
  return [
    (generatorCpuPercent?.median ?? 0) >= GENERATOR_BOUND_PERCENT &&
      'the load generator used most of a core, so it may be the bottleneck',
    (proxyCpuPercent?.median ?? 0) >= GENERATOR_BOUND_PERCENT &&
      'the network proxy used most of a core, so it may be the bottleneck',
    settings['acks'] !== 'all' &&
      (brokerMbitPerSecond?.median ?? Infinity) < REPLICATED_SHARE * followers * produced &&
      'the followers fell behind, so they would leave the ISR at this throughput',
    missesRate(settings, side) && 'the requested rate was not reached',
    opened > requested && `${opened} connections were used, because each leader needs one`,
  ].filter((warning) => warning !== false)
}
