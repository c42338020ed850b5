import type { BrokerId, LeaderEpoch } from '../../../src/base/ids.ts'
import type { Address } from '../../../src/ports/network.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { NO_NODE } from './election-state.ts'
import type { LeaderAndEpoch, NodeEndpoint } from './quorum-messages.ts'
import type { RaftContext } from './raft-context.ts'

/**
 * Whether the leader reported by another node is consistent with the local state. An inconsistent
 * report comes from a node that lost its disk or belongs to another quorum, and is not followed.
 */
export function isConsistentLeader(
  { state, nodeId }: RaftContext,
  leaderId: BrokerId,
  epoch: LeaderEpoch,
): boolean {
  if (leaderId === NO_NODE || epoch < state.epoch) return true
  if (epoch > state.epoch) return leaderId !== nodeId
  if (leaderId === nodeId) return state.role.kind === 'leader' || state.role.kind === 'resigned'
  if (state.role.kind === 'leader' || state.role.kind === 'resigned') return false
  return state.leaderId === NO_NODE || state.leaderId === leaderId
}

/**
 * Moves to the epoch and leader reported by another node if they are newer (KIP-595). The leader
 * may be a voter that this node's log does not have yet, so the report can include its address.
 */
export function maybeTransition(
  context: RaftContext,
  leaderId: BrokerId,
  epoch: LeaderEpoch,
  address: Address | null,
): void {
  const { state, nodeId, membership, events } = context
  if (epoch < state.epoch) return
  const isConsistent = isConsistentLeader(context, leaderId, epoch)
  if (!isConsistent) {
    events.emit('quorum.inconsistent-leader', { epoch, leader: leaderId, known: state.leaderId })
  }
  if (isConsistent && leaderId !== NO_NODE) membership.learnLeader(leaderId, address)

  const canFollow = isConsistent && leaderId !== nodeId && membership.addressOf(leaderId) !== null
  if (epoch > state.epoch) {
    if (canFollow) state.becomeFollower(epoch, leaderId)
    else state.becomeUnattached(epoch)
  } else if (canFollow && state.leaderId === NO_NODE) {
    state.becomeFollower(epoch, leaderId)
  }
}

/**
 * Handles the leader and epoch that every quorum response carries, like Kafka's
 * `maybeHandleCommonResponse`. Returns true if the rest of the response must be ignored.
 */
export function handleCommonResponse(
  context: RaftContext,
  errorCode: number,
  { leaderId, leaderEpoch: epoch }: LeaderAndEpoch,
  nodeEndpoints: readonly NodeEndpoint[],
): boolean {
  if (epoch < context.state.epoch || errorCode === ErrorCode.UNKNOWN_LEADER_EPOCH) return true
  const isNewer = epoch > context.state.epoch
  const address = nodeEndpoints.find(({ nodeId }) => nodeId === leaderId) ?? null
  maybeTransition(context, leaderId, epoch, address)
  return (
    isNewer ||
    errorCode === ErrorCode.FENCED_LEADER_EPOCH ||
    errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER
  )
}
