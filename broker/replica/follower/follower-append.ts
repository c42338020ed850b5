import { assert } from '../../../src/base/assert.ts'
import type { LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { Partition } from '../partition.ts'

/** One partition of a Fetch response, as applied by a follower. */
export interface FetchedData {
  readonly leaderEpoch: LeaderEpoch
  readonly records: Buffer | null
  readonly highWatermark: Offset
  readonly logStartOffset: Offset
}

/**
 * Appends fetched records and follows the leader's high watermark and log start offset. Throws
 * `StorageFailure`.
 */
export function appendAsFollower(partition: Partition, data: FetchedData): ErrorCode {
  if (partition.isLeader) {
    assert(false, `${partition.key} is the leader and cannot append as a follower`)
  }
  if (data.leaderEpoch !== partition.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH
  const { log } = partition
  const endBefore = log.logEndOffset
  const hasRecords = data.records !== null && data.records.length > 0
  if (hasRecords) {
    const nowMs = partition.context.clock.wallMs()
    const appended = log.appendAsFollower(data.records, nowMs, data.leaderEpoch)
    if (appended.error !== ErrorCode.NONE) {
      partition.emit('replica.append-refused', { errorCode: appended.error })
      return appended.error
    }
    partition.context.stats.replicationBytesIn += data.records.length
  }
  const highWatermark = Math.max(log.logStartOffset, Math.min(data.highWatermark, log.logEndOffset))
  const hasMoved = highWatermark !== log.highWatermark
  if (hasMoved) log.updateHighWatermark(highWatermark)
  if (data.logStartOffset > log.logStartOffset) {
    log.incrementLogStartOffset(Math.min(data.logStartOffset, log.highWatermark))
  }
  if (!hasRecords && log.logEndOffset >= data.highWatermark) onCaughtUp(partition)
  if (hasMoved || log.logEndOffset !== endBefore) partition.markChanged()
  return ErrorCode.NONE
}

function onCaughtUp(partition: Partition): void {
  if (partition.hasCaughtUp) return
  partition.hasCaughtUp = true
  partition.context.events.emit('replica.caught-up', {
    topic: partition.topic,
    partition: partition.partition,
    leader: partition.leaderId,
    leaderEpoch: partition.leaderEpoch,
    logEndOffset: partition.log.logEndOffset,
  })
}
