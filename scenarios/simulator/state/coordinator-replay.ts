import { dumpOfReplay } from '../../../broker/group/group-dump.ts'
import type { NodeView } from '../../../broker/index.ts'
import { dumpOfShareReplay } from '../../../broker/share-coordinator/share-dump.ts'
import { dumpOfTransactionReplay } from '../../../broker/transaction/transaction-dump.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { Invariant } from '../invariants.ts'
import { dumpDifference } from './dump-difference.ts'
import { nodeIdOf } from './node-names.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'
import { TRANSACTIONS_TOPIC } from './transaction-log.ts'

interface ShardView {
  readonly partition: number
  readonly isActive: boolean
  dump(): string
}

export interface ReplayedCoordinator {
  readonly invariant: Invariant
  /** As used in the coordinator's events. */
  readonly name: string
  readonly topic: string
  readonly shardsOf: (node: NodeView) => Iterable<ShardView>
  readonly dumpOfReplay: (read: (offset: number) => Buffer, from: number, upTo: number) => string
}

export const REPLAYED_GROUPS: ReplayedCoordinator = {
  invariant: 'group-state-matches-log',
  name: 'group',
  topic: '__consumer_offsets',
  shardsOf: (node) => node.groupShards(),
  dumpOfReplay,
}

export const REPLAYED_TRANSACTIONS: ReplayedCoordinator = {
  invariant: 'transaction-log-valid',
  name: 'transaction',
  topic: TRANSACTIONS_TOPIC,
  shardsOf: (node) => node.transactionShards(),
  dumpOfReplay: dumpOfTransactionReplay,
}

export const REPLAYED_SHARES: ReplayedCoordinator = {
  invariant: 'share-state-matches-log',
  name: 'share',
  topic: '__share_group_state',
  shardsOf: (node) => node.shareShards(),
  dumpOfReplay: dumpOfShareReplay,
}

/** A coordinator's memory equals a replay of its log, after every load and at the end. */
export class CoordinatorReplayCheck implements StateCheck {
  readonly #watch: ReplicaWatch
  readonly #coordinator: ReplayedCoordinator
  /** Partitions loaded since the last check, by node. */
  readonly #loaded = new Map<number, number[]>()

  constructor(watch: ReplicaWatch, coordinator: ReplayedCoordinator) {
    this.#watch = watch
    this.#coordinator = coordinator
  }

  onEvent(event: NodeEvent): void {
    if (event.kind !== 'coordinator.loaded') return
    if (event.fields['coordinator'] !== this.#coordinator.name) return
    const nodeId = nodeIdOf(event.node)
    const partition = event.fields['partition']
    if (nodeId === null || typeof partition !== 'number') return
    this.#loaded.set(nodeId, [...(this.#loaded.get(nodeId) ?? []), partition])
  }

  afterNode(node: NodeView): void {
    if (this.#loaded.size === 0) return
    const loaded = this.#loaded.get(node.nodeId)
    if (loaded === undefined) return
    this.#loaded.delete(node.nodeId)
    for (const shard of this.#coordinator.shardsOf(node)) {
      if (loaded.includes(shard.partition)) this.#compare(node, shard)
    }
  }

  atEnd(): void {
    for (const node of this.#watch.state.nodes.values()) {
      for (const shard of this.#coordinator.shardsOf(node)) this.#compare(node, shard)
    }
  }

  #compare(node: NodeView, shard: ShardView): void {
    if (!shard.isActive) return
    const { invariant, topic, dumpOfReplay: replay } = this.#coordinator
    const hosted = node.partition(`${topic}-${shard.partition}`)
    const model = this.#watch.models.get(`${hosted?.topicId}-${shard.partition}`)
    const replica = model === undefined ? null : this.#watch.live(model, node.nodeId)
    if (replica === null) return
    const { logStartOffset: start, logEndOffset: end } = replica.partition.log
    if (end === start) return
    const { report } = this.#watch
    report.evaluated(invariant)
    const own = shard.dump()
    const due = replay((offset) => replica.log.bytesAt(offset), start, end)
    const difference = dumpDifference(own, due, 'replaying the log')
    if (difference !== null) report.violated(invariant, `${replica.name}: ${difference}`)
  }
}
