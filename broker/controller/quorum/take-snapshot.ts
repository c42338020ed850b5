import { DiskError } from '../../../src/base/errors.ts'
import type { TimestampMs } from '../../../src/base/ids.ts'
import type { MetadataRecord } from '../../../src/wire/records/metadata.ts'
import { snapshotBatches } from '../../metadata/snapshot-batches.ts'
import { dynamicQuorumRecords } from './control-records.ts'
import type { RaftContext } from './raft-context.ts'
import type { SnapshotRetention } from './raft-log.ts'
import type { SnapshotId } from './snapshot-files.ts'

export interface SnapshotInput {
  readonly lastContainedTimestampMs: TimestampMs
  readonly records: readonly MetadataRecord[]
  readonly retention: SnapshotRetention
}

/**
 * Writes a snapshot and then applies retention to the log. If the write fails, the node continues
 * without the snapshot. `done` is always called, asynchronously.
 */
export function takeSnapshot(
  context: RaftContext,
  id: SnapshotId,
  contents: SnapshotInput,
  done: () => void,
): void {
  const { log, clock, events, step } = context
  const end = (error: DiskError | null): void =>
    step(() => {
      if (error === null) log.trim(contents.retention)
      const outcome = error === null ? 'quorum.snapshot-taken' : 'quorum.snapshot-failed'
      events.emit(outcome, { ...id, ...(error === null ? {} : { error: error.message }) })
      done()
    })
  try {
    const file = log.snapshots.create(id)
    const entry = log.voterHistory.before(id.endOffset)
    const controls = entry === null ? [] : dynamicQuorumRecords(entry.voters)
    const nowMs = Math.floor(clock.wallMs())
    file.append(snapshotBatches({ ...contents, controls, epoch: id.epoch, nowMs }))
    file.finish(end)
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    clock.after(0, 'raft.snapshot-failed', () => end(error))
  }
}
