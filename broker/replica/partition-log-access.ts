import { assert } from '../../src/base/assert.ts'
import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import type { ErrorCode } from '../../src/wire/error-codes.ts'
import { NO_RECORDS } from './fetch/fetch-result.ts'
import type { AppendedTransaction, Partition } from './partition.ts'
import type { ReplicaManager } from './replica-manager.ts'

/** A coordinator's access to the logs of its topic. It matches the coordinator runtime's type. */
export interface PartitionLogAccess {
  append(
    partition: number,
    batch: Buffer,
    leaderEpoch: LeaderEpoch,
    transaction?: AppendedTransaction,
  ): { readonly error: ErrorCode; readonly lastOffset: Offset }
  whenCommitted(
    partition: number,
    offset: Offset,
    leaderEpoch: LeaderEpoch,
    timeoutMs: number,
    done: (error: ErrorCode) => void,
  ): void
  read(partition: number, offset: Offset, maxBytes: number): Buffer
  logStartOffset(partition: number): Offset
  logEndOffset(partition: number): Offset
  highWatermark(partition: number): Offset
  readonly maxBatchBytes: number
}

/**
 * `append` applies the checks of acks=all but does not wait. `read` and the offset getters require
 * a hosted partition. `maxBatchBytes` applies until a partition has been accessed, and then the
 * topic's max.message.bytes does.
 */
export function partitionLogAccess(
  replicas: ReplicaManager,
  topic: string,
  maxBatchBytes: number,
): PartitionLogAccess {
  let latest: Partition | null = null
  const hosted = (index: number): Partition => {
    const partition = replicas.partition(topic, index)
    assert(partition !== null, `${topic}-${index} is not hosted here`)
    latest = partition
    return partition
  }
  return {
    append: (index, batch, leaderEpoch, transaction) =>
      replicas.appendAsCoordinator(topic, index, batch, leaderEpoch, transaction),
    whenCommitted: (index, offset, leaderEpoch, timeoutMs, done) =>
      replicas.whenCommitted(topic, index, offset, leaderEpoch, timeoutMs, done),
    read: (index, offset, maxBytes) => {
      const partition = hosted(index)
      const { logStartOffset, logEndOffset } = partition.log
      if (offset < logStartOffset || offset >= logEndOffset) return NO_RECORDS
      return replicas.readAsCoordinator(partition, offset, maxBytes)
    },
    logStartOffset: (index) => hosted(index).log.logStartOffset,
    logEndOffset: (index) => hosted(index).log.logEndOffset,
    // A disk failure can take the partition offline in the middle of a step.
    highWatermark: (index) => replicas.partition(topic, index)?.log.highWatermark ?? 0,
    get maxBatchBytes() {
      return latest?.config.log.maxMessageBytes ?? maxBatchBytes
    },
  }
}
