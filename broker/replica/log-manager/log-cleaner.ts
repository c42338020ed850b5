import type { Config } from '../../../src/base/config-def.ts'
import { CorruptionError, DiskError } from '../../../src/base/errors.ts'
import type { Clock, Timer } from '../../../src/ports/clock.ts'
import type { EventSink } from '../../../src/ports/events.ts'
import type { Store } from '../../../src/ports/store.ts'
import type { Cleanable } from '../../log/cleanable.ts'
import type { LogCompaction } from '../../log/log-compaction.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { Partition } from '../partition.ts'
import type { StepRunner } from '../step-runner.ts'
import { isStorageFailure, type StorageFailure } from '../storage-failure.ts'
import type { Checkpoints } from './checkpoints.ts'

export interface LogCleanerOptions {
  readonly config: Config
  readonly clock: Clock
  readonly store: Store
  readonly events: EventSink
  readonly checkpoints: Checkpoints
  readonly hosted: HostedPartitions
  readonly steps: StepRunner
  readonly onStorageFailure: (partition: Partition, error: StorageFailure) => void
}

/** The result of an on-demand compaction. */
export interface CompactionSummary {
  /** The number of logs that were compacted, fully or in part. */
  readonly partitions: number
  /** Size of the rewritten segments before compaction. */
  readonly bytesBefore: number
  readonly bytesAfter: number
}

interface CompactionRequest {
  readonly left: Partition[]
  summary: CompactionSummary
  readonly done: (summary: CompactionSummary) => void
}

interface Job {
  readonly partition: Partition
  readonly call: CompactionRequest | null
}

/**
 * Compacts the broker's logs, like Kafka's LogCleaner with one thread. It picks the log with the
 * highest dirty ratio and sleeps for log.cleaner.backoff.ms when none is due. A compaction runs in
 * small steps so that the broker keeps serving requests. The recovery point is checkpointed first,
 * so that recovery never mistakes compaction gaps for lost records.
 */
export class LogCleaner {
  readonly #options: LogCleanerOptions
  /** Corrupt logs, which are skipped until the broker restarts. */
  readonly #uncleanable = new Set<Partition>()
  readonly #requests: CompactionRequest[] = []
  #job: Job | null = null
  #timer: Timer | null = null
  #isClosed = false

  constructor(options: LogCleanerOptions) {
    this.#options = options
  }

  start(): void {
    if (this.#options.config.boolean('log.cleaner.enable')) this.#backOff()
  }

  /**
   * Rolls the active segments and compacts every compacted log, regardless of its dirty ratio.
   * Calls `done` once, possibly synchronously.
   */
  compactAll(done: (summary: CompactionSummary) => void): void {
    const { clock, hosted } = this.#options
    const left = hosted.values().filter((partition) => isCompacted(partition))
    for (const partition of left) {
      this.#guard(partition, () => partition.log.rollActive(clock.wallMs()))
    }
    this.#requests.push({ left, summary: { partitions: 0, bytesBefore: 0, bytesAfter: 0 }, done })
    if (this.#job === null) this.#next()
  }

  close(): void {
    this.#isClosed = true
    if (this.#timer !== null) this.#options.clock.cancel(this.#timer)
    for (const call of this.#requests.splice(0)) call.done(call.summary)
  }

  #backOff(): void {
    const { config } = this.#options
    if (this.#isClosed || !config.boolean('log.cleaner.enable')) return
    this.#after(config.long('log.cleaner.backoff.ms'), () => this.#next())
    // Only flushed segments are cleanable, so flush now for the next round.
    for (const { log } of this.#compacted()) {
      const activeBase = log.segmentBaseOffsets.at(-1) ?? 0
      if (log.recoveryPoint < activeBase && log.cleanedTo < activeBase && !log.hasFailed) {
        log.flush(() => undefined)
      }
    }
  }

  #after(delayMs: number, fn: () => void): void {
    const { clock, steps } = this.#options
    if (this.#timer !== null) clock.cancel(this.#timer)
    this.#timer = clock.after(delayMs, 'replica.log-cleaner', () => {
      this.#timer = null
      if (!this.#isClosed) steps.run(fn)
    })
  }

  #next(): void {
    if (this.#isClosed) return
    this.#job = this.#nextRequestedJob() ?? this.#filthiest()
    if (this.#job === null) this.#backOff()
    else this.#flush(this.#job)
  }

  #nextRequestedJob(): Job | null {
    for (;;) {
      const [call] = this.#requests
      if (call === undefined) return null
      for (;;) {
        const partition = call.left.shift()
        if (partition === undefined) break
        if (this.#isHosted(partition) && isCompacted(partition)) return { partition, call }
      }
      this.#requests.shift()
      call.done(call.summary)
    }
  }

  /** The log with the highest dirty ratio among those that are dirty enough or overdue. */
  #filthiest(): Job | null {
    const nowMs = this.#options.clock.wallMs()
    let best: Partition | null = null
    let bestRatio = -1
    for (const partition of this.#compacted()) {
      const { log } = partition
      const { cleanableBytes, ratio, isOverdue } = log.compactor.cleanable(nowMs)
      const isDue = isOverdue || ratio > log.config.minCleanableDirtyRatio
      if (cleanableBytes === 0 || !isDue || ratio <= bestRatio) continue
      best = partition
      bestRatio = ratio
    }
    return best === null ? null : { partition: best, call: null }
  }

  #compacted(): readonly Partition[] {
    const { hosted } = this.#options
    return hosted
      .values()
      .filter((partition) => isCompacted(partition) && !this.#uncleanable.has(partition))
  }

  #flush(job: Job): void {
    const { log } = job.partition
    if (log.recoveryPoint >= (log.segmentBaseOffsets.at(-1) ?? 0)) return this.#prepare(job)
    log.flush(() => this.#options.steps.run(() => this.#prepare(job)))
  }

  #prepare(job: Job): void {
    if (!this.#canContinue(job)) return
    const { checkpoints, store, clock } = this.#options
    const { log } = job.partition
    const range = log.compactor.cleanable(clock.wallMs())
    if (range.cleanableBytes === 0) return this.#next()
    log.compactor.prepare(range)
    checkpoints.writeRecoveryPoint(job.partition)
    store.sync((error) => {
      this.#options.steps.run(() => {
        if (!this.#canContinue(job)) return
        // A truncation during the sync invalidates the checkpointed range.
        const isTruncated = log.compactedTo < range.firstUncleanableOffset
        if (error !== null || isTruncated) this.#afterFailure()
        else this.#begin(job, range)
      })
    })
  }

  #begin(job: Job, range: Cleanable): void {
    const { clock, config } = this.#options
    const { log } = job.partition
    const nowMs = clock.wallMs()
    const share = config.double('log.cleaner.io.buffer.load.factor')
    const compaction = log.compactor.start(range, {
      nowMs,
      mapBytes: config.long('log.cleaner.dedupe.buffer.size') * share,
      stepBytes: Math.max(1, config.int('log.cleaner.io.buffer.size')),
    })
    this.#run(job, compaction)
  }

  #run(job: Job, compaction: LogCompaction): void {
    if (!this.#canContinue(job)) return
    const readBefore = compaction.bytesRead
    const go = (): void => this.#run(job, compaction)
    const isRun = this.#guard(job.partition, () => {
      compaction.step(() => this.#options.steps.run(go))
    })
    if (!isRun) return this.#afterFailure()
    if (compaction.state === 'ready') {
      const perSecond = this.#options.config.double('log.cleaner.io.max.bytes.per.second')
      this.#after(((compaction.bytesRead - readBefore) * 1000) / perSecond, go)
    } else if (compaction.state !== 'waiting') this.#end(job, compaction)
  }

  #end(job: Job, compaction: LogCompaction): void {
    const { partition, call } = job
    const { checkpoints, store, hosted } = this.#options
    if (compaction.state === 'done') {
      partition.log.compactor.complete(compaction)
      checkpoints.writeRecoveryPoint(partition)
      store.sync(() => undefined)
      this.#guard(partition, () => hosted.writeCleanerOffsets(partition))
      const { bytesBefore, bytesAfter } = compaction.sizes
      if (call !== null) {
        call.summary = {
          partitions: call.summary.partitions + 1,
          bytesBefore: call.summary.bytesBefore + bytesBefore,
          bytesAfter: call.summary.bytesAfter + bytesAfter,
        }
      }
    }
    this.#next()
  }

  /** Abandons the job and returns false if its partition was removed or its log failed. */
  #canContinue(job: Job): boolean {
    if (this.#isClosed || this.#job !== job) return false
    if (this.#isHosted(job.partition) && !job.partition.log.hasFailed) return true
    this.#afterFailure()
    return false
  }

  /** Continues asynchronously, because the same failure may occur again. */
  #afterFailure(): void {
    this.#job = null
    if (this.#requests.length > 0) this.#after(0, () => this.#next())
    else this.#backOff()
  }

  #isHosted(partition: Partition): boolean {
    return this.#options.hosted.values().includes(partition)
  }

  /** Returns whether `fn` succeeded. Corruption affects one log, a disk error its directory. */
  #guard(partition: Partition, fn: () => void): boolean {
    try {
      fn()
      return true
    } catch (error) {
      if (!isStorageFailure(error)) throw error
      if (error instanceof CorruptionError) this.#markUncleanable(partition, error)
      else if (error instanceof DiskError) this.#options.onStorageFailure(partition, error)
      return false
    }
  }

  #markUncleanable(partition: Partition, error: CorruptionError): void {
    this.#uncleanable.add(partition)
    const { topic, partition: index } = partition
    this.#options.events.emit('log.uncleanable', {
      topic,
      partition: index,
      problem: error.message,
    })
  }
}

function isCompacted({ log }: Partition): boolean {
  return log.config.cleanupPolicy.includes('compact')
}
