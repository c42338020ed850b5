import type { Config } from '../../../src/base/config-def.ts'
import type { Clock, Timer } from '../../../src/ports/clock.ts'
import type { Disk } from '../../../src/ports/disk.ts'
import type { Random } from '../../../src/ports/random.ts'
import { REMOVAL_COST_BYTES, SLICE_BYTES_CONFIG } from '../../log/work-budget.ts'
import type { StepRunner } from '../step-runner.ts'
import { storageFailureOf, type StorageFailure } from '../storage-failure.ts'
import { DeferredRemovalDisk } from './deferred-removal-disk.ts'
import type { LogDirectories, LogDirectory } from './log-directories.ts'
import { deletedFolder, isDeletedFolder } from './log-folders.ts'

export interface LogRemovalsOptions {
  readonly config: Config
  readonly clock: Clock
  readonly random: Random
  readonly directories: LogDirectories
  readonly steps: StepRunner
  readonly onDirectoryFailure: (directory: LogDirectory, error: StorageFailure) => void
}

interface Waiting {
  readonly dueMs: number
  readonly directory: LogDirectory
  readonly path: string
}

/**
 * Deletes logs and segment files as Kafka does: they are renamed immediately, which frees the name,
 * and removed after log.segment.delete.delay.ms. Leftovers are removed at the next startup.
 */
export class LogRemovals {
  readonly #options: LogRemovalsOptions
  /** Ordered by due time. A changed delay applies only to later entries. */
  readonly #waiting: Waiting[] = []
  #timer: Timer | null = null
  #isClosed = false

  constructor(options: LogRemovalsOptions) {
    this.#options = options
  }

  /** Renames a closed log for deletion and returns the new name. Throws `DiskError`. */
  setAside({ disk }: LogDirectory, key: string): string {
    const folder = deletedFolder(key, this.#options.random)
    disk.rename(key, folder)
    return folder
  }

  /** A disk that delays the removal of segment files by the topic's file.delete.delay.ms. */
  diskFor(directory: LogDirectory, delayMs: () => number): Disk {
    return new DeferredRemovalDisk(directory.disk, (path) =>
      this.removeLater(directory, path, delayMs()),
    )
  }

  removeLater(
    directory: LogDirectory,
    path: string,
    delayMs = this.#options.config.long('log.segment.delete.delay.ms'),
  ): void {
    const dueMs = this.#options.clock.monoMs() + delayMs
    const index = this.#waiting.findLastIndex((other) => other.dueMs <= dueMs) + 1
    this.#waiting.splice(index, 0, { dueMs, directory, path })
    if (index === 0) this.#disarm()
    this.#arm()
  }

  /**
   * Call after all logs are open. Nothing is removed while a directory is offline, because a log
   * that was replaced in a move may be the only readable copy.
   */
  removeLeftOvers(): void {
    const { directories, onDirectoryFailure } = this.#options
    if (directories.hasOffline) return
    for (const directory of directories.online) {
      const failure = storageFailureOf(() => {
        const folders = directory.disk.list('').filter(isDeletedFolder)
        for (const folder of folders) this.removeLater(directory, folder, 0)
      })
      if (failure !== null) onDirectoryFailure(directory, failure)
    }
    this.#removeSlice()
  }

  /** Removes everything that is waiting, without the delay. */
  removeAll(): void {
    this.#disarm()
    this.#options.steps.run(() => this.#removeDue(Infinity, Infinity))
    this.#arm()
  }

  close(): void {
    this.#isClosed = true
    this.#disarm()
  }

  #disarm(): void {
    if (this.#timer !== null) this.#options.clock.cancel(this.#timer)
    this.#timer = null
  }

  #arm(): void {
    const { clock } = this.#options
    const [next] = this.#waiting
    if (next === undefined || this.#timer !== null || this.#isClosed) return
    const delayMs = Math.max(0, next.dueMs - clock.monoMs())
    this.#timer = clock.after(delayMs, 'replica.log-removal', () => this.#removeSlice())
  }

  /** Removes as many due entries as fit into one slice. The others follow in later turns. */
  #removeSlice(): void {
    const { clock, config, steps } = this.#options
    const limit = Math.ceil(config.int(SLICE_BYTES_CONFIG) / REMOVAL_COST_BYTES)
    this.#disarm()
    steps.run(() => this.#removeDue(clock.monoMs(), limit))
    this.#arm()
  }

  #removeDue(nowMs: number, limit: number): void {
    const { onDirectoryFailure } = this.#options
    const first = this.#waiting.findIndex(({ dueMs }) => dueMs > nowMs)
    const due = this.#waiting.splice(0, Math.min(first === -1 ? Infinity : first, limit))
    for (const { directory, path } of due) {
      if (!directory.isOnline) continue
      const failure = storageFailureOf(() => directory.disk.remove(path))
      if (failure !== null) onDirectoryFailure(directory, failure)
    }
  }
}
