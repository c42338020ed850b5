// Runs a program of the catalogue with the public runner, and converts its report to the
// catalogue's JSON output.
import {
  runScenario,
  type RunOptions,
  type RunReport,
  type TimelineEntry,
} from '../../chaos/index.ts'
import { wrapSeed } from '../../chaos/limits.ts'
import { formatEntry, formatRun } from '../../chaos/report-text.ts'
import { toTestCase } from '../../chaos/report-junit.ts'
import type { ControlResult } from './negative-controls.ts'
import { verdictLine, type SeedResult } from './plan-report-text.ts'
import type { RunChoice } from './plan-run.ts'
import type { Listing, ProgramScenario } from './scenario.ts'

/** `onLine` receives each line of the timeline as it happens. */
export async function runProgram(
  { name, lesson }: Listing,
  program: ProgramScenario,
  choice: RunChoice,
  onLine: (line: string) => void,
): Promise<SeedResult> {
  const timeline: TimelineEntry[] = []
  const { runs } = await runScenario(
    { ...program.default, name },
    {
      ...runOptions(name, choice),
      onProgress: ({ atMs, text }) => {
        if (atMs === null) return
        timeline.push({ atMs, text })
        onLine(formatEntry({ atMs, text }))
      },
    },
  )
  const { seed } = choice
  const run = { ...(runs[0] as RunReport), seed }
  const { tookMs, violation } = run
  const { checks, ...results } = program.toJson?.(run) ?? {
    figures: run.figures,
    checks: run.checks,
  }
  const error = run.error ?? (violation?.kind === 'check' ? null : (violation?.summary ?? null))
  const broken = checks.find(({ passed }) => !passed)?.name ?? (error === null ? null : 'error')
  const verdict = run.verdict === 'pass' ? 'pass' : 'fail'
  if (verdict === 'pass') choice.viewer?.conclude({ summary: lesson })
  const json = {
    scenario: name,
    seed,
    verdict,
    broken,
    tookMs,
    error,
    story: timeline,
    ...results,
    checks,
  }
  const lines = timeline.map(({ atMs, text }) => `- ${(atMs / 1000).toFixed(2)} s: ${text}\n`)
  return {
    seed,
    verdict,
    broken,
    reason: error ?? violation?.summary ?? null,
    summary: error ?? violation?.summary ?? '',
    json: JSON.stringify(json),
    text: `\n${formatRun(run)}\nLesson: ${lesson}\n${verdictLine({ verdict, broken })}\n`,
    testCase: toTestCase(run),
    files: () => ({ 'story.md': `# ${name}\n\n${lines.join('')}` }),
  }
}

export async function runProgramControls(
  { name }: Listing,
  program: ProgramScenario,
  choice: RunChoice,
): Promise<readonly ControlResult[]> {
  if (program.default.negativeControls === undefined) return []
  const options = { ...runOptions(name, choice), negativeControls: true }
  const { runs } = await runScenario({ ...program.default, name }, options)
  return runs.flatMap(({ negativeControl, tookMs }) =>
    negativeControl === undefined ? [] : { ...negativeControl, seed: choice.seed, tookMs },
  )
}

function runOptions(name: string, { seed, viewer }: RunChoice): RunOptions {
  const rerun = (): string => `npx kafkette scenario ${name} --seed ${seed}`
  // The catalogue accepts larger seeds than the runner.
  return { seed: wrapSeed(seed), shrink: 0, viewer, rerun }
}
