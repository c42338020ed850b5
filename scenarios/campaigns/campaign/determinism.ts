import { messageOf } from '../../../src/base/errors.ts'
import { present } from '../../../src/base/assert.ts'
import type { Swarm } from '../../simulator/swarm/swarm-profile.ts'
import type { SeedTrace } from './run-seed.ts'

/** Processes start slowly, so long checks use large batches and short ones use small batches. */
const BATCHES = 50
const MIN_BATCH_SEEDS = 5
const MAX_BATCH_SEEDS = 200
/** V8 is ten times slower without its JIT compiler. */
const SLOW_SAMPLE = 3
const VARIANT_SAMPLE = 20
const ROWS_PER_CHECKPOINT = 10_000
const ROWS_SHOWN = 3
const LINES_OF_FAILURE = 12

/** The JSON argument of a process, which runs the seeds in order and returns their traces. */
export interface DeterminismTask {
  readonly swarm: Swarm
  readonly seeds: readonly number[]
  /** The rows to include in the last trace. */
  readonly rows?: { readonly fromRow: number; readonly toRow: number }
}

/** A process environment that must not affect the trace. */
export interface Environment {
  readonly name: string
  readonly execArgv: readonly string[]
  readonly env: Readonly<Record<string, string>>
  /** Path of another Node binary, or null for the current one. */
  readonly execPath: string | null
  readonly isSlow: boolean
  /** Runs pre-stripped sources, because type stripping needs WebAssembly. */
  readonly isPlain: boolean
}

export const PLAIN: Environment = {
  name: 'a fresh process',
  execArgv: [],
  env: {},
  execPath: null,
  isSlow: false,
  isPlain: false,
}

/** Other Node versions are added at run time. */
export const VARIANTS: readonly Environment[] = [
  { ...PLAIN, name: 'TZ=Asia/Kolkata', env: { TZ: 'Asia/Kolkata' } },
  { ...PLAIN, name: 'LANG=tr_TR.UTF-8', env: { LANG: 'tr_TR.UTF-8', LC_ALL: 'tr_TR.UTF-8' } },
  {
    ...PLAIN,
    name: 'a small heap',
    execArgv: ['--max-old-space-size=192', '--max-semi-space-size=1'],
  },
  { ...PLAIN, name: '--jitless', execArgv: ['--jitless'], isSlow: true, isPlain: true },
]

/** Two runs of one seed that were not the same. */
export interface RunDifference {
  readonly seed: number
  /** How the second run differed from the first. */
  readonly where: string
  readonly explanation: readonly string[]
}

export interface DeterminismOptions {
  readonly swarm: Swarm
  readonly seeds: readonly number[]
  readonly workers: number
  readonly environments: readonly Environment[]
  /** Runs a task in a process of its own. */
  readonly runTask: (task: DeterminismTask, where: Environment) => Promise<readonly SeedTrace[]>
  /** Reports how many of `totalRuns` are done. */
  readonly onRuns: (count: number) => void
  readonly onDifference: (difference: RunDifference) => void
  readonly signal: AbortSignal
}

export interface DeterminismResult {
  readonly seeds: number
  readonly runs: number
  readonly differences: readonly RunDifference[]
}

/** One process and its runs. Each run is compared with the first run of its seed. */
interface Batch {
  readonly order: readonly number[]
  /** By the index in `order`. */
  readonly names: readonly string[]
  readonly where: Environment
}

/**
 * Runs every seed twice in one process with another seed in between (A-B-A), and once more in a
 * second process in reverse order. The first seed of each process also runs twice in a row, and a
 * sample runs in other environments. All hashes of a seed must be equal.
 */
export async function checkDeterminism(options: DeterminismOptions): Promise<DeterminismResult> {
  const batches = batchesOf(options)
  const reference = new Map<number, string>()
  const differences: RunDifference[] = []
  let runs = 0
  // The first round provides the reference hashes for the second.
  for (const round of [batches.first, batches.others]) {
    const left = [...round]
    const lane = async (): Promise<void> => {
      for (let batch = left.shift(); batch !== undefined; batch = left.shift()) {
        if (options.signal.aborted) return
        const found = await differencesIn(batch, reference, options)
        runs += batch.order.length
        options.onRuns(runs)
        for (const difference of found) options.onDifference(difference)
        differences.push(...found)
      }
    }
    await Promise.all(Array.from({ length: options.workers }, lane))
  }
  return { seeds: reference.size, runs, differences }
}

/** How many runs `checkDeterminism` makes. */
export function totalRuns(options: Pick<DeterminismOptions, 'seeds' | 'environments'>): number {
  const { first, others } = batchesOf(options)
  return [...first, ...others].reduce((sum, { order }) => sum + order.length, 0)
}

function batchesOf({ seeds, environments }: Pick<DeterminismOptions, 'seeds' | 'environments'>): {
  readonly first: readonly Batch[]
  readonly others: readonly Batch[]
} {
  const share = Math.ceil(seeds.length / BATCHES)
  const parts = chunks(seeds, Math.min(MAX_BATCH_SEEDS, Math.max(MIN_BATCH_SEEDS, share)))
  const others = parts.map((part) => onceEach(part.toReversed(), PLAIN))
  for (const where of environments) {
    const count = where.isSlow ? SLOW_SAMPLE : VARIANT_SAMPLE
    others.push(onceEach(seeds.slice(0, count), where))
  }
  return { first: parts.map(repeated), others }
}

function onceEach(order: readonly number[], where: Environment): Batch {
  return { order, names: order.map(() => where.name), where }
}

/** Orders runs as A A B A C B D C D. */
function repeated(seeds: readonly number[]): Batch {
  const order: number[] = []
  const names: string[] = []
  const add = (seed: number | undefined, name: string): void => {
    if (seed === undefined) return
    order.push(seed)
    names.push(name)
  }
  const again = 'a run after another seed in one process'
  seeds.forEach((seed, index) => {
    add(seed, 'the first run')
    if (index === 0) add(seed, 'a second run in one process')
    else add(seeds[index - 1], again)
  })
  if (seeds.length > 1) add(seeds.at(-1), again)
  return { order, names, where: PLAIN }
}

async function differencesIn(
  batch: Batch,
  reference: Map<number, string>,
  options: DeterminismOptions,
): Promise<readonly RunDifference[]> {
  const { swarm } = options
  const { order, names, where } = batch
  const found: RunDifference[] = []
  let hashes: readonly SeedTrace[]
  try {
    hashes = await options.runTask({ swarm, seeds: order }, where)
  } catch (error) {
    if (options.signal.aborted) return []
    // A failed process proves nothing, so it must not count as equal.
    const explanation = messageOf(error).split('\n').slice(0, LINES_OF_FAILURE)
    return [{ seed: order[0] ?? -1, where: `the process of ${where.name}`, explanation }]
  }
  for (const [index, { seed, hash }] of hashes.entries()) {
    const expected = reference.get(seed)
    if (expected === undefined) reference.set(seed, hash)
    else if (expected !== hash) {
      const explanation = await explain(seed, order.slice(0, index), where, options)
      found.push({ seed, where: names[index] ?? where.name, explanation })
    }
  }
  return found
}

/** Repeats both runs and narrows the difference to a checkpoint and then to its rows. */
async function explain(
  seed: number,
  before: readonly number[],
  where: Environment,
  { runTask, swarm }: DeterminismOptions,
): Promise<readonly string[]> {
  const trace = async (isOther: boolean, rows?: DeterminismTask['rows']): Promise<SeedTrace> => {
    const seeds = isOther ? [...before, seed] : [seed]
    const traces = await runTask({ swarm, seeds, rows }, isOther ? where : PLAIN)
    return present(traces.at(-1), 'the last trace')
  }

  const [one, other] = await Promise.all([trace(false), trace(true)])
  if (one.hash === other.hash) return ['the difference did not recur when both runs were repeated']
  const length = Math.max(one.checkpoints.length, other.checkpoints.length)
  let block = 0
  while (block < length && one.checkpoints[block] === other.checkpoints[block]) block += 1
  const rows = { fromRow: block * ROWS_PER_CHECKPOINT, toRow: (block + 1) * ROWS_PER_CHECKPOINT }
  const [left, right] = await Promise.all([trace(false, rows), trace(true, rows)])
  return firstDifference(left.rows, right.rows, rows.fromRow)
}

/** The first rows that differ, with a few before them. */
export function firstDifference(
  left: readonly string[],
  right: readonly string[],
  fromRow: number,
): readonly string[] {
  const length = Math.max(left.length, right.length)
  let index = 0
  while (index < length && left[index] === right[index]) index += 1
  if (index === length) return [`no retained row from ${fromRow} onwards differs`]
  return [
    `the first row that differs is ${fromRow + index}`,
    ...left.slice(Math.max(0, index - ROWS_SHOWN), index).map((row) => `    ${row}`),
    ...left.slice(index, index + ROWS_SHOWN).map((row) => `  - ${row}`),
    ...right.slice(index, index + ROWS_SHOWN).map((row) => `  + ${row}`),
  ]
}

function chunks<T>(values: readonly T[], size: number): readonly (readonly T[])[] {
  const count = Math.ceil(values.length / size)
  return Array.from({ length: count }, (_, index) => values.slice(index * size, (index + 1) * size))
}
