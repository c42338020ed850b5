/**
 * A client operation or observation. Sent values are unique within a run, except for sends with
 * `expects: 'duplicate'`.
 *
 * A send with `expects` is a probe: a request that a correct producer would never send. A probe is
 * the only batch in flight for its partition and session, is not retried, and is exempt from the
 * durability and ordering checks.
 * - `duplicate` resends the session's last batch acknowledged with acks=all. The response must
 *   carry `originalOffset`, must not be OUT_OF_ORDER_SEQUENCE_NUMBER, and the value must be in the
 *   log once. Only the last batch is used because a restarted broker remembers no others.
 * - `gap` sends a new value with a sequence number far ahead. It must fail with
 *   OUT_OF_ORDER_SEQUENCE_NUMBER and must never be read, even if its outcome is unknown.
 * - `fenced` sends a new value with an older epoch than one already acknowledged in the partition.
 *   It must fail with INVALID_PRODUCER_EPOCH or PRODUCER_FENCED and must never be read.
 *
 * All three assume that the partition still has the producer's state. They do not apply after
 * faults beyond the budget, an unclean election, topic re-creation or producer ID expiry.
 */
export type Operation =
  | SendOperation
  | PollOperation
  | ListOffsetsOperation
  | CommitOperation
  | CommittedOperation
  | OwnershipOperation
  | SharedRecordOperation
  | AdminOperation
  | LineOperation
  | TaskFailureOperation
  | TaskRunOperation
  | ConnectorChangeOperation
  | SettingsOperation
  | PlannedFailureOperation
  | TaskStatusOperation
  | ConnectorStepOperation
  | SessionOperation
  | EndTransactionOperation
  | OffsetInTransactionOperation

/** The send of one record. The records of a batch are invoked and completed consecutively. */
export interface SendOperation {
  readonly op: 'send'
  readonly topic: string
  readonly partition: number
  readonly value: string
  readonly key: string | null
  readonly acks: -1 | 0 | 1
  readonly idempotent: boolean
  /** -1 for a non-idempotent producer, and if the record has no single known session. */
  readonly producerId: number
  readonly producerEpoch: number
  /** Set on `ok`. It is -1 for acks=0, where `ok` only means written to a connection. */
  readonly offset?: number
  /** Set on `fail` and `info`: the Kafka error name, `TIMEOUT` or `DISCONNECTED`. */
  readonly error?: string
  /** Omitted for a non-idempotent producer. */
  readonly sequence?: number
  /** Marks a probe; see `Operation`. */
  readonly expects?: 'duplicate' | 'gap' | 'fenced'
  /** For a `duplicate` probe, the offset at which the original send was acknowledged. */
  readonly originalOffset?: number
  /** Name of the enclosing transaction. */
  readonly transaction?: string
  /** Position of the record that this one copies, as `topic-partition@offset`. */
  readonly copyOf?: string
}

/**
 * One Fetch. A successful fetch is recorded only if it returned records or was the first of an
 * assignment. A failed fetch (`fail` if rejected, `info` without a response) is recorded only if
 * its error differs from the previous one. `fail` with CORRUPT_MESSAGE also covers data that the
 * client could not decode, such as a bad CRC or a truncated batch.
 */
export interface PollOperation {
  readonly op: 'poll'
  readonly topic: string
  readonly partition: number
  /** The fetch offset. */
  readonly position: number
  readonly isolation: 'read_uncommitted' | 'read_committed'
  /** Whether this is the first poll of the assignment. */
  readonly isFirst: boolean
  /** `final` marks the complete read after the cluster has healed. */
  readonly purpose: 'reader' | 'group' | 'final'
  readonly records?: readonly ReadRecord[]
  /** The next fetch offset, when markers or aborted records follow the last record. */
  readonly nextOffset?: number
  readonly highWatermark?: number
  readonly logStartOffset?: number
  /** The follower that served the fetch; omitted for the leader. */
  readonly follower?: number
  readonly error?: string
}

export interface ReadRecord {
  readonly offset: number
  readonly value: string
  readonly key: string | null
}

export interface ListOffsetsOperation {
  readonly op: 'list-offsets'
  readonly topic: string
  readonly partition: number
  readonly which: 'earliest' | 'latest'
  readonly offset?: number
  readonly error?: string
}

/**
 * An OffsetCommit for one partition. A commit with an unknown outcome may take effect at any later
 * time, even after a newer commit was acknowledged, because the request may be queued on an
 * abandoned connection. The committed offset then legitimately goes back.
 *
 * `expects: 'refused'` marks a probe with a stale generation or a lost membership. It must fail
 * (ILLEGAL_GENERATION, UNKNOWN_MEMBER_ID or FENCED_INSTANCE_ID; `info` if the coordinator has
 * moved), and its offset, which is at least `PROBE_OFFSET`, must never be returned as committed.
 */
export interface CommitOperation {
  readonly op: 'commit'
  readonly group: string
  readonly member: string
  readonly generation: number
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly error?: string
  readonly expects?: 'refused'
  /** Target of an offset reset on an empty group; `time` means `sinceMs` ago. */
  readonly resetTo?: 'earliest' | 'latest' | 'offset' | 'time'
  readonly sinceMs?: number
  /** As in `OwnershipOperation`. */
  readonly isMemberEpoch?: true
}

/** Offsets from here on are used only by commits that must be rejected. */
export const PROBE_OFFSET = 1_000_000_000

/** An OffsetFetch for one partition, by its owner or by an observer. */
export interface CommittedOperation {
  readonly op: 'committed'
  readonly group: string
  readonly topic: string
  readonly partition: number
  /** -1: nothing is committed. */
  readonly offset?: number
  /** The log end offset and the lag reported by the admin client, if they were requested. */
  readonly end?: number
  readonly lag?: number
  readonly error?: string
}

/**
 * A change in a member's assignment, recorded as a single `ok`.
 * - `assigned`: the full, possibly empty, assignment in `generation`, with retained partitions.
 * - `revoked`: the member released the partitions, which it last owned in `generation`.
 * - `lost`: the membership in `generation` has ended; others may already own the partitions.
 */
export interface OwnershipOperation {
  readonly op: 'assigned' | 'revoked' | 'lost'
  readonly group: string
  readonly member: string
  readonly generation: number
  readonly topic: string
  readonly partitions: readonly number[]
  /** `generation` is a member epoch (KIP-848), which advances separately for each member. */
  readonly isMemberEpoch?: true
  /** Set on `revoked` when the member is leaving and will not join the next rebalance. */
  readonly isLeaving?: true
}

/** The scope within which generations are comparable: the group, or one member under KIP-848. */
export function generationScope({
  group,
  member,
  isMemberEpoch,
}: Pick<OwnershipOperation, 'group' | 'member' | 'isMemberEpoch'>): string {
  return isMemberEpoch === true ? `${group} ${member}` : group
}

/**
 * A share group record, recorded as a single `ok`.
 * - `share-delivered`: a member received the record.
 * - `share-accepted`: its acknowledgement succeeded or, with `isUnknown`, may have succeeded.
 */
export interface SharedRecordOperation {
  readonly op: 'share-delivered' | 'share-accepted'
  readonly group: string
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly deliveryCount?: number
  readonly isUnknown?: true
}

export interface AdminOperation {
  readonly op:
    | 'create-topic'
    | 'delete-topic'
    | 'create-partitions'
    | 'reassign'
    | 'alter-topic'
    | 'elect'
  readonly topic: string
  /** The partition count that an admin client's `create-topic` requested. */
  readonly numPartitions?: number
  readonly error?: string
}

/**
 * Progress of one line of a Connect source, recorded as a single `ok`. Its value in Kafka is
 * `<task>#<sequence>`, with sequences starting at 0, and it has no `send` in the history.
 * - `line-committed`: the durably stored source offset covers all lines up to `sequence`.
 * - `line-sunk`: the sink wrote the line. Duplicates are allowed.
 * - `line-refused`: the sink reported the line as an errant record.
 */
export interface LineOperation {
  readonly op: 'line-committed' | 'line-sunk' | 'line-refused'
  readonly task: string
  readonly sequence: number
}

/** A connector or task failed. It stays failed until its worker restarts. */
export interface TaskFailureOperation {
  readonly op: 'task-failed'
  readonly task: string
  readonly error: string
}

/** A task of a Connect group started or stopped on this worker. */
export interface TaskRunOperation {
  readonly op: 'task-started' | 'task-stopped'
  /** The task ID, such as `connector-0`. */
  readonly task: string
  /** Generation of the worker group, or -1 if the worker does not know it yet. */
  readonly generation: number
  /** Version of the connector configuration from which the task's was generated. */
  readonly edition: number
}

/** The status that a worker reads for a task that it has been running for `forMs`. */
export interface TaskStatusOperation {
  readonly op: 'task-status'
  readonly task: string
  readonly state: string
  /** Whether the status names this worker. */
  readonly isHere: boolean
  readonly forMs: number
}

/** An operator's request to a connector; `error` is set if it was rejected. */
export interface ConnectorStepOperation {
  readonly op: 'connector-asked'
  readonly connector: string
  readonly ask: 'pause' | 'stop' | 'resume' | 'reset-offsets'
  readonly error?: string
}

/** A connector configuration update succeeded or, with `isUnknown`, may have succeeded. */
export interface ConnectorChangeOperation {
  readonly op: 'connector-changed'
  readonly connector: string
  readonly edition: number
  readonly isUnknown?: true
}

/**
 * The steps of a configuration update through one worker.
 * - `settings-asked`: the update begins. `connector-changed` follows unless it is rejected or the
 *   worker dies.
 * - `settings-refused`: the worker is not the leader and wrote nothing.
 * - `settings-read`: the configuration that the worker returns after a successful update.
 */
export interface SettingsOperation {
  readonly op: 'settings-asked' | 'settings-refused' | 'settings-read'
  readonly connector: string
  readonly edition: number
}

/** The plan makes a task throw or hang. */
export interface PlannedFailureOperation {
  readonly op: 'task-misfortune'
  readonly task: string
  readonly how: 'throw' | 'hang'
}

/**
 * A producer takes over a transactional ID (InitProducerId). Its session begins with the `ok` and
 * fences every session whose own `ok` preceded this invocation.
 */
export interface SessionOperation {
  readonly op: 'begin-session'
  readonly transactionalId: string
  /** Unique within a run. */
  readonly session: string
  readonly error?: string
}

/**
 * An EndTxn. `ok`: the transaction ended as requested. `fail`: the request was never sent. `info`:
 * it may have ended as requested, may still do so, or was aborted.
 *
 * A transaction whose commit was never requested is never committed; its timeout or the next
 * session aborts it. Transaction names are unique within a run.
 */
export interface EndTransactionOperation {
  readonly op: 'end-transaction'
  readonly transactionalId: string
  readonly session: string
  readonly transaction: string
  readonly isCommit: boolean
  readonly error?: string
}

/** A TxnOffsetCommit, which takes effect if the transaction commits. */
export interface OffsetInTransactionOperation {
  readonly op: 'offset-in-transaction'
  readonly group: string
  readonly transaction: string
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly error?: string
}
