import { CASTAGNOLI, computeCrc, createCrcTable, IEEE } from './crc-table.ts'

const IEEE_TABLE = createCrcTable(IEEE)
const CASTAGNOLI_TABLE = createCrcTable(CASTAGNOLI)

export function crc32(bytes: Buffer): number {
  return computeCrc(IEEE_TABLE, bytes)
}

export function crc32c(bytes: Buffer): number {
  return computeCrc(CASTAGNOLI_TABLE, bytes)
}
