// The benchmarks behind the published figures.

export interface PublishedBenchmark {
  /** What follows `npm run bench`, without `--json`. */
  readonly args: readonly [name: string, ...options: string[]]
  readonly method: string
}

const AGAINST_KAFKA = ['--against', 'kafka', '--runs', '5']
/** Each run stays in the page cache. */
const THROUGHPUT = [...AGAINST_KAFKA, '--duration', '2s', '--max-bytes', '1GiB']
const JSON_RECORDS = ['--payload', 'json', '--record-size', '300', '--batch-size', '16KiB']

export const PUBLISHED_BENCHMARKS: readonly PublishedBenchmark[] = [
  {
    args: ['suite', '--client', 'platformatic', '--pairs', '5'],
    method:
      "The 50 tests of `examples/order-service`. Kafkette's time includes starting vitest and five clusters, whereas Apache Kafka is already running and only its tests are timed. The ratio depends on the client's timeouts.",
  },
  {
    args: ['fixture', '30'],
    method: 'New processes load the built package.',
  },
  {
    args: ['startup', ...AGAINST_KAFKA, '--no-embedded'],
    method: 'A formatted server starts, after one start that fills the caches.',
  },
  {
    args: ['throughput', ...THROUGHPUT, '--suite', '--only', 'produce', 'fetch with 8'],
    method:
      'The standard suite. Kafka applies its default socket buffers of 100 KiB, while Kafkette leaves their size to the operating system, and turns off BBR for local fetches.',
  },
  {
    args: ['throughput', ...THROUGHPUT, ...JSON_RECORDS, '--compression', 'lz4,zstd'],
    method: 'Compressed JSON on one broker.',
  },
  {
    args: ['throughput', ...THROUGHPUT, '--suite', '--only', 'production'],
    method:
      'Three brokers, 24 partitions with three replicas, two idempotent producers, keyed JSON of 300 bytes and a consumer. The load generator neither compresses nor decompresses.',
  },
  {
    args: ['clients'],
    method: 'The same load with lz4 and TLS, from Java clients that do both on the same cores.',
  },
  {
    args: ['connect', '--only', 'json,avro,transforms,start'],
    method:
      'One task on each worker generates or counts records, so no external system takes part.',
  },
  {
    args: ['connectors', '--only', 'postgres-upsert,postgres-delete,mysql-upsert,mysql-delete'],
    method: 'The peer is a bare loop that passes ready rows to the same driver in batches.',
  },
  {
    args: ['mirror', '--only', 'throughput'],
    method: 'Both copy the same backlog between two Kafkette brokers.',
  },
  {
    args: ['streams', '--only', 'word-count,windowed-sum'],
    method: 'LMDB against RocksDB, with one stream thread.',
  },
]
