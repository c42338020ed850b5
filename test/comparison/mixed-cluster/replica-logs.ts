// Reads the batches of replicas from their segment files, and compares them.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { forEachBatch, type BatchHeader } from '../../../src/wire/batch-header.ts'

export interface StoredBatch {
  readonly header: BatchHeader
  /** The whole batch, including its base offset and leader epoch, which the CRC does not cover. */
  readonly bytes: Buffer
}

export function listSegments(partitionDirectory: string): string[] {
  const names = readdirSync(partitionDirectory).filter((name) => name.endsWith('.log'))
  return names.sort().map((name) => join(partitionDirectory, name))
}

/** Joins the segments, because each replica decides for itself when to roll. */
export function readBatches(partitionDirectory: string): StoredBatch[] {
  const batches: StoredBatch[] = []

  for (const path of listSegments(partitionDirectory)) {
    const segment = readFileSync(path)
    forEachBatch(segment, (header, position) => {
      batches.push({ header, bytes: segment.subarray(position, position + header.sizeBytes) })
    })
  }
  return batches
}

/**
 * Describes the first difference between the logs, or returns null. A log must also have every
 * offset from 0, so that neither retention nor compaction can have removed a difference.
 */
export function findDifference(partitionDirectories: readonly string[]): string | null {
  const logs = partitionDirectories.map(readBatches)
  const count = Math.max(1, ...logs.map((log) => log.length))
  let offset = 0

  for (let index = 0; index < count; index += 1) {
    let first: StoredBatch | undefined

    for (const [replica, log] of logs.entries()) {
      const batch = log[index]
      const where = `at offset ${offset} of ${partitionDirectories[replica]}`
      if (batch?.header.baseOffset !== offset) return `no batch ${where}`

      first ??= batch
      if (!batch.bytes.equals(first.bytes)) return `a different batch ${where}`
    }
    offset += first!.header.lastOffsetDelta + 1
  }
  return null
}
