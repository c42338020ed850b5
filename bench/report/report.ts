// The result of a benchmark. This is the format of `--json`; the tables and charts derive from it.
import type { Limit, Wait } from '../../failures/causes/index.ts'
import type { MachineLoad } from '../support/machine-load.ts'
import { METRIC_NAMES, METRICS, type MetricFigures, type MetricName } from './metrics.ts'

export interface Report {
  readonly format: 1
  readonly benchmark: 'throughput' | 'latency' | 'failover' | 'startup' | 'service'
  readonly startedAt: string
  readonly environment: {
    readonly cpu: string
    readonly cores: number
    readonly memoryBytes: number
    readonly os: string
    readonly node: string
    readonly kafkette: string
    readonly java: string | null
  }
  readonly settings: {
    readonly runs: number
    readonly bootstrapServer: string | null
    readonly brokerProperties: Readonly<Record<string, string>>
    readonly warmUpMs?: number
    readonly maxWarmUpMs?: number
  }
  readonly cases: readonly CaseResult[]
  readonly baseline?: BaselineComparison
  readonly service?: ServiceResult
}

/** The result for a service with its last number of instances. */
export interface ServiceResult {
  readonly name: string
  readonly recordsPerSecond: number
  /** Why the service may be faster than the measured rate. */
  readonly lowerBound: string | null
  /** The longest time between two reads of a sink. */
  readonly sinkIntervalMs: number | null
  /** Null on an existing cluster. */
  readonly limit: ServiceDiagnosis | null
  /** Why the rate or the limit may be wrong. A report from an earlier release has none. */
  readonly warnings?: readonly string[]
}

/** A share is a part of the service's time, from 0 to 1. */
export interface ServiceDiagnosis extends Limit {
  readonly experiments: readonly Experiment[]
  /** The rate with the input spread evenly, if it was uneven. */
  readonly spreadRecordsPerSecond: number | null
  readonly cpuShare: number
  readonly unseenShare: number
}

/** A drain in which one kind of request took `addedMs` longer than its usual `meanMs`. */
export interface Experiment extends Wait {
  readonly meanMs: number
  readonly addedMs: number
  readonly recordsPerSecond: number
}

export interface BaselineComparison {
  readonly files: readonly string[]
  /** A change of up to this much is never a regression. */
  readonly tolerancePercent: number
  /** A pass rules out a regression of this much. */
  readonly sensitivityPercent: number
  readonly verdict: 'pass' | 'regression' | 'inconclusive'
  readonly figures: readonly FigureChange[]
  readonly notes: readonly string[]
}

export interface FigureChange {
  readonly case: string
  readonly figure: MetricName
  /** Whether an inconclusive result makes the whole comparison inconclusive. */
  readonly isRequired: boolean
  /** The geometric mean of the runs, as is `current`. */
  readonly baseline: number
  readonly current: number
  readonly changePercent: number
  /** With `worstPercent`, the confidence bounds of the change. */
  readonly bestPercent: number
  readonly worstPercent: number
  readonly verdict: BaselineComparison['verdict']
}

export interface CaseResult {
  readonly name: string
  /** The cases of one group differ only in the settings that `sweeps` names. */
  readonly group?: string
  readonly sweeps?: readonly string[]
  readonly settings: Readonly<Record<string, string | number | boolean | null>>
  /** The links that the case limits. */
  readonly links?: readonly LinkCheck[]
  /** For a service: why a backlog's rate is a lower bound, or a fixed rate's latency an upper bound. */
  readonly boundReason?: string
  readonly sides: readonly (BenchSide & { readonly summary: MetricSummary })[]
  /** Per pair of runs, oriented so that above 1 favours the first side. Null with one side. */
  readonly ratios: MetricSummary | null
  /** `shares` has each side's throughput as a fraction of the loop's, per round of runs. */
  readonly bareLoop?: BenchSide & {
    readonly summary: MetricSummary
    readonly shares: readonly (Spread | null)[]
  }
}

/** A link's configured limits, and those that a probe measured before the runs. */
export interface LinkCheck {
  readonly link: 'client' | 'broker'
  readonly rttMs: number
  readonly bitsPerSecond: number | null
  readonly measuredRttMs: number
  readonly measuredBitsPerSecond: number | null
}

export interface BenchSide {
  readonly name: string
  /** Null if there was none, or if an earlier case's warm-up applies. */
  readonly warmUp: WarmUp | null
  readonly runs: readonly BenchRun[]
}

export interface WarmUp {
  readonly loadedMs: number
  readonly isPlateau: boolean
  /** By round. */
  readonly mbPerSecond: readonly number[]
}

export interface BenchRun {
  readonly figures: MetricFigures
  readonly details?: Readonly<Record<string, number>>
  readonly verification?: Verification
  /** Only on Linux. A report from an earlier release has none. */
  readonly machineLoad?: MachineLoad
}

export interface Verification {
  /** The records that were written and are accounted for by the log's offsets. */
  readonly records: number
  readonly acknowledgedRecords: number
  /** The records that were also fetched and compared. */
  readonly readBackRecords: number
}

export interface Spread {
  readonly median: number
  readonly min: number
  readonly max: number
}

/** Null stands for a metric that is unavailable. */
export type MetricSummary = Readonly<Partial<Record<MetricName, Spread | null>>>

/** The opening of a report. The terminal has no chart. */
export interface Answer {
  readonly sentence: string
  /** What to do next. They follow the warnings. */
  readonly notes: readonly string[]
  readonly chart: string
  /** The metric whose values the chart shows, so that no other chart repeats them. */
  readonly chartedMetric?: MetricName
}

/** A table with its text, as the terminal and the page show it. */
export interface ReportSection {
  readonly title: string
  readonly description: string
  readonly head: readonly string[]
  readonly rows: readonly (readonly string[])[]
  readonly notes: readonly string[]
}

export function caseResult(
  heading: Omit<CaseResult, 'sides' | 'ratios'>,
  sides: readonly BenchSide[],
  bareLoop?: BenchSide,
): CaseResult {
  const [first, second] = sides
  const pairs = second?.runs.map((run, index) => ratiosOf(first!.runs[index]!.figures, run.figures))
  return {
    ...heading,
    sides: sides.map(withSummary),
    ratios: pairs === undefined ? null : summarize(pairs),
    ...(bareLoop !== undefined && {
      bareLoop: { ...withSummary(bareLoop), shares: sides.map((side) => shareOf(side, bareLoop)) },
    }),
  }
}

/** The cases that come from a list of values, by suite entry. */
export function sweepGroups(
  cases: readonly CaseResult[],
): ReadonlyMap<string, readonly CaseResult[]> {
  const swept = cases.filter(({ sweeps = [] }) => sweeps.length > 0)
  return Map.groupBy(swept, ({ group = '' }) => group)
}

function withSummary(side: BenchSide): CaseResult['sides'][number] {
  return { ...side, summary: summarize(side.runs.map(({ figures }) => figures)) }
}

function shareOf({ runs }: BenchSide, limit: BenchSide): Spread | null {
  return spreadOf(
    runs.map(
      ({ figures }, index) => figures.mbPerSecond! / limit.runs[index]!.figures.mbPerSecond!,
    ),
  )
}

function ratiosOf(ours: MetricFigures, theirs: MetricFigures): MetricFigures {
  const entries = METRIC_NAMES.flatMap((name) => {
    const [a, b, { better }] = [ours[name], theirs[name], METRICS[name]]
    if (a === undefined || b === undefined || better === null) return []
    return [[name, better === 'higher' ? a / b : b / a] as const]
  })
  return Object.fromEntries(entries)
}

function summarize(runs: readonly MetricFigures[]): MetricSummary {
  const names = METRIC_NAMES.filter((name) => runs.some((run) => run[name] !== undefined))
  return Object.fromEntries(names.map((name) => [name, spreadOf(runs.map((run) => run[name]!))]))
}

export function spreadOf(values: readonly number[]): Spread | null {
  const sorted = values.filter((value) => Number.isFinite(value)).sort((a, b) => a - b)
  if (sorted.length === 0) return null
  const middle = (sorted.length - 1) / 2
  const median = (sorted[Math.floor(middle)]! + sorted[Math.ceil(middle)]!) / 2
  return { median, min: sorted[0]!, max: sorted.at(-1)! }
}
