import type { Swarm } from '../../simulator/swarm/swarm-profile.ts'

/** Passed as a JSON argument to a process of the determinism check. */
export type DeterminismTask = HashesTask | TraceTask

/** Runs the seeds in order and returns the hash of each run. */
export interface HashesTask {
  readonly kind: 'hashes'
  readonly swarm: Swarm
  readonly seeds: readonly number[]
}

/** Runs the seeds in `before`, then `seed`, and returns its trace. */
export interface TraceTask {
  readonly kind: 'trace'
  readonly swarm: Swarm
  readonly before: readonly number[]
  readonly seed: number
  readonly fromRow: number
  readonly toRow: number
}

export interface SeedHash {
  readonly seed: number
  readonly hash: string
}

export interface SeedTrace {
  readonly hash: string
  readonly rowCount: number
  /** Hash after every 10,000 rows. */
  readonly checkpoints: readonly string[]
  /** Canonical text of the requested rows that are still retained. */
  readonly rows: readonly string[]
}
