import type { Offset } from '../../../src/base/ids.ts'
import type { Uuid } from '../../../src/base/uuid.ts'
import type { Store } from '../../../src/ports/store.ts'
import type { Partition } from '../partition.ts'
import type { KafkaOffsets } from './kafka-checkpoints.ts'

const HIGH_WATERMARK = 'hw/'
const RECOVERY_POINT = 'recovery-point/'
const LOG_START = 'log-start/'
const CLEANED = 'cleaned-to/'
const COMPACTED = 'compacted-to/'
const MOVED = 'moved-to/'
const PREFIXES = [HIGH_WATERMARK, RECOVERY_POINT, LOG_START, CLEANED, COMPACTED, MOVED]

/** The destination of a completed move between log directories. */
export interface MovedTo {
  readonly directoryId: Uuid
  /** The log's folder name until it is renamed to `topic-partition`. */
  readonly folder: string
}

/**
 * Per-partition offsets in the node's store, keyed by `topic-partition`. A missing offset reads as
 * 0. A stored high watermark may be stale, which is safe because a replica needs only a lower
 * bound.
 */
export class Checkpoints {
  readonly #store: Store

  constructor(store: Store) {
    this.#store = store
  }

  highWatermark(key: string): Offset {
    return this.#offset(HIGH_WATERMARK + key)
  }

  recoveryPoint(key: string): Offset {
    return this.#offset(RECOVERY_POINT + key)
  }

  logStartOffset(key: string): Offset {
    return this.#offset(LOG_START + key)
  }

  /** The first dirty offset, or null if none was stored. */
  cleanedTo(key: string): Offset | null {
    return typeof this.#store.get(CLEANED + key) === 'number' ? this.#offset(CLEANED + key) : null
  }

  compactedTo(key: string): Offset {
    return this.#offset(COMPACTED + key)
  }

  movedTo(key: string, topicId: Uuid): MovedTo | null {
    const stored = this.#store.get(MOVED + key) as (MovedTo & { topicId: Uuid }) | undefined
    return stored?.topicId === topicId ? stored : null
  }

  /**
   * Records that a future log has become the current log. The copy may contain the original's
   * compaction gaps, but its first dirty offset is unknown and is reset to 0.
   */
  writeMove(
    { key, topicId }: Partition,
    moved: MovedTo & { readonly recoveryPoint: Offset; readonly compactedTo: Offset },
  ): void {
    const { directoryId, folder, recoveryPoint, compactedTo } = moved
    this.#store.put(MOVED + key, { topicId, directoryId, folder })
    this.#put(RECOVERY_POINT + key, recoveryPoint)
    if (compactedTo === 0) return
    this.#put(CLEANED + key, 0)
    this.#put(COMPACTED + key, compactedTo)
  }

  /**
   * Returns whether anything changed. After a truncation below the recovery point, this must be
   * durable before the next append. Otherwise recovery after a power loss would trust unsynced
   * bytes.
   */
  writeRecoveryPoint(partition: Partition): boolean {
    const { key, log } = partition
    const changes = [
      this.#put(RECOVERY_POINT + key, log.recoveryPoint),
      this.#putCompaction(partition),
    ]
    return changes.includes(true)
  }

  /** Writes the offsets that changed and returns whether there were any. */
  write(partitions: Iterable<Partition>): boolean {
    let hasChanged = false
    for (const partition of partitions) {
      const { key, log } = partition
      const changes = [
        this.#put(HIGH_WATERMARK + key, log.highWatermark),
        this.#put(LOG_START + key, log.logStartOffset),
        this.writeRecoveryPoint(partition),
      ]
      hasChanged ||= changes.includes(true)
    }
    return hasChanged
  }

  /** The partitions that have any entry. */
  keys(): ReadonlySet<string> {
    const keysOf = (prefix: string) =>
      this.#store.keys(prefix).map((key) => key.slice(prefix.length))
    return new Set(PREFIXES.flatMap(keysOf))
  }

  /** Replaces all entries of a log. Its start and first dirty offsets are then those of the files. */
  replace(key: string, offsets: KafkaOffsets): void {
    this.forget(key)
    this.#put(HIGH_WATERMARK + key, offsets.highWatermark)
    this.#put(RECOVERY_POINT + key, offsets.recoveryPoint)
    this.#put(COMPACTED + key, offsets.compactedTo)
  }

  forget(key: string): void {
    this.#store.delete(HIGH_WATERMARK + key)
    this.#store.delete(RECOVERY_POINT + key)
    this.#store.delete(LOG_START + key)
    this.#store.delete(CLEANED + key)
    this.#store.delete(COMPACTED + key)
    if (this.#store.get(MOVED + key) !== undefined) this.#store.delete(MOVED + key)
  }

  /** Logs that were never compacted have no entries. */
  #putCompaction({ key, log }: Partition): boolean {
    if (log.compactedTo === 0 && this.#store.get(COMPACTED + key) === undefined) return false
    const changes = [
      this.#put(CLEANED + key, log.cleanedTo),
      this.#put(COMPACTED + key, log.compactedTo),
    ]
    return changes.includes(true)
  }

  #put(key: string, offset: Offset): boolean {
    if (this.#offset(key) === offset) return false
    this.#store.put(key, offset)
    return true
  }

  #offset(key: string): Offset {
    const offset = this.#store.get(key)
    return typeof offset === 'number' && offset >= 0 ? offset : 0
  }
}
