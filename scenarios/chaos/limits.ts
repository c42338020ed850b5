export const MAX_SEED = 2 ** 31 - 1
export const MAX_RUNS = 10_000
export const MAX_RECORDS = 100_000
/** A run's IDs are followed by those of its aborted records. */
export const IDS_PER_RUN = 2 * MAX_RECORDS
export const MAX_INSTANCES = 10
export const MAX_PARTS = 8
export const MAX_KEYS = 300
/** The retries of one request of a workload. */
export const MAX_RETRIES = 20
/** The inputs during which a simulation injects faults, and the processes of its search. */
export const MAX_SAMPLE = 1000
export const MAX_JOBS = 64
/** kafkajs renews a session 10 s before its end, and Kafka rejects two renewals within a second. */
export const SASL_SESSION_MS = 12_000

/** Maps a larger number to a valid seed. */
export function wrapSeed(seed: number): number {
  return seed % (MAX_SEED + 1)
}
