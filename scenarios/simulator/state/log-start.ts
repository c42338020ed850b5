import type { ReplicaModel, ReplicaObserver } from './partition-model.ts'
import type { ReplicaWatch } from './replica-watch.ts'

/**
 * A replica's log start offset only increases, never passes the high watermark, and leaves at least
 * one segment. It may decrease on restart, because DeleteRecords is checkpointed later.
 */
export class LogStartCheck implements ReplicaObserver {
  readonly #watch: ReplicaWatch

  constructor(watch: ReplicaWatch) {
    this.#watch = watch
  }

  onLogStart(replica: ReplicaModel, before: number, now: number): void {
    const { report } = this.#watch
    const { log } = replica.partition
    report.evaluated('log-start-bounded')
    if (now < before) {
      report.violated(
        'log-start-bounded',
        `${replica.name}: the log start went from ${before} back to ${now}`,
      )
    }
    if (now > log.highWatermark) {
      const limit = log.highWatermark
      report.violated(
        'log-start-bounded',
        `${replica.name}: the log start ${now} passed the high watermark ${limit}`,
      )
    }
    if (log.segmentBaseOffsets.length === 0) {
      report.violated('log-start-bounded', `${replica.name}: no segment is left`)
    }
  }
}
