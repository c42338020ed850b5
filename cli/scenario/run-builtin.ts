import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { withInvariantCodes } from '../../simulator/invariants.ts'
import type { RunViewer } from '../../fixture/dashboard/replay/run-viewer.ts'
import { ConfigError, hasErrorCode, messageOf } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { colors } from '../../src/real/colors.ts'
import { SCENARIOS } from '../../scenarios/catalogue.ts'
import { displayName } from '../../scenarios/lib/display-names.ts'
import { jittered } from '../../scenarios/lib/jitter.ts'
import { listJson, listText } from '../../scenarios/lib/list.ts'
import {
  replayOutcome,
  reportJson,
  reportText,
  type Report,
} from '../../scenarios/lib/play-report.ts'
import {
  failureReason,
  planReportJson,
  planReportText,
  timelineMarkdown,
  verdictLine,
} from '../../scenarios/lib/plan-report-text.ts'
import { runScenario, type PlanReport, type RunChoice } from '../../scenarios/lib/plan-run.ts'
import {
  runOptions,
  type RunFlags,
  type RunOptions as ParsedOptions,
} from '../../scenarios/lib/run-options.ts'
import type { Play, Scenario, ScenarioResult } from '../../scenarios/lib/scenario.ts'
import { LiveTimeline } from '../../scenarios/lib/live-timeline.ts'
import {
  canRunNegativeControl,
  needsClone,
  runNegativeControl,
  type NegativeControlReport,
} from '../../scenarios/lib/negative-controls.ts'
import { printWarning } from '../print-problem.ts'
import { INTERRUPTED, listenForShutdown } from '../shutdown.ts'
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
    process.stdout.write(`${flags.json === true ? listJson(SCENARIOS) : listText(SCENARIOS)}\n`)
    return
  }
  const scenario = scenarioNamed(name)
  const options = runOptions(scenario, flags)
  await viewRuns(flags, { isSimulated: options.mode === 'sim' }, async (viewer) => {
    await runUntilInterrupted(scenario, { ...options, viewer })
    return true
  })
}

async function runUntilInterrupted(scenario: Scenario, options: RunOptions): Promise<void> {
  // A simulation never yields to a signal handler, and has nothing to clean up.
  const stop = options.mode === 'sim' ? null : listenForShutdown({ stopsOnStdinEnd: false })
  void stop?.requested.then(() => {
    process.stderr.write('kafkette: interrupted\n')
    // The `exit` handlers kill the child processes and remove the temporary directories.
    process.exit(INTERRUPTED)
  })
  try {
    process.exitCode = (await runAs(scenario, options)) ? 0 : FAILURE_EXIT_CODE
  } catch (error) {
    throw hasErrorCode(error, 'MISSING_REQUIREMENT') ? new ConfigError(messageOf(error)) : error
  } finally {
    stop?.release()
  }
}

function scenarioNamed(name: string): Scenario {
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

function runAs(scenario: Scenario, options: RunOptions): Promise<boolean> {
  if (options.wantsTwins) return runTwins(scenario, options)
  const { first, last } = options.seeds
  const { play, bulk } = scenario
  const { records } = options
  if (records !== null && bulk !== null) {
    return runPlay(scenario, (story, viewer) => bulk(story, records, viewer), options)
  }
  if (first !== last) return runMany(scenario, options)
  if (options.mode === 'real' && play !== null) return runPlay(scenario, play, options)
  return runOnce(scenario, options)
}

async function runOnce(scenario: Scenario, options: RunOptions): Promise<boolean> {
  const plan = scenario.plan(options.seeds.first)
  const { report } = await runScenario(
    scenario,
    options.isJittered ? jittered(plan) : plan,
    choiceOf(options),
  )
  options.viewer?.keep()
  writeOut(report, options)
  process.stdout.write(
    options.isJson ? `${planReportJson(report)}\n` : planReportText(report, options.isVerbose),
  )
  return report.verdict === 'pass'
}

/** Prints one line per failed seed, followed by the totals. */
async function runMany(scenario: Scenario, options: RunOptions): Promise<boolean> {
  const { first, last } = options.seeds
  const failed: PlanReport[] = []
  for (let seed = first; seed <= last; seed += 1) {
    const plan = jittered(scenario.plan(seed))
    // The replay shows the first failure, so later seeds are not recorded unless they are live.
    const viewer = failed.length > 0 && options.mode === 'sim' ? undefined : options.viewer
    const { report } = await runScenario(scenario, plan, { ...choiceOf(options), seed, viewer })
    if (failed.length === 0) {
      viewer?.keep(
        report.verdict === 'pass'
          ? `Seeds ${first} to ${last} passed, and seed ${seed} is the last.`
          : `Seed ${seed} is the first of the seeds ${first} to ${last} that failed.`,
      )
    }
    if (report.verdict === 'pass') continue
    failed.push(report)
    writeOut(report, options)
    if (options.isJson) continue
    process.stdout.write(`seed ${seed} ${verdictLine(report)}: ${failureReason(report)}\n`)
  }
  const runs = last - first + 1
  const summary = { scenario: scenario.name, mode: options.mode, runs, failed: failed.length }
  const [worst] = failed
  const verdict = { verdict: worst === undefined ? 'pass' : 'fail', broken: worst?.broken ?? null }
  if (options.isJson) {
    const seeds = failed.map(({ seed, broken, reason }) => ({ seed, broken, reason }))
    process.stdout.write(
      `${JSON.stringify({ ...summary, ...verdict, failures: seeds }, withInvariantCodes)}\n`,
    )
  } else {
    const line =
      worst === undefined ? verdictLine({ verdict: 'pass', broken: null }) : verdictLine(worst)
    process.stdout.write(`${runs - failed.length} of ${runs} seeds passed\n${line}\n`)
  }
  return worst === undefined
}

async function runTwins(scenario: Scenario, options: RunOptions): Promise<boolean> {
  const choice = choiceOf(options)
  const twins = scenario.twins.filter((twin) => canRunNegativeControl(twin, choice))
  for (const { name } of scenario.twins.filter((twin) => needsClone(twin, choice))) {
    printWarning(`skipping "${displayName(name)}": its mutant is available only in a clone`)
  }
  if (twins.length === 0) {
    throw new ConfigError(
      `Scenario "${scenario.name}" has no negative controls to run in ${options.mode} mode`,
    )
  }
  // A control with a mutant runs in another process, which the viewer cannot observe.
  if (options.viewer !== undefined && twins.every(({ plant }) => plant !== undefined)) {
    throw new ConfigError(
      `The negative controls of "${scenario.name}" apply mutants, which --html and --dashboard cannot show`,
    )
  }
  const reports = []
  let shown: NegativeControlReport | null = null
  for (const twin of twins) {
    const report = await runNegativeControl(scenario, twin, choice)
    reports.push(report)
    // The replay shows the first control that did not fail as expected, or else the first of all.
    const isPreferred = shown === null || (shown.isAsItShould && !report.isAsItShould)
    if (twin.plant === undefined && isPreferred) {
      shown = report
      // Such a run may pass, but the scenario's lesson does not hold for it.
      if (twin.mustFail === undefined) options.viewer?.conclude({ summary: twin.says })
      options.viewer?.keep(
        `This is the negative control "${displayName(twin.name)}".`,
        report.detail,
      )
    }
    if (options.isJson) continue
    const mark = report.isAsItShould ? colors.green('ok  ') : colors.red('FAIL')
    process.stdout.write(
      `${mark} Negative control "${displayName(report.twin)}", seed ${report.seed}\n` +
        `     ${report.says}\n     ${report.detail}\n`,
    )
  }
  const odd = reports.find(({ isAsItShould }) => !isAsItShould)
  const verdict = odd === undefined ? 'pass' : 'fail'
  const broken = odd === undefined ? null : `twin ${odd.twin}`
  process.stdout.write(
    options.isJson
      ? `${JSON.stringify({ scenario: scenario.name, verdict, broken, twins: reports })}\n`
      : `${verdictLine({ verdict, broken })}\n`,
  )
  return odd === undefined
}

async function runPlay(scenario: Scenario, play: Play, options: RunOptions): Promise<boolean> {
  const story = new LiveTimeline({ isSilent: options.isJson })
  let result: ScenarioResult | null = null
  let error: string | null = null
  try {
    result = await play(story, options.viewer)
  } catch (thrown) {
    error = messageOf(thrown)
  }
  const failed = result?.checks.find((check) => !check.passed)
  const hasPassed = result !== null && failed === undefined
  const report: Report = {
    scenario: scenario.name,
    verdict: hasPassed ? 'pass' : 'fail',
    broken: failed?.name ?? (error === null ? null : 'error'),
    tookMs: Math.round(story.nowMs()),
    result,
    error,
    story: story.lines,
  }
  options.viewer?.conclude(replayOutcome(report, scenario.lesson))
  options.viewer?.keep()
  process.stdout.write(options.isJson ? `${reportJson(report)}\n` : reportText(report))
  if (options.outDirectory !== null) {
    mkdirSync(options.outDirectory, { recursive: true })
    writeFileSync(join(options.outDirectory, 'verdict.json'), `${reportJson(report)}\n`)
    const lines = report.story.map(({ atMs, text }) => `- ${(atMs / 1000).toFixed(2)} s: ${text}`)
    writeFileSync(
      join(options.outDirectory, 'story.md'),
      `# ${scenario.name}\n\n${lines.join('\n')}\n`,
    )
  }
  return hasPassed
}

function choiceOf(options: RunOptions): RunChoice {
  return {
    mode: options.mode,
    seed: options.seeds.first,
    bootstrapServers: options.bootstrapServers,
    viewer: options.viewer,
    onNotice: (text) => {
      if (!options.isJson) process.stderr.write(`${colors.dim(text)}\n`)
    },
  }
}

/** With several seeds, each failure overwrites the files of the previous one. */
function writeOut(report: PlanReport, { outDirectory }: RunOptions): void {
  if (outDirectory === null) return
  mkdirSync(outDirectory, { recursive: true })
  writeFileSync(join(outDirectory, 'verdict.json'), `${planReportJson(report)}\n`)
  const entries = report.history.map((entry) => JSON.stringify(entry))
  writeFileSync(join(outDirectory, 'history.jsonl'), `${entries.join('\n')}\n`)
  writeFileSync(join(outDirectory, 'story.md'), timelineMarkdown(report))
}
