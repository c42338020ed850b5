import type { RequestFailure } from '../../platform/history/messages/request-failure.ts'
import type { Frame, LogState, NodeState, PartitionState, ReplicaState } from '../model/frame.ts'
import type { CutState, Endpoint } from '../../platform/history/traffic.ts'

interface Cluster extends Pick<Frame, 'nodes' | 'clients' | 'cuts'> {
  /** The links on which only the followers' Fetch requests are blocked. */
  readonly stalledFetches?: readonly CutState[]
}

/** Sets `stall` on each partition that cannot make progress. It uses no earlier frame. */
export function withStalls(frame: Frame, stalledFetches?: readonly CutState[]): Frame {
  const cluster = { ...frame, stalledFetches }
  const partitions = frame.partitions.map((partition) => {
    const stall = findStall(partition, cluster)
    return stall === undefined ? partition : { ...partition, stall }
  })
  return { ...frame, partitions }
}

/** Explains the stalls that only the clients' requests reveal. A cause from `withStalls` stays. */
export function withRequestStalls(frame: Frame, failures: readonly RequestFailure[]): Frame {
  const blocking = failures.filter((failure) => isBlocking(failure, frame))
  if (blocking.length === 0) return frame

  const byPartition = new Map(blocking.map((failure) => [failure.partition, failure]))
  const partitions = frame.partitions.map((partition) => {
    const failure = byPartition.get(partition.id)
    if (failure === undefined || partition.stall !== undefined) return partition
    return { ...partition, stall: explainFailure(failure, partition) }
  })
  return { ...frame, partitions }
}

function isBlocking(
  { client, unaffectedClient, record }: RequestFailure,
  cluster: Cluster,
): boolean {
  const running = cluster.clients.filter(({ process }) => process === 'running')
  const sender = running.find(({ id }) => id === client)
  if (sender === undefined || running.some(({ id }) => id === unaffectedClient)) return false
  if (record === undefined) return true

  const waiting = sender.waiting?.records ?? []
  return waiting.some(({ key, value }) => key === record.key && value === record.value)
}

function explainFailure(
  { client, broker, api, error }: RequestFailure,
  { leader }: PartitionState,
): string {
  const requests = `${api} requests from ${client || 'a client without an ID'}`
  const start = `${requests} get ${error ?? 'no response'} from broker ${broker}`

  const isMisdirected = api !== 'Metadata' && leader >= 0 && broker !== leader
  return isMisdirected ? `${start}, and the leader is now broker ${leader}.` : `${start}.`
}

function findStall(partition: PartitionState, cluster: Cluster): string | undefined {
  if (continuesUnaware(partition, cluster)) return undefined
  if (partition.leader < 0) return explainNoLeader(partition, cluster)

  const leader = partition.replicas.find(({ broker }) => broker === partition.leader)
  if (leader?.down !== undefined) return explainDownLeader(partition, leader, cluster)

  if (leader?.log?.isLeader !== true) {
    const obstacle = findControllerObstacle(cluster, partition.leader)
    if (obstacle === undefined || leader?.log === null) return undefined
    return `Broker ${partition.leader} cannot take over as the leader, because ${obstacle}.`
  }

  return (
    explainSmallIsr(partition, leader.log, cluster) ??
    explainStuckFollowers(partition, leader.log, cluster) ??
    explainDeposedLeader(partition, leader.log, cluster) ??
    explainCutClients(partition, cluster)
  )
}

/** A deposed leader keeps committing records while no member of its ISR hears from the controller. */
function continuesUnaware(
  { replicas, minInsyncReplicas }: PartitionState,
  cluster: Cluster,
): boolean {
  const deposed = replicas.find(
    ({ down, staleIsr }) => down === undefined && staleIsr !== undefined,
  )
  if (deposed === undefined) return false

  const members = replicas.filter(({ broker }) => deposed.staleIsr?.includes(broker))
  if (members.length < Math.min(minInsyncReplicas, replicas.length)) return false

  return members.every(
    ({ broker, down }) =>
      down === undefined &&
      canReplicate(cluster, deposed.broker, broker) &&
      findControllerObstacle(cluster, broker) !== undefined,
  )
}

function explainNoLeader(
  { replicas, allowsUncleanElection }: PartitionState,
  cluster: Cluster,
): string {
  const running = replicas.filter(({ down }) => down === undefined).map(({ broker }) => broker)
  if (running.length === 0)
    return 'There is no leader, because no broker with a replica is running.'

  const obstacle = findControllerObstacle(cluster)
  if (obstacle !== undefined) return `No leader can be elected, because ${obstacle}.`

  // The controller elects an eligible replica in the same batch in which it unfences its broker.
  const unfenced = running.filter((id) => cluster.nodes.some((n) => n.id === id && !n.isFenced))
  const candidates = replicas
    .filter((each) => unfenced.includes(each.broker) && !isLogOffline(each, cluster))
    .map(({ broker }) => broker)
  if (candidates.length > 0 && allowsUncleanElection === true) {
    return 'No in-sync replica is available, and the controller holds an unclean election at its next check (unclean.leader.election.interval.ms).'
  }
  if (candidates.length > 0) {
    return `No in-sync replica is available, and electing ${nameBrokers(candidates, 'or')} could lose records, so it needs unclean.leader.election.enable=true.`
  }
  if (unfenced.length > 0) {
    return `There is no leader, because the log is offline on ${nameBrokers(unfenced)} and no other replica is available.`
  }

  const cut = running.filter((id) => findControllerObstacle(cluster, id) !== undefined)
  return cut.length > 0
    ? `No leader can be elected, because ${nameBrokers(cut)} cannot reach the controller.`
    : `There is no leader, because the controller still counts ${nameBrokers(running)} as offline.`
}

/** A broker's status omits the logs of a failed directory. A node without an epoch has no status. */
function isLogOffline({ broker, log }: ReplicaState, { nodes }: Cluster): boolean {
  return log === null && nodes.some(({ id, quorum }) => id === broker && (quorum?.epoch ?? -1) >= 0)
}

function explainDownLeader(
  { isr, replicas }: PartitionState,
  leader: ReplicaState,
  cluster: Cluster,
): string {
  const start = `The leader, broker ${leader.broker}, is ${describeDown(leader)}`
  if (replicas.length === 1) return `${start}, and no other broker has a replica.`

  const obstacle = findControllerObstacle(cluster)
  if (obstacle !== undefined) return `${start}, and no election is possible because ${obstacle}.`

  return replicas.some(({ broker, down }) => down === undefined && isr.includes(broker))
    ? `${start}, and the controller has not elected another yet.`
    : `${start}, and no other in-sync replica is running.`
}

function explainSmallIsr(
  { isr, replicas, minInsyncReplicas, leader }: PartitionState,
  log: LogState,
  cluster: Cluster,
): string | undefined {
  // Kafka caps the minimum at the replication factor (KIP-966).
  if (isr.length >= Math.min(minInsyncReplicas, replicas.length)) return undefined

  const size = isr.length === 1 ? '1 replica is' : `${isr.length} replicas are`
  const start = `Only ${size} in sync and min.insync.replicas is ${minInsyncReplicas}, so writes with acks=all are rejected`

  const obstacle = findControllerObstacle(cluster, leader)
  if (obstacle !== undefined) return `${start}; none can rejoin because ${obstacle}.`

  const isHeldBack = replicas.every(
    (each) => !isr.includes(each.broker) || (each.log?.end ?? 0) > log.highWatermark,
  )
  return isHeldBack ? `${start} and new records stay unreadable.` : `${start}.`
}

/** The high watermark waits for every member of the ISR, and only the controller can remove one. */
function explainStuckFollowers(
  { isr, replicas, leader }: PartitionState,
  log: LogState,
  cluster: Cluster,
): string | undefined {
  const stuck = replicas.filter(
    ({ broker, down }) =>
      isr.includes(broker) && (down !== undefined || !canReplicate(cluster, leader, broker)),
  )
  if (stuck.length === 0) return undefined

  const states = new Set(stuck.map((each) => (each.down ? describeDown(each) : 'cut off')))
  const which = `which ${stuck.length === 1 ? 'is' : 'are'} ${[...states].join(' or ')}`
  const start = `Consumers and acks=all wait for ${nameBrokers(stuck.map(({ broker }) => broker))}, ${which}`

  const obstacle = findControllerObstacle(cluster)
  if (obstacle !== undefined) return `${start} but cannot leave the ISR because ${obstacle}.`

  return log.highWatermark < log.end ? `${start}.` : undefined
}

/** Producers stay with a deposed leader until they get metadata from another broker. */
function explainDeposedLeader(
  { replicas, leader, leaderEpoch }: PartitionState,
  log: LogState,
  cluster: Cluster,
): string | undefined {
  const deposed = replicas.find(
    ({ down, staleIsr }) => down === undefined && staleIsr !== undefined,
  )
  if (!deposed?.log || deposed.log.end === deposed.log.highWatermark) return undefined

  const hasNewRecords = log.epochs.some(
    ([epoch, start]) => epoch === leaderEpoch && start < log.end,
  )
  const obstacle = findControllerObstacle(cluster, deposed.broker)
  if (hasNewRecords || obstacle === undefined) return undefined

  return `No producer has switched to the new leader, broker ${leader}, and the old one still accepts records because ${obstacle}.`
}

function explainCutClients(
  { topic, leader }: PartitionState,
  cluster: Cluster,
): string | undefined {
  if (cluster.cuts.length === 0) return undefined

  const running = cluster.clients.filter((each) => each.process === 'running' && !each.isVirtual)
  const roles = {
    producer: running.filter(({ produces }) => produces.includes(topic)),
    consumer: running.filter(({ consumes }) => consumes.includes(topic)),
  }
  const cutOff = Object.entries(roles)
    .filter(([, all]) => all.length > 0 && all.every((each) => isCut(cluster, each.id, leader)))
    .map(([role]) => role)
  if (cutOff.length === 0) return undefined

  return `The leader, broker ${leader}, is cut off from every ${cutOff.join(' and ')} of this topic.`
}

/** Why the metadata cannot change, or `broker` cannot learn of a change. It completes "because". */
function findControllerObstacle(cluster: Cluster, broker?: number): string | undefined {
  // A frame does not always include the controllers.
  const voters = cluster.nodes.filter(({ quorum }) => quorum?.isVoter === true)
  if (voters.length === 0) return undefined

  const isMajority = (nodes: readonly NodeState[]): boolean => nodes.length > voters.length / 2
  const running = voters.filter(({ process }) => process === 'running')
  const active = running.find(({ isActiveController }) => isActiveController)

  if (voters.length === 1 && running.length === 0) {
    return `the controller is ${voters[0]?.process === 'paused' ? 'paused' : 'down'}`
  }
  if (!isMajority(running)) return 'the running controllers are not a majority'
  if (active === undefined) return 'no controller is active'
  if (!isMajority(running.filter(({ id }) => !isCut(cluster, active.id, id)))) {
    return 'the active controller is cut off from the others'
  }
  if (broker !== undefined && isCut(cluster, broker, active.id)) {
    return `broker ${broker} cannot reach the controller`
  }
  return undefined
}

function canReplicate(cluster: Cluster, leader: number, follower: number): boolean {
  const { stalledFetches = [] } = cluster
  return !isCut(cluster, leader, follower) && !isCut({ cuts: stalledFetches }, leader, follower)
}

/** A request and its response need both directions. */
function isCut({ cuts }: Pick<Cluster, 'cuts'>, a: Endpoint, b: Endpoint): boolean {
  return cuts.some(({ from, to }) => (from === a && to === b) || (from === b && to === a))
}

function describeDown({ down }: ReplicaState): string {
  return down === 'paused' ? 'paused' : 'down'
}

function nameBrokers(ids: readonly number[], conjunction = 'and'): string {
  const sorted = ids.toSorted((a, b) => a - b)
  const last = sorted.pop()
  return sorted.length === 0
    ? `broker ${last}`
    : `brokers ${sorted.join(', ')} ${conjunction} ${last}`
}
