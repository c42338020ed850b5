import type { LeaderEpoch } from '../../../src/base/ids.ts'
import type { Address } from '../../../src/ports/network.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { addRaftVoterApi } from '../../../src/wire/messages/80-add-raft-voter.ts'
import { removeRaftVoterApi } from '../../../src/wire/messages/81-remove-raft-voter.ts'
import { updateRaftVoterApi } from '../../../src/wire/messages/82-update-raft-voter.ts'
import type { Follower } from './follower.ts'
import type { RaftContext } from './raft-context.ts'
import { DYNAMIC_KRAFT_VERSION, needsUpdate } from './voter-set.ts'

/** The first version that can respond before the commit, which needs this node to fetch. */
const ADD_VOTER_VERSION = 1

/**
 * The requests with which a follower corrects its own entry in the voter set (KIP-853). The log
 * shows whether one took effect. As in Kafka, they are a fetch timeout apart, which leaves time to
 * stop a controller after its removal. Only a node's first join is retried sooner.
 */
export class VoterRequests {
  readonly #context: RaftContext
  #role: Follower | null = null
  #dueAtMs = Infinity
  #hasBeenVoter = false
  /** The last epoch whose leader has accepted this node's description. */
  #describedEpoch: LeaderEpoch = -1

  constructor(context: RaftContext) {
    this.#context = context
  }

  /** Call between two fetches, because the leader handles a connection's requests in order. */
  onFetched(role: Follower, nowMs: number): void {
    const { membership, config } = this.#context
    if (!membership.isController || (role === this.#role && nowMs < this.#dueAtMs)) return

    const isDynamic = membership.kraftVersion === DYNAMIC_KRAFT_VERSION
    const joins = isDynamic && config.autoJoin && !membership.isVoter
    this.#hasBeenVoter ||= isDynamic && membership.isVoter

    const isDue = role === this.#role
    const isUrgent = joins && !this.#hasBeenVoter
    this.#role = role
    this.#dueAtMs = nowMs + (isUrgent ? config.retryBackoffMs : config.fetchTimeoutMs)

    const leader = membership.addressOf(role.leaderId)
    if (!isDue || leader === null) return

    if (joins) this.#join(leader)
    else if (membership.isVoter) this.#describe(leader, role.epoch, isDynamic)
  }

  /** The leader of a static quorum keeps the descriptions in memory, for the upgrade. */
  #describe(leader: Address, epoch: LeaderEpoch, isDynamic: boolean): void {
    const { clusterId, membership, sendRequest } = this.#context
    const own = membership.ownVoter
    const stored = membership.voters.get(own.id) ?? own
    const isNeeded = isDynamic ? needsUpdate(stored, own) : this.#describedEpoch !== epoch
    if (!isNeeded) return

    const body = {
      clusterId,
      currentLeaderEpoch: epoch,
      voterId: own.id,
      voterDirectoryId: own.directoryId,
      listeners: [...own.endpoints],
      kRaftVersionFeature: own.kraftVersions,
    }
    sendRequest(leader, updateRaftVoterApi, 0, body, (_, response) => {
      if (response?.errorCode === ErrorCode.NONE) this.#describedEpoch = epoch
    })
  }

  /** If the voter set has this node's id, that is its former disk, which is removed first. */
  #join(leader: Address): void {
    const { clusterId, membership, config, sendRequest } = this.#context
    const { id, directoryId, endpoints } = membership.ownVoter

    const former = membership.voters.get(id)
    if (former !== null) {
      const body = { clusterId, voterId: id, voterDirectoryId: former.directoryId }
      sendRequest(leader, removeRaftVoterApi, 0, body, () => {})
      return
    }

    const body = {
      clusterId,
      timeoutMs: config.requestTimeoutMs,
      voterId: id,
      voterDirectoryId: directoryId,
      listeners: [...endpoints],
      ackWhenCommitted: false,
    }
    sendRequest(leader, addRaftVoterApi, ADD_VOTER_VERSION, body, () => {})
  }
}
