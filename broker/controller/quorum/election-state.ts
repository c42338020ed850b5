import { CorruptionError } from '../../../src/base/errors.ts'
import type { BrokerId, LeaderEpoch } from '../../../src/base/ids.ts'
import { isUuid, ZERO_UUID, type Uuid } from '../../../src/base/uuid.ts'
import type { ReplicaKey } from './voter-set.ts'

export const NO_NODE = -1
const DATA_VERSION = 1

/**
 * The election state that must survive a crash: the epoch, its leader and this node's vote (Kafka's
 * `quorum-state` file). -1 and `ZERO_UUID` mean none.
 */
export interface ElectionState {
  readonly leaderId: BrokerId
  readonly leaderEpoch: LeaderEpoch
  readonly votedId: BrokerId
  readonly votedDirectoryId: Uuid
}

export function electionOf(
  leaderEpoch: LeaderEpoch,
  leaderId: BrokerId,
  voted: ReplicaKey | null,
): ElectionState {
  return {
    leaderId,
    leaderEpoch,
    votedId: voted?.id ?? NO_NODE,
    votedDirectoryId: voted?.directoryId ?? ZERO_UUID,
  }
}

export function votedKeyOf(election: ElectionState): ReplicaKey | null {
  if (election.votedId === NO_NODE) return null
  return { id: election.votedId, directoryId: election.votedDirectoryId }
}

export function isSameElection(a: ElectionState, b: ElectionState): boolean {
  return (
    a.leaderId === b.leaderId &&
    a.leaderEpoch === b.leaderEpoch &&
    a.votedId === b.votedId &&
    a.votedDirectoryId === b.votedDirectoryId
  )
}

/** The stored form, which matches Kafka's QuorumStateData JSON. */
export function toStored(election: ElectionState): Readonly<Record<string, number | string>> {
  return { ...election, data_version: DATA_VERSION }
}

/** Parses the stored form. A missing value means epoch 0. Throws `CorruptionError`. */
export function fromStored(value: unknown): ElectionState {
  if (value === undefined || value === null) return electionOf(0, NO_NODE, null)
  if (typeof value !== 'object') throw corrupt(value)
  const fields = new Map<string, unknown>(Object.entries(value))
  const leaderId = idField(fields.get('leaderId'), value)
  const leaderEpoch = idField(fields.get('leaderEpoch'), value)
  const votedId = idField(fields.get('votedId'), value)
  const votedDirectoryId = fields.get('votedDirectoryId')
  const isDirectory = typeof votedDirectoryId === 'string' && isUuid(votedDirectoryId)
  if (leaderEpoch < 0 || !isDirectory || fields.get('data_version') !== DATA_VERSION) {
    throw corrupt(value)
  }
  return { leaderId, leaderEpoch, votedId, votedDirectoryId }
}

function idField(field: unknown, value: unknown): number {
  if (typeof field === 'number' && Number.isInteger(field) && field >= NO_NODE) return field
  throw corrupt(value)
}

function corrupt(value: unknown): CorruptionError {
  return new CorruptionError(`The stored quorum state is invalid: ${JSON.stringify(value)}`)
}
