import { readRecords } from '../../../src/wire/record-batch.ts'
import type { HistoryEntry } from '../history/history.ts'
import type { SendOperation } from '../history/operation.ts'
import type { Batch } from './batch.ts'
import type { PartitionModel, ReplicaModel } from './partition-model.ts'
import type { MetadataWatch } from './metadata-watch.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import { END_OF_VALUE } from '../history/payload.ts'

/** The number of acknowledged records per partition to verify at the end. */
const SAMPLES = 32

/**
 * In an idle cluster, all replicas have the same log end, high watermark and bytes, and their epoch
 * caches match their batches. A sample of acknowledged records is at the reported offsets.
 */
export class EqualityCheck implements StateCheck {
  readonly #watch: ReplicaWatch
  readonly #metadata: MetadataWatch
  readonly #acknowledged = new Map<string, SendOperation[]>()

  constructor(watch: ReplicaWatch, metadata: MetadataWatch) {
    this.#watch = watch
    this.#metadata = metadata
  }

  onHistory({ kind, operation }: HistoryEntry): void {
    if (kind !== 'ok' || operation.op !== 'send' || operation.acks !== -1) return
    const key = `${operation.topic}-${operation.partition}`
    getOrInsert(this.#acknowledged, key, () => []).push(operation)
  }

  atEnd(): void {
    for (const model of this.#watch.models.values()) {
      const state = this.#metadata.partition(model)
      if (state === null) continue
      const replicas = state.replicas.flatMap((id) => this.#watch.live(model, id) ?? [])
      const [first, ...others] = replicas
      if (first === undefined) continue
      for (const replica of replicas) this.#checkEpochs(replica)
      for (const other of others) this.#compare(first, other)
      const leader = replicas.find(({ partition }) => partition.isLeader)
      if (leader !== undefined) this.#checkValues(model, leader)
    }
  }

  #compare(first: ReplicaModel, other: ReplicaModel): void {
    const { report } = this.#watch
    report.evaluated('replicas-converge')
    const [a, b] = [first.partition.log, other.partition.log]
    const where = `${first.model.key} differs between idle nodes ${first.nodeId} and ${other.nodeId}`
    if (a.logEndOffset !== b.logEndOffset) {
      report.violated(
        'replicas-converge',
        `${where}: log ends ${a.logEndOffset} and ${b.logEndOffset}`,
      )
    } else if (a.highWatermark !== b.highWatermark) {
      report.violated(
        'replicas-converge',
        `${where}: high watermarks ${a.highWatermark} and ${b.highWatermark}`,
      )
    }
    if (!first.log.isRooted || !other.log.isRooted || first.log.last === other.log.last) return
    const ends = `${wordsOf(first.log.last)} and ${wordsOf(other.log.last)}`
    report.violated('replicas-converge', `${where}: the logs end with ${ends}`)
  }

  /** Every epoch in the cache starts at its first batch. */
  #checkEpochs({ log, partition, name }: ReplicaModel): void {
    const start = partition.log.logStartOffset
    const kept = new Map(partition.log.epochEntries.map((at) => [at.epoch, at.startOffset]))
    let epoch = -1
    for (const batch of log.batches) {
      if (batch.end <= start || batch.epoch === epoch) continue
      epoch = batch.epoch
      const due = Math.max(start, batch.base)
      const own = kept.get(epoch)
      // An epoch begins with its leader, which may write its first record later.
      if (own !== undefined && own <= due && this.#isWithinEpoch(log.batches, own, batch)) continue
      const message = `${name}: the cached start offset of epoch ${epoch} is ${own ?? 'missing'}, but its records start at ${due}`
      this.#watch.report.violated('replicas-converge', message)
    }
  }

  /** No other batch is between the cached start of the epoch and its first batch. */
  #isWithinEpoch(batches: readonly Batch[], start: number, first: Batch): boolean {
    return !batches.some((batch) => batch.base >= start && batch.end <= first.base)
  }

  #checkValues(model: PartitionModel, leader: ReplicaModel): void {
    const sends = this.#acknowledged.get(model.key) ?? []
    const isSure =
      this.#watch.state.budget.holdsDurability &&
      !model.isUnclean &&
      this.#watch.modelsByKey.get(model.key)?.length === 1
    if (!isSure) return
    const step = Math.max(1, Math.floor(sends.length / SAMPLES))
    for (let index = 0; index < sends.length; index += step) {
      const send = sends[index]
      if (send !== undefined) this.#checkValue(send, leader)
    }
  }

  #checkValue(send: SendOperation, { partition, name, model }: ReplicaModel): void {
    const { log } = partition
    const { offset = -1, value } = send
    // Compaction may have removed the record. The final read checks whether that was valid.
    if (offset < model.compactedTo) return
    if (offset < log.logStartOffset || offset >= log.highWatermark) return
    const request = { offset, maxBytes: 1, minOneBatch: true, endOffset: log.logEndOffset }
    const { records } = log.read(request)
    if (records.length === 0) return
    this.#watch.report.evaluated('acknowledged-offset-correct')
    const found = readRecords(records, 0).find((record) => record.offset === offset)
    const text = found?.value?.toString() ?? null
    if (text === value || text?.startsWith(value + END_OF_VALUE) === true) return
    const what = text === null ? 'nothing' : `"${text.slice(0, 80)}"`
    this.#watch.report.violated(
      'acknowledged-offset-correct',
      `${name}: "${value}" was acknowledged at ${offset}, but that offset holds ${what}`,
    )
  }
}

function wordsOf(batch: Batch | null): string {
  return batch === null ? 'nothing' : `the batch at ${batch.base} of epoch ${batch.epoch}`
}
