import { resolveTarget } from '../../simulator/plan/resolve-target.ts'
import type { ClusterSnapshot } from './cluster-watch.ts'
import { nodeNameOf } from './node-layout.ts'
import type { ProcessNode } from './process-node.ts'

/** Resolves a target for a cluster of processes, in which every node is a broker named `n<ID>`. */
export function resolveOnProcesses(
  target: string,
  nodes: readonly Pick<ProcessNode, 'id' | 'name' | 'isVoter'>[],
  { controller, partitions }: ClusterSnapshot,
  clients: readonly string[],
): readonly string[] {
  return resolveTarget(
    nodeNameOf(target) ?? target,
    {
      nodes: nodes.map(({ id, name, isVoter }) => ({
        nodeId: id,
        name,
        isBroker: true,
        isController: isVoter,
      })),
      controller,
      partitionsOf: (topic) => [...partitions.values()].filter((each) => each.topic === topic),
    },
    clients,
  )
}
