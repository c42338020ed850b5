import type { ConnectWorker } from '../../fixture/launch/index.ts'
import type { Properties } from '../../fixture/launch/process/properties.ts'
import { compareSides } from '../support/compared-figure.ts'
import { adminOf } from '../support/measured-server.ts'
import { callWorker, putConnector } from '../support/measured-worker.ts'
import type { Measurement } from '../support/measurement.ts'
import { runPairs } from '../support/pairs.ts'
import { watchRun, type ConnectorBench, type RunFigures } from './connector-bench.ts'

/** The records of one run, and the system that a connector or a bare loop writes them to. */
export interface SinkLoad extends AsyncDisposable {
  readonly rows: number
  produce(topic: string): Promise<void>
  /** Creates the table, index or directory of one run. */
  create(name: string): Promise<unknown>
  connector(name: string): Properties
  /** How many records have been written. Must be cheap, because it is polled during the run. */
  progress(name: string, topic: string): Promise<number>
  /** The steps of the bare loop, with their rows ready. */
  bareSteps(name: string): readonly (() => Promise<unknown>)[]
  /** Rejects if the run has left a wrong result. */
  finish?(name: string): Promise<void>
}

/** Runs the connector and the bare loop in turn. */
export async function compareSink(
  bench: ConnectorBench,
  id: string,
  label: string,
  load: SinkLoad,
): Promise<readonly Measurement[]> {
  await using topic = await filledTopic(bench, load)
  await using worker = await bench.startWorker('kafkette')
  const sides = [
    { name: 'Kafkette', run: () => drain(bench, load, worker, topic.name) },
    { name: 'bare loop', run: () => runBareLoop(bench, load) },
  ]
  const { runs, isPlateau } = await runPairs(
    label,
    sides,
    bench.options,
    ({ run }): Promise<Pick<RunFigures, 'rate'> & Partial<RunFigures>> => run(),
  )

  const [ours = []] = runs
  return [
    compareSides(
      { id: `${id}.rate`, name: label, unit: 'rows/s', better: 'higher', isPlateau },
      sides,
      runs,
      ({ rate }) => rate,
    ),
    {
      id: `${id}.cpu`,
      name: `${label}, worker CPU`,
      unit: 'µs/row',
      better: 'lower',
      values: ours.map(({ cpuMicros }) => cpuMicros!),
    },
  ]
}

/** Returns the peak resident size of a new worker. */
export async function sinkPeakMib(bench: ConnectorBench, load: SinkLoad): Promise<number> {
  await using topic = await filledTopic(bench, load)
  await using worker = await bench.startWorker('kafkette')
  return (await drain(bench, load, worker, topic.name)).peakMib
}

async function drain(
  bench: ConnectorBench,
  load: SinkLoad,
  worker: ConnectWorker,
  topic: string,
): Promise<RunFigures> {
  const name = bench.newName()
  await load.create(name)
  await putConnector(worker, name, { topics: topic, ...load.connector(name) })
  const figures = await watchRun(worker, name, load.rows, () => load.progress(name, topic))
  await callWorker(worker, 'DELETE', `connectors/${name}`)
  await load.finish?.(name)
  return figures
}

async function runBareLoop(bench: ConnectorBench, load: SinkLoad): Promise<{ rate: number }> {
  const name = bench.newName()
  const [first, ...steps] = load.bareSteps(name)
  await load.create(name)

  // Like the connector, the loop is timed from its first progress.
  await first!()
  const startMs = performance.now()
  for (const step of steps) await step()
  const rows = (load.rows * steps.length) / (steps.length + 1)
  const rate = (rows / (performance.now() - startMs)) * 1000

  await load.finish?.(name)
  return { rate }
}

async function filledTopic(
  bench: ConnectorBench,
  load: SinkLoad,
): Promise<AsyncDisposable & { readonly name: string }> {
  const name = bench.newName()
  const admin = adminOf(bench.options.cluster)
  await admin.createTopics([{ name, partitions: 1, replicationFactor: 1 }])
  await load.produce(name)
  const remove = async (): Promise<void> => {
    await admin.deleteTopics([name])
    await admin.close()
  }
  return { name, [Symbol.asyncDispose]: remove }
}
