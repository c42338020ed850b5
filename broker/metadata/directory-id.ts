import type { BrokerId } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { BrokerRegistration } from './cluster-image.ts'
import type { PartitionState } from './partition-state.ts'

/** Kafka's reserved directory ids (KIP-858). */
export const DirectoryId = {
  /** The metadata predates directory ids. */
  MIGRATING: 'AAAAAAAAAAAAAAAAAAAAAA',
  /** The broker has several directories and has not chosen one yet. */
  UNASSIGNED: 'AAAAAAAAAAAAAAAAAAAAAQ',
  /** The replica is in an unidentified offline directory. */
  LOST: 'AAAAAAAAAAAAAAAAAAAAAg',
} as const satisfies Readonly<Record<string, Uuid>>

const RESERVED_IDS: ReadonlySet<Uuid> = new Set(Object.values(DirectoryId))

export function isReservedDirectory(directory: Uuid): boolean {
  return RESERVED_IDS.has(directory)
}

/** The directory of the broker's replica in the metadata; MIGRATING if none is recorded. */
export function assignedDirectory(
  { replicas, directories }: Pick<PartitionState, 'replicas' | 'directories'>,
  id: BrokerId,
): Uuid {
  return directories[replicas.indexOf(id)] ?? DirectoryId.MIGRATING
}

/** Whether the broker must report `actual` to the controller. LOST never replaces a real id. */
export function needsDirectoryAssignment(
  state: PartitionState,
  id: BrokerId,
  actual: Uuid,
): boolean {
  const assigned = assignedDirectory(state, id)
  return actual !== assigned && (actual !== DirectoryId.LOST || isReservedDirectory(assigned))
}

/** Whether the broker can serve a replica in `directory`. Unassigned counts as online. */
export function isOnlineDirectory(
  { logDirs }: Pick<BrokerRegistration, 'logDirs'>,
  directory: Uuid,
): boolean {
  if (directory === DirectoryId.UNASSIGNED || directory === DirectoryId.MIGRATING) return true
  if (directory === DirectoryId.LOST) return false
  // A registration that predates directory ids lists none.
  return logDirs.length === 0 || logDirs.includes(directory)
}
