import type { Subtopology } from './topology-plan.ts'

/**
 * Asynchronous operators divide a sub-topology into stages. A later stage lags behind the earlier
 * ones, so nodes that share a store must be in the same stage to see it at the same point in time.
 * So must the sinks of one topic, or a branch without calls would overtake records of the same key.
 */
export interface StagePlan {
  readonly stageCount: number
  readonly nodeStages: ReadonlyMap<string, number>
  readonly storeStages: ReadonlyMap<string, number>
  /** Whether a store is used both before and after a call, so that input records cannot overlap. */
  readonly isSerial: boolean
}

export function planStages({ nodes }: Subtopology): StagePlan {
  // Each pass raises the earlier users of a store. Only a cycle through a call raises them forever.
  const first = assignStages(nodes, new Map())
  let plan = first
  for (let pass = 0; pass <= first.storeStages.size; pass += 1) {
    const next = assignStages(nodes, plan.storeStages)
    const { nodeStages } = plan
    if (nodes.every(({ name }) => next.nodeStages.get(name) === nodeStages.get(name))) return plan
    plan = next
  }
  return { ...first, isSerial: true }
}

function assignStages(nodes: Subtopology['nodes'], known: StagePlan['storeStages']): StagePlan {
  const nodeStages = new Map<string, number>()
  const storeStages = new Map(known)
  for (const node of nodes) {
    const parents = node.kind === 'source' ? [] : node.parents
    let stage = Math.max(0, ...parents.map((name) => nodeStages.get(name) ?? 0))
    if (node.kind === 'processor') {
      if (node.asyncCall !== undefined) stage += 1
      for (const store of node.stores) stage = Math.max(stage, storeStages.get(store) ?? 0)
      for (const store of node.stores) storeStages.set(store, stage)
    }
    nodeStages.set(node.name, stage)
  }
  const sinks = nodes.filter((node) => node.kind === 'sink')
  // The sinks that choose a topic for each record form one group.
  const byTopic = Map.groupBy(sinks, ({ topic }) => (typeof topic === 'string' ? topic : null))
  for (const group of byTopic.values()) {
    const stage = Math.max(...group.map(({ name }) => nodeStages.get(name) ?? 0))
    for (const { name } of group) nodeStages.set(name, stage)
  }
  const stageCount = Math.max(0, ...nodeStages.values()) + 1
  return { stageCount, nodeStages, storeStages, isSerial: false }
}
