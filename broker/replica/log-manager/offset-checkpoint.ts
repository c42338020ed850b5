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

/**
 * Kafka's `log-start-offset-checkpoint` for one log directory. It lists only the logs whose start
 * offset is above the base offset of their first segment. The file exists for Apache Kafka's tools
 * and data directories.
 */
export class LogStartCheckpoint {
  readonly #disk: Disk
  #offsets: ReadonlyMap<string, Offset>

  constructor(disk: Disk, events: EventSink) {
    this.#disk = disk
    this.#offsets = readOffsetCheckpoint(disk, LOG_START_FILE, (reason) => {
      events.emit('log-start-checkpoint.ignored', { reason })
    })
  }

  /** Returns 0 if the log starts at its first segment. */
  offset(key: string): Offset {
    return this.#offsets.get(key) ?? 0
  }

  /** Rewrites the file if it changed and returns whether it did. `sync` makes it durable. */
  write(partitions: Iterable<Partition>): boolean {
    const offsets = new Map<string, Offset>()
    const entries: string[] = []
    for (const { key, topic, partition, log } of partitions) {
      const { logStartOffset } = log
      if (logStartOffset === 0 || logStartOffset <= (log.segmentBaseOffsets[0] ?? 0)) continue
      offsets.set(key, logStartOffset)
      entries.push(`${topic} ${partition} ${logStartOffset}`)
    }
    if (isSame(offsets, this.#offsets)) return false
    writeCheckpoint(this.#disk, LOG_START_FILE, entries)
    this.#offsets = offsets
    return true
  }

  sync(done: (error: DiskErrorCode | null) => void): void {
    const file = this.#disk.open(LOG_START_FILE)
    file.fsync((error) => {
      file.close()
      if (error === null) this.#disk.syncDirectory('', done)
      else done(error)
    })
  }
}

function isSame(left: ReadonlyMap<string, Offset>, right: ReadonlyMap<string, Offset>): boolean {
  if (left.size !== right.size) return false
  for (const [key, offset] of left) if (right.get(key) !== offset) return false
  return true
}

/**
 * Kafka's `cleaner-offset-checkpoint` for one log directory: the first dirty offset of each
 * compacted log. The node's store takes precedence; the file exists for Apache Kafka's tools and
 * data directories. It is not synced, because losing it only repeats a compaction.
 */
export class CleanerCheckpoint {
  readonly #disk: Disk
  readonly #offsets: ReadonlyMap<string, Offset>

  constructor(disk: Disk, events: EventSink) {
    this.#disk = disk
    this.#offsets = readOffsetCheckpoint(disk, CLEANER_FILE, (reason) => {
      events.emit('cleaner-checkpoint.ignored', { reason })
    })
  }

  /** The offset read at startup; 0 if the file had no entry. */
  offset(key: string): Offset {
    return this.#offsets.get(key) ?? 0
  }

  write(partitions: Iterable<Partition>): void {
    const entries: string[] = []
    for (const { topic, partition, log } of partitions) {
      if (log.cleanedTo > 0) entries.push(`${topic} ${partition} ${log.cleanedTo}`)
    }
    writeCheckpoint(this.#disk, CLEANER_FILE, entries)
  }
}

/** Reads a file of `topic partition offset` lines. A corrupt file is ignored, as in Kafka. */
function readOffsetCheckpoint(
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
