import type { Distribution } from '../../fixture/launch/index.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { endOffsets } from '../cluster/bench-topic.ts'
import { median, rounded, type NamedFigures } from '../support/figures.ts'
import { cpuMs, peakResidentMib } from '../support/process-figures.ts'
import {
  append,
  MirrorBench,
  PARTITIONS,
  POLLING,
  RECORD_SIZES,
  recordCount,
  type Broker,
  type MirrorMakerRun,
  type RecordSize,
} from './mirror-bench.ts'

/** A MirrorMaker is suspended between its runs, and must not lose its session or time out. */
const PATIENT_WORKER = {
  'session.timeout.ms': '600000',
  'rebalance.timeout.ms': '600000',
  'request.timeout.ms': '600000',
}

export interface ThroughputOptions {
  readonly records: number
  readonly warmUp: number
  readonly pairs: number
  readonly tasks: number
}

interface Speed {
  readonly recordsPerSecond: number
  readonly cpuMicros: number
}

/** In each pair, both MirrorMakers copy the same backlog. Only one of them runs at a time. */
export async function compareThroughput(
  distributions: readonly Distribution[],
  options: ThroughputOptions,
): Promise<ReadonlyMap<string, NamedFigures>> {
  await using bench = await MirrorBench.start(distributions[0]!)
  const sides: MirrorMakerRun[] = []
  for (const distribution of distributions) {
    const side = await bench.launch(distribution, options.tasks, PATIENT_WORKER)
    side.process.kill('SIGSTOP')
    sides.push(side)
  }
  const columns = sides.map(({ startMs }): Record<string, number> => ({
    'from launch to the first records, ms': Math.round(startMs),
  }))
  const ratios: Record<string, number> = {}
  for (const size of RECORD_SIZES) {
    const speeds = await runPairs(bench, sides, size, options)
    const rates = speeds.map((runs) => runs.map((run) => run.recordsPerSecond))
    for (const [index, column] of columns.entries()) {
      column[`${size.name} per second`] = Math.round(median(rates[index]!))
      column[`${size.name}, CPU µs each`] = rounded(median(speeds[index]!.map((s) => s.cpuMicros)))
    }
    const byPair = rates[1]?.map((theirs, pair) => rates[0]![pair]! / theirs) ?? []
    ratios[`${size.name} per second`] = rounded(median(byPair))
  }
  const peaks = sides.map(({ process }) => peakResidentMib(process.pid))
  for (const [index, column] of columns.entries()) column['peak MiB'] = Math.round(peaks[index]!)
  const figures = new Map(sides.map(({ name }, index) => [name, columns[index]!]))
  if (sides.length === 1) return figures
  return figures.set('ratio', { ...ratios, 'peak MiB': rounded(peaks[0]! / peaks[1]!) })
}

/** Returns the measured runs by side. Prints every pair, which shows whether the JVM is warm. */
async function runPairs(
  bench: MirrorBench,
  sides: readonly MirrorMakerRun[],
  size: RecordSize,
  { records, warmUp, pairs }: ThroughputOptions,
): Promise<readonly (readonly Speed[])[]> {
  const speeds = new Map(sides.map((side) => [side, [] as Speed[]]))
  for (let pair = 1; pair <= warmUp + pairs; pair += 1) {
    await append(bench.source, size, records * size.share)
    for (const side of pair % 2 === 0 ? sides : sides.toReversed()) {
      speeds.get(side)!.push(await copyBacklog(bench, side, size.topic))
      await deleteAll(bench.target, `${side.alias}.${size.topic}`)
    }
    await deleteAll(bench.source, size.topic)
    const label = pair <= warmUp ? `warm-up ${pair}` : `pair ${pair - warmUp}`
    const rates = [...speeds].map(
      ([{ name }, runs]) => `${name} ${Math.round(runs.at(-1)!.recordsPerSecond)}/s`,
    )
    process.stderr.write(`${size.name}, ${label}: ${rates.join(', ')}\n`)
  }
  return [...speeds.values()].map((runs) => runs.slice(warmUp))
}

/** Rejects unless every partition ends up with exactly the source's number of records. */
async function copyBacklog(
  { source, target }: MirrorBench,
  { name, alias, process }: MirrorMakerRun,
  topic: string,
): Promise<Speed> {
  const remote = `${alias}.${topic}`
  const total = await recordCount(source, topic)
  const records = total - (await recordCount(target, remote))
  const from = { ms: performance.now(), cpuMs: cpuMs(process.pid) }
  process.kill('SIGCONT')
  const isCopied = async (): Promise<boolean> => (await recordCount(target, remote)) >= total
  await process.waitUntil(`mirror ${topic}`, isCopied, POLLING)
  const speed = {
    recordsPerSecond: (records / (performance.now() - from.ms)) * 1000,
    cpuMicros: ((cpuMs(process.pid) - from.cpuMs) / records) * 1000,
  }
  process.kill('SIGSTOP')
  const ends = await endOffsets(target.admin, remote, PARTITIONS)
  if (ends.every((end) => end === total / PARTITIONS)) return speed
  throw new KafketteError(
    'BENCH',
    `${name} wrote ${ends.join(', ')} records to ${remote}; expected ${total / PARTITIONS} per partition`,
  )
}

async function deleteAll({ admin }: Broker, topic: string): Promise<void> {
  for (let partition = 0; partition < PARTITIONS; partition += 1) {
    await admin.deleteRecords({ topic, partition }, -1)
  }
}
