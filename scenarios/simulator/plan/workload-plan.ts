// The clients that a plan can run. Times named `afterMs` count from the start of the clients.
import * as v from 'valibot'
import {
  array,
  boolean,
  byKind,
  expected,
  integer,
  ms,
  nonEmptyString,
  object,
  oneOf,
  permille,
  positiveMs,
  type Infer,
} from '../../../src/base/value-schema.ts'

export const MAX_PARTITIONS = 1000
/** A broker deduplicates only this many batches of a producer. */
export const MAX_IDEMPOTENT_IN_FLIGHT = 5

const name = nonEmptyString
const count = integer(1, 100)
const partitions = v.pipe(
  array(integer(0, MAX_PARTITIONS)),
  v.nonEmpty(expected('at least one partition')),
)
/** The fields of a client that periodically works on some partitions of a topic. */
const periodic = { name, topic: name, partitions, everyMs: positiveMs }

/** Produces unique values `name:n` to its partitions in round-robin order. */
const producer = object({
  kind: v.literal('producer'),
  ...periodic,
  acks: oneOf([-1, 0, 1]),
  idempotent: boolean,
  /** max.in.flight.requests.per.connection */
  inFlight: count,
  batchRecords: integer(1),
  valueBytes: integer(0),
  compression: oneOf(['none', 'gzip', 'snappy', 'lz4', 'zstd']),
  /** Cycles through the keys `k0` to `k<n-1>`; 0 means no keys. */
  keys: integer(0),
  requestTimeoutMs: positiveMs,
  /** metadata.max.age.ms */
  metadataMaxAgeMs: v.optional(positiveMs),
  /** Occasionally sends duplicates, sequence gaps and stale epochs. Needs idempotence. */
  probes: v.optional(boolean),
})

/** A consumer with manual assignment that reads from the beginning. */
const reader = object({
  kind: v.literal('reader'),
  ...periodic,
  isolation: oneOf(['read_uncommitted', 'read_committed']),
  /** client.rack, for fetching from followers (KIP-392). */
  rack: v.optional(name),
})

/** Repeatedly requests the latest offsets. */
const offsetsWatcher = object({ kind: v.literal('offsets-watcher'), ...periodic })

/** Repeatedly requests the lag of a group. */
const lagWatcher = object({ kind: v.literal('lag-watcher'), ...periodic, groupId: name })

/** Resets the offsets of the empty group `groupId`, and tries to reset those of an active one. */
const offsetReset = object({
  kind: v.literal('offset-reset'),
  ...periodic,
  groupId: name,
  activeGroupId: name,
})

/** A consumer group with the members `name-1`, `name-2` and so on. */
const group = object({
  kind: v.literal('group'),
  name,
  groupId: name,
  topic: name,
  members: count,
  /** Under the consumer protocol, anything but `range` selects the `uniform` assignor. */
  assignor: oneOf(['range', 'roundrobin', 'cooperative-sticky']),
  /** Defaults to `classic`. `consumer` is KIP-848, and `mixed` alternates between the two. */
  groupProtocol: v.optional(oneOf(['classic', 'consumer', 'mixed'])),
  commit: oneOf(['after-processing', 'before-processing']),
  commitEveryMs: positiveMs,
  sessionTimeoutMs: positiveMs,
  isStatic: boolean,
  /** Interval at which a member leaves and rejoins; 0 means never. */
  churnEveryMs: ms,
  /** How long the churn continues. By default it ends with the chaos phase. */
  churnForMs: v.optional(positiveMs),
  /** Processing time per fetch. Defaults to 0. */
  processMs: v.optional(ms),
  /** Enables poison records (`isPoison`) and sets how members handle them. */
  poison: v.optional(oneOf(['block', 'skip', 'dead-letter'])),
  /**
   * The last `members` join late, though immediately after a restart. With `takesOver`, they use
   * the group.instance.id of the first members, which are still running.
   */
  late: v.optional(object({ members: count, afterMs: ms, takesOver: v.optional(boolean) })),
})

/** A share group (KIP-932) whose members `name-1`, `name-2` and so on accept every record. */
const shareGroup = object({
  kind: v.literal('share-group'),
  name,
  groupId: name,
  topic: name,
  members: count,
  /** Maximum number of records per poll. */
  records: integer(1),
  requestTimeoutMs: positiveMs,
})

/** Creates, describes and deletes its own topics. */
const admin = object({ kind: v.literal('admin'), name, everyMs: positiveMs })

/** Adds and removes voters (KIP-853), after upgrading the quorum if it is static. */
const voterChanger = object({
  kind: v.literal('voter-changer'),
  name,
  /** The names of the controllers, which it sends its requests to and may add. */
  controllers: v.pipe(array(name), v.nonEmpty(expected('at least one controller'))),
  everyMs: positiveMs,
  /** With this many voters, it removes only one whose disk has been replaced. */
  minVoters: count,
})

/** A source connector writes numbered lines to `topic`, and a sink connector reads them. */
const pipeline = { name, topic: name, tasks: count, everyMs: positiveMs }

/** A standalone Connect worker. */
const connect = object({ kind: v.literal('connect'), ...pipeline })

const connectorStep = object({
  afterMs: ms,
  connector: oneOf(['source', 'sink']),
  ask: oneOf(['pause', 'stop', 'resume', 'reset-offsets']),
})

/** Workers are numbered from 1. */
const workerRestart = object({ worker: integer(1), afterMs: ms, downMs: ms })

/** Distributed Connect workers named `name-1`, `name-2` and so on. */
const connectGroup = object({
  kind: v.literal('connect-group'),
  ...pipeline,
  workers: integer(1, 15),
  /** Enables exactly-once source support (KIP-618). */
  exactlyOnce: boolean,
  /** scheduled.rebalance.max.delay.ms */
  delayMs: ms,
  /** Interval at which both connectors are reconfigured. */
  changeEveryMs: v.optional(positiveMs),
  /** The sink rejects every n-th line of a task. Needs a topic named `dead-letters`. */
  poisonEvery: v.optional(integer(1)),
  /** An outage of the system that the sink writes to. */
  sinkOutage: v.optional(object({ afterMs: ms, forMs: positiveMs })),
  /** The first source task throws or hangs at this line, once per run. */
  misfortune: v.optional(object({ line: integer(0), how: oneOf(['throw', 'hang']) })),
  /** Operator requests in time order. */
  steps: v.optional(array(connectorStep)),
  /** Clean worker restarts. Those still pending after the chaos phase are skipped. */
  restarts: v.optional(array(workerRestart)),
})

/** One producer and a consumer group that use unmodified kafkajs in a sandbox. */
const kafkajs = object({
  kind: v.literal('kafkajs'),
  ...periodic,
  groupId: name,
  members: integer(0, 100),
  idempotent: boolean,
  /** Enables transactions, each with one record per partition. */
  transactionalId: v.optional(name),
  /** Defaults to 6000. */
  sessionTimeoutMs: v.optional(positiveMs),
})

const transactions = {
  ...periodic,
  transactionalId: name,
  valueBytes: integer(0),
  /** The share of transactions that are aborted on purpose. */
  abortPermille: permille,
  /** transaction.timeout.ms */
  timeoutMs: positiveMs,
  requestTimeoutMs: positiveMs,
  /** Version 1, used before Kafka 4.0, is unsafe when requests are delayed (KAFKA-17754). */
  protocol: oneOf([1, 2]),
}

/** A transactional producer that sends unique values. */
const transactional = object({
  kind: v.literal('transactional'),
  ...transactions,
  /** Records per transaction, sent to the partitions in round-robin order. */
  records: integer(1, 1000),
  /** Each transaction is instead a debit and a matching credit. */
  transfers: boolean,
  /** Pause between the first and second half of the records. */
  openMs: ms,
  /** The share of transactions whose commit is attempted only after they have timed out. */
  latePermille: permille,
  /** The share that stay open while another producer takes over the ID, and then continue. */
  zombiePermille: permille,
  /** The share that are followed at once by an aborted transaction, before their markers are written. */
  earlyAbortPermille: v.optional(permille),
  /** Number of keys to cycle through, for compacted topics. By default records have no key. */
  keys: v.optional(integer(1)),
})

/** An exactly-once consume-transform-produce loop from `topic` to `into`. */
const copier = object({
  kind: v.literal('copier'),
  ...transactions,
  groupId: name,
  /** Each input partition is copied to a single output partition, which preserves order. */
  into: name,
  /** The share of commits after which it fetches its offsets again, as after a rebalance. */
  rereadPermille: v.optional(permille),
  /**
   * Defaults to Kafkette's client. kafkajs uses protocol 1 and short values, and fetches its
   * offsets again after a transaction that it did not commit.
   */
  library: v.optional(oneOf(['kafkajs'])),
})

const CLIENTS = [
  producer,
  reader,
  offsetsWatcher,
  lagWatcher,
  offsetReset,
  group,
  shareGroup,
  admin,
  voterChanger,
  connect,
  connectGroup,
  kafkajs,
  transactional,
  copier,
] as const

export const workloadSchema = byKind(
  CLIENTS,
  CLIENTS.map(({ entries }) => entries.kind.literal),
)

export type WorkloadPlan = Infer<typeof workloadSchema>
export type ProducerPlan = Infer<typeof producer>
export type ReaderPlan = Infer<typeof reader>
export type OffsetsWatcherPlan = Infer<typeof offsetsWatcher>
export type LagWatcherPlan = Infer<typeof lagWatcher>
export type OffsetResetPlan = Infer<typeof offsetReset>
export type GroupPlan = Infer<typeof group>
export type ShareGroupPlan = Infer<typeof shareGroup>
export type AdminPlan = Infer<typeof admin>
export type VoterChangerPlan = Infer<typeof voterChanger>
export type ConnectPlan = Infer<typeof connect>
export type ConnectGroupPlan = Infer<typeof connectGroup>
export type ConnectorStep = Infer<typeof connectorStep>
export type WorkerRestart = Infer<typeof workerRestart>
export type KafkajsPlan = Infer<typeof kafkajs>
export type TransactionalPlan = Infer<typeof transactional>
export type CopierPlan = Infer<typeof copier>
/** A client that runs in the kafkajs sandbox. */
export type KafkajsProgramPlan = KafkajsPlan | (CopierPlan & { readonly library: 'kafkajs' })
