import { CorruptionError, DiskError } from '../../src/base/errors.ts'
import type { Offset } from '../../src/base/ids.ts'
import { batchSizeBytes, isBatchCrcValid } from '../../src/wire/record-batch.ts'
import type { Partition } from './partition.ts'

/** Errors that take a replica offline (KAFKA_STORAGE_ERROR). Any other exception is a bug. */
export type StorageFailure = DiskError | CorruptionError

export function isStorageFailure(error: unknown): error is StorageFailure {
  return error instanceof DiskError || error instanceof CorruptionError
}

/** Runs `fn` and returns the storage failure it throws, or null. */
export function storageFailureOf(fn: () => void): StorageFailure | null {
  try {
    fn()
    return null
  } catch (error) {
    if (!isStorageFailure(error)) throw error
    return error
  }
}

/** Reads complete batches up to the log end and verifies their CRCs. Throws `StorageFailure`. */
export function readVerified({ log, key }: Partition, offset: Offset, maxBytes: number): Buffer {
  const endOffset = log.logEndOffset
  const { failure, records } = log.read({ offset, maxBytes, minOneBatch: true, endOffset })
  if (failure !== undefined) throw failure
  for (let at = 0; at < records.length; at += batchSizeBytes(records, at)) {
    if (!isBatchCrcValid(records, at))
      throw new CorruptionError(`a batch of ${key} has a wrong CRC`)
  }
  return records
}
