// How an instance fits asynchronous calls into its commits.
import { DEFAULT_ASYNC_TIMEOUT_MS } from '../task/async-calls.ts'
import { planStages } from '../topology/stage-plan.ts'
import type { InstanceContext } from './instance-context.ts'
import type { StreamsConfig } from './streams-config.ts'

const INITIAL_RECORDS = 1000
const SHRINK_FACTOR = 4

/** A call that hangs must reach the exception handler before the broker aborts the transaction. */
export function defaultAsyncTimeoutMs(config: StreamsConfig): number {
  return config.isExactlyOnce
    ? Math.ceil(config.transactionTimeoutMs / 2)
    : DEFAULT_ASYNC_TIMEOUT_MS
}

/** Warns of the options of asynchronous operators that cannot have their full effect. */
export function checkAsyncOptions({ config, plan, reporter }: InstanceContext): void {
  for (const subtopology of plan.subtopologies) {
    for (const node of subtopology.nodes) {
      if (node.kind !== 'processor' || node.asyncCall === undefined) continue
      const { concurrency, timeoutMs = 0 } = node.asyncCall
      if (concurrency > 1 && planStages(subtopology).isSerial) {
        reporter.warn(
          `${node.name} gets one input record at a time from each task, because its sub-topology uses a store both before and after an asynchronous operator`,
        )
      }
      if (config.isExactlyOnce && timeoutMs >= config.transactionTimeoutMs) {
        reporter.warn(
          `timeoutMs of ${node.name} (${timeoutMs}) is not less than transaction.timeout.ms (${config.transactionTimeoutMs}), so a slow call can abort the transaction`,
        )
      }
    }
  }
}

/**
 * Limits the input that tasks with asynchronous operators process in one transaction. Backpressure
 * cannot see the calls that a cache flush will cause. If they outlast the transaction, every retry
 * with the same input would time out too.
 */
export class TransactionBudget {
  readonly #context: InstanceContext
  readonly #timeoutMs: number
  #limit: number
  #used = 0
  #waitedMs = 0

  constructor(context: InstanceContext) {
    const { config } = context
    this.#context = context
    this.#timeoutMs = config.isExactlyOnce
      ? config.transactionTimeoutMs - config.commitIntervalMs
      : Infinity
    this.#limit = config.isExactlyOnce ? INITIAL_RECORDS : Infinity
  }

  get remaining(): number {
    return this.#limit - this.#used
  }

  onProcessed(records: number): void {
    this.#used += records
  }

  /** A commit has waited for calls. */
  onWaited(elapsedMs: number): void {
    this.#waitedMs += elapsedMs
  }

  onCommitted(): void {
    if (this.remaining <= 0 && this.#waitedMs < this.#timeoutMs / SHRINK_FACTOR) this.#limit *= 2
    this.#reset()
  }

  onAborted(): void {
    if (this.#waitedMs > this.#timeoutMs / 2) {
      this.#limit = Math.max(1, Math.floor(this.#used / SHRINK_FACTOR))
      this.#context.reporter.warn(
        `The transaction waited ${Math.round(this.#waitedMs)} ms for asynchronous calls, so the next one is limited to ${this.#limit} of its ${this.#used} input records. ` +
          'If this repeats, raise concurrency or transaction.timeout.ms',
      )
    }
    this.#reset()
  }

  #reset(): void {
    this.#used = 0
    this.#waitedMs = 0
  }
}
