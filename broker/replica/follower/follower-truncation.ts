import { assert } from '../../../src/base/assert.ts'
import type { LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import type { Partition } from '../partition.ts'

/** What truncation asks of a follower's log. */
export interface TruncatedLog {
  readonly logEndOffset: Offset
  endOffsetForEpoch(epoch: LeaderEpoch): { readonly epoch: LeaderEpoch; readonly endOffset: Offset }
}

/**
 * Where a follower cuts its log when the leader answers that its largest epoch not above the follower's last
 * one is `leaderEpoch`, ending at `leaderEndOffset`. When the follower has that epoch, both have the same
 * records up to the smaller of the two ends. When it has not, it cuts back to the end of its own largest
 * epoch below and asks again: after fast leader changes several such steps may be needed (KIP-279).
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

/** On a follower: cuts the log at `offset`, which came from a comparison with the leader. */
export function truncateReplica(partition: Partition, offset: Offset, reason: string): void {
  assert(!partition.isLeader, `${partition.key} is led here and never cut`)
  const from = partition.log.logEndOffset
  const fromEpoch = partition.log.latestEpoch
  partition.log.truncateTo(offset)
  emitTruncation(partition, from, fromEpoch, reason)
}

/** On a follower: drops the whole log and goes on at `offset`, the leader's log start. */
export function restartReplicaAt(partition: Partition, offset: Offset, reason: string): void {
  assert(!partition.isLeader, `${partition.key} is led here and never cut`)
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
