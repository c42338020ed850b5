import { hasBatch, indexAt } from './batch.ts'
import type { ReplicaModel, ReplicaObserver } from './partition-model.ts'
import type { ReplicaWatch } from './replica-watch.ts'

/**
 * A follower never truncates a batch that its current leader has, or a committed batch, unless the
 * batch is below the leader's log start offset (KIP-101, KIP-279, KIP-320).
 */
export class TruncationCheck implements ReplicaObserver {
  readonly #watch: ReplicaWatch

  constructor(watch: ReplicaWatch) {
    this.#watch = watch
  }

  onTruncating(replica: ReplicaModel, to: number): void {
    const { batches } = replica.log
    const from = indexAt(batches, to)
    if (from === batches.length) return
    const { report, state } = this.#watch
    report.evaluated('safe-truncation')
    const { model, partition, name } = replica
    if (partition.isLeader) {
      report.violated(
        'safe-truncation',
        `${name} truncated its log to ${to} while it was the leader`,
      )
    }
    const leader = this.#leaderOf(replica)
    const isCommittedSafe = state.budget.holdsDurability && !model.isUnclean
    const leaderStart = leader?.partition.log.logStartOffset ?? 0
    for (let index = from; index < batches.length; index += 1) {
      const batch = batches[index]
      if (batch === undefined || batch.end <= leaderStart) continue
      if (isCommittedSafe && hasBatch(model.committed, batch)) {
        const committed = model.trueHighWatermark
        report.violated(
          'safe-truncation',
          `${name} truncated its log to ${to}, but offset ${batch.base} is committed (high watermark ${committed})`,
        )
        return
      }
      if (leader !== null && hasBatch(leader.log.batches, batch)) {
        const who = leader.nodeId
        report.violated(
          'safe-truncation',
          `${name} truncated its log to ${to}, but its leader ${who} has the batch at ${batch.base}`,
        )
        return
      }
    }
  }

  /** The leader of the epoch that the follower is in, when it is up and still leads it. */
  #leaderOf({ model, partition }: ReplicaModel): ReplicaModel | null {
    const leader = this.#watch.live(model, partition.leaderId)
    const isCurrent =
      leader !== null &&
      leader.partition.isLeader &&
      leader.partition.leaderEpoch === partition.leaderEpoch
    return isCurrent ? leader : null
  }
}
