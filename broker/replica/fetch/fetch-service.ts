import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { READ_COST_BYTES, WorkBudget, type Sliced } from '../../log/work-budget.ts'
import type { PartitionLookup, HostedPartitions } from '../hosted-partitions.ts'
import type { PartitionLifecycle } from '../partition-lifecycle.ts'
import type { Partition } from '../partition.ts'
import type { Purgatory } from '../purgatory.ts'
import type { ReplicationQuota } from '../replication-quota.ts'
import type { RequestSlicer } from '../request-slicer.ts'
import type { StepRunner } from '../step-runner.ts'
import { isStorageFailure } from '../storage-failure.ts'
import { DelayedFetch } from './delayed-fetch.ts'
import {
  fetchFailure,
  type FetchEntry,
  type FetchInput,
  type FetchPartitionResult,
} from './fetch-result.ts'
import { readPartition, type PartitionRead, type PartitionReader } from './partition-read.ts'
import type { ReplicaSelector } from './replica-selector.ts'

/** First Fetch version that lets a consumer read from a follower (KIP-392). */
export const FOLLOWER_READ_VERSION = 11

export interface FetchServiceOptions {
  readonly purgatory: Purgatory
  readonly steps: StepRunner
  readonly slicer: RequestSlicer
  /** fetch.max.bytes. */
  readonly maxBytes: number
  readonly hosted: Pick<HostedPartitions, 'find'>
  /** From replica.selector.class. If null, all consumers read from leaders. */
  readonly selector: ReplicaSelector | null
  /** The leader's replication throttle. */
  readonly quota: ReplicationQuota
  readonly lifecycle: Pick<PartitionLifecycle, 'onStorageFailure'>
}

export type FetchRespond = (results: readonly FetchPartitionResult[]) => void

interface FetchRequest {
  readonly input: FetchInput
  readonly reader: PartitionReader
  readonly maxBytes: number
  readonly minBytes: number
  readonly respond: FetchRespond
}

/** The progress of one pass over the partitions of a request. */
interface Read {
  readonly request: FetchRequest
  readonly isFirstRead: boolean
  readonly results: FetchPartitionResult[]
  /** The number of entries that have already updated the statistics and the follower's state. */
  counted: number
  bytesLeft: number
  /** Only the first batch of the response may exceed the size limits (KIP-74). */
  minOneBatch: boolean
}

/** Serves Fetch requests from consumers and followers. */
export class FetchService {
  readonly #options: FetchServiceOptions

  constructor(options: FetchServiceOptions) {
    this.#options = options
    options.quota.onRelease((keys) => {
      options.steps.run(() => {
        for (const key of keys) options.purgatory.check(key)
      })
    })
  }

  /**
   * Responds immediately if `minBytes` are available, `maxWaitMs` is 0, or a partition has an
   * error, a diverging epoch or a preferred replica. Otherwise the request waits in the purgatory.
   * Results are in the order of the entries.
   */
  fetch(input: FetchInput, done: FetchRespond): void {
    const respond = this.#isMetered(input) ? this.#recording(done) : done
    const maxBytes = Math.min(input.maxBytes, this.#options.maxBytes)
    const minBytes = Math.min(input.minBytes, maxBytes)
    const reader = readerOf(input, this.#options.selector)
    const request = { input, reader, maxBytes, minBytes, respond }
    this.#read(request, true, (results, isSliced) => {
      if (!isSliced || canRespondNow(results, minBytes, input.maxWaitMs)) {
        return this.#respondOrWait(request, results)
      }
      // The wait would miss the changes between the slices, so it needs a read in one piece.
      const read = newRead(request, false)
      this.#readSlice(read, new WorkBudget(Infinity))
      this.#respondOrWait(request, read.results)
    })
  }

  #respondOrWait(request: FetchRequest, firstResults: readonly FetchPartitionResult[]): void {
    const { input, reader, minBytes, respond } = request
    if (canRespondNow(firstResults, minBytes, input.maxWaitMs)) return respond(firstResults)
    const keys = input.entries.map(keyOf)
    if (input.skipped !== undefined) keys.push(input.skipped.wakeKey)
    const { quota } = this.#options
    const { releases } = quota
    const waitMs = Math.min(input.maxWaitMs, input.maxEmptyWaitMs ?? Infinity)
    const finish: FetchRespond = (results) => {
      const maxWaitMs = input.maxWaitMs - waitMs
      const isDone =
        canRespondNow(results, minBytes, maxWaitMs) ||
        results.every(({ records }) => records.length === 0)
      if (isDone) return respond(results)

      // Records below `minBytes` wait for the rest of the time, as the consumer has asked.
      const rest = { ...input, maxWaitMs, maxEmptyWaitMs: undefined }
      this.#respondOrWait({ ...request, input: rest }, results)
    }
    const operation = new DelayedFetch({
      reader,
      entries: input.entries,
      keys,
      minBytes,
      firstResults,
      find: (entry) => this.#find(entry).partition,
      isReleased: this.#isMetered(input) ? () => quota.releases !== releases : undefined,
      hasSkippedChange: input.skipped?.hasChanged,
      finish: () => this.#read(withChangedEntries(request), false, finish),
    })
    this.#options.purgatory.watch(operation, keys, waitMs)
  }

  #isMetered({ replicaId }: FetchInput): boolean {
    return replicaId >= 0 && this.#options.quota.isEnabled
  }

  #recording(respond: FetchRespond): FetchRespond {
    return (results) => {
      for (const result of results) this.#options.quota.record(result, result.records.length)
      respond(results)
    }
  }

  #read(
    request: FetchRequest,
    isFirstRead: boolean,
    done: (results: readonly FetchPartitionResult[], isSliced: boolean) => void,
  ): void {
    const { slicer } = this.#options
    const read = newRead(request, isFirstRead)
    const sliceBytes = request.input.allowsSlices === true ? slicer.sliceBytes : Infinity
    if (this.#readSlice(read, new WorkBudget(sliceBytes))) return done(read.results, false)
    // A truncation between two slices would invalidate file regions, so start again without them.
    const input = { ...request.input, zeroCopy: undefined }
    const again = { ...newRead({ ...request, input }, isFirstRead), counted: read.counted }
    slicer.run((budget) => this.#readInSlices(again, budget, done))
  }

  *#readInSlices(
    read: Read,
    budget: WorkBudget,
    done: (results: readonly FetchPartitionResult[], isSliced: boolean) => void,
  ): Sliced<void> {
    do yield
    while (!this.#readSlice(read, budget))
    done(read.results, true)
  }

  /** Returns whether the read is complete. Partitions without new records cost nothing. */
  #readSlice(read: Read, budget: WorkBudget): boolean {
    const { results } = read
    const { entries } = read.request.input
    while (results.length < entries.length && !budget.isSpent) {
      const result = this.#readEntry(read, entries[results.length] as FetchEntry)
      results.push(result)
      read.counted = Math.max(read.counted, results.length)
      if (result.records.length === 0) continue
      budget.spend(READ_COST_BYTES)
      read.minOneBatch = false
      read.bytesLeft = Math.max(0, read.bytesLeft - result.records.length)
    }
    return results.length === entries.length
  }

  #readEntry(read: Read, entry: FetchEntry): FetchPartitionResult {
    const { input, reader } = read.request
    const { partition, error } = this.#find(entry)
    if (partition === null) return fetchFailure(entry, error)
    const isNew = read.isFirstRead && read.results.length >= read.counted
    if (isNew) partition.context.stats.topic(partition.topic).fetchRequests += 1
    const limit = Math.min(entry.maxBytes, read.bytesLeft)
    if (limit < 0) return fetchFailure(entry, ErrorCode.UNKNOWN_SERVER_ERROR)
    return this.#readOrFail(partition, {
      reader,
      entry,
      maxBytes: limit,
      minOneBatch: read.minOneBatch,
      updatesFollower: isNew,
      isThrottled:
        this.#isMetered(input) && this.#options.quota.holdsBack(partition, input.replicaId),
      zeroCopy: input.zeroCopy,
    })
  }

  #find({ topic, partition, topicId }: FetchEntry): PartitionLookup {
    return this.#options.hosted.find(topic, partition, topicId)
  }

  #readOrFail(partition: Partition, read: PartitionRead): FetchPartitionResult {
    try {
      return readPartition(partition, read)
    } catch (error) {
      if (!isStorageFailure(error)) throw error
      this.#options.lifecycle.onStorageFailure(partition, error)
      return fetchFailure(read.entry, ErrorCode.KAFKA_STORAGE_ERROR)
    }
  }
}

function withChangedEntries(request: FetchRequest): FetchRequest {
  const { input } = request
  if (input.skipped?.hasChanged() !== true) return request

  return { ...request, input: { ...input, entries: input.skipped.reselect() } }
}

function newRead(request: FetchRequest, isFirstRead: boolean): Read {
  const bytesLeft = request.maxBytes
  return { request, isFirstRead, results: [], counted: 0, bytesLeft, minOneBatch: true }
}

function readerOf(input: FetchInput, selector: ReplicaSelector | null): PartitionReader {
  if (input.replicaId >= 0) {
    return { kind: 'follower', brokerId: input.replicaId, brokerEpoch: input.replicaEpoch }
  }
  const needsLeader = input.version < FOLLOWER_READ_VERSION
  return {
    kind: 'consumer',
    isCommittedOnly: input.isolationLevel === 1,
    needsLeader,
    preferred:
      selector === null || needsLeader
        ? null
        : (partition, fetchOffset) => selector(partition, input, fetchOffset),
  }
}

function canRespondNow(
  results: readonly FetchPartitionResult[],
  minBytes: number,
  maxWaitMs: number,
): boolean {
  if (maxWaitMs <= 0 || results.length === 0) return true
  const bytes = results.reduce((sum, { records }) => sum + records.length, 0)
  if (bytes >= minBytes) return true
  return results.some(
    ({ error, divergingEpoch, preferredReadReplica }) =>
      error !== ErrorCode.NONE || divergingEpoch !== null || preferredReadReplica !== -1,
  )
}

function keyOf(entry: FetchEntry): string {
  return topicPartitionKey(entry.topic, entry.partition)
}
