// Why a partition cannot make progress. The rules need only the cluster's present state.
import type { ClientState, CutState, MessageEndpoint } from '../history/traffic.ts'
import { fits, type Rule } from './rule.ts'

export interface StalledCluster {
  readonly nodes: readonly {
    readonly id: number
    readonly process: string
    readonly isFenced: boolean
    readonly isActiveController: boolean
    readonly quorum: { readonly isVoter: boolean; readonly epoch: number } | null
  }[]
  readonly clients: readonly ClientState[]
  readonly cuts: readonly CutState[]
  /** The links on which only the followers' Fetch requests are blocked. */
  readonly stalledFetches?: readonly CutState[]
}

export interface Partition {
  readonly topic: string
  readonly leader: number
  readonly leaderEpoch: number
  readonly isr: readonly number[]
  readonly minInsyncReplicas: number
  readonly allowsUncleanElection?: boolean
  readonly replicas: readonly Replica[]
}

interface Replica {
  readonly broker: number
  readonly down?: string
  /** Set for a deposed leader that has not noticed the election. */
  readonly staleIsr?: readonly number[]
  readonly log: {
    readonly isLeader: boolean
    readonly end: number
    readonly highWatermark: number
    readonly epochs: readonly (readonly [epoch: number, startOffset: number])[]
  } | null
}

type Facts = ReturnType<typeof examine>

export interface StalledPartitionRule extends Rule<
  Facts,
  'offline-partition' | 'small-isr' | 'stuck-follower' | 'unreachable-leader'
> {
  readonly text: (facts: Facts) => string
}

export const STALLED_PARTITION: readonly StalledPartitionRule[] = [
  { cause: 'offline-partition', needs: ['isLeaderless'], text: describeElection },
  { cause: 'offline-partition', needs: ['isLeaderDown'], text: describeFailover },
  {
    cause: 'offline-partition',
    needs: ['isLeaderUnaware', 'isLeaderIsolated'],
    text: (it) =>
      `Broker ${it.leader} cannot take over as the leader, because ${it.leaderIsolation}.`,
  },
  { cause: 'small-isr', needs: ['isLed', 'isBelowMinIsr'], text: describeSmallIsr },
  // The high watermark waits for every member of the ISR, and only the controller can remove one.
  {
    cause: 'stuck-follower',
    needs: ['isLed', 'hasStuckFollower', 'isMetadataFrozen'],
    text: (it) => `${describeStuck(it)} but cannot leave the ISR because ${it.quorumLoss}.`,
  },
  {
    cause: 'stuck-follower',
    needs: ['isLed', 'hasStuckFollower', 'hasUncommitted'],
    text: (it) => `${describeStuck(it)}.`,
  },
  // Producers stay with a deposed leader until they get metadata from another broker.
  {
    cause: 'unreachable-leader',
    needs: ['isLed', 'isDeposedAppending', 'isDeposedIsolated'],
    refutedBy: ['hasNewRecords'],
    text: (it) =>
      `No producer has switched to the new leader, broker ${it.leader}, and the old one still accepts records because ${it.deposedIsolation}.`,
  },
  {
    cause: 'unreachable-leader',
    needs: ['isLed', 'hasCutClients'],
    text: (it) =>
      `The leader, broker ${it.leader}, is cut off from every ${it.cutRoles.join(' and ')} of this topic.`,
  },
]

export function findStall(
  partition: Partition,
  cluster: StalledCluster,
): { readonly row: StalledPartitionRule; readonly text: string } | undefined {
  if (isHealthy(partition, cluster) || continuesUnaware(partition, cluster)) return undefined

  const facts = examine(partition, cluster)
  const row = STALLED_PARTITION.find((each) => fits(each, facts))
  return row && { row, text: row.text(facts) }
}

/** A fast path, so that the dashboard does not run every rule on every partition in each frame. */
function isHealthy({ leader, isr, replicas }: Partition, cluster: StalledCluster): boolean {
  const hasCuts = cluster.cuts.length + (cluster.stalledFetches?.length ?? 0) > 0
  if (hasCuts || leader < 0 || isr.length < replicas.length) return false

  return replicas.every(
    (it) => !it.down && !it.staleIsr && it.log?.isLeader === (it.broker === leader),
  )
}

/** A deposed leader keeps committing records while no member of its ISR hears from the controller. */
function continuesUnaware(
  { replicas, minInsyncReplicas }: Partition,
  cluster: StalledCluster,
): boolean {
  const deposed = replicas.find(({ down, staleIsr }) => !down && staleIsr)
  const members = replicas.filter(({ broker }) => deposed?.staleIsr?.includes(broker))
  if (!deposed || members.length < Math.min(minInsyncReplicas, replicas.length)) return false

  return members.every(
    (it) => canFollow(it, deposed.broker, cluster) && findQuorumLoss(cluster, it.broker),
  )
}

function examine(partition: Partition, cluster: StalledCluster) {
  const { leader, leaderEpoch, isr, replicas, minInsyncReplicas } = partition
  const { down, log } = replicas.find(({ broker }) => broker === leader) ?? {}
  const deposed = replicas.find((it) => !it.down && it.staleIsr)
  const inSync = replicas.filter(({ broker }) => isr.includes(broker))
  const stuck = inSync.filter((it) => !canFollow(it, leader, cluster))
  const cutRoles = findCutRoles(partition, cluster)
  const reasons = {
    quorumLoss: findQuorumLoss(cluster),
    leaderIsolation: findQuorumLoss(cluster, leader),
    deposedIsolation: deposed && findQuorumLoss(cluster, deposed.broker),
  }

  const facts = {
    isLeaderless: leader < 0,
    isLeaderDown: down !== undefined,
    isLed: log?.isLeader,
    isLeaderUnaware: log?.isLeader === false,
    isMetadataFrozen: reasons.quorumLoss !== undefined,
    isLeaderIsolated: reasons.leaderIsolation !== undefined,
    isDeposedIsolated: reasons.deposedIsolation !== undefined,
    isDeposedAppending: deposed?.log?.end !== deposed?.log?.highWatermark,
    // Kafka caps the minimum at the replication factor (KIP-966).
    isBelowMinIsr: isr.length < Math.min(minInsyncReplicas, replicas.length),
    hasStuckFollower: stuck.length > 0,
    hasUncommitted: log?.end !== log?.highWatermark,
    hasNewRecords: log?.epochs.some(([epoch, start]) => epoch === leaderEpoch && start < log.end),
    hasCutClients: cutRoles.length > 0,
  }
  return { ...partition, ...reasons, ...facts, cluster, down, log, inSync, stuck, cutRoles }
}

function findCutRoles(
  { topic, leader }: Partition,
  { clients, cuts }: StalledCluster,
): readonly string[] {
  if (cuts.length === 0) return []

  const running = clients.filter((each) => each.process === 'running' && !each.isVirtual)
  const producer = running.filter(({ produces }) => produces.includes(topic))
  const consumer = running.filter(({ consumes }) => consumes.includes(topic))
  return Object.entries({ producer, consumer })
    .filter(([, all]) => all.length > 0 && all.every(({ id }) => isCut(cuts, id, leader)))
    .map(([role]) => role)
}

/** Says why the quorum is unavailable, to all nodes or to `broker`. The text follows "because". */
function findQuorumLoss({ nodes, cuts }: StalledCluster, broker?: number): string | undefined {
  // A dashboard frame does not always include the controllers.
  const voters = nodes.filter(({ quorum }) => quorum?.isVoter === true)
  if (voters.length === 0) return undefined

  const running = voters.filter(({ process }) => process === 'running')
  if (running.length <= voters.length / 2) {
    if (voters.length > 1) return 'the running controllers are not a majority'
    return `the controller is ${describeDown(voters[0]?.process)}`
  }

  const active = running.find(({ isActiveController }) => isActiveController)
  if (active === undefined) return 'no controller is active'

  const reached = running.filter(({ id }) => !isCut(cuts, active.id, id))
  if (reached.length <= voters.length / 2) return 'the active controller is cut off from the others'

  const isCutOff = broker !== undefined && isCut(cuts, broker, active.id)
  return isCutOff ? `broker ${broker} cannot reach the controller` : undefined
}

function canFollow({ broker, down }: Replica, leader: number, cluster: StalledCluster): boolean {
  const { cuts, stalledFetches = [] } = cluster
  return !down && !isCut(cuts, leader, broker) && !isCut(stalledFetches, leader, broker)
}

/** A request and its response need both directions. */
function isCut(cuts: readonly CutState[], a: MessageEndpoint, b: MessageEndpoint): boolean {
  return cuts.some(({ from, to }) => (from === a && to === b) || (from === b && to === a))
}

function describeElection({ replicas, allowsUncleanElection, quorumLoss, cluster }: Facts): string {
  const running = replicas.filter(({ down }) => down === undefined)
  if (!running[0]) return 'There is no leader, because no broker with a replica is running.'
  if (quorumLoss !== undefined) return `No leader can be elected, because ${quorumLoss}.`

  // The controller elects an eligible replica in the same batch in which it unfences its broker.
  const nodeOf = ({ broker }: Replica) => cluster.nodes.find(({ id }) => id === broker)
  const unfenced = running.filter((it) => nodeOf(it)?.isFenced === false)
  // A broker's status omits the logs of a failed directory. A node without an epoch has no status.
  const candidates = unfenced.filter((it) => it.log || (nodeOf(it)?.quorum?.epoch ?? -1) < 0)
  if (candidates.length > 0) {
    return allowsUncleanElection === true
      ? 'No in-sync replica is available, and the controller holds an unclean election at its next check (unclean.leader.election.interval.ms).'
      : `No in-sync replica is available, and electing ${nameBrokers(candidates, 'or')} could lose records, so it needs unclean.leader.election.enable=true.`
  }
  if (unfenced.length > 0) {
    return `There is no leader, because the log is offline on ${nameBrokers(unfenced)} and no other replica is available.`
  }

  const cut = running.filter(({ broker }) => findQuorumLoss(cluster, broker))
  return cut.length > 0
    ? `No leader can be elected, because ${nameBrokers(cut)} cannot reach the controller.`
    : `There is no leader, because the controller still counts ${nameBrokers(running)} as offline.`
}

function describeFailover({ leader, down, replicas, inSync, quorumLoss }: Facts): string {
  const start = `The leader, broker ${leader}, is ${describeDown(down)}`
  if (replicas.length === 1) return `${start}, and no other broker has a replica.`
  if (quorumLoss !== undefined)
    return `${start}, and no election is possible because ${quorumLoss}.`

  return inSync.some((each) => each.down === undefined)
    ? `${start}, and the controller has not elected another yet.`
    : `${start}, and no other in-sync replica is running.`
}

function describeSmallIsr({ isr, inSync, log, minInsyncReplicas, leaderIsolation }: Facts): string {
  const size = isr.length === 1 ? '1 replica is' : `${isr.length} replicas are`
  const start = `Only ${size} in sync and min.insync.replicas is ${minInsyncReplicas}, so writes with acks=all are rejected`
  if (leaderIsolation !== undefined) return `${start}; none can rejoin because ${leaderIsolation}.`

  const isHeldBack = inSync.every((each) => (each.log?.end ?? 0) > (log?.highWatermark ?? 0))
  return isHeldBack ? `${start} and new records stay unreadable.` : `${start}.`
}

function describeStuck({ stuck }: Facts): string {
  const states = new Set(stuck.map(({ down }) => (down ? describeDown(down) : 'cut off')))
  return `Consumers and acks=all wait for ${nameBrokers(stuck)}, which ${stuck.length === 1 ? 'is' : 'are'} ${[...states].join(' or ')}`
}

function describeDown(process: string | undefined): string {
  return process === 'paused' ? 'paused' : 'down'
}

function nameBrokers(replicas: readonly Replica[], conjunction = 'and'): string {
  const ids = replicas.map(({ broker }) => broker).sort((a, b) => a - b)
  const last = ids.pop()
  return ids.length === 0 ? `broker ${last}` : `brokers ${ids.join(', ')} ${conjunction} ${last}`
}
