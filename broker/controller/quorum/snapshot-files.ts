import { assert } from '../../../src/base/assert.ts'
import {
  CorruptionError,
  DiskError,
  WireError,
  type DiskErrorCode,
} from '../../../src/base/errors.ts'
import type { LeaderEpoch, Offset, TimestampMs } from '../../../src/base/ids.ts'
import type { Disk } from '../../../src/ports/disk.ts'
import { checkSnapshot, lastContainedTimestampOf } from '../../metadata/snapshot-batches.ts'

/** A snapshot covers the records below `endOffset`. `epoch` is the epoch of the last one. */
export interface SnapshotId {
  readonly endOffset: Offset
  readonly epoch: LeaderEpoch
}

type Done = (error: DiskError | null) => void

const NAME = /^(\d{20})-(\d{10})\.checkpoint$/
const PARTIAL_SUFFIX = '.part'
/** Enough for the first batch: the header and the voters of the largest quorum. */
const HEADER_BYTES = 64 * 1024

/**
 * The snapshot files, stored next to the log segments under Kafka's names (KIP-630). A file gets
 * its final name only when it is complete and durable. The checkpoint at offset 0 is excluded,
 * because it holds only what the directory was formatted with.
 */
export class SnapshotFiles {
  readonly #disk: Disk
  readonly #directory: string
  #ids: readonly SnapshotId[]

  constructor(disk: Disk, directory: string) {
    this.#disk = disk
    this.#directory = directory
    const names = disk.list(directory)
    for (const name of names) if (name.endsWith(PARTIAL_SUFFIX)) disk.remove(`${directory}/${name}`)
    this.#ids = names.flatMap((name) => {
      const [, endOffset, epoch] = NAME.exec(name) ?? []
      const id = { endOffset: Number(endOffset), epoch: Number(epoch) }
      return id.endOffset > 0 ? [id] : []
    })
  }

  /** Sorted by end offset. */
  get ids(): readonly SnapshotId[] {
    return this.#ids
  }

  get latest(): SnapshotId | null {
    return this.#ids.at(-1) ?? null
  }

  endingAt(offset: Offset): SnapshotId | null {
    return this.#ids.findLast(({ endOffset }) => endOffset === offset) ?? null
  }

  has({ endOffset, epoch }: SnapshotId): boolean {
    return this.#ids.some((id) => id.endOffset === endOffset && id.epoch === epoch)
  }

  get sizeBytes(): number {
    return this.#ids.reduce((sum, id) => sum + this.size(id), 0)
  }

  /** The timestamp of the last record covered. Throws `DiskError` and `WireError`. */
  lastTimestampMs(id: SnapshotId): TimestampMs {
    return lastContainedTimestampOf(this.head(id))
  }

  /** The first bytes, which contain the header and the voters. Throws `DiskError`. */
  head(id: SnapshotId): Buffer {
    return this.read(id, 0, HEADER_BYTES)
  }

  size(id: SnapshotId): number {
    return this.#withFile(id, (file) => file.size())
  }

  /** Throws `DiskError`. */
  read(id: SnapshotId, position = 0, maxBytes = Infinity): Buffer {
    return this.#withFile(id, (file) =>
      file.read(position, Math.min(maxBytes, file.size() - position)),
    )
  }

  /** Reads and validates an entire snapshot. Throws `CorruptionError` and `DiskError`. */
  readChecked(id: SnapshotId): Buffer {
    const bytes = this.read(id)
    try {
      checkSnapshot(bytes)
    } catch (error) {
      if (!(error instanceof WireError)) throw error
      throw new CorruptionError(`Snapshot ${this.#pathOf(id)} is corrupt: ${error.message}`)
    }
    return bytes
  }

  /** Creates the temporary file for a new snapshot. Throws `DiskError`. */
  create(id: SnapshotId): SnapshotWriter {
    const path = `${this.#pathOf(id)}${PARTIAL_SUFFIX}`
    this.#disk.remove(path)
    return new SnapshotWriter(this.#disk, path, (done) => this.#keep(id, path, done))
  }

  /** Deletes the snapshots older than `first`. Throws `DiskError`. */
  removeBefore(first: SnapshotId): void {
    const isKept = (id: SnapshotId): boolean => byAge(id, first) >= 0
    const removed = this.#ids.filter((id) => !isKept(id))
    this.#ids = this.#ids.filter(isKept)
    for (const id of removed) this.#disk.remove(this.#pathOf(id))
  }

  #keep(id: SnapshotId, from: string, done: Done): void {
    this.#disk.rename(from, this.#pathOf(id))
    this.#disk.syncDirectory(this.#directory, (code) => {
      if (code === null && !this.has(id)) {
        this.#ids = [...this.#ids, id].sort(byAge)
      }
      done(errorOf(code))
    })
  }

  #withFile<T>(id: SnapshotId, use: (file: ReturnType<Disk['open']>) => T): T {
    assert(this.has(id), `There is no snapshot at offset ${id.endOffset}`)
    const file = this.#disk.open(this.#pathOf(id))
    try {
      return use(file)
    } finally {
      file.close()
    }
  }

  #pathOf(id: SnapshotId): string {
    return `${this.#directory}/${snapshotFileName(id)}`
  }
}

/** Two snapshots share an end offset only if the quorum has lost committed records. */
function byAge(a: SnapshotId, b: SnapshotId): number {
  return a.endOffset - b.endOffset || a.epoch - b.epoch
}

export function snapshotFileName({ endOffset, epoch }: SnapshotId): string {
  return `${String(endOffset).padStart(20, '0')}-${String(epoch).padStart(10, '0')}.checkpoint`
}

/** A snapshot that is being written or fetched. */
export class SnapshotWriter {
  readonly #disk: Disk
  readonly #path: string
  readonly #file: ReturnType<Disk['open']>
  readonly #promote: (done: Done) => void

  constructor(disk: Disk, path: string, promote: (done: Done) => void) {
    this.#disk = disk
    this.#path = path
    this.#file = disk.open(path)
    this.#promote = promote
  }

  get size(): number {
    return this.#file.size()
  }

  append(chunks: readonly Uint8Array[]): void {
    this.#file.append(chunks)
  }

  /** Syncs the file and renames it to its final name. `done` is called asynchronously. */
  finish(done: Done): void {
    this.#file.fsync((code) => {
      this.#file.close()
      if (code !== null) {
        done(errorOf(code))
        return
      }
      try {
        this.#promote(done)
      } catch (error) {
        if (!(error instanceof DiskError)) throw error
        done(error)
      }
    })
  }

  abandon(): void {
    this.#file.close()
    this.#disk.remove(this.#path)
  }
}

function errorOf(code: DiskErrorCode | null): DiskError | null {
  return code === null ? null : new DiskError(code, 'Failed to write a metadata snapshot')
}
