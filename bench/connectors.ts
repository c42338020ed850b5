// Measures the connectors against real servers. One task runs on a worker from the built package,
// and the Kafkette broker runs in this process. Each run moves rows of six columns, and is timed
// from its first progress. Figures are medians of alternating pairs, after one pair to warm up.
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
// --memory reports the peak resident size of a new worker, in one run for each size. A short run
// ends before V8's heap has reached its steady size.
import { Command } from 'commander'
import { installServers } from '../fixture/launch/servers/index.ts'
import { startCluster } from '../fixture/index.ts'
import { temporaryDirectory } from '../src/real/data-directory.ts'
import { CAPTURED_DATABASES } from './connectors/captured-databases.ts'
import { captureMemory, compareCapture } from './connectors/change-capture.ts'
import { ConnectorBench } from './connectors/connector-bench.ts'
import { compareSink, sinkMemory } from './connectors/sink-speed.ts'
import { SINK_TARGETS } from './connectors/sink-targets.ts'
import { contenders } from './support/contenders.ts'
import { printFigures, type NamedFigures } from './support/figures.ts'
import { positiveInteger } from './support/options.ts'
import { showProgress } from './support/progress.ts'

const NAMES = [...Object.keys(CAPTURED_DATABASES), ...Object.keys(SINK_TARGETS)]
const program = new Command('npm run bench connectors --')
  .option('--only <names>', `a comma-separated subset of ${NAMES.join(', ')}`, NAMES.join())
  .option(
    '--rows <n>',
    'rows per run, rounded up to a multiple of 30,000',
    positiveInteger,
    300_000,
  )
  .option('--pairs <n>', 'measured pairs of runs, after one pair to warm up', positiveInteger, 3)
  .option('--memory', 'measure peak memory for 100,000 and 1,000,000 rows instead of speed')
  .parse(process.argv.slice(3), { from: 'user' })
const options = program.opts<{ only: string; rows: number; pairs: number; memory?: true }>()
const names = options.only.split(',')
const unknown = names.find((name) => !NAMES.includes(name))
if (unknown !== undefined) program.error(`Unknown name "${unknown}": use ${NAMES.join(', ')}`)

await installServers()
const distributions = await contenders(true)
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
  pairs: options.pairs,
})
const measureCapture = options.memory ? captureMemory : compareCapture
const measureSink = options.memory ? sinkMemory : compareSink
for (const [name, start] of Object.entries(CAPTURED_DATABASES)) {
  if (!names.includes(name)) continue
  await using database = await start()
  report(name, await measureCapture(bench, database))
}
for (const [name, start] of Object.entries(SINK_TARGETS)) {
  if (!names.includes(name)) continue
  await using target = await start()
  report(name, await measureSink(bench, target))
}

function report(name: string, figures: NamedFigures): void {
  showProgress('')
  printFigures(new Map([[name, figures]]))
}
