import type { NodeView } from '../../../broker/index.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { batchAt } from './batch.ts'
import type { PartitionModel, ReplicaModel, ReplicaObserver } from './partition-model.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'

/**
 * Each leader epoch has at most one leader, and a broker's leader epoch never decreases, even
 * across restarts. A cleanly elected leader has every record that was committed in earlier epochs,
 * unless the faults allow data loss. Later epochs do not count: as in Kafka, a broker whose metadata
 * lags may start to lead an epoch after its successor has committed records.
 */
export class LeadershipCheck implements StateCheck, ReplicaObserver {
  readonly #watch: ReplicaWatch
  readonly #committedAtStart = new Map<ReplicaModel, number>()

  constructor(watch: ReplicaWatch) {
    this.#watch = watch
    watch.observe(this)
  }

  onEvent(event: NodeEvent): void {
    if (event.kind !== 'partition.leader-changed' || event.fields['role'] !== 'leader') return
    const replica = this.#watch.replicaOfEvent(event)
    if (replica !== null) this.#committedAtStart.set(replica, replica.model.trueHighWatermark)
  }

  onRole(replica: ReplicaModel, node: NodeView): void {
    const { model, partition } = replica
    const { leaderEpoch } = partition
    this.#checkEpoch(replica, leaderEpoch)
    const committedEnd = this.#committedAtStart.get(replica) ?? model.trueHighWatermark
    this.#committedAtStart.delete(replica)
    if (!partition.isLeader) return
    const { report } = this.#watch
    const known = model.leaders.get(leaderEpoch)
    report.evaluated('one-leader-per-epoch')
    if (known !== undefined && known !== node.nodeId) {
      const leaders = `${known} and ${node.nodeId}`
      report.violated(
        'one-leader-per-epoch',
        `${model.key} has two leaders in epoch ${leaderEpoch}: ${leaders}`,
      )
    }
    if (known === undefined) {
      model.leaders.set(leaderEpoch, node.nodeId)
      this.#checkComplete(replica, Math.min(committedEnd, committedUpTo(model, leaderEpoch)))
    }
  }

  #checkEpoch({ model, nodeId, name }: ReplicaModel, epoch: number): void {
    const { state, report } = this.#watch
    // Leader epochs restart if the metadata is lost.
    if (!state.budget.holdsQuorum || epoch === -1) return
    const seen = model.epochSeen.get(nodeId)
    if (seen !== undefined) {
      report.evaluated('leader-epoch-monotonic')
      if (epoch < seen)
        report.violated(
          'leader-epoch-monotonic',
          `${name} went from leader epoch ${seen} to ${epoch}`,
        )
    }
    model.epochSeen.set(nodeId, Math.max(seen ?? epoch, epoch))
  }

  #checkComplete(replica: ReplicaModel, committedEnd: number): void {
    const { state, report } = this.#watch
    const { model, partition, name } = replica
    if (model.isUnclean || !state.budget.holdsDurability || committedEnd === 0) return
    report.evaluated('leader-completeness')
    const start = partition.leaderRole?.epochStartOffset ?? partition.log.logEndOffset
    const where = `${name} leads epoch ${partition.leaderEpoch}`
    if (start < committedEnd) {
      report.violated(
        'leader-completeness',
        `${where} with log end offset ${start}, but the committed end offset is ${committedEnd}`,
      )
      return
    }
    const last = model.committed.findLast(({ base }) => base < committedEnd)
    const keptFrom = Math.max(partition.log.logStartOffset, model.compactedTo)
    if (last === undefined || last.base < keptFrom) return
    if (!replica.log.isRooted || replica.log.endOffset < last.end) return
    const own = batchAt(replica.log.batches, last.base)
    if (own !== last) {
      const held = own === null ? 'nothing' : `epoch ${own.epoch}`
      report.violated(
        'leader-completeness',
        `${where} with ${held} at ${last.base}, where epoch ${last.epoch} is committed`,
      )
    }
  }
}

/** The end of the records that were committed in this leader epoch or an earlier one. */
function committedUpTo(model: PartitionModel, leaderEpoch: number): number {
  let end = 0
  for (const [epoch, highWatermark] of model.epochHighWatermarks) {
    if (epoch <= leaderEpoch) end = Math.max(end, highWatermark)
  }
  return end
}
