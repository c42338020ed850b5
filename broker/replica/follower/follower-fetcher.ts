import type { BrokerId, Offset } from '../../../src/base/ids.ts'
import {
  FetchSessionClient,
  isSessionError,
  type SessionFields,
} from '../../../src/client/consumer/fetch-session.ts'
import { ClientConnection } from '../../../src/client/network/connection.ts'
import type { Clock, Timer } from '../../../src/ports/clock.ts'
import type { Address, Network } from '../../../src/ports/network.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import {
  fetchApi,
  type FetchRequest,
  type FetchResponse,
} from '../../../src/wire/messages/01-fetch.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { LOG_COST_BYTES, type Sliced, type WorkBudget } from '../../log/work-budget.ts'
import { completeBatches } from '../batches.ts'
import { maySkipIdle } from '../fetch/idle-partitions.ts'
import type { Partition } from '../partition.ts'
import type { ReplicationQuota } from '../replication-quota.ts'
import type { RequestSlicer } from '../request-slicer.ts'
import type { StepRunner } from '../step-runner.ts'
import { isStorageFailure, type StorageFailure } from '../storage-failure.ts'
import { appendAsFollower } from './follower-append.ts'
import { resetFromLeader } from './follower-reset.ts'
import { truncationFor, truncateReplica } from './follower-truncation.ts'
import { RequestedPartitions, type PartitionFetchState } from './requested-partitions.ts'

/** The first Fetch version with the follower's broker epoch (KIP-903). */
const REPLICA_STATE_VERSION = 15
/** A fetch in flight for this long counts as a long poll, which a new partition may interrupt. */
const LONG_POLL_AFTER_MS = 10
/** A timer can fire early by a rounding error, so the next delay must not be zero. */
const MIN_DELAY_MS = 1
const UNKNOWN_OFFSET = -1

export interface FollowerFetcherOptions {
  readonly brokerId: BrokerId
  readonly brokerEpoch: () => number
  readonly fetchVersion: () => number
  readonly leaderId: BrokerId
  /** The leader's inter-broker address; null if unknown. */
  readonly leaderAddress: () => Address | null
  readonly clock: Clock
  readonly network: Network
  readonly settings: FetcherSettings
  /** The follower's replication throttle, which all fetchers of the broker share. */
  readonly quota: ReplicationQuota
  readonly steps: StepRunner
  readonly slicer: RequestSlicer
  readonly onStorageFailure: (partition: Partition, error: StorageFailure) => void
  /** Makes the recovery point of a truncated log durable. */
  readonly afterTruncation: (partition: Partition, done: (isDurable: boolean) => void) => void
}

/** The replica.fetch.* settings of a broker. */
export interface FetcherSettings {
  readonly waitMaxMs: number
  readonly minBytes: number
  readonly responseMaxBytes: number
  readonly partitionMaxBytes: number
  readonly backoffMs: number
  readonly requestTimeoutMs: number
}

type PartitionResponse = Pick<
  FetchResponse['responses'][number]['partitions'][number],
  'errorCode' | 'divergingEpoch' | 'records' | 'highWatermark' | 'logStartOffset'
>

const UNCHANGED = {
  errorCode: ErrorCode.NONE,
  divergingEpoch: { epoch: -1, endOffset: -1 },
  records: null,
} as const

/**
 * Replicates all partitions that this broker follows from one leader, with one request in flight
 * and an incremental fetch session (KIP-227). It truncates a log when the leader reports a
 * diverging epoch. A partition error delays that partition by replica.fetch.backoff.ms, and a
 * connection error delays all of them. New metadata resolves most errors.
 */
export class FollowerFetcher {
  readonly #options: FollowerFetcherOptions
  readonly #partitions = new Map<string, PartitionFetchState>()
  readonly #session = new FetchSessionClient()
  #connection: ClientConnection | null = null
  /** The partitions and fetch offsets of the request in flight. */
  #inFlight: RequestedPartitions | null = null
  /** Whether a partition has been added, removed or paused since a request listed all of them. */
  #isListStale = false
  #sentAtMs = 0
  #retryAtMs = 0
  #timer: Timer | null = null
  #isClosed = false

  constructor(options: FollowerFetcherOptions) {
    this.#options = options
  }

  get size(): number {
    return this.#partitions.size
  }

  /** Adds a partition in its current leader epoch. Call `pump` to send a request. */
  add(partition: Partition): void {
    const before = this.#partitions.get(partition.key)
    const known = before?.partition === partition ? before : null
    if (known?.leaderEpoch === partition.leaderEpoch) return
    this.#isListStale = true
    this.#partitions.set(partition.key, {
      partition,
      leaderEpoch: partition.leaderEpoch,
      retryAtMs: 0,
      isResetting: false,
      isThrottled: false,
      leaderHighWatermark: known?.leaderHighWatermark ?? UNKNOWN_OFFSET,
      leaderLogStartOffset: known?.leaderLogStartOffset ?? UNKNOWN_OFFSET,
    })
  }

  remove(key: string): void {
    this.#isListStale = true
    this.#partitions.delete(key)
  }

  /** The leader's registration changed. Clears backoffs and reconnects if its address changed. */
  onLeaderChanged(): void {
    const address = this.#options.leaderAddress()
    const current = this.#connection?.address
    const isSame = current?.host === address?.host && current?.port === address?.port
    if (!isSame) this.#disconnect()
    this.#retryAtMs = 0
    for (const fetched of this.#partitions.values()) fetched.retryAtMs = 0
    this.pump()
  }

  /** The replication throttle has ended, so abandon a long poll that lacks its partitions. */
  onThrottleReleased(): void {
    const isWaiting = [...this.#partitions.values()].some(({ isThrottled }) => isThrottled)
    if (!isWaiting) return
    if (this.#inFlight !== null) this.#disconnect()
    this.pump()
  }

  close(): void {
    this.#isClosed = true
    this.#partitions.clear()
    this.#disconnect()
    this.#cancelTimer()
  }

  /** Sends a fetch if a partition is due, and otherwise sets a timer. */
  pump(): void {
    if (this.#isClosed || this.#partitions.size === 0) return this.#cancelTimer()
    const nowMs = this.#options.clock.monoMs()
    if (this.#inFlight !== null) return this.#interruptLater(nowMs)
    const due = [...this.#partitions.values()].filter(
      (fetched) => !fetched.isResetting && fetched.retryAtMs <= nowMs && !this.#throttle(fetched),
    )
    if (this.#retryAtMs <= nowMs && due.length > 0) this.#send(due, nowMs)
    else this.#pumpAt(this.#nextRetryMs(nowMs), nowMs)
  }

  /** Updates and returns `isThrottled`. A replica that has caught up is about to join the ISR. */
  #throttle(fetched: PartitionFetchState): boolean {
    const { quota, brokerId } = this.#options
    const { partition, leaderHighWatermark } = fetched
    fetched.isThrottled =
      quota.isEnabled &&
      (leaderHighWatermark === UNKNOWN_OFFSET ||
        partition.log.logEndOffset < leaderHighWatermark) &&
      quota.holdsBack(partition, brokerId)
    return fetched.isThrottled
  }

  #send(due: readonly PartitionFetchState[], nowMs: number): void {
    const connection = this.#connect()
    if (connection === null) {
      this.#retryAtMs = nowMs + this.#options.settings.backoffMs
      return this.#pumpAt(this.#retryAtMs, nowMs)
    }

    const requested = new RequestedPartitions(nowMs)
    const targets = requested.update(due, this.#options.settings.partitionMaxBytes)
    this.#isListStale = due.length < this.#partitions.size
    this.#fetch(connection, requested, this.#session.next(targets))
  }

  /** Follows an incremental response. If it can, it visits only the partitions that were returned. */
  #sendNext(
    requested: RequestedPartitions,
    returned: ReadonlyMap<PartitionFetchState, PartitionResponse>,
  ): void {
    const { clock, quota, settings } = this.#options
    const connection = this.#connection
    const listAgeMs = clock.monoMs() - requested.listedAtMs
    const keepsList =
      maySkipIdle(this.#partitions.size, listAgeMs, settings.waitMaxMs) &&
      !(this.#isListStale || this.#session.isFull || quota.isEnabled) &&
      this.#inFlight === null
    if (!keepsList || connection === null || connection.state === 'closed') return this.pump()

    const targets = requested.update([...returned.keys()], settings.partitionMaxBytes)
    this.#fetch(connection, requested, this.#session.nextChanged(targets))
  }

  #fetch(
    connection: ClientConnection,
    requested: RequestedPartitions,
    session: SessionFields,
  ): void {
    this.#cancelTimer()
    this.#inFlight = requested
    this.#sentAtMs = this.#options.clock.monoMs()
    const { requestTimeoutMs } = this.#options.settings
    const version = this.#options.fetchVersion()
    connection.request(
      fetchApi,
      version,
      this.#request(version, session),
      requestTimeoutMs,
      (error, response) => {
        if (this.#inFlight !== requested || this.#isClosed) return
        this.#inFlight = null
        this.#options.steps.run(() => this.#onResponse(requested, error, response))
      },
    )
  }

  #onResponse(
    requested: RequestedPartitions,
    error: Error | null,
    response: FetchResponse | null,
  ): void {
    if (error !== null || response === null) return this.#onLost()
    const isIncremental = !this.#session.isFull
    if (!this.#session.onResponse(response)) {
      // After a session error, start a new session immediately. Other errors need a backoff.
      return isSessionError(response.errorCode) && isIncremental ? this.pump() : this.#onLost()
    }
    this.#options.slicer.run((budget) => this.#apply(requested, response, isIncremental, budget))
  }

  *#apply(
    requested: RequestedPartitions,
    { responses }: FetchResponse,
    isIncremental: boolean,
    budget: WorkBudget,
  ): Sliced<void> {
    const returned = new Map<PartitionFetchState, PartitionResponse>()
    for (const topic of responses) {
      for (const data of topic.partitions) {
        const fetched = requested.find(topic.topicId, data.partitionIndex)
        if (fetched !== undefined) returned.set(fetched, data)
      }
    }
    let isBorrowed = true
    for (const fetched of returned.keys()) {
      if (budget.isSpent && this.#inFlight === null) {
        if (isBorrowed) copyRecords(returned)
        isBorrowed = false
        // The request counts as in flight during the pause. A disconnect abandons the rest.
        this.#inFlight = requested
        yield
        if (this.#inFlight !== requested) return
        this.#inFlight = null
      }
      const data = returned.get(fetched) as PartitionResponse
      budget.spend(costOf(fetched.partition, data))
      this.#processPartition(fetched, requested.offsets.get(fetched) ?? -1, data)
    }
    if (!isIncremental) return this.pump()

    this.#processOmitted(requested, returned)
    this.#sendNext(requested, returned)
  }

  #onLost(): void {
    this.#session.onLost()
    this.#disconnect()
    this.#retryAtMs = this.#options.clock.monoMs() + this.#options.settings.backoffMs
    this.pump()
  }

  /**
   * A partition omitted from an incremental response is unchanged. If its last response was
   * ignored, for example after an epoch change, the session restarts to get the offsets again.
   */
  #processOmitted(
    requested: RequestedPartitions,
    returned: ReadonlyMap<PartitionFetchState, PartitionResponse>,
  ): void {
    for (const fetched of requested.updated) {
      if (returned.has(fetched)) continue
      const offset = requested.offsets.get(fetched) ?? UNKNOWN_OFFSET
      const { leaderHighWatermark: highWatermark, leaderLogStartOffset: logStartOffset } = fetched
      if (highWatermark === UNKNOWN_OFFSET) this.#session.restart()
      else this.#processPartition(fetched, offset, { ...UNCHANGED, highWatermark, logStartOffset })
    }
  }

  #processPartition(
    fetched: PartitionFetchState,
    fetchOffset: Offset,
    data: PartitionResponse,
  ): void {
    try {
      this.#onData(fetched, fetchOffset, data)
    } catch (error) {
      if (!isStorageFailure(error)) throw error
      this.#options.onStorageFailure(fetched.partition, error)
    }
    // Every outcome other than an append leaves the high watermark unknown.
    if (fetched.leaderHighWatermark === UNKNOWN_OFFSET) this.#isListStale = true
  }

  #onData(fetched: PartitionFetchState, fetchOffset: Offset, data: PartitionResponse): void {
    const { partition } = fetched
    const current = this.#partitions.get(partition.key)
    // The leader will not repeat these offsets, so mark them unknown until they are applied.
    if (current !== undefined) current.leaderHighWatermark = UNKNOWN_OFFSET
    const isCurrent =
      current === fetched &&
      partition.leaderEpoch === fetched.leaderEpoch &&
      partition.log.logEndOffset === fetchOffset
    if (!isCurrent) return
    if (data.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) return this.#reset(fetched)
    if (data.errorCode !== ErrorCode.NONE) return this.#delay(fetched)
    if (data.divergingEpoch.epoch >= 0) {
      const { epoch, endOffset } = data.divergingEpoch
      truncateReplica(partition, truncationFor(partition.log, epoch, endOffset), 'diverging-epoch')
      return this.#pauseAfterTruncation(fetched)
    }
    const error = appendAsFollower(partition, {
      leaderEpoch: fetched.leaderEpoch,
      records: data.records === null ? null : completeBatches(data.records),
      highWatermark: data.highWatermark,
      logStartOffset: data.logStartOffset,
    })
    if (error !== ErrorCode.NONE) return this.#delay(fetched)
    fetched.leaderHighWatermark = data.highWatermark
    fetched.leaderLogStartOffset = data.logStartOffset
    if (data.records === null || data.records.length === 0) return
    this.#options.quota.record(partition, data.records.length)
    // Move the partition to the end, so that the response size limit cannot starve the others.
    this.#partitions.delete(partition.key)
    this.#partitions.set(partition.key, fetched)
  }

  /** Handles OFFSET_OUT_OF_RANGE by querying the leader's offsets and truncating. */
  #reset(fetched: PartitionFetchState): void {
    const connection = this.#connect()
    if (connection === null) return this.#delay(fetched)
    fetched.isResetting = true
    const { brokerId, settings } = this.#options
    const isCurrent = (): boolean =>
      !this.#isClosed &&
      this.#partitions.get(fetched.partition.key) === fetched &&
      fetched.partition.leaderEpoch === fetched.leaderEpoch
    resetFromLeader({
      connection,
      brokerId,
      partition: fetched.partition,
      timeoutMs: settings.requestTimeoutMs,
      isCurrent,
      steps: this.#options.steps,
      onStorageFailure: (error) => this.#options.onStorageFailure(fetched.partition, error),
      done: (isReset) => {
        if (isReset) return this.#pauseAfterTruncation(fetched)
        this.#resume(fetched, false)
      },
    })
  }

  #pauseAfterTruncation(fetched: PartitionFetchState): void {
    fetched.isResetting = true
    this.#options.afterTruncation(fetched.partition, (isDurable) => {
      if (!this.#isClosed) this.#resume(fetched, isDurable)
    })
  }

  #resume(fetched: PartitionFetchState, isSuccess: boolean): void {
    fetched.isResetting = false
    if (!isSuccess) this.#delay(fetched)
    this.pump()
  }

  #delay(fetched: PartitionFetchState): void {
    fetched.retryAtMs = this.#options.clock.monoMs() + this.#options.settings.backoffMs
  }

  /**
   * Abandons a long poll when a partition that is not part of it becomes due. Otherwise that
   * partition, and acks=all requests for it, would wait up to replica.fetch.wait.max.ms.
   */
  #interruptLater(nowMs: number): void {
    const requested = this.#inFlight
    let dueMs = Infinity
    // This loop runs very often and usually finds nothing, so it builds no array.
    for (const fetched of this.#partitions.values()) {
      const isExcluded = requested?.offsets.has(fetched) !== true && !fetched.isResetting
      if (isExcluded && !fetched.isThrottled) dueMs = Math.min(dueMs, fetched.retryAtMs)
    }
    this.#cancelTimer()
    if (dueMs === Infinity) return
    const delayMs = Math.max(0, Math.max(dueMs, this.#sentAtMs + LONG_POLL_AFTER_MS) - nowMs)
    this.#timer = this.#options.clock.after(delayMs, 'follower-fetcher.interrupt', () => {
      this.#timer = null
      if (this.#inFlight === requested) this.#disconnect()
      this.pump()
    })
  }

  #nextRetryMs(nowMs: number): number {
    const recheckMs = nowMs + this.#options.settings.backoffMs
    const open = [...this.#partitions.values()].filter(({ isResetting }) => !isResetting)
    const firstMs = open.reduce(
      (least, { retryAtMs, isThrottled }) => Math.min(least, isThrottled ? recheckMs : retryAtMs),
      Infinity,
    )
    return Math.max(this.#retryAtMs, firstMs)
  }

  #pumpAt(atMs: number, nowMs: number): void {
    this.#cancelTimer()
    if (atMs === Infinity) return
    const delayMs = Math.max(MIN_DELAY_MS, atMs - nowMs)
    this.#timer = this.#options.clock.after(delayMs, 'follower-fetcher.retry', () => {
      this.#timer = null
      this.pump()
    })
  }

  #cancelTimer(): void {
    if (this.#timer !== null) this.#options.clock.cancel(this.#timer)
    this.#timer = null
  }

  #connect(): ClientConnection | null {
    if (this.#connection !== null && this.#connection.state !== 'closed') return this.#connection
    const address = this.#options.leaderAddress()
    if (address === null) return null
    const { brokerId, network, clock } = this.#options
    this.#connection = new ClientConnection({
      network,
      clock,
      address,
      clientId: `broker-${brokerId}-fetcher-0`,
      borrowsResponses: true,
    })
    return this.#connection
  }

  /** Also abandons the request in flight, whose response will be ignored. */
  #disconnect(): void {
    const connection = this.#connection
    if (this.#inFlight !== null) this.#session.onLost()
    this.#connection = null
    this.#inFlight = null
    connection?.close()
  }

  #request(version: number, session: SessionFields): Input<FetchRequest> {
    const { settings, brokerId: replicaId, brokerEpoch } = this.#options
    return {
      ...(version >= REPLICA_STATE_VERSION
        ? { replicaState: { replicaId, replicaEpoch: brokerEpoch() } }
        : { replicaId }),
      maxWaitMs: settings.waitMaxMs,
      minBytes: settings.minBytes,
      maxBytes: settings.responseMaxBytes,
      isolationLevel: 0,
      ...session,
      rackId: '',
    }
  }
}

function costOf(partition: Partition, { divergingEpoch, records }: PartitionResponse): number {
  if (divergingEpoch.epoch >= 0) return LOG_COST_BYTES
  return records === null || records.length === 0 ? 0 : partition.appendCostBytes(records)
}

/** The connection reuses the memory of a response when its callback returns. */
function copyRecords(returned: Map<PartitionFetchState, PartitionResponse>): void {
  for (const [fetched, data] of returned) {
    if (data.records !== null)
      returned.set(fetched, { ...data, records: Buffer.from(data.records) })
  }
}
