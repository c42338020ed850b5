import type { Offset, ProducerId, TimestampMs } from '../../src/base/ids.ts'
import { readInt64, writeInt64 } from '../../src/base/int64.ts'
import type { Disk } from '../../src/ports/disk.ts'
import { crc32c } from '#crc'
import { readFile, replaceFile } from './checkpoint-file.ts'
import { parseSegmentFileName, segmentFileName } from './log-file-names.ts'

const VERSION = 1
const CRC_AT = 2
const COVERED_AT = 6
const HEADER_BYTES = 10
const ENTRY_BYTES = 46

/** One producer's snapshot entry, which describes only its last batch. */
export interface ProducerSnapshot {
  readonly producerId: ProducerId
  readonly producerEpoch: number
  readonly lastSequence: number
  /** -1 if the producer has written no batch since a marker bumped its epoch. */
  readonly lastOffset: Offset
  readonly offsetDelta: number
  readonly lastTimestampMs: TimestampMs
  readonly coordinatorEpoch: number
  /** -1 if no transaction is open. */
  readonly currentTxnFirstOffset: Offset
}

/**
 * A partition's producer snapshots: `<end offset>.snapshot` files in Kafka's format (version 1,
 * CRC-32C). They shorten log replay at startup. A corrupt snapshot is ignored.
 */
export class ProducerSnapshots {
  readonly #disk: Disk
  readonly #directory: string
  /** In ascending order. */
  #offsets: Offset[]

  constructor(disk: Disk, directory: string, names = disk.list(directory)) {
    this.#disk = disk
    this.#directory = directory
    this.#offsets = names
      .map(parseSegmentFileName)
      .filter((name) => name?.kind === 'snapshot')
      .map((name) => name?.offset ?? 0)
      .sort((a, b) => a - b)
  }

  get offsets(): readonly Offset[] {
    return this.#offsets
  }

  /** After a `DiskError`, an existing snapshot at the same offset stays. */
  write(offset: Offset, entries: Iterable<ProducerSnapshot>): void {
    replaceFile(this.#disk, this.#path(offset), encodeSnapshot([...entries]))
    this.#offsets = [...this.#offsets.filter((other) => other !== offset), offset].sort(
      (a, b) => a - b,
    )
  }

  /** The latest valid snapshot at or before `offset`. Removes corrupt snapshots that it finds. */
  newest(offset: Offset): {
    readonly offset: Offset
    readonly entries: readonly ProducerSnapshot[]
  } | null {
    for (const candidate of this.#offsets.toReversed()) {
      if (candidate > offset) continue
      const bytes = readFile(this.#disk, this.#path(candidate))
      const entries = bytes === null ? null : decodeSnapshot(bytes)
      if (entries !== null) return { offset: candidate, entries }
      this.#remove((other) => other === candidate)
    }
    return null
  }

  /** The snapshot at exactly `offset`, or null if it is missing or corrupt. Changes nothing. */
  at(offset: Offset): readonly ProducerSnapshot[] | null {
    if (!this.#offsets.includes(offset)) return null
    const bytes = readFile(this.#disk, this.#path(offset))
    return bytes === null ? null : decodeSnapshot(bytes)
  }

  removeAbove(offset: Offset): void {
    this.#remove((other) => other > offset)
  }

  /** Keeps the latest snapshot and those at segment base offsets. */
  keepOnly(baseOffsets: ReadonlySet<Offset>): void {
    const newest = this.#offsets.at(-1)
    this.#remove((other) => other !== newest && !baseOffsets.has(other))
  }

  #remove(test: (offset: Offset) => boolean): void {
    const gone = this.#offsets.filter(test)
    for (const offset of gone) this.#disk.remove(this.#path(offset))
    if (gone.length > 0) this.#offsets = this.#offsets.filter((offset) => !gone.includes(offset))
  }

  #path(offset: Offset): string {
    return `${this.#directory}/${segmentFileName(offset, 'snapshot')}`
  }
}

export function encodeSnapshot(entries: readonly ProducerSnapshot[]): Buffer {
  const bytes = Buffer.alloc(HEADER_BYTES + entries.length * ENTRY_BYTES)
  bytes.writeInt16BE(VERSION, 0)
  bytes.writeInt32BE(entries.length, COVERED_AT)
  entries.forEach((entry, index) => encodeEntry(entry, bytes, HEADER_BYTES + index * ENTRY_BYTES))
  bytes.writeUInt32BE(crc32c(bytes.subarray(COVERED_AT)), CRC_AT)
  return bytes
}

/** Returns null if the bytes are corrupt or have an unknown version. */
export function decodeSnapshot(bytes: Buffer): readonly ProducerSnapshot[] | null {
  if (bytes.length < HEADER_BYTES) return null
  if (bytes.readUInt32BE(CRC_AT) !== crc32c(bytes.subarray(COVERED_AT))) return null
  if (bytes.readInt16BE(0) !== VERSION) return null
  const count = bytes.readInt32BE(COVERED_AT)
  if (bytes.length !== HEADER_BYTES + count * ENTRY_BYTES) return null
  return Array.from({ length: count }, (_, index) =>
    decodeEntry(bytes, HEADER_BYTES + index * ENTRY_BYTES),
  )
}

function encodeEntry(entry: ProducerSnapshot, bytes: Buffer, at: number): void {
  writeInt64(bytes, at, entry.producerId)
  bytes.writeInt16BE(entry.producerEpoch, at + 8)
  bytes.writeInt32BE(entry.lastSequence, at + 10)
  writeInt64(bytes, at + 14, entry.lastOffset)
  bytes.writeInt32BE(entry.offsetDelta, at + 22)
  writeInt64(bytes, at + 26, entry.lastTimestampMs)
  bytes.writeInt32BE(entry.coordinatorEpoch, at + 34)
  writeInt64(bytes, at + 38, entry.currentTxnFirstOffset)
}

function decodeEntry(bytes: Buffer, at: number): ProducerSnapshot {
  return {
    producerId: readInt64(bytes, at),
    producerEpoch: bytes.readInt16BE(at + 8),
    lastSequence: bytes.readInt32BE(at + 10),
    lastOffset: readInt64(bytes, at + 14),
    offsetDelta: bytes.readInt32BE(at + 22),
    lastTimestampMs: readInt64(bytes, at + 26),
    coordinatorEpoch: bytes.readInt32BE(at + 34),
    currentTxnFirstOffset: readInt64(bytes, at + 38),
  }
}
