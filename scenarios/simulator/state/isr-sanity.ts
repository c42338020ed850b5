import { isActiveBroker } from '../../../broker/metadata/cluster-image.ts'
import { assignedDirectory } from '../../../broker/metadata/directory-id.ts'
import type { MetadataImage, PartitionState } from '../../../broker/metadata/image.ts'
import { LeaderRecoveryState, NO_LEADER } from '../../../broker/metadata/partition-state.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { ReplicaModel, ReplicaObserver } from './partition-model.ts'
import type { MetadataObserver, MetadataWatch } from './metadata-watch.ts'
import { nodeIdOf } from './node-names.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'

/**
 * Checks every committed partition change:
 * - The ISR is a subset of the replicas and does not overlap the ELR (KIP-966).
 * - The partition epoch increases with each change, and the leader epoch with each new leader.
 * - A new leader comes from the ISR, ELR or last known ELR, unless unclean elections are allowed.
 * - An ISR with several members has no fenced or stopping broker, and no replica in a log directory
 *   that was reported as failed (KIP-858).
 */
export class IsrSanityCheck implements StateCheck, MetadataObserver, ReplicaObserver {
  readonly #metadata: MetadataWatch
  readonly #watch: ReplicaWatch
  /** Partitions that have had an unclean election, by topic id and index. */
  readonly #unclean = new Set<string>()

  constructor(metadata: MetadataWatch, watch: ReplicaWatch) {
    this.#metadata = metadata
    this.#watch = watch
    metadata.observe(this)
    watch.observe(this)
  }

  onReplica({ model }: ReplicaModel): void {
    if (this.#unclean.has(`${model.topicId}-${model.index}`)) model.isUnclean = true
  }

  onPartition(before: PartitionState | null, now: PartitionState): void {
    const { report } = this.#metadata
    const where = `${now.topic}-${now.partition} at partition epoch ${now.partitionEpoch}`
    report.evaluated('valid-isr-changes')
    if (now.elr.some((id) => now.isr.includes(id))) {
      report.violated(
        'valid-isr-changes',
        `${where}: ELR [${now.elr.join()}] overlaps ISR [${now.isr.join()}]`,
      )
    }
    if (!now.isr.every((id) => now.replicas.includes(id))) {
      report.violated(
        'valid-isr-changes',
        `${where}: ISR [${now.isr.join()}] is not a subset of replicas [${now.replicas.join()}]`,
      )
    }
    if (now.leader !== NO_LEADER && !now.isr.includes(now.leader)) {
      report.violated(
        'valid-isr-changes',
        `${where}: leader ${now.leader} is not in the ISR [${now.isr.join()}]`,
      )
    }
    if (before !== null) this.#checkChange(before, now, where)
  }

  onApplied(image: MetadataImage): void {
    for (const topic of image.topicsById.values()) {
      for (const state of topic.partitions.values()) this.#checkMembers(state, image)
    }
  }

  onEvent({ kind, node, fields }: NodeEvent): void {
    if (kind !== 'log-directory.reported' || !this.#metadata.isWithinBudget) return
    const { image, report } = this.#metadata
    const broker = nodeIdOf(node) ?? -1
    for (const topic of image.topicsById.values()) {
      for (const state of topic.partitions.values()) {
        if (state.isr.length < 2 || !state.isr.includes(broker)) continue
        if (assignedDirectory(state, broker) !== fields['id']) continue
        const who = `${state.topic}-${state.partition}: ${broker} of the ISR [${state.isr.join()}]`
        report.violated(
          'valid-isr-changes',
          `${who} is still in the ISR after reporting a failed log directory`,
        )
      }
    }
  }

  #checkChange(before: PartitionState, now: PartitionState, where: string): void {
    const { report } = this.#metadata
    if (now.partitionEpoch <= before.partitionEpoch) {
      report.violated(
        'valid-isr-changes',
        `${where}: the epoch did not increase from ${before.partitionEpoch}`,
      )
    }
    if (now.leader === before.leader) return
    report.evaluated('leader-epoch-monotonic')
    if (now.leaderEpoch <= before.leaderEpoch) {
      const change = `${before.leader} to ${now.leader}`
      report.violated(
        'leader-epoch-monotonic',
        `${where}: the leader changed from ${change} within leader epoch ${now.leaderEpoch}`,
      )
    }
    const known = [...before.isr, ...before.elr, ...before.lastKnownElr]
    if (now.leader === NO_LEADER || known.includes(now.leader)) return
    // The replica that completes a reassignment may become the leader in the same record.
    const isMoved =
      before.removingReplicas.includes(before.leader) && now.removingReplicas.length === 0
    if (isMoved && now.isr.includes(now.leader)) return
    this.#onUnclean(before, now, where)
  }

  #onUnclean(before: PartitionState, now: PartitionState, where: string): void {
    const { report, state } = this.#metadata
    const isMarked = now.leaderRecoveryState === LeaderRecoveryState.RECOVERING
    if (!state.budget.isUnclean || !isMarked) {
      const isr = before.isr.join()
      report.violated(
        'valid-isr-changes',
        `${where}: leader ${now.leader} was elected from outside the ISR [${isr}]`,
      )
    }
    const id = `${now.topicId}-${now.partition}`
    this.#unclean.add(id)
    const model = this.#watch.models.get(id)
    if (model !== undefined) model.isUnclean = true
  }

  #checkMembers(state: PartitionState, image: MetadataImage): void {
    // The last member stays even if fenced, because only it is known to be complete.
    if (state.isr.length < 2) return
    const bad = state.isr.find((id) => !isActiveBroker(image.brokers.get(id)))
    if (bad === undefined) return
    const { report } = this.#metadata
    const where = `${state.topic}-${state.partition}`
    report.violated(
      'valid-isr-changes',
      `${where}: ${bad} of the ISR [${state.isr.join()}] is fenced or shutting down`,
    )
  }
}
