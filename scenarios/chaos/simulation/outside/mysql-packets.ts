// The packets of MySQL and MariaDB: a 3-byte length, a sequence number and a payload.

export const HEADER_BYTES = 4
/** A payload of this size continues in the next packet. */
export const MAX_PAYLOAD_BYTES = 0xff_ff_ff

export const COMMAND = {
  quit: 0x01,
  query: 0x03,
  changeUser: 0x11,
  binlogDump: 0x12,
  prepare: 0x16,
  execute: 0x17,
  sendLongData: 0x18,
  closeStatement: 0x19,
  resetStatement: 0x1a,
  fetch: 0x1c,
  binlogDumpGtid: 0x1e,
  resetConnection: 0x1f,
} as const

export const CAPABILITY = {
  compress: 1 << 5,
  ssl: 1 << 11,
  deprecateEof: 1 << 24,
  queryAttributes: 1 << 27,
} as const

export function readPacket(bytes: Buffer): { bytes: Buffer; payload: Buffer } | null {
  const parts: Buffer[] = []
  let end = 0
  while (end + HEADER_BYTES <= bytes.length) {
    const length = bytes.readUIntLE(end, 3)
    end += HEADER_BYTES + length
    if (end > bytes.length) return null

    parts.push(bytes.subarray(end - length, end))
    if (length < MAX_PAYLOAD_BYTES)
      return { bytes: bytes.subarray(0, end), payload: Buffer.concat(parts) }
  }
  return null
}

export class PayloadReader {
  rest: Buffer

  /** Starts after the byte that identifies the packet. */
  constructor(payload: Buffer, start = 1) {
    this.rest = payload.subarray(start)
  }

  take(length: number): Buffer {
    const taken = this.rest.subarray(0, length)
    this.rest = this.rest.subarray(length)
    return taken
  }

  integer(length: number): number {
    return this.take(length).readUIntLE(0, Math.min(length, 6))
  }

  lengthEncoded(): number {
    const first = this.integer(1)
    const length = [2, 3, 8][first - 0xfc]
    return length === undefined ? first : this.integer(length)
  }
}
