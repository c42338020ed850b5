// Measures Kafka Streams applications against Java's: the time to the first result, and the
// throughput of a word count and a windowed sum. Also measures the heap as an LMDB store grows,
// and an enrichment with asynchronous calls.
//
//   npm run bench streams -- [--only NAMES] [--quick] [--records N] [--pairs N] [--keys N]
import { ApacheKafka } from '../launch/apache-kafka/apache-kafka.ts'
import { removeDirectory, temporaryDirectory } from '../src/real/data-directory.ts'
import { compileJava, compileKafkette } from './streams/applications.ts'
import { measureEnrichment } from './streams/enrichment.ts'
import { firstResultTimes } from './streams/first-result.ts'
import { measureHeap } from './streams/heap.ts'
import { StreamsBench } from './streams/streams-bench.ts'
import { compareThroughput } from './streams/throughput.ts'
import { windowedSum, wordCount, WORDS_PER_LINE } from './streams/workloads.ts'
import { contenders } from './support/contenders.ts'
import { printFigures } from './support/figures.ts'
import { countOption, parseMeasurements } from './support/options.ts'

const NAMES = ['first-result', 'word-count', 'windowed-sum', 'heap', 'enrichment']
const QUICK = { starts: 1, records: 100_000, warmUp: 1, pairs: 1, keys: 100_000, lookups: 10_000 }

const { names, options } = parseMeasurements<typeof QUICK>('streams', NAMES, QUICK, [
  countOption('--starts <n>', 'new processes for the first result', 5),
  countOption('--records <n>', 'words or readings per run', 1_000_000),
  countOption('--warm-up <n>', 'pairs of runs that are not measured', 4),
  countOption('--pairs <n>', 'measured pairs of runs', 5),
  countOption('--keys <n>', 'the final number of keys for the heap', 1_000_000),
  countOption('--lookups <n>', 'records for the enrichment', 200_000),
])
// The input consists of whole lines, and the heap is first read at a tenth of the keys.
const roundUp = (count: number, unit: number): number => Math.ceil(count / unit) * unit
const throughput = { ...options, records: roundUp(options.records, WORDS_PER_LINE) }
const keys = roundUp(options.keys, 10 * WORDS_PER_LINE)

await using stack = new AsyncDisposableStack()
const [kafkette, kafka] = await contenders(
  names.some((name) => name !== 'heap' && name !== 'enrichment'),
)
const directory = stack.adopt(temporaryDirectory(), removeDirectory)
const applications = [await compileKafkette(directory)]
if (kafka !== undefined) applications.push(await compileJava(await ApacheKafka.find(), directory))
const bench = stack.use(await StreamsBench.start(kafkette!))

if (names.includes('first-result')) {
  printFigures(await firstResultTimes(bench, applications, options.starts))
}
for (const workload of [wordCount(), windowedSum()]) {
  if (!names.includes(workload.topology)) continue
  printFigures(await compareThroughput(bench, applications, workload, throughput))
}
if (names.includes('heap')) printFigures(await measureHeap(bench, applications[0]!, keys))
if (names.includes('enrichment')) {
  printFigures(await measureEnrichment(bench, applications[0]!, options.lookups))
}
