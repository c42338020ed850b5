import type { Offset } from '../../../src/base/ids.ts'
import { METADATA_TOPIC_ID } from '../../../src/base/uuid.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import { DEFAULT_LOG_CONFIG } from '../../log/log-config.ts'
import { PartitionLog } from '../../log/partition-log.ts'
import { METADATA_TOPIC } from '../../metadata/topic-name.ts'
import { SnapshotFiles } from './snapshot-files.ts'

export const METADATA_DIRECTORY = `${METADATA_TOPIC}-0`
const SEGMENT = /^(\d{20})\.log$/

export interface MetadataLogOptions {
  readonly ports: Pick<NodePorts, 'disk' | 'clock' | 'events'>
  readonly segmentBytes?: number
  readonly isCleanStart?: boolean
}

/** The metadata log of a node with its snapshots. */
export interface MetadataLog {
  readonly log: PartitionLog
  readonly snapshots: SnapshotFiles
}

/**
 * Opens the log. One that ends before the newest snapshot, which a crash has left so, goes on behind it. Throws
 * `CorruptionError` for a damaged snapshot.
 */
export function openMetadataLog(options: MetadataLogOptions): MetadataLog {
  const { disk, clock, events } = options.ports
  const { segmentBytes = DEFAULT_LOG_CONFIG.segmentBytes, isCleanStart = false } = options
  disk.makeDirectory(METADATA_DIRECTORY)
  const snapshots = new SnapshotFiles(disk, METADATA_DIRECTORY)
  // Before any of them decides what becomes of the log.
  for (const id of snapshots.ids) snapshots.readChecked(id)
  const log = PartitionLog.open({
    disk,
    directory: METADATA_DIRECTORY,
    topic: METADATA_TOPIC,
    partition: 0,
    topicId: METADATA_TOPIC_ID,
    // Only a snapshot lets records go.
    config: { ...DEFAULT_LOG_CONFIG, segmentBytes, retentionMs: -1, retentionBytes: -1 },
    // No recovery point is kept: after a crash the whole metadata log is checked, it is small.
    recoveryPoint: 0,
    logStartOffset: startOffset(disk.list(METADATA_DIRECTORY), snapshots),
    isCleanShutdown: isCleanStart,
    nowMs: clock.wallMs(),
    events,
  })
  followSnapshot(log, snapshots)
  return { log, snapshots }
}

/** Makes the log go on at the newest snapshot, unless it holds what that stands for. */
export function followSnapshot(log: PartitionLog, { latest }: SnapshotFiles): void {
  if (latest === null) return
  const { endOffset, epoch } = latest
  const isBehind = log.logEndOffset < endOffset
  const isOther = log.logStartOffset < endOffset && log.epochAt(endOffset - 1) !== epoch
  if (isBehind || isOther) log.truncateFullyAndStartAt(endOffset)
  // Whoever compares logs asks in which epoch the last record was.
  if (log.logEndOffset === endOffset && log.latestEpoch < epoch) log.startEpoch(epoch, endOffset)
}

/** A log that has lost its first segments begins at a snapshot, for without one it could not be read (Q9). */
function startOffset(names: readonly string[], snapshots: SnapshotFiles): Offset {
  const [first = 0] = names.flatMap((name) => SEGMENT.exec(name)?.slice(1).map(Number) ?? [])
  if (first === 0) return 0
  return snapshots.ids.find(({ endOffset }) => endOffset >= first)?.endOffset ?? first
}
