import { batchAt } from './batch.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'

/**
 * Every replica has the committed records below its high watermark. Comparing the chained checksum
 * there covers the entire prefix. The check does not apply after an unclean election.
 */
export class CommittedPrefixCheck implements StateCheck {
  readonly #watch: ReplicaWatch

  constructor(watch: ReplicaWatch) {
    this.#watch = watch
  }

  atBarrier(): void {
    const { state, report } = this.#watch
    if (!state.budget.holdsDurability) return
    for (const replica of this.#watch.liveReplicas()) {
      const { model } = replica
      if (model.isUnclean) continue
      const end = model.committed.at(-1)?.end ?? 0
      const { log } = replica.partition
      const last = Math.min(log.highWatermark, end, replica.log.endOffset) - 1
      if (last < log.logStartOffset || !replica.log.isRooted) continue
      const own = batchAt(replica.log.batches, last)
      const committed = batchAt(model.committed, last)
      if (own === null || committed === null) continue
      report.evaluated('replicas-agree')
      if (own === committed) continue
      report.violated(
        'replicas-agree',
        `${replica.name} has epoch ${own.epoch} at ${last} below its high watermark ` +
          `${log.highWatermark}, but a different batch of epoch ${committed.epoch} is committed there`,
      )
    }
  }
}
