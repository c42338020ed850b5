// Measures the connectors against real servers. One task runs on a worker from the built package,
// and the Kafkette broker runs in this process. Each run moves rows of six columns, and is timed
// from its first progress. Figures are medians of pairs in alternating order, after a warm-up.
//
// Change data capture: The peer is Java Debezium, or MongoDB's connector, on an Apache Kafka
// worker, with the same settings and JsonConverter without schemas. Streaming reads a backlog of
// transactions with 1,000 inserts each. Memory is the worker's peak resident size.
//
// Sinks: The peer is a bare loop that passes ready rows to the same driver in batches of the same
// size, and waits for each batch before it encodes the next. The connector also fetches and
// converts its records: Avro for JDBC, and otherwise schemaless JSON. It may divide a batch into
// several statements, and encode one while the server runs another. The ratio is the median over
// the pairs. The SQLite and S3 runs are short, so give them more pairs.
//
// The JDBC sink's change streams have keys, and half as many records. After each run, every row
// of the table is verified. Their bare loop writes only a key's last change in a batch, with one
// statement for the upserts and one for the deletes.
//   upsert  A tenth are new rows. The others update a row, and a fifth of them one of 1,000 rows.
//   delete  Tombstones delete the rows in a random order.
//   mixed   The upserts, with tombstones in place of a tenth of them.
//
// --memory reports the peak resident size of a new worker, in one run for each size. A short run
// ends before V8's heap has reached its steady size.
import { Command } from 'commander'
import { installServers } from '../fixture/launch/servers/index.ts'
import { startCluster } from '../fixture/index.ts'
import { temporaryDirectory } from '../src/real/data-directory.ts'
import { CAPTURED_DATABASES } from './connectors/captured-databases.ts'
import { capturePeakMib, compareCapture } from './connectors/change-capture.ts'
import { ConnectorBench } from './connectors/connector-bench.ts'
import { SINK_LOADS } from './connectors/sink-loads.ts'
import { compareSink, sinkPeakMib } from './connectors/sink-speed.ts'
import { contenders } from './support/contenders.ts'
import { jsonOption, printMeasurements, type Measurement } from './support/measurement.ts'
import { positiveInteger } from './support/options.ts'

const NAMES = [...Object.keys(CAPTURED_DATABASES), ...Object.keys(SINK_LOADS)]
const WARM_UP_PAIRS = 3
const MEMORY_ROWS = [100_000, 1_000_000]
const program = new Command('npm run bench connectors --')
  .option('--only <names>', `a comma-separated subset of ${NAMES.join(', ')}`, NAMES.join())
  .option(
    '--rows <n>',
    'rows per run, rounded up to a multiple of 30,000',
    positiveInteger,
    300_000,
  )
  .option('--pairs <n>', 'measured pairs of runs, after the warm-up', positiveInteger, 5)
  .option('--memory', 'measure peak memory for 100,000 and 1,000,000 rows instead of speed')
  .addOption(jsonOption())
  .parse(process.argv.slice(3), { from: 'user' })
const options = program.opts<{
  only: string
  rows: number
  pairs: number
  memory?: true
  json?: true
}>()
const names = options.only.split(',')
const unknown = names.find((name) => !NAMES.includes(name))
if (unknown !== undefined) program.error(`Unknown name "${unknown}": use ${NAMES.join(', ')}`)

// The JDBC sink's rows need neither Java nor the other servers.
if (!names.every((name) => SINK_LOADS[name]?.id.startsWith('jdbc.'))) await installServers()
const distributions = await contenders(names.some((name) => name in CAPTURED_DATABASES))
const directory = temporaryDirectory()
await using cluster = await startCluster({
  registry: {},
  properties: { 'auto.create.topics.enable': true },
})
const rows = Math.ceil(options.rows / 30_000) * 30_000
const bench = new ConnectorBench({
  cluster,
  directory,
  distributions,
  rows,
  warmUp: WARM_UP_PAIRS,
  pairs: options.pairs,
})

const measurements: Measurement[] = []
for (const [name, start] of Object.entries(CAPTURED_DATABASES)) {
  if (!names.includes(name)) continue
  const id = name.replace('-', '.')
  await using database = await start()
  if (options.memory) await addMemory(id, name, (count) => capturePeakMib(bench, database, count))
  else measurements.push(...(await compareCapture(bench, id, name, database)))
}
for (const [name, { id, start }] of Object.entries(SINK_LOADS)) {
  if (!names.includes(name)) continue
  if (options.memory) {
    await addMemory(id, name, async (count) => {
      await using load = await start(cluster, count)
      return await sinkPeakMib(bench, load)
    })
  } else {
    await using load = await start(cluster, rows)
    measurements.push(...(await compareSink(bench, id, name, load)))
  }
}
printMeasurements(measurements, options.json)

async function addMemory(
  id: string,
  label: string,
  measure: (rows: number) => Promise<number>,
): Promise<void> {
  for (const count of MEMORY_ROWS) {
    measurements.push({
      id: `${id}.memory.${count}`,
      name: `${label}, peak memory for ${count} rows`,
      unit: 'MiB',
      better: 'lower',
      values: [await measure(count)],
    })
  }
}
