import type { NodeView } from '../../../broker/index.ts'
import type { PartitionState } from '../../../broker/metadata/image.ts'
import type { PartitionModel } from './partition-model.ts'
import type { MetadataObserver, MetadataWatch } from './metadata-watch.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'

/**
 * Every live ISR member and eligible leader replica (KIP-966) has every committed record. This
 * fails before leader completeness does, and so points closer to the bug. It runs on metadata
 * changes and at barriers, unless the faults or an unclean election allow data loss.
 */
export class IsrCompletenessCheck implements StateCheck, MetadataObserver {
  readonly #metadata: MetadataWatch
  readonly #watch: ReplicaWatch

  constructor(metadata: MetadataWatch, watch: ReplicaWatch) {
    this.#metadata = metadata
    this.#watch = watch
    metadata.observe(this)
  }

  onPartition(_before: PartitionState | null, now: PartitionState): void {
    const model = this.#watch.models.get(`${now.topicId}-${now.partition}`)
    if (model !== undefined) this.#check(model, now)
  }

  atBarrier(): void {
    for (const model of this.#watch.models.values()) {
      const state = this.#metadata.partition(model)
      if (state !== null) this.#check(model, state)
    }
  }

  #check(model: PartitionModel, { isr, elr }: PartitionState): void {
    const { state, report } = this.#watch
    const committed = model.trueHighWatermark
    if (!state.budget.holdsDurability || model.isUnclean || committed === 0) return
    for (const id of [...isr, ...elr]) {
      const node = state.nodes.get(id)
      const replica = node?.partition(model.key) ?? null
      if (node === undefined || replica === null || replica.topicId !== model.topicId) continue
      if (!this.#isElectable(node)) continue
      report.evaluated('isr-completeness')
      const end = replica.log.logEndOffset
      if (end >= committed) continue
      report.violated(
        'isr-completeness',
        `${model.key}: replica ${id} in ISR [${isr.join()}] or ELR [${elr.join()}] ends at ${end}, but the committed end offset is ${committed}`,
      )
    }
  }

  /** Only the registered, unfenced incarnation of a broker can be elected. */
  #isElectable(node: NodeView): boolean {
    const registration = this.#metadata.image.brokers.get(node.nodeId)
    return (
      registration !== undefined &&
      !registration.isFenced &&
      node.brokerEpoch !== -1 &&
      registration.epoch === node.brokerEpoch
    )
  }
}
