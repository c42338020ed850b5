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

/** Baselines from earlier releases lack this case. */
export const ADDED_CASE = 'fetch with 1 connection'

const SINGLE: CaseOptions = { recordSize: [100], batchSize: [0] }

/** Each cluster starts with single records, whose high request rate warms a JIT compiler fastest. */
const CASES: Readonly<Record<string, CaseOptions>> = {
  'produce single 100 B records': SINGLE,
  'produce 1 KiB records': {},
  'produce 100 B records': { recordSize: [100] },
  'produce 1 KiB records in 1 MiB batches': { batchSize: [MIB] },
  'produce 100 B records in 1 MiB batches': { recordSize: [100], batchSize: [MIB] },
  'produce with 64 partitions and connections': { partitions: [64], connections: [64] },
  [ADDED_CASE]: { workload: 'fetch', connections: [1] },
  'fetch with 8 connections': { workload: 'fetch' },
  'fetch with fan-out to 8': { workload: 'fetch', connections: [1], fanOut: 8 },
  'produce single 100 B records to 3 replicas': { ...SINGLE, replicationFactor: 3 },
  'produce with replication factor 3': { replicationFactor: 3 },
}

/** The cases of `kafkette bench throughput --suite`. */
export const STANDARD_SUITE: readonly SuiteEntry[] = Object.entries(CASES).map(
  ([name, options]) => ({ name, options: { ...BASE, ...options } }),
)
