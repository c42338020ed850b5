/** Produces unique values `name:n`; one producer session a life (idempotent) or none. */
export interface ProducerPlan {
  readonly kind: 'producer'
  readonly name: string
  readonly topic: string
  /** The partitions it sends to, in turn. */
  readonly partitions: readonly number[]
  readonly acks: -1 | 0 | 1
  readonly idempotent: boolean
  /** Requests under way at once, 1 to 5. */
  readonly inFlight: number
  readonly everyMs: number
  readonly batchRecords: number
  readonly valueBytes: number
  readonly compression: 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'
  /** Keys `k0`..`k<n-1>` in turn; 0: no keys. */
  readonly keys: number
  readonly requestTimeoutMs: number
  /**
   * Abuses the protocol now and then: repeats acknowledged batches, leaves gaps in the sequence, sends with an
   * older epoch (`expects` in the history). Only with `idempotent` and acks -1; off by default.
   */
  readonly probes?: boolean
}

/** Reads assigned partitions from the start, outside any group, and goes on reading. */
export interface ReaderPlan {
  readonly kind: 'reader'
  readonly name: string
  readonly topic: string
  readonly partitions: readonly number[]
  readonly isolation: 'read_uncommitted' | 'read_committed'
  readonly everyMs: number
  /** Reads from the followers that leaders name for this rack (KIP-392). */
  readonly rack?: string
}

/** Asks ListOffsets for the latest offsets, again and again (R11). */
export interface OffsetsWatcherPlan {
  readonly kind: 'offsets-watcher'
  readonly name: string
  readonly topic: string
  readonly partitions: readonly number[]
  readonly everyMs: number
}

/** A consumer group. */
export interface GroupPlan {
  readonly kind: 'group'
  /** Members are `name-1`, `name-2`, ... */
  readonly name: string
  readonly groupId: string
  readonly topic: string
  readonly members: number
  /** Of the members; under the consumer protocol the coordinator's `range`, or `uniform` for all others. */
  readonly assignor: 'range' | 'roundrobin' | 'cooperative-sticky'
  /** `consumer`: KIP-848; `mixed`: every other member. Left out: classic. */
  readonly groupProtocol?: 'classic' | 'consumer' | 'mixed'
  readonly commit: 'after-processing' | 'before-processing'
  readonly commitEveryMs: number
  readonly sessionTimeoutMs: number
  readonly isStatic: boolean
  /** A member leaves and joins again every so often; 0: never. */
  readonly churnEveryMs: number
  /** And stays for good so long after the start of the clients; left out: when the faults are over. */
  readonly churnForMs?: number
  /** How long a member is busy with what one fetch gave it; left out: no time. */
  readonly processMs?: number
  /** What a member does with a record that it cannot read (`isPoison`); left out: it can read all. */
  readonly poison?: 'block' | 'skip' | 'dead-letter'
  /** The last members come later, in lives after a crash at once. */
  readonly late?: LateMembers
}

export interface LateMembers {
  readonly members: number
  /** After the start of the clients. */
  readonly afterMs: number
  /** Static ones come under the group.instance.id of the first members, which are still there. */
  readonly takesOver?: boolean
}

/** Members of a share group (KIP-932), which accept all that they are given; they are `name-1`, `name-2`, ... */
export interface ShareGroupPlan {
  readonly kind: 'share-group'
  readonly name: string
  readonly groupId: string
  readonly topic: string
  readonly members: number
  /** Of one poll, at most. */
  readonly records: number
  readonly requestTimeoutMs: number
}

/** Asks for the lag of a group, again and again. */
export interface LagWatcherPlan {
  readonly kind: 'lag-watcher'
  readonly name: string
  readonly groupId: string
  readonly topic: string
  readonly partitions: readonly number[]
  readonly everyMs: number
}

/** Moves the offsets of a group that has no members, and tries to move those of one that has. */
export interface OffsetResetPlan {
  readonly kind: 'offset-reset'
  readonly name: string
  /** Nobody joins it. */
  readonly groupId: string
  readonly activeGroupId: string
  readonly topic: string
  readonly partitions: readonly number[]
  readonly everyMs: number
}

/** Creates, describes and deletes topics of its own. */
export interface AdminPlan {
  readonly kind: 'admin'
  readonly name: string
  readonly everyMs: number
}

/** A standalone Connect worker: numbered source lines into `topic`, and from there into a sink. */
export interface ConnectPlan {
  readonly kind: 'connect'
  readonly name: string
  readonly topic: string
  readonly tasks: number
  readonly everyMs: number
}

/** Connect workers of one group: numbered source lines into `topic`, and from there into a sink. */
export interface ConnectGroupPlan {
  readonly kind: 'connect-group'
  /** Workers are `name-1`, `name-2`, ... */
  readonly name: string
  readonly topic: string
  readonly workers: number
  /** Of the source and of the sink, each. */
  readonly tasks: number
  readonly everyMs: number
  /** KIP-618: each line is in the topic once for those who read committed records. */
  readonly exactlyOnce: boolean
  /** scheduled.rebalance.max.delay.ms */
  readonly delayMs: number
  /** Both connectors get other settings so often; left out: never. */
  readonly changeEveryMs?: number
  /** The sink cannot use every so manieth line of a task; left out: it can use all. Needs a topic `dead-letters`. */
  readonly poisonEvery?: number
  /** The system behind the sink takes nothing for a while; times count from the start of the clients. */
  readonly sinkOutage?: { readonly afterMs: number; readonly forMs: number }
  /** The first source task ends with an error at this line, or never returns from it; once in a run. */
  readonly misfortune?: { readonly line: number; readonly how: 'throw' | 'hang' }
  /** What an operator asks for, in the order of time. */
  readonly steps?: readonly ConnectorStep[]
  /** Workers that end in order and start again; what is left of these when the faults are over is left out. */
  readonly restarts?: readonly WorkerRestart[]
}

export interface WorkerRestart {
  /** From 1. */
  readonly worker: number
  /** From the start of the clients. */
  readonly afterMs: number
  readonly downMs: number
}

export interface ConnectorStep {
  /** From the start of the clients. */
  readonly afterMs: number
  readonly connector: 'source' | 'sink'
  readonly ask: 'pause' | 'stop' | 'resume' | 'reset-offsets'
}

/** Unmodified kafkajs: one producer and a group of consumers in a sandbox of their own. */
export interface KafkajsPlan {
  readonly kind: 'kafkajs'
  readonly name: string
  readonly topic: string
  readonly partitions: readonly number[]
  readonly groupId: string
  readonly members: number
  readonly idempotent: boolean
  readonly everyMs: number
  /** Its records are sent in transactions, each with one for every partition. */
  readonly transactionalId?: string
  /** Of its consumers; left out: 6 s. */
  readonly sessionTimeoutMs?: number
}

/**
 * A producer with a transactional id: each transaction sends unique values to some of the partitions, then it is
 * committed, or aborted on purpose.
 */
export interface TransactionalPlan {
  readonly kind: 'transactional'
  readonly name: string
  readonly transactionalId: string
  readonly topic: string
  readonly partitions: readonly number[]
  /** Between two transactions. */
  readonly everyMs: number
  /** Of one transaction, over the partitions in turn. */
  readonly records: number
  readonly valueBytes: number
  /** Two records instead, with an amount that one account gives and another gets. */
  readonly transfers: boolean
  /** Between the first half of the records and the second. */
  readonly openMs: number
  /** Of a thousand transactions, so many are aborted on purpose. */
  readonly abortPermille: number
  /** So many are left open until they have timed out, and committed then. */
  readonly latePermille: number
  /** So many are left open while another producer takes over the id; the first one goes on afterwards. */
  readonly zombiePermille: number
  /** transaction.timeout.ms */
  readonly timeoutMs: number
  readonly requestTimeoutMs: number
  /** 1 is that of clients before 4.0, which promises nothing where requests come late (KAFKA-17754). */
  readonly protocol: 1 | 2
  /** So many keys in turn, as a compacted topic needs; left out for records without one. */
  readonly keys?: number
}

/**
 * Copies a topic into another, exactly once: each transaction holds the copies and the offset of what comes next
 * (consume, transform, produce). Reads committed records only.
 */
export interface CopierPlan {
  readonly kind: 'copier'
  readonly name: string
  readonly transactionalId: string
  /** Its offsets are kept there. */
  readonly groupId: string
  /** Copied from. */
  readonly topic: string
  readonly partitions: readonly number[]
  /** Copied to: from each partition into one, so that the order is kept. */
  readonly into: string
  readonly everyMs: number
  readonly valueBytes: number
  readonly abortPermille: number
  readonly timeoutMs: number
  readonly requestTimeoutMs: number
  readonly protocol: 1 | 2
  /** After so many commits it asks where to go on, as a member does that a rebalance gives its partitions again. */
  readonly rereadPermille?: number
  /** Left out: our own client. kafkajs has protocol 1, short values, and rereads after what it has not committed. */
  readonly library?: 'kafkajs'
}

/** What runs in a sandbox with kafkajs. */
export type KafkajsProgramPlan = KafkajsPlan | (CopierPlan & { readonly library: 'kafkajs' })

export type WorkloadPlan =
  | ProducerPlan
  | ReaderPlan
  | OffsetsWatcherPlan
  | GroupPlan
  | ShareGroupPlan
  | LagWatcherPlan
  | OffsetResetPlan
  | AdminPlan
  | ConnectPlan
  | ConnectGroupPlan
  | KafkajsPlan
  | TransactionalPlan
  | CopierPlan
