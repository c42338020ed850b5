import type { BrokerId } from '../../../src/base/ids.ts'
import { ZERO_UUID, type Uuid } from '../../../src/base/uuid.ts'

/** Identifies a replica of the metadata log by node id and directory id (KIP-853). */
export interface ReplicaKey {
  readonly id: BrokerId
  /** `ZERO_UUID` when unknown, as in a static voter set. */
  readonly directoryId: Uuid
}

/** An unknown directory id matches every directory of the same node. */
export function isSameReplica(a: ReplicaKey, b: ReplicaKey): boolean {
  if (a.id !== b.id) return false
  if (a.directoryId === ZERO_UUID || b.directoryId === ZERO_UUID) return true
  return a.directoryId === b.directoryId
}
