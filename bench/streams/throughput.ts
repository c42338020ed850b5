import type { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import { median, rounded, type NamedFigures } from '../support/figures.ts'
import { cpuMs, peakResidentMib } from '../support/process-figures.ts'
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

export interface ThroughputOptions {
  readonly records: number
  readonly warmUp: number
  readonly pairs: number
}

interface Side {
  readonly instance: Instance
  readonly process: LaunchedProcess
  readonly rates: number[]
  readonly cpuMicros: number[]
}

/** In each pair, both applications process the same backlog. Only one of them runs at a time. */
export async function compareThroughput(
  bench: StreamsBench,
  applications: readonly StreamsApplication[],
  workload: Workload,
  { records, warmUp, pairs }: ThroughputOptions,
): Promise<ReadonlyMap<string, NamedFigures>> {
  const source = await bench.createSource(workload)
  const sides: Side[] = []
  for (let pair = 1; pair <= warmUp + pairs; pair += 1) {
    await bench.append(source, records)
    // The first warm-up run includes the launch.
    for (const application of pair === 1 ? applications : []) {
      const instance = await bench.createInstance(application, source)
      const process = bench.launch(application, instance, records, PROPERTIES)
      process.kill('SIGSTOP')
      sides.push({ instance, process, rates: [], cpuMicros: [] })
    }
    for (const side of pair % 2 === 0 ? sides : sides.toReversed()) {
      await processBacklog(bench, side, records, pair * records)
    }
    // Every pair is printed, which shows whether the JVM is warm.
    const label = pair <= warmUp ? `warm-up ${pair}` : `pair ${pair - warmUp}`
    const rates = sides.map((side) => `${side.instance.name} ${Math.round(side.rates.at(-1)!)}/s`)
    process.stderr.write(`${workload.topology}, ${label}: ${rates.join(', ')}\n`)
  }
  const figures = new Map<string, NamedFigures>()
  const speed = `${workload.topology}, records per second`
  for (const { instance, process, rates, cpuMicros } of sides) {
    const peakMib = peakResidentMib(process.pid)
    await process.stop('SIGKILL')
    figures.set(instance.name, {
      [speed]: Math.round(median(rates.slice(warmUp))),
      'CPU µs per record': rounded(median(cpuMicros.slice(warmUp))),
      'output records per run': Math.round((await bench.verify(instance)) / rates.length),
      'peak MiB': Math.round(peakMib),
    })
  }
  const ratios = sides[1]?.rates
    .map((theirs, pair) => sides[0]!.rates[pair]! / theirs)
    .slice(warmUp)
  if (ratios === undefined) return figures
  return figures
    .set('ratio', { [speed]: rounded(median(ratios)) })
    .set('lowest', { [speed]: rounded(Math.min(...ratios)) })
    .set('highest', { [speed]: rounded(Math.max(...ratios)) })
}

async function processBacklog(
  bench: StreamsBench,
  { instance, process, rates, cpuMicros }: Side,
  records: number,
  totalRecords: number,
): Promise<void> {
  const from = { ms: performance.now(), cpuMs: cpuMs(process.pid) }
  process.kill('SIGCONT')
  await bench.untilCommitted(instance, process, totalRecords)
  rates.push((records / (performance.now() - from.ms)) * 1000)
  cpuMicros.push(((cpuMs(process.pid) - from.cpuMs) / records) * 1000)
  process.kill('SIGSTOP')
}
