import { present } from '../../../src/base/assert.ts'
import type { BrokerId } from '../../../src/base/ids.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import {
  voteApi,
  type VoteRequest,
  type VoteRequestPartitionData,
  type VoteResponse,
} from '../../../src/wire/messages/52-vote.ts'
import type { Input } from '../../../src/wire/schema.ts'
import type { Candidate } from './candidate.ts'
import { dynamicQuorumRecords, leaderChangeRecord } from './control-records.ts'
import { NO_NODE } from './election-state.ts'
import { handleCommonResponse } from './leader-discovery.ts'
import { PeerRequests } from './peer-requests.ts'
import type { Prospective } from './prospective.ts'
import {
  directoryOf,
  onlyPartition,
  VOTE_VERSION,
  voteRequestOf,
  voteResponseOf,
} from './quorum-messages.ts'
import { appendControlBatch, electionBackoffMs, type RaftContext } from './raft-context.ts'
import type { Unattached } from './unattached.ts'
import { DYNAMIC_KRAFT_VERSION, needsUpdate, type VoterSet } from './voter-set.ts'

/** Sends and handles Vote requests, for both votes (KIP-595) and pre-votes (KIP-996). */
export class Elections {
  readonly #context: RaftContext
  #requests: PeerRequests
  /** The role that `#requests` belongs to. */
  #round: Prospective | Candidate | null = null

  constructor(context: RaftContext) {
    this.#context = context
    this.#requests = new PeerRequests(context.config.retryBackoffMs)
  }

  /** Handles a Vote request. The caller must hold the response until the vote is durable. */
  handleVote(request: VoteRequest): Input<VoteResponse> {
    const { clusterId, state, membership } = this.#context
    if (request.clusterId !== null && request.clusterId !== clusterId) {
      return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID }
    }
    const partition = onlyPartition(request.topics)
    if (partition === null) return { errorCode: ErrorCode.INVALID_REQUEST }
    let errorCode = this.#validateVote(partition)
    let isGranted = false
    if (errorCode !== ErrorCode.NONE) {
      this.#context.events.emit('quorum.vote-invalid', { epoch: state.epoch, errorCode })
    } else {
      if (partition.replicaEpoch > state.epoch) state.becomeUnattached(partition.replicaEpoch)
      errorCode = this.#isAddressedToSelf(request.voterId, partition)
        ? ErrorCode.NONE
        : ErrorCode.INVALID_VOTER_KEY
      if (errorCode === ErrorCode.NONE) isGranted = this.#decideVote(partition)
    }
    const known = { leaderId: state.leaderId, leaderEpoch: state.epoch }
    const knowsEndpoints = request.voterId !== NO_NODE
    const address = knowsEndpoints ? membership.addressOf(state.leaderId) : null
    return voteResponseOf(errorCode, isGranted, known, address)
  }

  /** Advances the election on a node without a leader. Returns the time of the next poll. */
  poll(role: Unattached | Prospective | Candidate, nowMs: number): number {
    switch (role.kind) {
      case 'unattached':
        if (!this.#context.membership.canLead) return Infinity
        if (nowMs >= role.electionDeadlineMs) this.#context.state.becomeProspective()
        return role.electionDeadlineMs
      case 'prospective':
        return this.#pollProspective(role, nowMs)
      case 'candidate':
        return this.#pollCandidate(role, nowMs)
    }
  }

  #pollProspective(role: Prospective, nowMs: number): number {
    const { state } = this.#context
    const isObsolete = this.#isObsolete(role)
    if (role.tally.isGranted && !isObsolete) {
      state.becomeCandidate()
    } else if (isObsolete || role.tally.isRejected || nowMs >= role.electionDeadlineMs) {
      this.#onElectionLost(role)
      if (role.leaderId === NO_NODE) {
        state.becomeUnattached(role.epoch, nowMs + electionBackoffMs(this.#context))
      } else {
        state.becomeFollower(role.epoch, role.leaderId)
      }
    } else {
      return Math.min(role.electionDeadlineMs, this.#requestVotes(role, nowMs))
    }
    return nowMs
  }

  #pollCandidate(role: Candidate, nowMs: number): number {
    const { state, nodeId, membership } = this.#context
    if (this.#isObsolete(role)) {
      state.becomeProspective()
      return nowMs
    }
    if (state.isDurable && membership.isVoter) role.tally.record(nodeId, true)
    if (role.tally.isGranted && state.isDurable) {
      this.#becomeLeader()
      return nowMs
    }
    if (nowMs >= Math.min(role.electionDeadlineMs, role.backoffUntilMs ?? Infinity)) {
      if (role.backoffUntilMs === null) this.#onElectionLost(role)
      state.becomeProspective()
      return nowMs
    }
    if (!role.tally.isRejected) {
      return Math.min(role.electionDeadlineMs, this.#requestVotes(role, nowMs))
    }
    if (role.backoffUntilMs === null) {
      this.#onElectionLost(role)
      role.backOff(nowMs + electionBackoffMs(this.#context))
    }
    return Math.min(role.electionDeadlineMs, role.backoffUntilMs ?? Infinity)
  }

  /** A snapshot that was fetched before the round began may have changed the voters since. */
  #isObsolete({ tally }: Prospective | Candidate): boolean {
    const { voters, canLead } = this.#context.membership
    return tally.voters !== voters || !canLead
  }

  #onElectionLost({ kind, epoch, tally }: Prospective | Candidate): void {
    this.#context.lostElections += 1
    const { isRejected } = tally
    this.#context.events.emit('quorum.election-lost', { role: kind, epoch, isRejected })
  }

  #becomeLeader(): void {
    const { state, log, membership, nodeId } = this.#context
    this.#context.lostElections = 0
    const { granting } = state.becomeLeader(log.endOffset)

    const voters = this.#votersToWrite()
    appendControlBatch(this.#context, [
      leaderChangeRecord(nodeId, membership.voters.ids, granting),
      ...(voters === null ? [] : dynamicQuorumRecords(voters)),
    ])
  }

  /** A leader writes the voters if the log does not have them yet, or its own entry is stale. */
  #votersToWrite(): VoterSet | null {
    const { kraftVersion, isVoter, voters, votersOffset, ownVoter } = this.#context.membership
    if (kraftVersion !== DYNAMIC_KRAFT_VERSION || !isVoter) return null

    const stored = present(voters.get(ownVoter.id), 'the entry of a voter')
    return votersOffset < 0 || needsUpdate(stored, ownVoter) ? voters.with(ownVoter) : null
  }

  #requestVotes(role: Prospective | Candidate, nowMs: number): number {
    if (this.#round !== role) {
      this.#round = role
      this.#requests = new PeerRequests(this.#context.config.retryBackoffMs)
    }
    let nextMs = Infinity
    for (const voterId of role.tally.pendingVoters()) {
      if (voterId === this.#context.nodeId) continue
      if (nowMs >= this.#requests.readyAtMs(voterId)) this.#sendVote(role, voterId)
      nextMs = Math.min(nextMs, this.#requests.readyAtMs(voterId))
    }
    return nextMs
  }

  #sendVote(role: Prospective | Candidate, voterId: BrokerId): void {
    const { clusterId, membership, log, clock, sendRequest } = this.#context
    const requests = this.#requests
    requests.onSent(voterId)
    const body = voteRequestOf({
      clusterId,
      voter: present(role.tally.voters.get(voterId), `voter ${voterId}`),
      epoch: role.epoch,
      self: membership.self,
      lastOffsetEpoch: log.lastEpoch,
      lastOffset: log.endOffset,
      isPreVote: role.kind === 'prospective',
    })
    sendRequest(membership.addressOf(voterId), voteApi, VOTE_VERSION, body, (error, response) => {
      const hasResponse = error === null && response !== null
      if (hasResponse && this.#onVoteResponse(role, voterId, response)) requests.onResponse(voterId)
      else requests.onFailed(voterId, clock.monoMs())
    })
  }

  /** Records a vote. Returns false if the response has no usable vote and needs a retry. */
  #onVoteResponse(
    role: Prospective | Candidate,
    voterId: BrokerId,
    response: VoteResponse,
  ): boolean {
    const { state } = this.#context
    const partition = onlyPartition(response.topics)
    if (response.errorCode !== ErrorCode.NONE || partition === null) return false
    const { errorCode, voteGranted } = partition
    if (handleCommonResponse(this.#context, errorCode, partition, response.nodeEndpoints)) {
      return false
    }
    if (errorCode !== ErrorCode.NONE || state.role !== role) return false
    role.tally.record(voterId, voteGranted)
    return true
  }

  /** Neither node has to be in this node's voter set, whose log may lack a voter change. */
  #validateVote(partition: VoteRequestPartitionData): ErrorCode {
    const { replicaEpoch, replicaId, lastOffset, lastOffsetEpoch, preVote } = partition
    const { state, nodeId } = this.#context
    const isLogAhead = preVote ? lastOffsetEpoch > replicaEpoch : lastOffsetEpoch >= replicaEpoch
    if (lastOffset < 0 || lastOffsetEpoch < 0 || isLogAhead || replicaId < 0) {
      return ErrorCode.INVALID_REQUEST
    }
    if (replicaEpoch < state.epoch) return ErrorCode.FENCED_LEADER_EPOCH
    return replicaId === nodeId ? ErrorCode.INCONSISTENT_VOTER_SET : ErrorCode.NONE
  }

  #isAddressedToSelf(voterId: BrokerId, partition: VoteRequestPartitionData): boolean {
    const { nodeId, directoryId } = this.#context
    if (voterId !== NO_NODE && voterId !== nodeId) return false
    const expected = directoryOf(partition.voterDirectoryId)
    return expected === null || expected === directoryId
  }

  #decideVote(partition: VoteRequestPartitionData): boolean {
    const { state, log } = this.#context
    const { lastOffset, lastOffsetEpoch, preVote, replicaId, replicaDirectoryId } = partition
    const isLogUpToDate =
      lastOffsetEpoch > log.lastEpoch ||
      (lastOffsetEpoch === log.lastEpoch && lastOffset >= log.endOffset)
    const candidate = { id: replicaId, directoryId: replicaDirectoryId }
    const isGranted = state.role.canGrant(candidate, isLogUpToDate, preVote)
    if (!isGranted) {
      const fields = { epoch: state.epoch, candidate: replicaId, isLogUpToDate, preVote }
      this.#context.events.emit('quorum.vote-refused', { ...fields, role: state.role.kind })
    }
    const { role } = state
    const canVote = role.kind === 'unattached' || role.kind === 'prospective'
    if (isGranted && !preVote && canVote && role.votedKey === null) state.voteFor(candidate)
    return isGranted
  }
}
