import { present } from '../../../src/base/assert.ts'
import {
  decompressBatch,
  recordsOf,
  type Batch,
  type BatchRecord,
} from '../../../platform/history/records/batches.ts'
import type { RecordDecoder } from '../../../platform/history/records/record-decoder.ts'
import { PAGE_RECORDS, type RecordMatch, type RecordRow } from '../../model/records.ts'
import type { RecordMatcher } from './record-matcher.ts'
import { recordRowOf } from './record-rows.ts'
import { MAX_FETCH_BYTES, type TopicReader } from './topic-reader.ts'

const MIN_FETCH_BYTES = 4096
const MAX_WINDOW_OFFSETS = 16_384
const WINDOW_BYTES = 2 * 1024 * 1024
const WINDOW_GROWTH = { withHits: 4, withoutHits: 64 }
/** Reading the clock costs as much as searching a small record. */
const CLOCK_INTERVAL_RECORDS = 16

interface ScanOptions {
  readonly reader: TopicReader
  readonly decoder: RecordDecoder | null
  readonly matcher: RecordMatcher | null
  readonly isBackward: boolean
  readonly isCommittedOnly: boolean
  readonly showsTransactions: boolean
  /** The number of offsets in the first window. */
  readonly windowOffsets: number
}

export interface Range {
  readonly partition: number
  readonly from: number
  /** Exclusive. */
  readonly to: number
}

/** `index` counts the records of the window that precede this one in the log. */
interface Hit<Item> {
  readonly item: Item
  readonly index: number
  readonly match?: RecordMatch
}

/** The offsets that a scan has read last. */
interface Window {
  from: number
  to: number
  /** Excludes markers. */
  records: number
  /** The rows that have not been taken, in the order of the log. */
  readonly hits: Hit<RecordRow>[]
}

/**
 * Lists the matching records of a range, in either direction. A log can only be fetched forwards,
 * so the scan reads one window of offsets at a time, and holds at most a page of rows.
 */
export class PartitionScan {
  readonly partition: number
  /** The number of records that the scan has passed. */
  scanned = 0
  readonly #options: ScanOptions
  /** The offsets that the scan has not passed. */
  #from: number
  #to: number
  #window: Window = { from: 0, to: 0, records: 0, hits: [] }
  #scannedBeforeWindow = 0
  #windowOffsets: number
  #bytesPerOffset = 0
  #reachedMs: number

  constructor({ partition, from, to }: Range, options: ScanOptions) {
    this.partition = partition
    this.#options = options
    this.#from = from
    this.#to = to
    this.#windowOffsets = options.windowOffsets
    this.#reachedMs = options.isBackward ? Infinity : -Infinity
  }

  get remaining(): number {
    return this.#to - this.#from
  }

  /** The offset from which another scan would continue. */
  get position(): number {
    return this.#options.isBackward ? this.#to : this.#from
  }

  get hasRow(): boolean {
    return this.#window.hits.length > 0
  }

  /** The timestamp of the next row, or else of the last batch that was read. */
  get timestampMs(): number {
    return this.#nextHit()?.item.timestampMs ?? this.#reachedMs
  }

  take(): RecordRow {
    const { hits } = this.#window
    const hit = present(this.#options.isBackward ? hits.pop() : hits.shift(), 'the next row')
    this.#advance()
    return hit.item
  }

  /** Reads the next window. An error ends the scan, and marks the partition as unreadable. */
  async read(): Promise<void> {
    try {
      this.#window = await this.#readWindow()
      this.#scannedBeforeWindow = this.scanned
      this.#advance()
    } catch (error) {
      this.#options.reader.markUnreadable(this.partition, error)
      this.#from = this.#to
    }
  }

  #nextHit(): Hit<RecordRow> | undefined {
    return this.#window.hits.at(this.#options.isBackward ? -1 : 0)
  }

  /** Moves to the next row, or past the window if it has no more rows. */
  #advance(): void {
    const { from, to, records } = this.#window
    const hit = this.#nextHit()

    if (this.#options.isBackward) {
      const unpassed = hit === undefined ? 0 : hit.index + (hit.item.marker === undefined ? 1 : 0)
      this.#to = hit === undefined ? from : hit.item.offset + 1
      this.scanned = this.#scannedBeforeWindow + records - unpassed
    } else {
      this.#from = hit?.item.offset ?? to
      this.scanned = this.#scannedBeforeWindow + (hit?.index ?? records)
    }
  }

  async #readWindow(): Promise<Window> {
    const { reader, isBackward } = this.#options
    const size = Math.min(this.#windowOffsets, this.remaining)
    const from = isBackward ? this.#to - size : this.#from
    const window: Window = { from, to: from + size, records: 0, hits: [] }
    // One more hit than a window keeps tells where the next window starts.
    const limit = Math.min(this.#windowOffsets, PAGE_RECORDS) + 1
    const isFull = (): boolean => !isBackward && window.hits.length === limit

    let offset = from
    while (offset < window.to && !isFull()) {
      const expectedBytes = Math.ceil((window.to - offset) * this.#bytesPerOffset)
      const maxBytes = Math.min(MIN_FETCH_BYTES + expectedBytes, MAX_FETCH_BYTES)
      const batches = await reader.fetch(this.partition, offset, maxBytes)
      if (batches.length === 0) break

      for (const batch of batches) {
        const { baseOffset, lastOffset, maxTimestamp, sizeBytes } = batch.header
        if (offset >= window.to || isFull()) break
        if (!isBackward || offset === from) this.#reachedMs = maxTimestamp
        offset = lastOffset + 1
        this.#bytesPerOffset = sizeBytes / (offset - baseOffset)

        // A window of whole batches decodes no batch twice.
        window.from = Math.max(this.#from, Math.min(window.from, baseOffset))
        window.to = Math.min(this.#to, Math.max(window.to, offset))
        await this.#readBatch(batch, window, limit)
      }
    }

    const fitting = Math.ceil(WINDOW_BYTES / this.#bytesPerOffset)
    const growth = window.hits.length > 0 ? WINDOW_GROWTH.withHits : WINDOW_GROWTH.withoutHits
    this.#windowOffsets = Math.min(size * growth, fitting, MAX_WINDOW_OFFSETS)
    if (window.hits.length < limit) return window

    const last = present(window.hits.at(isBackward ? 0 : -1), 'the last hit')
    this.#reachedMs = last.item.timestampMs
    return endBefore(window, last, isBackward)
  }

  async #readBatch(batch: Batch, window: Window, limit: number): Promise<void> {
    const { reader, decoder, matcher, isCommittedOnly, showsTransactions } = this.#options
    const { header, transaction } = batch
    if (header.isControl && (matcher !== null || !showsTransactions)) return
    if (isCommittedOnly && transaction === 'aborted') return

    for (const { item: record, index, match } of await this.#findHits(batch, window, limit)) {
      await decoder?.load([record])
      const row = {
        ...recordRowOf(this.partition, record, { decoder }),
        ...(showsTransactions && { marker: record.marker, transaction }),
        // An excerpt is a slice, which would keep the text of the whole record in memory.
        ...(match && { match: structuredClone(match) }),
      }
      if (window.hits.push({ item: row, index }) > limit) window.hits.shift()
      if (reader.slices.isOver) await reader.yield()
    }
  }

  async #findHits(
    batch: Batch,
    window: Window,
    limit: number,
  ): Promise<readonly Hit<BatchRecord>[]> {
    const { reader, decoder, matcher, isBackward } = this.#options
    const { bytes, header } = decompressBatch(batch)
    const isInside = window.from <= header.baseOffset && header.lastOffset < window.to
    if (isInside && matcher?.mayMatch(bytes) === false) {
      window.records += header.recordCount
      if (reader.slices.isOver) await reader.yield()
      return []
    }

    const hits: Hit<BatchRecord>[] = []
    let count = 0

    for (const record of recordsOf({ bytes, header })) {
      if (count % CLOCK_INTERVAL_RECORDS === 0 && reader.slices.isOver) await reader.yield()
      count += 1
      if (record.offset < window.from) continue
      if (record.offset >= window.to) break

      const index = window.records
      if (!header.isControl) window.records += 1
      if (matcher !== null && decoder?.isLoaded(record) === false) await decoder.load([record])
      const match = matcher?.match(record)
      if (match === null) continue

      if (hits.push({ item: record, index, match }) > limit) hits.shift()
      if (!isBackward && window.hits.length + hits.length === limit) break
    }
    return hits
  }
}

/** Ends a window before the hit that comes last in the direction of the scan. */
function endBefore(window: Window, { item, index }: Hit<RecordRow>, isBackward: boolean): Window {
  if (!isBackward)
    return { ...window, to: item.offset, records: index, hits: window.hits.slice(0, -1) }

  const dropped = index + (item.marker === undefined ? 1 : 0)
  return {
    from: item.offset + 1,
    to: window.to,
    records: window.records - dropped,
    hits: window.hits.slice(1).map((hit) => ({ ...hit, index: hit.index - dropped })),
  }
}
