import { assert } from '../../../src/base/assert.ts'
import type { LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import type { BatchScanner } from '../../../src/ports/batch-scanner.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { rejectedAppend, type AppendResult } from '../../log/append-result.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { PartitionLifecycle } from '../partition-lifecycle.ts'
import type { AppendedTransaction, Partition } from '../partition.ts'
import type { Purgatory } from '../purgatory.ts'
import type { RequestSlicer } from '../request-slicer.ts'
import type { StepRunner } from '../step-runner.ts'
import { isStorageFailure } from '../storage-failure.ts'
import type { AppendEntry, AppendInput } from './append-input.ts'
import { AppendSlicer } from './append-slicer.ts'
import { DelayedCommit, DelayedProduce } from './delayed-produce.ts'
import { ScanQueue } from './scan-queue.ts'

/** For these, Kafka reports a log start offset of -1 and counts no failed produce request. */
const EXPECTED_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
])

export interface ProduceServiceOptions {
  readonly hosted: Pick<HostedPartitions, 'find'>
  readonly lifecycle: Pick<PartitionLifecycle, 'onStorageFailure'>
  readonly purgatory: Purgatory
  readonly slicer: RequestSlicer
  readonly clock: Clock
  readonly steps: StepRunner
  readonly scanner?: BatchScanner
}

/** Appends to leader replicas and delays acks=all responses until the records are committed. */
export class ProduceService {
  readonly #options: ProduceServiceOptions
  readonly #appends: AppendSlicer | ScanQueue
  /** Null except during `combine`. */
  #combined: AppendInput[] | null = null

  constructor(options: ProduceServiceOptions) {
    this.#options = options

    const { scanner } = options
    const slices = new AppendSlicer({ ...options, append: (inputs) => this.#appendAll(inputs) })
    this.#appends =
      scanner === undefined
        ? slices
        : new ScanQueue({ ...options, scanner, append: (inputs) => slices.append(inputs) })
  }

  append(input: AppendInput): void {
    if (this.#combined === null) this.#appends.append([input])
    else this.#combined.push(input)
  }

  /** Collects the appends that `action` requests, and then performs them in order. */
  combine(action: () => void): void {
    assert(this.#combined === null, 'appends are already being combined')
    const inputs: AppendInput[] = []
    this.#combined = inputs
    try {
      action()
    } finally {
      this.#combined = null
    }
    this.#appends.append(inputs)
  }

  /** Finishes the appends that wait for another thread. */
  close(): void {
    if (this.#appends instanceof ScanQueue) this.#appends.close()
  }

  /** Applies the checks of acks=all but does not wait for replication. */
  appendAsCoordinator(
    partition: Partition,
    batch: Buffer,
    transaction: AppendedTransaction = {},
  ): AppendResult {
    try {
      const result = partition.appendAsLeader(batch, -1, 'coordinator', transaction)
      countAppend(partition, batch.length, result)
      return result
    } catch (error) {
      return this.#storageError(partition, error)
    }
  }

  whenCommitted(
    partition: Partition,
    offset: Offset,
    leaderEpoch: LeaderEpoch,
    timeoutMs: number,
    done: (error: ErrorCode) => void,
  ): void {
    const operation = new DelayedCommit(partition, offset, leaderEpoch, done)
    this.#options.purgatory.watch(operation, [partition.key], timeoutMs)
  }

  #appendAll(inputs: readonly AppendInput[]): void {
    const staged: Partition[] = []
    const results: AppendResult[][] = []
    try {
      for (const input of inputs) {
        input.onAppend?.(input.entries)
        results.push(
          input.entries.map((each) => each.rejection ?? this.#stage(each, input, staged)),
        )
      }
    } finally {
      // Staged records must never outlive the step, even if a later batch throws.
      this.#writeAll(staged, inputs, results)
    }
    inputs.forEach((input, index) => this.#complete(input, results[index] ?? []))
  }

  #writeAll(
    staged: readonly Partition[],
    inputs: readonly AppendInput[],
    results: AppendResult[][],
  ): void {
    // Only acks=all waits for the high watermark, which a background write holds back.
    const canWait = inputs.every(({ requiredAcks }) => requiredAcks === -1)
    for (const partition of staged) {
      try {
        if (!canWait || !this.#writeInBackground(partition)) partition.writeStaged()
      } catch (error) {
        const failure = withKafkaFields(this.#storageError(partition, error), partition)
        for (const each of results) replaceSuccesses(each, failure)
      }
    }
  }

  #writeInBackground(partition: Partition): boolean {
    return partition.writeStagedInBackground((error) => {
      this.#options.lifecycle.onStorageFailure(partition, error)
    })
  }

  #complete(input: AppendInput, results: AppendResult[]): void {
    const { hosted, purgatory } = this.#options
    if (input.requiredAcks !== -1 || results.every(this.#isCommitted)) return input.respond(results)

    // Kafka writes before the timeout starts, so a background write must not count against it.
    const timeoutMs = results.some(this.#awaitsFollowers) ? input.timeoutMs : Infinity
    const operation = new DelayedProduce(hosted, results, input.respond)
    purgatory.watch(operation, operation.keys, timeoutMs)
  }

  readonly #awaitsFollowers = (result: AppendResult): boolean =>
    result.error === ErrorCode.NONE &&
    this.#options.hosted.find(result.topic, result.partition).partition?.isWriting !== true &&
    !this.#isCommitted(result)

  readonly #isCommitted = ({ topic, partition, lastOffset }: AppendResult): boolean =>
    this.#options.hosted.find(topic, partition).partition?.commitOutcome(lastOffset + 1) ===
    ErrorCode.NONE

  /** Adds the partition to `staged` if it now has records to write. */
  #stage(entry: AppendEntry, input: AppendInput, staged: Partition[]): AppendResult {
    const { partition, error } = this.#options.hosted.find(
      entry.topic,
      entry.partition,
      entry.topicId,
    )
    if (partition === null) {
      const isOtherTopic = error === ErrorCode.INCONSISTENT_TOPIC_ID
      return rejectedAppend(entry, isOtherTopic ? ErrorCode.UNKNOWN_TOPIC_ID : error)
    }
    const { requiredAcks, origin, transactionVersion } = input
    const transaction = { guard: entry.guard, transactionVersion }
    const wasStaged = partition.hasStaged
    try {
      const scan = entry.submitted?.take()
      const result = partition.stageAsLeader(entry.records, requiredAcks, origin, transaction, scan)
      countAppend(partition, entry.records.length, result)
      if (partition.hasStaged && !wasStaged) staged.push(partition)
      return result.error === ErrorCode.NONE ? result : withKafkaFields(result, partition)
    } catch (failure) {
      return withKafkaFields(this.#storageError(partition, failure), partition)
    }
  }

  /** Takes the log directory offline. Rethrows any error that is not a storage failure. */
  #storageError(partition: Partition, error: unknown): AppendResult {
    if (!isStorageFailure(error)) throw error
    this.#options.lifecycle.onStorageFailure(partition, error)
    return rejectedAppend(partition, ErrorCode.KAFKA_STORAGE_ERROR)
  }
}

/** As in Kafka, a retried batch that the log deduplicates counts again. */
function countAppend({ topic, context }: Partition, bytes: number, result: AppendResult): void {
  const counters = context.stats.topic(topic)
  counters.produceRequests += 1
  if (result.error === ErrorCode.NONE) {
    counters.messagesIn += result.lastOffset - result.baseOffset + 1
    counters.bytesIn += bytes
  } else if (!EXPECTED_ERRORS.has(result.error)) counters.failedProduceRequests += 1
}

/** Gives a failed append the fields that Kafka reports with its error. */
function withKafkaFields(result: AppendResult, partition: Partition): AppendResult {
  return {
    ...result,
    // Kafka includes a message only together with record errors.
    message: result.recordErrors.length > 0 ? result.message : null,
    logStartOffset: EXPECTED_ERRORS.has(result.error) ? -1 : result.logStartOffset,
    currentLeader: partition.currentLeader,
  }
}

/** After a failed write, none of the partition's staged records may be acknowledged. */
function replaceSuccesses(results: AppendResult[], failure: AppendResult): void {
  for (const [index, { topic, partition, error }] of results.entries()) {
    const isAffected = topic === failure.topic && partition === failure.partition
    if (isAffected && error === ErrorCode.NONE) results[index] = failure
  }
}
