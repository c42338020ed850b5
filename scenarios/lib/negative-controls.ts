import { withInvariantNames } from '../../simulator/invariants.ts'
import { messageOf } from '../../src/base/errors.ts'
import type * as Planting from '../../campaigns/mutants/planted-process.ts'
import { MAIN } from '../../launch/process/distribution.ts'
import { LaunchedProcess } from '../../launch/process/launched-process.ts'
import { displayName, failureLabel } from './display-names.ts'
import { LiveTimeline } from './live-timeline.ts'
import { replayOutcome } from './play-report.ts'
import { runScenario, type ScenarioRun, type PlanReport, type RunChoice } from './plan-run.ts'
import type { NegativeControl, Play, Scenario } from './scenario.ts'

/** Mutants patch the sources, so they are not bundled and the package cannot load this file. */
const PLANTING = new URL('../../campaigns/mutants/planted-process.ts', import.meta.url).href
const IS_CLONE = import.meta.url.endsWith('.ts')

/** The result of a twin: a negative control that is expected to fail. */
export interface NegativeControlReport {
  readonly twin: string
  readonly says: string
  readonly isAsItShould: boolean
  /** The observed outcome. */
  readonly detail: string
  readonly seed: number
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
): Promise<NegativeControlReport> {
  const seeds = twin.seeds ?? 1
  let detail = ''
  for (let seed = choice.seed; seed < choice.seed + seeds; seed += 1) {
    const seen = await attempt(scenario, twin, { ...choice, seed })
    if (seen.isAsItShould) return { twin: twin.name, says: twin.says, seed, ...seen }
    ;({ detail } = seen)
  }
  return { twin: twin.name, says: twin.says, seed: choice.seed, isAsItShould: false, detail }
}

/** A mutant needs its own process, which only simulation mode provides. */
export function canRunNegativeControl(twin: NegativeControl, { mode }: RunChoice): boolean {
  return twin.plant === undefined || (mode === 'sim' && IS_CLONE)
}

/** Whether the control is unavailable only because this is the installed package. */
export function needsClone(twin: NegativeControl, { mode }: RunChoice): boolean {
  return twin.plant !== undefined && mode === 'sim' && !IS_CLONE
}

type Attempt = Pick<NegativeControlReport, 'isAsItShould' | 'detail'>

async function attempt(
  scenario: Scenario,
  twin: NegativeControl,
  choice: RunChoice,
): Promise<Attempt> {
  if (twin.plant !== undefined) {
    const report = await runWithMutant(scenario.name, twin.plant, choice.seed)
    return typeof report === 'string'
      ? { isAsItShould: false, detail: report }
      : failuresOf(twin, report)
  }
  if (twin.load !== undefined) return attemptProgram(twin, await twin.load(), choice)
  const plan = scenario.plan(choice.seed)
  const done = await runScenario(scenario, twin.change?.(plan) ?? plan, choice)
  const failures = failuresOf(twin, { ...done.report, checks: done.report.outcomes })
  return twin.mustFail !== undefined && !failures.isAsItShould
    ? failures
    : shown(twin, done, failures)
}

async function attemptProgram(
  twin: NegativeControl,
  play: Play,
  { viewer }: RunChoice,
): Promise<Attempt> {
  const story = new LiveTimeline({ isSilent: true })
  const result = await play(story, viewer)
  const broken = result.checks.find(({ passed }) => !passed)?.name ?? null
  const verdict = broken === null ? 'pass' : 'fail'
  const tookMs = Math.round(story.nowMs())
  viewer?.conclude(replayOutcome({ verdict, error: null, result, tookMs }, twin.says))
  const expectations = result.checks.map(({ name, passed }) => ({ name, isMet: passed }))
  return failuresOf(twin, { broken, expectations, checks: [] })
}

function failuresOf({ mustFail = [] }: NegativeControl, report: ChildReport): Attempt {
  const broken = new Set<string>()
  if (report.broken !== null) broken.add(report.broken)
  for (const { invariant, verdict } of report.checks)
    if (verdict === 'invalid') broken.add(invariant)
  for (const { name, isMet } of report.expectations) if (isMet === false) broken.add(name)
  const found = mustFail.filter((name) => broken.has(name))
  if (found.length > 0)
    return { isAsItShould: true, detail: `Failed as expected: ${labels(found)}.` }
  const instead = broken.size === 0 ? 'it passed' : `it failed ${labels([...broken])}`
  return {
    isAsItShould: false,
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
  const also = isShown && failures.isAsItShould ? `${failures.detail} ` : ''
  return {
    isAsItShould: isShown,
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
  const { execArgv, env } = ((await import(PLANTING)) as typeof Planting).plantedStart(plant)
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
