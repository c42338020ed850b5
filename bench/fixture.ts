// Measures the cost of a test cluster: startup, a test, reset, fork and memory. Each figure comes from
// new processes that load the built package.
//
//   npm run bench -- fixture [REPEATS] [BASELINE] [--startup] [--tests] [--trace] [--package DIR]
//
// BASELINE is the directory of another built checkout. Its runs alternate with ours, and the ratio
// is the median of the ratios of consecutive runs, which cancels changes in the machine's load.
// --startup measures only the first two rows, and --tests the first three. --trace turns traces
// on, except in the baseline. --package measures an installed package instead of this checkout.
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { buildPackage } from './support/contenders.ts'
import { median, rounded, type NamedFigures } from './support/figures.ts'
import type { Cost } from './support/fixture-once.ts'
import { removeTree } from '../src/real/remove-files.ts'
import { positiveInteger } from './support/options.ts'

const ROOT = resolve(import.meta.dirname, '..')
const ONCE = join(import.meta.dirname, 'support/fixture-once.ts')
/** Only these tasks get `--expose-gc`, because any V8 flag slows down Node's own startup. */
const MEMORY_TASKS = new Set(['bare', 'idle', 'inTurn'])
/** The number of processes for each figure that is sampled repeatedly within a process. */
const ROUNDS = 4

const { values, positionals } = parseArgs({
  args: process.argv.slice(3),
  options: {
    startup: { type: 'boolean', default: false },
    tests: { type: 'boolean', default: false },
    trace: { type: 'boolean', default: false },
    package: { type: 'string' },
  },
  allowPositionals: true,
})
const [repeatsText = '20', baseline] = positionals
const repeats = positiveInteger(repeatsText)

interface Subject {
  readonly root: string
  readonly hasTraces: boolean
}

if (values.package === undefined) buildPackage()
const measured: Subject = { root: resolve(values.package ?? ROOT), hasTraces: values.trace }
const packages =
  baseline === undefined ? [measured] : [measured, { root: resolve(baseline), hasTraces: false }]
for (const { root } of packages) {
  if (!existsSync(join(root, 'dist'))) throw new Error(`Run "npm run build" in ${root} first`)
}

// The `cold` task exits without stopping its cluster, so only `whole` writes the code cache.
for (const { root } of packages) {
  removeTree(join(root, 'node_modules/.cache/kafkette'))
}
const firstStart = measure('cold', repeats)
for (const subject of packages) run('whole', subject)
const startup = {
  'startup, first after installation': firstStart,
  'startup, warm code cache': measure('cold', repeats),
  ...(!values.startup && { 'a passing test with kafkajs': measure('test', repeats) }),
}
if (values.startup || values.tests) {
  console.table(startup)
} else {
  console.table({
    ...startup,
    'another cluster in the same process': measure('second', ROUNDS),
    'k.reset() after using a new topic': measure('reset', ROUNDS),
    'k.reset() after using an initial topic': measure('renew', ROUNDS),
    'k.fork() with 100,000 records': measure('fork', ROUNDS),
  })
  console.table(measureResources())
}

function measureResources(): Readonly<Record<string, number | undefined>> {
  const inTurn = run<NamedFigures>('inTurn')
  const atOnce = run<NamedFigures>('atOnce')
  return {
    '3 idle brokers, MiB above bare Node': rounded(
      run<NamedFigures>('idle')['memoryMiB']! - run<NamedFigures>('bare')['memoryMiB']!,
    ),
    '100 consecutive clusters, handles left': inTurn['handles'],
    '100 consecutive clusters, heap growth in MiB': rounded(inTurn['heapMiB']!),
    '20 concurrent clusters, correct reads': atOnce['right'],
    '20 concurrent clusters, total ms': rounded(atOnce['ms']!),
  }
}

function measure(task: string, processes: number): Readonly<Record<string, number | string>> {
  const samples = packages.map((subject) => ({ subject, costs: [] as Cost[] }))
  for (let round = 0; round < processes; round += 1) {
    for (const { subject, costs } of round % 2 === 0 ? samples : samples.toReversed()) {
      costs.push(...run<readonly Cost[]>(task, subject))
    }
  }
  const [ours = [], theirs] = samples.map(({ costs }) => costs)
  const times = ours.map(({ ms }) => ms)
  const figures = {
    'median ms': medianOf(ours, 'ms'),
    'range ms': `${rounded(Math.min(...times))} to ${rounded(Math.max(...times))}`,
    'median CPU ms': medianOf(ours, 'cpuMs'),
  }
  if (theirs === undefined) return figures

  const ratios = ours.map(({ ms }, index) => ms / theirs[index]!.ms).sort((a, b) => a - b)
  const quartile = (number: number): number =>
    rounded(ratios[Math.floor((ratios.length * number) / 4)]!)
  return {
    ...figures,
    'baseline ms': medianOf(theirs, 'ms'),
    'CPU ratio': rounded(medianOf(ours, 'cpuMs') / medianOf(theirs, 'cpuMs')),
    ratio: quartile(2),
    quartiles: `${quartile(1)} to ${quartile(3)}`,
  }
}

function run<T>(task: string, { root, hasTraces }: Subject = measured): T {
  const flags = MEMORY_TASKS.has(task) ? ['--expose-gc'] : []
  const args = [...flags, '--no-warnings', ONCE, task, repeatsText, root]
  const env = { ...process.env, KAFKETTE_TRACE: String(hasTraces) }
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8', env })) as T
}

function medianOf(costs: readonly Cost[], field: keyof Cost): number {
  return rounded(median(costs.map((cost) => cost[field])))
}
