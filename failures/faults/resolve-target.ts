import { coordinatorPartition } from '../../src/base/java-hash.ts'
import { parseTarget, type ParsedTarget } from './target.ts'

/** A snapshot of a simulated or real cluster, against which targets are resolved. */
export interface ClusterMetadata {
  readonly nodes: readonly TargetNode[]
  /** The ID of the active controller, or -1. */
  readonly controller: number
  /** Returns no partitions for an unknown topic. */
  partitionsOf(topic: string): readonly PartitionMetadata[]
}

export interface TargetNode {
  readonly nodeId: number
  readonly name: string
  readonly isBroker: boolean
  readonly isController: boolean
}

export interface PartitionMetadata {
  readonly partition: number
  /** -1 if the partition has no leader. */
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
}

/**
 * Returns the names of the nodes or clients that match a fault's target. The result is empty if,
 * for example, the partition has no leader.
 */
export function resolveTarget(
  text: string,
  metadata: ClusterMetadata,
  clients: readonly string[] = [],
): readonly string[] {
  const target = parseTarget(text)
  if (target === null) return []
  const names = metadata.nodes.map(({ name }) => name)
  if (target.kind === 'all') return names
  if (target.kind === 'name') {
    return names.includes(target.name) || clients.includes(target.name) ? [target.name] : []
  }
  const id = findNodeId(target, metadata)
  return metadata.nodes.filter(({ nodeId }) => nodeId === id).map(({ name }) => name)
}

function findNodeId(
  target: Exclude<ParsedTarget, { readonly kind: 'name' | 'all' }>,
  metadata: ClusterMetadata,
): number | undefined {
  const { nodes, controller } = metadata
  switch (target.kind) {
    case 'leader':
    case 'follower':
    case 'replica': {
      const found = metadata
        .partitionsOf(target.topic)
        .find(({ partition }) => partition === target.partition)
      return found && findReplica(target, found)
    }
    case 'coordinator':
      return findCoordinator(metadata.partitionsOf('__consumer_offsets'), target.group)
    case 'txn-coordinator':
      return findCoordinator(metadata.partitionsOf('__transaction_state'), target.transactionalId)
    case 'controller':
      return controller
    case 'other-controller': {
      const standbys = nodes.filter((node) => node.isController && node.nodeId !== controller)
      return wrapAt(standbys, target.index)?.nodeId
    }
    case 'any-broker': {
      const brokers = nodes.filter(({ isBroker }) => isBroker)
      return wrapAt(brokers, target.index)?.nodeId
    }
  }
}

function findReplica(
  target: Extract<ParsedTarget, { readonly topic: string }>,
  { leader, replicas, isr }: PartitionMetadata,
): number | undefined {
  if (target.kind === 'leader') return leader
  if (target.kind === 'replica') return wrapAt(replicas, target.index)
  // ISR members come first, each group sorted by ID, so the order of the ISR does not matter.
  const followers = replicas
    .filter((id) => id !== leader)
    .sort((a, b) => Number(isr.includes(b)) - Number(isr.includes(a)) || a - b)
  return wrapAt(followers, target.index)
}

function findCoordinator(
  partitions: readonly PartitionMetadata[],
  key: string,
): number | undefined {
  if (partitions.length === 0) return undefined
  const index = coordinatorPartition(key, partitions.length)
  return partitions.find(({ partition }) => partition === index)?.leader
}

function wrapAt<T>(items: readonly T[], index: number): T | undefined {
  return items[index % items.length]
}
