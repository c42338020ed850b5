// Apache Kafka keeps recovery points and high watermarks in files, and Kafkette keeps them in the
// node's store. Neither updates the other's, so each would trust stale offsets when it returns to a
// directory. Kafkette therefore moves Kafka's offsets into the store, and deletes the files. Kafka
// creates them at every start, so their presence means that it was the last to use the directory.
import { DiskError } from '../../../src/base/errors.ts'
import type { Offset } from '../../../src/base/ids.ts'
import type { Disk } from '../../../src/ports/disk.ts'
import type { EventSink } from '../../../src/ports/events.ts'
import { parseSegmentFileName } from '../../log/log-file-names.ts'
import { storageFailureOf, type StorageFailure } from '../storage-failure.ts'
import { readOffsetCheckpoint } from './offset-checkpoint.ts'

const RECOVERY_POINT_FILE = 'recovery-point-offset-checkpoint'
const HIGH_WATERMARK_FILE = 'replication-offset-checkpoint'
const FILES = [RECOVERY_POINT_FILE, HIGH_WATERMARK_FILE]
const LOG_FOLDER = /^.+-\d+$/

/** The offsets of a log that Apache Kafka was the last to write. */
export interface KafkaOffsets {
  readonly recoveryPoint: Offset
  readonly highWatermark: Offset
  /**
   * The base offset of the active segment. Kafka does not record where compaction has left gaps,
   * either its own or that of a leader, so any earlier segment may end in one.
   */
  readonly compactedTo: Offset
}

/**
 * Returns the offsets of every log by `topic-partition`, or null unless Apache Kafka was the last
 * to use the directory. Throws `DiskError`.
 */
export function readKafkaCheckpoints(
  disk: Disk,
  events: EventSink,
): ReadonlyMap<string, KafkaOffsets> | null {
  if (!FILES.some((file) => disk.exists(file))) return null

  const onIgnored = (reason: string): void => events.emit('kafka-checkpoint.ignored', { reason })
  const recoveryPoints = readOffsetCheckpoint(disk, RECOVERY_POINT_FILE, onIgnored)
  const highWatermarks = readOffsetCheckpoint(disk, HIGH_WATERMARK_FILE, onIgnored)

  const logs = new Map<string, KafkaOffsets>()
  for (const key of disk.list('').filter((name) => LOG_FOLDER.test(name))) {
    logs.set(key, {
      recoveryPoint: recoveryPoints.get(key) ?? 0,
      highWatermark: highWatermarks.get(key) ?? 0,
      compactedTo: findActiveBaseOffset(disk, key),
    })
  }
  return logs
}

/** Call this only when the store has the offsets durably. */
export function removeKafkaCheckpoints(
  disk: Disk,
  onFailure: (error: StorageFailure) => void,
): void {
  const failure = storageFailureOf(() => {
    for (const file of FILES) disk.remove(file)

    disk.syncDirectory('', (code) => {
      if (code !== null) onFailure(new DiskError(code, 'the log directory could not be synced'))
    })
  })
  if (failure !== null) onFailure(failure)
}

function findActiveBaseOffset(disk: Disk, folder: string): Offset {
  let baseOffset = 0
  for (const name of disk.list(folder)) {
    const file = parseSegmentFileName(name)
    if (file?.kind === 'log') baseOffset = Math.max(baseOffset, file.offset)
  }
  return baseOffset
}
