import { present } from '../../../src/base/assert.ts'
import { TimeoutError } from '../../../src/base/errors.ts'
import { METADATA_TOPIC_ID } from '../../../src/base/uuid.ts'
import type { Address } from '../../../src/ports/network.ts'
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
import { VoterRequests } from './voter-requests.ts'

const FETCH_VERSION = 18
/** A voter starts a pre-vote after this many consecutive failed fetches. */
const MAX_FAILED_FETCHES = 2

interface Target {
  readonly address: Address | null
  readonly isLeader: boolean
}

/**
 * Fetches from the leader, one request at a time, or from any controller to discover the leader.
 * The fetch offset acknowledges all earlier records, so a controller sends the next fetch only after
 * its log is durable (KIP-595). That includes an observer, because the leader counts its last fetch
 * as soon as it adds it to the voters.
 */
export class QuorumFetcher {
  readonly #context: RaftContext
  /** The role that sent the in-flight fetch. Records are ignored if the role has changed. */
  #inFlightFor: Unattached | Follower | null = null
  #readyAtMs = -Infinity
  #lastRole: Unattached | Follower | null = null
  /** Whether the next fetch asks another node for the leader. */
  #isLeaderSuspect = false
  readonly #snapshots: SnapshotFetcher
  readonly #voterRequests: VoterRequests

  constructor(context: RaftContext) {
    this.#context = context
    this.#snapshots = new SnapshotFetcher(context)
    this.#voterRequests = new VoterRequests(context)
  }

  /** Sends the next fetch if it is due. Returns the next poll time. */
  poll(role: Unattached | Follower, nowMs: number): number {
    const { log, membership } = this.#context
    if (this.#lastRole !== role) {
      this.#isLeaderSuspect = this.#mayHaveMissedVoterChanges(role)
      this.#lastRole = role
      this.#readyAtMs = role.kind === 'unattached' ? nowMs + this.#initialDelayMs() : nowMs
    }
    if (this.#inFlightFor === role) return Infinity
    if (membership.isController && log.durableEnd < log.endOffset) return Infinity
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
   * Picks the leader, or a random controller if the leader is unknown. An observer whose fetches
   * fail alternates between the two, because another controller may know of a newer leader.
   */
  #target(role: Unattached | Follower): Target | null {
    const { membership, random } = this.#context
    const asksOthers = role.kind === 'unattached' || this.#isLeaderSuspect
    const others = asksOthers ? membership.contacts(role.leaderId) : []
    if (others.length > 0) {
      const address = present(others[random.below(others.length)], 'a controller to fetch from')
      return { address, isLeader: false }
    }

    if (role.kind === 'unattached') return null
    return { address: membership.addressOf(role.leaderId), isLeader: true }
  }

  /**
   * A voter that returns to the same leader after a lost election may know only voters that no
   * longer exist. It then asks another controller every second time.
   */
  #mayHaveMissedVoterChanges(role: Unattached | Follower): boolean {
    const { membership, lostElections } = this.#context
    const isSameLeader = this.#lastRole?.kind === 'follower' && this.#lastRole.epoch === role.epoch
    return isSameLeader && membership.kraftVersion > 0 && lostElections % 2 === 1
  }

  #fetch(role: Unattached | Follower, target: Target): void {
    this.#inFlightFor = role
    this.#isLeaderSuspect = false
    this.#context.sendRequest(
      target.address,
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

  #onResponse(sentBy: Unattached | Follower, target: Target, response: FetchResponse): void {
    const { state } = this.#context
    const isCurrent = state.role === sentBy
    const partition = response.responses[0]?.partitions[0]
    if (response.errorCode !== ErrorCode.NONE || partition === undefined) {
      const isLeaderDown = response.errorCode === ErrorCode.BROKER_NOT_AVAILABLE
      if (isCurrent) this.#onFailed(sentBy, target, isLeaderDown)
      return
    }
    const { errorCode, currentLeader } = partition
    const { nodeEndpoints } = response
    const isHandled = handleCommonResponse(this.#context, errorCode, currentLeader, nodeEndpoints)
    const { role } = state
    if (isHandled || errorCode !== ErrorCode.NONE) {
      const isLeaderDown = errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER
      if (role === sentBy) this.#onFailed(sentBy, target, isLeaderDown)
      return
    }
    // Only the leader responds without an error.
    const isFromLeader = role.kind === 'follower' && role.leaderId === currentLeader.leaderId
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
    this.#voterRequests.onFetched(role, clock.monoMs())
  }

  /**
   * A leader that closes the connection or denies being leader has probably failed. After two such
   * failures in a row, a voter starts a pre-vote without waiting for the fetch timeout. This is
   * safe because a pre-vote does not raise the epoch.
   */
  #onFailed(role: Unattached | Follower, target: Target, isLeaderDown: boolean): void {
    const { state, membership, clock, config } = this.#context
    const nowMs = clock.monoMs()
    this.#readyAtMs = nowMs + config.retryBackoffMs
    if (state.role !== role || role.kind !== 'follower') return
    if (!membership.canLead) {
      role.onFetchFailed()
      this.#isLeaderSuspect = target.isLeader
    } else if (isLeaderDown && target.isLeader) {
      role.onFetchFailed()
      if (role.failedFetches >= MAX_FAILED_FETCHES) state.becomeProspective()
      else this.#readyAtMs = nowMs + electionBackoffMs(this.#context)
    }
  }

  /** A voter that has lost its leader waits briefly for an election. An observer does not. */
  #initialDelayMs(): number {
    return this.#context.membership.canLead ? this.#context.config.retryBackoffMs : 0
  }
}
