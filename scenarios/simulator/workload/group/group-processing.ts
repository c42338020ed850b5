import type { ReadRecord } from '../../history/operation.ts'
import { DEAD_LETTERS, isPoison } from '../../plan/poison.ts'
import type { GroupPlan } from '../../plan/workload-plan.ts'
import type { ClientLink } from '../client-link.ts'
import type { GatedBatch } from '../consumer/partition-fetcher.ts'
import { RecordingProducer } from '../producer/recording-producer.ts'
import type { IncarnationContext } from '../workload-actor.ts'

const RETRY_MS = 100

export interface GroupProcessingOptions {
  readonly plan: GroupPlan
  readonly context: IncarnationContext
  readonly link: ClientLink
  /** Commits the position after the batch, and calls `done` once the commit is acknowledged. */
  readonly commitFirst: (batch: GatedBatch, done: () => void) => void
}

/** Simulates the consuming application: early commits, processing time and poison records. */
export class GroupProcessing {
  readonly #options: GroupProcessingOptions
  readonly #deadLetters: RecordingProducer | null = null
  #deadLetterCount = 0

  constructor(options: GroupProcessingOptions) {
    this.#options = options
    const { plan, context, link } = options
    if (plan.poison !== 'dead-letter') return
    const { requestTimeoutMs } = link
    this.#deadLetters = new RecordingProducer(context, [DEAD_LETTERS], { requestTimeoutMs })
  }

  abandon(): void {
    this.#deadLetters?.abandon()
  }

  close(): void {
    this.#deadLetters?.close()
  }

  get isPlain(): boolean {
    const { commit, processMs = 0, poison } = this.#options.plan
    return commit === 'after-processing' && processMs === 0 && poison === undefined
  }

  take(batch: GatedBatch): void {
    const { plan, commitFirst } = this.#options
    if (plan.commit === 'before-processing') commitFirst(batch, () => this.#process(batch))
    else this.#process(batch)
  }

  #process(batch: GatedBatch): void {
    const { plan, link } = this.#options
    const { processMs = 0 } = plan
    if (processMs === 0) this.#finish(batch)
    else link.after(processMs, 'group.process', () => this.#finish(batch))
  }

  #finish(batch: GatedBatch): void {
    const { poison } = this.#options.plan
    const bad = poison === undefined ? [] : batch.records.filter(({ value }) => isPoison(value))
    // Models a consumer that retries a poison record forever, which stalls the partition.
    if (bad.length > 0 && poison === 'block') return
    if (poison === 'dead-letter') this.#deadLetter(batch, bad)
    else batch.proceed()
  }

  /** Dead-letters poison records before advancing, so they may be duplicated but are never lost. */
  #deadLetter(batch: GatedBatch, [record, ...others]: readonly ReadRecord[]): void {
    if (!batch.isCurrent()) return
    if (record === undefined || this.#deadLetters === null) return batch.proceed()
    const { link, context } = this.#options
    this.#deadLetterCount += 1
    const value = `${context.process}#${this.#deadLetterCount}#${record.value}`
    const target = { topic: DEAD_LETTERS, partition: 0 }
    this.#deadLetters.send(target, [{ value, key: record.key }], (result) => {
      if (!(result instanceof Error)) return this.#deadLetter(batch, others)
      link.after(RETRY_MS, 'group.dead-letter', () => this.#deadLetter(batch, [record, ...others]))
    })
  }
}
