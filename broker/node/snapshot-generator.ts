import type { Config } from '../../src/base/config-def.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { CommittedBatch, Raft } from '../controller/quorum/raft.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { recordsOfImage } from '../metadata/image-records.ts'

export interface SnapshotGeneratorOptions {
  readonly config: Config
  readonly clock: Clock
  readonly raft: () => Pick<Raft, 'takeSnapshot'>
}

/**
 * Takes a metadata snapshot when enough bytes or time have accumulated, like Kafka's
 * SnapshotGenerator. Each node takes its own snapshots, independently of the leader.
 */
export class SnapshotGenerator {
  readonly #options: SnapshotGeneratorOptions
  #bytes = 0
  #takenAtMs: number
  #isTaking = false

  constructor(options: SnapshotGeneratorOptions) {
    this.#options = options
    this.#takenAtMs = options.clock.monoMs()
  }

  /** `image` must include everything up to the end of the batch. */
  onPublished(batch: CommittedBatch, image: MetadataImage): void {
    this.#bytes += batch.sizeBytes
    if (batch.isPartial === true) return
    if (this.#isTaking || image.isInTransaction || !this.#isDue()) return
    this.#isTaking = true
    this.#bytes = 0
    this.#takenAtMs = this.#options.clock.monoMs()
    const { epoch, lastOffset, timestampMs: lastContainedTimestampMs } = batch
    const id = { endOffset: lastOffset + 1, epoch }
    const { config, raft } = this.#options
    const retention = {
      bytes: config.long('metadata.max.retention.bytes'),
      ms: config.long('metadata.max.retention.ms'),
    }
    const contents = { lastContainedTimestampMs, retention, records: recordsOfImage(image) }
    raft().takeSnapshot(id, contents, () => {
      this.#isTaking = false
    })
  }

  #isDue(): boolean {
    const { config, clock } = this.#options
    const intervalMs = config.long('metadata.log.max.snapshot.interval.ms')
    const isIntervalOver = intervalMs > 0 && clock.monoMs() - this.#takenAtMs >= intervalMs
    return (
      isIntervalOver ||
      this.#bytes >= config.long('metadata.log.max.record.bytes.between.snapshots')
    )
  }
}
