// The memory that `ThreadScanner` shares with its thread. Neither side ever waits for the other.
import type { RecordScan } from '../ports/batch-scanner.ts'

const ARENA_BYTES = 4 * 1024 * 1024
/** A power of two, so that a batch's number selects its slot also after it has overflowed. */
export const SLOTS = 1024

/** The number of the next batch that will be submitted. */
export const SUBMITTED = 0
/** The broker no longer wants the scans of the batches before this number. */
export const WANTED = 1
const COUNTERS = 16

/** The words of a slot. The thread writes the batch's number plus one to SCANNED last. */
const START = 0
const END = 1
const SCANNED = 2
const MIN_TIMESTAMP_DELTA = 3
const MAX_TIMESTAMP_DELTA = 4
const MAX_RECORD_BYTES = 5
const HAS_NULL_KEY = 6
const SLOT_WORDS = 16
const TABLE_BYTES = (COUNTERS + SLOTS * SLOT_WORDS) * Int32Array.BYTES_PER_ELEMENT

/** Batches are numbered with 32-bit integers. A slot describes one, and the arena has its bytes. */
export class ScanMemory {
  readonly shared: SharedArrayBuffer
  readonly words: Int32Array
  readonly arena: Buffer

  constructor(shared = new SharedArrayBuffer(TABLE_BYTES + ARENA_BYTES)) {
    this.shared = shared
    this.words = new Int32Array(shared, 0, TABLE_BYTES / Int32Array.BYTES_PER_ELEMENT)
    this.arena = Buffer.from(shared, TABLE_BYTES)
  }

  place(number: number, start: number, end: number): void {
    const at = slotOf(number)
    this.words[at + START] = start
    this.words[at + END] = end
    this.words[at + SCANNED] = number
  }

  batchOf(number: number): Buffer {
    const at = slotOf(number)
    return this.arena.subarray(this.words[at + START], this.words[at + END])
  }

  writeScan(number: number, scan: RecordScan): void {
    const { words } = this
    const at = slotOf(number)
    words[at + MIN_TIMESTAMP_DELTA] = scan.minTimestampDelta
    words[at + MAX_TIMESTAMP_DELTA] = scan.maxTimestampDelta
    words[at + MAX_RECORD_BYTES] = scan.maxRecordBytes
    words[at + HAS_NULL_KEY] = Number(scan.hasNullKey)
    Atomics.store(words, at + SCANNED, number + 1)
  }

  readScan(number: number): RecordScan | undefined {
    const { words } = this
    const at = slotOf(number)
    if (Atomics.load(words, at + SCANNED) !== ((number + 1) | 0)) return undefined

    return {
      minTimestampDelta: words[at + MIN_TIMESTAMP_DELTA] as number,
      maxTimestampDelta: words[at + MAX_TIMESTAMP_DELTA] as number,
      maxRecordBytes: words[at + MAX_RECORD_BYTES] as number,
      hasNullKey: words[at + HAS_NULL_KEY] === 1,
    }
  }
}

function slotOf(number: number): number {
  return COUNTERS + (number & (SLOTS - 1)) * SLOT_WORDS
}
