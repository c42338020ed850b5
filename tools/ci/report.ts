// The text that a run prints when a step ends, and when the run ends.
import type { Step } from './pipeline.ts'

export interface Result {
  readonly step: Step
  readonly outcome: 'passed' | 'failed' | 'interrupted'
  readonly output: string
  /** Absent unless the step ran to its end. */
  readonly seconds?: { readonly start: number; readonly wall: number; readonly cpu: number }
}

const COUNTS = /^(\d+) passed, (\d+) failed, (\d+) skipped/gm
/** In a fresh clone, `.ci/run` installs the project's Node before this process starts. */
const BOOTSTRAP_SECONDS = Number(process.env['CI_BOOTSTRAP_SECONDS'] ?? 0)

export function readElapsedSeconds(): number {
  return BOOTSTRAP_SECONDS + Math.floor(process.uptime())
}

export function formatOutput({ step, outcome, output, seconds }: Result): string {
  const title = outcome === 'passed' ? `passed in ${seconds?.wall} s` : outcome.toUpperCase()
  return `\n== ${step.name}: ${title}\n${output}`.trimEnd()
}

export function formatSummary(results: readonly Result[], omitted: readonly string[]): string {
  const { passed = [], failed, interrupted = [] } = Object.groupBy(results, (each) => each.outcome)
  const lines = formatTable(results)

  if (omitted.length > 0) {
    lines.push('\nNot run (.ci/run --all adds these steps):')
    lines.push(...omitted.join(' ').match(/\S.{0,98}(?= |$)/g)!)
  }

  // After a failure, the run itself has interrupted the other lanes.
  const last = passed.filter(({ step }) => step.sharing === 'last')
  lines.push(...[...last, ...(failed ?? interrupted)].map(formatOutput))
  if (failed) lines.push(`\nFailed steps: ${failed.map(({ step }) => step.name).join(' ')}`)

  return lines.join('\n')
}

function formatTable(results: readonly Result[]): string[] {
  const wall = readElapsedSeconds()
  const lines = [`\n== ${wall} s in total`, formatRow('step (seconds)', ['start', 'wall', 'CPU'])]
  let totalCpu = 0
  let totalCounts = [0, 0, 0]

  for (const { step, output, seconds } of results) {
    if (seconds === undefined) continue

    const counts = [...output.matchAll(COUNTS)].at(-1)?.slice(1).map(Number)
    lines.push(formatRow(step.name, [seconds.start, seconds.wall, seconds.cpu], counts))
    totalCpu += seconds.cpu
    totalCounts = totalCounts.map((total, index) => total + (counts?.[index] ?? 0))
  }

  return [...lines, formatRow('total', ['', wall, totalCpu], totalCounts)]
}

function formatRow(name: string, times: (string | number)[], counts?: readonly number[]): string {
  const columns = [name.padEnd(28), ...times.map((time) => String(time).padStart(6))].join(' ')
  if (counts === undefined) return columns

  const [passed, failed, skipped] = counts
  return `${columns}  ${passed} passed, ${failed} failed, ${skipped} skipped`
}
