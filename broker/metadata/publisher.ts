import { assert } from '../../src/base/assert.ts'
import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import { deltaBetween, DeltaBuilder, type MetadataDelta } from './delta.ts'
import { MetadataImage } from './image.ts'

/** A committed batch of the metadata log. A control batch has no records. */
export interface PublishedBatch {
  readonly baseOffset: Offset
  readonly lastOffset: Offset
  readonly epoch: LeaderEpoch
  readonly records: readonly MetadataRecord[]
}

/** The records that rebuild the metadata below `endOffset`. */
export interface PublishedSnapshot {
  readonly endOffset: Offset
  readonly epoch: LeaderEpoch
  readonly records: readonly MetadataRecord[]
}

export type MetadataListener = (delta: MetadataDelta, image: MetadataImage) => void

/** Applies committed batches to the image and notifies listeners in subscription order. */
export class MetadataPublisher {
  /** The committed state, updated in place. Use `clone()` to keep a copy. */
  readonly image = new MetadataImage()
  readonly #listeners: MetadataListener[] = []
  #isPublishing = false

  subscribe(listener: MetadataListener): void {
    this.#listeners.push(listener)
  }

  /** Batches must be published in order. A listener's exception propagates to the caller. */
  publish(batch: PublishedBatch): void {
    assert(!this.#isPublishing, 'A metadata listener must not publish')
    assert(
      batch.baseOffset > this.image.lastOffset,
      `The batch at ${batch.baseOffset} was already published (the image is at ${this.image.lastOffset})`,
    )
    const changes = new DeltaBuilder()
    batch.records.forEach((record, index) => {
      this.image.apply(record, batch.baseOffset + index, batch.epoch, changes)
    })
    this.image.lastOffset = batch.lastOffset
    this.image.lastEpoch = batch.epoch
    this.#notify(changes.build())
  }

  /** Replaces the image with a newer snapshot. */
  publishSnapshot({ endOffset, epoch, records }: PublishedSnapshot): void {
    assert(!this.#isPublishing, 'A metadata listener must not publish')
    assert(endOffset - 1 > this.image.lastOffset, 'A snapshot must be newer than the image')
    const next = new MetadataImage()
    // Snapshot records have no log offsets, so all are applied at the snapshot's last offset.
    for (const record of records) next.apply(record, endOffset - 1, epoch)
    next.lastOffset = endOffset - 1
    next.lastEpoch = epoch
    const delta = deltaBetween(this.image, next)
    this.image.replaceWith(next)
    this.#notify(delta)
  }

  #notify(delta: MetadataDelta): void {
    this.#isPublishing = true
    try {
      for (const listener of this.#listeners) listener(delta, this.image)
    } finally {
      this.#isPublishing = false
    }
  }
}
