import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { RunViewer } from '../../fixture/dashboard/replay/run-viewer.ts'
import {
  formatTestCases,
  toControlCase,
  type JUnitTestCase,
} from '../../scenarios/chaos/report-junit.ts'
import { formatControl } from '../../scenarios/chaos/internal.ts'
import {
  IS_CLONE,
  jittered,
  listJson,
  listText,
  planResult,
  releasedName,
  runNegativeControl,
  runOptions,
  runPlanScenario,
  runProgram,
  runProgramControls,
  SCENARIOS,
  verdictLine,
  withInvariantCodes,
  type CatalogueEntry,
  type ControlResult,
  type PlanScenario,
  type ProgramScenario,
  type RunChoice,
  type RunFlags,
  type CatalogueRunOptions as ParsedOptions,
  type SeedResult,
} from '../../scenarios/catalogue/index.ts'
import { ConfigError, hasErrorCode, messageOf } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { colors } from '../../src/real/colors.ts'
import { printWarning } from '../print-problem.ts'
import { INTERRUPTED, listenForShutdown } from '../shutdown.ts'
import { writeOutput } from '../../src/real/output-file.ts'
import type { ViewFlags } from './run-flags.ts'
import { viewRuns } from './view-runs.ts'

const FAILURE_EXIT_CODE = 1

interface RunOptions extends ParsedOptions {
  readonly viewer: RunViewer | undefined
}

/** Lists the catalogue, or runs one of its scenarios and sets the exit code. */
export async function runBuiltin(
  name: string | undefined,
  flags: RunFlags & ViewFlags,
): Promise<void> {
  if (name === undefined || flags.list === true) {
    const list = flags.json === true ? await listJson(SCENARIOS) : listText(SCENARIOS)
    process.stdout.write(`${list}\n`)
    return
  }
  const scenario = scenarioNamed(name)
  const options = runOptions(scenario, flags)
  if (options.junit !== undefined) writeOutput('--junit', options.junit, '')
  await viewRuns(flags, { isSimulated: options.mode === 'sim' }, async (viewer) => {
    await runUntilInterrupted(scenario, { ...options, viewer })
    return true
  })
}

async function runUntilInterrupted(scenario: CatalogueEntry, options: RunOptions): Promise<void> {
  // A simulation never yields to a signal handler, and has nothing to clean up.
  const stop = options.mode === 'sim' ? null : listenForShutdown({ stopsOnStdinEnd: false })
  void stop?.requested.then(() => {
    process.stderr.write('kafkette: interrupted\n')
    // The `exit` handlers kill the child processes and remove the temporary directories.
    process.exit(INTERRUPTED)
  })
  try {
    const cases = await runAs(scenario, options)
    const { junit } = options
    if (junit !== undefined) writeOutput('--junit', junit, formatTestCases(scenario.name, cases))
    process.exitCode = cases.every(({ problem }) => problem === null) ? 0 : FAILURE_EXIT_CODE
  } catch (error) {
    throw hasErrorCode(error, 'MISSING_REQUIREMENT') ? new ConfigError(messageOf(error)) : error
  } finally {
    stop?.release()
  }
}

function scenarioNamed(name: string): CatalogueEntry {
  const found = SCENARIOS.find((candidate) => candidate.name === name)
  if (found !== undefined) return found
  const names = SCENARIOS.map((candidate) => candidate.name)
  const near = didYouMean(name, names) || didYouMean(startingWith(name, names), names)
  throw new ConfigError(`unknown scenario "${name}"${near}\n${listText(SCENARIOS)}`)
}

/** Completes a prefix to a scenario name, or returns it unchanged. */
function startingWith(text: string, names: readonly string[]): string {
  return names.find((name) => name.startsWith(text)) ?? text
}

async function runAs(
  scenario: CatalogueEntry,
  options: RunOptions,
): Promise<readonly JUnitTestCase[]> {
  if (options.negativeControls) return runControls(scenario, options)
  if (options.seeds.first !== options.seeds.last) return runMany(scenario, options)
  const result = await runSeed(scenario, choiceOf(options), options)
  options.viewer?.keep()
  writeOut(result, options)
  process.stdout.write(options.json ? `${result.json}\n` : result.text)
  return [result.testCase]
}

async function runSeed(
  scenario: CatalogueEntry,
  choice: RunChoice,
  options: RunOptions,
): Promise<SeedResult> {
  const { mode, records, seeds, json, isJittered, verbose = false } = options
  const isSingle = seeds.first === seeds.last
  const run = async (program: Promise<ProgramScenario>): Promise<SeedResult> =>
    runProgram(scenario, await program, choice, (line) => {
      if (isSingle && !json) process.stdout.write(`${line}\n`)
    })
  if (!('plan' in scenario)) return run(scenario.program())
  if (records !== null && scenario.bulkProgram) return run(scenario.bulkProgram(records))
  // Only a plan has fault times that a range of seeds can shift.
  if (mode === 'real' && isSingle && scenario.program) return run(scenario.program())
  const plan = scenario.plan(choice.seed)
  const { report } = await runPlanScenario(scenario, isJittered ? jittered(plan) : plan, choice)
  return planResult(report, verbose)
}

/** Prints one line per failed seed, followed by the totals. */
async function runMany(
  scenario: CatalogueEntry,
  options: RunOptions,
): Promise<readonly JUnitTestCase[]> {
  const { first, last } = options.seeds
  const cases: JUnitTestCase[] = []
  const failures: Pick<SeedResult, 'seed' | 'broken' | 'reason'>[] = []
  const warnings = new Set<string>()
  for (let seed = first; seed <= last; seed += 1) {
    // The replay shows the first failure, so later seeds are recorded only to show a plan live.
    const isLive = options.mode !== 'sim' && 'plan' in scenario && options.records === null
    const viewer = failures.length === 0 || isLive ? options.viewer : undefined
    const result = await runSeed(scenario, { ...choiceOf(options), seed, viewer }, options)
    cases.push(result.testCase)
    if (result.warning !== undefined) warnings.add(result.warning)
    if (failures.length === 0) {
      viewer?.keep(
        result.verdict === 'pass'
          ? `Seeds ${first} to ${last} passed, and seed ${seed} is the last.`
          : `Seed ${seed} is the first of the seeds ${first} to ${last} that failed.`,
      )
    }
    if (result.verdict === 'pass') continue
    failures.push({ seed, broken: result.broken, reason: result.reason })
    writeOut(result, options)
    if (!options.json)
      process.stdout.write(`seed ${seed} ${verdictLine(result)}: ${result.summary}\n`)
  }
  const [runs, failed] = [cases.length, failures.length]
  const end = {
    verdict: failed === 0 ? 'pass' : 'fail',
    broken: failures[0]?.broken ?? null,
  } as const
  const warning = warnings.size === 0 ? undefined : [...warnings].join('\n')
  const lines = [`${runs - failed} of ${runs} seeds passed`, ...warnings, verdictLine(end)]
  const json = { scenario: scenario.name, mode: options.mode, runs, failed, ...end, failures }
  process.stdout.write(
    options.json
      ? `${JSON.stringify({ ...json, warning }, withInvariantCodes)}\n`
      : `${lines.join('\n')}\n`,
  )
  return cases
}

async function runControls(
  scenario: CatalogueEntry,
  options: RunOptions,
): Promise<readonly JUnitTestCase[]> {
  warnOfIgnoredFlags(options)
  const running =
    'plan' in scenario
      ? runPlanControls(scenario, options)
      : await runProgramControls(scenario, await scenario.program(), choiceOf(options))
  const results: ControlResult[] = []
  const cases: JUnitTestCase[] = []
  for await (const result of running) {
    results.push(result)
    cases.push(toControlCase(result, result))
    if (!options.json) process.stdout.write(`${formatControl(result, result.seed)}\n`)
  }
  if (results.length === 0) {
    throw new ConfigError(
      `Scenario "${scenario.name}" has no negative controls to run in ${options.mode} mode`,
    )
  }
  const missed = results.find(({ isDetected }) => !isDetected)
  const verdict = missed === undefined ? 'pass' : 'fail'
  const broken = missed === undefined ? null : `twin ${releasedName(missed.name)}`
  const twins = results.map(({ name, description, seed, isDetected, detail }) => ({
    twin: releasedName(name),
    says: description,
    seed,
    isAsItShould: isDetected,
    detail,
  }))
  process.stdout.write(
    options.json
      ? `${JSON.stringify({ scenario: scenario.name, verdict, broken, twins })}\n`
      : `${verdictLine({ verdict, broken })}\n`,
  )
  return cases
}

function warnOfIgnoredFlags({ out, records, verbose, isJittered, seeds }: RunOptions): void {
  for (const [flag, value] of Object.entries({ out, records, verbose })) {
    if ((value ?? null) !== null) printWarning(`--${flag} has no effect with --negative-controls`)
  }
  if (isJittered) printWarning(`with --negative-controls, --seeds acts as --seed ${seeds.first}`)
}

async function* runPlanControls(
  scenario: PlanScenario,
  options: RunOptions,
): AsyncIterable<ControlResult> {
  const choice = choiceOf(options)
  // A mutant needs its own process, which only simulation mode provides.
  const isSimulated = options.mode === 'sim'
  const controls = scenario.negativeControls.filter(({ name, mutant }) => {
    if (mutant === undefined || (isSimulated && IS_CLONE)) return true
    if (isSimulated) printWarning(`skipping "${name}": its mutant is available only in a clone`)
    return false
  })
  // A control with a mutant runs in another process, which the viewer cannot observe.
  const hasOnlyMutants = controls.length > 0 && controls.every(({ mutant }) => mutant !== undefined)
  if (options.viewer !== undefined && hasOnlyMutants) {
    throw new ConfigError(
      `The negative controls of "${scenario.name}" apply mutants, which --html and --dashboard cannot show`,
    )
  }
  let shown: ControlResult | null = null
  for (const control of controls) {
    const result = await runNegativeControl(scenario, control, choice)
    // The replay shows the first control that did not fail as expected, or else the first of all.
    const isPreferred = shown === null || (shown.isDetected && !result.isDetected)
    if (control.mutant === undefined && isPreferred) {
      shown = result
      // Such a run may pass, but the scenario's conclusion does not apply to it.
      if (control.mustFail === undefined) options.viewer?.conclude({ summary: control.description })
      options.viewer?.keep(`This is the negative control "${control.name}".`, result.detail)
    }
    yield result
  }
}

function choiceOf(options: RunOptions): RunChoice {
  return {
    mode: options.mode,
    seed: options.seeds.first,
    bootstrapServers: options.bootstrapServer ?? null,
    viewer: options.viewer,
    onNotice: (text) => {
      if (!options.json) process.stderr.write(`${colors.dim(text)}\n`)
    },
  }
}

/** With several seeds, each failure overwrites the files of the previous one. */
function writeOut(result: SeedResult, { out }: RunOptions): void {
  if (out === undefined) return
  mkdirSync(out, { recursive: true })
  const files = { 'verdict.json': `${result.json}\n`, ...result.files() }
  for (const [name, text] of Object.entries(files)) writeOutput('--out', join(out, name), text)
}
