import type { Offset } from '../../../src/base/ids.ts'
import { KRAFT_VERSION } from '../../../src/base/feature-levels.ts'
import { ZERO_UUID } from '../../../src/base/uuid.ts'
import { ErrorCode, errorMessage, errorName } from '../../../src/wire/error-codes.ts'
import {
  apiVersionsApi,
  type ApiVersionsResponse,
} from '../../../src/wire/messages/18-api-versions.ts'
import type { AddRaftVoterRequest } from '../../../src/wire/messages/80-add-raft-voter.ts'
import type { RemoveRaftVoterRequest } from '../../../src/wire/messages/81-remove-raft-voter.ts'
import type {
  UpdateRaftVoterRequest,
  UpdateRaftVoterResponse,
} from '../../../src/wire/messages/82-update-raft-voter.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { dynamicQuorumRecords, voterSetRecord } from './control-records.ts'
import type { Leader } from './leader.ts'
import { appendControlBatch, type RaftContext } from './raft-context.ts'
import {
  DYNAMIC_KRAFT_VERSION,
  findEndpoint,
  needsUpdate,
  SUPPORTED_KRAFT_VERSIONS,
  supportsKRaftVersion,
  VoterSet,
  type ReplicaKey,
  type Voter,
} from './voter-set.ts'

/** The first version that lists features whose lowest level is 0. */
const API_VERSIONS_VERSION = 4
const SOFTWARE = { clientSoftwareName: 'kafkette', clientSoftwareVersion: 'raft' }

export interface VoterChangeResult {
  readonly errorCode: number
  readonly errorMessage: string | null
}

type Respond = (result: VoterChangeResult) => void

interface PendingChange {
  readonly leader: Leader
  readonly deadlineMs: number
  readonly respond: Respond
  /** The offset of the VotersRecord; null while the new voter is being asked for its versions. */
  offset: Offset | null
}

const SUCCESS: VoterChangeResult = { errorCode: ErrorCode.NONE, errorMessage: null }

/**
 * The leader's side of voter changes (KIP-853), with Kafka's checks, order and messages.
 *
 * Any majority of a voter set overlaps any majority of a set that differs by one voter. Changes are
 * therefore safe if each starts from a committed set, and only after the leader has committed a
 * record of its own epoch, which rules out an uncommitted change by an earlier leader.
 */
export class VoterChanges {
  readonly #context: RaftContext
  #pending: PendingChange | null = null

  constructor(context: RaftContext) {
    this.#context = context
  }

  add(request: AddRaftVoterRequest, respond: Respond): void {
    const { state, membership } = this.#context
    const key = { id: request.voterId, directoryId: request.voterDirectoryId }
    const address = findEndpoint(request.listeners, membership.listenerName)
    const problem =
      this.#validateRequest('Add', request.clusterId, key) ??
      (address === null ? missingEndpoint(request, membership.listenerName) : null) ??
      this.#validateState('adding') ??
      (membership.voters.has(key.id) ? duplicateVoter(key, membership.voters) : null)

    const { role } = state
    if (problem !== null || role.kind !== 'leader' || address === null) {
      return this.#respond(respond, problem ?? failure(ErrorCode.NOT_LEADER_OR_FOLLOWER))
    }

    const change = this.#begin(role, respond)
    this.#context.sendRequest(
      address,
      apiVersionsApi,
      API_VERSIONS_VERSION,
      SOFTWARE,
      (_, body) => {
        if (this.#pending === change && state.role === role) this.#onVersions(change, request, body)
      },
    )
  }

  remove(request: RemoveRaftVoterRequest, respond: Respond): void {
    const { state, membership } = this.#context
    const { voters } = membership
    const key = { id: request.voterId, directoryId: request.voterDirectoryId }
    const isRemovable = voters.isVoter(key) && voters.size > 1
    const problem =
      this.#validateRequest('Remove', request.clusterId, key) ??
      this.#validateState('removing') ??
      (isRemovable ? null : voterNotFound(key, voters))

    const { role } = state
    if (problem !== null || role.kind !== 'leader') {
      return this.#respond(respond, problem ?? failure(ErrorCode.NOT_LEADER_OR_FOLLOWER))
    }

    const change = this.#begin(role, respond)
    change.offset = appendControlBatch(this.#context, [voterSetRecord(voters.without(key.id))])
  }

  /** Handles UpdateRaftVoter. The response does not wait for the commit. */
  update(request: UpdateRaftVoterRequest): Input<UpdateRaftVoterResponse> {
    const { state, membership } = this.#context
    const errorCode = this.#update(request)

    const { host, port } = membership.addressOf(state.leaderId) ?? { host: '', port: 0 }
    const currentLeader = { leaderId: state.leaderId, leaderEpoch: state.epoch, host, port }
    return { errorCode, currentLeader }
  }

  /**
   * The static voters with their directory ids, for the upgrade to kraft.version 1. Null if one of
   * them has not contacted this leader or lacks that level, or if there is nothing to upgrade.
   */
  upgradedVoters(): VoterSet | null {
    const { state, membership } = this.#context
    const { role } = state
    if (role.kind !== 'leader' || membership.kraftVersion === DYNAMIC_KRAFT_VERSION) return null

    const voters = [membership.ownVoter]
    for (const { key, description } of role.voterProgress) {
      // A Fetch has the directory id in exactly the releases that support kraft.version 1.
      const endpoints = membership.voters.get(key.id)?.endpoints ?? []
      const voter = description ?? { ...key, endpoints, kraftVersions: SUPPORTED_KRAFT_VERSIONS }
      const isSupported = supportsKRaftVersion(voter.kraftVersions, DYNAMIC_KRAFT_VERSION)
      if (key.directoryId === ZERO_UUID || !isSupported) return null
      voters.push({ ...voter, directoryId: key.directoryId })
    }
    return new VoterSet(voters)
  }

  upgrade(): void {
    const voters = this.upgradedVoters()
    if (voters !== null) appendControlBatch(this.#context, dynamicQuorumRecords(voters))
  }

  /** Responds to the pending change if it has ended. Returns the next poll time. */
  poll(nowMs: number): number {
    const change = this.#pending
    if (change === null) return Infinity

    const { leader, offset, deadlineMs } = change
    if (offset !== null && leader.highWatermark > offset) {
      this.#finish(change, SUCCESS)
    } else if (this.#context.state.role !== leader) {
      this.#finish(change, failure(ErrorCode.NOT_LEADER_OR_FOLLOWER))
    } else if (nowMs >= deadlineMs) {
      this.#finish(change, failure(ErrorCode.REQUEST_TIMED_OUT))
    }
    return this.#pending?.deadlineMs ?? Infinity
  }

  #onVersions(
    change: PendingChange,
    request: AddRaftVoterRequest,
    response: ApiVersionsResponse | null,
  ): void {
    const { membership } = this.#context
    const key = { id: request.voterId, directoryId: request.voterDirectoryId }
    const aborted = `Aborted add voter operation for ${keyText(key)} since`

    const errorCode = response?.errorCode ?? ErrorCode.BROKER_NOT_AVAILABLE
    if (response === null || errorCode !== ErrorCode.NONE) {
      const message = `Aborted add voter operation for since API_VERSIONS returned an error ${errorName(errorCode)}`
      return this.#finish(change, failure(ErrorCode.REQUEST_TIMED_OUT, message))
    }

    const feature = response.supportedFeatures.find(({ name }) => name === KRAFT_VERSION)
    const { minVersion = 0, maxVersion = 0 } = feature ?? {}
    const kraftVersions = { minSupportedVersion: minVersion, maxSupportedVersion: maxVersion }
    if (!supportsKRaftVersion(kraftVersions, membership.kraftVersion)) {
      const message =
        `${aborted} the ${KRAFT_VERSION} range (min: ${minVersion}, max: ${maxVersion}) ` +
        `doesn't support the finalized version ${membership.kraftVersion}`
      return this.#finish(change, failure(ErrorCode.INVALID_REQUEST, message))
    }

    // A voter that lags would delay every commit.
    if (!change.leader.hasCaughtUp(key)) {
      const message = `${aborted} it is lagging behind`
      return this.#finish(change, failure(ErrorCode.REQUEST_TIMED_OUT, message))
    }

    const voters = membership.voters.with({ ...key, endpoints: request.listeners, kraftVersions })
    change.offset = appendControlBatch(this.#context, [voterSetRecord(voters)])
    if (!request.ackWhenCommitted) this.#finish(change, SUCCESS)
  }

  #update(request: UpdateRaftVoterRequest): number {
    const { clusterId, state, membership } = this.#context
    const { role } = state
    if (request.clusterId !== null && request.clusterId !== clusterId) {
      return ErrorCode.INCONSISTENT_CLUSTER_ID
    }
    if (request.currentLeaderEpoch < state.epoch) return ErrorCode.FENCED_LEADER_EPOCH
    if (request.currentLeaderEpoch > state.epoch) return ErrorCode.UNKNOWN_LEADER_EPOCH
    if (role.kind !== 'leader') return ErrorCode.NOT_LEADER_OR_FOLLOWER

    const voter: Voter = {
      id: request.voterId,
      directoryId: request.voterDirectoryId,
      endpoints: request.listeners,
      kraftVersions: request.kRaftVersionFeature,
    }
    const isValid =
      isValidKey(voter) &&
      findEndpoint(voter.endpoints, membership.listenerName) !== null &&
      voter.kraftVersions.minSupportedVersion >= 0 &&
      supportsKRaftVersion(voter.kraftVersions, membership.kraftVersion)
    if (!isValid) return ErrorCode.INVALID_REQUEST

    const isDynamic = membership.kraftVersion === DYNAMIC_KRAFT_VERSION
    const problem = this.#validateState(isDynamic ? 'updating' : null)
    if (problem !== null) return problem.errorCode

    const stored = membership.voters.get(voter.id)
    if (stored === null || !membership.voters.isVoter(voter)) return ErrorCode.VOTER_NOT_FOUND

    if (!isDynamic) {
      role.onDescribed(voter)
    } else if (needsUpdate(stored, voter)) {
      appendControlBatch(this.#context, [voterSetRecord(membership.voters.with(voter))])
    }
    return ErrorCode.NONE
  }

  #validateRequest(
    action: 'Add' | 'Remove',
    givenClusterId: string | null,
    key: ReplicaKey,
  ): VoterChangeResult | null {
    const { clusterId, state } = this.#context
    if (givenClusterId !== null && givenClusterId !== clusterId) {
      const message = `The given id "${givenClusterId}" doesn't match the cluster id "${clusterId}"`
      return failure(ErrorCode.INCONSISTENT_CLUSTER_ID, message)
    }
    if (state.role.kind !== 'leader') return failure(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    if (isValidKey(key)) return null

    const message = `${action} voter request didn't include a valid voter`
    return failure(ErrorCode.INVALID_REQUEST, message)
  }

  /** `action` is null if the request writes no VotersRecord. */
  #validateState(action: string | null): VoterChangeResult | null {
    const { state, membership } = this.#context
    const highWatermark = state.role.kind === 'leader' ? state.role.highWatermark : -1
    const waitingFor = (reason: string): VoterChangeResult =>
      failure(ErrorCode.REQUEST_TIMED_OUT, `Request timed out waiting for ${reason}`)

    if (this.#pending !== null) return waitingFor('leader to handle previous voter change request')
    if (highWatermark < 0) {
      return waitingFor('leader to establish HWM and fence previous voter changes')
    }
    if (action === null) return null

    if (membership.kraftVersion !== DYNAMIC_KRAFT_VERSION) {
      const message = `Cluster doesn't support ${action} voter because the ${KRAFT_VERSION} feature is 0`
      return failure(ErrorCode.UNSUPPORTED_VERSION, message)
    }
    if (membership.votersOffset < highWatermark) return null
    return waitingFor(
      `voters to commit the latest voter change at Optional[${membership.votersOffset}] with HWM ${highWatermark}`,
    )
  }

  #begin(leader: Leader, respond: Respond): PendingChange {
    const { clock, config } = this.#context
    const deadlineMs = clock.monoMs() + config.requestTimeoutMs
    this.#pending = { leader, deadlineMs, respond, offset: null }
    return this.#pending
  }

  #finish(change: PendingChange, result: VoterChangeResult): void {
    this.#pending = null
    this.#respond(change.respond, result)
  }

  #respond(respond: Respond, result: VoterChangeResult): void {
    this.#context.output(() => respond(result))
  }
}

function isValidKey({ id, directoryId }: ReplicaKey): boolean {
  return id >= 0 && directoryId !== ZERO_UUID
}

function failure(errorCode: number, message = errorMessage(errorCode)): VoterChangeResult {
  return { errorCode, errorMessage: message }
}

function missingEndpoint({ listeners }: AddRaftVoterRequest, name: string): VoterChangeResult {
  const endpoints = listeners.map((each) => `ListenerName(${each.name})=${each.host}:${each.port}`)
  return failure(
    ErrorCode.INVALID_REQUEST,
    `Add voter request didn't include the endpoint (Endpoints(endpoints={${endpoints.join(', ')}})) ` +
      `for the default listener ListenerName(${name})`,
  )
}

function duplicateVoter(key: ReplicaKey, voters: VoterSet): VoterChangeResult {
  const message = `The voter id for ${keyText(key)} is already part of the set of voters ${keysText(voters)}.`
  return failure(ErrorCode.DUPLICATE_VOTER, message)
}

function voterNotFound(key: ReplicaKey, voters: VoterSet): VoterChangeResult {
  const message = `Cannot remove voter ${keyText(key)} from the set of voters ${keysText(voters)}`
  return failure(ErrorCode.VOTER_NOT_FOUND, message)
}

function keyText({ id, directoryId }: ReplicaKey): string {
  return `ReplicaKey(id=${id}, directoryId=${directoryId})`
}

function keysText(voters: VoterSet): string {
  return `[${voters.all.map(keyText).join(', ')}]`
}
