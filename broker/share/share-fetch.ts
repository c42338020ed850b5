import type { Offset } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { FetchEntry, FetchInput, FetchPartitionResult } from '../replica/fetch/fetch-result.ts'
import { NO_RECORDS } from '../replica/fetch/fetch-result.ts'
import type { DelayedOperation } from '../replica/purgatory.ts'
import type { ShareProblem } from './acknowledgement.ts'
import type { AcquiredRange } from './acquisition.ts'
import { batchesIn, slice } from './fetched-batches.ts'
import type { SharePartition } from './share-partition.ts'

const READ_COMMITTED = 1
const CONSUMER = -1
/** Fetch versions before 11 are served only by the leader. */
const LEADER_ONLY_VERSION = 0

export interface ShareFetchInput {
  readonly groupId: string
  readonly memberId: string
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly maxRecords: number
  readonly batchSize: number
  /** `maxRecords` is never exceeded (KIP-1206). */
  readonly isStrict: boolean
  readonly clientId: string | null
  readonly listenerName: string
  readonly partitions: readonly RequestedPartition[]
}

export interface RequestedPartition {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
}

export interface ShareFetchResult extends RequestedPartition {
  readonly problem: ShareProblem | null
  readonly records: Buffer
  readonly acquired: readonly AcquiredRange[]
}

/** A requested share partition, or the error that prevents fetching it. */
export interface FetchedPartition {
  readonly requested: RequestedPartition
  readonly share: SharePartition | null
  problem: ShareProblem | null
}

export interface ShareFetchOptions {
  readonly input: ShareFetchInput
  readonly partitions: readonly FetchedPartition[]
  /** share.isolation.level */
  readonly isCommittedOnly: boolean
  /** Reads from the log without waiting. */
  readonly read: (input: FetchInput) => readonly FetchPartitionResult[]
  readonly respond: (results: readonly ShareFetchResult[]) => void
}

/** A delayed ShareFetch, which waits for new or released records. */
export class ShareFetch implements DelayedOperation {
  readonly #options: ShareFetchOptions

  constructor(options: ShareFetchOptions) {
    this.#options = options
  }

  /** True if `minBytes` are available, a read fails, or every partition has an error. */
  isReady(): boolean {
    const { input, partitions } = this.#options
    if (partitions.every(({ problem }) => problem !== null)) return true
    const results = this.#read()
    if (results.length === 0) return false
    const bytes = results.reduce((sum, { records }) => sum + records.length, 0)
    return bytes >= input.minBytes || results.some(({ error }) => error !== ErrorCode.NONE)
  }

  complete(): void {
    const { input, partitions, respond } = this.#options
    const results: ShareFetchResult[] = partitions
      .filter(({ problem }) => problem !== null)
      .map(({ requested, problem }) => ({
        ...requested,
        problem,
        records: NO_RECORDS,
        acquired: [],
      }))
    let recordsLeft = input.maxRecords
    for (const read of this.#read()) {
      const result = this.#acquire(read, recordsLeft)
      for (const { firstOffset, lastOffset } of result.acquired) {
        recordsLeft -= lastOffset - firstOffset + 1
      }
      results.push(result)
    }
    respond(results)
  }

  /** Reads each partition that can deliver records. */
  #read(): readonly FetchPartitionResult[] {
    const { input, partitions, isCommittedOnly, read } = this.#options
    const open = partitions.flatMap(({ requested, share, problem }) => {
      const fetchOffset = problem === null ? (share?.fetchOffset ?? null) : null
      return fetchOffset === null ? [] : [{ ...requested, fetchOffset }]
    })
    return open.length === 0 ? [] : read(leaderFetch(input, open, isCommittedOnly))
  }

  #acquire(read: FetchPartitionResult, maxRecords: number): ShareFetchResult {
    const { input, partitions } = this.#options
    const { topic, topicId, partition, error } = read
    const requested = { topic, topicId, partition }
    const nothing = { ...requested, problem: null, records: NO_RECORDS, acquired: [] }
    const share = partitions.find(
      (each) => each.requested.topicId === topicId && each.requested.partition === partition,
    )?.share
    const fetchOffset = share?.fetchOffset ?? null
    if (share === undefined || share === null || fetchOffset === null) return nothing
    if (error === ErrorCode.OFFSET_OUT_OF_RANGE) {
      // The member's next fetch starts at the new log start offset.
      share.onLogStart(read.logStartOffset)
      return nothing
    }
    if (error !== ErrorCode.NONE) return { ...nothing, problem: { error, text: '' } }
    const fetched = batchesIn(read.records)
    const acquired = share.acquire({
      ...input,
      maxRecords,
      fetchOffset,
      fetched,
      aborted: read.abortedTransactions,
    })
    return {
      ...requested,
      problem: null,
      records: slice(read.records, fetched, acquired),
      acquired,
    }
  }
}

/** A consumer's fetch from this leader that does not wait, and divides `maxBytes` evenly. */
export function leaderFetch(
  input: Pick<ShareFetchInput, 'clientId' | 'listenerName' | 'maxBytes'>,
  partitions: readonly (RequestedPartition & { readonly fetchOffset: Offset })[],
  isCommittedOnly: boolean,
): FetchInput {
  const maxBytes = Math.floor(input.maxBytes / partitions.length)
  return {
    replicaId: CONSUMER,
    replicaEpoch: -1,
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: input.maxBytes,
    isolationLevel: isCommittedOnly ? READ_COMMITTED : 0,
    version: LEADER_ONLY_VERSION,
    clientId: input.clientId,
    rackId: '',
    listenerName: input.listenerName,
    entries: partitions.map((partition): FetchEntry => ({
      ...partition,
      currentLeaderEpoch: -1,
      lastFetchedEpoch: -1,
      logStartOffset: -1,
      maxBytes,
    })),
  }
}
