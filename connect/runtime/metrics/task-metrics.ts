import type { Clock } from '../../../src/ports/clock.ts'
import type { RunState } from '../../common/run-state.ts'
import type { TaskId } from '../../common/task-id.ts'
import { metricsOf, type Metric } from '../../api/metric.ts'
import { SampledStat, type Sampling } from './sampled-stat.ts'

export interface TaskMetricsOptions {
  readonly id: TaskId
  readonly clock: Clock
  readonly sampling: Sampling
}

const ERROR_COUNTS = [
  'total-record-failures',
  'total-record-errors',
  'total-records-skipped',
  'total-retries',
  'total-errors-logged',
  'deadletterqueue-produce-requests',
  'deadletterqueue-produce-failures',
] as const

export type ErrorCount = (typeof ERROR_COUNTS)[number]

/** The state, batch, commit and error metrics that source and sink tasks share. */
export abstract class TaskMetrics {
  protected readonly clock: Clock
  protected readonly sampling: Sampling
  protected readonly tags: Metric['tags']
  readonly #commitMs: SampledStat
  readonly #commits: SampledStat
  readonly #batches: SampledStat
  readonly #errors = new Map<ErrorCount, number>()
  #lastErrorMs = 0
  #state: RunState = 'UNASSIGNED'
  #sinceMs: number
  readonly #spentMs = new Map<RunState, number>()

  constructor({ id, clock, sampling }: TaskMetricsOptions) {
    this.clock = clock
    this.sampling = sampling
    this.tags = { connector: id.connector, task: String(id.task) }
    this.#commitMs = this.stat()
    this.#commits = this.stat()
    this.#batches = this.stat()
    this.#sinceMs = clock.monoMs()
  }

  enter(state: RunState): void {
    const nowMs = this.clock.monoMs()
    this.#spentMs.set(this.#state, this.#spent(this.#state, nowMs))
    this.#state = state
    this.#sinceMs = nowMs
  }

  batch(records: number): void {
    this.#batches.record(records, this.clock.monoMs())
  }

  /** `sinceMs` is the monotonic time at which the commit started. */
  commit(isDone: boolean, sinceMs: number): void {
    const nowMs = this.clock.monoMs()
    this.#commits.record(isDone ? 1 : 0, nowMs)
    if (isDone) this.#commitMs.record(nowMs - sinceMs, nowMs)
  }

  count(name: ErrorCount): void {
    this.#errors.set(name, (this.#errors.get(name) ?? 0) + 1)
    if (name === 'total-record-errors') this.#lastErrorMs = this.clock.wallMs()
  }

  all(): readonly Metric[] {
    const nowMs = this.clock.monoMs()
    const successRatio = this.#commits.average(nowMs)
    const errors = ERROR_COUNTS.map((name) => [name, this.#errors.get(name) ?? 0] as const)
    return [
      ...metricsOf('connector-task-metrics', this.tags, {
        status: this.#state.toLowerCase(),
        'running-ratio': this.#ratio('RUNNING', nowMs),
        'pause-ratio': this.#ratio('PAUSED', nowMs),
        'offset-commit-max-time-ms': this.#commitMs.max(nowMs),
        'offset-commit-avg-time-ms': this.#commitMs.average(nowMs),
        'batch-size-max': this.#batches.max(nowMs),
        'batch-size-avg': this.#batches.average(nowMs),
        'offset-commit-failure-percentage': Number.isNaN(successRatio) ? 0 : 1 - successRatio,
        'offset-commit-success-percentage': Number.isNaN(successRatio) ? 0 : successRatio,
      }),
      ...this.own(nowMs),
      ...metricsOf('task-error-metrics', this.tags, {
        ...Object.fromEntries(errors),
        'last-error-timestamp': this.#lastErrorMs,
      }),
    ]
  }

  protected stat(): SampledStat {
    return new SampledStat(this.sampling)
  }

  protected abstract own(nowMs: number): readonly Metric[]

  #spent(state: RunState, nowMs: number): number {
    const before = this.#spentMs.get(state) ?? 0
    return state === this.#state ? before + nowMs - this.#sinceMs : before
  }

  #ratio(state: RunState, nowMs: number): number {
    const states = new Set([...this.#spentMs.keys(), this.#state])
    const allMs = [...states].reduce((all, each) => all + this.#spent(each, nowMs), 0)
    return allMs === 0 ? 0 : this.#spent(state, nowMs) / allMs
  }
}

export class SourceTaskMetrics extends TaskMetrics {
  readonly #polled = this.stat()
  readonly #pollMs = this.stat()
  readonly #written = this.stat()
  readonly #inFlight = this.stat()
  readonly #transactions = this.stat()
  #active = 0
  /** Added to `#written` in batches, because reading the clock for each record is expensive. */
  #justWritten = 0

  polled(records: number, sinceMs: number): void {
    const nowMs = this.clock.monoMs()
    this.#flushWritten(nowMs)
    this.#polled.record(records, nowMs)
    this.#pollMs.record(nowMs - sinceMs, nowMs)
    this.#active += records
    this.#inFlight.record(this.#active, nowMs)
    this.batch(records)
  }

  /** Counts a record that was acknowledged or dropped. */
  ended(isWritten: boolean): void {
    this.#active -= 1
    if (isWritten) this.#justWritten += 1
  }

  transaction(records: number): void {
    this.#transactions.record(records, this.clock.monoMs())
  }

  protected override own(nowMs: number): readonly Metric[] {
    this.#flushWritten(nowMs)
    return metricsOf('source-task-metrics', this.tags, {
      'source-record-poll-rate': this.#polled.perSecond(nowMs),
      'source-record-poll-total': this.#polled.total,
      'source-record-write-rate': this.#written.perSecond(nowMs),
      'source-record-write-total': this.#written.total,
      'poll-batch-max-time-ms': this.#pollMs.max(nowMs),
      'poll-batch-avg-time-ms': this.#pollMs.average(nowMs),
      'source-record-active-count': this.#active,
      'source-record-active-count-max': this.#inFlight.max(nowMs),
      'source-record-active-count-avg': this.#inFlight.average(nowMs),
      'transaction-size-max': this.#transactions.max(nowMs),
      'transaction-size-avg': this.#transactions.average(nowMs),
    })
  }

  #flushWritten(nowMs: number): void {
    if (this.#justWritten > 0) this.#written.record(this.#justWritten, nowMs)
    this.#justWritten = 0
  }
}

export class SinkTaskMetrics extends TaskMetrics {
  readonly #read = this.stat()
  readonly #sent = this.stat()
  readonly #putMs = this.stat()
  readonly #active = this.stat()
  readonly #committed = this.stat()
  readonly #skipped = this.stat()
  #partitions = 0
  #sequence = 0
  #uncommitted = 0

  /** `sent` is the number of records left after conversion and transformation. */
  consumed(read: number, sent: number): void {
    const nowMs = this.clock.monoMs()
    this.#read.record(read, nowMs)
    this.#sent.record(sent, nowMs)
    this.#uncommitted += read
    this.#active.record(this.#uncommitted, nowMs)
    this.batch(read)
  }

  put(sinceMs: number): void {
    const nowMs = this.clock.monoMs()
    this.#putMs.record(nowMs - sinceMs, nowMs)
  }

  assigned(partitions: number): void {
    this.#partitions = partitions
  }

  committing(sequence: number): void {
    this.#sequence = sequence
  }

  /** A late commit has timed out or been superseded, and counts as skipped. */
  committed(isLate: boolean): void {
    const nowMs = this.clock.monoMs()
    if (isLate) return this.#skipped.record(1, nowMs)
    this.#committed.record(1, nowMs)
    this.#uncommitted = 0
  }

  protected override own(nowMs: number): readonly Metric[] {
    return metricsOf('sink-task-metrics', this.tags, {
      'sink-record-read-rate': this.#read.perSecond(nowMs),
      'sink-record-read-total': this.#read.total,
      'sink-record-send-rate': this.#sent.perSecond(nowMs),
      'sink-record-send-total': this.#sent.total,
      'partition-count': this.#partitions,
      'offset-commit-seq-no': this.#sequence,
      'offset-commit-completion-rate': this.#committed.perSecond(nowMs),
      'offset-commit-completion-total': this.#committed.total,
      'offset-commit-skip-rate': this.#skipped.perSecond(nowMs),
      'offset-commit-skip-total': this.#skipped.total,
      'put-batch-max-time-ms': this.#putMs.max(nowMs),
      'put-batch-avg-time-ms': this.#putMs.average(nowMs),
      'sink-record-active-count': this.#uncommitted,
      'sink-record-active-count-max': this.#active.max(nowMs),
      'sink-record-active-count-avg': this.#active.average(nowMs),
    })
  }
}
