import { present } from '../../../src/base/assert.ts'
import { exponentialBackoffMs } from '../../../src/base/backoff.ts'
import type { BrokerId, LeaderEpoch } from '../../../src/base/ids.ts'
import type { Address } from '../../../src/ports/network.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import {
  beginQuorumEpochApi,
  type BeginQuorumEpochRequest,
  type BeginQuorumEpochResponse,
} from '../../../src/wire/messages/53-begin-quorum-epoch.ts'
import {
  endQuorumEpochApi,
  type EndQuorumEpochRequest,
  type EndQuorumEpochResponse,
} from '../../../src/wire/messages/54-end-quorum-epoch.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { NO_NODE } from './election-state.ts'
import { maybeTransition, isConsistentLeader, handleCommonResponse } from './leader-discovery.ts'
import type { Leader } from './leader.ts'
import { PeerRequests } from './peer-requests.ts'
import {
  BEGIN_QUORUM_EPOCH_VERSION,
  beginQuorumEpochRequestOf,
  directoryOf,
  END_QUORUM_EPOCH_VERSION,
  endQuorumEpochRequestOf,
  epochResponseOf,
  onlyPartition,
} from './quorum-messages.ts'
import type { RaftContext } from './raft-context.ts'
import type { Resigned } from './resigned.ts'
import { findEndpoint } from './voter-set.ts'

type EpochResponse = Input<BeginQuorumEpochResponse & EndQuorumEpochResponse>

/** Sends and handles BeginQuorumEpoch and EndQuorumEpoch requests (KIP-595). */
export class EpochAnnouncer {
  readonly #context: RaftContext
  #requests: PeerRequests
  /** The role that `#requests` belongs to. */
  #round: Leader | Resigned | null = null

  constructor(context: RaftContext) {
    this.#context = context
    this.#requests = new PeerRequests(context.config.retryBackoffMs)
  }

  handleBegin(request: BeginQuorumEpochRequest): EpochResponse {
    const partition = onlyPartition(request.topics)
    const targetError = this.#validateTarget(request.clusterId, partition !== null)
    if (targetError !== null || partition === null) return { errorCode: targetError ?? 0 }
    const { leaderId, leaderEpoch, voterDirectoryId } = partition
    const address = findEndpoint(request.leaderEndpoints, this.#context.membership.listenerName)
    let errorCode = this.#validateLeader(leaderId, leaderEpoch, address)
    if (errorCode === ErrorCode.NONE) {
      maybeTransition(this.#context, leaderId, leaderEpoch, address)
      const expected = directoryOf(voterDirectoryId)
      const isAddressedToSelf =
        (request.voterId === NO_NODE || request.voterId === this.#context.nodeId) &&
        (expected === null || expected === this.#context.directoryId)
      if (!isAddressedToSelf) errorCode = ErrorCode.INVALID_VOTER_KEY
    }
    return this.#response(errorCode, request.leaderEndpoints.length > 0)
  }

  /** The leader has resigned. Its first successor starts an election now; the others wait. */
  handleEnd(request: EndQuorumEpochRequest): EpochResponse {
    const partition = onlyPartition(request.topics)
    const targetError = this.#validateTarget(request.clusterId, partition !== null)
    if (targetError !== null || partition === null) return { errorCode: targetError ?? 0 }
    const { leaderId, leaderEpoch, preferredCandidates, preferredSuccessors } = partition
    const address = findEndpoint(request.leaderEndpoints, this.#context.membership.listenerName)
    const errorCode = this.#validateLeader(leaderId, leaderEpoch, address)
    if (errorCode === ErrorCode.NONE) {
      const { state, clock } = this.#context
      maybeTransition(this.#context, leaderId, leaderEpoch, address)
      const { role } = state
      if (role.kind === 'follower' && role.leaderId === leaderId) {
        const named = preferredCandidates.map((candidate) => candidate.candidateId)
        const successors = named.length > 0 ? named : preferredSuccessors
        role.onLeaderResigned(clock.monoMs() + this.#successionDelayMs(successors))
      }
    }
    return this.#response(errorCode, request.leaderEndpoints.length > 0)
  }

  /** Sends BeginQuorumEpoch to voters that are not fetching. Returns the next poll time. */
  pollLeader(role: Leader, nowMs: number): number {
    const { membership, nodeId } = this.#context
    this.#startRound(role)
    let nextMs = Infinity
    for (const voterId of membership.voters.othersThan(nodeId)) {
      if (nowMs >= this.#beginDueMs(role, voterId)) this.#sendBegin(role, voterId)
      nextMs = Math.min(nextMs, this.#beginDueMs(role, voterId))
    }
    return nextMs
  }

  #beginDueMs(role: Leader, voterId: BrokerId): number {
    return Math.max(role.announcementDueMs(voterId), this.#requests.readyAtMs(voterId))
  }

  /** Sends EndQuorumEpoch until each voter acknowledges it. Returns the next poll time. */
  pollResigned(role: Resigned, nowMs: number): number {
    this.#startRound(role)
    let nextMs = Infinity
    for (const voterId of role.unackedVoters) {
      if (nowMs >= this.#requests.readyAtMs(voterId)) this.#sendEnd(role, voterId)
      nextMs = Math.min(nextMs, this.#requests.readyAtMs(voterId))
    }
    return nextMs
  }

  #sendBegin(role: Leader, voterId: BrokerId): void {
    const { clusterId, membership, sendRequest, clock, state } = this.#context
    const requests = this.#requests
    requests.onSent(voterId)
    const leader = { leaderId: role.leaderId, leaderEpoch: role.epoch }
    const voter = present(membership.voters.get(voterId), `voter ${voterId}`)
    const body = beginQuorumEpochRequestOf(clusterId, voter, leader, membership.ownVoter.endpoints)
    sendRequest(
      membership.addressOf(voterId),
      beginQuorumEpochApi,
      BEGIN_QUORUM_EPOCH_VERSION,
      body,
      (error, response) => {
        const isAcknowledged = error === null && response !== null && this.#isAccepted(response)
        if (!isAcknowledged) return requests.onFailed(voterId, clock.monoMs())
        requests.onResponse(voterId)
        if (state.role === role) role.onAnnounced(voterId, clock.monoMs())
      },
    )
  }

  #sendEnd(role: Resigned, voterId: BrokerId): void {
    const { clusterId, nodeId, membership, sendRequest, clock } = this.#context
    const requests = this.#requests
    requests.onSent(voterId)
    const leader = { leaderId: nodeId, leaderEpoch: role.epoch }
    const successors = role.successors.flatMap((id) => membership.voters.get(id) ?? [])
    const { endpoints } = membership.ownVoter
    const body = endQuorumEpochRequestOf(clusterId, leader, successors, endpoints)
    const address = membership.addressOf(voterId)
    sendRequest(address, endQuorumEpochApi, END_QUORUM_EPOCH_VERSION, body, (error, response) => {
      const isAcknowledged = error === null && response !== null && this.#isAccepted(response)
      if (!isAcknowledged) return requests.onFailed(voterId, clock.monoMs())
      requests.onResponse(voterId)
      role.onAcknowledged(voterId)
    })
  }

  #isAccepted(response: BeginQuorumEpochResponse | EndQuorumEpochResponse): boolean {
    const partition = onlyPartition<EpochPartition>(response.topics)
    if (response.errorCode !== ErrorCode.NONE || partition === null) return false
    const { errorCode } = partition
    const { nodeEndpoints } = response
    const isHandled = handleCommonResponse(this.#context, errorCode, partition, nodeEndpoints)
    return !isHandled && errorCode === ErrorCode.NONE
  }

  #startRound(role: Leader | Resigned): void {
    if (this.#round === role) return
    this.#round = role
    this.#requests = new PeerRequests(this.#context.config.retryBackoffMs)
  }

  #validateTarget(clusterId: string | null, isForMetadata: boolean): ErrorCode | null {
    if (clusterId !== null && clusterId !== this.#context.clusterId) {
      return ErrorCode.INCONSISTENT_CLUSTER_ID
    }
    return isForMetadata ? null : ErrorCode.INVALID_REQUEST
  }

  #validateLeader(leaderId: BrokerId, epoch: LeaderEpoch, address: Address | null): ErrorCode {
    const { state, membership } = this.#context
    if (leaderId < 0 || epoch < 0) return ErrorCode.INVALID_REQUEST
    if (epoch < state.epoch) return ErrorCode.FENCED_LEADER_EPOCH
    if (address === null && !membership.voters.has(leaderId))
      return ErrorCode.INCONSISTENT_VOTER_SET
    const isConsistent = isConsistentLeader(this.#context, leaderId, epoch)
    return isConsistent ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST
  }

  #response(errorCode: ErrorCode, knowsEndpoints: boolean): EpochResponse {
    const { state, membership } = this.#context
    const known = { leaderId: state.leaderId, leaderEpoch: state.epoch }
    return epochResponseOf(
      errorCode,
      known,
      knowsEndpoints ? membership.addressOf(state.leaderId) : null,
    )
  }

  /** Zero for the first successor, then exponential, to avoid a split vote (KIP-595). */
  #successionDelayMs(successors: readonly BrokerId[]): number {
    const { nodeId, config } = this.#context
    const named = successors.indexOf(nodeId)
    const position = named < 0 ? successors.length : named
    if (position === 0) return 0
    const maxMs = config.electionBackoffMaxMs
    const baseMs = Math.max(1, maxMs / 2 ** Math.min(30, successors.length))
    return exponentialBackoffMs(position, baseMs, maxMs)
  }
}

interface EpochPartition {
  readonly partitionIndex: number
  readonly errorCode: number
  readonly leaderId: number
  readonly leaderEpoch: number
}
