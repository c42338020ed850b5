import * as v from 'valibot'
import type { RunViewer } from '../../fixture/dashboard/replay/run-viewer.ts'
import {
  array,
  assertValid,
  boolean,
  expected,
  integer,
  nonEmptyString,
  object,
} from '../../src/base/value-schema.ts'
import { parseDurationMs, type Duration } from '../../src/base/duration.ts'
import { present } from '../../src/base/assert.ts'
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import { NodeClock } from '../../src/real/node-clock.ts'
import { outcomeOf, reportResults, type RunOutcome, type RunResult } from './app-outcome.ts'
import type { AppRunOptions } from './app-run.ts'
import { describeRedirection } from './external/dependency-use.ts'
import { ScheduleRunner } from './run-schedule.ts'
import type { NumberedFault } from './history/fault-record.ts'
import { divideFaults, isSelfContained, mergeFaults, runParts } from './run-parts.ts'
import { learnBaseline, type LearnedBaseline, type BaselineRun } from './baseline.ts'
import { EarlierState } from './earlier-state.ts'
import { choosesRelease, UPGRADE_STARTS } from './faults/maintenance-cluster.ts'
import { isAccepted } from './verdict/accepted.ts'
import { judgeFailures } from './verdict/negative-control.ts'
import { MAX_PARTS, MAX_RUNS, MAX_SEED } from './limits.ts'
import { formatReport } from './report-text.ts'
import type {
  NegativeControlReport,
  RunReport,
  ScenarioEvent,
  ScenarioReport,
  Verdict,
  ViolationGroup,
} from './report.ts'
import type { NegativeControl, Scenario } from './scenario.ts'
import { connectorAppOf, needsBaseline } from './scenario-fields.ts'
import { numberFaults } from './faults/describe-fault.ts'
import { listFaults, shrinkSchedule } from './shrink-schedule.ts'
import { duration, fn, scheduleOf } from './validate-faults.ts'
import { applyControl, defineScenario } from './validate.ts'

const RUN_DEFAULTS = { seed: 1, runs: 1, shrink: '15s', repeats: 3 } as const

export interface RunOptions {
  /** Fixes the schedule and the brokers' random choices, but not the application's timing. Default 1. */
  readonly seed?: number
  /** The number of consecutive seeds to try. The first run that does not pass ends them. Default 1. */
  readonly runs?: number
  /** Injects only the faults and data hazards with these numbers, which a report lists. Default: all. */
  readonly only?: readonly number[]
  /**
   * After a violation, the time in which to start runs with fewer faults; 0 disables shrinking.
   * Default 15 s, or 0 with `only` and in `assertScenario`.
   */
  readonly shrink?: Duration
  /** How often to run the shrunk schedule, to measure how reliably it reproduces. Default 3, or 0 for a stall. */
  readonly repeats?: number
  /**
   * Runs the scenario's negative controls instead of the scenario. Each tries up to `runs` seeds to
   * fail as expected. It cannot be combined with `shrink` or `repeats`.
   */
  readonly negativeControls?: boolean
  /**
   * Runs the parts of the schedule on up to this many clusters at once, from 1 to 8. By default, they
   * share one cluster unless a baseline shows no external state. A replay requires one cluster.
   */
  readonly clusters?: number
  /** Stops the run. The call then rejects with the reason, and leaves nothing running. */
  readonly signal?: AbortSignal
  /** Receives each step as a typed event. */
  readonly onProgress?: (event: ScenarioEvent) => void
  /** Receives the standard output and standard error of an application that is a command. */
  readonly onOutput?: (text: string) => void
  /**
   * Writes a replay to this file, as one HTML page. It shows the last seed's `violation`, with the shrunk schedule
   * if there is one. Throws `ConfigError` before the first run if the file cannot be written.
   */
  readonly html?: string
  /** @internal Records the runs instead of `html`. The caller publishes the replay. */
  readonly viewer?: RunViewer
  /** @internal Does not run the remaining faults on new clusters after a violation. */
  readonly endsAtViolation?: boolean
  /** @internal Formats the command that repeats a run. `only` is null for the full schedule. */
  readonly rerun?: (seed: number, only: readonly number[] | null) => string
}

/** @internal The options that a simulation has too. */
export const SHARED_OPTIONS = {
  seed: v.optional(integer(0, MAX_SEED)),
  runs: v.optional(integer(1, MAX_RUNS)),
  shrink: v.optional(duration),
  signal: v.optional(v.custom((value) => typeof value === 'object', expected('an AbortSignal'))),
  onProgress: v.optional(fn),
  onOutput: v.optional(fn),
  html: v.optional(nonEmptyString),
  viewer: v.optional(v.unknown()),
  rerun: v.optional(fn),
}

const optionsSchema = object({
  ...SHARED_OPTIONS,
  only: v.optional(array(integer(1))),
  repeats: v.optional(integer(0, MAX_RUNS)),
  negativeControls: v.optional(boolean),
  endsAtViolation: v.optional(boolean),
  clusters: v.optional(integer(1, MAX_PARTS)),
})

/**
 * Runs a scenario on a new cluster for each seed, and resolves with the report whatever its verdict.
 * Throws `ConfigError` for an invalid scenario or option.
 */
export async function runScenario<State = unknown>(
  scenario: Scenario<State>,
  options: RunOptions = {},
): Promise<ScenarioReport> {
  defineScenario(scenario)
  assertValid(optionsSchema, options as unknown, 'options')
  if ((options.clusters ?? 1) > 1 && (options.html ?? options.viewer) !== undefined) {
    throw new ConfigError(
      'a replay or a dashboard shows one cluster, so it cannot be combined with several',
    )
  }

  const own = options.html === undefined ? undefined : await createViewer(options.html)
  for (const text of connectorAppOf(scenario)?.notes ?? describeRedirection(scenario)) {
    options.onProgress?.({ kind: 'log', text, atMs: null })
  }
  const run = options.negativeControls === true ? runControls : runSeeds
  const { verdict, runs } = await run(scenario, { ...options, viewer: own ?? options.viewer })
  await own?.publish()
  return { format: 1, scenario: scenario.name ?? 'scenario', verdict, runs }
}

/**
 * For test runners: like `runScenario`, but throws `KafketteError` SCENARIO_FAILED with the text
 * report unless the scenario passes.
 */
export async function assertScenario<State = unknown>(
  scenario: Scenario<State>,
  options: RunOptions = {},
): Promise<ScenarioReport> {
  const shrink = options.shrink ?? (options.repeats === undefined ? 0 : undefined)
  const report = await runScenario(scenario, { ...options, shrink })
  if (report.verdict === 'pass') return report
  throw new KafketteError('SCENARIO_FAILED', formatReport(report))
}

/** @internal */
export async function createViewer(path: string): Promise<RunViewer> {
  const { RunViewer } = await import('../../fixture/dashboard/replay/run-viewer.ts')
  return new RunViewer({ file: { path, option: 'options.html' } })
}

type Result = Pick<ScenarioReport, 'verdict' | 'runs'>

async function runSeeds(scenario: Scenario, options: RunOptions): Promise<Result> {
  const runs: RunReport[] = []
  const subject = subjectOf(scenario)
  for (const seed of seedsOf(options)) {
    const text = `Seed ${seed}`
    options.onProgress?.({ kind: 'run-started', seed, negativeControl: null, text, atMs: null })
    runs.push(await runSeed(subject, seed, options))
    if (runs.at(-1)?.verdict !== 'pass') break
  }
  return { verdict: runs.at(-1)?.verdict ?? 'error', runs }
}

async function runControls(scenario: Scenario, options: RunOptions): Promise<Result> {
  const { negativeControls = [] } = scenario
  const { viewer, shrink = 0, repeats = 0 } = options
  if (negativeControls.length === 0) throw new ConfigError('the scenario has no negative controls')
  if (parseDurationMs(shrink) > 0 || repeats > 0) {
    throw new ConfigError('negative controls are not shrunk or repeated')
  }
  const runs: RunReport[] = []
  let verdict: Verdict = 'pass'
  for (const control of negativeControls) {
    const run = await runControl(scenario, control, options)
    const { name, isDetected, detail } = run.negativeControl
    // The replay shows the first control that did not fail as expected, or else the first of all.
    if (verdict === 'pass' && (runs.length === 0 || !isDetected)) {
      viewer?.keep(`This is the negative control "${name}".`, detail)
    }
    if (!isDetected && verdict !== 'fail') verdict = run.error === null ? 'fail' : run.verdict
    runs.push(run)
  }
  return { verdict, runs }
}

/** Returns the first run that failed as expected, or else the last one. */
async function runControl(
  scenario: Scenario,
  control: NegativeControl,
  options: RunOptions,
): Promise<RunReport & { readonly negativeControl: NegativeControlReport }> {
  const { name } = control
  const { only = null, rerun = rerunControls, onProgress } = options
  const seeds = seedsOf(options)
  const subject = subjectOf(applyControl(scenario, control))
  for (let seed = options.seed ?? RUN_DEFAULTS.seed; ; seed += 1) {
    const text = `Negative control "${name}", seed ${seed}`
    onProgress?.({ kind: 'run-started', seed, negativeControl: name, text, atMs: null })
    const outcome = await runUntilViolation(subject, seed, only, options)
    const negativeControl = judgeControl(control, outcome)
    if (negativeControl.isDetected || outcome.error !== null || seed === seeds.at(-1)) {
      return { ...outcome, negativeControl, shrunk: null, rerun: rerun(seed, only) }
    }
  }
}

function judgeControl(
  { name, description = '', mustFail }: NegativeControl,
  { checks, violation, error }: RunOutcome,
): NegativeControlReport {
  const failed = checks.filter(({ passed }) => !passed).map((check) => check.name)
  if (violation !== null && violation.kind !== 'check') failed.push(violation.kind)
  return { name, description, ...judgeFailures(mustFail, failed, (each) => `"${each}"`, error) }
}

function seedsOf({ seed = RUN_DEFAULTS.seed, runs = RUN_DEFAULTS.runs }: RunOptions): number[] {
  return Array.from({ length: runs }, (_, index) => seed + index)
}

/** A scenario, with the baseline that all of its runs share once it has been learned. */
interface Subject {
  readonly scenario: Scenario
  baseline: LearnedBaseline | undefined
  /** The first IDs of its runs so far. */
  readonly usedIds: number[]
  readonly state: EarlierState
  /** How many of the releases from which an upgrade can start are too old for the application. */
  tooOld: number
}

function subjectOf(scenario: Scenario): Subject {
  return {
    scenario,
    baseline: undefined,
    usedIds: [],
    state: new EarlierState(scenario),
    tooOld: 0,
  }
}

/** The faults with these numbers, or all of them. */
function selectFaults(
  { scenario }: Subject,
  seed: number,
  numbers: readonly number[] | null,
): readonly NumberedFault[] {
  const schedule = numberFaults(scheduleOf(scenario, seed))
  const unknown = numbers?.find((number) => number > schedule.length)
  if (unknown !== undefined) {
    throw new ConfigError(`there is no fault ${unknown}; the schedule has ${schedule.length}`)
  }
  return schedule.filter(({ number }) => numbers?.includes(number) ?? true)
}

/** Learns the baseline if the scenario still needs one. Returns the outcome of a run that prevents that. */
async function prepare(
  subject: Subject,
  seed: number,
  { signal, viewer, onOutput, onProgress }: RunOptions,
): Promise<RunOutcome | null> {
  const { scenario } = subject
  if (!needsBaseline(scenario) || subject.baseline !== undefined) return null

  const common = { seed, signal, viewer, onOutput, onProgress }
  const report = (text: string): void => onProgress?.({ kind: 'baseline', text, atMs: null })
  const learned = await learnBaseline(scenario, (plan) => {
    report('Baseline: running the application without faults')
    viewer?.begin(`${scenario.name ?? 'scenario'} (baseline)`)
    return runOnce(subject, { ...common, faults: [], baseline: 'learning', plan }, 1)
  })
  if (!('models' in learned)) return learned

  subject.baseline = learned
  for (const { summary } of learned.models) report(`Baseline: ${summary}`)
  for (const warning of learned.warnings) report(`Warning: ${warning}`)
  return null
}

function withBaseline({ baseline }: Subject, outcome: RunOutcome): RunOutcome {
  return {
    ...outcome,
    ...(baseline && { baseline: baseline.models.map(({ summary }) => summary) }),
  }
}

/** A negative control and an attempt to shrink need only the first violation. */
async function runUntilViolation(
  subject: Subject,
  seed: number,
  numbers: readonly number[] | null,
  options: RunOptions,
): Promise<RunOutcome> {
  const faults = selectFaults(subject, seed, numbers)
  const unprepared = await prepare(subject, seed, options)
  if (unprepared !== null) return unprepared

  return withBaseline(subject, (await runFaults(subject, seed, faults, options, true)).outcome)
}

/** Runs these faults on new clusters. */
async function runFaults(
  subject: Subject,
  seed: number,
  faults: readonly NumberedFault[],
  { signal, viewer, onOutput, onProgress, clusters }: RunOptions,
  endsAtViolation: boolean,
): Promise<Runs> {
  const { scenario, baseline } = subject
  const common = { seed, signal, viewer, onOutput, onProgress, endsAtViolation }
  const options = { ...common, faults, baseline, plan: baseline?.replay ?? {} }
  const isIndependent =
    baseline?.isStateless === true &&
    baseline.replay === null &&
    viewer === undefined &&
    isSelfContained(scenario, faults)
  const count = divideFaults(faults, clusters ?? (isIndependent ? MAX_PARTS : 1)).length

  const isFull = faults.length === scheduleOf(scenario, seed).length
  const selection = isFull ? '' : `, ${listFaults(faults.map(({ number }) => number))}`
  viewer?.begin(`${scenario.name ?? 'scenario'} (seed ${seed}${selection})`)
  const runs = await runOnSupportedRelease(subject, options, count)

  const mayConflict = runs.outcome.verdict === 'error' && count > 1 && clusters === undefined
  if (baseline === undefined || !mayConflict) return runs

  const text =
    'The application may be unable to run several times at once; continuing on one cluster'
  onProgress?.({ kind: 'log', text, atMs: null })
  subject.baseline = { ...baseline, isStateless: false }
  subject.tooOld = 0
  return runOnSupportedRelease(subject, options, 1)
}

interface SubjectRunOptions extends Omit<AppRunOptions, 'scenario' | 'clock' | 'earlierIds'> {
  readonly endsAtViolation?: boolean
}

/** The results of the clusters that ran at the same time, and their combined outcome. */
interface Runs extends BaselineRun {
  readonly results: readonly RunResult[]
}

/** An application may need a newer release than that from which an upgrade starts. */
async function runOnSupportedRelease(
  subject: Subject,
  options: SubjectRunOptions,
  clusters: number,
): Promise<Runs> {
  for (; ; subject.tooOld += 1) {
    const release = UPGRADE_STARTS[subject.tooOld] ?? null
    const runs = await runOnce(subject, options, clusters)
    const { outcome } = runs

    const failedAtStart =
      outcome.verdict === 'error' && outcome.faults.every((it) => it.firedMs === null)
    const faults = options.faults.map(({ fault }) => fault)
    if (!failedAtStart || release === null || !choosesRelease(subject.scenario.cluster, faults)) {
      return runs
    }

    const text = `The application did not work with Kafka ${release}; starting with a newer release`
    options.onProgress?.({ kind: 'log', text, atMs: null })
  }
}

async function runOnClusters(
  { scenario, usedIds, tooOld }: Subject,
  { endsAtViolation = false, ...options }: SubjectRunOptions,
  clusters: number,
): Promise<readonly RunResult[]> {
  const earlierIds = usedIds.filter((id) => id !== options.plan?.firstId)
  const results = await runParts(
    {
      ...options,
      scenario,
      earlierIds,
      upgradeStart: UPGRADE_STARTS[tooOld],
      clock: new NodeClock(),
    },
    clusters,
    endsAtViolation,
  )
  usedIds.push(...results.flatMap(({ plan }) => plan.firstId ?? []))
  return results
}

async function runOnce(
  subject: Subject,
  options: SubjectRunOptions,
  clusters: number,
): Promise<Runs> {
  const { scenario, state } = subject
  const { seed, faults, viewer, baseline, signal, onProgress } = options
  const repeat = async (): Promise<RunResult> => {
    const text =
      'Records are missing; running without faults, to rule out state from an earlier run'
    onProgress?.({ kind: 'log', text, atMs: null })
    const probe = { seed, baseline, signal, plan: options.plan, faults: [], isProbe: true }
    return present((await runOnClusters(subject, probe, 1))[0], 'the repeat')
  }

  const results: RunResult[] = []
  for (const result of await runOnClusters(subject, options, clusters))
    results.push(await state.review(result, repeat))

  const { plan, learned, endMs } = present(results[0], 'the first result')
  const outcome = reportResults(scenario, seed, mergeFaults(faults, results), results)
  viewer?.conclude(outcomeOf(outcome, endMs))
  return { outcome, results, plan, observations: [], latencyMs: 0, isStateless: false, ...learned }
}

async function runSeed(subject: Subject, seed: number, options: RunOptions): Promise<RunReport> {
  const { scenario } = subject
  if (connectorAppOf(scenario)?.scratch === undefined) return runSchedule(subject, seed, options)

  const { runWithHazards } = await import('./connect/hazards/run-hazards.ts')
  const isFirstSeed = seed === (options.seed ?? RUN_DEFAULTS.seed)
  const own = { ...options, seed, isFirstSeed, rerun: options.rerun ?? rerunCall }
  return runWithHazards(scenario, own, (only, earlier) =>
    runSchedule(subject, seed, { ...options, only }, earlier),
  )
}

/** `earlier` has the violations of the data hazards. */
async function runSchedule(
  subject: Subject,
  seed: number,
  options: RunOptions,
  earlier: readonly ViolationGroup[] = [],
): Promise<RunReport> {
  const { scenario } = subject
  const { only = null, signal, onProgress, viewer, rerun = rerunCall } = options
  const report = (text: string): void => onProgress?.({ kind: 'shrinking', text, atMs: null })
  const keep = (verdict: Verdict, ...notes: string[]): void => {
    // The replay keeps the run of a hazard that has failed, unless a fault fails too.
    if (verdict === 'fail' || earlier.every((each) => each.isAccepted))
      viewer?.keep(...describeSeed(seed, verdict, options), ...notes)
  }

  // The checks do not depend on the seed.
  const hasChecks = only !== null || seed === (options.seed ?? RUN_DEFAULTS.seed)
  const faults = selectFaults(subject, seed, only).filter(
    ({ fault }) => hasChecks || fault.check === undefined,
  )
  const unprepared = await prepare(subject, seed, options)
  if (unprepared !== null) {
    keep(unprepared.verdict)
    return { ...unprepared, shrunk: null, rerun: rerun(seed, only) }
  }

  const runner = new ScheduleRunner(faults, {
    scenario,
    seed,
    earlier,
    endsAtViolation: options.endsAtViolation === true,
    run: async (next) => (await runFaults(subject, seed, next, options, false)).results,
    rerun: (numbers) => rerun(seed, numbers),
    onProgress: (text, step) => onProgress?.({ ...step, text, atMs: null }),
    onFirstViolation: () => keep('fail'),
  })
  const listsAllChecks = only === null && faults.some(({ fault }) => fault.check !== undefined)
  const { failing, outcome: total } = await runner.run(listsAllChecks)

  let outcome = withBaseline(subject, total)
  if (outcome.verdict === 'pass' && only?.length === 0)
    outcome = { ...outcome, verdict: 'error', error: 'no fault fired, because none was selected' }

  const { violation } = outcome
  if (violation === null) viewer?.conclude(outcomeOf(outcome, outcome.tookMs))
  if (violation === null || isAccepted(violation, scenario.accept)) keep(outcome.verdict)

  const limitMs = parseDurationMs(options.shrink ?? (only === null ? RUN_DEFAULTS.shrink : 0))
  // Every repeat of a stall would wait for the timeout again.
  const { repeats = limitMs === 0 || violation?.kind === 'stalled' ? 0 : RUN_DEFAULTS.repeats } =
    options
  if (violation === null || failing === undefined || (limitMs === 0 && repeats === 0)) {
    return { ...outcome, shrunk: null, rerun: rerun(seed, only) }
  }
  report(`${violation.summary.split('\n')[0]}\nLooking for the faults that matter`)
  const shrunk = await shrinkSchedule(failing, violation, {
    run: (numbers) =>
      runUntilViolation(subject, seed, numbers, { signal, viewer, clusters: options.clusters }),
    limitMs,
    repeats,
    onStep: (text) => report(`  ${text}`),
    onSmaller: (numbers) => {
      const note = `This run has the shrunk schedule, with ${numbers.length} of the ${scheduleOf(scenario, seed).length} faults.`
      keep('fail', note)
    },
  })
  const numbers = shrunk.faults.map(({ number }) => number)
  return { ...outcome, shrunk, rerun: rerun(seed, numbers) }
}

/** Tells the reader of a replay why it shows this seed. */
function describeSeed(seed: number, verdict: Verdict, { runs = 1 }: RunOptions): readonly string[] {
  if (runs === 1) return []
  if (verdict === 'pass') return [`All ${runs} seeds passed, and seed ${seed} is the last.`]
  return [`Seed ${seed} is the first seed that did not pass.`]
}

function rerunCall(seed: number, only: readonly number[] | null, more = ''): string {
  return `runScenario(scenario, { seed: ${seed}${only === null ? '' : `, only: [${only.join(', ')}]`}${more} })`
}

function rerunControls(seed: number, only: readonly number[] | null): string {
  return rerunCall(seed, only, ', negativeControls: true')
}
