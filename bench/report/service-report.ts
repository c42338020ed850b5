// The parts of a report that only the benchmark of a service has.
import { formatNumber, METRICS, metricTitle, type MetricName } from './metrics.ts'
import {
  spreadOf,
  type Answer,
  type CaseResult,
  type Report,
  type ReportSection,
  type ServiceDiagnosis,
  type ServiceResult,
} from './report.ts'
import { describeLink, describeSettings, formatSpread } from './section-text.ts'
import { barChart, seriesOf } from './svg-charts.ts'

const BACKLOG_METRICS = [
  'recordsPerSecond',
  'serviceCpuPercent',
  'serviceRssMib',
  'generatorCpuPercent',
] as const
const PACED_METRICS = [
  'recordsPerSecond',
  'endToEndP50Ms',
  'endToEndP99Ms',
  'endToEndMaxMs',
  'serviceCpuPercent',
] as const
const RATE_TITLE = metricTitle('recordsPerSecond')

export function serviceAnswer(report: Report, service: ServiceResult): Answer {
  const { recordsPerSecond, lowerBound, limit } = service
  const rate = `${lowerBound === null ? '' : 'at least '}${formatNumber(recordsPerSecond)}`
  const summary =
    limit?.summary ?? 'not examined, because an existing cluster does not show its requests'
  return {
    sentence: `The service handled ${rate} records/s, and the limit was ${summary}.`,
    notes: limit === null ? [] : [limit.remedy],
    chart: serviceChart(report, service),
  }
}

export function serviceSections(
  { cases }: Report,
  service: ServiceResult,
): readonly ReportSection[] {
  const backlogs = cases.filter(isBacklog)
  const paced = cases.filter((each) => !isBacklog(each))
  const { settings, links = [] } = backlogs.at(-1)!
  const { limit, sinkIntervalMs, recordsPerSecond } = service
  const isUnreached = ({ settings: { rate } }: CaseResult): boolean =>
    service.lowerBound === null && Number(rate) > recordsPerSecond

  const backlog = {
    ...tableOf('Draining a backlog', backlogs, BACKLOG_METRICS),
    description: `${service.name}\n${describeSettings({ ...settings, instances: null })}`,
    notes: [
      'Every input had its outputs.',
      ...links.map(describeLink),
      ...backlogs.flatMap(({ name, boundReason }) =>
        boundReason === undefined
          ? []
          : `${name}: the rate is a lower bound, because of ${boundReason}`,
      ),
    ],
  }
  const latency = {
    ...tableOf('End-to-end latency at a fixed rate', paced, PACED_METRICS),
    description: '',
    notes: [
      ...paced
        .filter(isUnreached)
        .map(({ name }) => `${name} exceeds the capacity, so its latency keeps growing`),
      ...paced.flatMap(({ name, boundReason }) =>
        boundReason === undefined
          ? []
          : `${name}: the latency is an upper bound, because of ${boundReason}`,
      ),
      ...(sinkIntervalMs === null
        ? []
        : [
            `The sink was read at intervals of up to ${formatNumber(sinkIntervalMs)} ms, which adds to these figures.`,
          ]),
    ],
  }
  return [backlog, latency, ...(limit === null ? [] : [evidenceSection(service, limit)])]
}

/** The chart that shows the limit: the experiments, or else the rate by instances. */
function serviceChart({ cases }: Report, service: ServiceResult): string {
  const backlogs = cases.filter(isBacklog)
  const series = seriesOf(backlogs, 'recordsPerSecond')
  const changes = service.limit === null ? [] : listChanges(service.limit)
  const showsScaling = changes.length === 0 || service.limit?.cause === 'idle-instances'

  if (backlogs.length > 1 && showsScaling) {
    return barChart({ title: RATE_TITLE, labels: backlogs.map(({ name }) => name), series })
  }

  return barChart({
    title: RATE_TITLE,
    labels: ['unchanged', ...changes.map(({ label }) => label)],
    series: series.map(({ name, values }) => ({
      name,
      values: [values.at(-1), ...changes.map(({ rate }) => spreadOf([rate]))],
    })),
  })
}

function isBacklog({ settings }: CaseResult): boolean {
  return !('rate' in settings || 'loadPercent' in settings)
}

function tableOf(
  title: string,
  cases: readonly CaseResult[],
  metrics: readonly MetricName[],
): Pick<ReportSection, 'title' | 'head' | 'rows'> {
  return {
    title,
    head: ['', ...metrics.map((name) => `${METRICS[name].label}\n(${METRICS[name].unit})`)],
    rows: cases.map(({ name, sides }) => [
      name,
      ...metrics.map((metric) => formatSpread(sides[0]!.summary[metric])),
    ]),
  }
}

function listChanges(
  limit: ServiceDiagnosis,
): readonly { readonly label: string; readonly rate: number }[] {
  const { experiments, spreadRecordsPerSecond: spread } = limit
  return [
    ...experiments.map(({ name, addedMs, recordsPerSecond }) => ({
      label: `${name} delayed by ${addedMs} ms`,
      rate: recordsPerSecond,
    })),
    ...(spread === null ? [] : [{ label: 'input spread evenly', rate: spread }]),
  ]
}

function evidenceSection(
  { recordsPerSecond }: ServiceResult,
  limit: ServiceDiagnosis,
): ReportSection {
  const percent = (share: number): string => `${Math.round(100 * share)}%`
  const changes = listChanges(limit).map(({ label, rate }, index) => {
    const experiment = limit.experiments[index]
    const details =
      experiment === undefined
        ? ['', '', '']
        : [
            formatNumber(experiment.perRecord),
            formatNumber(experiment.meanMs),
            percent(experiment.share),
          ]
    return [label, formatNumber(rate), ...details]
  })
  const shareRow = (label: string, share: number): string[] => [label, '', '', '', percent(share)]
  const isOwn = limit.cause === 'benchmark'

  return {
    title: 'Experiments',
    description:
      'If the service waits for a kind of request, a delay of those requests lowers its rate.',
    head: [
      '',
      'records\n(per second)',
      'count\nper record',
      'usual time\n(ms)',
      'share of\nthe time',
    ],
    rows: [
      ['unchanged', formatNumber(recordsPerSecond), '', '', ''],
      ...changes,
      shareRow("the service's CPU", limit.cpuShare),
      ...(isOwn ? [] : [shareRow('anything else', limit.unseenShare)]),
    ],
    notes: [],
  }
}
