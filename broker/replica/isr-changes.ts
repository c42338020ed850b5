// The leader's decisions to expand and shrink the ISR. `IsrUpdates` sends them to the controller.
import { assert } from '../../src/base/assert.ts'
import type { BrokerId, LeaderEpoch, Offset } from '../../src/base/ids.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { AlterPartitionResult, IsrProposal } from './isr-state.ts'
import type { ProposalBase } from './leader-role.ts'
import type { Partition } from './partition.ts'

/** A follower fetch that has passed validation. */
export interface AcceptedFetch {
  readonly brokerId: BrokerId
  readonly brokerEpoch: number
  readonly leaderEpoch: LeaderEpoch
  readonly offset: Offset
  readonly logStartOffset: Offset
}

/** Records a follower's position, which may expand the ISR and advance the high watermark. */
export function onFollowerFetch(partition: Partition, fetch: AcceptedFetch): void {
  const role = partition.leaderRole
  const follower = role?.followers.get(fetch.brokerId)
  if (role === null || follower === undefined) {
    assert(false, `${partition.key}: this broker is not the leader of follower ${fetch.brokerId}`)
  }
  if (fetch.leaderEpoch !== role.leaderEpoch) {
    assert(
      false,
      `${partition.key}: expected a fetch in leader epoch ${role.leaderEpoch}, found ${fetch.leaderEpoch}`,
    )
  }
  if (partition.isStaleBrokerEpoch(fetch.brokerId, fetch.brokerEpoch)) {
    assert(false, `${partition.key}: broker ${fetch.brokerId} fetched with a stale broker epoch`)
  }
  const before = follower.logEndOffset
  const startBefore = follower.logStartOffset
  follower.onFetch({
    offset: fetch.offset,
    logStartOffset: fetch.logStartOffset,
    leaderEndOffset: partition.log.logEndOffset,
    brokerEpoch: fetch.brokerEpoch,
    nowMs: partition.context.clock.steady.monoMs(),
  })
  propose(partition, role.expansion(follower, partition.log.highWatermark, proposalBase(partition)))
  const hasAdvanced = before !== fetch.offset && partition.advanceHighWatermark()
  if (hasAdvanced || startBefore !== fetch.logStartOffset) partition.markChanged()
}

/** Proposes removing the followers that lag too long. Called periodically. */
export function shrinkIsr(partition: Partition): void {
  const role = partition.leaderRole
  if (role === null) return
  const nowMs = partition.context.clock.steady.monoMs()
  propose(partition, role.shrinking(partition.log.logEndOffset, nowMs, proposalBase(partition)))
}

/**
 * Handles the controller's response. `retry` means that the outcome is unknown and the proposal
 * must be resent. After most errors the proposal stays pending until newer metadata arrives,
 * because an earlier attempt may have succeeded. Only errors that rule this out roll it back.
 */
export function onAlterPartitionResult(
  partition: Partition,
  proposal: IsrProposal,
  result: AlterPartitionResult,
): 'done' | 'retry' {
  const role = partition.leaderRole
  if (role === null || role.inSync.proposal !== proposal) return 'done'
  if (result.error !== ErrorCode.NONE) {
    partition.emit('partition.isr-refused', { errorCode: result.error })
  }
  switch (result.error) {
    case ErrorCode.NONE:
      partition.applyIsrUpdate(role, result)
      return 'done'
    case ErrorCode.INELIGIBLE_REPLICA:
    case ErrorCode.OPERATION_NOT_ATTEMPTED:
    case ErrorCode.INVALID_REQUEST:
      role.inSync.rollBack()
      if (partition.advanceHighWatermark()) partition.markChanged()
      return 'done'
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.UNKNOWN_TOPIC_ID:
    case ErrorCode.FENCED_LEADER_EPOCH:
    case ErrorCode.INVALID_UPDATE_VERSION:
    case ErrorCode.NEW_LEADER_ELECTED:
      return 'done'
    default:
      return 'retry'
  }
}

function propose(partition: Partition, proposal: IsrProposal | null): void {
  const role = partition.leaderRole
  if (proposal === null || role === null) return
  role.inSync.propose(proposal)
  partition.context.proposeIsr(partition, proposal)
}

function proposalBase(partition: Partition): ProposalBase {
  return { brokerEpoch: partition.context.brokerEpoch(), partitionEpoch: partition.partitionEpoch }
}
