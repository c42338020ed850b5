import {
  bootstrapControllers,
  CLIENT_PORT,
  CONTROLLER_PORT,
  rackOf,
  type PlannedNode,
} from '../plan/cluster-nodes.ts'
import { CONSUMER_GROUP_SETTINGS } from '../plan/consumer-group-settings.ts'
import { SHARE_GROUP_SETTINGS } from '../plan/share-group-settings.ts'
import type { NodesPlan } from '../plan/plan.ts'

const MAX_OFFSETS_REPLICAS = 3

/**
 * Defaults that a plan's properties override. Timeouts are a tenth of Kafka's or less, so a
 * failover takes about 2 s. Idle polls are as long as that allows, because each costs events.
 */
const DEFAULTS: Readonly<Record<string, string>> = {
  // Two heartbeats per session are enough, because links never drop single messages.
  'broker.session.timeout.ms': '1500',
  'broker.heartbeat.interval.ms': '700',
  // A lost controller is detected after a fetch timeout. Idle fetches wait nearly half of it.
  'controller.quorum.fetch.timeout.ms': '2000',
  'metadata.max.idle.interval.ms': '900',
  // A voter that is down rejects every attempt, so faster retries would only add events.
  'controller.quorum.retry.backoff.ms': '200',
  'controller.quorum.election.timeout.ms': '300',
  'controller.quorum.election.backoff.max.ms': '300',
  'controller.quorum.request.timeout.ms': '1000',
  // A dead follower leaves the ISR after this, unless its broker is fenced sooner.
  'replica.lag.time.max.ms': '3000',
  // New data ends the wait, so a long one only makes idle partitions cheaper.
  'replica.fetch.wait.max.ms': '1000',
  'replica.fetch.backoff.ms': '100',
  // Must exceed the fetch wait. It bounds how long a follower waits for an unreachable leader.
  'replica.socket.timeout.ms': '2000',
  // Requests to the controller are retried after this timeout.
  'request.timeout.ms': '2000',
  'unclean.leader.election.interval.ms': '2000',
  'log.retention.check.interval.ms': '10000',
  // With tiny segments, the default would pile up files and slow down directory listings.
  'log.segment.delete.delay.ms': '2000',
  'group.initial.rebalance.delay.ms': '200',
  'group.min.session.timeout.ms': '500',
  ...CONSUMER_GROUP_SETTINGS,
  'offsets.topic.num.partitions': '2',
  ...SHARE_GROUP_SETTINGS,
  'transaction.state.log.num.partitions': '2',
  // Transaction timeouts can be as short as one second.
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
  'auto.create.topics.enable': 'false',
}

/** The server.properties of one node of a plan's cluster. */
export function propertiesOf(
  node: PlannedNode,
  cluster: NodesPlan,
  nodes: readonly PlannedNode[],
): Readonly<Record<string, string>> {
  const voters = nodes
    .filter(({ isController }) => isController)
    .map(({ nodeId, name }) => `${nodeId}@${name}:${CONTROLLER_PORT}`)
  const roles = [...(node.isBroker ? ['broker'] : []), ...(node.isController ? ['controller'] : [])]
  const listeners = [
    ...(node.isBroker ? [`PLAINTEXT://${node.name}:${CLIENT_PORT}`] : []),
    ...(node.isController ? [`CONTROLLER://${node.name}:${CONTROLLER_PORT}`] : []),
  ]
  const replicas = String(Math.min(MAX_OFFSETS_REPLICAS, cluster.brokers))
  const minIsr = String(Math.min(2, cluster.brokers))
  return {
    ...DEFAULTS,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': minIsr,
    ...rackOf(node.nodeId, cluster),
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.min.isr': minIsr,
    ...cluster.properties,
    'process.roles': roles.join(','),
    'node.id': String(node.nodeId),
    ...(cluster.dynamicQuorum === undefined
      ? { 'controller.quorum.voters': voters.join(',') }
      : bootstrapControllers(cluster)),
    'controller.listener.names': 'CONTROLLER',
    listeners: listeners.join(','),
  }
}
