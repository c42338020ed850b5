import * as v from 'valibot'
import {
  array,
  assertValid,
  expected,
  integer,
  nonEmptyString,
  object,
} from '../simulator/plan/schema.ts'
import type { RunViewer } from '../fixture/dashboard/replay/run-viewer.ts'
import { parseDurationMs, type Duration } from '../fixture/duration.ts'
import { ConfigError, KafketteError } from '../src/base/errors.ts'
import { outcomeOf } from './app-outcome.ts'
import { runApp, type AppRunOptions, type RunOutcome } from './app-run.ts'
import { formatReport } from './report-text.ts'
import type { RunReport, ScenarioReport } from './report.ts'
import type { Scenario } from './scenario.ts'
import { listFaults, shrinkSchedule } from './shrink-schedule.ts'
import { defineScenario, duration, fn, scheduleOf } from './validate.ts'

const RUN_DEFAULTS = { seed: 1, runs: 1, shrink: '15s', repeats: 3 } as const
const MAX_SEED = 2 ** 31 - 1
const MAX_RUNS = 10_000

export interface RunOptions {
  /** Fixes the schedule and the brokers' random choices, but not the application's timing. Default 1. */
  readonly seed?: number
  /** The number of consecutive seeds to try. The first run that does not pass ends them. Default 1. */
  readonly runs?: number
  /** Injects only the faults with these numbers, which a report lists. Default: all. */
  readonly only?: readonly number[]
  /**
   * After a violation, the time in which to start runs with fewer faults; 0 disables shrinking.
   * Default 15 s, or 0 with `only` and in `assertScenario`.
   */
  readonly shrink?: Duration
  /** How often to run the shrunk schedule, to measure how reliably it reproduces. Default 3. */
  readonly repeats?: number
  /** Stops the run. The call then rejects with the reason, and leaves nothing running. */
  readonly signal?: AbortSignal
  /** Receives each step. `atMs` is the time in the run, or null for a step between runs. */
  readonly onProgress?: (step: { readonly text: string; readonly atMs: number | null }) => void
  /** Receives the standard output and standard error of an application that is a command. */
  readonly onOutput?: (text: string) => void
  /**
   * Writes a replay to this file, as one HTML page. It shows the last seed, with the shrunk schedule
   * if there is one. Throws `ConfigError` before the first run if the file cannot be written.
   */
  readonly html?: string
  /** @internal Records the runs instead of `html`. The caller publishes the replay. */
  readonly viewer?: RunViewer
  /** @internal Formats the command that repeats a run. `only` is null for the full schedule. */
  readonly rerun?: (seed: number, only: readonly number[] | null) => string
}

const optionsSchema = object({
  seed: v.optional(integer(0, MAX_SEED)),
  runs: v.optional(integer(1, MAX_RUNS)),
  only: v.optional(array(integer(1))),
  shrink: v.optional(duration),
  repeats: v.optional(integer(0, MAX_RUNS)),
  signal: v.optional(v.custom((value) => typeof value === 'object', expected('an AbortSignal'))),
  onProgress: v.optional(fn),
  onOutput: v.optional(fn),
  html: v.optional(nonEmptyString),
  viewer: v.optional(v.unknown()),
  rerun: v.optional(fn),
})

/**
 * Runs a scenario on a new cluster for each seed, and resolves with the report whatever its verdict.
 * Throws `ConfigError` for an invalid scenario or option.
 */
export async function runScenario(
  scenario: Scenario,
  options: RunOptions = {},
): Promise<ScenarioReport> {
  defineScenario(scenario)
  assertValid(optionsSchema, options as unknown, 'options')
  const { seed: first = RUN_DEFAULTS.seed, runs: count = RUN_DEFAULTS.runs } = options
  const own = options.html === undefined ? undefined : await createViewer(options.html)
  const viewer = own ?? options.viewer
  const runs: RunReport[] = []
  for (let seed = first; seed < first + count; seed += 1) {
    runs.push(await runSeed(scenario, seed, { ...options, viewer }))
    if (runs.at(-1)?.verdict !== 'pass') break
  }
  await own?.publish()
  const verdict = runs.at(-1)?.verdict ?? 'error'
  return { format: 1, scenario: scenario.name ?? 'scenario', verdict, runs }
}

/**
 * For test runners: like `runScenario`, but throws `KafketteError` SCENARIO_FAILED with the text
 * report unless the scenario passes.
 */
export async function assertScenario(
  scenario: Scenario,
  options: RunOptions = {},
): Promise<ScenarioReport> {
  const shrink = options.shrink ?? (options.repeats === undefined ? 0 : undefined)
  const report = await runScenario(scenario, { ...options, shrink })
  if (report.verdict === 'pass') return report
  throw new KafketteError('SCENARIO_FAILED', formatReport(report))
}

async function createViewer(path: string): Promise<RunViewer> {
  const { RunViewer } = await import('../fixture/dashboard/replay/run-viewer.ts')
  return new RunViewer({ file: { path, option: 'options.html' } })
}

async function runSeed(scenario: Scenario, seed: number, options: RunOptions): Promise<RunReport> {
  const { only = null, signal, onProgress, onOutput, viewer, rerun = rerunCall } = options
  const schedule = scheduleOf(scenario, seed).map((fault, index) => ({ fault, number: index + 1 }))
  const unknown = only?.find((number) => number > schedule.length)
  if (unknown !== undefined) {
    throw new ConfigError(`there is no fault ${unknown}; the schedule has ${schedule.length}`)
  }
  const run = (
    numbers: readonly number[] | null,
    listeners: Pick<AppRunOptions, 'onOutput' | 'onProgress'> = {},
  ): Promise<RunOutcome> => {
    const faults = schedule.filter(({ number }) => numbers?.includes(number) ?? true)
    const selection = numbers === null ? '' : `, ${listFaults(numbers)}`
    viewer?.begin(`${scenario.name ?? 'scenario'} (seed ${seed}${selection})`)
    return runApp({ scenario, seed, signal, viewer, faults, ...listeners })
  }
  const report = (text: string): void => onProgress?.({ text, atMs: null })
  report(`Seed ${seed}`)
  let outcome = await run(only, { onOutput, onProgress })
  if (outcome.verdict === 'pass' && only?.length === 0) {
    outcome = { ...outcome, verdict: 'error', error: 'no fault fired, because none was selected' }
    viewer?.conclude(outcomeOf(outcome, outcome.tookMs))
  }
  viewer?.keep(...describeSeed(outcome, options))
  const { violation } = outcome
  const limitMs = parseDurationMs(options.shrink ?? (only === null ? RUN_DEFAULTS.shrink : 0))
  const { repeats = limitMs === 0 ? 0 : RUN_DEFAULTS.repeats } = options
  if (violation === null || (limitMs === 0 && repeats === 0)) {
    return { ...outcome, shrunk: null, rerun: rerun(seed, only) }
  }
  report(`${violation.summary.split('\n')[0]}\nLooking for the faults that matter`)
  const shrunk = await shrinkSchedule(outcome, violation, {
    run,
    limitMs,
    repeats,
    onStep: (text) => report(`  ${text}`),
    onSmaller: (numbers) => {
      const note = `This run has the shrunk schedule, with ${numbers.length} of the ${schedule.length} faults.`
      viewer?.keep(...describeSeed(outcome, options), note)
    },
  })
  const numbers = shrunk.faults.map(({ number }) => number)
  return { ...outcome, shrunk, rerun: rerun(seed, numbers) }
}

/** Tells the reader of a replay why it shows this seed. */
function describeSeed({ seed, verdict }: RunOutcome, { runs = 1 }: RunOptions): readonly string[] {
  if (runs === 1) return []
  if (verdict === 'pass') return [`All ${runs} seeds passed, and seed ${seed} is the last.`]
  return [`Seed ${seed} is the first seed that did not pass.`]
}

function rerunCall(seed: number, only: readonly number[] | null): string {
  return `runScenario(scenario, { seed: ${seed}${only === null ? '' : `, only: [${only.join(', ')}]`} })`
}
