import type { NodeView } from '../../../broker/index.ts'
import type { Partition } from '../../../broker/replica/partition.ts'
import type { Batch } from './batch.ts'
import type { LogModel } from './log-model.ts'

/** With at least this expiration time, no producer expires during a run. */
export const EXPIRATION_MIN_MS = 3_600_000

/** The checker's model of a partition, combined from all of its replicas. */
export class PartitionModel {
  readonly key: string
  readonly topic: string
  readonly index: number
  readonly topicId: string
  /** The batches of all replicas, keyed by `placeOf`. */
  readonly known = new Map<number, Batch>()
  /** The highest high watermark that any leader has had. */
  trueHighWatermark = 0
  /** The highest high watermark in each leader epoch. */
  readonly epochHighWatermarks = new Map<number, number>()
  /** The committed batches in order, as far as a leader's history was known. */
  readonly committed: Batch[] = []
  /** The leader of each epoch. */
  readonly leaders = new Map<number, number>()
  /** The newest leader epoch that each broker has acted on. */
  readonly epochSeen = new Map<number, number>()
  readonly replicas = new Map<number, ReplicaModel>()
  /** Replicas may differ below this offset because of compaction. */
  compactedTo = 0
  /** An unclean election took place, so committed records may be lost. */
  isUnclean = false

  constructor(topic: string, index: number, topicId: string) {
    this.topic = topic
    this.index = index
    this.topicId = topicId
    this.key = `${topic}-${index}`
  }
}

/** The state of a replica after its node's last event, within one incarnation of the node. */
export class ReplicaModel {
  readonly nodeId: number
  readonly partition: Partition
  readonly model: PartitionModel
  readonly log: LogModel
  /** The disk lost data before this incarnation started. */
  hasLostPast: boolean
  highWatermark = -1
  logStartOffset = -1
  leaderEpoch = -1
  isLeader = false
  maximalIsr: ReadonlySet<number> | null = null

  constructor(options: {
    readonly nodeId: number
    readonly partition: Partition
    readonly model: PartitionModel
    readonly log: LogModel
    readonly hasLostPast: boolean
  }) {
    this.nodeId = options.nodeId
    this.partition = options.partition
    this.model = options.model
    this.log = options.log
    this.hasLostPast = options.hasLostPast
  }

  get name(): string {
    return `${this.model.key} on node ${this.nodeId}`
  }
}

/** Observes replica changes. The model still has the old state, and the partition the new one. */
export interface ReplicaObserver {
  /** The replica was seen for the first time in this incarnation. */
  onReplica?(replica: ReplicaModel, node: NodeView): void
  /** A new leader epoch or another role. */
  onRole?(replica: ReplicaModel, node: NodeView): void
  /** The leader's maximal ISR changed. */
  onInSync?(replica: ReplicaModel): void
  /** `replica.log.batches` from this index on are new. */
  onAppended?(replica: ReplicaModel, fromIndex: number): void
  /** The broker truncated its log to `to`. `replica.log` still has the removed batches. */
  onTruncating?(replica: ReplicaModel, to: number): void
  onHighWatermark?(replica: ReplicaModel, before: number, now: number): void
  onLogStart?(replica: ReplicaModel, before: number, now: number): void
  /** `model.committed` has new batches from `fromIndex` on. */
  onCommitted?(model: PartitionModel, fromIndex: number): void
}
