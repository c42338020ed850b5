import type { VoterChangeTarget } from '../../controller/quorum/voter-changes.ts'
import type { NodeServices } from '../request-context.ts'

/** The quorum state needed to validate a voter change. */
export function quorumOf({ clusterId, raft }: NodeServices): VoterChangeTarget {
  return { clusterId, isLeader: raft.isLeader, highWatermark: raft.highWatermark }
}
