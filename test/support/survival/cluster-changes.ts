import type { Cluster } from '../../../fixture/index.ts'

/** The truncations and rebalances in a cluster since this object was created. */
export class ClusterChanges {
  readonly #k: Cluster
  readonly #earlierTruncations: number
  readonly #earlierRebalances: number

  constructor(k: Cluster) {
    this.#k = k
    this.#earlierTruncations = k.events({ kind: 'replica.truncated' }).length
    this.#earlierRebalances = k.events({ kind: 'group.rebalanced' }).length
  }

  /** The end offset of the longest log that was truncated, or 0. */
  oldEndOf(topic: string, partition: number): number {
    const events = this.#k.events({ kind: 'replica.truncated' }).slice(this.#earlierTruncations)
    const ends = events
      .filter(({ fields }) => fields.topic === topic && fields.partition === partition)
      .map(({ fields }) => fields.from)

    return Math.max(0, ...ends)
  }

  hasRebalanced(group: string): boolean {
    const events = this.#k.events({ kind: 'group.rebalanced' }).slice(this.#earlierRebalances)
    return events.some(({ fields }) => fields.group === group)
  }
}
