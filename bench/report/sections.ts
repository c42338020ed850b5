// The text of a report, which the terminal and the HTML page share.
import { formatBytes } from '../cluster/load-case.ts'
import { formatNumber, KEY_METRICS, METRIC_NAMES, METRICS, metricTitle } from './metrics.ts'
import type { CaseResult, Report, Side, Spread } from './report.ts'

/** A generator that uses this much of its one core limits the throughput. */
const GENERATOR_BOUND_PERCENT = 85
const RATE_SHORTFALL = 0.95
const SHARE = 'share of the bare loop'
const BYTE_SETTINGS = new Set(['recordSize', 'batchSize', 'maxBytes'])

export interface Section {
  readonly title: string
  readonly description: string
  readonly head: readonly string[]
  readonly rows: readonly (readonly string[])[]
  readonly notes: readonly string[]
}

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

/** One section per case, and a summary if there are several. */
export function sections({ cases }: Report): readonly Section[] {
  return [...cases.map(caseSection), ...(cases.length > 1 ? [summarySection(cases)] : [])]
}

function caseSection(result: CaseResult): Section {
  const { name, settings, ratios, bareLoop } = result
  const sides = bareLoop === undefined ? result.sides : [...result.sides, bareLoop]
  const metrics = METRIC_NAMES.filter((metric) => metric in sides[0]!.summary)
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
    description: Object.entries(settings).flatMap(describeSetting).join(', '),
    head: ['', ...sides.map((side) => side.name), ...(ratios === null ? [] : ['ratio'])],
    rows,
    notes: sides.flatMap((side) =>
      [...describeChecks(side), ...warnings(result, side)].map((note) => `${side.name}: ${note}`),
    ),
  }
}

/** The first metric in full. The others are ratios if there are two sides. */
function summarySection(cases: readonly CaseResult[]): Section {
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

function describeSetting([name, value]: [string, CaseResult['settings'][string]]): string[] {
  if (value === null) return []
  const words = name.replace(/Ms$/, '').replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
  if (BYTE_SETTINGS.has(name)) return [`${words} ${formatBytes(Number(value))}`]
  return [`${words} ${name.endsWith('Ms') ? `${Number(value) / 1000} s` : value}`]
}

function describeChecks({ warmUp, runs }: Side): readonly string[] {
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
  const { generatorCpuPercent, recordsPerSecond } = side.summary
  const opened = side.runs[0]?.details?.['connections'] ?? 0
  const requested = Number(settings['connections']) * Number(settings['fanOut'])
  return [
    (generatorCpuPercent?.median ?? 0) >= GENERATOR_BOUND_PERCENT &&
      'the load generator used most of a core, so it may be the bottleneck',
    (recordsPerSecond?.median ?? Infinity) < RATE_SHORTFALL * Number(settings['rate']) &&
      'the requested rate was not reached',
    opened > requested && `${opened} connections were used, because each leader needs one`,
  ].filter((warning) => warning !== false)
}

function formatSpread(spread: Spread | null | undefined): string {
  if (spread === undefined) return ''
  if (spread === null) return 'unavailable'
  const [median, min, max] = [spread.median, spread.min, spread.max].map(formatNumber)
  return min === max ? median! : `${median} (${min}-${max})`
}
