import type { BrokerId, LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import { METADATA_TOPIC_ID, type Uuid } from '../../../src/base/uuid.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type {
  FetchPartition,
  FetchRequest,
  FetchResponse,
} from '../../../src/wire/messages/01-fetch.ts'
import type { Input } from '../../../src/wire/schema.ts'
import type { Leader } from './leader.ts'
import { METADATA_TOPIC } from '../../metadata/topic-name.ts'
import { METADATA_PARTITION, nodeEndpoints } from './quorum-messages.ts'
import type { RaftContext } from './raft-context.ts'
import type { EpochEnd } from './raft-log.ts'
import type { SnapshotId } from './snapshot-files.ts'

const TOPIC_ID_VERSION = 13
const REPLICA_STATE_VERSION = 15
const LEADER_HINT_VERSION = 12
const ENDPOINTS_VERSION = 16
/** Beyond this many waiting fetches, a fetch gets an immediate response. */
const MAX_WAITING = 1000
const EMPTY = Buffer.alloc(0)

type Respond = (response: Input<FetchResponse>) => void

interface Fetch {
  readonly version: number
  /** The listener that received the request, whose address of the leader it gets. */
  readonly listenerName: string
  readonly replicaId: BrokerId
  readonly directoryId: Uuid
  readonly epoch: LeaderEpoch
  readonly offset: Offset
  readonly lastEpoch: LeaderEpoch
  readonly maxBytes: number
  /** The replica's high watermark; `Infinity` before Fetch version 18 (KIP-1166). */
  readonly highWatermark: Offset
  readonly deadlineMs: number
  readonly respond: Respond
}

/**
 * Serves the log to followers and observers. A fetch with nothing to return waits for new records
 * or a higher high watermark. Each replica has at most one waiting fetch.
 */
export class FetchServer {
  readonly #context: RaftContext
  readonly #waiting = new Map<BrokerId, Fetch>()
  /** The leader state under which the waiting fetches arrived. */
  #leader: Leader | null = null

  constructor(context: RaftContext) {
    this.#context = context
  }

  handle(version: number, listenerName: string, request: FetchRequest, respond: Respond): void {
    const { clusterId } = this.#context
    if (request.clusterId !== null && request.clusterId !== clusterId) {
      return this.#respond(respond, { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID })
    }
    const partition = metadataPartition(version, request)
    if (partition === null) return this.#respond(respond, { errorCode: ErrorCode.INVALID_REQUEST })
    const fetch = { ...this.#fetchOf(version, request, partition, respond), listenerName }
    const errorCode = this.#validate(fetch, request.maxWaitMs)
    if (errorCode !== ErrorCode.NONE) {
      this.#context.events.emit('quorum.fetch-refused', { replica: fetch.replicaId, errorCode })
      return this.#respond(respond, this.#failure(fetch, errorCode))
    }
    this.#serve(fetch)
  }

  /** Completes the waiting fetches that are ready or expired. Returns the next poll time. */
  poll(nowMs: number): number {
    const { state, log } = this.#context
    let nextMs = Infinity
    for (const fetch of this.#waiting.values()) {
      const { replicaId } = fetch
      const leader = state.role === this.#leader ? this.#leader : null
      if (leader === null) {
        this.#waiting.delete(replicaId)
        this.#respond(fetch.respond, this.#failure(fetch, ErrorCode.NOT_LEADER_OR_FOLLOWER))
      } else if (
        log.endOffset > fetch.offset ||
        leader.highWatermark > fetch.highWatermark ||
        nowMs >= fetch.deadlineMs
      ) {
        this.#waiting.delete(replicaId)
        this.#respond(fetch.respond, this.#success(fetch, leader))
      } else {
        nextMs = Math.min(nextMs, fetch.deadlineMs)
      }
    }
    return nextMs
  }

  #serve(fetch: Fetch): void {
    const { state, log, clock } = this.#context
    const { role } = state
    if (role.kind !== 'leader') {
      return this.#respond(fetch.respond, this.#failure(fetch, ErrorCode.NOT_LEADER_OR_FOLLOWER))
    }
    const { replicaId, directoryId, offset } = fetch
    const key = { id: replicaId, directoryId }
    const nowMs = clock.monoMs()
    const snapshotId = log.snapshotFor(offset, fetch.lastEpoch)
    if (snapshotId !== null) {
      role.onVoterContact(key, nowMs)
      this.#context.events.emit('quorum.fetch-behind', {
        replica: replicaId,
        offset,
        ...snapshotId,
      })
      return this.#respond(fetch.respond, this.#success(fetch, role, { snapshotId }))
    }
    const divergence = log.divergenceFrom(offset, fetch.lastEpoch)
    if (divergence !== null) {
      role.onVoterContact(key, nowMs)
      this.#context.events.emit('quorum.fetch-diverging', { replica: replicaId, ...divergence })
      return this.#respond(
        fetch.respond,
        this.#success(fetch, role, { divergingEpoch: divergence }),
      )
    }
    if (replicaId >= 0) {
      const progress = {
        fetchOffset: offset,
        leaderEndOffset: log.endOffset,
        nowMs,
        timestampMs: Math.floor(clock.wallMs()),
      }
      const isAdvanced = role.onFetch(key, progress)
      if (isAdvanced) log.updateHighWatermark(role.highWatermark)
    }
    const hasUpdate = log.endOffset > offset || role.highWatermark > fetch.highWatermark
    const hasCapacity = this.#waiting.size < MAX_WAITING || this.#waiting.has(replicaId)
    const mayWait = replicaId >= 0 && fetch.deadlineMs > nowMs && hasCapacity
    if (hasUpdate || !mayWait) return this.#respond(fetch.respond, this.#success(fetch, role))
    this.#delay(fetch, role)
  }

  #delay(fetch: Fetch, leader: Leader): void {
    this.#leader = leader
    const replaced = this.#waiting.get(fetch.replicaId)
    this.#waiting.delete(fetch.replicaId)
    this.#waiting.set(fetch.replicaId, fetch)
    if (replaced !== undefined) {
      this.#respond(replaced.respond, this.#success(replaced, leader))
    }
  }

  #fetchOf(
    version: number,
    request: FetchRequest,
    partition: FetchPartition,
    respond: Respond,
  ): Omit<Fetch, 'listenerName'> {
    const replicaId =
      version >= REPLICA_STATE_VERSION ? request.replicaState.replicaId : request.replicaId
    return {
      version,
      replicaId,
      directoryId: partition.replicaDirectoryId,
      epoch: partition.currentLeaderEpoch,
      offset: partition.fetchOffset,
      lastEpoch: partition.lastFetchedEpoch,
      // Kafka's nodes leave the partition's own limit at 0.
      maxBytes: Math.max(0, request.maxBytes),
      highWatermark: partition.highWatermark,
      deadlineMs: this.#context.clock.monoMs() + request.maxWaitMs,
      respond,
    }
  }

  #validate(fetch: Fetch, maxWaitMs: number): ErrorCode {
    const { state, nodeId } = this.#context
    const isNegative = fetch.offset < 0 || fetch.lastEpoch < 0 || fetch.epoch < 0 || maxWaitMs < 0
    if (isNegative || fetch.replicaId === nodeId) return ErrorCode.INVALID_REQUEST
    if (fetch.epoch < state.epoch) return ErrorCode.FENCED_LEADER_EPOCH
    if (fetch.epoch > state.epoch) return ErrorCode.UNKNOWN_LEADER_EPOCH
    if (state.role.kind !== 'leader') return ErrorCode.NOT_LEADER_OR_FOLLOWER
    return ErrorCode.NONE
  }

  /** A consumer, which has no replica id, sees only committed records. */
  #success(
    fetch: Fetch,
    leader: Leader,
    redirect: { divergingEpoch: EpochEnd } | { snapshotId: SnapshotId } | null = null,
  ): Input<FetchResponse> {
    const { log } = this.#context
    const limit = fetch.replicaId >= 0 ? log.endOffset : log.highWatermark
    const records = redirect === null ? log.read(fetch.offset, limit, fetch.maxBytes) : EMPTY
    return this.#response(fetch, {
      errorCode: ErrorCode.NONE,
      highWatermark: leader.highWatermark,
      lastStableOffset: leader.highWatermark,
      logStartOffset: log.startOffset,
      ...redirect,
      records,
    })
  }

  #failure(fetch: Fetch, errorCode: ErrorCode): Input<FetchResponse> {
    return this.#response(fetch, {
      errorCode,
      highWatermark: -1,
      lastStableOffset: -1,
      logStartOffset: -1,
      records: EMPTY,
    })
  }

  #response(
    fetch: Fetch,
    result: Input<FetchResponse['responses'][number]['partitions'][number]>,
  ): Input<FetchResponse> {
    const { state, membership } = this.#context
    const { version } = fetch
    const currentLeader = { leaderId: state.leaderId, leaderEpoch: state.epoch }
    const hint = version >= LEADER_HINT_VERSION ? { currentLeader } : {}
    const partition = { partitionIndex: METADATA_PARTITION, ...hint, ...result }
    const topic = { topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID, partitions: [partition] }
    if (version < ENDPOINTS_VERSION) return { responses: [topic] }

    const address = membership.addressOf(state.leaderId, fetch.listenerName)
    return { responses: [topic], ...nodeEndpoints(state.leaderId, address) }
  }

  #respond(respond: Respond, response: Input<FetchResponse>): void {
    this.#context.output(() => respond(response))
  }
}

function metadataPartition(version: number, request: FetchRequest): FetchPartition | null {
  const [topic, ...otherTopics] = request.topics
  if (topic === undefined || otherTopics.length > 0) return null
  const isMetadataTopic =
    version >= TOPIC_ID_VERSION
      ? topic.topicId === METADATA_TOPIC_ID
      : topic.topic === METADATA_TOPIC
  const [partition, ...otherPartitions] = topic.partitions
  if (!isMetadataTopic || partition === undefined || otherPartitions.length > 0) return null
  return partition.partition === METADATA_PARTITION ? partition : null
}
