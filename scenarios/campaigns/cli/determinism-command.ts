import {
  checkDeterminism,
  totalRuns,
  VARIANTS,
  type RunDifference,
} from '../campaign/determinism.ts'
import { runInProcess, otherNodes } from '../campaign/determinism-process.ts'
import { plainSources } from '../campaign/plain-sources.ts'
import { createProgress } from '../campaign/progress.ts'
import type { SimOptions } from './options.ts'

/** Returns whether every seed gave the same trace in all of its runs. */
export async function determinismCommand(
  options: SimOptions,
  count: number,
  signal: AbortSignal,
): Promise<boolean> {
  const { profile, size, from, workers } = options
  const nodes = await otherNodes(signal)
  using plain = plainSources()
  const environments = [...VARIANTS, ...nodes.found]
  const seeds = Array.from({ length: count }, (_, index) => from + index)
  const total = totalRuns({ seeds, environments })
  const progress = createProgress(total, 'runs')
  for (const line of nodes.skipped) progress.print(line)
  let differences = 0
  const result = await checkDeterminism({
    swarm: { profile, size },
    seeds,
    workers,
    environments,
    signal,
    runTask: (task, where) => runInProcess(task, where, { plain, signal }),
    onRuns: (runs) => progress.show(runs, `${differences} differences`),
    onDifference: (difference) => {
      differences += 1
      for (const line of differenceLines(difference)) progress.print(line)
    },
  })
  progress.end()
  const ways = ['twice in one process', 'A-B-A', 'in a fresh process']
  const sampled = environments.map(({ name }) => name)
  const isGood = result.differences.length === 0 && !signal.aborted
  if (options.json === true) {
    // JSON output has always called the explanation `story`.
    const found = result.differences.map(({ explanation, ...rest }) => ({
      ...rest,
      story: explanation,
    }))
    process.stdout.write(
      `${JSON.stringify({ ...result, differences: found, ways, sampled, skipped: nodes.skipped }, null, 2)}\n`,
    )
    return isGood
  }
  process.stdout.write(
    [
      'Each seed ran twice in one process, after a different seed, and in a fresh process.',
      `A sample also ran with: ${sampled.join(', ')}`,
      `${result.seeds} seeds, ${result.runs} of ${total} runs, ${result.differences.length} differences`,
      `verdict: ${isGood ? 'pass' : 'fail'}`,
      '',
    ].join('\n'),
  )
  return isGood
}

function differenceLines({ seed, where, explanation }: RunDifference): readonly string[] {
  return [
    `seed ${seed}: ${where} differs from the first run`,
    ...explanation.map((line) => `  ${line}`),
  ]
}
