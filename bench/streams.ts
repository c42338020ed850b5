// Measures Kafka Streams applications from the built package. The same topologies run in
// `kafkette/streams` with LMDB stores, and in Java's Kafka Streams with RocksDB stores and one
// stream thread. Both use one Kafkette broker in its own process. Topics have 4 partitions and one
// replica, and processing is at least once. Node and the JVM have their default flags. Both
// applications are compiled beforehand, and Java's class path has only the jars that Streams needs.
//
// word-count: Splits lines of 10 words, from a vocabulary of 50,000 with a Zipf distribution, then
// repartitions by word and counts.
//
// windowed-sum: Sums the readings of 10,000 keys in 1-minute tumbling windows with 10 s of grace.
// There are 2,000 readings per second of event time, up to 5 s out of order.
//
// In each pair of runs of these two, both applications process the same backlog. Each process is
// suspended with SIGSTOP outside its own run, and the order alternates. A run ends when its offsets
// are committed, and both topologies request a commit after the run's last record. The benchmark
// fails unless the last output of every word and window is correct. The warm-up continues until the
// rates stop rising, for up to twice `--warm-up` pairs. Figures are medians, except for the memory,
// which is the peak resident size over all runs and is available only on Linux.
//
// Both sides have the default 10 MiB record cache, commit.interval.ms=1000, linger.ms=100 (Java's
// default), batch.size=262144 (Kafkette's default), and session and request timeouts that outlast
// the suspension. Two defaults still differ: Kafkette has a heartbeat.interval.ms of 1 s instead of
// 3 s, and a retry.backoff.ms of 20 instead of 100. Each library estimates the size of its cache
// entries in its own way, so the number of output records is reported too. Java's producer and
// RocksDB's compaction run on further threads, so the CPU time is that of the whole process.
//
// first-result: The time from the launch of a word count with a new application ID until a waiting
// consumer receives the first count. It includes creating the internal topics, joining the group,
// opening the stores and the trip through the repartition topic. The record cache is off, because
// it would hold the result until the first commit, and the broker has
// group.initial.rebalance.delay.ms=0. Figures are medians of alternating starts. The first start is
// reported separately, because Kafkette has no V8 code cache yet. One series uses each library's
// default client settings, which include Java's linger.ms=100. In the other, both have linger.ms=0
// and retry.backoff.ms=20.
//
// enrichment: One Kafkette process with --max-old-space-size=512 and default settings reads a
// backlog with 10,000 keys and 100-byte values. `mapValuesAsync` waits 10 ms for each record with a
// concurrency of 100, which allows at most 10,000 records per second, and the results are counted
// by key. The time runs from the launch to the last commit, once for each processing guarantee. The
// benchmark fails unless every count is correct.
//
// heap: One Kafkette process with default settings counts distinct words, which arrive in no
// particular order. After a tenth of the keys and after all of them are committed, it collects
// garbage and reports its V8 heap, the buffers outside the heap, and its resident size. That size
// includes the mapped pages of the LMDB files, which grow with the store and which the kernel can
// evict, so it is also reported without mapped files.
import { ApacheKafka } from '../fixture/launch/index.ts'
import { removeDirectory, temporaryDirectory } from '../src/real/data-directory.ts'
import { compileJava, compileKafkette } from './streams/applications.ts'
import { measureEnrichment } from './streams/enrichment.ts'
import { firstResultTimes } from './streams/first-result.ts'
import { measureHeap } from './streams/heap.ts'
import { StreamsBench } from './streams/streams-bench.ts'
import { compareThroughput } from './streams/throughput.ts'
import { windowedSum, wordCount, WORDS_PER_LINE } from './streams/workloads.ts'
import { contenders } from './support/contenders.ts'
import { jsonOption, printMeasurements, type Measurement } from './support/measurement.ts'
import { countOption, parseMeasurements } from './support/options.ts'

const NAMES = ['first-result', 'word-count', 'windowed-sum', 'heap', 'enrichment']
const QUICK = { starts: 1, records: 100_000, warmUp: 1, pairs: 1, keys: 100_000, lookups: 10_000 }

const { names, options } = parseMeasurements<typeof QUICK>('streams', NAMES, QUICK, [
  countOption('--starts <n>', 'new processes for the first result', 5),
  countOption('--records <n>', 'words or readings per run', 1_000_000),
  countOption('--warm-up <n>', 'the least number of pairs that are not measured', 4),
  countOption('--pairs <n>', 'measured pairs of runs', 5),
  countOption('--keys <n>', 'the final number of keys for the heap', 1_000_000),
  countOption('--lookups <n>', 'records for the enrichment', 200_000),
  jsonOption(),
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

const measurements: Measurement[] = []
if (names.includes('first-result')) {
  measurements.push(...(await firstResultTimes(bench, applications, options.starts)))
}
for (const workload of [wordCount(), windowedSum()]) {
  if (!names.includes(workload.topology)) continue
  measurements.push(...(await compareThroughput(bench, applications, workload, throughput)))
}
if (names.includes('heap')) measurements.push(...(await measureHeap(bench, applications[0]!, keys)))
if (names.includes('enrichment')) {
  measurements.push(...(await measureEnrichment(bench, applications[0]!, options.lookups)))
}
printMeasurements(measurements, 'json' in options)
