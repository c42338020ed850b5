import type { NodeEvent } from '../../../src/ports/events.ts'
import type { MetadataWatch } from './metadata-watch.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'

const ISR_EVENTS: ReadonlySet<string> = new Set(['partition.isr-shrunk', 'partition.isr-expanded'])

/**
 * The controller commits an ISR change before it responds, so a leader's partition epoch is never
 * ahead of the committed metadata. Otherwise a controller failover could lose the change.
 */
export class ControllerResponsesCheck implements StateCheck {
  readonly #watch: ReplicaWatch
  readonly #metadata: MetadataWatch

  constructor(watch: ReplicaWatch, metadata: MetadataWatch) {
    this.#watch = watch
    this.#metadata = metadata
  }

  onEvent(event: NodeEvent): void {
    if (!ISR_EVENTS.has(event.kind) || !this.#watch.state.budget.holdsQuorum) return
    const replica = this.#watch.replicaOfEvent(event)
    if (replica === null) return
    const { partition, name, nodeId, model } = replica
    const node = this.#watch.state.nodes.get(nodeId)
    // A node may commit metadata and act on it in one step, before the watch has seen it.
    if (node !== undefined) this.#metadata.afterNode(node)
    const committed = this.#metadata.partition(model)
    if (committed === null || committed.leaderEpoch !== partition.leaderEpoch) return
    const { report } = this.#watch
    report.evaluated('deposed-controller-fenced')
    if (partition.partitionEpoch <= committed.partitionEpoch) return
    const isr = [...(partition.leaderRole?.inSync.committed ?? [])].join()
    report.violated(
      'deposed-controller-fenced',
      `${name} leads with the ISR [${isr}] of partition epoch ${partition.partitionEpoch}, ` +
        `but the committed partition epoch is ${committed.partitionEpoch}`,
    )
  }
}
