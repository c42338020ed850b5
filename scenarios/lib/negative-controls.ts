import { withInvariantNames } from '../../simulator/invariants.ts'
import type { NegativeControlReport } from '../../chaos/index.ts'
import { messageOf } from '../../src/base/errors.ts'
import type * as Planting from '../../campaigns/mutants/mutant-process.ts'
import { MAIN } from '../../launch/process/distribution.ts'
import { LaunchedProcess } from '../../launch/process/launched-process.ts'
import { displayName, failureLabel } from './display-names.ts'
import { runScenario, type ScenarioRun, type PlanReport, type RunChoice } from './plan-run.ts'
import type { NegativeControl, Scenario } from './scenario.ts'

/** Mutants patch the sources, so they are not bundled and the package cannot load this file. */
const PLANTING = new URL('../../campaigns/mutants/mutant-process.ts', import.meta.url).href
const IS_CLONE = import.meta.url.endsWith('.ts')

export interface ControlResult extends NegativeControlReport {
  readonly seed: number
  readonly tookMs: number
}

interface ChildReport extends Pick<PlanReport, 'broken'> {
  readonly expectations: readonly { readonly name: string; readonly isMet: boolean | null }[]
  readonly checks: readonly { readonly invariant: string; readonly verdict: string }[]
}

/** Tries the twin's seeds in order until one fails as expected. */
export async function runNegativeControl(
  scenario: Scenario,
  twin: NegativeControl,
  choice: RunChoice,
): Promise<ControlResult> {
  const startedMs = performance.now()
  const result = (seed: number, seen: Attempt): ControlResult => {
    const tookMs = Math.round(performance.now() - startedMs)
    return { name: twin.name, description: twin.says, seed, tookMs, ...seen }
  }
  for (let seed = choice.seed; ; seed += 1) {
    const seen = await attempt(scenario, twin, { ...choice, seed })
    if (seen.isDetected) return result(seed, seen)
    if (seed === choice.seed + (twin.seeds ?? 1) - 1) return result(choice.seed, seen)
  }
}

/** A mutant needs its own process, which only simulation mode provides. */
export function canRunNegativeControl(twin: NegativeControl, { mode }: RunChoice): boolean {
  return twin.plant === undefined || (mode === 'sim' && IS_CLONE)
}

/** Whether the control is unavailable only because this is the installed package. */
export function needsClone(twin: NegativeControl, { mode }: RunChoice): boolean {
  return twin.plant !== undefined && mode === 'sim' && !IS_CLONE
}

type Attempt = Pick<NegativeControlReport, 'isDetected' | 'detail'>

async function attempt(
  scenario: Scenario,
  twin: NegativeControl,
  choice: RunChoice,
): Promise<Attempt> {
  if (twin.plant !== undefined) {
    const report = await runWithMutant(scenario.name, twin.plant, choice.seed)
    return typeof report === 'string'
      ? { isDetected: false, detail: report }
      : failuresOf(twin, report)
  }
  const plan = scenario.plan(choice.seed)
  const done = await runScenario(scenario, twin.change?.(plan) ?? plan, choice)
  const failures = failuresOf(twin, { ...done.report, checks: done.report.outcomes })
  return twin.mustFail !== undefined && !failures.isDetected
    ? failures
    : shown(twin, done, failures)
}

function failuresOf({ mustFail = [] }: NegativeControl, report: ChildReport): Attempt {
  const broken = new Set<string>()
  if (report.broken !== null) broken.add(report.broken)
  for (const { invariant, verdict } of report.checks)
    if (verdict === 'invalid') broken.add(invariant)
  for (const { name, isMet } of report.expectations) if (isMet === false) broken.add(name)
  const found = mustFail.filter((name) => broken.has(name))
  if (found.length > 0) return { isDetected: true, detail: `Failed as expected: ${labels(found)}.` }
  const instead = broken.size === 0 ? 'it passed' : `it failed ${labels([...broken])}`
  return {
    isDetected: false,
    detail: `Expected a failure of ${labels(mustFail, ' or ')}, but ${instead}.`,
  }
}

function labels(names: readonly string[], separator = ', '): string {
  return names.map(failureLabel).join(separator)
}

function shown(
  { mustShow }: NegativeControl,
  { evidence }: ScenarioRun,
  failures: Attempt,
): Attempt {
  if (mustShow === undefined) return failures
  const judged = mustShow.map((each) => ({ name: each.name, ...each.judge(evidence) }))
  const missing = judged.filter(({ isMet }) => isMet !== true)
  const detail = (missing.length > 0 ? missing : judged)
    .map((each) => `${displayName(each.name)} (${each.detail})`)
    .join('; ')
  const isShown = missing.length === 0
  const also = isShown && failures.isDetected ? `${failures.detail} ` : ''
  return {
    isDetected: isShown,
    detail: isShown
      ? `${also}Observed as expected: ${detail}.`
      : `Expected but not observed: ${detail}.`,
  }
}

/** Runs the scenario in a process that has the mutant applied. A string describes a failure. */
async function runWithMutant(
  name: string,
  plant: string,
  seed: number,
): Promise<ChildReport | string> {
  const { execArgv, env } = ((await import(PLANTING)) as typeof Planting).mutantLaunchOptions(plant)
  const args = [
    ...execArgv,
    MAIN,
    'scenario',
    name,
    '--mode',
    'sim',
    '--seed',
    String(seed),
    '--json',
  ]
  const child = new LaunchedProcess([process.execPath, ...args], { env, maxOutputChars: Infinity })
  const { stdout, stderr } = await child.exited
  try {
    return JSON.parse(stdout, withInvariantNames) as ChildReport
  } catch (error) {
    return `The run with mutant ${plant} printed no report (${messageOf(error)}): ${stderr.trim()}`
  }
}
