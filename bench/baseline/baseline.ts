import { ConfigError } from '../../src/base/errors.ts'
import { formatValue } from '../cluster/load-case.ts'
import { ADDED_CASE } from '../cluster/standard-suite.ts'
import type { CaseResult, Comparison, Report } from '../report/report.ts'
import { readBaseline } from './baseline-file.ts'
import { compareReports, DEFAULT_THRESHOLDS, type Thresholds } from './compare.ts'

/** Two runs give no usable estimate of the noise. */
const MIN_RUNS = 3
const MAX_LISTED = 5
/** Reports of earlier releases lack these settings, and these were their values. */
const ADDED_SETTINGS = { payload: 'letters' }

export interface BaselineOptions extends Partial<Thresholds> {
  readonly file: string
  /** Accepts a baseline from another machine or external cluster. */
  readonly ignoresMachine?: boolean
  /** Whether the user selected some of the cases. */
  readonly isSubset?: boolean
}

/** A report before its runs. */
export type Plan = Omit<Report, 'cases'> & {
  readonly cases: readonly Pick<CaseResult, 'name' | 'settings'>[]
}

/** An earlier report, with which a new one is compared. */
export class Baseline {
  readonly #options: BaselineOptions
  readonly #report: Report
  readonly #thresholds: Thresholds

  /** Throws `ConfigError` if the file is damaged or has too few runs. */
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
    this.#report = readBaseline(options.file)
    if (this.runs >= MIN_RUNS) return
    throw new ConfigError(
      `the baseline "${options.file}" was recorded with --runs ${this.runs}, but at least ${MIN_RUNS} are needed to estimate the noise`,
    )
  }

  get runs(): number {
    return this.#report.settings.runs
  }

  /** Throws `ConfigError` unless the plan repeats the baseline's measurement. */
  check(plan: Plan): void {
    if (plan.settings.runs < MIN_RUNS) {
      throw new ConfigError(`--baseline requires at least ${MIN_RUNS} runs to estimate the noise`)
    }
    const problems = this.#mismatches(plan)
    if (problems.length === 0) return
    const more = problems.length - MAX_LISTED
    const lines = [...problems.slice(0, MAX_LISTED), ...(more > 0 ? [`and ${more} more`] : [])]
    throw new ConfigError(
      `the baseline "${this.#options.file}" does not match this run; repeat its options, or record a new baseline:\n  ${lines.join('\n  ')}`,
    )
  }

  compare(report: Report): Comparison {
    const before = this.#report
    const { node, os } = report.environment
    const notes = [
      ...differences(machineOf(before), machineOf(report)),
      ...differences({ node: before.environment.node, os: before.environment.os }, { node, os }),
      ...namesOnlyIn(before, report).map((name) => `the case "${name}" was not run`),
      ...namesOnlyIn(report, before).map(
        (name) => `the case "${name}" is not in the baseline, so it was not compared`,
      ),
    ]
    return {
      file: this.#options.file,
      startedAt: before.startedAt,
      ...this.#thresholds,
      ...compareReports(before, report, this.#thresholds),
      notes,
    }
  }

  #mismatches(plan: Plan): readonly string[] {
    const before = this.#report
    const kinds = differences(kindOf(before), kindOf(plan))
    if (kinds.length > 0) return kinds
    const { ignoresMachine = false, isSubset = false } = this.#options
    const isOlder = !('payload' in before.cases[0]!.settings) && plan.cases.length > 1
    const warmUpOf = ({ settings: { warmUpMs, maxWarmUpMs } }: Plan) => ({ warmUpMs, maxWarmUpMs })
    const added = ['throughput', 'latency'].includes(plan.benchmark) ? ADDED_SETTINGS : {}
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
          return isOlder && name === ADDED_CASE ? [] : `the case "${name}" is not in the baseline`
        }
        return differences({ ...added, ...own.settings }, settings).map(
          (text) => `${name}: ${text}`,
        )
      }),
    ]
  }
}

function kindOf({ benchmark, settings }: Plan): CaseResult['settings'] {
  return { benchmark, cluster: settings.bootstrapServer === null ? 'local' : 'external' }
}

function machineOf({ environment: { cpu, cores }, settings }: Plan): CaseResult['settings'] {
  return { cpu, cores, bootstrapServer: settings.bootstrapServer }
}

function namesOnlyIn(one: Plan, other: Plan): readonly string[] {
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
