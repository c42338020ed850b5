import { assert } from '../../../../src/base/assert.ts'
import { WireError } from '../../../../src/base/errors.ts'
import { ZERO_UUID } from '../../../../src/base/uuid.ts'
import { FetchMetrics } from '../../../../src/client/client-metrics.ts'
import type { ConsumerRecord } from '../../../../src/client/consumer/consumer-record.ts'
import { Fetcher, type FetchAttempt } from '../../../../src/client/consumer/fetcher.ts'
import {
  SubscriptionState,
  type AssignedPartition,
} from '../../../../src/client/consumer/subscription-state.ts'
import { KafkaError } from '../../../../src/client/kafka-error.ts'
import type { Random } from '../../../../src/ports/random.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import type { PartitionData } from '../../../../src/wire/messages/01-fetch.ts'
import type { OperationHistory } from '../../history/history.ts'
import type { PollOperation, ReadRecord } from '../../history/operation.ts'
import { decodePayload } from '../../history/payload.ts'
import type { ClientLink } from '../client-link.ts'
import { errorNameOf } from '../outcome.ts'
import { queryOffset } from './offset-query.ts'
import { jitter } from '../workload-actor.ts'

const FETCH_BYTES = 1_048_576
const PARTITION_BYTES = 65_536
const RETRY_MS = 60
const CATCH_UP_MS = 2

export interface PartitionFetcherOptions {
  readonly link: ClientLink
  readonly history: OperationHistory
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
  readonly state: AssignedPartition
  /** The recorded position. The client's is ahead of it while a batch waits at the gate. */
  position: number
  /** The topic ID for which `position` is valid. */
  topicId: string
  /** No poll has been recorded for this assignment yet. */
  isFirst: boolean
  /** The previous fetch's error. Consecutive identical errors are recorded once. */
  lastError: string | null
}

type LogBounds = Pick<PartitionData, 'highWatermark' | 'lastStableOffset' | 'logStartOffset'>

interface Fetched extends LogBounds {
  readonly assigned: Assigned
  readonly follower: number | null
}

/**
 * Paces Kafkette's fetcher and records its results. It takes records as soon as they arrive, so that
 * the state checks compare them with the high watermark of that moment. The only error that moves a
 * position is OFFSET_OUT_OF_RANGE: it resets to the earliest offset (`auto.offset.reset=earliest`)
 * and starts a new assignment in the history.
 */
export class PartitionFetcher {
  readonly #options: PartitionFetcherOptions
  readonly #subscription = new SubscriptionState()
  readonly #fetcher: Fetcher
  readonly #assigned = new Map<number, Assigned>()
  /** Outlives assignments, because a fetch session omits a partition whose bounds are unchanged. */
  readonly #bounds = new Map<number, LogBounds>()
  /** The successful attempts of the response that the client is handling. */
  readonly #fetched: Fetched[] = []
  #isTimed = false
  #isHurried = false
  #isStopped = false
  #openQueries = 0

  constructor(options: PartitionFetcherOptions) {
    this.#options = options
    const { link, isolation, everyMs, rack = '' } = options
    this.#fetcher = new Fetcher({
      cluster: link.cluster,
      updater: link.updater,
      subscription: this.#subscription,
      metrics: new FetchMetrics(),
      settings: {
        isolation,
        minBytes: 1,
        maxBytes: FETCH_BYTES,
        maxWaitMs: Math.min(everyMs, Math.floor(link.requestTimeoutMs / 4)),
        partitionMaxBytes: PARTITION_BYTES,
        checksCrcs: true,
        rackId: rack,
        preferredReplicaMs: link.cluster.config.long('metadata.max.age.ms'),
      },
      observer: (attempt) => this.#onAttempt(attempt),
      onProgress: () => {
        for (const fetched of this.#fetched.splice(0)) this.#take(fetched)
      },
      onOutOfRange: (state) => this.#reset(state),
      // The observer has recorded the error, and the fetcher retries after its backoff.
      onError: () => link.updater.requestUpdate(),
    })
    link.cluster.onClose(() => this.#fetcher.close())
    this.#tickIn(0)
  }

  get openCount(): number {
    return this.#fetcher.requestsInFlight + this.#openQueries
  }

  assign(partition: number, position: number): void {
    const { topic } = this.#options
    this.unassign(partition)
    this.#subscription.assign([...this.#subscription.assigned, { topic, partition }])
    const state = this.#subscription.require({ topic, partition })
    state.position = position
    const topicId = ZERO_UUID
    this.#assigned.set(partition, { state, position, topicId, isFirst: true, lastError: null })
    this.#tickIn(0)
  }

  unassign(partition: number): void {
    this.#assigned.delete(partition)
    this.#subscription.assign([...this.#assigned.values()].map(({ state }) => state))
    this.#fetcher.discardUnassigned()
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

  #hurry(): void {
    if (this.#isHurried) return
    this.#isHurried = true
    this.#options.link.after(CATCH_UP_MS, 'reader.more', () => {
      this.#isHurried = false
      this.#tick()
    })
  }

  #tick(): void {
    if (this.#isStopped) return
    const { everyMs, random } = this.#options
    this.#restartIfRecreated()
    this.#fetcher.send()
    this.#tickIn(jitter(random, everyMs))
  }

  /** A topic that was re-created under the same name is read from the beginning. */
  #restartIfRecreated(): void {
    const { link, topic } = this.#options
    const topicId = link.topicId(topic)
    if (topicId === ZERO_UUID) return
    for (const [partition, assigned] of [...this.#assigned]) {
      if (assigned.topicId !== ZERO_UUID && assigned.topicId !== topicId) this.assign(partition, 0)
    }
    for (const assigned of this.#assigned.values()) assigned.topicId = topicId
  }

  #onAttempt({ state, offset, follower, error, result }: FetchAttempt): void {
    if (this.#options.link.isClosed) return
    if (error === null && result !== null) this.#bounds.set(state.partition, boundsOf(result))
    const assigned = this.#assigned.get(state.partition)
    if (assigned?.state !== state || state.position !== offset || state.isPaused) return
    if (error !== null) return this.#recordError(assigned, follower, error)
    if (result !== null && result.preferredReadReplica >= 0) return this.#hurry()
    const bounds = this.#bounds.get(state.partition)
    if (bounds !== undefined) this.#fetched.push({ assigned, follower, ...bounds })
  }

  #take(fetched: Fetched): void {
    const { assigned, follower } = fetched
    const { state } = assigned
    if (!this.#subscription.isCurrent(state)) return
    let records: readonly ReadRecord[]
    try {
      records = this.#fetcher.takePartition(state, Infinity)?.map(readRecordOf) ?? []
    } catch (error) {
      if (!(error instanceof WireError) && !(error instanceof KafkaError)) throw error
      this.#recordError(assigned, follower, new KafkaError(ErrorCode.CORRUPT_MESSAGE))
      // Another replica may have an intact copy.
      state.preferredReplica = null
      state.fetchAfterMs = this.#options.link.monoMs + RETRY_MS
      return this.#options.link.updater.requestUpdate()
    }
    const nextOffset = state.position ?? assigned.position
    const { gate } = this.#options
    if (gate === undefined || records.length === 0) {
      return this.#record(fetched, records, nextOffset)
    }
    const isCurrent = (): boolean => !this.#isStopped && this.#subscription.isCurrent(state)
    const proceed = (): void => {
      if (!isCurrent()) return
      state.isPaused = false
      this.#record(fetched, records, nextOffset)
    }
    state.isPaused = true
    gate({ partition: state.partition, records, nextOffset, isCurrent, proceed })
  }

  #record(fetched: Fetched, records: readonly ReadRecord[], nextOffset: number): void {
    const { isolation, history, process, onRecords, onProgress } = this.#options
    const { assigned, follower, highWatermark, lastStableOffset, logStartOffset } = fetched
    const { partition } = assigned.state
    assert(nextOffset >= assigned.position, 'the fetch position must not decrease')
    // Control and aborted records are skipped, but the history still needs the new position.
    const isPastLast = nextOffset > (records.at(-1)?.offset ?? assigned.position - 1) + 1
    if (records.length > 0 || assigned.isFirst || isPastLast) {
      history.note(process, {
        ...this.#operation(assigned, follower),
        records,
        ...(isPastLast && { nextOffset }),
        highWatermark: isolation === 'read_committed' ? lastStableOffset : highWatermark,
        logStartOffset,
      })
      assigned.isFirst = false
    }
    assigned.lastError = null
    assigned.position = nextOffset
    if (records.length > 0) onRecords?.(partition, records, nextOffset)
    onProgress?.(partition, nextOffset, highWatermark)
    if (records.length > 0 && nextOffset < highWatermark) this.#hurry()
  }

  #recordError(assigned: Assigned, follower: number | null, problem: Error): void {
    const { history, process } = this.#options
    const error = errorNameOf(problem)
    if (assigned.lastError === error) return
    assigned.lastError = error
    const operation = this.#operation(assigned, follower)
    const index = history.invoke(process, operation)
    const kind = problem instanceof KafkaError ? 'fail' : 'info'
    history.end(index, process, kind, { ...operation, error })
  }

  #reset(state: AssignedPartition): void {
    const { link, history, process, topic } = this.#options
    const { partition } = state
    const query = (): void => {
      if (this.#isStopped || link.isClosed || !this.#subscription.isCurrent(state)) return
      const earliest = { link, history, process, topic, partition, which: 'earliest' } as const
      const isSent = queryOffset(earliest, (error, offset) => {
        this.#openQueries -= 1
        if (error !== null) return link.after(RETRY_MS, 'reader.reset', query)
        if (this.#subscription.isCurrent(state)) this.assign(partition, offset)
      })
      if (isSent) this.#openQueries += 1
      else link.after(RETRY_MS, 'reader.reset', query)
    }
    if (state.isPaused) return
    // Pausing prevents fetches from the invalid position.
    state.isPaused = true
    query()
  }

  #operation({ state, position, isFirst }: Assigned, follower: number | null): PollOperation {
    const { topic, isolation, purpose } = this.#options
    const { partition } = state
    const fields = { topic, partition, position, isolation, isFirst, purpose }
    return { op: 'poll', ...fields, ...(follower !== null && { follower }) }
  }
}

function boundsOf({ highWatermark, lastStableOffset, logStartOffset }: LogBounds): LogBounds {
  return { highWatermark, lastStableOffset, logStartOffset }
}

function readRecordOf({ offset, key, value }: ConsumerRecord): ReadRecord {
  return { offset, value: decodePayload(value), key: key?.toString('utf8') ?? null }
}
