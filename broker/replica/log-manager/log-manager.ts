import { DiskError } from '../../../src/base/errors.ts'
import type { Offset } from '../../../src/base/ids.ts'
import {
  LOG_COST_BYTES,
  SLICE_BYTES_CONFIG,
  type Sliced,
  type WorkBudget,
} from '../../log/work-budget.ts'
import { HostedPartitions } from '../hosted-partitions.ts'
import type { Partition, PartitionContext } from '../partition.ts'
import type { PeriodicTask } from '../periodic-tasks.ts'
import type { RequestSlicer } from '../request-slicer.ts'
import { isStorageFailure, storageFailureOf, type StorageFailure } from '../storage-failure.ts'
import { Checkpoints } from './checkpoints.ts'
import { removeKafkaCheckpoints } from './kafka-checkpoints.ts'
import { LogCleaner } from './log-cleaner.ts'
import { LogMoves, type LogMovesOptions } from './log-moves.ts'
import { LogRemovals } from './log-removals.ts'
import { LogWorkQueue } from './log-work-queue.ts'

const MAX_CONCURRENT_FLUSHES = 64
/** The cost of storing the offsets of one log. */
const CHECKPOINT_COST_BYTES = 8 * 1024

export interface LogManagerOptions extends Omit<
  LogMovesOptions,
  'checkpoints' | 'hosted' | 'removals'
> {
  readonly context: PartitionContext
  readonly slicer: RequestSlicer
}

/** Owns the broker's logs and their checkpoints, retention, flushing, compaction and moves. */
export class LogManager {
  readonly work: LogWorkQueue
  readonly removals: LogRemovals
  readonly hosted: HostedPartitions
  readonly cleaner: LogCleaner
  readonly moves: LogMoves
  readonly #options: LogManagerOptions
  readonly #checkpoints: Checkpoints
  readonly #lastFlushes = new WeakMap<Partition, { recoveryPoint: Offset; atMs: number }>()
  #isStopped = false

  constructor(options: LogManagerOptions) {
    const { config, clock, random, steps } = options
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
    const sliceBytes = config.int(SLICE_BYTES_CONFIG)
    this.work = new LogWorkQueue({ clock: clock.steady, steps, sliceBytes })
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
    this.#importKafkaCheckpoints()
  }

  periodicTasks(): readonly PeriodicTask[] {
    const { config, clock, slicer } = this.#options
    return [
      {
        everyMs: config.long('replica.high.watermark.checkpoint.interval.ms'),
        tag: 'replica.checkpoint',
        run: () => slicer.run((budget) => this.#writeCheckpoints(budget)),
      },
      {
        everyMs: config.long('log.retention.check.interval.ms'),
        firstMs: config.long('log.initial.task.delay.ms'),
        tag: 'replica.retention',
        run: () => slicer.run((budget) => this.deleteOldSegments(budget)),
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
  *deleteOldSegments(budget: WorkBudget): Sliced<number> {
    const nowMs = this.#options.clock.wallMs()
    let count = 0
    yield* this.#forEachLog(budget, (partition) => {
      const failure = storageFailureOf(() => {
        const { log, discardedBefore } = partition
        // Roll first, because the active segment is never deleted for being below the log start.
        if (discardedBefore > 0 && log.logStartOffset === log.logEndOffset) log.rollActive(nowMs)
        const deleted = log.deleteOldSegments(nowMs)
        budget.spend(deleted * LOG_COST_BYTES)
        count += deleted
      })
      if (failure !== null) this.#options.onStorageFailure(partition, failure)
    })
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

  /**
   * Finishes the queued deletions, then flushes, checkpoints and closes the logs. `done` receives
   * the first disk or store error. Unless all logs were loaded, Kafka's log start offset files stay
   * as they are, because they would lose the entries of the other logs.
   */
  close(isLoaded: boolean, done: (error: Error | null) => void): void {
    const { work } = this
    const partitions = this.hosted.values()
    let firstError: Error | null = null
    const attempt = (action: () => void): void => {
      const failure = storageFailureOf(action)
      firstError ??= failure
    }
    this.#flushAll(partitions, (flushError) => {
      firstError = flushError
      work.endTurn()
      for (const partition of partitions) {
        work.add(() => {
          // Closing a log with records creates its indexes and a producer snapshot.
          work.budget.spend((partition.log.sizeBytes > 0 ? 3 : 1) * LOG_COST_BYTES)
          this.#checkpoints.write([partition])
          attempt(() => partition.log.close())
        })
      }
      work.add(() => {
        if (isLoaded) attempt(() => this.#writeLogStartFiles())
        this.#options.store.sync((error) => done(firstError ?? error))
      })
      work.run()
    })
  }

  /** Apache Kafka may have truncated, compacted, moved or re-created any log that the store lists. */
  #importKafkaCheckpoints(): void {
    const { directories, store, steps, onDirectoryFailure } = this.#options
    const imported = directories.online.filter(({ kafkaLogs }) => kafkaLogs !== null)
    if (imported.length === 0) return

    // The entries of a log that Kafka deleted would apply to the next log of that name.
    for (const key of directories.hasOffline ? [] : this.#checkpoints.keys()) {
      if (!directories.online.some(({ disk }) => disk.exists(key))) this.#checkpoints.forget(key)
    }
    for (const { kafkaLogs } of imported) {
      for (const [key, offsets] of kafkaLogs ?? []) this.#checkpoints.replace(key, offsets)
    }

    store.sync((storeError) => {
      for (const directory of imported.filter(({ isOnline }) => isOnline)) {
        const fail = (error: StorageFailure): void =>
          steps.run(() => onDirectoryFailure(directory, error))
        if (storeError === null) removeKafkaCheckpoints(directory.disk, fail)
        else fail(new DiskError('EIO', `the store could not be synced: ${storeError.message}`))
      }
    })
  }

  /** Skips the partitions that are removed during a pause, and ends at a shutdown. */
  *#forEachLog(budget: WorkBudget, visit: (partition: Partition) => void): Sliced<void> {
    for (const partition of this.hosted.values()) {
      if (budget.isSpent) yield
      if (this.#isStopped) return
      if (this.hosted.get(partition.key) === partition) visit(partition)
    }
  }

  *#writeCheckpoints(budget: WorkBudget): Sliced<void> {
    let hasChanged = false
    yield* this.#forEachLog(budget, (partition) => {
      if (!this.#checkpoints.write([partition])) return
      hasChanged = true
      budget.spend(CHECKPOINT_COST_BYTES)
    })
    if (hasChanged) this.#options.store.sync(() => {})
    this.#syncLogStartFiles(() => {})
  }

  /** Flushes a limited number of logs at a time, because each flush opens further files. */
  #flushAll(partitions: readonly Partition[], done: (error: Error | null) => void): void {
    const unflushed = partitions.filter(({ log }) => !log.isDurable)
    let remaining = unflushed.length
    let firstError: Error | null = null
    const flush = ({ log, key }: Partition): void => {
      log.flush((code) => {
        if (code !== null)
          firstError ??= new DiskError(code, `the log of ${key} could not be flushed`)
        remaining -= 1
        const next = unflushed.pop()
        if (next !== undefined) flush(next)
        else if (remaining === 0) done(firstError)
      })
    }
    if (remaining === 0) done(null)
    else for (const partition of unflushed.splice(0, MAX_CONCURRENT_FLUSHES)) flush(partition)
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
