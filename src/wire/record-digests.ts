import { hash } from '#hashes'
import { decompress } from './compression/index.ts'
import { Reader } from './reader.ts'
import { BATCH_HEADER_BYTES, type BatchHeader } from './record-batch.ts'

/** The first 96 bits of SHA-256. */
const DIGEST_BYTES = 12
const PREVIEW_BYTES = 60

export interface Digested {
  /**
   * The concatenated digests of the records, one character per byte. A digest covers key, value
   * and headers. It leaves out timestamps and compression, which retries and brokers can change.
   */
  readonly digests: string
}

export interface BatchDigests extends Digested {
  readonly offsetDeltas: readonly number[]
  /** The start of the first value, for messages; null for a tombstone. */
  readonly preview: string | null
}

/** Digests the records of the batch at `at`. Throws `WireError` if they are malformed. */
export function digestBatch(header: BatchHeader, bytes: Buffer, at: number): BatchDigests {
  const body = bytes.subarray(at + BATCH_HEADER_BYTES, at + header.sizeBytes)
  const reader = new Reader(header.codec === 0 ? body : decompress(header.codec, body))
  const digests: string[] = []
  const offsetDeltas: number[] = []
  let preview: string | null = null
  for (let index = 0; index < header.recordCount; index += 1) {
    const end = reader.varint() + reader.position
    reader.int8()
    // Skips the timestamp delta, a varlong.
    while (reader.int8() < 0);
    offsetDeltas.push(reader.varint())
    const content = reader.bytes(end - reader.position)
    digests.push(hash('sha256', content, 'binary').slice(0, DIGEST_BYTES))
    if (index === 0) preview = previewOf(new Reader(content))
  }
  return { digests: digests.join(''), offsetDeltas, preview }
}

export function digestAt({ digests }: Digested, index: number): string {
  return digests.slice(index * DIGEST_BYTES, (index + 1) * DIGEST_BYTES)
}

export function digestsOf(batch: Digested): readonly string[] {
  const length = batch.digests.length / DIGEST_BYTES
  return Array.from({ length }, (_, index) => digestAt(batch, index))
}

function previewOf(reader: Reader): string | null {
  reader.bytes(Math.max(0, reader.varint()))
  const valueBytes = reader.varint()
  return valueBytes < 0 ? null : reader.bytes(Math.min(valueBytes, PREVIEW_BYTES)).toString()
}
