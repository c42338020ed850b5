import type { CaseOptions, SuiteEntry } from './load-case.ts'

const KIB = 1024
const MIB = 1024 * KIB

const BASE: CaseOptions = {
  workload: 'produce',
  recordSize: [KIB],
  batchSize: [64 * KIB],
  replicationFactor: 1,
  partitions: [8],
  connections: [8],
}

const SINGLE: CaseOptions = { recordSize: [100], batchSize: [0] }

/** Each cluster starts with single records, whose high request rate warms a JIT compiler fastest. */
const CASES: Readonly<Record<string, CaseOptions>> = {
  'produce single 100 B records': SINGLE,
  'produce 1 KiB records': {},
  'produce 100 B records': { recordSize: [100] },
  'produce 1 KiB records in 1 MiB batches': { batchSize: [MIB] },
  'produce 100 B records in 1 MiB batches': { recordSize: [100], batchSize: [MIB] },
  'produce with 64 partitions and connections': { partitions: [64], connections: [64] },
  'fetch with 1 connection': { workload: 'fetch', connections: [1] },
  'fetch with 8 connections': { workload: 'fetch' },
  'fetch with fan-out to 8': { workload: 'fetch', connections: [1], fanOut: 8 },
  'produce single 100 B records to 3 replicas': { ...SINGLE, replicationFactor: 3 },
  'produce with replication factor 3': { replicationFactor: 3 },
}

/** Two producers and a consumer, each with one connection to every broker, as real clients have. */
const PRODUCTION: CaseOptions = {
  payload: ['json'],
  keys: true,
  idempotent: true,
  recordSize: [300],
  batchSize: [16 * KIB],
  replicationFactor: 3,
  partitions: [24],
  partitionsPerRequest: 4,
  connections: [6],
  consumers: 1,
}

export const PRODUCTION_CASES: Readonly<Record<string, CaseOptions>> = {
  'production load with lz4': { ...PRODUCTION, compression: ['lz4'] },
  'production load with zstd': { ...PRODUCTION, compression: ['zstd'] },
  'production load with lz4 and TLS': { ...PRODUCTION, compression: ['lz4'], tls: true },
  'production load with zstd and TLS': { ...PRODUCTION, compression: ['zstd'], tls: true },
}

/** The cases of `kafkette bench throughput --suite`. */
export const STANDARD_SUITE: readonly SuiteEntry[] = Object.entries({
  ...CASES,
  ...PRODUCTION_CASES,
}).map(([name, options]) => ({ name, options: { ...BASE, ...options } }))
