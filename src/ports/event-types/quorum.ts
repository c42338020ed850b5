type Role = 'unattached' | 'prospective' | 'candidate' | 'leader' | 'follower' | 'resigned'
type Snapshot = { endOffset: number; epoch: number }

export interface QuorumEvents {
  /** This node's Raft role changed. */
  'quorum.role-changed': { epoch: number; from: Role; to: Role }
  /** This node voted for a candidate, possibly itself. */
  'quorum.voted': { epoch: number; candidate: number }
  /** This node denied a vote or pre-vote. */
  'quorum.vote-refused': {
    epoch: number
    candidate: number
    isLogUpToDate: boolean
    preVote: boolean
    role: Role
  }
  /** This node rejected a Vote request as invalid or stale. */
  'quorum.vote-invalid': { epoch: number; errorCode: number }
  /** This node's election or pre-vote was rejected by the voters or timed out. */
  'quorum.election-lost': { epoch: number; role: Role; isRejected: boolean }
  /** This node became the quorum leader with the votes of `granting`. */
  'quorum.elected': {
    epoch: number
    leader: number
    granting: readonly number[]
    startOffset: number
  }
  /** This node learned of a new quorum leader or epoch. */
  'quorum.leader-changed': { epoch: number; leader: number }
  /** This node's log has a new voter set, which applies before it is committed. */
  'quorum.voters-changed': { voters: readonly number[]; kraftVersion: number }
  /** Another node reported a leader that conflicts with this node's state. */
  'quorum.inconsistent-leader': { epoch: number; leader: number; known: number }
  /** This node resigned as the quorum leader. */
  'quorum.resigned': { epoch: number; leader: number; reason: string }
  /** The high watermark of the metadata log advanced. */
  'quorum.committed': { highWatermark: number }
  /** This node rejected a Fetch request for the metadata log. */
  'quorum.fetch-refused': { replica: number; errorCode: number }
  /**
   * The leader found that a replica's log diverges from its own, in which `epoch` ends at
   * `endOffset`.
   */
  'quorum.fetch-diverging': { replica: number; epoch: number; endOffset: number }
  /** The leader directed a replica to a snapshot because its log cannot serve the fetch offset. */
  'quorum.fetch-behind': Snapshot & { replica: number; offset: number }
  /** This node could not append the records that it fetched from the leader. */
  'quorum.records-refused': { leader: number; offset: number; errorCode: number }
  /** This node truncated its metadata log from end offset `from` to `to`. */
  'quorum.truncated': { from: number; to: number; epoch: number }
  /** The leader's log would require this node to truncate committed metadata to offset `to`. */
  'quorum.committed-lost': { to: number; highWatermark: number; epoch: number }
  /** This node wrote a metadata snapshot. */
  'quorum.snapshot-taken': Snapshot
  /** This node could not write a metadata snapshot. */
  'quorum.snapshot-failed': Snapshot & { error?: string }
  /** This node started to fetch a snapshot from the leader. */
  'quorum.snapshot-fetching': Snapshot & { leader: number }
  /** A fetched snapshot replaced this node's log, which ended at offset `from`. */
  'quorum.snapshot-installed': Snapshot & { from: number }
  /** Retention deleted the oldest snapshot and the metadata records before `startOffset`. */
  'quorum.log-trimmed': { startOffset: number }
  /** This node left the quorum because of a fatal error. */
  'quorum.failed': { epoch: number; error: string }
}
