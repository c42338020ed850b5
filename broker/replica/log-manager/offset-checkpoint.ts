import { CorruptionError, type DiskErrorCode } from '../../../src/base/errors.ts'
import type { Offset } from '../../../src/base/ids.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { Disk } from '../../../src/ports/disk.ts'
import type { EventSink } from '../../../src/ports/events.ts'
import { readCheckpoint, writeCheckpoint } from '../../log/checkpoint-file.ts'
import type { Partition } from '../partition.ts'

const LOG_START_FILE = 'log-start-offset-checkpoint'
const CLEANER_FILE = 'cleaner-offset-checkpoint'
const ENTRY = /^(\S+) (\d+) (\d+)$/

/** A file of `topic partition offset` lines in one log directory. It has no topic IDs. */
class OffsetCheckpoint {
  readonly #disk: Disk
  readonly #path: string
  #offsets: ReadonlyMap<string, Offset>

  constructor(disk: Disk, path: string, onIgnored: (reason: string) => void) {
    this.#disk = disk
    this.#path = path
    this.#offsets = readOffsetCheckpoint(disk, path, onIgnored)
  }

  /** Returns 0 if the file has no entry. */
  offset(key: string): Offset {
    return this.#offsets.get(key) ?? 0
  }

  /**
   * Removes the entry of an earlier log before a new log takes its name, because a restart would
   * apply it to the new one. Returns whether the file changed. The entries of all other deleted
   * logs go too, so that recreating a topic rewrites the file only once.
   */
  forget(key: string): boolean {
    if (!this.#offsets.has(key)) return false
    const kept = [...this.#offsets].filter(([each]) => each !== key && this.#disk.exists(each))
    return this.replace(new Map(kept))
  }

  sync(done: (error: DiskErrorCode | null) => void): void {
    const file = this.#disk.open(this.#path)
    file.fsync((error) => {
      file.close()
      if (error === null) this.#disk.syncDirectory('', done)
      else done(error)
    })
  }

  /** Rewrites the file if it changed and returns whether it did. `sync` makes it durable. */
  protected replace(offsets: ReadonlyMap<string, Offset>): boolean {
    if (isSame(offsets, this.#offsets)) return false
    const entries = [...offsets].map(
      ([key, offset]) => `${key.replace(/-(?=\d+$)/, ' ')} ${offset}`,
    )
    writeCheckpoint(this.#disk, this.#path, entries)
    this.#offsets = offsets
    return true
  }
}

/**
 * Kafka's `log-start-offset-checkpoint`. It lists only the logs whose start offset is above the
 * base offset of their first segment. The file exists for Apache Kafka's tools and data directories.
 */
export class LogStartCheckpoint extends OffsetCheckpoint {
  constructor(disk: Disk, events: EventSink) {
    super(disk, LOG_START_FILE, (reason) => events.emit('log-start-checkpoint.ignored', { reason }))
  }

  /** Returns whether the file changed. */
  write(partitions: Iterable<Partition>): boolean {
    const offsets = new Map<string, Offset>()
    for (const { key, log } of partitions) {
      const { logStartOffset } = log
      if (logStartOffset === 0 || logStartOffset <= (log.segmentBaseOffsets[0] ?? 0)) continue
      offsets.set(key, logStartOffset)
    }
    return this.replace(offsets)
  }
}

/**
 * Kafka's `cleaner-offset-checkpoint`: the first dirty offset of each compacted log. The node's
 * store takes precedence; the file exists for Apache Kafka's tools and data directories. A new
 * offset is not synced, because losing it only repeats a compaction.
 */
export class CleanerCheckpoint extends OffsetCheckpoint {
  constructor(disk: Disk, events: EventSink) {
    super(disk, CLEANER_FILE, (reason) => events.emit('cleaner-checkpoint.ignored', { reason }))
  }

  write(partitions: Iterable<Partition>): void {
    const offsets = new Map<string, Offset>()
    for (const { key, log } of partitions) if (log.cleanedTo > 0) offsets.set(key, log.cleanedTo)
    this.replace(offsets)
  }
}

function isSame(left: ReadonlyMap<string, Offset>, right: ReadonlyMap<string, Offset>): boolean {
  if (left.size !== right.size) return false
  for (const [key, offset] of left) if (right.get(key) !== offset) return false
  return true
}

/** A corrupt file is ignored, as in Kafka. */
export function readOffsetCheckpoint(
  disk: Disk,
  path: string,
  onIgnored: (reason: string) => void,
): ReadonlyMap<string, Offset> {
  const offsets = new Map<string, Offset>()
  try {
    for (const line of readCheckpoint(disk, path) ?? []) {
      const [, topic, partition, offset] = ENTRY.exec(line) ?? []
      if (topic === undefined)
        throw new CorruptionError(`${path}: expected "topic partition offset", found "${line}"`)
      offsets.set(topicPartitionKey(topic, Number(partition)), Number(offset))
    }
    return offsets
  } catch (error) {
    if (!(error instanceof CorruptionError)) throw error
    onIgnored(error.message)
    return new Map()
  }
}
