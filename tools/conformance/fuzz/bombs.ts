import { gzipSync, zstdCompressSync } from 'node:zlib'
import { crc32c } from '#crc'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { compress } from '../../../src/wire/compression/index.ts'
import { writeBatch } from '../../../src/wire/record-batch.ts'

const HEADER_BYTES = 61
const LENGTH_AT = 8
const LENGTH_FROM = 12
const CRC_AT = 17
const ATTRIBUTES_AT = 21
const MAX_BATCH_BYTES = 1_000_000
const MEMBER_BYTES = 16 * 1024 * 1024

export interface Bomb {
  readonly codec: string
  readonly batch: Buffer
  /** The size after decompression without a limit. */
  readonly expandedBytes: number
  /** The error code that Apache Kafka 4.3.1 returns. */
  readonly expected: ErrorCode
}

/** Builds one batch per codec that fits in message.max.bytes and expands as much as possible. */
export function bombs(timestampMs: number): readonly Bomb[] {
  const zeros = Buffer.alloc(MEMBER_BYTES)
  const claim = Buffer.concat([varint(0x7f_ff_ff_ff), Buffer.alloc(1000)])
  return [
    repeated('gzip', 1, gzipSync(zeros), timestampMs),
    {
      codec: 'snappy',
      batch: withPayload(2, claim, timestampMs),
      expandedBytes: 0x7f_ff_ff_ff,
      expected: ErrorCode.UNKNOWN_SERVER_ERROR,
    },
    lz4Bomb(zeros, timestampMs),
    repeated('zstd', 4, zstdCompressSync(zeros), timestampMs),
  ]
}

/** Concatenates gzip members or zstd frames, which yields gigabytes at little cost. */
function repeated(codec: string, id: number, member: Buffer, timestampMs: number): Bomb {
  const count = Math.floor((MAX_BATCH_BYTES - HEADER_BYTES) / member.length)
  const payload = Buffer.concat(Array.from({ length: count }, () => member))
  return {
    codec,
    batch: withPayload(id, payload, timestampMs),
    expandedBytes: count * MEMBER_BYTES,
    expected: ErrorCode.INVALID_RECORD,
  }
}

/** Builds one frame with as many blocks as fit. LZ4's maximum ratio is 255 to 1. */
function lz4Bomb(zeros: Buffer, timestampMs: number): Bomb {
  let sizeBytes = 14 * zeros.length
  let payload = compress(3, Buffer.alloc(sizeBytes))
  if (payload.length > MAX_BATCH_BYTES - HEADER_BYTES) {
    sizeBytes = Math.floor((sizeBytes * (MAX_BATCH_BYTES - 1000)) / payload.length)
    payload = compress(3, Buffer.alloc(sizeBytes))
  }
  return {
    codec: 'lz4',
    batch: withPayload(3, payload, timestampMs),
    expandedBytes: sizeBytes,
    expected: ErrorCode.INVALID_RECORD,
  }
}

/** Builds a batch with the header of a single record, an arbitrary payload and a valid CRC. */
export function withPayload(codec: number, payload: Buffer, timestampMs: number): Buffer {
  const whole = writeBatch({ records: [{ key: Buffer.from('k'), value: null }], timestampMs })
  const batch = Buffer.concat([whole.subarray(0, HEADER_BYTES), payload])
  batch.writeInt32BE(batch.length - LENGTH_FROM, LENGTH_AT)
  batch.writeInt16BE(codec, ATTRIBUTES_AT)
  batch.writeUInt32BE(crc32c(batch.subarray(ATTRIBUTES_AT)), CRC_AT)
  return batch
}

function varint(value: number): Buffer {
  const bytes: number[] = []
  let rest = value
  while (rest >= 0x80) {
    bytes.push((rest & 0x7f) | 0x80)
    rest = Math.floor(rest / 0x80)
  }
  return Buffer.from([...bytes, rest])
}
