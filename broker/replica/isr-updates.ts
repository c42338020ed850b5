import type { BrokerId } from '../../src/base/ids.ts'
import { ZERO_UUID } from '../../src/base/uuid.ts'
import type { Clock, Timer } from '../../src/ports/clock.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type {
  AlterPartitionRequest,
  AlterPartitionResponse,
} from '../../src/wire/messages/56-alter-partition.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { IsrProposal, AlterPartitionResult } from './isr-state.ts'
import { onAlterPartitionResult } from './isr-changes.ts'
import type { Partition } from './partition.ts'
import type { StepRunner } from './step-runner.ts'

/** Sends AlterPartition v3 to the active controller. Calls `done` once, possibly synchronously. */
export type AlterPartitionSender = (
  request: Input<AlterPartitionRequest>,
  done: (error: Error | null, response: AlterPartitionResponse | null) => void,
) => void

export interface IsrUpdatesOptions {
  readonly brokerId: BrokerId
  readonly brokerEpoch: () => number
  readonly clock: Clock
  readonly send: AlterPartitionSender
  readonly steps: StepRunner
}

interface Update {
  readonly partition: Partition
  readonly proposal: IsrProposal
}

/** The same backoff as Kafka's AlterPartitionManager. */
const RETRY_BACKOFF_MS = 50

/**
 * Sends ISR proposals to the controller in batches, with one request in flight. The queue is
 * bounded because each partition has at most one pending proposal.
 */
export class IsrUpdates {
  readonly #options: IsrUpdatesOptions
  readonly #waiting = new Map<string, Update>()
  #isInFlight = false
  #retryTimer: Timer | null = null
  #isClosed = false

  constructor(options: IsrUpdatesOptions) {
    this.#options = options
  }

  /** Queues a proposal, replacing any superseded one for the same partition. */
  submit(partition: Partition, proposal: IsrProposal): void {
    this.#waiting.set(partition.key, { partition, proposal })
  }

  /** Sends the queued proposals unless a request is in flight. Called at the end of each step. */
  flush(): void {
    const isHeld = this.#isInFlight || this.#retryTimer !== null || this.#isClosed
    if (isHeld || this.#waiting.size === 0) return
    const updates = [...this.#waiting.values()].filter(isStillProposed)
    this.#waiting.clear()
    if (updates.length === 0) return
    this.#isInFlight = true
    this.#options.send(this.#request(updates), (error, response) => {
      this.#isInFlight = false
      if (this.#isClosed) return
      this.#options.steps.run(() => this.#onResponse(updates, error, response))
    })
  }

  close(): void {
    this.#isClosed = true
    this.#waiting.clear()
    if (this.#retryTimer !== null) this.#options.clock.cancel(this.#retryTimer)
    this.#retryTimer = null
  }

  #onResponse(
    updates: readonly Update[],
    error: Error | null,
    response: AlterPartitionResponse | null,
  ): void {
    const isSuccess = error === null && response?.errorCode === ErrorCode.NONE
    for (const update of updates) {
      const result = isSuccess ? findResult(response, update.partition) : null
      const outcome =
        result === null
          ? 'retry'
          : onAlterPartitionResult(update.partition, update.proposal, result)
      const isSuperseded = this.#waiting.has(update.partition.key)
      if (outcome === 'retry' && !isSuperseded) this.#retry(update)
    }
  }

  #retry(update: Update): void {
    if (!isStillProposed(update)) return
    this.#waiting.set(update.partition.key, update)
    this.#retryTimer ??= this.#options.clock.after(RETRY_BACKOFF_MS, 'isr-updates.retry', () => {
      this.#retryTimer = null
      this.#options.steps.run(() => {})
    })
  }

  #request(updates: readonly Update[]): Input<AlterPartitionRequest> {
    const topics = new Map<string, Input<AlterPartitionRequest['topics'][number]['partitions']>>()
    for (const { partition, proposal } of updates) {
      const entry = {
        partitionIndex: partition.partition,
        leaderEpoch: proposal.leaderEpoch,
        newIsrWithEpochs: proposal.members,
        // Always RECOVERED, because an uncleanly elected leader has no recovery work to do.
        leaderRecoveryState: 0,
        partitionEpoch: proposal.partitionEpoch,
      }
      topics.set(partition.topicId, [...(topics.get(partition.topicId) ?? []), entry])
    }
    return {
      brokerId: this.#options.brokerId,
      brokerEpoch: this.#options.brokerEpoch(),
      topics: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
    }
  }
}

/** Newer metadata may have superseded the proposal while it was queued. */
function isStillProposed(update: Update): boolean {
  return update.partition.leaderRole?.inSync.proposal === update.proposal
}

function findResult(
  response: AlterPartitionResponse,
  partition: Partition,
): AlterPartitionResult | null {
  const topic = response.topics.find(
    ({ topicId }) => topicId === partition.topicId && topicId !== ZERO_UUID,
  )
  const entry = topic?.partitions.find(
    ({ partitionIndex }) => partitionIndex === partition.partition,
  )
  if (entry === undefined) return null
  return {
    error: entry.errorCode as ErrorCode,
    leaderEpoch: entry.leaderEpoch,
    isr: entry.isr,
    partitionEpoch: entry.partitionEpoch,
  }
}
