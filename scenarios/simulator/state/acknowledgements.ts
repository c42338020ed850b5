import type { HistoryEntry } from '../history/history.ts'
import type { PollOperation, SendOperation } from '../history/operation.ts'
import { batchAt, type Batch } from './batch.ts'
import type { PartitionModel } from './partition-model.ts'
import type { HighWatermarkCheck } from './high-watermark.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'

const SEQUENCES = 0x8000_0000

/**
 * Compares client responses with the cluster state. Records and high watermarks that a consumer
 * receives must be committed. An acknowledged offset must have been committed with at least
 * min.insync.replicas, and must hold that producer's batch. A re-created topic has several models,
 * one of which must match.
 */
export class AcknowledgementsCheck implements StateCheck {
  readonly #watch: ReplicaWatch
  readonly #highWatermarks: HighWatermarkCheck

  constructor(watch: ReplicaWatch, highWatermarks: HighWatermarkCheck) {
    this.#watch = watch
    this.#highWatermarks = highWatermarks
  }

  onHistory({ kind, operation }: HistoryEntry): void {
    if (kind !== 'ok') return
    if (operation.op === 'send' && operation.acks === -1) this.#onAck(operation)
    if (operation.op === 'poll') this.#onPoll(operation)
  }

  #onAck(send: SendOperation): void {
    const { offset = -1 } = send
    const models = this.#modelsOf(send)
    if (models.length === 0 || offset < 0) return
    const { report } = this.#watch
    const where = `"${send.value}" was acknowledged at offset ${offset} of ${send.topic}-${send.partition}`
    report.evaluated('acks-all-waits')
    const committing = models.filter((model) => model.trueHighWatermark > offset)
    if (committing.length === 0) {
      const most = Math.max(...models.map((model) => model.trueHighWatermark))
      report.violated('acks-all-waits', `${where}, but the committed end offset is ${most}`)
      return
    }
    const weak = committing.map((model) => this.#highWatermarks.weakCommitOf(model, offset))
    const inSync = weak[0]
    if (typeof inSync === 'number' && weak.every((count) => count !== null)) {
      report.violated(
        'acks-all-waits',
        `${where}, but it was committed with an ISR of only ${inSync}`,
      )
    }
    this.#checkPlace(send, offset, committing, where)
  }

  #checkPlace(
    send: SendOperation,
    offset: number,
    models: readonly PartitionModel[],
    where: string,
  ): void {
    // After permitted data loss, the offset may have been assigned again.
    if (!this.#watch.state.budget.holdsDurability || models.some((model) => model.isUnclean)) return
    const batches = models.map((model) => batchAt(model.committed, offset))
    if (batches.some((batch) => batch === null)) return
    this.#watch.report.evaluated('acknowledged-offset-correct')
    if (batches.some((batch) => batch !== null && isOf(batch, send, offset))) return
    const found = batches.map((batch) => describe(batch, offset)).join(', ')
    const sent = `${send.producerId}/${send.producerEpoch}, sequence ${send.sequence ?? -1}`
    this.#watch.report.violated(
      'acknowledged-offset-correct',
      `${where} for producer ${sent}, but that offset belongs to producer ${found}`,
    )
  }

  #onPoll(poll: PollOperation): void {
    const models = this.#modelsOf(poll)
    const last = poll.records?.at(-1)
    if (models.length === 0 || last === undefined) return
    const { report } = this.#watch
    report.evaluated('reads-are-stable')
    const committed = Math.max(...models.map((model) => model.trueHighWatermark))
    const where = `${poll.topic}-${poll.partition}`
    if (last.offset >= committed) {
      const what = `"${last.value}" was read at ${last.offset} of ${where}`
      report.violated('reads-are-stable', `${what}, but the committed end offset is ${committed}`)
    }
    if ((poll.highWatermark ?? 0) > committed) {
      const received = `${where}: a consumer received high watermark ${poll.highWatermark}`
      report.violated(
        'reads-are-stable',
        `${received}, but the committed end offset is ${committed}`,
      )
    }
  }

  #modelsOf(at: { readonly topic: string; readonly partition: number }): readonly PartitionModel[] {
    return this.#watch.modelsByKey.get(`${at.topic}-${at.partition}`) ?? []
  }
}

function isOf(batch: Batch, send: SendOperation, offset: number): boolean {
  // kafkajs does not expose its producer ID. Its values are verified at the end of the run.
  if (send.idempotent && send.producerId === -1) return batch.producerId !== -1
  if (batch.producerId !== send.producerId) return false
  if (send.producerId === -1 || send.expects !== undefined) return true
  if (batch.producerEpoch !== send.producerEpoch) return false
  return send.sequence === undefined || sequenceAt(batch, offset) === send.sequence
}

function sequenceAt(batch: Batch, offset: number): number {
  return (batch.firstSequence + offset - batch.base) % SEQUENCES
}

function describe(batch: Batch | null, offset: number): string {
  if (batch === null) return 'unknown'
  return `${batch.producerId}/${batch.producerEpoch}, sequence ${sequenceAt(batch, offset)}`
}
