// An unclean election or a re-created topic gives the offsets before a position to other records.
import { ZERO_UUID } from '../../base/uuid.ts'
import type { Metadata } from '../network/metadata.ts'
import type { AssignedPartition, LeaderLog } from './subscription-state.ts'

export function currentLogOf(metadata: Metadata, state: AssignedPartition): LeaderLog {
  return {
    topicId: metadata.topic(state.topic)?.id ?? ZERO_UUID,
    leaderEpoch: metadata.partition(state.topic, state.partition)?.leaderEpoch ?? -1,
  }
}

/** Whether the position belongs to an earlier topic with the same name. */
export function isOfDeletedTopic(metadata: Metadata, state: AssignedPartition): boolean {
  const former = state.validIn?.topicId ?? ZERO_UUID
  const current = metadata.topic(state.topic)?.id ?? ZERO_UUID
  return former !== current && former !== ZERO_UUID && current !== ZERO_UUID
}

/** Whether a new leader has yet to confirm that it has the record before the position (KIP-320). */
export function needsValidation(state: AssignedPartition, { leaderEpoch }: LeaderLog): boolean {
  const { positionEpoch, validIn } = state
  return positionEpoch >= 0 && positionEpoch < leaderEpoch && validIn?.leaderEpoch !== leaderEpoch
}
