/** The polynomials, with their bits reversed. */
const IEEE = createTable(0xedb8_8320)
const CASTAGNOLI = createTable(0x82f6_3b78)

export function crc32(bytes: Buffer): number {
  return checksum(IEEE, bytes)
}

export function crc32c(bytes: Buffer): number {
  return checksum(CASTAGNOLI, bytes)
}

function checksum(table: Int32Array, bytes: Buffer): number {
  let crc = -1
  for (let at = 0; at < bytes.length; at += 1) {
    crc = (table[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0) ^ (crc >>> 8)
  }
  return ~crc >>> 0
}

function createTable(polynomial: number): Int32Array {
  return Int32Array.from({ length: 256 }, (_, byte) => {
    let crc = byte
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ ((crc & 1) === 0 ? 0 : polynomial)
    return crc
  })
}
