import { join } from 'node:path'
import type { ConnectWorker, Distribution } from '../../fixture/launch/index.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { endOffsets } from '../cluster/bench-topic.ts'
import { adminOf } from '../support/measured-server.ts'
import { startWorker } from '../support/measured-worker.ts'
import { runPairs, type PairCounts, type PairedRuns } from '../support/pairs.ts'
import { cpuMs, peakResidentMib } from '../support/process-figures.ts'
import { countingSink, orderSource } from './connectors.ts'
import { ControlledTask } from './controlled-task.ts'
import type { Workload } from './workloads.ts'
import type { Admin } from '../../src/client/index.ts'

const PARTITIONS = 4
/** Small segments let `deleteRecords` free the disk between runs. */
const TOPIC_CONFIGS = { 'segment.bytes': `${2 ** 25}`, 'file.delete.delay.ms': '0' }
const WORKER = {
  'plugin.discovery': 'service_load',
  // With Java's defaults, a source waits for the response to every 16 KiB of a partition.
  'producer.batch.size': '262144',
  'producer.linger.ms': '5',
  'producer.enable.idempotence': 'true',
  'producer.max.in.flight.requests.per.connection': '5',
  // A worker is suspended between its runs, and must not lose a session or time out.
  'session.timeout.ms': '600000',
  'rebalance.timeout.ms': '600000',
  'request.timeout.ms': '600000',
  'consumer.session.timeout.ms': '600000',
  'consumer.request.timeout.ms': '600000',
}

export interface Contender {
  readonly distribution: Distribution
  readonly isJava: boolean
  readonly pluginPath: string
}

export interface ThroughputOptions extends PairCounts {
  readonly contenders: readonly Contender[]
  readonly bootstrapServers: string
  readonly registryUrl: string
  readonly directory: string
  readonly records: number
}

export interface Speed {
  readonly rate: number
  readonly cpuMicros: number
}

export interface Run {
  /** Of the source and the sink together, which decides when the warm-up ends. */
  readonly rate: number
  readonly source: Speed
  readonly sink: Speed
  readonly peakMib: number
}

interface Side {
  readonly name: string
  readonly worker: ConnectWorker
  readonly topic: string
  readonly source: ControlledTask
  readonly sink: ControlledTask
  /** The number of records in all of its runs so far. */
  total: number
}

/** Starts a worker of each contender, and lets them take turns. */
export async function compareThroughput(
  workload: Workload,
  options: ThroughputOptions,
): Promise<PairedRuns<Run>> {
  const { bootstrapServers } = options
  const records = Math.ceil(options.records * workload.share)
  await using stack = new AsyncDisposableStack()
  const admin = stack.use(adminOf(options))

  const sides: Side[] = []
  for (const { distribution, isJava, pluginPath } of options.contenders) {
    const topic = `${workload.id}-${sides.length}`
    await admin.createTopics([{ name: topic, partitions: PARTITIONS, configs: TOPIC_CONFIGS }])
    const directory = join(options.directory, topic)
    const settings = { ...WORKER, 'plugin.path': pluginPath }
    const { worker } = await startWorker(distribution, directory, bootstrapServers, topic, settings)
    stack.use(worker)

    const common = { ...workload.converter(isJava, options.registryUrl), records: `${records}` }
    const source = await ControlledTask.start(worker, `${topic}-source`, {
      ...common,
      ...workload.source,
      'connector.class': orderSource.className,
      topic,
    })
    const sink = await ControlledTask.start(worker, `${topic}-sink`, {
      ...common,
      ...workload.sink,
      'connector.class': countingSink.className,
      topics: topic,
    })
    worker.kill('SIGSTOP')
    sides.push({ name: distribution.name, worker, topic, source, sink, total: 0 })
  }

  return await runPairs(workload.name, sides, options, (side) =>
    runOnce(side, workload, records, admin),
  )
}

async function runOnce(
  side: Side,
  workload: Workload,
  records: number,
  admin: Admin,
): Promise<Run> {
  const { name, worker, topic } = side
  const measure = async (task: ControlledTask, expected: string): Promise<Speed> => {
    const fromCpuMs = cpuMs(worker.pid)
    const rate = (records / (await task.run(expected))) * 1000
    return { rate, cpuMicros: ((cpuMs(worker.pid) - fromCpuMs) / records) * 1000 }
  }

  const total = (side.total += records)
  const sumOfIds = (total * (total - 1)) / 2
  worker.kill('SIGCONT')
  const source = await measure(side.source, `${total}`)
  const sink = await measure(side.sink, `${sumOfIds} ${workload.expected(total - 1, topic)}`)
  worker.kill('SIGSTOP')

  const stored = (await endOffsets(admin, topic, PARTITIONS)).reduce((sum, end) => sum + end)
  if (stored !== total) {
    throw new KafketteError('BENCH', `${name} wrote ${stored} records; expected ${total}`)
  }
  for (let partition = 0; partition < PARTITIONS; partition += 1) {
    await admin.deleteRecords({ topic, partition }, -1)
  }

  const rate = 1 / (1 / source.rate + 1 / sink.rate)
  return { rate, source, sink, peakMib: peakResidentMib(worker.pid) }
}
