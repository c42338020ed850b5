// Measures the cost of a test cluster: startup, a test, reset, fork and memory. Each figure comes from
// new processes that load the built package.
//
// The baseline is the directory of another built checkout. Its processes alternate with ours, and
// the ratio is the median of its figure divided by ours in each pair, which cancels changes in the
// machine's load. There is no warm-up, because a test file pays for a new process.
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { Command } from 'commander'
import { removeTree } from '../src/real/remove-files.ts'
import { compareSides } from './support/compared-figure.ts'
import { buildPackage } from './support/contenders.ts'
import type { NamedFigures } from './support/figures.ts'
import type { Cost } from './support/fixture-once.ts'
import { jsonOption, printMeasurements, type Measurement } from './support/measurement.ts'
import { positiveInteger } from './support/options.ts'
import { inTurn } from './support/pairs.ts'

const ROOT = resolve(import.meta.dirname, '..')
const ONCE = join(import.meta.dirname, 'support/fixture-once.ts')
/** Only these tasks get `--expose-gc`, because any V8 flag slows down Node's own startup. */
const MEMORY_TASKS = new Set(['bare', 'idle', 'inTurn'])
/** The number of processes for memory, and for each figure that a process samples repeatedly. */
const ROUNDS = 4
const CONCURRENT_CLUSTERS = 20
const SIDES = [{ name: 'Kafkette' }, { name: 'baseline' }]

interface Options {
  readonly startup?: true
  readonly tests?: true
  readonly trace?: true
  readonly package?: string
  readonly json?: true
}

interface Subject {
  readonly root: string
  readonly hasTraces: boolean
}

const program = new Command('npm run bench fixture --')
  .argument('[repeats]', 'samples of each startup, and in each other process', positiveInteger, 20)
  .argument('[baseline]', 'another built checkout to compare with')
  .option('--startup', 'measure only the startup')
  .option('--tests', 'measure only the startup and a passing test')
  .option('--trace', 'turn traces on, except in the baseline')
  .option('--package <directory>', 'measure an installed package instead of this checkout')
  .addOption(jsonOption())
  .parse(process.argv.slice(3), { from: 'user' })
const options = program.opts<Options>()
const [repeats, baseline] = program.processedArgs as [number, string | undefined]

if (options.package === undefined) buildPackage()
const ours: Subject = { root: resolve(options.package ?? ROOT), hasTraces: options.trace === true }
const subjects =
  baseline === undefined ? [ours] : [ours, { root: resolve(baseline), hasTraces: false }]
for (const { root } of subjects) {
  if (!existsSync(join(root, 'dist'))) program.error(`Run "npm run build" in ${root} first`)
}

const measurements = measureStartup()
if (!options.startup) measurements.push(...time('test', 'a passing test with kafkajs', repeats))
if (!options.startup && !options.tests) {
  measurements.push(
    ...time('second', 'another cluster in the same process', ROUNDS),
    ...time('reset', 'k.reset() after using a new topic', ROUNDS),
    ...time('renew', 'k.reset() after using an initial topic', ROUNDS),
    ...time('fork', 'k.fork() with 100,000 records', ROUNDS),
    ...measureResources(),
  )
}
printMeasurements(measurements, options.json)

function measureStartup(): Measurement[] {
  // The `cold` task exits without stopping its cluster, so only `whole` writes the code cache.
  for (const { root } of subjects) removeTree(join(root, 'node_modules/.cache/kafkette'))
  const cold = time('cold', 'startup, first after installation', repeats)

  for (const subject of subjects) run('whole', subject)
  return [...cold, ...time('warm', 'startup, warm code cache', repeats, 'cold')]
}

function measureResources(): readonly Measurement[] {
  const memoryOf = (task: string, subject: Subject): number =>
    run<NamedFigures>(task, subject)['memoryMiB']!
  const memory = sample(ROUNDS, (each) => [memoryOf('idle', each) - memoryOf('bare', each)])

  const { handles, heapMiB } = run<NamedFigures>('inTurn', ours)
  const { right, ms } = run<NamedFigures>('atOnce', ours)
  if (right !== CONCURRENT_CLUSTERS) {
    throw new Error(`Expected ${CONCURRENT_CLUSTERS} clusters to read their record, not ${right}`)
  }

  return [
    toMeasurement('memory', '3 idle brokers, above bare Node', 'MiB', memory),
    toMeasurement('leak.handles', '100 consecutive clusters, left open', 'handles', [[handles!]]),
    toMeasurement('leak.heap', '100 consecutive clusters, heap growth', 'MiB', [[heapMiB!]]),
    toMeasurement('concurrent', `${CONCURRENT_CLUSTERS} concurrent clusters`, 'ms', [[ms!]]),
  ]
}

/** Measures the elapsed time and the CPU time of a task. */
function time(id: string, name: string, processes: number, task = id): readonly Measurement[] {
  const costs = sample(processes, (subject) => run<readonly Cost[]>(task, subject))
  const valuesOf = (field: keyof Cost): number[][] =>
    costs.map((own) => own.map((cost) => cost[field]))

  return [
    toMeasurement(id, name, 'ms', valuesOf('ms')),
    toMeasurement(`${id}.cpu`, name, 'CPU ms', valuesOf('cpuMs')),
  ]
}

/** Returns the samples of each subject. */
function sample<T>(rounds: number, take: (subject: Subject) => readonly T[]): readonly T[][] {
  const samples = new Map(subjects.map((subject) => [subject, [] as T[]]))
  for (let round = 0; round < rounds; round += 1) {
    for (const subject of inTurn(subjects, round)) samples.get(subject)!.push(...take(subject))
  }
  return [...samples.values()]
}

function run<T>(task: string, { root, hasTraces }: Subject): T {
  const flags = MEMORY_TASKS.has(task) ? ['--expose-gc'] : []
  const args = [...flags, '--no-warnings', ONCE, task, String(repeats), root]
  const env = { ...process.env, KAFKETTE_TRACE: String(hasTraces) }
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8', env })) as T
}

function toMeasurement(
  id: string,
  name: string,
  unit: string,
  valuesBySide: readonly (readonly number[])[],
): Measurement {
  return compareSides({ id: `fixture.${id}`, name, unit, better: 'lower' }, SIDES, valuesBySide)
}
