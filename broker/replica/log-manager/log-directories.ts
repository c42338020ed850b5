import { present } from '../../../src/base/assert.ts'
import { messageOf } from '../../../src/base/errors.ts'
import type { Uuid } from '../../../src/base/uuid.ts'
import type { Disk, DiskSpace } from '../../../src/ports/disk.ts'
import type { EventSink } from '../../../src/ports/events.ts'
import { isStorageFailure } from '../storage-failure.ts'
import { readKafkaCheckpoints, type KafkaOffsets } from './kafka-checkpoints.ts'
import { CleanerCheckpoint, LogStartCheckpoint } from './offset-checkpoint.ts'

/** An entry of `log.dirs` as found at startup. */
export interface OpenedDirectory {
  readonly path: string
  /** Null if the directory was unreadable, in which case its ID is unknown. */
  readonly opened: {
    readonly id: Uuid
    readonly disk: Disk
    /** The previous shutdown was clean, so the logs need no recovery. */
    readonly isCleanStart: boolean
  } | null
}

interface DirectoryFiles {
  readonly disk: Disk
  readonly logStarts: LogStartCheckpoint
  readonly cleanerOffsets: CleanerCheckpoint
}

/** A log directory (KIP-112). After a failure it stays offline until the broker restarts. */
export class LogDirectory {
  readonly path: string
  /** Null if the directory was unreadable at startup. */
  readonly id: Uuid | null
  readonly isCleanStart: boolean
  /** The logs found at startup, if Apache Kafka was the last to use the directory. */
  readonly kafkaLogs: ReadonlyMap<string, KafkaOffsets> | null = null
  /** A cordoned directory is avoided for new replicas (cordoned.log.dirs, KIP-1066). */
  isCordoned = false
  #files: DirectoryFiles | null = null

  constructor({ path, opened }: OpenedDirectory, events: EventSink) {
    this.path = path
    this.id = opened?.id ?? null
    this.isCleanStart = opened?.isCleanStart ?? false
    if (opened === null) return
    const { disk } = opened
    this.kafkaLogs = readKafkaCheckpoints(disk, events)
    this.#files = {
      disk,
      logStarts: new LogStartCheckpoint(disk, events),
      cleanerOffsets: new CleanerCheckpoint(disk, events),
    }
  }

  get isOnline(): boolean {
    return this.#files !== null
  }

  /** This getter and the two checkpoint getters throw if the directory is offline. */
  get disk(): Disk {
    return this.#present().disk
  }

  get logStarts(): LogStartCheckpoint {
    return this.#present().logStarts
  }

  get cleanerOffsets(): CleanerCheckpoint {
    return this.#present().cleanerOffsets
  }

  /** Null if the directory is offline or its capacity is unknown. */
  get space(): DiskSpace | null {
    return this.#files?.disk.space() ?? null
  }

  goOffline(): void {
    this.#files = null
  }

  #present(): DirectoryFiles {
    return present(this.#files, `the log directory ${this.path}, which is offline,`)
  }
}

/** The log directories of one broker, in the order of `log.dirs`. */
export class LogDirectories {
  readonly all: readonly LogDirectory[]

  /** Throws the first storage failure if no directory is usable. */
  constructor(opened: readonly OpenedDirectory[], events: EventSink) {
    const failures: unknown[] = []
    this.all = opened.map((each) => {
      try {
        return new LogDirectory(each, events)
      } catch (error) {
        if (!isStorageFailure(error)) throw error
        failures.push(error)
        events.emit('log-directory.offline', { path: each.path, error: messageOf(error) })
        return new LogDirectory({ path: each.path, opened: null }, events)
      }
    })
    if (failures.length > 0 && this.online.length === 0) throw failures[0]
  }

  get online(): readonly LogDirectory[] {
    return this.all.filter(({ isOnline }) => isOnline)
  }

  get hasOffline(): boolean {
    return this.all.some(({ isOnline }) => !isOnline)
  }

  /** Cordons exactly the listed directories (`*` for all). Returns whether anything changed. */
  cordon(paths: readonly string[]): boolean {
    let isChanged = false
    for (const directory of this.all) {
      const isCordoned = paths.includes('*') || paths.includes(directory.path)
      if (isCordoned !== directory.isCordoned) isChanged = true
      directory.isCordoned = isCordoned
    }
    return isChanged
  }

  byPath(path: string): LogDirectory | null {
    return this.all.find((each) => each.path === path) ?? null
  }

  /** Searches online directories only. */
  byId(id: Uuid): LogDirectory | null {
    return this.online.find((each) => each.id === id) ?? null
  }
}
