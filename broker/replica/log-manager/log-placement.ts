import { CorruptionError } from '../../../src/base/errors.ts'
import type { BrokerId } from '../../../src/base/ids.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { ZERO_UUID, type Uuid } from '../../../src/base/uuid.ts'
import type { Disk } from '../../../src/ports/disk.ts'
import { parseSegmentFileName } from '../../log/log-file-names.ts'
import { readPartitionMetadata } from '../../log/partition-metadata.ts'
import { assignedDirectory, isReservedDirectory } from '../../metadata/directory-id.ts'
import type { PartitionState } from '../../metadata/image.ts'
import type { Checkpoints } from './checkpoints.ts'
import type { LogDirectories, LogDirectory } from './log-directories.ts'
import { isDeletedFolder, keyOfFuture } from './log-folders.ts'

export interface LogPlacementOptions {
  readonly brokerId: BrokerId
  readonly directories: LogDirectories
  readonly checkpoints: Checkpoints
  readonly countIn: (directory: LogDirectory) => number
}

export interface LogLocation {
  readonly directory: LogDirectory
  /** The log already exists in the directory. */
  readonly exists: boolean
}

/** Bounds the preferences kept for partitions that may never be assigned. */
const MAX_PREFERRED = 10_000

/** Finds the log directory of an existing log, or chooses one for a new log. */
export class LogPlacement {
  readonly #options: LogPlacementOptions
  /** Directories requested by AlterReplicaLogDirs before the replica was assigned (KIP-113). */
  readonly #preferred = new Map<string, LogDirectory>()

  constructor(options: LogPlacementOptions) {
    this.#options = options
  }

  prefer(key: string, directory: LogDirectory): void {
    const [oldest] = this.#preferred.keys()
    if (this.#preferred.size >= MAX_PREFERRED && oldest !== undefined) {
      this.#preferred.delete(oldest)
    }
    this.#preferred.set(key, directory)
  }

  /**
   * Returns null if the log is, or may be, in an offline directory. `mayBeHere` is false for a
   * newly assigned replica, which has no log yet. Throws `CorruptionError` if two directories hold
   * the log and neither is the assigned one. Call `setStrayAside` first.
   */
  placeOf(state: PartitionState, mayBeHere: boolean): LogLocation | null {
    const { directories, brokerId } = this.#options
    const key = topicPartitionKey(state.topic, state.partition)
    const assigned = assignedDirectory(state, brokerId)
    const moved = this.#movedTo(key, state.topicId)
    if (moved !== undefined) return moved === null ? null : { directory: moved, exists: true }
    const found = directories.online.filter(({ disk }) => disk.exists(key))
    if (found.length > 0) return this.#amongFound(key, found, assigned)
    const isUnknown = isReservedDirectory(assigned)
    const isElsewhere = !isUnknown && directories.byId(assigned) === null
    if (directories.hasOffline && (isElsewhere || (mayBeHere && isUnknown))) return null
    const adopted = mayBeHere ? this.#adopt(key, state.topicId) : null
    if (adopted !== null) return { directory: adopted, exists: true }
    const directory =
      this.#usable(this.#preferred.get(key)) ?? directories.byId(assigned) ?? this.#emptiest()
    this.#preferred.delete(key)
    return { directory, exists: false }
  }

  /**
   * Renames a log to `-stray` and drops its checkpoints if it belongs to an older topic of the same
   * name. The same applies to a log that lost its topic ID in a power loss: the ID is synced first,
   * so nothing in that log was synced. Throws `StorageFailure`.
   */
  setStrayAside({ disk }: LogDirectory, key: string, topicId: Uuid): void {
    const { checkpoints, directories } = this.#options
    if (!disk.exists(key)) return
    const found = readPartitionMetadata(disk, key)
    if (found === topicId || (found === null && !this.#isUnsyncedLog(disk, key))) return
    const target = `${key}.${found ?? ZERO_UUID}-stray`
    disk.remove(target)
    disk.rename(key, target)
    const isGone = directories.online.every((each) => !each.disk.exists(key))
    if (isGone) checkpoints.forget(key)
  }

  /**
   * The destination of a recorded move, after finishing an interrupted swap. Returns null if the
   * destination is offline, and undefined if the log never moved or the destination is gone.
   */
  #movedTo(key: string, topicId: Uuid): LogDirectory | null | undefined {
    const { directories, checkpoints } = this.#options
    const moved = checkpoints.movedTo(key, topicId)
    if (moved === null) return undefined
    const directory = directories.byId(moved.directoryId)
    if (directory === null) return directories.hasOffline ? null : undefined
    const { disk } = directory
    if (!disk.exists(key)) {
      if (!disk.exists(moved.folder)) return undefined
      disk.rename(moved.folder, key)
    }
    // A directory that was offline, or lost a rename in a power loss, may hold a stale copy.
    for (const other of directories.online) if (other !== directory) other.disk.remove(key)
    return directory
  }

  /**
   * Recovers from a crash between the two renames of a swap, which leaves the old log marked for
   * deletion and the complete copy under its future name.
   */
  #adopt(key: string, topicId: Uuid): LogDirectory | null {
    const { directories } = this.#options
    if (directories.all.length === 1 || directories.hasOffline) return null
    const isAside = directories.online.some(({ disk }) =>
      disk.list('').some((name) => name.startsWith(`${key}.`) && isDeletedFolder(name)),
    )
    if (!isAside) return null
    for (const directory of directories.online) {
      const { disk } = directory
      for (const folder of disk.list('')) {
        if (keyOfFuture(folder) !== key || readPartitionMetadata(disk, folder) !== topicId) continue
        disk.rename(folder, key)
        return directory
      }
    }
    return null
  }

  /** A log outside its assigned directory is treated as stale while that directory is offline. */
  #amongFound(key: string, found: readonly LogDirectory[], assigned: Uuid): LogLocation | null {
    const { directories } = this.#options
    const right = found.find(({ id }) => id === assigned)
    if (right !== undefined) return { directory: right, exists: true }
    const [only, another] = found
    if (another !== undefined) {
      throw new CorruptionError(
        `Duplicate log directories for ${key} are found in both ${only?.path} and ${another.path}`,
      )
    }
    const isElsewhere = !isReservedDirectory(assigned) && directories.byId(assigned) === null
    if (only === undefined || (directories.hasOffline && isElsewhere)) return null
    return { directory: only, exists: true }
  }

  #usable(directory: LogDirectory | undefined): LogDirectory | null {
    return directory?.isOnline === true ? directory : null
  }

  /** Kafka's rule: the first directory with the fewest logs, avoiding cordoned ones. */
  #emptiest(): LogDirectory {
    const { directories, countIn } = this.#options
    const { online } = directories
    const open = online.filter(({ isCordoned }) => !isCordoned)
    const [first, ...others] = open.length > 0 ? open : online
    if (first === undefined) throw new CorruptionError('no log directory is online')
    let best = first
    for (const directory of others) if (countIn(directory) < countIn(best)) best = directory
    return best
  }

  #isUnsyncedLog(disk: Disk, key: string): boolean {
    if (this.#options.checkpoints.recoveryPoint(key) > 0) return false
    return disk.list(key).some((name) => parseSegmentFileName(name)?.kind === 'log')
  }
}
