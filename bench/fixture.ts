// Measures the cost of a test cluster: startup, reset, fork and memory. Each figure comes from
// new processes that load the built package.
//
//   npm run bench fixture [REPEATS] [BASELINE]
//
// BASELINE is the directory of another built checkout. Its runs alternate with ours.
import { execFileSync } from 'node:child_process'
import { existsSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { rounded } from './support/figures.ts'
import type { Cost, Figures } from './support/fixture-once.ts'

const ROOT = resolve(import.meta.dirname, '..')
const ONCE = join(import.meta.dirname, 'support/fixture-once.ts')
/** Only these tasks get `--expose-gc`, because any V8 flag slows down Node's own startup. */
const MEMORY_TASKS = new Set(['bare', 'idle', 'inTurn'])
/** The number of processes for each figure that is sampled repeatedly within a process. */
const ROUNDS = 4

const [repeatsText = '20', baseline] = process.argv.slice(3)
const repeats = Number(repeatsText)
if (!Number.isInteger(repeats) || repeats < 1) {
  throw new Error(`REPEATS must be a positive integer, but is "${repeatsText}"`)
}
const packages = baseline === undefined ? [ROOT] : [ROOT, resolve(baseline)]
for (const root of packages) {
  if (!existsSync(join(root, 'dist'))) throw new Error(`Run "npm run build" in ${root} first`)
}

// The `cold` task exits without stopping its cluster, so only `whole` writes the code cache.
for (const root of packages) {
  rmSync(join(root, 'node_modules/.cache/kafkette'), { recursive: true, force: true })
}
const firstStart = measure('cold', repeats)
for (const root of packages) run('whole', root)
console.table({
  'startup, first after installation': firstStart,
  'startup, warm code cache': measure('cold', repeats),
  'another cluster in the same process': measure('second', ROUNDS),
  'k.reset() after using a new topic': measure('reset', ROUNDS),
  'k.reset() after using an initial topic': measure('renew', ROUNDS),
  'k.fork() with 100,000 records': measure('fork', ROUNDS),
})

const inTurn = run<Figures>('inTurn')
const atOnce = run<Figures>('atOnce')
console.table({
  '3 idle brokers, MiB above bare Node': rounded(
    run<Figures>('idle')['memoryMiB']! - run<Figures>('bare')['memoryMiB']!,
  ),
  '100 consecutive clusters, handles left': inTurn['handles'],
  '100 consecutive clusters, heap growth in MiB': rounded(inTurn['heapMiB']!),
  '20 concurrent clusters, correct reads': atOnce['right'],
  '20 concurrent clusters, total ms': rounded(atOnce['ms']!),
})

function measure(task: string, processes: number): Figures {
  const samples = packages.map((root) => ({ root, costs: [] as Cost[] }))
  for (let round = 0; round < processes; round += 1) {
    for (const { root, costs } of round % 2 === 0 ? samples : samples.toReversed()) {
      costs.push(...run<readonly Cost[]>(task, root))
    }
  }
  const [ours = [], theirs] = samples.map(({ costs }) => costs)
  const medianMs = median(ours, 'ms')
  const figures = { 'median ms': medianMs, 'median CPU ms': median(ours, 'cpuMs') }
  if (theirs === undefined) return figures
  const baselineMs = median(theirs, 'ms')
  return { ...figures, 'baseline ms': baselineMs, ratio: rounded(medianMs / baselineMs) }
}

function run<T>(task: string, root: string = ROOT): T {
  const flags = MEMORY_TASKS.has(task) ? ['--expose-gc'] : []
  const args = [...flags, '--disable-warning=ExperimentalWarning', ONCE, task, repeatsText, root]
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as T
}

function median(costs: readonly Cost[], field: keyof Cost): number {
  const sorted = costs.map((cost) => cost[field]).sort((a, b) => a - b)
  return rounded(sorted[Math.floor(sorted.length / 2)]!)
}
