import type { SimRandom } from './sim-random.ts'

/** A uniform latency distribution with a rare long tail. */
export interface Latency {
  readonly minUs: number
  readonly maxUs: number
  /** The samples per thousand that are multiplied by `tailFactor`. */
  readonly tailPermille: number
  readonly tailFactor: number
}

export function sampleLatencyUs(latency: Latency, random: SimRandom): number {
  const usual = latency.minUs + random.below(latency.maxUs - latency.minUs + 1)
  if (latency.tailPermille === 0 || !random.chance(latency.tailPermille)) return usual
  return usual * latency.tailFactor
}
