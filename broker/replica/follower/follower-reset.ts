import type { BrokerId, Offset } from '../../../src/base/ids.ts'
import type { ClientConnection } from '../../../src/client/network/connection.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { listOffsetsApi } from '../../../src/wire/messages/02-list-offsets.ts'
import type { Partition } from '../partition.ts'
import type { StepRunner } from '../step-runner.ts'
import { isStorageFailure, type StorageFailure } from '../storage-failure.ts'
import { restartReplicaAt, truncateReplica } from './follower-truncation.ts'

const LIST_OFFSETS_VERSION = 7
const LATEST = -1
const EARLIEST = -2

export interface ResetOptions {
  readonly connection: ClientConnection
  readonly brokerId: BrokerId
  readonly partition: Partition
  readonly timeoutMs: number
  /** Whether the partition is still followed in the same leader epoch. */
  readonly isCurrent: () => boolean
  readonly steps: StepRunner
  readonly onStorageFailure: (error: StorageFailure) => void
  /** Called once, unless the partition is no longer current. */
  readonly done: (isReset: boolean) => void
}

/**
 * Resets a follower whose fetch offset is out of range. If the leader's log is shorter, the local
 * log is truncated. If the leader's log starts after the local log ends, the local log restarts at
 * the leader's log start offset.
 */
export function resetFromLeader(options: ResetOptions): void {
  const { partition } = options
  queryOffset(options, LATEST, (leaderEnd) => {
    if (leaderEnd < partition.log.logEndOffset) {
      truncateReplica(partition, leaderEnd, 'leader-log-end')
      return options.done(true)
    }
    queryOffset(options, EARLIEST, (leaderStart) => {
      if (leaderStart > partition.log.logEndOffset) {
        restartReplicaAt(partition, leaderStart, 'leader-log-start')
      }
      options.done(true)
    })
  })
}

function queryOffset(
  options: ResetOptions,
  timestamp: number,
  onOffset: (offset: Offset) => void,
): void {
  const { partition, brokerId } = options
  const request = {
    replicaId: brokerId,
    isolationLevel: 0,
    topics: [
      {
        name: partition.topic,
        partitions: [
          {
            partitionIndex: partition.partition,
            currentLeaderEpoch: partition.leaderEpoch,
            timestamp,
          },
        ],
      },
    ],
  }
  options.connection.request(
    listOffsetsApi,
    LIST_OFFSETS_VERSION,
    request,
    options.timeoutMs,
    (error, response) => {
      if (!options.isCurrent()) return
      options.steps.run(() => {
        const result = response?.topics[0]?.partitions[0]
        const isSuccess =
          error === null && result?.errorCode === ErrorCode.NONE && result.offset >= 0
        if (!isSuccess) return options.done(false)
        try {
          onOffset(result.offset)
        } catch (failure) {
          if (!isStorageFailure(failure)) throw failure
          options.onStorageFailure(failure)
        }
      })
    },
  )
}
