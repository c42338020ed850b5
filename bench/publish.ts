// Measures every published figure on this host and commit, writes docs/reference/benchmarks.json, and
// generates the manual's tables and chart and the README's rows from it. It takes over an hour, and
// needs an idle machine, Java, Maven and the servers of `npm run test:connectors`.
//
// Each benchmark is a process of its own. The results so far are kept in build/, so an interrupted
// run continues if the commit, the versions and the host are the same. It then repeats the benchmarks
// during which the machine was busy.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { isDeepStrictEqual } from 'node:util'
import { Command } from 'commander'
import { ApacheKafka } from '../fixture/launch/index.ts'
import { contentOf } from '../src/real/data-directory.ts'
import { removeFile } from '../src/real/remove-files.ts'
import { describeHost, javaVersion } from './cluster/session.ts'
import { PUBLISHED_BENCHMARKS, type PublishedBenchmark } from './published/benchmarks.ts'
import {
  measurementsOf,
  RESULTS_FILE,
  type BenchmarkResult,
  type Conditions,
  type Results,
} from './published/results.ts'
import type { Report } from './report/report.ts'
import { findBusyShare, withMachineLoad } from './support/machine-load.ts'
import type { Measurement } from './support/measurement.ts'

const ROOT = join(import.meta.dirname, '..')
const PROGRESS_FILE = join(ROOT, 'build/benchmark-progress.json')
const SIGNIFICANT_DIGITS = 4

interface Progress {
  readonly conditions: Conditions
  readonly benchmarks: BenchmarkResult[]
}

const program = new Command('npm run bench publish --').parse(process.argv.slice(3), {
  from: 'user',
})

const progress = resume(await readConditions())
const { conditions, benchmarks } = progress
for (const [index, benchmark] of PUBLISHED_BENCHMARKS.entries()) {
  if (benchmarks[index]?.busyShare === null) continue

  benchmarks[index] = await measure(benchmark)
  if (!isDeepStrictEqual(await readConditions(), conditions)) {
    program.error('The commit or a version changed during the run; start it again')
  }

  mkdirSync(dirname(PROGRESS_FILE), { recursive: true })
  writeFileSync(PROGRESS_FILE, JSON.stringify(progress))
}

const results: Results = {
  format: 1,
  finishedAt: new Date().toISOString(),
  ...conditions,
  benchmarks,
}
writeFileSync(RESULTS_FILE, `${JSON.stringify(results, withFewDigits, 2)}\n`)
removeFile(PROGRESS_FILE)
execFileSync(process.execPath, ['tools/generate.ts'], { cwd: ROOT, stdio: 'inherit' })

async function readConditions(): Promise<Conditions> {
  const git = (...args: string[]): string =>
    execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).trim()
  const changes = git('status', '--porcelain')
  if (changes !== '') program.error(`The figures must describe a commit. Commit first:\n${changes}`)

  const manifest = JSON.parse(contentOf(join(ROOT, 'package.json'))) as { version: string }
  const kafka = await ApacheKafka.find()
  const versions = {
    kafkette: manifest.version,
    node: process.versions.node,
    java: javaVersion(kafka),
    kafka: kafka.version,
  }
  return { commit: git('rev-parse', '--short=9', 'HEAD'), versions, host: describeHost() }
}

function resume(current: Conditions): Progress {
  const saved = JSON.parse(contentOf(PROGRESS_FILE) || 'null') as Progress | null
  const isSame = saved !== null && isDeepStrictEqual(saved.conditions, current)
  return isSame ? saved : { conditions: current, benchmarks: [] }
}

async function measure(benchmark: PublishedBenchmark): Promise<BenchmarkResult> {
  const { args } = benchmark
  process.stderr.write(`\nnpm run bench -- ${args.join(' ')}\n`)

  const { result, machineLoad } = await withMachineLoad(async () => {
    const child = spawn(process.execPath, ['bench/run.ts', ...args, '--json'], {
      cwd: ROOT,
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    const [json] = await Promise.all([text(child.stdout), once(child, 'exit')])
    if (child.exitCode !== 0) program.error(`"${args[0]}" failed. Start again to repeat it.`)
    return JSON.parse(json) as Report | readonly Measurement[]
  })

  const busyShare = findBusyShare([machineLoad])
  if (busyShare !== null) {
    const percent = Math.round(100 * busyShare)
    process.stderr.write(
      `Other work took ${percent}% of the CPU time. To repeat "${args[0]}", press Ctrl-C and start again.\n`,
    )
  }

  const measurements = 'cases' in result ? measurementsOf(result) : result
  return { ...benchmark, busyShare, measurements }
}

function withFewDigits(_: string, value: unknown): unknown {
  const isFraction = typeof value === 'number' && !Number.isInteger(value)
  return isFraction ? Number(value.toPrecision(SIGNIFICANT_DIGITS)) : value
}
