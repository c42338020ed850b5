import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { HostedPartitions } from './hosted-partitions.ts'
import type { Partition } from './partition.ts'

export interface EpochEntry {
  readonly topic: string
  readonly partition: number
  /** The leader epoch known to the requester; -1 skips the check. */
  readonly currentLeaderEpoch: LeaderEpoch
  /** The epoch whose end offset is requested. */
  readonly leaderEpoch: LeaderEpoch
}

export interface EpochResult {
  readonly topic: string
  readonly partition: number
  readonly error: ErrorCode
  /** The largest known epoch that is not above the requested one; -1 if there is none. */
  readonly leaderEpoch: LeaderEpoch
  /** The start offset of the next epoch, or the log end offset; -1 if unknown. */
  readonly endOffset: Offset
}

/** Serves one OffsetForLeaderEpoch entry on the leader (KIP-101, KIP-279, KIP-320). */
export function lookUpEpoch(partition: Partition, entry: EpochEntry): EpochResult {
  const error = partition.accessError(entry.currentLeaderEpoch, true)
  if (error !== ErrorCode.NONE) return epochFailure(entry, error)
  const end = partition.log.endOffsetForEpoch(entry.leaderEpoch)
  return {
    topic: entry.topic,
    partition: entry.partition,
    error: ErrorCode.NONE,
    leaderEpoch: end.epoch,
    endOffset: end.endOffset,
  }
}

function epochFailure(entry: EpochEntry, error: ErrorCode): EpochResult {
  const { topic, partition } = entry
  return { topic, partition, error, leaderEpoch: -1, endOffset: -1 }
}

export function lookUpEpochs(
  entries: readonly EpochEntry[],
  hosted: Pick<HostedPartitions, 'find'>,
): readonly EpochResult[] {
  return entries.map((entry) => {
    const { partition, error } = hosted.find(entry.topic, entry.partition)
    return partition === null ? epochFailure(entry, error) : lookUpEpoch(partition, entry)
  })
}
