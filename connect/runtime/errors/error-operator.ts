import { exponentialBackoffMs } from '../../../src/base/backoff.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { ConsumerRecord } from '../../../src/client/index.ts'
import type { Random } from '../../../src/ports/random.ts'
import { ConnectError, RetriableConnectError } from '../../api/errors.ts'
import type { ErrorReporter, RecordFailure } from './error-reporter.ts'
import type { TaskMetrics } from '../metrics/task-metrics.ts'
import { runStages, StageFailure, type ProcessingStage, type StageOutcome } from '../stages.ts'
import { sleep, unlessAborted, yieldTurn } from '../waiting.ts'
import type { ErrorSettings } from '../../config/connector-config.ts'

const FIRST_DELAY_MS = 300

export interface ErrorOperatorOptions {
  readonly settings: ErrorSettings
  readonly clock: Clock
  readonly random: Random
  readonly signal: AbortSignal
  readonly reporters: readonly ErrorReporter[]
  readonly metrics: TaskMetrics
}

export interface RecordDescriber<Work> {
  describe(work: Work): string
  raw(work: Work): ConsumerRecord | null
}

/**
 * Runs a record's stages under the `errors.*` settings (KIP-298; Java's
 * RetryWithToleranceOperator). It retries retriable failures, reports the error, and then skips the
 * record or fails the task.
 */
export class ErrorOperator {
  readonly #options: ErrorOperatorOptions
  readonly #pending = new Set<Promise<void>>()

  constructor(options: ErrorOperatorOptions) {
    this.#options = options
  }

  get toleratesAll(): boolean {
    return this.#options.settings.tolerance === 'all'
  }

  /**
   * Returns false if the record was filtered or skipped. Returns a promise only after a failure or
   * if a converter does. It rejects with `ConnectError` if the failure is not tolerated, and resolves
   * to null if the task stopped first, in which case the record's offset must not be committed.
   */
  run<Work>(
    stages: readonly ProcessingStage<Work>[],
    work: Work,
    describer: RecordDescriber<Work>,
  ): boolean | Promise<boolean | null> {
    const outcome = runStages(stages, work)
    return typeof outcome === 'boolean' ? outcome : this.#finish(outcome, work, describer)
  }

  /** Calls all reporters. Returns null if they all finished synchronously. */
  report(failure: RecordFailure): Promise<void> | null {
    const { reporters, metrics } = this.#options
    metrics.count('total-record-errors')
    const pending = reporters.flatMap((reporter) => reporter.report(failure) ?? [])
    if (pending.length === 0) return null
    return this.track(Promise.all(pending).then(() => undefined))
  }

  /** Makes `awaitReports` wait for a report. */
  track(reported: Promise<void>): Promise<void> {
    const end = (): void => void this.#pending.delete(reported)
    this.#pending.add(reported)
    reported.then(end, end)
    return reported
  }

  /** Resolves when no report is in flight. Offsets must not be committed before then. */
  async awaitReports(): Promise<void> {
    while (this.#pending.size > 0) await Promise.allSettled(this.#pending)
  }

  async #finish<Work>(
    pending: StageFailure | Promise<StageOutcome>,
    work: Work,
    describer: RecordDescriber<Work>,
  ): Promise<boolean | null> {
    const outcome = pending instanceof Promise ? await this.#await(pending) : pending
    return outcome instanceof StageFailure ? await this.#recover(outcome, work, describer) : outcome
  }

  async #await(pending: Promise<StageOutcome>): Promise<StageOutcome | null> {
    const { clock, signal } = this.#options
    const outcome = await unlessAborted(pending, signal)
    // Killing a worker fails its conversions. Its clock has stopped, so the task ends here.
    if (outcome instanceof StageFailure) await yieldTurn(clock)
    return outcome
  }

  async #recover<Work>(
    first: StageFailure,
    work: Work,
    describer: RecordDescriber<Work>,
  ): Promise<boolean | null> {
    const { settings, clock, metrics, signal } = this.#options
    let failure = first
    let attempt = 1
    let deadlineMs = clock.monoMs() + settings.retryTimeoutMs
    metrics.count('total-record-failures')
    while (await this.#waitsForRetry(failure.error, attempt, deadlineMs)) {
      if (signal.aborted) return null
      metrics.count('total-retries')
      const retried = failure.retry()
      const outcome = retried instanceof Promise ? await this.#await(retried) : retried
      if (!(outcome instanceof StageFailure)) return outcome
      metrics.count('total-record-failures')
      attempt += 1
      if (outcome.stage !== failure.stage) {
        attempt = 1
        deadlineMs = clock.monoMs() + settings.retryTimeoutMs
      }
      failure = outcome
    }
    const { stage, error } = failure
    const { name, className } = stage
    const raw = describer.raw(work)
    const describe = (): string => describer.describe(work)
    // A reporter logs its own failures.
    this.report({ stage: name, className, error, raw, describe })?.catch(() => undefined)
    if (this.toleratesAll) {
      metrics.count('total-records-skipped')
      return false
    }
    throw new ConnectError(
      `Tolerance exceeded in error handler: stage ${name} of class ${className}: ${error.message}`,
      { cause: error },
    )
  }

  /** Returns false if the error is not retriable or time has run out. */
  async #waitsForRetry(error: Error, attempt: number, deadlineMs: number): Promise<boolean> {
    const { clock, signal } = this.#options
    const leftMs = deadlineMs - clock.monoMs()
    if (!(error instanceof RetriableConnectError) || leftMs <= 0) return false
    await sleep(clock, Math.min(leftMs, this.#delayMs(attempt)), signal)
    return true
  }

  #delayMs(attempt: number): number {
    const { settings, random } = this.#options
    const delayMs = exponentialBackoffMs(attempt - 1, FIRST_DELAY_MS)
    if (delayMs <= settings.retryDelayMaxMs) return delayMs
    return settings.retryDelayMaxMs === 0 ? 0 : random.below(Math.ceil(settings.retryDelayMaxMs))
  }
}
