import type { ReadRecord } from '../../history/operation.ts'
import { DEAD_LETTERS, isPoison } from '../../plan/poison.ts'
import type { GroupPlan } from '../../plan/workload-plan.ts'
import type { ClientLink } from '../client-link.ts'
import type { GatedBatch } from '../consumer/partition-fetcher.ts'
import { sendOnce } from '../producer/send-attempt.ts'
import { SentBatch } from '../producer/sent-batch.ts'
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
  #deadLetterCount = 0

  constructor(options: GroupProcessingOptions) {
    this.#options = options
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
    if (record === undefined) return batch.proceed()
    const { link, context } = this.#options
    const again = (): void =>
      link.after(RETRY_MS, 'group.dead-letter', () => this.#deadLetter(batch, [record, ...others]))
    if (link.leaderOf(DEAD_LETTERS, 0) === null) return again()
    const { history, process } = context
    this.#deadLetterCount += 1
    const letter = new SentBatch(
      {
        history,
        process,
        topic: DEAD_LETTERS,
        partition: 0,
        acks: -1,
        records: [
          { value: `${process}#${this.#deadLetterCount}#${record.value}`, key: record.key },
        ],
        valueBytes: 0,
        codec: 0,
        timestampMs: link.wallMs,
        stamp: null,
      },
      link.monoMs,
    )
    const attempt = {
      topic: DEAD_LETTERS,
      partition: 0,
      acks: -1 as const,
      records: letter.bytes,
      brokerTimeoutMs: link.requestTimeoutMs,
    }
    letter.isInFlight = true
    const isSent = sendOnce(link, attempt, (error, offset) => {
      letter.isInFlight = false
      if (error === null) {
        letter.succeed(offset)
        return this.#deadLetter(batch, others)
      }
      letter.noteFailure(error)
      letter.giveUp()
      again()
    })
    if (isSent) return
    letter.isInFlight = false
    letter.giveUp()
    again()
  }
}
