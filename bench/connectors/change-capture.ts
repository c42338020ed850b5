import { setTimeout as pause } from 'node:timers/promises'
import type { ConnectWorker } from '../../fixture/launch/index.ts'
import { compareSides } from '../support/compared-figure.ts'
import { adminOf } from '../support/measured-server.ts'
import { callWorker, putConnector } from '../support/measured-worker.ts'
import type { Measurement } from '../support/measurement.ts'
import { runPairs } from '../support/pairs.ts'
import { endOffsets } from '../cluster/bench-topic.ts'
import { TRANSACTION_ROWS, type CapturedDatabase } from './captured-databases.ts'
import { watchRun, type ConnectorBench, type RunFigures } from './connector-bench.ts'

const PHASES = ['snapshot', 'streaming'] as const
type CaptureRun = Readonly<Record<(typeof PHASES)[number], RunFigures>>

/** Runs Kafkette's connector and Java's in turn, each on a worker that stays up. */
export async function compareCapture(
  bench: ConnectorBench,
  id: string,
  label: string,
  database: CapturedDatabase,
): Promise<readonly Measurement[]> {
  const { rows } = bench.options
  const table = await filledTable(bench, database, rows)
  await using ours = await bench.startWorker('kafkette')
  await using java = await bench.startWorker('java', database.jars)
  const sides = [
    { name: 'Kafkette', worker: ours },
    { name: 'Java', worker: java },
  ]
  const { runs, isPlateau } = await runPairs(label, sides, bench.options, async ({ worker }) => {
    const run = await capture(bench, database, worker, table, rows)
    return { ...run, rate: run.streaming.rate }
  })

  const phases = PHASES.flatMap((phase) => {
    const name = `${label} ${phase}`
    const rate = { id: `${id}.${phase}.rate`, name, unit: 'rows/s', isPlateau }
    const cpu = { id: `${id}.${phase}.cpu`, name: `${name}, worker CPU`, unit: 'µs/row' }
    return [
      compareSides({ ...rate, better: 'higher' }, sides, runs, (run) => run[phase].rate),
      compareSides({ ...cpu, better: 'lower' }, sides, runs, (run) => run[phase].cpuMicros),
    ]
  })
  const memory = { id: `${id}.memory`, name: `${label}, peak memory`, unit: 'MiB' }
  return [...phases, compareSides({ ...memory, better: 'lower' }, sides, runs, peakMibOf)]
}

/** Returns the peak resident size of a new worker. */
export async function capturePeakMib(
  bench: ConnectorBench,
  database: CapturedDatabase,
  rows: number,
): Promise<number> {
  const table = await filledTable(bench, database, rows)
  await using worker = await bench.startWorker('kafkette')
  return peakMibOf(await capture(bench, database, worker, table, rows))
}

/** Snapshots `table`, and then streams a backlog of inserts that built up while it was stopped. */
async function capture(
  bench: ConnectorBench,
  database: CapturedDatabase,
  worker: ConnectWorker,
  table: string,
  rows: number,
): Promise<CaptureRun> {
  const { cluster } = bench.options
  const name = bench.newName()
  const topics = [table, name].map((each) => `${name}.shop.${each}`)
  await using admin = adminOf(cluster)
  await admin.createTopics(topics.map((name) => ({ name, partitions: 1, replicationFactor: 1 })))
  const endOf = async (index: number) => (await endOffsets(admin, topics[index]!, 1))[0]!
  const watch = (index: number, count: number): Promise<RunFigures> =>
    watchRun(worker, name, count, async () => (await endOf(index)) - index * TRANSACTION_ROWS)
  await database.createTable(name)
  await putConnector(
    worker,
    name,
    database.connector(name, [table, name], cluster.bootstrapServers),
  )
  const snapshot = await watch(0, rows)
  // A streamed record makes sure that the stored offset is past the snapshot.
  await database.insert(name, 0)
  while ((await endOf(1)) !== TRANSACTION_ROWS) await pause(50)
  await callWorker(worker, 'PUT', `connectors/${name}/stop`)
  while (!(await callWorker(worker, 'GET', `connectors/${name}/status`)).includes('"tasks":[]'))
    await pause(50)
  for (let id = TRANSACTION_ROWS; id <= rows; id += TRANSACTION_ROWS)
    await database.insert(name, id)
  await callWorker(worker, 'PUT', `connectors/${name}/resume`)
  const streaming = await watch(1, rows)
  await callWorker(worker, 'DELETE', `connectors/${name}`)
  await database.cleanUp(name)
  await admin.deleteTopics(topics)
  return { snapshot, streaming }
}

async function filledTable(
  bench: ConnectorBench,
  database: CapturedDatabase,
  rows: number,
): Promise<string> {
  const table = bench.newName()
  await database.createTable(table)
  for (let id = 0; id < rows; id += TRANSACTION_ROWS) await database.insert(table, id)
  return table
}

function peakMibOf({ snapshot, streaming }: CaptureRun): number {
  return Math.round(Math.max(snapshot.peakMib, streaming.peakMib))
}
