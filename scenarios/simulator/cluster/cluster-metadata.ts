import type { NodeView } from '../../../broker/index.ts'
import type { ClusterMetadata } from '../../../failures/faults/index.ts'
import type { SimCluster } from './sim-cluster.ts'

/** The newest metadata on any running node. */
export function metadataOf(cluster: SimCluster): ClusterMetadata {
  const image = newestView(cluster)?.image
  return {
    nodes: cluster.nodes,
    controller: activeController(cluster)?.nodeId ?? -1,
    partitionsOf: (topic) =>
      [...(image?.topicsByName.get(topic)?.partitions ?? [])].map(
        ([partition, { leader, replicas, isr }]) => ({ partition, leader, replicas, isr }),
      ),
  }
}

/** The view with the newest metadata; null when no node runs. */
export function newestView(cluster: SimCluster): NodeView | null {
  let newest: NodeView | null = null
  for (const view of cluster.views.values()) {
    if (newest === null || isNewer(view, newest)) newest = view
  }
  return newest
}

/** The controller that acts for the newest epoch; null when there is none. */
export function activeController(cluster: SimCluster): NodeView | null {
  let active: NodeView | null = null
  for (const view of cluster.views.values()) {
    if (view.controller?.isActive !== true) continue
    if (active === null || view.quorum.epoch > active.quorum.epoch) active = view
  }
  return active
}

function isNewer(left: NodeView, right: NodeView): boolean {
  const { lastEpoch, lastOffset } = left.image
  if (lastEpoch !== right.image.lastEpoch) return lastEpoch > right.image.lastEpoch
  return lastOffset > right.image.lastOffset
}
