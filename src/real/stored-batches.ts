import type { DiskFile } from '../ports/disk.ts'

/** The location of a record batch in a segment file. */
export interface StoredBatch {
  readonly position: number
  readonly sizeBytes: number
  readonly offset: number
  readonly lastOffset: number
}

/** The base offset and length fields, which the batch length excludes. */
const OVERHEAD_BYTES = 12
const HEADER_BYTES = 61
const LENGTH_AT = 8
const LAST_OFFSET_DELTA_AT = 23

/** Locates the complete batches of a segment for fault injection. It does not validate them. */
export function batchesIn(file: DiskFile): readonly StoredBatch[] {
  const batches: StoredBatch[] = []
  const end = file.size()
  for (let position = 0; position + HEADER_BYTES <= end;) {
    const header = file.read(position, HEADER_BYTES)
    const offset = Number(header.readBigInt64BE(0))
    const sizeBytes = OVERHEAD_BYTES + header.readInt32BE(LENGTH_AT)
    if (sizeBytes < HEADER_BYTES || position + sizeBytes > end) break
    const lastOffset = offset + header.readInt32BE(LAST_OFFSET_DELTA_AT)
    batches.push({ position, sizeBytes, offset, lastOffset })
    position += sizeBytes
  }
  return batches
}
