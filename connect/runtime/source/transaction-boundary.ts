import type { Clock } from '../../../src/ports/clock.ts'
import type { SourceRecord, TransactionContext } from '../../api/plugin-types.ts'
import { ConnectError } from '../../api/errors.ts'

/** The action to take on the open transaction. Null leaves it open. */
export type TransactionAction = 'commit' | 'abort' | null

/** Decides where an exactly-once source's transactions end (`transaction.boundary`). */
export interface TransactionBoundary {
  /** Called when the task starts or resumes. */
  enter(): void
  afterRecord(record: SourceRecord): TransactionAction
  afterBatch(): TransactionAction
  /** Called before a pause and on a clean shutdown. */
  atEnd(): TransactionAction
}

/** Commits after every batch. */
export const pollBoundary: TransactionBoundary = {
  enter: () => undefined,
  afterRecord: () => null,
  afterBatch: () => 'commit',
  atEnd: () => 'commit',
}

/** Commits after the first batch that ends once the interval has elapsed. */
export class IntervalBoundary implements TransactionBoundary {
  readonly #clock: Clock
  readonly #intervalMs: number
  #lastMs: number

  constructor(clock: Clock, intervalMs: number) {
    this.#clock = clock
    this.#intervalMs = intervalMs
    this.#lastMs = clock.monoMs()
  }

  enter(): void {
    this.#lastMs = this.#clock.monoMs()
  }

  afterRecord(): null {
    return null
  }

  afterBatch(): TransactionAction {
    const nowMs = this.#clock.monoMs()
    if (nowMs < this.#lastMs + this.#intervalMs) return null
    this.#lastMs = nowMs
    return 'commit'
  }

  atEnd(): TransactionAction {
    return 'commit'
  }
}

/** Commits or aborts when the task requests it (Java's WorkerTransactionContext). */
export class ConnectorBoundary implements TransactionBoundary, TransactionContext {
  readonly #commits = new Set<SourceRecord>()
  readonly #aborts = new Set<SourceRecord>()
  #commitsBatch = false
  #abortsBatch = false

  commit(record?: SourceRecord): void {
    if (record === undefined) this.#commitsBatch = true
    else this.#commits.add(record)
  }

  abort(record?: SourceRecord): void {
    if (record === undefined) this.#abortsBatch = true
    else this.#aborts.add(record)
  }

  enter(): void {
    // The task defines the boundaries, so there is no interval to restart.
  }

  afterRecord(record: SourceRecord): TransactionAction {
    if (this.#commits.size === 0 && this.#aborts.size === 0) return null
    return actionOf(this.#commits.delete(record), this.#aborts.delete(record), 'record')
  }

  afterBatch(): TransactionAction {
    const action = actionOf(this.#commitsBatch, this.#abortsBatch, 'batch')
    this.#commitsBatch = this.#abortsBatch = false
    return action
  }

  atEnd(): TransactionAction {
    return this.afterBatch()
  }
}

function actionOf(isCommitted: boolean, isAborted: boolean, scope: string): TransactionAction {
  if (isCommitted && isAborted) {
    throw new ConnectError(`Connector requested both commit and abort of same ${scope}`)
  }
  if (isAborted) return 'abort'
  return isCommitted ? 'commit' : null
}
