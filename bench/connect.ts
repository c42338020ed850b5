// Compares warmed-up Connect workers of Kafkette and Apache Kafka. Each is one distributed worker in
// its own process, and both use one Kafkette broker in another. Java has the JVM flags and heap of
// connect-distributed.sh (-Xms256M -Xmx2G).
//
// json, avro, transforms: A source task generates orders with ten fields and writes them to 4
// partitions. A sink task then reads and counts them. The connectors are written once for each
// worker, and perform no I/O per record. Each workload gets new workers, whose tasks stay up for all
// of its runs. A worker is suspended with SIGSTOP outside its own run, and the order alternates. The
// warm-up ends when the rates stop rising. A source's run ends with the last acknowledgement. A run
// fails unless the topic has the right number of records, and the sink received the right sum of IDs
// and every field of the last order. Memory is the peak resident size, which only Linux reports, in
// the workload that needs the most.
//
// Both workers have the same configs. Their producers are idempotent, with five requests in flight,
// batch.size=262144 and linger.ms=5, because its own defaults would slow the Java worker down. Keys
// use StringConverter.
//
// json: JsonConverter with schemas, which makes a record about 1 KB.
//
// avro: Confluent's AvroConverter is not on Maven Central, so Java has Apicurio's, version 2.6.13,
// with Confluent's wire format. Only the converter's configs differ. Both converters fetch the latest
// schema once, from a stub that has the APIs of both registries.
//
// transforms: JsonConverter without schemas. The source applies ValueToKey, ExtractField, MaskField,
// InsertField and TimestampConverter to structs. The sink applies ReplaceField, Cast,
// TimestampConverter, InsertField and RegexRouter to maps.
//
// start: The time until a worker of a new group, with default configs and no plugin.path, reports
// healthy on /health, and its resident size a second later. The first pair is not measured, so
// Kafkette has its V8 code cache.
//
// assignment: The time that three in-process Kafkette workers take to assign 100 connectors with 500
// idle tasks, when the connectors are created one by one, and after a restart. It runs once.
import { ApacheKafka } from '../fixture/launch/index.ts'
import { removeDirectory, temporaryDirectory } from '../src/real/data-directory.ts'
import { measureAssignment } from './connect/assignment.ts'
import { compileJavaPlugins, compileKafkettePlugins } from './connect/plugins.ts'
import { startRegistryStub } from './connect/registry-stub.ts'
import { compareStarts } from './connect/starts.ts'
import { compareThroughput, type Contender, type Run } from './connect/throughput.ts'
import { WORKLOADS, type Workload } from './connect/workloads.ts'
import { compareSides } from './support/compared-figure.ts'
import { contenders } from './support/contenders.ts'
import { createServer } from './support/measured-server.ts'
import { jsonOption, printMeasurements, type Measurement } from './support/measurement.ts'
import { countOption, parseMeasurements } from './support/options.ts'
import type { PairedRuns } from './support/pairs.ts'

const NAMES = [...WORKLOADS.map(({ id }) => id), 'start', 'assignment']
const QUICK = { records: 20_000, warmUp: 1, pairs: 1 }

const { names, options } = parseMeasurements<typeof QUICK>('connect', NAMES, QUICK, [
  countOption('--records <n>', 'Avro records per run; half as many of the others', 250_000),
  countOption('--warm-up <n>', 'the least number of pairs that are not measured', 5),
  countOption('--pairs <n>', 'measured pairs of runs', 5),
  jsonOption(),
])
const workloads = WORKLOADS.filter(({ id }) => names.includes(id))

await using stack = new AsyncDisposableStack()
const distributions = await contenders(names.some((name) => name !== 'assignment'))
const directory = stack.adopt(temporaryDirectory(), removeDirectory)
const broker = stack.use(await createServer(distributions[0]!))
broker.launch()
await broker.untilReady()
const { bootstrapServers } = broker

const measurements = workloads.length > 0 ? await measureWorkloads() : []
if (names.includes('start')) measurements.push(...(await measureStarts()))
if (names.includes('assignment')) measurements.push(...(await measureAssignment()))
printMeasurements(measurements, 'json' in options)

async function measureWorkloads(): Promise<Measurement[]> {
  using registry = await startRegistryStub()
  const common = { ...options, bootstrapServers, directory, registryUrl: registry.url }
  const compiled = await compilePlugins()

  const speeds: Measurement[] = []
  const results: PairedRuns<Run>[] = []
  for (const workload of workloads) {
    const result = await compareThroughput(workload, { ...common, contenders: compiled })
    speeds.push(...speedsOf(workload, result))
    results.push(result)
  }

  const peaks = results[0]!.runs.map((runs, side) =>
    runs.map((_, pair) => Math.max(...results.map((result) => result.runs[side]![pair]!.peakMib))),
  )
  const memory = { id: 'connect.memory', name: 'peak memory of a worker', unit: 'MiB' }
  return [...speeds, compareSides({ ...memory, better: 'lower' }, distributions, peaks)]
}

async function compilePlugins(): Promise<readonly Contender[]> {
  const [kafkette, kafka] = distributions
  const pluginPath = await compileKafkettePlugins(directory)
  const own = { distribution: kafkette!, isJava: false, pluginPath }
  if (kafka === undefined) return [own]

  const javaPath = await compileJavaPlugins(await ApacheKafka.find(), directory)
  return [own, { distribution: kafka, isJava: true, pluginPath: javaPath }]
}

function speedsOf(workload: Workload, { runs, isPlateau }: PairedRuns<Run>): Measurement[] {
  const suffix = workload.javaConverter === undefined ? '' : ` with ${workload.javaConverter}`
  const sides = distributions.map(({ name }) => ({ name: `${name}${suffix}` }))
  return (['source', 'sink'] as const).flatMap((kind) => {
    const id = `connect.${kind}.${workload.id}`
    const name = `Connect ${kind}, ${workload.name}`
    const rate = { id: `${id}.rate`, name, unit: 'records/s', isPlateau }
    const cpu = { id: `${id}.cpu`, name: `${name}, CPU per record`, unit: 'µs' }
    return [
      compareSides({ ...rate, better: 'higher' }, sides, runs, (run) => run[kind].rate),
      compareSides({ ...cpu, better: 'lower' }, sides, runs, (run) => run[kind].cpuMicros),
    ]
  })
}

async function measureStarts(): Promise<Measurement[]> {
  const starts = await compareStarts(distributions, bootstrapServers, directory, options.pairs)
  const time = { id: 'connect.start', name: 'start of a worker', unit: 'ms' }
  const size = { id: 'connect.memory.idle', name: 'memory of an idle worker', unit: 'MiB' }
  return [
    compareSides({ ...time, better: 'lower' }, distributions, starts, ({ readyMs }) => readyMs),
    compareSides({ ...size, better: 'lower' }, distributions, starts, ({ idleMib }) => idleMib),
  ]
}
