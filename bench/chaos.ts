// Measures `kafkette chaos --simulate` on a kafkajs relay, in one search process of a fresh build. It
// repeats the complete sweep of single faults, with the next seed each time. Every schedule starts a
// cluster, restarts the service and is judged. Rates use the CPU time of that process, with its
// compiler and garbage collection threads, and include the baselines. The heap is the smallest
// after any schedule of a row, because a forced collection would discard compiled code.
// With --replays, another process then repeats that many schedules in reverse order, and
// their trace hashes are compared.
import { fileURLToPath } from 'node:url'
import { Command } from 'commander'
import {
  SearchTally,
  selectKinds,
  subjectOf,
  WorkerPool,
  type Replay,
  type SearchWorker,
  type Subject,
} from '../scenarios/chaos/simulation/index.ts'
import { assert } from '../src/base/assert.ts'
import { BUILT_PROGRAMS_VARIABLE } from '../src/real/program-url.ts'
import { buildPackage } from './support/contenders.ts'
import { positiveInteger } from './support/options.ts'

const RELAY = fileURLToPath(new URL('../examples/chaos/acks-1/fixed.mjs', import.meta.url))
const ROWS = 10

const options = new Command('npm run bench chaos --')
  .option('--schedules <count>', 'number of schedules', positiveInteger, 10_000)
  .option('--brokers <count>', 'number of brokers', positiveInteger, 3)
  .option('--replays <count>', 'number of schedules to repeat', positiveInteger, 0)
  .option('--service <file>', 'another relay from "orders" to "invoices"', RELAY)
  .parse(process.argv.slice(3), { from: 'user' })
  .opts<{ schedules: number; brokers: number; replays: number; service: string }>()

type Schedule = Replay & { readonly subject: Subject }

buildPackage()
process.env[BUILT_PROGRAMS_VARIABLE] = '1'

const measured = await withWorker(measure)
if (options.replays > 0)
  await withWorker((worker) => replay(worker, measured.slice(-options.replays)))

async function withWorker<T>(use: (worker: SearchWorker) => Promise<T>): Promise<T> {
  const pool = new WorkerPool({ jobs: 1 })
  return use(pool.first).finally(() => pool.close())
}

async function* sweep(worker: SearchWorker): AsyncIterable<Schedule> {
  const { service, brokers } = options
  const expect = { output: 'invoices', guarantee: 'at-least-once' } as const

  for (let seed = 1; ; seed += 1) {
    const subject = subjectOf(
      { app: ['node', service], input: 'orders', cluster: { brokers }, expect },
      seed,
    )
    const lesson = await worker.call('learn', subject)
    assert('sample' in lesson, `the service has no baseline: ${JSON.stringify(lesson)}`)

    const listing = await worker.call('run', {
      firstId: lesson.firstId,
      records: lesson.sample,
      faults: [],
    })
    for (const { name, point } of new SearchTally(subject, selectKinds({}), listing).singles) {
      const plan = { ...listing.runPlan, faults: [{ name, at: point.number }] }
      const { judgement, traceHash } = await worker.call('run', plan)

      assert(
        judgement.conclusion.verdict === 'pass',
        `seed ${seed} did not pass with ${name}@${point.number}`,
      )
      yield { subject, plan, traceHash }
    }
  }
}

async function measure(worker: SearchWorker): Promise<readonly Schedule[]> {
  const schedules: Schedule[] = []
  const rowSize = Math.ceil(options.schedules / ROWS)
  let last = { count: 0, cpuMs: 0 }
  let minHeapBytes = Infinity

  for await (const schedule of sweep(worker)) {
    const count = schedules.push(schedule)
    const { cpuMs, heapBytes, rssBytes } = await worker.call('measure')
    minHeapBytes = Math.min(minHeapBytes, heapBytes)
    if (count % rowSize !== 0 && count < options.schedules) continue

    const rate = formatRate(count - last.count, cpuMs - last.cpuMs)
    console.log(
      `${count} schedules: ${rate}, heap ${Math.round(minHeapBytes / 1e6)} MB, RSS ${Math.round(rssBytes / 1e6)} MB`,
    )

    last = { count, cpuMs }
    minHeapBytes = Infinity
    if (count === options.schedules) break
  }

  console.log(`Overall: ${formatRate(last.count, last.cpuMs)}`)
  return schedules
}

async function replay(worker: SearchWorker, schedules: readonly Schedule[]): Promise<void> {
  let equal = 0

  for (const [subject, all] of Map.groupBy(schedules.toReversed(), (each) => each.subject)) {
    await worker.call('learn', subject)
    for (const { plan, traceHash } of all) {
      if ((await worker.call('run', plan)).traceHash === traceHash) equal += 1
    }
  }

  console.log(`${equal} of ${schedules.length} replays had the same trace hash`)
  if (equal < schedules.length) process.exitCode = 1
}

function formatRate(count: number, cpuMs: number): string {
  return `${((1000 * count) / cpuMs).toFixed(1)} per CPU second`
}
