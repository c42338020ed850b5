// Table-driven CRCs in JavaScript, one byte at a time.

/** The polynomials, with their bits reversed. */
export const IEEE = 0xedb8_8320
export const CASTAGNOLI = 0x82f6_3b78

export function createCrcTable(polynomial: number): Int32Array {
  const table = new Int32Array(256)
  // A CRC is linear, so each entry is the XOR of the entries for its bits.
  for (let bit = 128, crc = 1; bit > 0; bit >>= 1) {
    crc = (crc >>> 1) ^ ((crc & 1) === 0 ? 0 : polynomial)
    for (let byte = 0; byte < 256; byte += 2 * bit) table[byte + bit] = crc ^ (table[byte] ?? 0)
  }
  return table
}

export function computeCrc(table: Int32Array, bytes: Buffer): number {
  let crc = -1
  for (let at = 0; at < bytes.length; at += 1) {
    crc = (table[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0) ^ (crc >>> 8)
  }
  return ~crc >>> 0
}
