// Question: what does a test pay for its cluster: the first, the second, a clean one, a copy, its memory, many of them?
// Method: the package as it is built (`npm run build` before), each figure in processes of its own. The clock tells of the machine too: of several
// runs, the quickest is nearest to what the work takes, and processor time depends less on what else runs.
// Run with `npm run bench fixture`, or `npm run bench fixture 50` for more repeats.
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { Cost, Figures } from './support/fixture-once.ts'

const REPEATS = 20
const ONCE = fileURLToPath(new URL('support/fixture-once.ts', import.meta.url))
const BUILT = fileURLToPath(new URL('../dist/src/index.js', import.meta.url))
/** What each may take, in milliseconds. */
const LIMITS = {
  cold: ['import, 3 brokers, a record written and read', 150],
  uncached: ['the same without kept code', 150],
  second: ['one more cluster of 3 brokers', 30],
  reset: ['k.reset() after a test with a topic of its own', 5],
  renew: ['k.reset() after one that wrote to a first topic', 5],
  fork: ['k.fork() of 100,000 records', 20],
} as const
const MEMORY_LIMIT_MIB = 60
/** Only these measure memory. With any flag of V8 Node compiles its own modules too, which it otherwise brings compiled. */
const COLLECT_FIRST = new Set(['bare', 'idle', 'inTurn'])

if (!existsSync(BUILT)) throw new Error('there is no package to measure: npm run build')
const repeats = Number(process.argv[3] ?? REPEATS)
const table: Record<string, Record<string, number>> = {}
// As after the first test that anybody has run with this package.
run('whole')
for (const [task, [name, limit]] of Object.entries(LIMITS)) {
  const all = takes(task)
  table[name] = {
    'quickest ms': rounded(Math.min(...all.map(({ ms }) => ms))),
    'median ms': median(all.map(({ ms }) => ms)),
    'least processor ms': rounded(Math.min(...all.map(({ cpuMs }) => cpuMs))),
    'limit ms': limit,
  }
}
console.table(table)
const memoryMiB = run<Figures>('idle')['memoryMiB'] ?? Number.NaN
const bareMiB = run<Figures>('bare')['memoryMiB'] ?? Number.NaN
const inTurn = run<Figures>('inTurn')
const atOnce = run<Figures>('atOnce')
console.table({
  '3 idle brokers, MiB over bare Node': {
    is: rounded(memoryMiB - bareMiB),
    limit: MEMORY_LIMIT_MIB,
  },
  '100 clusters in turn, handles left': { is: inTurn['handles'], limit: 0 },
  '100 clusters in turn, heap grown by MiB': { is: rounded(inTurn['heapMiB']) },
  '20 clusters at once, that work': { is: atOnce['right'], limit: 20 },
  '20 clusters at once, ms until all have been read': { is: rounded(atOnce['ms']) },
})

function takes(task: string): readonly Cost[] {
  const inNewProcesses = (env: NodeJS.ProcessEnv): readonly Cost[] =>
    Array.from({ length: repeats }, () => run<readonly Cost[]>('cold', 1, env)).flat()
  if (task === 'cold') return inNewProcesses({})
  if (task === 'uncached') return inNewProcesses({ NODE_DISABLE_COMPILE_CACHE: '1' })
  return run<readonly Cost[]>(task, repeats)
}

function run<T>(task: string, times = 1, env: NodeJS.ProcessEnv = {}): T {
  const flags = COLLECT_FIRST.has(task) ? ['--expose-gc'] : []
  const args = [...flags, '--disable-warning=ExperimentalWarning', ONCE, task, String(times)]
  const options = { encoding: 'utf8', env: { ...process.env, ...env } } as const
  return JSON.parse(execFileSync(process.execPath, args, options)) as T
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  return rounded(sorted[Math.floor(sorted.length / 2)])
}

function rounded(value = Number.NaN): number {
  return Math.round(value * 10) / 10
}
