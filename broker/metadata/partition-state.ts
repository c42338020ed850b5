import { CorruptionError } from '../../src/base/errors.ts'
import type { BrokerId, LeaderEpoch } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type {
  MetadataRecord,
  PartitionChangeRecord,
  PartitionRecord,
} from '../../src/wire/records/metadata.ts'

export const NO_LEADER = -1
/** The partition record version of Kafka 4.0 and later, which includes the ELR (KIP-966). */
export const PARTITION_RECORD_VERSION = 2
/** The `leader` value of a PartitionChangeRecord that does not change the leader. */
export const NO_LEADER_CHANGE = -2

/** A leader is RECOVERING from an unclean election until it reports RECOVERED. */
export const LeaderRecoveryState = { NO_CHANGE: -1, RECOVERED: 0, RECOVERING: 1 } as const

/** A partition's state in the metadata log. Immutable. */
export interface PartitionState {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  /** In order of assignment; the first is the preferred leader. */
  readonly replicas: readonly BrokerId[]
  readonly isr: readonly BrokerId[]
  /** `NO_LEADER` when there is none. */
  readonly leader: BrokerId
  /** Incremented by every record that sets a leader. */
  readonly leaderEpoch: LeaderEpoch
  /** Incremented by every change. ISR changes are a compare-and-set on this epoch. */
  readonly partitionEpoch: number
  readonly leaderRecoveryState: number
  readonly addingReplicas: readonly BrokerId[]
  readonly removingReplicas: readonly BrokerId[]
  /** Replicas outside the ISR that are known to have all committed records (KIP-966). */
  readonly elr: readonly BrokerId[]
  /** The last leader, while the partition is leaderless. */
  readonly lastKnownElr: readonly BrokerId[]
  /** The log directory of each replica, indexed like `replicas`. */
  readonly directories: readonly Uuid[]
}

/** The state that a PartitionRecord creates. Throws `CorruptionError` if it is invalid. */
export function partitionStateOf(topic: string, record: PartitionRecord): PartitionState {
  return checked({
    topic,
    topicId: record.topicId,
    partition: record.partitionId,
    replicas: record.replicas,
    isr: record.isr,
    leader: record.leader,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
    leaderRecoveryState: record.leaderRecoveryState,
    addingReplicas: record.addingReplicas,
    removingReplicas: record.removingReplicas,
    elr: record.eligibleLeaderReplicas ?? [],
    lastKnownElr: record.lastKnownElr ?? [],
    directories: record.directories,
  })
}

/** The inverse of `partitionStateOf`. */
export function recordOfPartition(state: PartitionState): MetadataRecord {
  const { topic: _, partition: partitionId, elr, lastKnownElr, ...rest } = state
  const data = {
    ...rest,
    partitionId,
    // Omitted when empty, as in Kafka.
    ...(elr.length > 0 ? { eligibleLeaderReplicas: elr } : {}),
    ...(lastKnownElr.length > 0 ? { lastKnownElr } : {}),
  }
  return metadataRecord('PartitionRecord', data, PARTITION_RECORD_VERSION)
}

/** Applies a PartitionChangeRecord. Throws `CorruptionError` if the result is invalid. */
export function changedPartition(
  before: PartitionState,
  change: PartitionChangeRecord,
): PartitionState {
  const isLeaderNamed = change.leader !== NO_LEADER_CHANGE
  return checked({
    ...before,
    replicas: change.replicas ?? before.replicas,
    isr: change.isr ?? before.isr,
    leader: isLeaderNamed ? change.leader : before.leader,
    leaderEpoch: isLeaderNamed ? before.leaderEpoch + 1 : before.leaderEpoch,
    partitionEpoch: before.partitionEpoch + 1,
    leaderRecoveryState:
      change.leaderRecoveryState === LeaderRecoveryState.NO_CHANGE
        ? before.leaderRecoveryState
        : change.leaderRecoveryState,
    addingReplicas: change.addingReplicas ?? before.addingReplicas,
    removingReplicas: change.removingReplicas ?? before.removingReplicas,
    elr: change.eligibleLeaderReplicas ?? before.elr,
    lastKnownElr: change.lastKnownElr ?? before.lastKnownElr,
    // Before metadata.version 3.7-IV2, new replicas come without directories.
    directories: change.directories ?? (change.replicas === null ? before.directories : []),
  })
}

/** The ISR must be a subset of the replicas, and the leader, if any, must be in the ISR. */
function checked(state: PartitionState): PartitionState {
  if (!state.isr.every((id) => state.replicas.includes(id))) {
    throw new CorruptionError(
      `ISR [${state.isr.join()}] of ${state.topic}-${state.partition} is not within its replicas [${state.replicas.join()}]`,
    )
  }
  if (state.leader !== NO_LEADER && !state.isr.includes(state.leader)) {
    throw new CorruptionError(
      `leader ${state.leader} of ${state.topic}-${state.partition} is not in its ISR [${state.isr.join()}]`,
    )
  }
  return state
}
