import type { Config } from '../../base/config-def.ts'
import { ConnectionError } from '../../base/errors.ts'
import { getOrInsert } from '../../base/get-or-insert.ts'
import type { BrokerId, LeaderEpoch, Offset } from '../../base/ids.ts'
import { topicPartitionKey } from '../../base/topic-partition.ts'
import { ZERO_UUID } from '../../base/uuid.ts'
import type { Timer } from '../../ports/clock.ts'
import { ErrorCode, isRetriable } from '../../wire/error-codes.ts'
import {
  fetchApi,
  type FetchRequest,
  type FetchResponse,
  type PartitionData,
} from '../../wire/messages/01-fetch.ts'
import type { Input } from '../../wire/schema.ts'
import type { FetchMetrics } from '../client-metrics.ts'
import type { Cluster } from '../network/cluster.ts'
import type { ConsumerRecord, RecordFactory } from './consumer-record.ts'
import { FetchSessionClient, isSessionError } from './fetch-session.ts'
import { FetchedData } from './fetched-data.ts'
import { isRetriableError, KafkaError, needsMetadata } from '../kafka-error.ts'
import type { MetadataUpdater } from '../network/metadata-updater.ts'
import type { IsolationLevel } from './offset-lookup.ts'
import { currentLogOf, isOfDeletedTopic, needsValidation } from './position-validation.ts'
import { backoffMs } from '../retry.ts'
import type { AssignedPartition, LeaderLog, SubscriptionState } from './subscription-state.ts'

/** Fetch uses topic IDs from v13. */
const LAST_VERSION_WITH_NAMES = 12
const FIRST_VERSION_WITH_LAST_EPOCH = 12

export interface FetcherSettings {
  readonly isolation: IsolationLevel
  readonly minBytes: number
  readonly maxBytes: number
  readonly maxWaitMs: number
  readonly partitionMaxBytes: number
  readonly checksCrcs: boolean
  /** `client.rack`, or '' if unset. */
  readonly rackId: string
  /** How long a preferred read replica stays valid (`metadata.max.age.ms`). */
  readonly preferredReplicaMs: number
  /**
   * Replaces `maxWaitMs` while some partition cannot be fetched, so that a long poll does not delay
   * its next fetch. Without it, idle partitions are not fetched while others have buffered data.
   */
  readonly partialWaitMs?: number
}

export function fetcherSettingsOf(config: Config): FetcherSettings {
  return {
    isolation: config.string('isolation.level') as IsolationLevel,
    minBytes: config.int('fetch.min.bytes'),
    maxBytes: config.int('fetch.max.bytes'),
    maxWaitMs: config.int('fetch.max.wait.ms'),
    partitionMaxBytes: config.int('max.partition.fetch.bytes'),
    checksCrcs: config.boolean('check.crcs'),
    rackId: config.string('client.rack'),
    preferredReplicaMs: config.long('metadata.max.age.ms'),
  }
}

/** The outcome of a Fetch for one partition. */
export interface FetchAttempt extends FetchPosition {
  readonly error: Error | null
  /** Null if the request failed, or if an incremental response omits the unchanged partition. */
  readonly result: PartitionData | null
}

export interface FetcherOptions {
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly subscription: SubscriptionState
  readonly settings: FetcherSettings
  readonly metrics: FetchMetrics
  /** Called when a response arrives or a retry is due. The owner then calls `take` and `send`. */
  readonly onProgress: () => void
  readonly onOutOfRange: (state: AssignedPartition, error: KafkaError) => void
  /**
   * Called when the leader's log differs from the fetched records, from `offset` on. Without it,
   * positions are validated neither after an election nor when their topic has been re-created.
   */
  readonly onTruncated?: (state: AssignedPartition, offset: Offset, epoch: LeaderEpoch) => void
  readonly onError: (error: Error) => void
  /** Sees every attempt before the fetcher handles it, even if the position has since changed. */
  readonly observer?: (attempt: FetchAttempt) => void
  /** Creates the records of batches with magic 2. Default: `plainRecord`. */
  readonly createRecord?: RecordFactory
}

interface FetchPosition {
  readonly state: AssignedPartition
  readonly offset: number
  /** The preferred read replica that the request goes to, or null for the leader. */
  readonly follower: BrokerId | null
  readonly log: LeaderLog
  /** The epoch of the record before `offset` if the leader must validate it, or else -1. */
  readonly lastFetchedEpoch: LeaderEpoch
}

/**
 * Prefetches the partitions that have a position and no buffered data, with one fetch session
 * (KIP-227) and at most one request in flight per broker. Uses the preferred read replica until it
 * fails or expires (KIP-392).
 */
export class Fetcher {
  readonly #options: FetcherOptions
  readonly #validates: boolean
  readonly #busy = new Set<BrokerId>()
  readonly #sessions = new Map<BrokerId, FetchSessionClient>()
  readonly #throttledUntilMs = new Map<BrokerId, number>()
  /** The assignment that each buffer was fetched for. */
  readonly #owners = new WeakMap<FetchedData, AssignedPartition>()
  #buffered: FetchedData[] = []
  #timer: Timer | null = null
  #isClosed = false

  constructor(options: FetcherOptions) {
    this.#options = options
    this.#validates = options.onTruncated !== undefined
  }

  get requestsInFlight(): number {
    return this.#busy.size
  }

  /** Returns up to `limit` buffered records and advances the positions. Throws on corrupt data. */
  take(limit: number): readonly ConsumerRecord[] {
    const taken: ConsumerRecord[] = []
    for (const data of [...this.#buffered]) {
      if (taken.length >= limit) break
      const state = this.#stateOf(data)
      if (state === null) this.#drop(data)
      else if (!state.isPaused && !this.#takeFrom(data, state, limit - taken.length, taken)) break
    }
    return taken
  }

  /** Like `take`, for one partition. Returns null if it has no buffered data. */
  takePartition(state: AssignedPartition, limit: number): readonly ConsumerRecord[] | null {
    const data = this.#buffered.find((each) => this.#owners.get(each) === state)
    if (data === undefined) return null
    const taken: ConsumerRecord[] = []
    this.#takeFrom(data, state, limit, taken)
    return taken
  }

  send(): void {
    if (this.#isClosed) return
    const positions = new Map<BrokerId, FetchPosition[]>()
    const withBuffers = new Set<BrokerId>()
    const recreated: AssignedPartition[] = []
    const { metadata } = this.#options.cluster
    const nowMs = this.#nowMs()
    let isStale = false
    let wakeAtMs = Infinity
    for (const state of this.#options.subscription.assigned) {
      if (state.isPaused || state.position === null) continue
      if (this.#hasBuffer(state)) {
        withBuffers.add(state.preferredReplica?.id ?? this.#leaderOf(state))
        continue
      }
      if (this.#validates && isOfDeletedTopic(metadata, state)) {
        recreated.push(state)
        continue
      }

      const log = currentLogOf(metadata, state)
      const lastFetchedEpoch =
        this.#validates && needsValidation(state, log) ? state.positionEpoch : -1
      // A follower that lacks the record may only be lagging.
      if (lastFetchedEpoch >= 0) state.preferredReplica = null

      const leader = this.#selectReadReplica(state, nowMs)
      const follower = state.preferredReplica?.id ?? null
      if (leader < 0 || !this.#options.cluster.canReach(leader)) isStale = true
      else if (!this.#busy.has(leader)) {
        const notBeforeMs = Math.max(state.fetchAfterMs, this.#throttledUntilMs.get(leader) ?? 0)
        if (notBeforeMs > nowMs) wakeAtMs = Math.min(wakeAtMs, notBeforeMs)
        else
          positions.set(leader, [
            ...(positions.get(leader) ?? []),
            { state, offset: state.position, follower, log, lastFetchedEpoch },
          ])
      }
    }
    const { maxWaitMs, partialWaitMs } = this.#options.settings
    const isPartial = withBuffers.size > 0 || isStale || wakeAtMs < Infinity
    const waitMs = isPartial ? Math.min(maxWaitMs, partialWaitMs ?? Infinity) : maxWaitMs
    for (const [leader, list] of positions) {
      // A fetch of only idle partitions would occupy the connection for `fetch.max.wait.ms`, and
      // the buffered partitions could not be fetched again until it returned.
      const wouldBlock = withBuffers.has(leader) && list.every((each) => this.#isIdle(each))
      if (!wouldBlock || partialWaitMs !== undefined) this.#fetch(leader, list, waitMs)
    }
    if (isStale) {
      this.#options.updater.requestUpdate()
      wakeAtMs = Math.min(wakeAtMs, nowMs + this.#options.cluster.retryBackoff.baseMs)
    }
    if (wakeAtMs < Infinity) this.#wakeAt(wakeAtMs - nowMs)

    for (const state of recreated) {
      const problem = `topic "${state.topic}" was re-created before offset ${state.position} was fetched`
      this.#options.onOutOfRange(state, new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, problem))
    }
    if (recreated.length > 0) this.#wakeAt(0)
  }

  /** Drops a partition's buffered data, for example after a seek. */
  discard(topic: string, partition: number): void {
    this.#buffered = this.#buffered.filter(
      (data) => data.topic !== topic || data.partition !== partition,
    )
  }

  discardUnassigned(): void {
    this.#buffered = this.#buffered.filter((data) => this.#stateOf(data) !== null)
  }

  close(): void {
    this.#isClosed = true
    this.#buffered = []
    if (this.#timer !== null) this.#options.cluster.ports.clock.cancel(this.#timer)
  }

  /** Throws on corrupt data, or returns false if `taken` has records to deliver first. */
  #takeFrom(
    data: FetchedData,
    state: AssignedPartition,
    limit: number,
    taken: ConsumerRecord[],
  ): boolean {
    let records: readonly ConsumerRecord[]
    try {
      records = data.take(limit)
    } catch (error) {
      this.#drop(data)
      if (taken.length === 0) throw error
      return false
    }
    taken.push(...records)
    if (records.length < limit) this.#drop(data)
    state.position = data.nextOffset
    state.positionEpoch = data.lastEpoch
    return true
  }

  #fetch(leader: BrokerId, positions: readonly FetchPosition[], maxWaitMs: number): void {
    const { cluster, settings } = this.#options
    const sentAtMs = this.#nowMs()
    this.#busy.add(leader)
    const session = getOrInsert(this.#sessions, leader, () => new FetchSessionClient())
    const hasIds = positions.every(({ state }) => this.#topicId(state.topic) !== ZERO_UUID)
    const call = {
      api: fetchApi,
      timeoutMs: Math.max(cluster.requestTimeoutMs, settings.maxWaitMs + 1000),
      limits: hasIds ? {} : { max: LAST_VERSION_WITH_NAMES },
      body: (version: number) => this.#body(session, positions, maxWaitMs, version),
    }
    cluster.request(leader, 'fetch', call, (error, response) => {
      this.#busy.delete(leader)
      if (this.#isClosed) return
      if (error !== null || response === null) {
        session.onLost()
        this.#onRequestFailed(positions, error)
      } else {
        this.#options.metrics.onResponse(this.#nowMs() - sentAtMs, response.throttleTimeMs)
        this.#options.metrics.fetchBytes.add(recordBytesOf(response))
        this.#onResponse(leader, session, positions, response)
      }
      this.#options.onProgress()
    })
  }

  #body(
    session: FetchSessionClient,
    positions: readonly FetchPosition[],
    maxWaitMs: number,
    version: number,
  ): Input<FetchRequest> {
    const { settings, cluster } = this.#options
    const canValidate = version >= FIRST_VERSION_WITH_LAST_EPOCH
    const isValidating = canValidate && positions.some((each) => each.lastFetchedEpoch >= 0)

    const targets = positions.map(({ state, offset, log, lastFetchedEpoch }) => {
      // The metadata may have changed during the connection's setup, without a validation.
      const { topicId, leaderEpoch } = this.#validates ? log : currentLogOf(cluster.metadata, state)
      return {
        topic: state.topic,
        topicId,
        partition: state.partition,
        currentLeaderEpoch: leaderEpoch,
        fetchOffset: offset,
        lastFetchedEpoch: canValidate ? lastFetchedEpoch : -1,
        logStartOffset: -1,
        partitionMaxBytes: settings.partitionMaxBytes,
      }
    })
    return {
      maxWaitMs,
      minBytes: settings.minBytes,
      maxBytes: settings.maxBytes,
      isolationLevel: settings.isolation === 'read_committed' ? 1 : 0,
      // With a rack, the leader would name a preferred read replica instead of validating.
      rackId: isValidating ? '' : settings.rackId,
      ...session.next(targets),
    }
  }

  #onRequestFailed(positions: readonly FetchPosition[], error: Error | null): void {
    for (const position of positions) {
      this.#options.observer?.({ ...position, error, result: null })
      position.state.preferredReplica = null
      this.#backOff(position.state)
    }
    this.#options.updater.requestUpdate()
    if (error !== null && !isRetriableError(error)) this.#options.onError(error)
  }

  #onResponse(
    leader: BrokerId,
    session: FetchSessionClient,
    positions: readonly FetchPosition[],
    response: FetchResponse,
  ): void {
    const { cluster } = this.#options
    if (response.throttleTimeMs > 0) {
      this.#throttledUntilMs.set(leader, this.#nowMs() + response.throttleTimeMs)
    }
    const isIncremental = !session.isFull
    if (!session.onResponse(response)) {
      // A lost session, for example after a broker restart, only requires a full fetch.
      if (isIncremental && isSessionError(response.errorCode)) return
      return this.#onRequestFailed(positions, new KafkaError(response.errorCode))
    }
    for (const node of response.nodeEndpoints) {
      cluster.addNode({ id: node.nodeId, host: node.host, port: node.port, rack: node.rack })
    }
    const results = this.#resultsByPartition(response)
    for (const position of positions) {
      const { state, offset } = position
      const result = results.get(topicPartitionKey(state.topic, state.partition))
      this.#options.observer?.(attemptOf(position, result ?? null, isIncremental))
      const isCurrent = this.#options.subscription.isCurrent(state) && state.position === offset
      if (!isCurrent) continue
      if (result === undefined) {
        // An incremental response omits unchanged partitions.
        if (isIncremental) onAccepted(position)
        else this.#backOff(state)
      } else if (result.errorCode !== ErrorCode.NONE) this.#onPartitionError(leader, state, result)
      else if (result.divergingEpoch.epoch >= 0) this.#onDiverging(position, result)
      else this.#onData(position, result)
    }
  }

  #resultsByPartition(response: FetchResponse): ReadonlyMap<string, PartitionData> {
    const { metadata } = this.#options.cluster
    const results = new Map<string, PartitionData>()
    for (const topic of response.responses) {
      const isById = topic.topicId !== ZERO_UUID
      const name = isById ? metadata.topicName(topic.topicId) : topic.topic
      for (const each of topic.partitions) {
        if (name !== null) results.set(topicPartitionKey(name, each.partitionIndex), each)
      }
    }
    return results
  }

  #onDiverging({ state, offset }: FetchPosition, { divergingEpoch }: PartitionData): void {
    const { epoch, endOffset } = divergingEpoch

    // A position from ListOffsets may have an epoch in which nothing was written.
    if (endOffset >= offset) state.positionEpoch = epoch
    else this.#options.onTruncated?.(state, endOffset, epoch)
  }

  #onData(position: FetchPosition, result: PartitionData): void {
    const { settings } = this.#options
    const { state, offset } = position
    onAccepted(position)
    state.highWatermark = result.highWatermark
    // Older brokers report no last stable offset unless it can differ for this consumer.
    state.lastStableOffset =
      result.lastStableOffset < 0 ? result.highWatermark : result.lastStableOffset
    state.logStartOffset = result.logStartOffset
    if (result.preferredReadReplica >= 0) {
      const untilMs = this.#nowMs() + settings.preferredReplicaMs
      state.preferredReplica = { id: result.preferredReadReplica, untilMs }
    }
    if (result.records === null || result.records.length === 0) return
    this.discard(state.topic, state.partition)
    const data = new FetchedData({
      topic: state.topic,
      partition: state.partition,
      records: result.records,
      fetchOffset: offset,
      abortedTransactions:
        settings.isolation === 'read_committed' ? (result.abortedTransactions ?? []) : null,
      checksCrcs: settings.checksCrcs,
      createRecord: this.#options.createRecord,
    })
    this.#owners.set(data, state)
    this.#buffered.push(data)
  }

  #onPartitionError(source: BrokerId, state: AssignedPartition, result: PartitionData): void {
    const code = result.errorCode
    state.preferredReplica = null
    const name = topicPartitionKey(state.topic, state.partition)
    const error = new KafkaError(code, `fetching ${name} at offset ${state.position}`)
    // A follower may be lagging, so only the leader's OFFSET_OUT_OF_RANGE resets the position.
    const isLeader = source === this.#leaderOf(state)
    if (code === ErrorCode.OFFSET_OUT_OF_RANGE && !isLeader) return
    if (code === ErrorCode.OFFSET_OUT_OF_RANGE) return this.#options.onOutOfRange(state, error)
    const { leaderId, leaderEpoch } = result.currentLeader
    const { metadata } = this.#options.cluster
    if (metadata.updateLeader(state.topic, state.partition, leaderId, leaderEpoch)) return
    this.#backOff(state)
    if (needsMetadata(code) || code === ErrorCode.UNKNOWN_LEADER_EPOCH) {
      this.#options.updater.requestUpdate()
    }
    if (!isRetriable(code)) this.#options.onError(error)
  }

  #backOff(state: AssignedPartition): void {
    const { cluster } = this.#options
    state.fetchFailures += 1
    const delayMs = backoffMs(state.fetchFailures, cluster.retryBackoff, cluster.ports.random)
    state.fetchAfterMs = this.#nowMs() + delayMs
  }

  #wakeAt(delayMs: number): void {
    const { clock } = this.#options.cluster.ports
    if (this.#timer !== null) clock.cancel(this.#timer)
    this.#timer = clock.after(delayMs, 'client.fetch.retry', () => {
      this.#timer = null
      this.#options.onProgress()
    })
  }

  /** Whether the last response reported no records beyond the position. */
  #isIdle({ state, offset }: FetchPosition): boolean {
    const isCommitted = this.#options.settings.isolation === 'read_committed'
    const end = isCommitted ? state.lastStableOffset : state.highWatermark
    return end >= 0 && offset >= end
  }

  #hasBuffer(state: AssignedPartition): boolean {
    return this.#buffered.some(
      (data) => data.topic === state.topic && data.partition === state.partition,
    )
  }

  /** A partition that is assigned again resumes from its committed offset, not from the buffer. */
  #stateOf(data: FetchedData): AssignedPartition | null {
    const state = this.#owners.get(data)
    return state !== undefined && this.#options.subscription.isCurrent(state) ? state : null
  }

  #drop(data: FetchedData): void {
    this.#buffered = this.#buffered.filter((each) => each !== data)
  }

  /** Returns the preferred read replica while it is usable, and otherwise the leader. */
  #selectReadReplica(state: AssignedPartition, nowMs: number): BrokerId {
    const { preferredReplica } = state
    if (preferredReplica === null) return this.#leaderOf(state)
    const { cluster } = this.#options
    const isUsable =
      preferredReplica.untilMs > nowMs && cluster.metadata.nodes.has(preferredReplica.id)
    if (isUsable) return preferredReplica.id
    if (preferredReplica.untilMs > nowMs) this.#options.updater.requestUpdate()
    state.preferredReplica = null
    return this.#leaderOf(state)
  }

  #leaderOf(state: AssignedPartition): BrokerId {
    const { metadata } = this.#options.cluster
    return metadata.partition(state.topic, state.partition)?.leader ?? -1
  }

  #topicId(topic: string): string {
    return this.#options.cluster.metadata.topic(topic)?.id ?? ZERO_UUID
  }

  #nowMs(): number {
    return this.#options.cluster.ports.clock.monoMs()
  }
}

function onAccepted({ state, log }: FetchPosition): void {
  state.fetchFailures = 0
  state.validIn = log
}

function attemptOf(
  position: FetchPosition,
  result: PartitionData | null,
  isIncremental: boolean,
): FetchAttempt {
  if (result === null) {
    const error = isIncremental ? null : new ConnectionError('the response omits the partition')
    return { ...position, error, result }
  }
  const error = result.errorCode === ErrorCode.NONE ? null : new KafkaError(result.errorCode)
  return { ...position, error, result }
}

function recordBytesOf(response: FetchResponse): number {
  let bytes = 0
  for (const { partitions } of response.responses) {
    for (const { records } of partitions) bytes += records?.length ?? 0
  }
  return bytes
}
