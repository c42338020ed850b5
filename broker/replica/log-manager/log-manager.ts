import { DiskError } from '../../../src/base/errors.ts'
import type { Offset } from '../../../src/base/ids.ts'
import { HostedPartitions } from '../hosted-partitions.ts'
import type { Partition, PartitionContext } from '../partition.ts'
import type { PeriodicTask } from '../periodic-tasks.ts'
import { isStorageFailure, storageFailureOf } from '../storage-failure.ts'
import { Checkpoints } from './checkpoints.ts'
import { LogCleaner } from './log-cleaner.ts'
import { LogMoves, type LogMovesOptions } from './log-moves.ts'
import { LogRemovals } from './log-removals.ts'

export interface LogManagerOptions extends Omit<
  LogMovesOptions,
  'checkpoints' | 'hosted' | 'removals'
> {
  readonly context: PartitionContext
}

/** Owns the broker's logs and their checkpoints, retention, flushing, compaction and moves. */
export class LogManager {
  readonly removals: LogRemovals
  readonly hosted: HostedPartitions
  readonly cleaner: LogCleaner
  readonly moves: LogMoves
  readonly #options: LogManagerOptions
  readonly #checkpoints: Checkpoints
  readonly #lastFlushes = new WeakMap<Partition, { recoveryPoint: Offset; atMs: number }>()
  #isStopped = false

  constructor(options: LogManagerOptions) {
    const { random, steps } = options
    const checkpoints = new Checkpoints(options.store)
    const removals = new LogRemovals({ ...options, random: random.fork('log-removals') })
    const hosted = new HostedPartitions({
      ...options,
      removals,
      checkpoints,
      onStorageFailure: options.onDirectoryFailure,
      futuresIn: (directory) => this.moves.futuresIn(directory).length,
    })
    this.#options = options
    this.#checkpoints = checkpoints
    this.removals = removals
    this.hosted = hosted
    this.cleaner = new LogCleaner({ ...options, checkpoints, hosted })
    this.moves = new LogMoves({
      ...options,
      random: random.fork('log-moves'),
      removals,
      checkpoints,
      hosted,
    })
    steps.onChangeImmediately((key) => this.moves.onChanged(key))
  }

  periodicTasks(): readonly PeriodicTask[] {
    const { config, clock, store } = this.#options
    return [
      {
        everyMs: config.long('replica.high.watermark.checkpoint.interval.ms'),
        tag: 'replica.checkpoint',
        run: () => {
          if (this.#checkpoints.write(this.hosted.values())) store.sync(() => {})
          this.#syncLogStartFiles(() => {})
        },
      },
      {
        everyMs: config.long('log.retention.check.interval.ms'),
        tag: 'replica.retention',
        run: () => void this.deleteOldSegments(),
      },
      {
        everyMs: config.int('producer.id.expiration.check.interval.ms'),
        tag: 'replica.producer-expiry',
        run: () => {
          for (const { log } of this.hosted.values()) log.expireProducers(clock.wallMs())
        },
      },
      {
        everyMs: config.long('log.flush.scheduler.interval.ms'),
        tag: 'replica.flush',
        run: () => {
          const nowMs = clock.monoMs()
          for (const partition of this.hosted.values()) this.#flushIfDue(partition, nowMs)
        },
      },
    ]
  }

  /** Applies retention to every log and returns the number of deleted segments. */
  deleteOldSegments(): number {
    const nowMs = this.#options.clock.wallMs()
    let count = 0
    for (const partition of this.hosted.values()) {
      const failure = storageFailureOf(() => {
        const { log, discardedBefore } = partition
        // Roll first, because the active segment is never deleted for being below the log start.
        if (discardedBefore > 0 && log.logStartOffset === log.logEndOffset) log.rollActive(nowMs)
        count += log.deleteOldSegments(nowMs)
      })
      if (failure !== null) this.#options.onStorageFailure(partition, failure)
    }
    return count
  }

  /** Makes the recovery point of a truncated log durable. */
  syncRecoveryPoint(partition: Partition, done: (isDurable: boolean) => void): void {
    const { store, steps } = this.#options
    if (!this.#checkpoints.writeRecoveryPoint(partition)) return done(true)
    store.sync((error) => steps.run(() => done(error === null)))
  }

  /** Makes the log start offsets durable, first in the store and then in Kafka's files. */
  syncLogStartOffsets(done: (error: Error | null) => void): void {
    const { store, steps } = this.#options
    const finish = (error: Error | null): void => steps.run(() => done(error))
    this.#checkpoints.write(this.hosted.values())
    store.sync((error) => (error === null ? this.#syncLogStartFiles(finish) : finish(error)))
  }

  checkpoint(): void {
    this.#checkpoints.write(this.hosted.values())
    this.#writeLogStartFiles()
    for (const { log } of this.hosted.values()) log.checkpoint()
  }

  stopBackgroundWork(): void {
    this.#isStopped = true
    this.cleaner.close()
    this.moves.close()
    this.removals.close()
  }

  /** Flushes, checkpoints and closes the logs. `done` receives the first disk or store error. */
  close(done: (error: Error | null) => void): void {
    const partitions = this.hosted.values()
    const unflushed = partitions.filter(({ log }) => !log.isDurable)
    let remaining = unflushed.length
    let firstError: Error | null = null
    const attempt = (action: () => void): void => {
      const failure = storageFailureOf(action)
      firstError ??= failure
    }
    const finish = (): void => {
      this.#checkpoints.write(partitions)
      attempt(() => this.#writeLogStartFiles())
      for (const { log } of partitions) attempt(() => log.close())
      this.#options.store.sync((error) => done(firstError ?? error))
    }
    if (remaining === 0) return finish()
    for (const { log, key } of unflushed) {
      log.flush((code) => {
        if (code !== null)
          firstError ??= new DiskError(code, `the log of ${key} could not be flushed`)
        remaining -= 1
        if (remaining === 0) finish()
      })
    }
  }

  /** Enforces flush.ms. A change of the recovery point counts as a flush. */
  #flushIfDue(partition: Partition, nowMs: number): void {
    const { log } = partition
    const { recoveryPoint } = log
    let last = this.#lastFlushes.get(partition)
    if (last?.recoveryPoint !== recoveryPoint) {
      last = { recoveryPoint, atMs: nowMs }
      this.#lastFlushes.set(partition, last)
    }
    const isDue = nowMs - last.atMs >= log.config.flushMs && recoveryPoint < log.logEndOffset
    if (!isDue || log.hasFailed) return
    last.atMs = nowMs
    log.flush(() => undefined)
  }

  #writeLogStartFiles(): void {
    for (const directory of this.#options.directories.online) {
      directory.logStarts.write(this.hosted.in(directory))
    }
  }

  #syncLogStartFiles(done: (error: Error | null) => void): void {
    if (this.#isStopped) return done(null)
    let firstError: Error | null = null
    let waiting = 1
    const end = (error: Error | null): void => {
      firstError ??= error
      waiting -= 1
      if (waiting === 0) done(firstError)
    }
    for (const directory of this.#options.directories.online) {
      try {
        const { logStarts } = directory
        if (!logStarts.write(this.hosted.in(directory))) continue
        waiting += 1
        logStarts.sync((code) => {
          end(
            code === null
              ? null
              : new DiskError(code, 'the log start offset checkpoint could not be synced'),
          )
        })
      } catch (error) {
        if (!isStorageFailure(error)) throw error
        firstError ??= error
      }
    }
    end(null)
  }
}
