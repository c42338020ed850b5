type Shard = { coordinator: string; partition: number }
type TransactionState =
  | 'Empty'
  | 'Ongoing'
  | 'PrepareCommit'
  | 'PrepareAbort'
  | 'CompleteCommit'
  | 'CompleteAbort'
  | 'PrepareEpochFence'
  | 'Dead'

export interface CoordinatorEvents {
  /**
   * The `group`, `transaction` or `share` coordinator loaded a partition of its topic in `steps`
   * slices of work.
   */
  'coordinator.loaded': Shard & {
    leaderEpoch: number
    lastOffset: number
    records: number
    steps: number
  }
  /** A coordinator could not load a partition of its topic. */
  'coordinator.load-failed': Shard & { reason: string }
  /** A coordinator unloaded a partition of its topic. */
  'coordinator.unloaded': Shard & { leaderEpoch: number }
  /** A coordinator skipped a record of an unknown type. */
  'coordinator.record-skipped': { partition: number; offset: number; recordType: number }
  /**
   * A group entered a state such as `Stable`; `generation` is the group epoch of a consumer,
   * share or streams group.
   */
  'group.state-changed': { group: string; state: string; generation: number; members: number }
  /** A classic group started to rebalance from generation `generation`. */
  'group.rebalance-started': { group: string; generation: number; reason: string }
  /** A classic group's new assignment was stored and sent to its members. */
  'group.rebalanced': {
    group: string
    generation: number
    protocol: string | null
    leader: string | null
    members: number
  }
  /** A classic group's assignment could not be stored, so the group rebalances again. */
  'group.assignment-lost': { group: string; errorCode: number }
  /** Members of a classic group were removed because they did not send SyncGroup in time. */
  'group.sync-missing': { group: string; members: readonly string[] }
  /** A member timed out; for a consumer or streams group, `reason` names the timeout. */
  'group.member-expired': {
    group: string
    member: string
    reason?: 'session' | 'rebalance' | 'join' | 'sync'
    isStatic?: true
  }
  /** A static member rejoined a classic group with a new member ID. */
  'group.static-member-replaced': { group: string; member: string }
  /**
   * The coordinator rejected a `join`, `sync`, `heartbeat`, `consumer-heartbeat`,
   * `streams-heartbeat`, `commit` or `txn-commit` request.
   */
  'group.request-refused': { group: string; request: string; errorCode: number }
  /**
   * A share group archived records of this partition without writing them to its dead letter queue.
   */
  'group.dead-letters-dropped': {
    group: string
    topic: string
    partition: number
    records: number
    reason: string
  }
  /** The transaction coordinator stored a transaction's state. */
  'transaction.state-changed': {
    transactionalId: string
    state: TransactionState
    producerId: number
    producerEpoch: number
  }
  /** The coordinator started to write commit or abort markers. */
  'transaction.markers-started': {
    transactionalId: string
    state: TransactionState
    partitions: number
  }
  /**
   * A partition leader rejected a marker with a fatal error, so the coordinator stopped writing
   * them.
   */
  'transaction.markers-refused': {
    transactionalId: string
    topic: string
    partition: number
    error: string
  }
  /**
   * The coordinator tried to abort an expired transaction; `error` is an error code, 0 on success.
   */
  'transaction.timed-out': { transactionalId: string; error: number }
}
