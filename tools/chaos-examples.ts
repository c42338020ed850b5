// Runs `kafkette chaos` on the applications in examples/chaos and tools/chaos-corpus, to measure how
// reliably it finds each bug and whether it ever blames a fixed version. It uses the built package.
// tools/chaos-corpus/README.md lists the other requirements.
//
//   node tools/chaos-examples.ts --build [NAME...]
//   node tools/chaos-examples.ts [--buggy SEEDS] [--fixed SEEDS] [--jobs N] [--first SEED] [NAME...]
//
// --flags adds flags to each command, such as "--simulate --quick", which selects the Node services.
// --main runs another build's dist/cli/main.js. The CPU time needs Linux and one job.
import { execSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { LaunchedProcess } from '../fixture/launch/process/launched-process.ts'
import type { Cause, ScenarioReport } from '../scenarios/chaos/index.ts'
import { DIST, ROOT } from './build/manifest.ts'
import { ensurePackage } from './build/on-demand.ts'

interface Application {
  readonly build?: string
  readonly command: readonly string[]
  readonly flags: readonly string[]
  readonly cause: Cause
}

/** Linux reports CPU time in these units. */
const TICKS_PER_SECOND = 100
const RELAY = ['--input', 'orders', '--output', 'invoices']
const EXACT_RELAY = [...RELAY, '--expect', 'exactly-once']
const INTAKE = [
  ...'--workload-http http://127.0.0.1:{port}/orders --output orders'.split(' '),
  ...'--database sqlite:{database} --env DB={database} --sink-sql'.split(' '),
  'SELECT id FROM orders',
]

const EXAMPLES: Readonly<Record<string, readonly [readonly string[], Cause]>> = {
  'commit-before-processing': [RELAY, 'commit-before-processing'],
  'unawaited-send': [RELAY, 'unawaited-send'],
  'acks-1': [RELAY, 'weak-acks'],
  'non-idempotent-retry': [EXACT_RELAY, 'non-idempotent-retry'],
  'offsets-outside-transaction': [EXACT_RELAY, 'offsets-outside-transaction'],
  'read-uncommitted': [EXACT_RELAY, 'read-uncommitted'],
  'dual-write': [INTAKE, 'dual-write'],
}
const CORPUS_PATH = join(ROOT, 'tools/chaos-corpus')
const CORPUS = JSON.parse(readFileSync(join(CORPUS_PATH, 'manifest.json'), 'utf8')) as Readonly<
  Record<string, Application>
>

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    build: { type: 'boolean', default: false },
    buggy: { type: 'string', default: '10' },
    fixed: { type: 'string', default: '20' },
    jobs: { type: 'string', default: '1' },
    first: { type: 'string', default: '1' },
    flags: { type: 'string', default: '' },
    main: { type: 'string', default: join(DIST, 'cli/main.js') },
  },
})
const known = Object.keys({ ...EXAMPLES, ...CORPUS })
const moreFlags = values.flags.split(' ').filter(Boolean)
const isSupported = (name: string): boolean =>
  !moreFlags.includes('--simulate') || findApplication(name, 'fixed').command[0] === 'node'
const names = positionals.length > 0 ? positionals : known.filter(isSupported)
const unknown = names.find((name) => !known.includes(name))
if (unknown !== undefined) throw new Error(`Expected one of ${known.join(', ')}, not "${unknown}"`)
if (values.build) {
  for (const name of names) {
    const build = CORPUS[name]?.build
    if (build !== undefined) execSync(build, { cwd: join(CORPUS_PATH, name), stdio: 'inherit' })
  }
  process.exit()
}

ensurePackage()
const queue = names.flatMap((name) =>
  (['buggy', 'fixed'] as const).flatMap((version) =>
    Array.from({ length: Number(values[version]) }, (_, index) => {
      return { name, version, seed: Number(values.first) + index }
    }),
  ),
)
const results: Awaited<ReturnType<typeof run>>[] = []
await Promise.all(
  Array.from({ length: Number(values.jobs) }, async () => {
    for (let job = queue.shift(); job !== undefined; job = queue.shift())
      results.push(await run(job))
  }),
)
console.table(
  [...Map.groupBy(results, ({ label }) => label)].map(([label, runs]) => {
    const count = (figure: 'isExpected' | 'hasCause'): string =>
      `${runs.filter((each) => each[figure]).length}/${runs.length}`
    const seconds = runs.map((each) => each.seconds).sort((a, b) => a - b)
    const median = (seconds[(runs.length - 1) >> 1]! + seconds[runs.length >> 1]!) / 2
    return {
      application: label,
      'expected verdict': count('isExpected'),
      'right cause': runs[0]!.hasCause === null ? '' : count('hasCause'),
      'median, s': Math.round(median),
      'longest, s': Math.round(seconds.at(-1)!),
      'mean CPU, s': +(runs.reduce((sum, each) => sum + each.cpuSeconds, 0) / runs.length).toFixed(
        1,
      ),
    }
  }),
)
if (results.some(({ isExpected }) => !isExpected)) process.exitCode = 1

function findApplication(name: string, version: string): Application & { readonly cwd: string } {
  if (name in CORPUS) return { ...CORPUS[name]!, cwd: join(CORPUS_PATH, name) }
  const [flags, cause] = EXAMPLES[name]!
  const cwd = join(ROOT, 'examples/chaos', name)
  const file = readdirSync(cwd).find((each) => each.startsWith(version))!
  return { cwd, command: [file.endsWith('.py') ? 'python' : 'node', file], flags, cause }
}

async function run({ name, version, seed }: (typeof queue)[number]) {
  const { cwd, command, flags, cause } = findApplication(name, version)
  const isBuggy = version === 'buggy'
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-corpus-'))
  const args = [
    ...flags.map((flag) => flag.replace('{database}', join(directory, 'app.db'))),
    ...moreFlags,
    ...`--seed ${seed} --shrink 0 --json --`.split(' '),
    ...command.map((word) => (word === 'node' ? process.execPath : word)),
  ]
  const startedMs = performance.now()
  const cpuBefore = readChildCpuSeconds()
  const { stdout, stderr } = await new LaunchedProcess(
    [process.execPath, values.main, 'chaos', ...args],
    { cwd, env: { ...process.env, BUG: isBuggy ? '1' : '0' }, maxOutputChars: Infinity },
  ).exited
  const seconds = (performance.now() - startedMs) / 1000
  rmSync(directory, { recursive: true })
  if (stdout === '') throw new Error(stderr)
  const { verdict, violation, error } = (JSON.parse(stdout) as ScenarioReport).runs[0]!
  const label = `${name}, ${version}`
  const isExpected = verdict === (isBuggy ? 'fail' : 'pass')
  const hasCause = isBuggy ? violation?.cause === cause : null
  const result = `${verdict} ${violation?.cause ?? error ?? ''}`.trim()
  console.error(`${label}, seed ${seed}: ${result} after ${Math.round(seconds)} s`)
  if (!isExpected || hasCause === false) console.error(stderr, stdout)
  return { label, isExpected, hasCause, seconds, cpuSeconds: readChildCpuSeconds() - cpuBefore }
}

/** The user and system time of the children that have exited, with their own children. */
function readChildCpuSeconds(): number {
  if (process.platform !== 'linux' || values.jobs !== '1') return NaN

  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ')
  return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND
}
