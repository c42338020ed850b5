import { createCipheriv } from 'node:crypto'
import { BATCH_HEADER_BYTES, writeBatch, type CodecId } from '../../src/wire/record-batch.ts'

/** In the order of their IDs. */
const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const
/** The attributes, timestamp delta, null key and header count take one byte each. */
const FIXED_RECORD_BYTES = 4
const LETTERS = 26
const LETTER_A = 65

export type Compression = (typeof CODECS)[number]

export interface PayloadSpec {
  readonly recordBytes: number
  /** As with `batch.size`, this limits the uncompressed batch, which holds at least one record. */
  readonly batchBytes: number
  readonly compression: Compression
}

export function codecOf(compression: Compression): CodecId {
  return CODECS.indexOf(compression) as CodecId
}

/**
 * Returns the record values of one batch, which are the same in every process. They are random
 * capital letters, as in Kafka's ProducerPerformance, so they compress to about 60% at best.
 */
export function batchValues(spec: PayloadSpec): readonly Buffer[] {
  const count = recordsPerBatch(spec)
  const zeros = Buffer.alloc(16)
  const letters = createCipheriv('aes-128-ctr', zeros, zeros).update(
    Buffer.alloc(count * spec.recordBytes),
  )
  for (let at = 0; at < letters.length; at += 1) letters[at] = LETTER_A + (letters[at]! % LETTERS)
  return Array.from({ length: count }, (_, index) =>
    letters.subarray(index * spec.recordBytes, (index + 1) * spec.recordBytes),
  )
}

export function encodeBatch(values: readonly Buffer[], compression: Compression): Buffer {
  const records = values.map((value) => ({ key: null, value }))
  return writeBatch({ records, timestampMs: Date.now(), codec: codecOf(compression) })
}

/** Returns a copy of `value` that starts with a record number. */
export function numberedValue(value: Buffer, number: number): Buffer {
  const copy = Buffer.from(value)
  copy.writeUInt32BE(number)
  return copy
}

export function recordsPerBatch({ recordBytes, batchBytes }: PayloadSpec): number {
  let bytes = BATCH_HEADER_BYTES
  for (let count = 0; ; count += 1) {
    const body = FIXED_RECORD_BYTES + varintBytes(count) + varintBytes(recordBytes) + recordBytes
    bytes += varintBytes(body) + body
    if (bytes > batchBytes) return Math.max(count, 1)
  }
}

/** The size of a non-negative zigzag varint. */
function varintBytes(value: number): number {
  return Math.ceil((33 - Math.clz32(value)) / 7)
}
