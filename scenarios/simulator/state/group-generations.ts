import type { GroupView, NodeView } from '../../../broker/index.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { HistoryEntry } from '../history/history.ts'
import type { MetadataWatch } from './metadata-watch.ts'
import { nodeIdOf } from './node-names.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'

const OFFSETS_TOPIC = '__consumer_offsets'

/** The last complete generation of a group on one coordinator. */
interface Seen {
  readonly leaderEpoch: number
  readonly generation: number
  readonly leader: string | null
  readonly protocol: string | null
}

/**
 * Under one coordinator, a group's generation only increases, and each generation has one protocol
 * and one leader (unless a static leader is replaced, KIP-345). A new coordinator never loads a
 * generation older than one that a member has received.
 */
export class GroupGenerationsCheck implements StateCheck {
  readonly #watch: ReplicaWatch
  readonly #metadata: MetadataWatch
  readonly #seen = new Map<string, Seen>()
  /** The highest generation that a member of the group has received. */
  readonly #announced = new Map<string, number>()
  /** Nodes on which groups have changed, or were loaded, in this event. */
  readonly #changed = new Set<number>()
  readonly #loaded = new Set<number>()

  constructor(watch: ReplicaWatch, metadata: MetadataWatch) {
    this.#watch = watch
    this.#metadata = metadata
  }

  onEvent(event: NodeEvent): void {
    if (event.kind !== 'group.state-changed' && event.kind !== 'coordinator.loaded') return
    const nodeId = nodeIdOf(event.node)
    if (nodeId === null) return
    if (event.kind === 'group.state-changed') {
      this.#changed.add(nodeId)
      if (event.fields['state'] === 'Dead') {
        this.#seen.delete(seenKey(nodeId, String(event.fields['group'])))
        // An empty group that a member of the other protocol joins is a new one, and counts from 0.
        this.#announced.delete(String(event.fields['group']))
      }
    }
    if (event.kind === 'coordinator.loaded') this.#loaded.add(nodeId)
  }

  /** Forgets the generations of a coordinator that lost its disk, if the faults allow data loss. */
  onStart({ nodeId }: NodeView, loss: { readonly lostDisk: boolean }): void {
    if (!loss.lostDisk || this.#watch.state.budget.holdsDurability) return
    for (const key of [...this.#seen.keys()]) {
      if (key.startsWith(seenKey(nodeId, ''))) this.#seen.delete(key)
    }
  }

  onHistory({ operation }: HistoryEntry): void {
    if (operation.op !== 'assigned') return
    const { group, generation } = operation
    this.#announced.set(group, Math.max(generation, this.#announced.get(group) ?? -1))
  }

  afterNode(node: NodeView): void {
    if (this.#changed.size === 0 && this.#loaded.size === 0) return
    const wasLoaded = this.#loaded.delete(node.nodeId)
    const hasChanged = this.#changed.delete(node.nodeId)
    if (!wasLoaded && !hasChanged) return
    for (const shard of node.groupShards()) {
      if (!shard.isActive) continue
      for (const group of shard.groups()) {
        this.#check(node.nodeId, shard.leaderEpoch, group)
        if (wasLoaded) this.#checkAnnounced(node.nodeId, shard.partition, shard.leaderEpoch, group)
      }
    }
  }

  #check(nodeId: number, leaderEpoch: number, group: GroupView): void {
    const { report } = this.#watch
    const { groupId, generation, leader, protocol, state, members } = group
    const key = seenKey(nodeId, groupId)
    // If the metadata was lost, topics, groups and epochs start over.
    const seen = this.#metadata.isLost ? undefined : this.#seen.get(key)
    const isComplete = state === 'Stable' || state === 'CompletingRebalance'
    if (seen !== undefined && seen.leaderEpoch === leaderEpoch) {
      report.evaluated('generations-increase')
      const where = `group ${groupId} on node ${nodeId}`
      if (generation < seen.generation) {
        report.violated(
          'generations-increase',
          `${where}: generation ${seen.generation} decreased to ${generation}`,
        )
      }
      const isSame = generation === seen.generation && isComplete
      if (isSame && protocol !== seen.protocol) {
        const both = `${seen.protocol} and ${protocol}`
        report.violated(
          'generations-increase',
          `${where}: generation ${generation} has two protocols, ${both}`,
        )
      }
      const isReplaced = seen.leader === null || !members.includes(seen.leader)
      if (isSame && leader !== seen.leader && !isReplaced) {
        const both = `${seen.leader} and ${leader}`
        report.violated(
          'generations-increase',
          `${where}: generation ${generation} has two leaders, ${both}`,
        )
      }
    }
    if (isComplete) this.#seen.set(key, { leaderEpoch, generation, leader, protocol })
  }

  #checkAnnounced(nodeId: number, partition: number, leaderEpoch: number, group: GroupView): void {
    const announced = this.#announced.get(group.groupId)
    const { state, report } = this.#watch
    if (announced === undefined || !state.budget.holdsDurability) return
    const current = this.#metadata.image.partition(OFFSETS_TOPIC, partition)
    // A stale coordinator may have loaded an older state.
    if (this.#metadata.isLost || current?.leaderEpoch !== leaderEpoch) return
    report.evaluated('generations-increase')
    if (group.generation >= announced) return
    const what = `group ${group.groupId} is loaded on node ${nodeId} with generation ${group.generation}`
    report.violated(
      'generations-increase',
      `${what}, but a member has received generation ${announced}`,
    )
  }
}

function seenKey(nodeId: number, groupId: string): string {
  return `${nodeId} ${groupId}`
}
