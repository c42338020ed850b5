/** A Kafka UUID: 16 bytes as 22 characters of URL-safe base64 without padding. */
export type Uuid = string

export const ZERO_UUID: Uuid = 'AAAAAAAAAAAAAAAAAAAAAA'
/** The topic ID of `__cluster_metadata`. */
export const METADATA_TOPIC_ID: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ'

const TEXT_FORM = /^[A-Za-z0-9_-]{22}$/

export function uuidFromBytes(bytes: Buffer): Uuid {
  return bytes.toString('base64url')
}

export function uuidToBytes(uuid: Uuid): Buffer {
  return Buffer.from(uuid, 'base64url')
}

export function isUuid(text: string): boolean {
  return TEXT_FORM.test(text)
}

/** Generates a UUID. As in Kafka, it is never a reserved one and never starts with `-`. */
export function randomUuid(bytes: (count: number) => Buffer): Uuid {
  for (let attempts = 0; attempts < 100; attempts += 1) {
    const candidate = bytes(16)
    const isReserved =
      candidate.subarray(0, 15).every((byte) => byte === 0) && (candidate[15] ?? 0) < 100
    const text = uuidFromBytes(candidate)
    if (!isReserved && !text.startsWith('-')) return text
  }
  throw new Error('The random source produced 100 reserved UUIDs in a row')
}
