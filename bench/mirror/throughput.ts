import type { Distribution } from '../../fixture/launch/index.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { endOffsets } from '../cluster/bench-topic.ts'
import { compareSides } from '../support/compared-figure.ts'
import type { Measurement } from '../support/measurement.ts'
import { runPairs, type PairCounts } from '../support/pairs.ts'
import { measurementsOfRuns, timeRun, type TimedRun } from '../support/suspended-runs.ts'
import {
  append,
  MirrorBench,
  PARTITIONS,
  POLLING,
  RECORD_SIZES,
  recordCount,
  type Broker,
  type MirrorMakerRun,
} from './mirror-bench.ts'

/** A MirrorMaker is suspended between its runs, and must not lose its session or time out. */
const PATIENT_WORKER = {
  'session.timeout.ms': '600000',
  'rebalance.timeout.ms': '600000',
  'request.timeout.ms': '600000',
}

export interface ThroughputOptions extends PairCounts {
  readonly records: number
  readonly tasks: number
}

/** In each pair, both MirrorMakers copy the same backlog. Only one of them runs at a time. */
export async function compareThroughput(
  distributions: readonly Distribution[],
  options: ThroughputOptions,
): Promise<readonly Measurement[]> {
  await using bench = await MirrorBench.start(distributions[0]!)
  const sides: MirrorMakerRun[] = []
  for (const distribution of distributions) {
    const side = await bench.launch(distribution, options.tasks, PATIENT_WORKER)
    side.process.kill('SIGSTOP')
    sides.push(side)
  }

  const launch = { id: 'mirror.launch', name: 'MirrorMaker, from launch to the first records' }
  const startTimes = sides.map(({ startMs }) => [startMs])
  const measurements = [compareSides({ ...launch, unit: 'ms', better: 'lower' }, sides, startTimes)]
  for (const size of RECORD_SIZES) {
    let runs = 0
    const paired = await runPairs(size.name, sides, options, async (side) => {
      if (runs % sides.length === 0) await append(bench.source, size, options.records * size.share)
      const run = await copyBacklog(bench, side, size.topic)
      runs += 1
      await deleteAll(bench.target, `${side.alias}.${size.topic}`)
      if (runs % sides.length === 0) await deleteAll(bench.source, size.topic)
      return run
    })
    const id = `mirror.${size.recordBytes}`
    measurements.push(...measurementsOfRuns(id, `MirrorMaker, ${size.name}`, sides, paired))
  }
  return measurements
}

/** Rejects unless every partition ends up with exactly the source's number of records. */
async function copyBacklog(
  { source, target }: MirrorBench,
  { name, alias, process }: MirrorMakerRun,
  topic: string,
): Promise<TimedRun> {
  const remote = `${alias}.${topic}`
  const total = await recordCount(source, topic)
  const records = total - (await recordCount(target, remote))
  const isCopied = async (): Promise<boolean> => (await recordCount(target, remote)) >= total
  const run = await timeRun(process, records, () =>
    process.waitUntil(`mirror ${topic}`, isCopied, POLLING),
  )
  const ends = await endOffsets(target.admin, remote, PARTITIONS)
  if (ends.every((end) => end === total / PARTITIONS)) return run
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
