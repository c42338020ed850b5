import type { Swarm } from '../../simulator/swarm/swarm-profile.ts'
import type { SeedOutcome } from './seed-outcome.ts'

/** A request to a worker process. Responses arrive in request order. */
export interface SeedRequest {
  readonly seed: number
  readonly swarm: Swarm
  /** Continues after a violation, to see which other invariants detect it. */
  readonly keepGoing: boolean
}

export interface RunnerModule {
  readonly runSeed: (request: SeedRequest) => Promise<SeedOutcome>
}
