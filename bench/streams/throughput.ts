import { compareSides } from '../support/compared-figure.ts'
import type { Measurement } from '../support/measurement.ts'
import { runPairs, type PairCounts } from '../support/pairs.ts'
import { measurementsOfRuns, timeRun, type SuspendedSide } from '../support/suspended-runs.ts'
import type { StreamsApplication } from './applications.ts'
import type { Instance, StreamsBench } from './streams-bench.ts'
import type { Workload } from './workloads.ts'

const PROPERTIES = {
  'commit.interval.ms': '1000',
  // The defaults differ, so both get Kafkette's batch size and Java's linger time.
  'producer.batch.size': '262144',
  'producer.linger.ms': '100',
  // An application is suspended between its runs, and must not lose its session or time out.
  'consumer.session.timeout.ms': '600000',
  'request.timeout.ms': '600000',
  'producer.delivery.timeout.ms': '1200000',
  'default.api.timeout.ms': '600000',
}

export interface ThroughputOptions extends PairCounts {
  readonly records: number
}

interface Side extends SuspendedSide {
  readonly instance: Instance
  runs: number
}

/** In each pair, both applications process the same backlog. Only one of them runs at a time. */
export async function compareThroughput(
  bench: StreamsBench,
  applications: readonly StreamsApplication[],
  workload: Workload,
  options: ThroughputOptions,
): Promise<readonly Measurement[]> {
  const { records } = options
  const source = await bench.createSource(workload)
  const sides: Side[] = []
  for (const application of applications) {
    const instance = await bench.createInstance(application, source)
    // The first warm-up run includes the rest of the launch.
    const process = bench.launch(application, instance, records, PROPERTIES)
    process.kill('SIGSTOP')
    sides.push({ name: application.name, instance, process, runs: 0 })
  }

  const paired = await runPairs(workload.topology, sides, options, async (side) => {
    if (sides.every(({ runs }) => runs === side.runs)) await bench.append(source, records)
    side.runs += 1
    const { instance, process, runs } = side
    return timeRun(process, records, () => bench.untilCommitted(instance, process, runs * records))
  })
  const id = `streams.${workload.topology}`
  const name = `Streams ${workload.topology.replace('-', ' ')}`
  const measurements = measurementsOfRuns(id, name, sides, paired)

  const outputs: number[][] = []
  for (const { instance, process, runs } of sides) {
    await process.stop('SIGKILL')
    outputs.push([(await bench.verify(instance)) / runs])
  }
  const output = { id: `${id}.output`, name: `${name}, output per run`, unit: 'records' }
  return [...measurements, compareSides({ ...output, better: 'lower' }, sides, outputs)]
}
