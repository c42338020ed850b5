import { messageOf } from '../../../src/base/errors.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import { sourceKey, type SourceOffset } from '../../store/offset-records.ts'
import type { SourceTaskMetrics } from '../metrics/task-metrics.ts'
import type { OffsetStore } from '../../store/offset-store.ts'
import type { SubmittedOffsets } from '../source/submitted-offsets.ts'
import { settlesWithin } from '../waiting.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'

export interface OffsetCommitterOptions {
  readonly clock: Clock
  readonly log: WorkerLogger
  readonly store: OffsetStore
  readonly submitted: SubmittedOffsets
  readonly timeoutMs: number
  readonly metrics: SourceTaskMetrics
  readonly afterCommit: () => void | Promise<void> | undefined
}

/** Commits a source task's offsets serially. Offsets from a failed commit go into the next one. */
export class OffsetCommitter {
  readonly #options: OffsetCommitterOptions
  readonly #unflushed = new Map<string, SourceOffset>()
  #last: Promise<void> = Promise.resolve()

  constructor(options: OffsetCommitterOptions) {
    this.#options = options
  }

  /** Logs failures and never rejects. */
  commit(): Promise<void> {
    this.#last = this.#last.then(() => this.#commit())
    return this.#last
  }

  async #commit(): Promise<void> {
    const { submitted, log, afterCommit } = this.#options
    for (const offset of submitted.takeCommittable()) {
      this.#unflushed.set(sourceKey(offset.connector, offset.partition), offset)
    }
    if (this.#unflushed.size > 0 && !(await this.#store())) return
    try {
      await afterCommit()
    } catch (error) {
      log.emit('warning', 'warn', `The task's commit() failed: ${messageOf(error)}`)
    }
  }

  async #store(): Promise<boolean> {
    const { clock, store, log, timeoutMs, metrics } = this.#options
    const sinceMs = clock.monoMs()
    const entries = [...this.#unflushed]
    let problem: string | null = null
    const written = store.write(entries.map(([, offset]) => offset)).catch((error: unknown) => {
      problem = messageOf(error)
    })
    if (!(await settlesWithin(clock, timeoutMs, written))) {
      problem = `timed out after offset.flush.timeout.ms=${timeoutMs}`
    }
    metrics.commit(problem === null, sinceMs)
    if (problem !== null) {
      log.emit(
        'warning',
        'error',
        `Failed to commit source offsets, retrying at the next commit: ${problem}`,
      )
      return false
    }
    for (const [key, offset] of entries) {
      if (this.#unflushed.get(key) === offset) this.#unflushed.delete(key)
    }
    return true
  }
}
