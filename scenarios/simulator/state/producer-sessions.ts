import type { Batch } from './batch.ts'
import { EXPIRATION_MIN_MS, type PartitionModel, type ReplicaObserver } from './partition-model.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

const OFFSETS_TOPIC = '__consumer_offsets'
const SEQUENCES = 0x8000_0000

interface Session {
  epoch: number
  lastSequence: number
}

/**
 * Committed batches of an idempotent producer (KIP-98) have no duplicate or missing sequence
 * numbers, a new epoch starts at sequence 0, and epochs never decrease. As in Kafka, a producer's
 * first batch may have any sequence number.
 */
export class ProducerSessionsCheck implements ReplicaObserver {
  readonly #watch: ReplicaWatch
  readonly #sessions = new Map<PartitionModel, Map<number, Session>>()

  constructor(watch: ReplicaWatch) {
    this.#watch = watch
  }

  onCommitted(model: PartitionModel, fromIndex: number): void {
    if (model.isUnclean || !this.#watch.state.budget.holdsDurability) return
    // The coordinator writes every transactional offset batch with sequence 0.
    if (model.topic === OFFSETS_TOPIC) return
    const sessions = getOrInsert(this.#sessions, model, () => new Map())
    for (let index = fromIndex; index < model.committed.length; index += 1) {
      const batch = model.committed[index]
      if (batch === undefined || batch.producerId < 0 || batch.isControl) continue
      this.#take(model, sessions, batch)
    }
  }

  #take(model: PartitionModel, sessions: Map<number, Session>, batch: Batch): void {
    const session = sessions.get(batch.producerId)
    if (session === undefined) {
      const { producerEpoch: epoch, lastSequence } = batch
      sessions.set(batch.producerId, { epoch, lastSequence })
      return
    }
    if (!this.#forgets(model)) this.#check(model, session, batch)
    session.epoch = batch.producerEpoch
    session.lastSequence = batch.lastSequence
  }

  #check(model: PartitionModel, session: Session, batch: Batch): void {
    const { report } = this.#watch
    const { producerEpoch, firstSequence } = batch
    const where = `${model.key} at ${batch.base}: producer ${batch.producerId}, epoch ${producerEpoch}`
    if (producerEpoch !== session.epoch) {
      report.evaluated('old-producer-epoch-rejected')
      if (producerEpoch < session.epoch) {
        report.violated(
          'old-producer-epoch-rejected',
          `${where}, follows a batch of epoch ${session.epoch}`,
        )
      } else if (firstSequence !== 0) {
        report.violated('sequence-gaps-rejected', `${where}, begins with sequence ${firstSequence}`)
      }
      return
    }
    report.evaluated('no-duplicates')
    report.evaluated('sequence-gaps-rejected')
    const expected = (session.lastSequence + 1) % SEQUENCES
    if (firstSequence === expected) return
    // Sequence numbers wrap: up to half the range ahead is a gap, and the rest is a duplicate.
    const isAhead = (firstSequence - expected + SEQUENCES) % SEQUENCES < SEQUENCES / 2
    const message = `${where}, has sequence ${firstSequence}, expected ${expected}`
    report.violated(isAhead ? 'sequence-gaps-rejected' : 'no-duplicates', message)
  }

  #forgets(model: PartitionModel): boolean {
    for (const { partition } of model.replicas.values()) {
      return partition.log.config.producerIdExpirationMs < EXPIRATION_MIN_MS
    }
    return true
  }
}
