// Runs `kafkette chaos` on the applications in examples/chaos, to measure how reliably it finds
// each bug and whether it ever blames a fixed version. It uses the built package, and the Python
// example needs a `python` that has confluent-kafka.
//
//   node tools/chaos-examples.ts [--buggy SEEDS] [--fixed SEEDS] [--jobs N] [--first SEED] [NAME...]
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { LaunchedProcess } from '../launch/process/launched-process.ts'
import type { Cause, Guarantee, ScenarioReport } from '../chaos/index.ts'
import { DIST, ROOT } from './build/manifest.ts'

const EXAMPLES: Readonly<Record<string, readonly [Guarantee, Cause]>> = {
  'commit-before-processing': ['at-least-once', 'commit-before-processing'],
  'unawaited-send': ['at-least-once', 'unawaited-send'],
  'acks-1': ['at-least-once', 'weak-acks'],
  'non-idempotent-retry': ['exactly-once', 'non-idempotent-retry'],
  'offsets-outside-transaction': ['exactly-once', 'offsets-outside-transaction'],
  'read-uncommitted': ['exactly-once', 'read-uncommitted'],
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    buggy: { type: 'string', default: '10' },
    fixed: { type: 'string', default: '20' },
    jobs: { type: 'string', default: '1' },
    first: { type: 'string', default: '1' },
  },
})
const names = positionals.length > 0 ? positionals : Object.keys(EXAMPLES)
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
    const sum = (figure: (run: (typeof runs)[number]) => number | boolean): number =>
      runs.reduce((total, each) => total + Number(figure(each)), 0)
    const range = (figure: 'firstRunMs' | 'totalMs'): string => {
      const seconds = runs.map((each) => Math.round(each[figure] / 1000))
      return `${Math.min(...seconds)}-${Math.max(...seconds)}`
    }
    return {
      application: label,
      'expected verdict': `${sum((each) => each.isExpected)}/${runs.length}`,
      'right cause': sum((each) => each.hasCause),
      'first run, s': range('firstRunMs'),
      'command, s': range('totalMs'),
      reproduced: `${sum((each) => each.reproduced)}/${sum((each) => each.repeats)}`,
    }
  }),
)

async function run({ name, version, seed }: (typeof queue)[number]) {
  const [guarantee, cause] = EXAMPLES[name]!
  const cwd = join(ROOT, 'examples/chaos', name)
  const file = readdirSync(cwd).find((each) => each.startsWith(version))!
  const flags = `--input orders --output invoices --expect ${guarantee} --seed ${seed} --json`
  const app = [file.endsWith('.py') ? 'python' : process.execPath, file]
  const startedMs = performance.now()
  const { stdout, stderr } = await new LaunchedProcess(
    [process.execPath, join(DIST, 'cli/main.js'), 'chaos', ...flags.split(' '), '--', ...app],
    { cwd, maxOutputChars: Infinity },
  ).exited
  const totalMs = performance.now() - startedMs
  if (stdout === '') throw new Error(stderr)
  const { verdict, tookMs, violation, error, shrunk } = (JSON.parse(stdout) as ScenarioReport)
    .runs[0]!
  const label = `${name}/${file}`
  const isExpected = verdict === (version === 'buggy' ? 'fail' : 'pass')
  const hasCause = violation?.cause === cause
  console.error(
    `${label} seed ${seed}: ${verdict} ${violation?.cause ?? error ?? ''} after ${tookMs} ms, ${Math.round(totalMs)} ms in total`,
  )
  if (!isExpected || totalMs > 60_000 || (violation !== null && !hasCause))
    console.error(stderr, stdout)
  const { reproduced = 0, repeats = 0 } = shrunk ?? {}
  return { label, isExpected, hasCause, firstRunMs: tookMs, totalMs, reproduced, repeats }
}
