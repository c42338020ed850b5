import type { NodeView } from '../../../broker/index.ts'
import type { Partition } from '../../../broker/replica/partition.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { indexAt } from './batch.ts'
import { PartitionModel, ReplicaModel, type ReplicaObserver } from './partition-model.ts'
import { LogModel, type LogProblem } from './log-model.ts'
import { nodeIdOf } from './node-names.ts'
import type { CheckedCluster, StateCheck, StateReport } from './state-check.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

const PROBLEMS = {
  order: 'offsets-increase',
  match: 'log-matching',
  checksum: 'corruption-contained',
} as const satisfies Record<LogProblem, string>

interface Looked {
  /** The node returns a new array whenever its set of partitions changes. */
  readonly partitions: readonly Partition[]
  readonly replicas: readonly ReplicaModel[]
}

/**
 * Compares each replica with its model after every event of its node, and notifies observers of
 * changes. It reads each new batch once, and checks its CRC, its order in the log, and that its
 * chained checksum matches the other replicas.
 */
export class ReplicaWatch implements StateCheck {
  readonly state: CheckedCluster
  readonly report: StateReport
  /** By topic ID and partition, including deleted topics. */
  readonly models = new Map<string, PartitionModel>()
  /** By `topic-partition`. A re-created topic has several, with the newest last. */
  readonly modelsByKey = new Map<string, PartitionModel[]>()
  readonly #observers: ReplicaObserver[] = []
  readonly #replicas = new Map<number, Map<Partition, ReplicaModel>>()
  readonly #lostPast = new Set<number>()
  readonly #looked = new Map<number, Looked>()

  constructor(state: CheckedCluster, report: StateReport) {
    this.state = state
    this.report = report
  }

  observe(observer: ReplicaObserver): void {
    this.#observers.push(observer)
  }

  onStart(node: NodeView, loss: { readonly lostDisk: boolean; readonly lostTail: boolean }): void {
    this.#replicas.set(node.nodeId, new Map())
    this.#looked.delete(node.nodeId)
    if (loss.lostDisk || loss.lostTail) this.#lostPast.add(node.nodeId)
    else this.#lostPast.delete(node.nodeId)
  }

  afterNode(node: NodeView): void {
    const partitions = node.partitions()
    const looked = this.#looked.get(node.nodeId)
    if (looked?.partitions === partitions) {
      for (const replica of looked.replicas) this.#look(replica, node)
      return
    }
    const known = getOrInsert(this.#replicas, node.nodeId, () => new Map())
    const replicas = partitions.map((partition) => {
      const replica = known.get(partition) ?? this.#begin(node, partition, known)
      this.#look(replica, node)
      return replica
    })
    this.#looked.set(node.nodeId, { partitions, replicas })
  }

  onEvent(event: NodeEvent): void {
    if (event.kind === 'log.segment-compacted') this.#onCompacted(event)
    if (event.kind !== 'log.truncated') return
    const replica = this.replicaOfEvent(event)
    const to = event.fields['to']
    if (replica === null || typeof to !== 'number') return
    for (const observer of this.#observers) observer.onTruncating?.(replica, to)
    replica.log.truncated(to)
  }

  /** The live replica that the event refers to, or null. */
  replicaOfEvent(event: NodeEvent): ReplicaModel | null {
    const nodeId = nodeIdOf(event.node)
    const { topic, partition } = event.fields
    if (nodeId === null || typeof topic !== 'string' || typeof partition !== 'number') return null
    const hosted = this.state.nodes.get(nodeId)?.partition(`${topic}-${partition}`)
    if (hosted === null || hosted === undefined) return null
    return this.#replicas.get(nodeId)?.get(hosted) ?? null
  }

  /** Returns null if the node is down or no longer hosts this replica. */
  live(model: PartitionModel, nodeId: number): ReplicaModel | null {
    const replica = model.replicas.get(nodeId)
    if (replica === undefined) return null
    const hosted = this.state.nodes.get(nodeId)?.partition(model.key)
    return hosted === replica.partition ? replica : null
  }

  /** The live replicas of one partition, or of all partitions. */
  liveReplicas(only?: PartitionModel): readonly ReplicaModel[] {
    return (only === undefined ? [...this.models.values()] : [only]).flatMap((model) =>
      [...model.replicas.keys()].flatMap((nodeId) => this.live(model, nodeId) ?? []),
    )
  }

  /** Records the high watermark of a leader. */
  raise({ model, partition }: ReplicaModel, highWatermark: number): void {
    if (highWatermark > model.trueHighWatermark) model.trueHighWatermark = highWatermark
    const known = model.epochHighWatermarks.get(partition.leaderEpoch) ?? 0
    if (highWatermark > known) model.epochHighWatermarks.set(partition.leaderEpoch, highWatermark)
  }

  #onCompacted(event: NodeEvent): void {
    const replica = this.replicaOfEvent(event)
    if (replica === null) return
    const { model, partition, log } = replica
    model.compactedTo = Math.max(model.compactedTo, partition.log.compactedTo)
    log.compacted()
  }

  #begin(
    node: NodeView,
    partition: Partition,
    replicas: Map<Partition, ReplicaModel>,
  ): ReplicaModel {
    const model = this.#modelOf(partition)
    const { nodeId } = node
    model.compactedTo = Math.max(model.compactedTo, partition.log.compactedTo)
    const log = new LogModel({
      nodeId,
      name: model.key,
      log: partition.log,
      state: this.state,
      known: model.known,
      compactedTo: () => model.compactedTo,
      onProblem: (problem, message) => {
        // A controller that lost its metadata reuses leader epochs.
        if (problem === 'match' && this.report.isMetadataLost) return
        this.report.violated(PROBLEMS[problem], message)
      },
      onBatch: (_batch, isNew) => {
        this.report.evaluated('offsets-increase')
        if (isNew) return
        this.report.evaluated('log-matching')
        this.report.evaluated('corruption-contained')
      },
    })
    const hasLostPast = this.#lostPast.has(nodeId)
    const replica = new ReplicaModel({ nodeId, partition, model, log, hasLostPast })
    replicas.set(partition, replica)
    model.replicas.set(nodeId, replica)
    const fromIndex = log.refresh()
    replica.highWatermark = partition.log.highWatermark
    replica.logStartOffset = partition.log.logStartOffset
    for (const observer of this.#observers) {
      observer.onReplica?.(replica, node)
      observer.onAppended?.(replica, fromIndex)
    }
    return replica
  }

  #modelOf({ topic, partition, topicId }: Partition): PartitionModel {
    const id = `${topicId}-${partition}`
    const known = this.models.get(id)
    if (known !== undefined) return known
    const model = new PartitionModel(topic, partition, topicId)
    this.models.set(id, model)
    getOrInsert(this.modelsByKey, model.key, () => []).push(model)
    return model
  }

  #look(replica: ReplicaModel, node: NodeView): void {
    const { partition, log } = replica
    const { leaderEpoch, isLeader } = partition
    if (leaderEpoch !== replica.leaderEpoch || isLeader !== replica.isLeader) {
      for (const observer of this.#observers) observer.onRole?.(replica, node)
      replica.leaderEpoch = leaderEpoch
      replica.isLeader = isLeader
      this.#commit(replica)
    }
    if (partition.log.logEndOffset !== log.endOffset) this.#readNew(replica)
    const maximalIsr = partition.leaderRole?.inSync.maximal ?? null
    if (maximalIsr !== replica.maximalIsr) {
      replica.maximalIsr = maximalIsr
      for (const observer of this.#observers) observer.onInSync?.(replica)
    }
    const { highWatermark, logStartOffset } = partition.log
    const start = replica.logStartOffset
    if (logStartOffset !== start) {
      for (const observer of this.#observers) observer.onLogStart?.(replica, start, logStartOffset)
      replica.logStartOffset = logStartOffset
    }
    const before = replica.highWatermark
    if (highWatermark !== before) {
      if (isLeader) this.raise(replica, highWatermark)
      for (const observer of this.#observers) {
        observer.onHighWatermark?.(replica, before, highWatermark)
      }
      replica.highWatermark = highWatermark
      this.#commit(replica)
    }
  }

  #readNew(replica: ReplicaModel): void {
    const { log, model } = replica
    const end = replica.partition.log.logEndOffset
    if (end < log.endOffset) {
      for (const observer of this.#observers) observer.onTruncating?.(replica, end)
    }
    const fromIndex = log.refresh()
    if (replica.hasLostPast && log.endOffset >= model.trueHighWatermark) replica.hasLostPast = false
    for (const observer of this.#observers) observer.onAppended?.(replica, fromIndex)
  }

  /** Marks the batches below a leader's high watermark as committed. */
  #commit({ isLeader, log, model, partition }: ReplicaModel): void {
    if (!isLeader || !log.isRooted) return
    const { committed } = model
    const limit = partition.log.highWatermark
    const end = committed.at(-1)?.end ?? 0
    if (limit <= end) return
    const fromIndex = committed.length
    const { batches } = log
    for (let index = indexAt(batches, end); index < batches.length; index += 1) {
      const batch = batches[index]
      if (batch === undefined || batch.end > limit) break
      committed.push(batch)
    }
    if (committed.length === fromIndex) return
    for (const observer of this.#observers) observer.onCommitted?.(model, fromIndex)
  }
}
