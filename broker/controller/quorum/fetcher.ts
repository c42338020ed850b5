import { present } from '../../../src/base/assert.ts'
import { TimeoutError } from '../../../src/base/errors.ts'
import type { BrokerId } from '../../../src/base/ids.ts'
import { METADATA_TOPIC_ID } from '../../../src/base/uuid.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import {
  fetchApi,
  type FetchRequest,
  type FetchResponse,
  type PartitionData,
} from '../../../src/wire/messages/01-fetch.ts'
import type { Input } from '../../../src/wire/schema.ts'
import type { Follower } from './follower.ts'
import { handleCommonResponse } from './leader-discovery.ts'
import { METADATA_PARTITION } from './quorum-messages.ts'
import { electionBackoffMs, type RaftContext } from './raft-context.ts'
import { MAX_READ_BYTES } from './raft-log.ts'
import { SnapshotFetcher } from './snapshot-fetcher.ts'
import type { Unattached } from './unattached.ts'

const FETCH_VERSION = 18
/** A voter starts a pre-vote after this many consecutive failed fetches. */
const MAX_FAILED_FETCHES = 2

/**
 * Fetches from the leader, one request at a time, or from any voter to discover the leader. The
 * fetch offset acknowledges all earlier records, so a voter sends the next fetch only after its log
 * is durable (KIP-595).
 */
export class QuorumFetcher {
  readonly #context: RaftContext
  /** The role that sent the in-flight fetch. Records are ignored if the role has changed. */
  #inFlightFor: Unattached | Follower | null = null
  #readyAtMs = -Infinity
  #lastRole: Unattached | Follower | null = null
  readonly #snapshots: SnapshotFetcher

  constructor(context: RaftContext) {
    this.#context = context
    this.#snapshots = new SnapshotFetcher(context)
  }

  /** Sends the next fetch if it is due. Returns the next poll time. */
  poll(role: Unattached | Follower, nowMs: number): number {
    const { log, state } = this.#context
    if (this.#lastRole !== role) {
      this.#lastRole = role
      this.#readyAtMs = role.kind === 'unattached' ? nowMs + this.#initialDelayMs() : nowMs
    }
    if (this.#inFlightFor === role) return Infinity
    if (state.isVoter && log.durableEnd < log.endOffset) return Infinity
    if (nowMs < this.#readyAtMs) return this.#readyAtMs
    if (role.kind === 'follower' && this.#snapshots.isFetching(role)) {
      this.#snapshots.poll()
      return Infinity
    }
    const target = this.#target(role)
    if (target !== null) this.#fetch(role, target)
    return Infinity
  }

  /**
   * Picks the leader, or a random voter if the leader is unknown. An observer whose fetches fail
   * alternates between the two, because another voter may know of a newer leader.
   */
  #target(role: Unattached | Follower): BrokerId | null {
    const { voters, nodeId, state, random } = this.#context
    const isLeaderSuspect =
      role.kind === 'follower' && !state.isVoter && role.failedFetches % 2 === 1
    if (role.kind === 'follower' && !isLeaderSuspect) return role.leaderId
    const others = voters.othersThan(nodeId).filter((id) => id !== role.leaderId)
    if (others.length === 0) return role.kind === 'follower' ? role.leaderId : null
    return present(others[random.below(others.length)], 'a voter to fetch from')
  }

  #fetch(role: Unattached | Follower, target: BrokerId): void {
    this.#inFlightFor = role
    this.#context.sendRequest(
      target,
      fetchApi,
      FETCH_VERSION,
      this.#request(),
      (error, response) => {
        const isCurrent = this.#inFlightFor === role
        if (isCurrent) this.#inFlightFor = null
        if (error !== null || response === null) {
          const isTimeout = error instanceof TimeoutError
          if (isCurrent) this.#onFailed(role, target, !isTimeout)
        } else {
          this.#onResponse(role, target, response)
        }
      },
    )
  }

  #request(): Input<FetchRequest> {
    const { clusterId, nodeId, directoryId, config, state, log } = this.#context
    const maxWaitMs = Math.floor(Math.min(config.fetchMaxWaitMs, config.fetchTimeoutMs / 2))
    const partition = {
      partition: METADATA_PARTITION,
      currentLeaderEpoch: state.epoch,
      fetchOffset: log.endOffset,
      lastFetchedEpoch: log.lastEpoch,
      logStartOffset: log.startOffset,
      partitionMaxBytes: MAX_READ_BYTES,
      replicaDirectoryId: directoryId,
      highWatermark: log.highWatermark,
    }
    return {
      clusterId,
      replicaState: { replicaId: nodeId },
      maxWaitMs,
      minBytes: 0,
      maxBytes: MAX_READ_BYTES,
      topics: [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }],
    }
  }

  #onResponse(sentBy: Unattached | Follower, target: BrokerId, response: FetchResponse): void {
    const { state } = this.#context
    const isCurrent = state.role === sentBy
    const partition = response.responses[0]?.partitions[0]
    if (response.errorCode !== ErrorCode.NONE || partition === undefined) {
      const isLeaderDown = response.errorCode === ErrorCode.BROKER_NOT_AVAILABLE
      if (isCurrent) this.#onFailed(sentBy, target, isLeaderDown)
      return
    }
    const { errorCode, currentLeader } = partition
    const { leaderId, leaderEpoch } = currentLeader
    const isHandled = handleCommonResponse(this.#context, errorCode, leaderId, leaderEpoch)
    const { role } = state
    if (isHandled || errorCode !== ErrorCode.NONE) {
      const isLeaderDown = errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER
      if (role === sentBy) this.#onFailed(sentBy, target, isLeaderDown)
      return
    }
    const isFromLeader = role.kind === 'follower' && role.leaderId === target
    const isFound = isCurrent && sentBy.kind === 'unattached'
    if (isFromLeader && (role === sentBy || isFound)) this.#onFetched(role, partition)
  }

  #onFetched(role: Follower, partition: PartitionData): void {
    const { log, config, clock, events } = this.#context
    const { divergingEpoch, snapshotId, records, highWatermark } = partition
    this.#context.lostElections = 0
    role.onFetched(clock.monoMs() + config.fetchTimeoutMs)
    this.#readyAtMs = -Infinity
    if (snapshotId.epoch >= 0 && snapshotId.endOffset >= 0) {
      if (this.#snapshots.hasFailed) this.#readyAtMs = clock.monoMs() + config.retryBackoffMs
      this.#snapshots.begin(role, snapshotId)
      return
    }
    if (divergingEpoch.epoch >= 0 && divergingEpoch.endOffset >= 0) {
      log.truncateTo(divergingEpoch)
      return
    }
    const hasRecords = records !== null && records.length > 0
    const errorCode = hasRecords ? log.appendAsFollower(records, role.epoch) : ErrorCode.NONE
    if (errorCode !== ErrorCode.NONE) {
      const { leaderId } = role
      events.emit('quorum.records-refused', { leader: leaderId, offset: log.endOffset, errorCode })
      this.#readyAtMs = clock.monoMs() + config.retryBackoffMs
    }
    log.updateHighWatermark(highWatermark)
  }

  /**
   * A leader that closes the connection or denies being leader has probably failed. After two such
   * failures in a row, a voter starts a pre-vote without waiting for the fetch timeout. This is
   * safe because a pre-vote does not raise the epoch.
   */
  #onFailed(role: Unattached | Follower, target: BrokerId, isLeaderDown: boolean): void {
    const { state, clock, config } = this.#context
    const nowMs = clock.monoMs()
    this.#readyAtMs = nowMs + config.retryBackoffMs
    if (state.role !== role || role.kind !== 'follower') return
    if (!state.isVoter) {
      role.onFetchFailed()
    } else if (isLeaderDown && role.leaderId === target) {
      role.onFetchFailed()
      if (role.failedFetches >= MAX_FAILED_FETCHES) state.becomeProspective()
      else this.#readyAtMs = nowMs + electionBackoffMs(this.#context)
    }
  }

  /** A voter that has lost its leader waits briefly for an election. An observer does not. */
  #initialDelayMs(): number {
    return this.#context.state.isVoter ? this.#context.config.retryBackoffMs : 0
  }
}
