import type { NodeEvent } from '../../src/ports/events.ts'

/**
 * A situation that some runs should reach, like an Antithesis "sometimes" assertion. Probes are
 * declared up front so that one that is never hit can be reported.
 */
export interface Probe {
  /** `area.what-happened`, e.g. `replica.truncated-more-than-one-batch`. */
  readonly name: string
  /** The description that scenario reports show. */
  readonly says: string
  /** The profiles in which the probe is expected to be hit. */
  readonly profiles: readonly string[]
  /** The only event kind that can hit the probe. Default: any kind. */
  readonly kind?: string
  isHit(event: NodeEvent): boolean
}
