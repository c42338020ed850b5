// Reads records from a replica's files, which needs neither a leader nor a running broker.
import { closeSync, existsSync, openSync, readdirSync, readSync } from 'node:fs'
import { join } from 'node:path'
import type { Disk } from '../../src/ports/disk.ts'
import { peekFile } from '../../src/ports/peek-file.ts'
import { BatchDecoder, type DecodedRecord } from '../../src/wire/batch-records.ts'
import { ControlType, controlTypeOf } from '../../src/wire/control-record.ts'
import {
  BATCH_HEADER_BYTES,
  isBatchCrcValid,
  readBatchHeader,
  type BatchHeader,
} from '../../src/wire/record-batch.ts'
import type { RecordRow } from '../model/records.ts'
import { segmentNames } from './segment-files.ts'
import type { TracedCluster } from './traced-cluster.ts'

const MAX_BATCH_BYTES = 64 * 1024 * 1024

export interface LogRecord extends DecodedRecord, Pick<RecordRow, 'transaction' | 'marker'> {
  readonly leaderEpoch: number
  /** The offset of the marker that ended its transaction. */
  readonly markerOffset?: number
}

/** Offsets of one replica. `end` is exclusive. */
export interface LogRange {
  readonly broker: number
  /** `topic-partition`. */
  readonly id: string
  readonly start: number
  readonly end: number
}

type ReadSegment = (position: number, length: number) => Buffer

/** Yields the newest record first. Throws if the log is missing or corrupt. */
export function* readBackwards(cluster: TracedCluster, range: LogRange): Generator<LogRecord> {
  const outcomes = new Map<number, Pick<LogRecord, 'transaction' | 'markerOffset'>>()

  for (const read of findSegments(cluster, range).toReversed()) {
    for (const position of findBatches(read, range).toReversed()) {
      const { header, records } = readBatch(read, position)
      for (const decoded of records.toReversed()) {
        const record = { ...decoded, leaderEpoch: header.partitionLeaderEpoch }
        if (record.offset < range.start) return

        if (header.isControl) {
          const isAbort = controlTypeOf(record) === ControlType.ABORT
          const transaction = isAbort ? 'aborted' : 'committed'
          outcomes.set(header.producerId, { transaction, markerOffset: record.offset })
          yield { ...record, key: null, value: null, marker: isAbort ? 'abort' : 'commit' }
        } else if (header.isTransactional) {
          yield { ...record, transaction: 'open', ...outcomes.get(header.producerId) }
        } else {
          yield record
        }
      }
    }
  }
}

/** Oldest first. */
function findSegments(
  { memory, fleet, segments }: TracedCluster,
  { broker, id }: LogRange,
): readonly ReadSegment[] {
  const data = memory.get(broker)
  const disks: readonly Disk[] = data === undefined ? [] : [data.disk, ...data.others.values()]
  const disk = disks.find((each) => each.exists(id))
  if (disk !== undefined) {
    return segmentNames(disk.list(id)).map((name) => peekFile.bind(null, disk, `${id}/${name}`))
  }

  const roots = fleet.plans.find((plan) => plan.id === broker)?.directories ?? []
  const copies = roots.flatMap((root) => segments?.get(join(root, id)) ?? [])
  if (copies.length > 0) {
    return copies.map((bytes) => (position, length) => bytes.subarray(position, position + length))
  }

  const directory = roots.map((root) => join(root, id)).find((path) => existsSync(path))
  if (directory === undefined) throw new Error(`broker ${broker} no longer has its files`)
  return segmentNames(readdirSync(directory)).map((name) =>
    readAt.bind(null, join(directory, name)),
  )
}

function readAt(path: string, position: number, length: number): Buffer {
  const file = openSync(path, 'r')
  try {
    const bytes = Buffer.allocUnsafe(length)
    return bytes.subarray(0, readSync(file, bytes, 0, length, position))
  } finally {
    closeSync(file)
  }
}

function findBatches(read: ReadSegment, { end }: LogRange): readonly number[] {
  const positions: number[] = []
  for (let position = 0; ;) {
    const bytes = read(position, BATCH_HEADER_BYTES)
    if (bytes.length < BATCH_HEADER_BYTES) return positions

    const { baseOffset, sizeBytes } = readBatchHeader(bytes, 0)
    if (baseOffset >= end || sizeBytes < BATCH_HEADER_BYTES) return positions
    positions.push(position)
    position += sizeBytes
  }
}

function readBatch(
  read: ReadSegment,
  position: number,
): { readonly header: BatchHeader; readonly records: readonly DecodedRecord[] } {
  const header = readBatchHeader(read(position, BATCH_HEADER_BYTES), 0)
  const bytes = read(position, Math.min(header.sizeBytes, MAX_BATCH_BYTES))
  if (bytes.length < header.sizeBytes || !isBatchCrcValid(bytes, 0)) {
    throw new Error(`the batch at offset ${header.baseOffset} is corrupt or too large`)
  }

  const decoder = new BatchDecoder(bytes, 0, header, MAX_BATCH_BYTES)
  const records: DecodedRecord[] = []
  while (decoder.hasNext) records.push(decoder.next())
  return { header, records }
}
