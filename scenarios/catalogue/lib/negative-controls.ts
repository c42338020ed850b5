import { fileURLToPath } from 'node:url'
import { withInvariantNames } from '../../simulator/invariants.ts'
import type { NegativeControlReport } from '../../chaos/index.ts'
import { judgeFailures } from '../../chaos/verdict/negative-control.ts'
import { messageOf } from '../../../src/base/errors.ts'
import type * as MutantProcess from '../../campaigns/mutants/mutant-process.ts'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { displayName, failureLabel } from './display-names.ts'
import { runPlanScenario, type PlanRun, type PlanReport, type RunChoice } from './plan-run.ts'
import { currentName } from './released-names.ts'
import type { NegativeControl, PlanScenario } from './scenario.ts'

/** Mutants patch the sources, so they are not bundled and the package cannot load this file. */
const MUTANT_PROCESS = new URL('../../campaigns/mutants/mutant-process.ts', import.meta.url).href
const SOURCE_MAIN = new URL('../../../cli/main.ts', import.meta.url)
export const IS_CLONE = import.meta.url.endsWith('.ts')

export interface ControlResult extends NegativeControlReport {
  readonly seed: number
  readonly tookMs: number
}

interface ChildReport extends Pick<PlanReport, 'broken' | 'reason' | 'isInconclusive'> {
  readonly expectations: readonly { readonly name: string; readonly isMet: boolean | null }[]
  readonly checks: readonly { readonly invariant: string; readonly verdict: string }[]
}

/** Tries the control's seeds in order until one fails as expected. */
export async function runNegativeControl(
  scenario: PlanScenario,
  control: NegativeControl,
  choice: RunChoice,
): Promise<ControlResult> {
  const startedMs = performance.now()
  const result = (seed: number, outcome: Attempt): ControlResult => {
    const tookMs = Math.round(performance.now() - startedMs)
    return { name: control.name, description: control.description, seed, tookMs, ...outcome }
  }
  for (let seed = choice.seed; ; seed += 1) {
    const outcome = await attempt(scenario, control, { ...choice, seed })
    if (outcome.isDetected) return result(seed, outcome)
    if (seed === choice.seed + (control.seeds ?? 1) - 1) return result(choice.seed, outcome)
  }
}

type Attempt = Pick<NegativeControlReport, 'isDetected' | 'detail'>

async function attempt(
  scenario: PlanScenario,
  control: NegativeControl,
  choice: RunChoice,
): Promise<Attempt> {
  if (control.mutant !== undefined) {
    const report = await runWithMutant(scenario.name, control.mutant, choice.seed)
    return typeof report === 'string'
      ? { isDetected: false, detail: report }
      : failuresOf(control, report)
  }
  const plan = scenario.plan(choice.seed)
  const change = typeof control.change === 'function' ? control.change(plan) : control.change
  const run = await runPlanScenario(scenario, { ...plan, ...change }, choice)
  const failures = failuresOf(control, { ...run.report, checks: run.report.outcomes })
  const isMissed = control.mustFail !== undefined && !failures.isDetected
  const outcome = isMissed ? failures : checkMustShow(control, run, failures)
  const { skipped, warning } = run.report
  return skipped.length === 0 ? outcome : { ...outcome, detail: `${outcome.detail} ${warning}.` }
}

function failuresOf({ mustFail = [] }: NegativeControl, report: ChildReport): Attempt {
  const { broken, reason, checks, expectations } = report
  const failed = [
    ...checks.filter(({ verdict }) => verdict === 'invalid').map(({ invariant }) => invariant),
    ...expectations.filter(({ isMet }) => isMet === false).map(({ name }) => name),
  ]
  // An invariant that could not be checked fails a run, but has not detected the defect.
  if (broken !== null && report.isInconclusive === true) {
    return judgeFailures(mustFail, failed, failureLabel, `${failureLabel(broken)}: ${reason}`)
  }
  const all = new Set(broken === null ? failed : [broken, ...failed])
  return judgeFailures(mustFail, [...all], failureLabel)
}

function checkMustShow(
  { mustShow }: NegativeControl,
  { evidence }: PlanRun,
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
  mutant: string,
  seed: number,
): Promise<ChildReport | string> {
  const { mutantLaunchOptions } = (await import(MUTANT_PROCESS)) as typeof MutantProcess
  const { execArgv, env } = mutantLaunchOptions(mutant)
  const flags = ['--mode', 'sim', '--seed', String(seed), '--json']
  const args = [...execArgv, fileURLToPath(SOURCE_MAIN), 'scenario', name, ...flags]
  const child = new LaunchedProcess([process.execPath, ...args], { env, maxOutputChars: Infinity })
  const { stdout, stderr } = await child.exited
  try {
    const report = JSON.parse(stdout, withInvariantNames) as ChildReport
    return {
      ...report,
      broken: report.broken === null ? null : currentName(report.broken),
      expectations: report.expectations.map((each) => ({ ...each, name: currentName(each.name) })),
    }
  } catch (error) {
    return `The run with mutant ${mutant} printed no report (${messageOf(error)}): ${stderr.trim()}`
  }
}
