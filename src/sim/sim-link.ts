export interface SimHost {
  readonly name: string
  /** A host without power does not respond at all, not even with a reset. */
  isPoweredOff: boolean
  latencyFactor: number
}

/** One direction between two hosts. */
export interface SimLink {
  readonly from: SimHost
  readonly to: SimHost
  /** Whether a network partition blocks this link. */
  isCut: boolean
}

export function isBlocked(link: SimLink): boolean {
  return link.isCut || link.to.isPoweredOff
}

/** The latency multiplier of a link. A host's traffic to itself is not slowed down. */
export function latencyFactor({ from, to }: SimLink): number {
  return from === to ? 1 : from.latencyFactor * to.latencyFactor
}
