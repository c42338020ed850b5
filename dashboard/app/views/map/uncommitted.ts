// A partition without a committed offset has no lag, however much its group has fetched.
import type { ApplicationFlow } from '../../../model/application.ts'
import type { GroupState, FramePartition } from '../../../model/frame.ts'

/** Exceeds the longest defaults: 60 s between Connect's commits, and for a transaction. */
const OVERDUE_MS = 65_000
/** A frame can be this much older than the traffic. */
const FRAME_AGE_MS = 5000

/** The records that a flow has fetched from the partitions in which the group has no offset. */
export function countUncommitted(
  flow: ApplicationFlow,
  { type, offsets, omittedOffsets }: GroupState,
  partitions: readonly FramePartition[],
): number {
  if (type === 'share' || omittedOffsets !== undefined) return 0

  const committed = new Map(offsets)
  const fetched = new Map(flow.fetchedByPartition)
  return partitions
    .filter(({ id }) => !committed.has(id))
    .reduce((sum, { partition }) => sum + (fetched.get(partition) ?? 0), 0)
}

/**
 * Whether the group's current members fetched records long ago, and have committed no offset. One
 * committed offset is enough, because a healthy consumer may process its partitions one by one.
 */
export function isCommitOverdue(
  { firstRecordMs = Infinity, lastRecordMs }: ApplicationFlow,
  { members, offsets = [], rebalances }: GroupState,
  now: { readonly wallMs: number; readonly frameMs: number },
): boolean {
  if (members === 0 || offsets.length > 0) return false

  const rebalancedMs = now.wallMs - now.frameMs + (rebalances.at(-1)?.atMs ?? -Infinity)
  const hasFetchedSince = lastRecordMs > rebalancedMs - FRAME_AGE_MS
  return hasFetchedSince && now.wallMs - Math.max(firstRecordMs, rebalancedMs) > OVERDUE_MS
}
