import type { Offset, ProducerId } from '../../src/base/ids.ts'
import type { BatchHeader } from '../../src/wire/record-batch.ts'
import { DeliveryState } from '../../src/wire/share-state.ts'
import { Delivery } from './delivery.ts'
import { InFlightBatch, type DeliveryRange } from './in-flight-batch.ts'
import type { ShareWindow } from './share-window.ts'

/** Records with a lower delivery count are never throttled. */
const MIN_THROTTLE_COUNT = 2

export type FetchedBatch = Pick<
  BatchHeader,
  'baseOffset' | 'lastOffset' | 'producerId' | 'isTransactional' | 'isControl' | 'sizeBytes'
> & {
  /** True for an abort marker. */
  readonly isAbort: boolean
}

export interface AcquireRequest {
  readonly memberId: string
  /** If true, `maxRecords` is a hard limit (KIP-1206). Otherwise the last batch may exceed it. */
  readonly isStrict: boolean
  readonly maxRecords: number
  /** The approximate size of each acquired range of new records. */
  readonly batchSize: number
  readonly fetchOffset: Offset
  /** The batches that were read from the log. */
  readonly fetched: readonly FetchedBatch[]
}

export interface Acquisition extends AcquireRequest {
  readonly lockedUntilMs: number
  /** share.delivery.count.limit */
  readonly countLimit: number
  /** share.partition.max.record.locks */
  readonly maxLocks: number
}

export interface AcquiredRange {
  readonly firstOffset: Offset
  readonly lastOffset: Offset
  readonly deliveryCount: number
}

/**
 * Acquires fetched records for a member: first in-flight records that are available again, then new
 * records. As in Kafka's SharePartition, batches are normally acquired as a unit. Records with a
 * high delivery count are delivered in shrinking groups, and alone on the last attempt, so that one
 * bad record does not get its neighbours archived.
 */
export function acquire(window: ShareWindow, request: Acquisition): readonly AcquiredRange[] {
  const { fetched, fetchOffset } = request
  const first = fetched[0]
  const last = fetched.at(-1)
  if (first === undefined || last === undefined || last.lastOffset < window.startOffset) return []
  const limits = limitsOf(window, request, last.lastOffset)
  if (limits === null) return []
  const { baseOffset } = first
  if (fetchOffset < baseOffset) {
    // Compaction has removed these records.
    window.archive(fetchOffset, baseOffset - 1, ({ isAvailable }) => isAvailable)
  }
  const acquirer = new Acquirer(window, request, limits)
  acquirer.acquireInFlight(baseOffset)
  acquirer.acquireNew(Math.max(baseOffset, window.startOffset))
  return acquirer.ranges
}

interface Limits {
  readonly maxRecords: number
  readonly lastOffset: Offset
}

/** When all locks are in use, only in-flight records can be acquired. */
function limitsOf(window: ShareWindow, request: Acquisition, lastOffset: Offset): Limits | null {
  const { maxRecords, maxLocks, fetchOffset } = request
  const free = Math.min(maxRecords, maxLocks - window.size)
  if (free > 0) return { maxRecords: free, lastOffset }
  const { endOffset } = window
  if (maxRecords <= 0 || fetchOffset > endOffset) return null
  return {
    maxRecords: Math.min(maxRecords, endOffset - fetchOffset + 1),
    lastOffset: Math.min(lastOffset, endOffset),
  }
}

class Acquirer {
  readonly ranges: AcquiredRange[] = []
  readonly #window: ShareWindow
  readonly #request: Acquisition
  readonly #limits: Limits
  #count = 0
  /** Set when throttling ends the acquisition, so that no other records are added. */
  #isClosed = false
  /** The last in-flight offset that was examined. */
  #seenTo: Offset = -1
  /** True while consecutive records of one batch are being merged into a range. */
  #isJoining = false

  constructor(window: ShareWindow, request: Acquisition, limits: Limits) {
    this.#window = window
    this.#request = request
    this.#limits = limits
  }

  get #capacity(): number {
    return this.#isClosed ? 0 : this.#limits.maxRecords - this.#count
  }

  acquireInFlight(baseOffset: Offset): void {
    const { lastOffset } = this.#limits
    const batches = this.#window.records.within(baseOffset, lastOffset)
    this.#seenTo = batches.at(-1)?.lastOffset ?? -1
    for (const batch of batches) {
      if (this.#capacity <= 0) return
      this.#acquireInFlightBatch(batch, baseOffset, lastOffset)
    }
  }

  #acquireInFlightBatch(batch: InFlightBatch, from: Offset, to: Offset): void {
    const { isStrict, countLimit } = this.#request
    const available = batch
      .ranges()
      .filter(
        (range) =>
          range.delivery.isAvailable && from <= range.lastOffset && range.firstOffset <= to,
      )
    if (available.length === 0) return
    const highest = Math.max(...available.map(({ delivery }) => delivery.count))
    const isThrottled = highest >= throttleCountOf(countLimit)
    if (isThrottled && this.#count > 0) {
      this.#isClosed = true
      return
    }
    const isFullyCovered = from <= batch.firstOffset && batch.lastOffset <= to
    const fits = !isStrict || batch.size <= this.#capacity
    if (isFullyCovered && fits && !isThrottled && !batch.isSplit) {
      this.#isJoining = false
      for (const range of available) this.#acquireRange(range)
      return
    }
    batch.split()
    this.#acquireRecords(
      batch.rangesIn(from, to, ({ isAvailable }) => isAvailable),
      batch.size,
    )
    this.#isClosed ||= isThrottled
  }

  /** Acquires individual records. The first throttled record determines how many. */
  #acquireRecords(ranges: readonly DeliveryRange[], batchSize: number): void {
    const { isStrict, countLimit } = this.#request
    const isolatesLastAttempt = countLimit > MIN_THROTTLE_COUNT
    const maxCount = isStrict ? this.#capacity : Infinity
    const throttleCount = throttleCountOf(countLimit)
    let groupSize = Infinity
    let taken = 0
    this.#isJoining = false
    for (const range of ranges) {
      const { count } = range.delivery
      const isLastAttempt = isolatesLastAttempt && count === countLimit - 1
      if (isLastAttempt && taken > 0) return
      if (count >= throttleCount && groupSize === Infinity) {
        groupSize = Math.max(1, batchSize >> (count - throttleCount + 1))
      }
      this.#acquireRange(range)
      this.#isJoining = true
      taken += 1
      if (isLastAttempt || taken >= Math.min(maxCount, groupSize)) return
    }
  }

  #acquireRange({ firstOffset, lastOffset, delivery }: DeliveryRange): void {
    const { memberId, lockedUntilMs } = this.#request
    delivery.acquire(memberId, lockedUntilMs)
    this.#count += lastOffset - firstOffset + 1
    const before = this.#isJoining ? this.ranges.at(-1) : undefined
    const isNext = before?.lastOffset === firstOffset - 1
    if (before !== undefined && isNext && before.deliveryCount === delivery.count) {
      this.ranges[this.ranges.length - 1] = { ...before, lastOffset }
    } else {
      this.ranges.push({ firstOffset, lastOffset, deliveryCount: delivery.count })
    }
  }

  acquireNew(baseOffset: Offset): void {
    const { lastOffset } = this.#limits
    if (this.#capacity <= 0 || this.#seenTo >= lastOffset) return
    const wanted = this.#seenTo === -1 ? baseOffset : this.#seenTo + 1
    // The same log batch may contain completed records that are no longer tracked.
    const first = this.#window.isEmpty ? Math.max(wanted, this.#window.endOffset) : wanted
    const fitting = first + this.#capacity - 1
    const last = fitting >= lastOffset ? lastOffset : this.#endOfBatchAt(fitting)
    if (last < first) return
    if (this.#request.isStrict) this.#addStrictly(first, last, Math.min(last, fitting))
    else for (const [from, to] of this.#splitIntoRanges(first, last)) this.#add(from, to)
  }

  #endOfBatchAt(offset: Offset): Offset {
    const batch = this.#request.fetched.find(
      (each) => each.baseOffset <= offset && offset <= each.lastOffset,
    )
    return batch?.lastOffset ?? offset
  }

  /** Splits [first, last] at log batch boundaries into ranges of about `batchSize` records. */
  #splitIntoRanges(first: Offset, last: Offset): readonly (readonly [Offset, Offset])[] {
    const pieces: (readonly [Offset, Offset])[] = []
    let from = first
    for (const { baseOffset } of this.#request.fetched) {
      if (baseOffset > last) break
      if (baseOffset - from < Math.max(1, this.#request.batchSize)) continue
      pieces.push([from, baseOffset - 1])
      from = baseOffset
    }
    return [...pieces, [from, last]]
  }

  #add(firstOffset: Offset, lastOffset: Offset): void {
    const delivery = new Delivery(DeliveryState.AVAILABLE, 0)
    this.#window.add(new InFlightBatch(firstOffset, lastOffset, delivery))
    this.#isJoining = false
    this.#acquireRange({ firstOffset, lastOffset, delivery })
  }

  /** Tracks the entire batch as in flight, but acquires only the records up to `lastAcquired`. */
  #addStrictly(firstOffset: Offset, lastOffset: Offset, lastAcquired: Offset): void {
    if (lastAcquired === lastOffset) return this.#add(firstOffset, lastOffset)
    const batch = new InFlightBatch(
      firstOffset,
      lastOffset,
      new Delivery(DeliveryState.AVAILABLE, 0),
    )
    this.#window.add(batch)
    this.#isJoining = false
    for (const range of batch.rangesIn(firstOffset, lastAcquired, () => true)) {
      this.#acquireRange(range)
      this.#isJoining = true
    }
    this.#window.noteAvailable()
  }
}

function throttleCountOf(countLimit: number): number {
  return Math.max(MIN_THROTTLE_COUNT, Math.ceil(countLimit / 2))
}

/** Archives the records of aborted transactions and removes them from the acquired ranges. */
export function withoutAborted(
  window: ShareWindow,
  acquired: readonly AcquiredRange[],
  fetched: readonly FetchedBatch[],
  aborted: readonly { readonly producerId: ProducerId; readonly firstOffset: Offset }[],
): readonly AcquiredRange[] {
  let ranges = acquired
  for (const { baseOffset, lastOffset } of abortedBatches(fetched, aborted)) {
    window.archive(baseOffset, lastOffset, ({ state }) => state === DeliveryState.ACQUIRED)
    ranges = ranges.flatMap((range) => excludeRange(range, baseOffset, lastOffset))
  }
  return ranges
}

function abortedBatches(
  fetched: readonly FetchedBatch[],
  aborted: readonly { readonly producerId: ProducerId; readonly firstOffset: Offset }[],
): readonly FetchedBatch[] {
  const waiting = aborted.toSorted((a, b) => b.firstOffset - a.firstOffset)
  const producers = new Set<ProducerId>()
  return fetched.filter((batch) => {
    for (let next = waiting.at(-1); next !== undefined; next = waiting.at(-1)) {
      if (next.firstOffset > batch.lastOffset) break
      producers.add(next.producerId)
      waiting.pop()
    }
    if (batch.isAbort) producers.delete(batch.producerId)
    return batch.isTransactional && !batch.isControl && producers.has(batch.producerId)
  })
}

function excludeRange(range: AcquiredRange, from: Offset, to: Offset): readonly AcquiredRange[] {
  if (range.lastOffset < from || to < range.firstOffset) return [range]
  return [
    { ...range, lastOffset: from - 1 },
    { ...range, firstOffset: to + 1 },
  ].filter(({ firstOffset, lastOffset }) => firstOffset <= lastOffset)
}
