import type { ConnectWorker } from '../../fixture/launch/index.ts'
import { median, rounded, type NamedFigures } from '../support/figures.ts'
import { adminOf } from '../support/measured-server.ts'
import { callWorker, putConnector } from '../support/measured-worker.ts'
import { showProgress } from '../support/progress.ts'
import { MEMORY_ROWS, watchRun, type ConnectorBench, type RunFigures } from './connector-bench.ts'
import { ORDER_SCHEMA, ordersFrom, type SinkTarget } from './orders.ts'

const PRODUCE_ROWS = 10_000

/** Runs the connector and the bare loop in turn. */
export async function compareSink(
  bench: ConnectorBench,
  target: SinkTarget,
): Promise<NamedFigures> {
  const { rows, pairs } = bench.options
  await using topic = await filledTopic(bench, target, rows)
  await using worker = await bench.startWorker('kafkette')
  const runs: { readonly sink: RunFigures; readonly bare: number }[] = []
  for (let pair = 0; pair <= pairs; pair += 1) {
    showProgress(`Sink: pair ${pair} of ${pairs}`)
    const sink = await drain(bench, target, worker, topic.name, rows)
    const bare = await bareRowsPerSecond(bench, target)
    if (pair > 0) runs.push({ sink, bare })
  }
  return {
    'batch size': target.batchRows,
    'connector, rows/s': Math.round(median(runs.map(({ sink }) => sink.rowsPerSecond))),
    'connector, CPU µs per row': rounded(median(runs.map(({ sink }) => sink.cpuMicros))),
    'bare loop, rows/s': Math.round(median(runs.map(({ bare }) => bare))),
    'median ratio': rounded(median(runs.map(({ sink, bare }) => sink.rowsPerSecond / bare))),
  }
}

export async function sinkMemory(bench: ConnectorBench, target: SinkTarget): Promise<NamedFigures> {
  const figures: Record<string, number> = {}
  for (const rows of MEMORY_ROWS) {
    await using topic = await filledTopic(bench, target, rows)
    await using worker = await bench.startWorker('kafkette')
    const { peakMib } = await drain(bench, target, worker, topic.name, rows)
    figures[`peak memory for ${rows} rows, MiB`] = Math.round(peakMib)
  }
  return figures
}

async function drain(
  bench: ConnectorBench,
  target: SinkTarget,
  worker: ConnectWorker,
  topic: string,
  rows: number,
): Promise<RunFigures> {
  const name = bench.newName()
  const avro = {
    'value.converter': 'io.confluent.connect.avro.AvroConverter',
    'value.converter.schema.registry.url': bench.options.cluster.registry.url,
  }
  await target.create(name)
  await putConnector(worker, name, {
    topics: topic,
    ...(target.needsSchema && avro),
    ...target.connector(name),
  })
  const figures = await watchRun(worker, name, rows, () => target.countRows(name, topic))
  await callWorker(worker, 'DELETE', `connectors/${name}`)
  return figures
}

async function bareRowsPerSecond(bench: ConnectorBench, target: SinkTarget): Promise<number> {
  const { rows } = bench.options
  const name = bench.newName()
  const batches = Array.from({ length: rows / target.batchRows }, (_, index) =>
    ordersFrom(index * target.batchRows, target.batchRows),
  )
  await target.create(name)
  const startMs = performance.now()
  for (const batch of batches) await target.write(name, batch)
  return (rows / (performance.now() - startMs)) * 1000
}

async function filledTopic(
  bench: ConnectorBench,
  target: SinkTarget,
  rows: number,
): Promise<AsyncDisposable & { readonly name: string }> {
  const { cluster } = bench.options
  const name = bench.newName()
  const admin = adminOf(cluster)
  await admin.createTopics([{ name, partitions: 1, replicationFactor: 1 }])
  const options = target.needsSchema ? { valueSchema: { schema: ORDER_SCHEMA } } : {}
  for (let done = 0; done < rows; done += PRODUCE_ROWS) {
    const records = ordersFrom(done, PRODUCE_ROWS).map((order) => ({
      value: target.needsSchema ? order : JSON.stringify(order),
    }))
    await cluster.produce(name, records, options)
  }
  const remove = async (): Promise<void> => {
    await admin.deleteTopics([name])
    await admin.close()
  }
  return { name, [Symbol.asyncDispose]: remove }
}
