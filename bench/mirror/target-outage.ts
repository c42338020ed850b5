import { setTimeout as pause } from 'node:timers/promises'
import type { Distribution } from '../../fixture/launch/index.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { Consumer } from '../../src/client/index.ts'
import type { Measurement } from '../support/measurement.ts'
import { peakResidentMib, residentMib } from '../support/process-figures.ts'
import { showProgress } from '../support/progress.ts'
import {
  append,
  MirrorBench,
  PARTITIONS,
  POLLING,
  recordCount,
  type MirrorMakerRun,
  type RecordSize,
} from './mirror-bench.ts'

/** The backlog grows in this many steps, each the size of one throughput run. */
const STEPS = 4
const POLL_MS = 100

export interface OutageOptions {
  readonly records: number
  readonly tasks: number
  readonly outageSeconds: number
}

/** Kills the target, lets a backlog grow on the source, restarts the target and checks the copy. */
export async function measureOutage(
  kafkette: Distribution,
  size: RecordSize,
  options: OutageOptions,
): Promise<readonly Measurement[]> {
  await using bench = await MirrorBench.start(kafkette)
  const run = await bench.launch(kafkette, options.tasks)
  const { pid } = run.process
  const measurements: Measurement[] = []
  const add = (key: string, title: string, unit: string, value: number): void => {
    const id = `mirror.${size.recordBytes}.outage.${key}`
    const name = `Outage with ${size.name}, ${title}`
    measurements.push({ id, name, unit, better: 'lower', values: [value] })
  }

  add('memory-before', 'memory before it', 'MiB', residentMib(pid))
  await bench.target.server.process().stop('SIGKILL')
  for (let step = 1; step <= STEPS; step += 1) {
    showProgress(`${size.name}: outage, step ${step} of ${STEPS}`)
    await append(bench.source, size, options.records * size.share)
    await pause((options.outageSeconds * 1000) / STEPS)
    add(`memory-${step}`, `memory with ${step}/${STEPS} of the backlog`, 'MiB', residentMib(pid))
  }
  const records = await recordCount(bench.source, size.topic)
  add('backlog', 'backlog', 'MiB', (records * size.recordBytes) / 2 ** 20)
  add('memory-during', 'peak memory during it', 'MiB', peakResidentMib(pid))

  showProgress(`${size.name}: copying the backlog`)
  const restartMs = performance.now()
  bench.target.server.relaunch(0)
  await bench.target.server.untilReady()
  const duplicates = await verifyCopy(bench, run, size.topic, records / PARTITIONS)
  add('copy', 'from the restart until all is copied', 's', (performance.now() - restartMs) / 1000)
  add('memory', 'peak memory including that copy', 'MiB', peakResidentMib(pid))
  add('duplicates', 'duplicates', 'records', duplicates)
  return measurements
}

/** Reads until every partition has `count` distinct records, and rejects on a gap. */
async function verifyCopy(
  { target }: MirrorBench,
  { alias, process }: MirrorMakerRun,
  sourceTopic: string,
  count: number,
): Promise<number> {
  const topic = `${alias}.${sourceTopic}`
  const properties = {
    'bootstrap.servers': target.server.bootstrapServers,
    'auto.offset.reset': 'earliest',
    'max.poll.records': '100000',
  }
  const consumer = new Consumer(properties, realPorts())
  const next = Array.from({ length: PARTITIONS }, () => 0)
  let duplicates = 0
  const isComplete = async (): Promise<boolean> => {
    for (const { partition, value } of await consumer.poll(POLL_MS)) {
      const [found, expected] = [value!.readUInt32BE(), next[partition]!]
      if (found > expected) {
        throw new KafketteError('BENCH', `${topic}-${partition} lacks record ${expected}`)
      }
      if (found === expected) next[partition] = expected + 1
      else duplicates += 1
    }
    return next.every((each) => each === count)
  }
  try {
    consumer.assign(next.map((_, partition) => ({ topic, partition })))
    await process.waitUntil('copy the backlog', isComplete, { ...POLLING, intervalMs: 0 })
  } finally {
    await consumer.close()
  }
  return duplicates
}
