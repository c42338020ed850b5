import { catchDiskError, type DiskErrorCode } from '../../src/base/errors.ts'
import type { Offset } from '../../src/base/ids.ts'
import type { Disk } from '../../src/ports/disk.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { SegmentList } from './segment-list.ts'
import type { Segment } from './segment.ts'

export type FlushDone = (error: DiskErrorCode | null) => void

interface Flush {
  /** Offsets below this are durable if the flush succeeds. */
  upTo: Offset
  waiting: number
  error: DiskErrorCode | null
  readonly done: FlushDone
}

export interface LogFlusherOptions {
  readonly disk: Disk
  readonly directory: string
  readonly recoveryPoint: Offset
  /** All existing files are already synced. */
  readonly isClean: boolean
  readonly onFailure: (error: DiskErrorCode) => void
}

/**
 * Makes a log durable. The active segment's indexes are not synced, because recovery rebuilds them
 * anyway. A failed fsync is final: the dirty pages may be lost even if a retry succeeds, so the log
 * rejects appends until it is reopened.
 */
export class LogFlusher {
  readonly #options: LogFlusherOptions
  /** Oldest first. A flush skips files that an earlier one covers, so they complete in order. */
  #running: Flush[] = []
  #recoveryPoint: Offset
  #failure: DiskErrorCode | null = null
  #isDirectoryDirty: boolean
  /** Paths of small files that were replaced since the last flush. */
  readonly #replaced = new Set<string>()

  constructor(options: LogFlusherOptions) {
    this.#options = options
    this.#recoveryPoint = options.recoveryPoint
    this.#isDirectoryDirty = !options.isClean
  }

  isDurable({ all, active }: SegmentList, epochs: LeaderEpochs): boolean {
    return (
      !this.#isDirectoryDirty &&
      !epochs.isDirty &&
      this.#replaced.size === 0 &&
      this.#running.length === 0 &&
      this.#failure === null &&
      this.#recoveryPoint === active.endOffset &&
      all.every((segment) => !segment.isDirty)
    )
  }

  /** All offsets below this are synced. */
  get recoveryPoint(): Offset {
    return this.#recoveryPoint
  }

  /** The recovery point that the flushes in progress will reach. */
  get requestedTo(): Offset {
    return this.#running.at(-1)?.upTo ?? 0
  }

  /** The error that took the log offline, or null. */
  get failure(): DiskErrorCode | null {
    return this.#failure
  }

  /** Call after creating, replacing or removing files. */
  directoryChanged(): void {
    this.#isDirectoryDirty = true
  }

  /** The file will be synced before the recovery point advances. */
  fileReplaced(path: string): void {
    this.#replaced.add(path)
    this.#isDirectoryDirty = true
  }

  /** Takes the log offline until it is reopened. */
  fail(error: DiskErrorCode): void {
    if (this.#failure !== null) return
    this.#failure = error
    this.#options.onFailure(error)
  }

  /** A flush in progress does not cover records appended after a truncation to `end`. */
  truncated(end: Offset): void {
    this.#recoveryPoint = Math.min(this.#recoveryPoint, end)
    for (const flush of this.#running) flush.upTo = Math.min(flush.upTo, end)
  }

  /** Syncs everything written so far. Calls `done` once, asynchronously. */
  flush(segments: SegmentList, epochs: LeaderEpochs, done: FlushDone): void {
    const { active } = segments
    const flush: Flush = { upTo: active.endOffset, waiting: 1, error: this.#failure, done }
    this.#running.push(flush)
    for (const segment of segments.all) {
      // Always sync the active segment, which guarantees that `done` is called asynchronously.
      if (segment.isDirty || segment === active) this.#syncSegment(segment, active, flush)
    }
    if (epochs.isDirty) this.fileReplaced(epochs.path)
    epochs.isDirty = false
    for (const path of this.#replaced) {
      const error = catchDiskError(() => this.#syncFile(path, flush))
      flush.error ??= error
    }
    this.#replaced.clear()
    if (this.#isDirectoryDirty) {
      this.#isDirectoryDirty = false
      flush.waiting += 1
      this.#options.disk.syncDirectory(this.#options.directory, (error) => {
        this.#synced(flush, error)
      })
    }
    flush.waiting -= 1
  }

  #syncSegment(segment: Segment, active: Segment, flush: Flush): void {
    flush.waiting += segment.fsync(segment === active, (error) => {
      // A segment that was removed in the meantime needs no sync.
      this.#synced(flush, segment.isClosed ? null : error)
    })
  }

  #syncFile(path: string, flush: Flush): void {
    const file = this.#options.disk.open(path)
    flush.waiting += 1
    file.fsync((error) => {
      file.close()
      this.#synced(flush, error)
    })
  }

  #synced(flush: Flush, error: DiskErrorCode | null): void {
    flush.error ??= error
    flush.waiting -= 1
    while (this.#running[0]?.waiting === 0) {
      const ended = this.#running.shift()
      if (ended !== undefined) this.#end(ended)
    }
  }

  #end(flush: Flush): void {
    const error = this.#failure ?? flush.error
    if (error === null) this.#recoveryPoint = Math.max(this.#recoveryPoint, flush.upTo)
    else this.fail(error)
    flush.done(error)
  }
}
