import { EXPIRATION_MIN_MS, type ReplicaModel } from './partition-model.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'

interface Replayed {
  epoch: number
  lastSequence: number
  lastOffset: number
}

/**
 * At barriers, a leader's producer state equals a replay of its log. It may also include producers
 * whose batches were deleted or compacted. Logs with transactions are skipped.
 */
export class ProducerReplayCheck implements StateCheck {
  readonly #watch: ReplicaWatch
  /** Each replica's log end at its last comparison, to skip unchanged logs. */
  readonly #compared = new Map<ReplicaModel, number>()

  constructor(watch: ReplicaWatch) {
    this.#watch = watch
  }

  atBarrier(): void {
    for (const replica of this.#watch.liveReplicas()) {
      if (replica.partition.isLeader) this.#compare(replica)
    }
  }

  #compare(replica: ReplicaModel): void {
    const { log } = replica.partition
    const isKnown = replica.log.isRooted && replica.log.endOffset === log.logEndOffset
    if (!isKnown || log.config.producerIdExpirationMs < EXPIRATION_MIN_MS) return
    if (this.#compared.get(replica) === log.logEndOffset) return
    this.#compared.set(replica, log.logEndOffset)
    const replayed = this.#replay(replica)
    if (replayed === null) return
    const { report } = this.#watch
    const seen = new Set<number>()
    for (const entry of log.producerEntries()) {
      const expected = replayed.get(entry.producerId)
      seen.add(entry.producerId)
      if (expected === undefined) {
        if (log.logStartOffset > 0 || replica.model.compactedTo > 0) continue
        report.violated(
          'producer-state-matches-log',
          `${replica.name} has state for producer ${entry.producerId}, which is not in its log`,
        )
        continue
      }
      report.evaluated('producer-state-matches-log')
      const own = wordsOf(entry.producerEpoch, entry.lastSequence, entry.lastOffset)
      const due = wordsOf(expected.epoch, expected.lastSequence, expected.lastOffset)
      if (own === due) continue
      const where = `${replica.name}: producer ${entry.producerId}`
      report.violated('producer-state-matches-log', `${where} has ${own}, but the log has ${due}`)
    }
    const missing = [...replayed.keys()].find((producerId) => !seen.has(producerId))
    if (missing === undefined) return
    report.violated(
      'producer-state-matches-log',
      `${replica.name} has no state for producer ${missing}, which is in its log`,
    )
  }

  /** Null when there are control batches. */
  #replay({ log, partition }: ReplicaModel): Map<number, Replayed> | null {
    const producers = new Map<number, Replayed>()
    const start = partition.log.logStartOffset
    for (const batch of log.batches) {
      if (batch.isControl) return null
      if (batch.producerId < 0 || batch.end <= start) continue
      const { producerEpoch: epoch, lastSequence } = batch
      producers.set(batch.producerId, { epoch, lastSequence, lastOffset: batch.end - 1 })
    }
    return producers
  }
}

function wordsOf(epoch: number, sequence: number, offset: number): string {
  return `epoch ${epoch}, sequence ${sequence} at ${offset}`
}
