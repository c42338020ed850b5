import { ConfigError } from '../../src/base/errors.ts'
import { formatValue } from '../cluster/load-case.ts'
import { PRODUCTION_CASES } from '../cluster/standard-suite.ts'
import type { CaseResult, BaselineComparison, Report } from '../report/report.ts'
import { readBaseline } from './baseline-file.ts'
import { compareReports, DEFAULT_THRESHOLDS, type Thresholds } from './compare.ts'

/** Two runs, or two reports, give no usable estimate of the noise. */
const MIN_RUNS = 3
const MAX_LISTED = 5
/** What each release added to the load benchmarks: settings with their earlier values, and cases. */
const ADDITIONS: readonly { settings: CaseResult['settings']; cases: readonly string[] }[] = [
  { settings: { payload: 'letters' }, cases: ['fetch with 1 connection'] },
  {
    settings: { keys: false, idempotent: false, tls: false, partitionsPerRequest: 1, consumers: 0 },
    cases: Object.keys(PRODUCTION_CASES),
  },
]

export interface BaselineOptions extends Partial<Thresholds> {
  readonly files: readonly string[]
  /** Accepts a baseline from another machine or external cluster. */
  readonly ignoresMachine?: boolean
  /** Whether the user selected some of the cases. */
  readonly isSubset?: boolean
}

/** A report before its runs. */
export type ReportPlan = Omit<Report, 'cases'> & {
  readonly cases: readonly Pick<CaseResult, 'name' | 'settings'>[]
}

/** One or more earlier reports, with which a new one is compared. */
export class BenchBaseline {
  readonly #options: BaselineOptions
  readonly #reports: readonly Report[]
  readonly #thresholds: Thresholds

  /** Throws `ConfigError` if a file is damaged or has too few runs. */
  constructor(options: BaselineOptions) {
    const {
      tolerancePercent = DEFAULT_THRESHOLDS.tolerancePercent,
      sensitivityPercent = DEFAULT_THRESHOLDS.sensitivityPercent,
    } = options
    if (tolerancePercent >= sensitivityPercent) {
      throw new ConfigError(
        `--tolerance (${tolerancePercent}%) must be below --sensitivity (${sensitivityPercent}%)`,
      )
    }
    this.#options = options
    this.#thresholds = { tolerancePercent, sensitivityPercent }
    this.#reports = readReports(options.files)
  }

  get runs(): number {
    return this.#reports[0]!.settings.runs
  }

  /** Throws `ConfigError` unless the plan repeats the baseline's measurement. */
  check(plan: ReportPlan): void {
    if (plan.settings.runs < MIN_RUNS) {
      throw new ConfigError(`--baseline requires at least ${MIN_RUNS} runs to estimate the noise`)
    }
    for (const [index, before] of this.#reports.entries()) {
      const problems = this.#mismatches(before, plan)
      if (problems.length === 0) continue
      const more = problems.length - MAX_LISTED
      const lines = [...problems.slice(0, MAX_LISTED), ...(more > 0 ? [`and ${more} more`] : [])]
      throw new ConfigError(
        `the baseline "${this.#options.files[index]}" does not match this run; repeat its options, or record a new baseline:\n  ${lines.join('\n  ')}`,
      )
    }
  }

  compare(report: Report): BaselineComparison {
    const { node, os } = report.environment
    const notes = this.#reports.flatMap((before) => [
      ...differences(machineOf(before), machineOf(report)),
      ...differences({ node: before.environment.node, os: before.environment.os }, { node, os }),
      ...namesOnlyIn(before, report).map((name) => `the case "${name}" was not run`),
      ...namesOnlyIn(report, before).map(
        (name) => `the case "${name}" is not in the baseline, so it was not compared`,
      ),
    ])
    return {
      files: this.#options.files,
      ...this.#thresholds,
      ...compareReports(this.#reports, report, this.#thresholds),
      notes: [...new Set(notes)],
    }
  }

  #mismatches(before: Report, plan: ReportPlan): readonly string[] {
    const kinds = differences(kindOf(before), kindOf(plan))
    if (kinds.length > 0) return kinds
    const { ignoresMachine = false, isSubset = false } = this.#options
    const warmUpOf = ({ settings: { warmUpMs, maxWarmUpMs } }: ReportPlan) => ({
      warmUpMs,
      maxWarmUpMs,
    })
    const lacked = lackedAdditions(before)
    const added = Object.fromEntries(lacked.flatMap(({ settings }) => Object.entries(settings)))
    const addedCases = plan.cases.length > 1 ? lacked.flatMap(({ cases }) => cases) : []
    return [
      ...differences(machineOf(before), machineOf(ignoresMachine ? before : plan)).map(
        (text) => `${text} (--ignore-machine accepts this)`,
      ),
      ...differences(warmUpOf(before), warmUpOf(plan)),
      ...differences(before.settings.brokerProperties, plan.settings.brokerProperties),
      ...(isSubset ? [] : namesOnlyIn(before, plan)).map(
        (name) => `the baseline's case "${name}" would not run`,
      ),
      ...plan.cases.flatMap(({ name, settings }) => {
        const own = before.cases.find((each) => each.name === name)
        if (own === undefined) {
          return addedCases.includes(name) ? [] : `the case "${name}" is not in the baseline`
        }
        return differences({ ...added, ...own.settings }, settings).map(
          (text) => `${name}: ${text}`,
        )
      }),
    ]
  }
}

function lackedAdditions({ benchmark, cases }: Report): typeof ADDITIONS {
  if (benchmark !== 'throughput' && benchmark !== 'latency') return []
  return ADDITIONS.filter(({ settings }) =>
    Object.keys(settings).some((name) => !(name in cases[0]!.settings)),
  )
}

function readReports(files: readonly string[]): readonly Report[] {
  if (files.length > 1 && files.length < MIN_RUNS) {
    throw new ConfigError(
      `--baseline takes one report, or at least ${MIN_RUNS} to estimate the noise between them`,
    )
  }
  const reports = files.map(readBaseline)
  for (const [index, { settings, startedAt }] of reports.entries()) {
    const name = `the baseline "${files[index]}"`
    if (settings.runs < MIN_RUNS) {
      throw new ConfigError(
        `${name} was recorded with --runs ${settings.runs}, but at least ${MIN_RUNS} are needed to estimate the noise`,
      )
    }
    const first = reports.findIndex((each) => each.startedAt === startedAt)
    if (first < index) throw new ConfigError(`${name} is the same measurement as "${files[first]}"`)
  }
  return reports
}

function kindOf({ benchmark, settings }: ReportPlan): CaseResult['settings'] {
  return { benchmark, cluster: settings.bootstrapServer === null ? 'local' : 'external' }
}

function machineOf({ environment: { cpu, cores }, settings }: ReportPlan): CaseResult['settings'] {
  return { cpu, cores, bootstrapServer: settings.bootstrapServer }
}

function namesOnlyIn(one: ReportPlan, other: ReportPlan): readonly string[] {
  const names = new Set(other.cases.map(({ name }) => name))
  return one.cases.map(({ name }) => name).filter((name) => !names.has(name))
}

function differences(
  before: Partial<CaseResult['settings']>,
  now: Partial<CaseResult['settings']>,
): readonly string[] {
  return Object.keys({ ...before, ...now }).flatMap((key) => {
    const [was, is] = [before[key] ?? null, now[key] ?? null]
    const show = (value: typeof was): string =>
      value === null ? 'not set' : formatValue(key, value)
    return was === is ? [] : `${key} is ${show(was)} in the baseline, and ${show(is)} now`
  })
}
