import { hash } from '#hashes'
import { decompress } from './compression/index.ts'
import { Reader } from './reader.ts'
import { BATCH_HEADER_BYTES, type BatchHeader } from './record-batch.ts'

/** The first 96 bits of SHA-256. */
const DIGEST_BYTES = 12
const PREVIEW_BYTES = 60
const NO_HEADERS = Uint8Array.of(0)

export interface Digested {
  /**
   * The concatenated digests of the records, one character per byte. A digest covers key, value
   * and headers. It leaves out timestamps and compression, which retries and brokers can change.
   */
  readonly digests: string
}

export interface BatchDigests extends Digested {
  /** Like `digests`, but of the keys and values alone. Undefined unless wanted, or without headers. */
  readonly payloadDigests: string | undefined
  readonly offsetDeltas: readonly number[]
  /** The start of the first value, for messages; null for a tombstone. */
  readonly preview: string | null
}

/** Digests the records of the batch at `at`. Throws `WireError` if they are malformed. */
export function digestBatch(
  header: BatchHeader,
  bytes: Buffer,
  at: number,
  wantsPayloads = false,
): BatchDigests {
  const body = bytes.subarray(at + BATCH_HEADER_BYTES, at + header.sizeBytes)
  const reader = new Reader(header.codec === 0 ? body : decompress(header.codec, body))
  const digests: string[] = []
  const payloadDigests: string[] = []
  const offsetDeltas: number[] = []
  let hasHeaders = false
  let preview: string | null = null
  for (let index = 0; index < header.recordCount; index += 1) {
    const end = reader.varint() + reader.position
    reader.int8()
    // Skips the timestamp delta, a varlong.
    while (reader.int8() < 0);
    offsetDeltas.push(reader.varint())
    const content = reader.bytes(end - reader.position)
    const digest = digestOf(content)
    const payload = wantsPayloads ? withoutHeaders(content) : null
    digests.push(digest)
    payloadDigests.push(payload === null ? digest : digestOf(payload))
    hasHeaders ||= payload !== null
    if (index === 0) preview = previewOf(new Reader(content))
  }
  return {
    digests: digests.join(''),
    payloadDigests: hasHeaders ? payloadDigests.join('') : undefined,
    offsetDeltas,
    preview,
  }
}

export function digestAt({ digests }: Digested, index: number): string {
  return digests.slice(index * DIGEST_BYTES, (index + 1) * DIGEST_BYTES)
}

export function digestsOf(batch: Digested): readonly string[] {
  const length = batch.digests.length / DIGEST_BYTES
  return Array.from({ length }, (_, index) => digestAt(batch, index))
}

function digestOf(content: Uint8Array): string {
  return hash('sha256', content, 'binary').slice(0, DIGEST_BYTES)
}

/** The same key and value, followed by a header count of 0. Null if the record has no headers. */
function withoutHeaders(content: Buffer): Buffer | null {
  const reader = new Reader(content)
  reader.bytes(Math.max(0, reader.varint()))
  reader.bytes(Math.max(0, reader.varint()))

  const end = reader.position
  return reader.varint() === 0 ? null : Buffer.concat([content.subarray(0, end), NO_HEADERS])
}

function previewOf(reader: Reader): string | null {
  reader.bytes(Math.max(0, reader.varint()))
  const valueBytes = reader.varint()
  return valueBytes < 0 ? null : reader.bytes(Math.min(valueBytes, PREVIEW_BYTES)).toString()
}
