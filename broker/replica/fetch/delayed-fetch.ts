import { present } from '../../../src/base/assert.ts'
import type { LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import type { FetchEntry, FetchPartitionResult } from './fetch-result.ts'
import { visibleEnd, type PartitionReader } from './partition-read.ts'
import type { Partition } from '../partition.ts'
import type { DelayedOperation } from '../purgatory.ts'

export interface DelayedFetchOptions {
  readonly reader: PartitionReader
  readonly entries: readonly FetchEntry[]
  /** The `topic-partition` key of each entry. */
  readonly keys: readonly string[]
  readonly minBytes: number
  readonly firstResults: readonly FetchPartitionResult[]
  readonly find: (entry: FetchEntry) => Partition | null
  /** Whether a replication throttle has ended since the first read. */
  readonly isReleased?: () => boolean
  /** Whether a partition that the first read skipped has changed. */
  readonly hasSkippedChange?: () => boolean
  /** Reads again and sends the response. */
  readonly finish: () => void
}

interface FetchStatus {
  readonly entry: FetchEntry
  readonly leaderEpoch: LeaderEpoch
  readonly wasLeader: boolean
  /** Bytes available below `countedTo`. */
  bytes: number
  countedTo: Offset
}

/**
 * A Fetch request that waits for `minBytes`. It also completes when waiting cannot improve the
 * response: the partition is gone, its leader or epoch changed, the fetch offset is no longer in
 * the log, or the fetch offset is in an older segment (a read stops at the end of a segment). Each
 * check counts only the bytes added since the previous one.
 */
export class DelayedFetch implements DelayedOperation {
  readonly #options: DelayedFetchOptions
  readonly #waiting = new Map<string, FetchStatus>()
  #totalBytes = 0
  #isAtSegmentEnd = false
  #hasNewLogStart = false

  constructor(options: DelayedFetchOptions) {
    this.#options = options
    options.entries.forEach((entry, index) => {
      const partition = options.find(entry)
      const bytes = options.firstResults[index]?.records.length ?? 0
      const end = partition === null ? 0 : visibleEnd(partition, options.reader)
      this.#totalBytes += bytes
      this.#hasNewLogStart ||= partition !== null && this.#isLogStartAhead(partition, entry)
      if (partition !== null && bytes > 0) this.#noteSegmentEnd(partition, entry, end)
      this.#waiting.set(present(options.keys[index], 'key of an entry'), {
        entry,
        leaderEpoch: partition?.leaderEpoch ?? -1,
        wasLeader: partition?.isLeader ?? false,
        bytes,
        countedTo: Math.max(entry.fetchOffset, end),
      })
    })
  }

  isReady(key: string | null): boolean {
    if (this.#options.hasSkippedChange?.() === true) return true
    if (key === null) return this.#hasEnough()
    if (this.#options.isReleased?.() === true) return true
    const waiting = this.#waiting.get(key)
    return waiting !== undefined && this.#isEntryReady(waiting)
  }

  complete(): void {
    this.#options.finish()
  }

  #isEntryReady(waiting: FetchStatus): boolean {
    const { entry } = waiting
    const partition = this.#options.find(entry)
    if (partition === null || partition.leaderEpoch !== waiting.leaderEpoch) return true
    if (partition.isLeader !== waiting.wasLeader) return true
    if (partition.log.logEndOffset < entry.fetchOffset) return true
    if (partition.log.logStartOffset > entry.fetchOffset) return true
    if (this.#isLogStartAhead(partition, entry)) return true
    const end = visibleEnd(partition, this.#options.reader)
    if (end <= waiting.countedTo) return false
    if (this.#options.minBytes <= 1) return true
    this.#count(waiting, partition, end)
    this.#noteSegmentEnd(partition, entry, end)
    return this.#hasEnough()
  }

  /** DeleteRecords waits for followers to learn a new log start offset, so send it promptly. */
  #isLogStartAhead(partition: Partition, { logStartOffset }: FetchEntry): boolean {
    const isKnown = this.#options.reader.kind === 'follower' && logStartOffset >= 0
    return isKnown && partition.log.logStartOffset > logStartOffset
  }

  #hasEnough(): boolean {
    const isEnough = this.#totalBytes >= this.#options.minBytes
    return isEnough || this.#isAtSegmentEnd || this.#hasNewLogStart
  }

  #count(waiting: FetchStatus, partition: Partition, endOffset: Offset): void {
    const room = waiting.entry.maxBytes - waiting.bytes
    if (room > 0) {
      const offset = waiting.countedTo
      const { records } = partition.log.read({
        offset,
        maxBytes: room,
        minOneBatch: true,
        endOffset,
      })
      const bytes = Math.min(room, records.length)
      waiting.bytes += bytes
      this.#totalBytes += bytes
    }
    waiting.countedTo = endOffset
  }

  #noteSegmentEnd(partition: Partition, entry: FetchEntry, end: Offset): void {
    const { segmentBaseOffsets } = partition.log
    this.#isAtSegmentEnd ||= segmentBaseOffsets.some(
      (base) => base > entry.fetchOffset && base <= end,
    )
  }
}
