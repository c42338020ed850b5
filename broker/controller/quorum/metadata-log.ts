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

export interface MetadataLog {
  readonly log: PartitionLog
  readonly snapshots: SnapshotFiles
}

/**
 * Opens the metadata log. If a crash left the log behind the latest snapshot, the log restarts at
 * the end of that snapshot. Throws `CorruptionError` for a corrupt snapshot.
 */
export function openMetadataLog(options: MetadataLogOptions): MetadataLog {
  const { disk, clock, events } = options.ports
  const { segmentBytes = DEFAULT_LOG_CONFIG.segmentBytes, isCleanStart = false } = options
  disk.makeDirectory(METADATA_DIRECTORY)
  const snapshots = new SnapshotFiles(disk, METADATA_DIRECTORY)
  // Validate every snapshot before one of them can cause the log to be truncated.
  for (const id of snapshots.ids) snapshots.readChecked(id)
  const log = PartitionLog.open({
    disk,
    directory: METADATA_DIRECTORY,
    topic: METADATA_TOPIC,
    partition: 0,
    topicId: METADATA_TOPIC_ID,
    // Records may be deleted only after a snapshot covers them.
    config: { ...DEFAULT_LOG_CONFIG, segmentBytes, retentionMs: -1, retentionBytes: -1 },
    // The metadata log is small, so recovery checks all of it and needs no recovery point.
    recoveryPoint: 0,
    logStartOffset: startOffset(disk.list(METADATA_DIRECTORY), snapshots),
    isCleanShutdown: isCleanStart,
    nowMs: clock.wallMs(),
    events,
  })
  truncateToLatestSnapshot(log, snapshots)
  return { log, snapshots }
}

/** Restarts the log at the latest snapshot if the log is behind it or diverges from it. */
export function truncateToLatestSnapshot(log: PartitionLog, { latest }: SnapshotFiles): void {
  if (latest === null) return
  const { endOffset, epoch } = latest
  const isBehind = log.logEndOffset < endOffset
  const isDiverged = log.logStartOffset < endOffset && log.epochAt(endOffset - 1) !== epoch
  if (isBehind || isDiverged) log.truncateFullyAndStartAt(endOffset)
  // Votes and fetches compare logs by their last epoch, so an empty log needs one too.
  if (log.logEndOffset === endOffset && log.latestEpoch < epoch) log.startEpoch(epoch, endOffset)
}

/** If the first segments were deleted, the log must start at a snapshot to be replayable. */
function startOffset(names: readonly string[], snapshots: SnapshotFiles): Offset {
  const [first = 0] = names.flatMap((name) => SEGMENT.exec(name)?.slice(1).map(Number) ?? [])
  if (first === 0) return 0
  return snapshots.ids.find(({ endOffset }) => endOffset >= first)?.endOffset ?? first
}
