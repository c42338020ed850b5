import { assert } from '../../../src/base/assert.ts'
import { ConnectionError, WireError } from '../../../src/base/errors.ts'
import { FetchedData } from '../../../src/client/consumer/fetched-data.ts'
import { KafkaError } from '../../../src/client/kafka-error.ts'
import type { Random } from '../../../src/ports/random.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import {
  fetchApi,
  type FetchResponse,
  type PartitionData,
} from '../../../src/wire/messages/01-fetch.ts'
import type { History } from '../../history/history.ts'
import type { PollOperation, ReadRecord } from '../../history/operation.ts'
import type { ClientLink } from '../client-link.ts'
import { errorNameOf, errorOfCode } from '../outcome.ts'
import { queryOffset } from './offset-query.ts'
import { decodePayload } from '../../history/payload.ts'

/** First Fetch version that identifies topics by ID. */
const TOPIC_ID_VERSION = 13
/** First Fetch version with the consumer's rack. */
const RACK_VERSION = 11
const FETCH_BYTES = 1_048_576
const PARTITION_BYTES = 65_536
const RETRY_MS = 60
const CATCH_UP_MS = 2

export interface PartitionFetcherOptions {
  readonly link: ClientLink
  readonly history: History
  readonly process: string
  readonly random: Random
  readonly topic: string
  readonly purpose: PollOperation['purpose']
  readonly isolation: PollOperation['isolation']
  readonly everyMs: number
  /** Lets the leader redirect fetches to a follower in this rack (KIP-392). */
  readonly rack?: string
  /**
   * Receives records before they are recorded and the position advances. The partition is paused
   * until `proceed` is called, and the records are dropped if it is unassigned before then.
   */
  readonly gate?: (batch: GatedBatch) => void
  readonly onRecords?: (partition: number, records: readonly ReadRecord[], position: number) => void
  /** Called for every successful fetch, even an empty one. */
  readonly onProgress?: (partition: number, position: number, highWatermark: number) => void
}

export interface GatedBatch {
  readonly partition: number
  readonly records: readonly ReadRecord[]
  readonly nextOffset: number
  isCurrent(): boolean
  proceed(): void
}

interface Assigned {
  readonly partition: number
  position: number
  /** The topic ID for which `position` is valid. */
  topicId: string | null
  /** No poll has been recorded for this assignment yet. */
  isFirst: boolean
  isBusy: boolean
  /** The previous fetch's error. Consecutive identical errors are recorded once. */
  lastError: string | null
  retryAtMs: number
  /** The preferred read replica, used until it fails. Null means the leader. */
  follower: number | null
}

/**
 * Fetches the assigned partitions and records the results, with at most one fetch in flight per
 * broker. The only error that moves a position is OFFSET_OUT_OF_RANGE: it resets to the earliest
 * offset (`auto.offset.reset=earliest`) and starts a new assignment in the history.
 */
export class PartitionFetcher {
  readonly #options: PartitionFetcherOptions
  readonly #assigned = new Map<number, Assigned>()
  readonly #busyBrokers = new Set<number>()
  #isTimed = false
  #isHurried = false
  #isStopped = false
  #openQueries = 0

  constructor(options: PartitionFetcherOptions) {
    this.#options = options
    this.#tickIn(0)
  }

  get openCount(): number {
    return this.#busyBrokers.size + this.#openQueries
  }

  get partitions(): readonly number[] {
    return [...this.#assigned.keys()]
  }

  assign(partition: number, position: number): void {
    this.#assigned.set(partition, {
      partition,
      position,
      topicId: null,
      isFirst: true,
      isBusy: false,
      lastError: null,
      retryAtMs: 0,
      follower: null,
    })
    this.#tickIn(0)
  }

  unassign(partition: number): void {
    this.#assigned.delete(partition)
  }

  position(partition: number): number | null {
    return this.#assigned.get(partition)?.position ?? null
  }

  /** Responses to in-flight fetches are still recorded. */
  stop(): void {
    this.#isStopped = true
  }

  #tickIn(delayMs: number): void {
    if (this.#isTimed || this.#isStopped) return
    this.#isTimed = true
    this.#options.link.after(delayMs, 'reader.next', () => {
      this.#isTimed = false
      this.#tick()
    })
  }

  #tick(): void {
    if (this.#isStopped) return
    const { link, topic, everyMs, random } = this.#options
    const byBroker = new Map<number, { assigned: Assigned; leaderEpoch: number }[]>()
    for (const assigned of this.#assigned.values()) {
      if (assigned.isBusy || assigned.retryAtMs > link.monoMs) continue
      const leader = link.leaderOf(topic, assigned.partition)
      const { follower } = assigned
      if (follower !== null && !link.cluster.canReach(follower)) assigned.follower = null
      const brokerId = assigned.follower ?? leader?.brokerId
      if (leader === null || brokerId === undefined || this.#busyBrokers.has(brokerId)) continue
      const list = byBroker.get(brokerId) ?? []
      list.push({ assigned, leaderEpoch: leader.leaderEpoch })
      byBroker.set(brokerId, list)
    }
    for (const [brokerId, list] of byBroker) this.#fetch(brokerId, list)
    this.#tickIn((everyMs * (500 + random.below(1001))) / 1000)
  }

  #fetch(brokerId: number, list: readonly { assigned: Assigned; leaderEpoch: number }[]): void {
    const { link, topic, isolation, everyMs, rack } = this.#options
    const topicId = link.topicId(topic)
    const partitions = list.map(({ assigned, leaderEpoch }) => {
      if (assigned.topicId !== null && assigned.topicId !== topicId) restart(assigned)
      assigned.topicId = topicId
      assigned.isBusy = true
      return {
        partition: assigned.partition,
        currentLeaderEpoch: leaderEpoch,
        fetchOffset: assigned.position,
        partitionMaxBytes: PARTITION_BYTES,
      }
    })
    this.#busyBrokers.add(brokerId)
    const call = {
      api: fetchApi,
      timeoutMs: link.requestTimeoutMs,
      body: (version: number) => ({
        maxWaitMs: Math.min(everyMs, Math.floor(link.requestTimeoutMs / 4)),
        minBytes: 1,
        maxBytes: FETCH_BYTES,
        isolationLevel: isolation === 'read_committed' ? 1 : 0,
        ...(rack !== undefined && version >= RACK_VERSION && { rackId: rack }),
        topics: [{ ...(version >= TOPIC_ID_VERSION ? { topicId } : { topic }), partitions }],
      }),
    }
    link.request(brokerId, 'fetch', call, (error, response) => {
      this.#busyBrokers.delete(brokerId)
      const problem = error ?? errorOfCode(response?.errorCode ?? 0)
      for (const { assigned } of list) this.#onResponse(assigned, problem, response)
    })
  }

  #onResponse(assigned: Assigned, error: Error | null, response: FetchResponse | null): void {
    assigned.isBusy = false
    if (this.#assigned.get(assigned.partition) !== assigned) return
    const { link, topic } = this.#options
    if (error !== null || response === null) {
      return this.#onError(assigned, error ?? new ConnectionError('no response'))
    }
    const result = resultOf(response, assigned.partition)
    if (result === null) {
      return this.#onError(assigned, new ConnectionError('the response omits the partition'))
    }
    const { currentLeader } = result
    if (currentLeader.leaderId >= 0) {
      link.learnLeader(topic, assigned.partition, currentLeader, response.nodeEndpoints)
    }
    const problem = errorOfCode(result.errorCode)
    if (problem === null && result.preferredReadReplica >= 0) {
      assigned.follower = result.preferredReadReplica
      return this.#hurry()
    }
    if (problem === null) return this.#onData(assigned, result)
    const wasFollower = assigned.follower !== null
    this.#onError(assigned, problem)
    // A follower may lag behind the position, so only the leader's error triggers a reset.
    if (problem.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && !wasFollower) this.#reset(assigned)
  }

  #onData(assigned: Assigned, result: PartitionData): void {
    const { gate } = this.#options
    let decoded: Decoded
    try {
      decoded = decode(this.#options, assigned, result)
    } catch (error) {
      if (!(error instanceof WireError) && !(error instanceof KafkaError)) throw error
      return this.#onError(assigned, new KafkaError(ErrorCode.CORRUPT_MESSAGE, error.message))
    }
    if (gate === undefined || decoded.records.length === 0) {
      return this.#take(assigned, result, decoded)
    }
    const { partition } = assigned
    const isCurrent = (): boolean => !this.#isStopped && this.#assigned.get(partition) === assigned
    assigned.isBusy = true
    gate({
      partition,
      records: decoded.records,
      nextOffset: decoded.nextOffset,
      isCurrent,
      proceed: () => {
        if (!isCurrent()) return
        assigned.isBusy = false
        this.#take(assigned, result, decoded)
      },
    })
  }

  #take(assigned: Assigned, result: PartitionData, { records, nextOffset }: Decoded): void {
    const { isolation, history, process, onRecords, onProgress } = this.#options
    assert(nextOffset >= assigned.position, 'the fetch position must not decrease')
    // Control and aborted records are skipped, but the history still needs the new position.
    const isPastLast = nextOffset > (records.at(-1)?.offset ?? assigned.position - 1) + 1
    if (records.length > 0 || assigned.isFirst || isPastLast) {
      const isCommitted = isolation === 'read_committed'
      history.note(process, {
        ...this.#operation(assigned),
        records,
        ...(isPastLast && { nextOffset }),
        highWatermark: isCommitted ? result.lastStableOffset : result.highWatermark,
        logStartOffset: result.logStartOffset,
      })
      assigned.isFirst = false
    }
    assigned.lastError = null
    assigned.position = nextOffset
    if (records.length > 0) onRecords?.(assigned.partition, records, nextOffset)
    onProgress?.(assigned.partition, nextOffset, result.highWatermark)
    if (records.length > 0 && nextOffset < result.highWatermark) this.#hurry()
  }

  #hurry(): void {
    if (this.#isHurried) return
    this.#isHurried = true
    this.#options.link.after(CATCH_UP_MS, 'reader.more', () => {
      this.#isHurried = false
      this.#tick()
    })
  }

  #onError(assigned: Assigned, problem: Error): void {
    const { history, process, link, random } = this.#options
    const error = errorNameOf(problem)
    assigned.follower = null
    assigned.retryAtMs = link.monoMs + RETRY_MS + random.below(RETRY_MS)
    link.updater.requestUpdate()
    if (assigned.lastError === error) return
    assigned.lastError = error
    const operation = this.#operation(assigned)
    const index = history.invoke(process, operation)
    const kind = problem instanceof KafkaError ? 'fail' : 'info'
    history.end(index, process, kind, { ...operation, error })
  }

  #reset(assigned: Assigned): void {
    const { link, history, process, topic } = this.#options
    const { partition } = assigned
    const again = (): void => {
      if (this.#isStopped || this.#assigned.get(partition) !== assigned) return
      const query = { link, history, process, topic, partition, which: 'earliest' } as const
      const isSent = queryOffset(query, (error, offset) => {
        this.#openQueries -= 1
        if (error !== null) return link.after(RETRY_MS, 'reader.reset', again)
        if (this.#assigned.get(partition) === assigned) this.assign(partition, offset)
      })
      if (isSent) this.#openQueries += 1
      else link.after(RETRY_MS, 'reader.reset', again)
    }
    // Marking the partition busy prevents fetches from the invalid position.
    assigned.isBusy = true
    again()
  }

  #operation({ partition, position, isFirst, follower }: Assigned): PollOperation {
    const { topic, isolation, purpose } = this.#options
    const operation = {
      op: 'poll',
      topic,
      partition,
      position,
      isolation,
      isFirst,
      purpose,
    } as const
    return follower === null ? operation : { ...operation, follower }
  }
}

interface Decoded {
  readonly records: readonly ReadRecord[]
  readonly nextOffset: number
}

function decode(
  { topic, isolation }: Pick<PartitionFetcherOptions, 'topic' | 'isolation'>,
  { partition, position }: Assigned,
  result: PartitionData,
): Decoded {
  const data = new FetchedData({
    topic,
    partition,
    records: result.records ?? Buffer.alloc(0),
    fetchOffset: position,
    abortedTransactions: isolation === 'read_committed' ? (result.abortedTransactions ?? []) : null,
    checksCrcs: true,
  })
  const records = data.take(Infinity).map(({ offset, key, value }) => ({
    offset,
    value: decodePayload(value),
    key: key?.toString('utf8') ?? null,
  }))
  return { records, nextOffset: data.nextOffset }
}

function resultOf({ responses }: FetchResponse, partition: number): PartitionData | null {
  for (const { partitions } of responses) {
    for (const result of partitions) if (result.partitionIndex === partition) return result
  }
  return null
}

/** The topic was re-created under the same name, so its new log is read from the beginning. */
function restart(assigned: Assigned): void {
  assigned.position = 0
  assigned.isFirst = true
  assigned.lastError = null
}
