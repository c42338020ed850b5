// The Kafkette side of the Streams benchmark. BenchApplication.java has the same topologies,
// except for the enrichment.
//
//   node application-process.ts WORKLOAD INPUT OUTPUT RECORDS_PER_RUN [CONFIG=VALUE...]
import { setTimeout } from 'node:timers/promises'
import {
  KafkaStreams,
  Serdes,
  StreamsBuilder,
  TimeWindows,
  type Processor,
} from '../../platform/streams/index.ts'

const [workload, input, output, runLength, ...settings] = process.argv.slice(2)
const recordsPerRun = Number(runLength)
let processed = 0

/** Requests a commit after the last record of a run, so that no run waits for the interval. */
function commitAfterRun<V>(): Processor<string, V, string, V> {
  return {
    process(record, context) {
      context.forward(record)
      processed += 1
      if (processed % recordsPerRun === 0) context.commit()
    },
  }
}

const builder = new StreamsBuilder()
if (workload === 'word-count') {
  builder
    .stream(input!)
    .flatMapValues((line) => line.toLowerCase().split(' '))
    .selectKey((_key, word) => word)
    .repartition({ name: 'words' })
    .processValues(commitAfterRun<string>)
    .groupByKey()
    .count({ materialized: 'counts' })
    .toStream()
    .to(output!)
} else if (workload === 'enrichment') {
  builder
    .stream(input!)
    .mapValuesAsync((value, _key, { signal }) => setTimeout(10, value, { signal }), {
      concurrency: 100,
    })
    .processValues(commitAfterRun<string>)
    .groupByKey()
    .count({ materialized: 'counts' })
    .toStream()
    .to(output!)
} else {
  builder
    .stream(input!, { valueSerde: Serdes.long() })
    .processValues(commitAfterRun<number>)
    .groupByKey({ valueSerde: Serdes.long() })
    .windowedBy(TimeWindows.of({ sizeMs: 60_000, graceMs: 10_000 }))
    .reduce((sum, value) => sum + value, { materialized: 'sums' })
    .toStream()
    .to(output!)
}

const {
  'application.id': applicationId,
  'bootstrap.servers': bootstrapServers,
  ...properties
} = Object.fromEntries(settings.map((setting) => setting.split('=') as [string, string]))
const streams = new KafkaStreams(builder.build(), {
  applicationId: applicationId!,
  bootstrapServers: bootstrapServers!,
  properties,
})

const { gc } = globalThis
if (gc !== undefined) {
  process.stdin.on('data', () => {
    // The second collection frees the buffers whose owners the first one collected.
    gc()
    gc()
    process.stdout.write(`${JSON.stringify(process.memoryUsage())}\n`)
  })
}
process.once('SIGTERM', () => void streams.close())
await streams.start()
await streams.closed
