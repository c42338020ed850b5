import type { Offset } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  DelayedDeleteRecords,
  type PendingDeletion,
  type DeleteRecordsResult,
} from './delayed-delete-records.ts'
import type { HostedPartitions } from './hosted-partitions.ts'
import type { LogManager } from './log-manager/log-manager.ts'
import type { Purgatory } from './purgatory.ts'

export interface DeleteRecordsEntry {
  readonly topic: string
  readonly partition: number
  /** Records below this offset are deleted; -1 means the high watermark. */
  readonly offset: Offset
}

export interface DeleteRecordsInput {
  readonly timeoutMs: number
  readonly entries: readonly DeleteRecordsEntry[]
  /** Called once, possibly synchronously, with the results in the order of the entries. */
  readonly respond: (results: readonly DeleteRecordsResult[]) => void
}

export interface DeleteRecordsServiceOptions {
  readonly purgatory: Purgatory
  readonly hosted: Pick<HostedPartitions, 'find'>
  readonly logs: LogManager
}

/** Raises log start offsets on leaders and delays the response until the followers catch up. */
export class DeleteRecordsService {
  readonly #options: DeleteRecordsServiceOptions

  constructor(options: DeleteRecordsServiceOptions) {
    this.#options = options
  }

  deleteRecords({ entries, timeoutMs, respond }: DeleteRecordsInput): void {
    const deletions = entries.map((entry) => this.#deleteBefore(entry))
    if (deletions.every(({ requiredOffset }) => requiredOffset === null)) {
      return respond(deletions.map(({ result }) => result))
    }

    // As in Kafka, the timeout is for the followers, so it starts after the leader's own write.
    const { hosted, logs, purgatory } = this.#options
    logs.syncLogStartOffsets((error) => {
      if (error !== null) return respond(deletions.map(withStorageError))

      const operation = new DelayedDeleteRecords({ deletions, hosted, respond })
      purgatory.watch(operation, operation.keys, timeoutMs)
    })
  }

  #deleteBefore({ topic, partition: index, offset }: DeleteRecordsEntry): PendingDeletion {
    const rejected = (error: ErrorCode): PendingDeletion => ({
      result: { topic, partition: index, error, lowWatermark: -1 },
      requiredOffset: null,
    })
    const { partition, error } = this.#options.hosted.find(topic, index)
    if (partition === null) return rejected(error)
    const upTo = offset === -1 ? partition.log.highWatermark : offset
    const deletion = partition.deleteRecordsBefore(upTo)
    if (deletion !== ErrorCode.NONE) return rejected(deletion)
    partition.emit('partition.records-deleted', { key: topicPartitionKey(topic, index), upTo })
    const lowWatermark = partition.lowWatermark ?? -1
    return {
      result: { topic, partition: index, error: ErrorCode.NONE, lowWatermark },
      requiredOffset: upTo,
    }
  }
}

function withStorageError({ result, requiredOffset }: PendingDeletion): DeleteRecordsResult {
  if (requiredOffset === null) return result
  return { ...result, error: ErrorCode.KAFKA_STORAGE_ERROR, lowWatermark: -1 }
}
