import type { NodeView } from '../../../broker/index.ts'
import { problemOf, type Problem } from '../run/problem.ts'
import { activeController } from './cluster-metadata.ts'
import type { SimCluster } from './sim-cluster.ts'

/**
 * Returns why the cluster is not healthy, or null. In a healthy cluster all nodes run, agree on the
 * controller and have the same metadata, and every partition has a leader and a full ISR.
 */
export function healthProblem(cluster: SimCluster): Problem | null {
  const quorum =
    downProblem(cluster) ??
    controllerProblem(cluster) ??
    brokerProblem(cluster) ??
    metadataProblem(cluster)
  return (
    problemOf('cluster-recovers', quorum) ??
    problemOf('reassignments-complete', reassignmentProblem(cluster)) ??
    problemOf('partitions-recover', partitionProblem(cluster))
  )
}

/**
 * Checks that all replicas of an idle partition have the same log end offset and high watermark.
 * While groups still commit, callers must select only the workload's topics.
 */
export function convergenceProblem(
  cluster: SimCluster,
  isMeant: (topic: string) => boolean = () => true,
): string | null {
  for (const view of cluster.views.values()) {
    for (const leader of view.partitions()) {
      if (!leader.isLeader || !isMeant(leader.topic)) continue
      const end = leader.log.logEndOffset
      for (const id of leader.replicas) {
        const replica = cluster.views.get(id)?.partition(leader.key)?.log
        if (replica === undefined) return `broker ${id} does not host ${leader.key}`
        if (replica.logEndOffset !== end) {
          return `broker ${id} has ${leader.key} up to offset ${replica.logEndOffset}, expected ${end}`
        }
        if (replica.highWatermark !== end) {
          return `the high watermark of ${leader.key} on broker ${id} is ${replica.highWatermark}, expected ${end}`
        }
      }
    }
  }
  return null
}

/** Finds an open transaction, which would block read_committed consumers. */
export function openTransaction(cluster: SimCluster): Problem | null {
  for (const view of cluster.views.values()) {
    for (const { isLeader, key, log } of view.partitions()) {
      if (!isLeader || log.lastStableOffset === log.highWatermark) continue
      const { lastStableOffset: stable, highWatermark } = log
      const reason = `a transaction is open on ${key} since offset ${stable} (high watermark ${highWatermark})`
      // Only the transaction log records that it has to be ended.
      return { invariant: 'transactions-end', reason, needsRecords: true }
    }
  }
  return null
}

function downProblem(cluster: SimCluster): string | null {
  for (const { name } of cluster.nodes) {
    if (!cluster.isRunning(name)) {
      const failure = cluster.startFailure(name)
      return failure === null ? `${name} is down` : `${name} failed to start: ${failure}`
    }
    if (cluster.machine(name).isPaused) return `${name} is paused`
  }
  return null
}

function controllerProblem(cluster: SimCluster): string | null {
  const active = activeController(cluster)
  if (active === null) return 'no controller is active'
  for (const view of cluster.views.values()) {
    if (view !== active && view.controller?.isActive === true) {
      return `controllers ${active.nodeId} and ${view.nodeId} are both active`
    }
    if (view.quorum.leaderId !== active.nodeId) {
      return `node ${view.nodeId} believes that the controller is ${view.quorum.leaderId}, not ${active.nodeId}`
    }
  }
  return null
}

function brokerProblem(cluster: SimCluster): string | null {
  const active = activeController(cluster)
  for (const { nodeId, isBroker } of cluster.nodes) {
    if (!isBroker) continue
    const registration = active?.image.brokers.get(nodeId)
    if (registration === undefined) return `broker ${nodeId} is not registered`
    if (registration.isFenced) return `broker ${nodeId} is fenced`
    const view = cluster.views.get(nodeId)
    if (view?.isUnfenced !== true) return `broker ${nodeId} does not know that it is unfenced`
    if (view.brokerEpoch !== registration.epoch) {
      return `broker ${nodeId} has epoch ${view.brokerEpoch} but is registered with ${registration.epoch}`
    }
  }
  return null
}

function metadataProblem(cluster: SimCluster): string | null {
  let first: NodeView | null = null
  for (const view of cluster.views.values()) {
    first ??= view
    if (view.image.lastOffset === first.image.lastOffset) continue
    return (
      `nodes ${first.nodeId} and ${view.nodeId} have applied the metadata up to ` +
      `${first.image.lastOffset} and ${view.image.lastOffset}`
    )
  }
  return null
}

function reassignmentProblem(cluster: SimCluster): string | null {
  for (const topic of activeController(cluster)?.image.topicsByName.values() ?? []) {
    for (const { partition, addingReplicas, removingReplicas } of topic.partitions.values()) {
      if (addingReplicas.length + removingReplicas.length === 0) continue
      const moves = `is adding replicas [${addingReplicas.join()}] and removing [${removingReplicas.join()}]`
      return `partition ${topic.name}-${partition} ${moves}`
    }
  }
  return null
}

function partitionProblem(cluster: SimCluster): string | null {
  const image = activeController(cluster)?.image
  if (image === undefined) return 'no controller is active'
  for (const topic of image.topicsByName.values()) {
    for (const state of topic.partitions.values()) {
      const key = `${topic.name}-${state.partition}`
      if (state.leader === -1) return `partition ${key} has no leader`
      if (state.isr.length < state.replicas.length) {
        return `partition ${key} has ISR [${state.isr.join()}] but replicas [${state.replicas.join()}]`
      }
      const leader = cluster.views.get(state.leader)?.partition(key)
      if (leader?.isLeader !== true || leader.leaderEpoch !== state.leaderEpoch) {
        return `broker ${state.leader} does not lead ${key} in epoch ${state.leaderEpoch}`
      }
    }
  }
  return null
}
