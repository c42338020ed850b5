import { assert } from '../../../src/base/assert.ts'
import type { LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import type { Partition } from '../partition.ts'

export interface TruncatedLog {
  readonly logEndOffset: Offset
  endOffsetForEpoch(epoch: LeaderEpoch): { readonly epoch: LeaderEpoch; readonly endOffset: Offset }
}

/**
 * The truncation offset for a diverging epoch from the leader. If the follower has that epoch, the
 * logs match up to the smaller of the two end offsets. Otherwise the follower truncates to the end
 * of its largest earlier epoch and fetches again, which can take several rounds after rapid leader
 * changes (KIP-279).
 */
export function truncationFor(
  log: TruncatedLog,
  leaderEpoch: LeaderEpoch,
  leaderEndOffset: Offset,
): Offset {
  const own = log.endOffsetForEpoch(leaderEpoch)
  const isUnknown = own.epoch === -1 || own.endOffset === -1
  if (isUnknown) return Math.min(leaderEndOffset, log.logEndOffset)
  const common = own.epoch === leaderEpoch ? leaderEndOffset : Infinity
  return Math.min(own.endOffset, common, log.logEndOffset)
}

export function truncateReplica(partition: Partition, offset: Offset, reason: string): void {
  assert(!partition.isLeader, `${partition.key} is the leader and cannot be truncated`)
  const from = partition.log.logEndOffset
  const fromEpoch = partition.log.latestEpoch
  partition.log.truncateTo(offset)
  emitTruncation(partition, from, fromEpoch, reason)
}

/** Discards the follower's log and restarts it at the leader's log start offset. */
export function restartReplicaAt(partition: Partition, offset: Offset, reason: string): void {
  assert(!partition.isLeader, `${partition.key} is the leader and cannot be truncated`)
  const from = partition.log.logEndOffset
  const fromEpoch = partition.log.latestEpoch
  partition.log.truncateFullyAndStartAt(offset)
  emitTruncation(partition, from, fromEpoch, reason)
}

function emitTruncation(
  partition: Partition,
  from: Offset,
  fromEpoch: LeaderEpoch,
  reason: string,
): void {
  const to = partition.log.logEndOffset
  if (to !== from) {
    const toEpoch = partition.log.latestEpoch
    partition.emit('replica.truncated', { from, to, fromEpoch, toEpoch, reason })
  }
  partition.markChanged()
}
