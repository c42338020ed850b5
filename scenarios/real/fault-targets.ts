import { CoordinatorType } from '../../src/client/network/coordinator.ts'
import { parseTarget, type Target } from '../../simulator/plan/target.ts'
import type { ClusterSnapshot, WatchedPartition } from './cluster-watch.ts'
import { nodeNameOf } from './stage-layout.ts'
import type { StageNode } from './stage-node.ts'

export interface TargetContext {
  readonly nodes: readonly Pick<StageNode, 'id' | 'name' | 'isVoter'>[]
  readonly clients: readonly string[]
  readonly snapshot: Pick<ClusterSnapshot, 'controller' | 'partitions'>
  /** Returns a node ID, or -1 if no coordinator is available. */
  readonly coordinatorOf: (type: CoordinatorType, key: string) => Promise<number>
}

/** Returns the names of the hosts that currently match a fault's target. */
export async function resolveTarget(
  text: string,
  context: TargetContext,
): Promise<readonly string[]> {
  const { nodes, clients } = context
  const target = parseTarget(text)
  if (target === null) return []
  if (target.kind === 'all') return nodes.map(({ name }) => name)
  if (target.kind === 'name') {
    const name = nodeNameOf(target.name) ?? target.name
    return clients.includes(name) || nodes.some((node) => node.name === name) ? [name] : []
  }
  const id = await nodeIdOf(target, context)
  return nodes.filter((node) => node.id === id).map(({ name }) => name)
}

async function nodeIdOf(target: Target, context: TargetContext): Promise<number> {
  const { nodes, snapshot } = context
  switch (target.kind) {
    case 'leader':
    case 'follower':
    case 'replica': {
      const found = snapshot.partitions.get(`${target.topic}-${target.partition}`)
      return found === undefined ? -1 : replicaIdOf(target, found)
    }
    case 'coordinator':
      return context.coordinatorOf(CoordinatorType.GROUP, target.group)
    case 'txn-coordinator':
      return context.coordinatorOf(CoordinatorType.TRANSACTION, target.transactionalId)
    case 'controller':
      return snapshot.controller
    case 'other-controller':
      return at(
        nodes.flatMap(({ id, isVoter }) => (isVoter && id !== snapshot.controller ? [id] : [])),
        target.index,
      )
    case 'any-broker':
      return at(
        nodes.map(({ id }) => id),
        target.index,
      )
    case 'name':
    case 'all':
      return -1
  }
}

function replicaIdOf(
  target: Extract<Target, { readonly topic: string }>,
  { leader, replicas, isr }: WatchedPartition,
): number {
  if (target.kind === 'leader') return leader
  if (target.kind === 'replica') return at(replicas, target.index)
  // Followers in the ISR come first. Ties are broken by ID.
  const isLate = (id: number): number => Number(!isr.includes(id))
  const followers = replicas
    .filter((id) => id !== leader)
    .toSorted((a, b) => isLate(a) - isLate(b) || a - b)
  return at(followers, target.index)
}

/** The index wraps around. Returns -1 for an empty list. */
function at(ids: readonly number[], index: number): number {
  return ids[index % Math.max(1, ids.length)] ?? -1
}
