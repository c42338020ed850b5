// Reads records from a replica's files, which needs neither a leader nor a running broker.
import { closeSync, existsSync, openSync, readdirSync, readSync } from 'node:fs'
import { join } from 'node:path'
import type { Disk } from '../../src/ports/disk.ts'
import { peekFile } from '../../src/ports/peek-file.ts'
import {
  isIntact,
  readSegmentBackwards,
  recordsOf,
  type BatchRecord,
  type ReadSegment,
} from '../../platform/history/records/batches.ts'
import type { RecordRow } from '../model/records.ts'
import { segmentNames } from './segment-files.ts'
import type { TracedCluster } from './traced-cluster.ts'

const MAX_BATCH_BYTES = 64 * 1024 * 1024

export interface LogRecord extends BatchRecord, Pick<RecordRow, 'transaction'> {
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

/** Yields the newest record first. Throws if the log is missing or corrupt. */
export function* readBackwards(cluster: TracedCluster, range: LogRange): Generator<LogRecord> {
  const outcomes = new Map<number, Pick<LogRecord, 'transaction' | 'markerOffset'>>()

  for (const read of findSegments(cluster, range).toReversed()) {
    for (const batch of readSegmentBackwards(read, range.end, MAX_BATCH_BYTES)) {
      const { header } = batch
      if (!isIntact(batch)) {
        throw new Error(`the batch at offset ${header.baseOffset} is corrupt or too large`)
      }

      for (const decoded of [...recordsOf(batch, MAX_BATCH_BYTES)].reverse()) {
        const record = { ...decoded, leaderEpoch: header.partitionLeaderEpoch }
        if (record.offset < range.start) return

        if (header.isControl) {
          const transaction = record.marker === 'commit' ? 'committed' : 'aborted'
          outcomes.set(header.producerId, { transaction, markerOffset: record.offset })
        }

        if (header.isControl || !header.isTransactional) yield record
        else yield { ...record, transaction: 'open', ...outcomes.get(header.producerId) }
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
