import { createCipheriv, hash } from 'node:crypto'
import { CODEC_NAMES } from '../../src/base/codec-names.ts'
import { BATCH_HEADER_BYTES, writeBatch, type CodecId } from '../../src/wire/record-batch.ts'

/** The attributes, timestamp delta, key length and header count take one byte each. */
const FIXED_RECORD_BYTES = 4
const LETTERS = 26
const LETTER_A = 65
const JSON_WORDS = {
  type: ['created', 'paid', 'packed', 'shipped', 'delivered', 'returned'],
  country: ['US', 'DE', 'BR', 'IN', 'JP', 'GB', 'FR', 'NG'],
}
const EVENT_SEED_BYTES = 16
const KEY_BYTES = 16

export const PAYLOADS = ['letters', 'json', 'random'] as const
export type Payload = (typeof PAYLOADS)[number]
export type Compression = (typeof CODEC_NAMES)[number]

export interface PayloadSpec {
  readonly recordBytes: number
  /** As with `batch.size`, this limits the uncompressed batch, which holds at least one record. */
  readonly batchBytes: number
  readonly compression: Compression
  /** Default: letters. */
  readonly content?: Payload
  /** Default: false. */
  readonly hasKeys?: boolean
}

export function codecOf(compression: Compression): CodecId {
  return CODEC_NAMES.indexOf(compression) as CodecId
}

/**
 * Returns the record values of one batch, which are the same in every process. Random capital
 * letters, as in Kafka's ProducerPerformance, have no repetitions for snappy or lz4 to remove.
 */
export function batchValues(spec: PayloadSpec): readonly Buffer[] {
  const { recordBytes, content = 'letters' } = spec
  const zeros = Buffer.alloc(16)
  const cipher = createCipheriv('aes-128-ctr', zeros, zeros)
  const random = (count: number): Buffer => cipher.update(Buffer.alloc(count))
  const count = recordsPerBatch(spec)
  const bytes = content === 'json' ? Buffer.alloc(count * recordBytes) : random(count * recordBytes)
  if (content === 'letters') {
    for (let at = 0; at < bytes.length; at += 1) bytes[at] = LETTER_A + (bytes[at]! % LETTERS)
  }
  const values = Array.from({ length: count }, (_, index) =>
    bytes.subarray(index * recordBytes, (index + 1) * recordBytes),
  )
  for (const value of content === 'json' ? values : []) {
    for (let at = 0; at < value.length;) at += value.write(jsonEvent(random(EVENT_SEED_BYTES)), at)
  }
  return values
}

function jsonEvent(seed: Buffer): string {
  const { type, country } = JSON_WORDS
  const event = {
    orderId: seed.toString('hex', 0, 6),
    type: type[seed[6]! % type.length],
    timestamp: 1_700_000_000_000 + seed.readUInt16BE(7),
    customer: { id: seed.readUInt16BE(9), country: country[seed[11]! % country.length] },
    items: [{ sku: `SKU-${seed[12]}`, quantity: 1 + (seed[13]! % 4) }],
    total: seed.readUInt16BE(14) / 100,
    currency: 'USD',
  }
  return `${JSON.stringify(event)}\n`
}

export function encodeBatch(
  values: readonly Buffer[],
  compression: Compression,
  hasKeys = false,
): Buffer {
  const records = values.map((value, index) => ({ key: hasKeys ? keyOf(index) : null, value }))
  return writeBatch({ records, timestampMs: Date.now(), codec: codecOf(compression) })
}

/** Hexadecimal digits that do not repeat, like the IDs of orders. */
function keyOf(index: number): Buffer {
  return Buffer.from(hash('sha256', String(index)).slice(0, KEY_BYTES))
}

/** Returns a copy of `value` that starts with a record number. */
export function numberedValue(value: Buffer, number: number): Buffer {
  const copy = Buffer.from(value)
  copy.writeUInt32BE(number)
  return copy
}

export function recordsPerBatch({ recordBytes, batchBytes, hasKeys }: PayloadSpec): number {
  const fixedBytes = FIXED_RECORD_BYTES + (hasKeys === true ? KEY_BYTES : 0)
  let bytes = BATCH_HEADER_BYTES
  for (let count = 0; ; count += 1) {
    const body = fixedBytes + varintBytes(count) + varintBytes(recordBytes) + recordBytes
    bytes += varintBytes(body) + body
    if (bytes > batchBytes) return Math.max(count, 1)
  }
}

/** The size of a non-negative zigzag varint. */
function varintBytes(value: number): number {
  return Math.ceil((33 - Math.clz32(value)) / 7)
}
