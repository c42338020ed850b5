import { hasTransactions } from './client-names.ts'
import { nodesOf } from './cluster-nodes.ts'
import { FAULTS, parseTarget } from '../../../failures/faults/index.ts'
import type { Fault } from './fault.ts'
import type { Plan } from './plan.ts'

/**
 * The guarantees that still apply under the faults of a plan. A plan is over the durability budget
 * if it can destroy data on every in-sync replica; the loss of acknowledged records then does not
 * fail the run.
 */
export interface FaultBudget {
  /** Committed records must survive. */
  readonly holdsDurability: boolean
  /** The plan allows unclean leader elections. */
  readonly isUnclean: boolean
  /** Votes and the metadata log must survive. */
  readonly holdsQuorum: boolean
}

const UNCLEAN = 'unclean.leader.election.enable'
const OFFSETS_REPLICAS = 3
/** Time for a replica to rejoin the ISR after a fault: session timeout, restart and catch-up. */
const CATCH_UP_MS = 8000

/**
 * Computes the guarantees that a run of this plan must meet.
 *
 * As in Apache Kafka, brokers acknowledge from the page cache. They fsync on segment roll, after
 * `flush.messages` and on clean shutdown, and no response waits for that, so a power cut loses
 * recently acknowledged records on that replica. The other replicas still have them, because a
 * broker that returns from an unclean shutdown is fenced and leaves every ISR that has another
 * member. As the last member it stays (eligible leader replicas, KIP-966, are not implemented), is
 * elected and makes the loss permanent.
 *
 * Data loss on a replica is therefore within the budget if another replica of every partition is
 * certain to stay in sync: fewer than (replication factor - 1) other ISR-shrinking faults overlap
 * with it and its catch-up time. Every ISR member has all committed records, so min.insync.replicas
 * is irrelevant here.
 *
 * Votes and the metadata log are synced before they count, so even a power cut of all voters is
 * safe. A voter with a wiped, stale or lying disk is not, unless the plan ensures that a majority
 * of the others has everything (`isWithinBudget`). In a dynamic quorum a wiped disk is always safe,
 * because it is a different voter. Without metadata no other guarantee applies.
 */
export function budgetOf(plan: Plan): FaultBudget {
  const isUnclean = allowsUnclean(plan)
  const holdsQuorum = !plan.faults.some((fault) => losesVotes(fault, plan))
  const holdsDurability =
    holdsQuorum && !isUnclean && plan.faults.every((fault) => isSurvived(fault, plan))
  return { holdsDurability, isUnclean, holdsQuorum }
}

function allowsUnclean({ cluster, topics, faults }: Plan): boolean {
  return (
    cluster.properties[UNCLEAN] === 'true' ||
    topics.some(({ configs }) => configs[UNCLEAN] === 'true') ||
    faults.some(({ kind }) => FAULTS[kind].harm === 'elects-unclean') ||
    faults.some(({ kind, params }) => kind === 'alter-topic' && params.name === UNCLEAN)
  )
}

function losesVotes(fault: Fault, plan: Plan): boolean {
  if (!mayHit(fault, plan, 'isController')) return false
  switch (fault.kind) {
    case 'wipe-disk':
      return fault.params?.isWithinBudget !== true && plan.cluster.dynamicQuorum === undefined
    case 'replace-broker':
    case 'stale-disk':
    case 'lose-write':
    case 'misdirect-write':
      return true
    case 'bit-flip':
      return fault.params?.topic === '__cluster_metadata'
    case 'lying-fsync':
      return plan.faults.some(({ kind }) => kind === 'power-cut' || kind === 'power-cut-all')
    default:
      return false
  }
}

function isSurvived(fault: Fault, plan: Plan): boolean {
  const { kind } = fault
  if (kind === 'power-cut-all') return false
  if (kind === 'bit-flip' && fault.params?.isOverBudget === true) return false
  const { harm } = FAULTS[kind]
  const losesData = harm === 'loses-tail' || harm === 'corrupts'
  if (!losesData || !mayHit(fault, plan, 'isBroker')) return true
  const spare = minReplicationFactor(plan) - 1
  const others = plan.faults.filter(
    (other) => other !== fault && touchesIsr(other, plan) && overlap(fault, other, plan),
  )
  const lost = others.reduce((sum, other) => sum + (hitsMany(other) ? spare : 1), 0)
  return lost < spare && !hitsMany(fault)
}

function minReplicationFactor({ topics, cluster, workload }: Plan): number {
  const hasGroups = workload.some(
    (client) => 'groupId' in client || client.kind === 'connect-group',
  )
  const offsets = Number(
    cluster.properties['offsets.topic.replication.factor'] ??
      Math.min(OFFSETS_REPLICAS, cluster.brokers),
  )
  const transactions = Number(
    cluster.properties['transaction.state.log.replication.factor'] ??
      Math.min(OFFSETS_REPLICAS, cluster.brokers),
  )
  const factors = topics.map(({ replicationFactor }) => replicationFactor)
  if (hasGroups) factors.push(offsets)
  if (workload.some(hasTransactions)) factors.push(transactions)
  return Math.min(...factors, cluster.brokers)
}

/** Whether the fault can remove a replica from the ISR or take down its last member. */
function touchesIsr(fault: Fault, plan: Plan): boolean {
  return FAULTS[fault.kind].harm !== 'none' && mayHit(fault, plan, 'isBroker')
}

function hitsMany({ kind, target, params }: Fault): boolean {
  if (target === 'all' || FAULTS[kind].targets === 'cluster' || kind === 'clog') return true
  // Cutting a leader off from other brokers affects all of its followers.
  return kind === 'cut' && params?.peers !== 'clients' && params?.peers !== 'controllers'
}

/** Whether the target can resolve to a node with this role. */
function mayHit(
  { target: text }: Fault,
  { cluster }: Plan,
  role: 'isBroker' | 'isController',
): boolean {
  const target = parseTarget(text)
  const nodes = nodesOf(cluster)
  switch (target?.kind) {
    case undefined:
      return false
    case 'name':
      return nodes.some((node) => node.name === target.name && node[role])
    case 'controller':
    case 'other-controller':
      return nodes.some((node) => node.isController && node[role])
    case 'all':
      return true
    default:
      return nodes.some((node) => node.isBroker && node[role])
  }
}

function overlap(one: Fault, other: Fault, plan: Plan): boolean {
  return one.atMs <= endOf(other, plan) && other.atMs <= endOf(one, plan)
}

function endOf({ kind, atMs, untilMs, atProbe }: Fault, { chaosMs }: Plan): number {
  const { harm } = FAULTS[kind]
  if (atProbe !== undefined || harm === 'disables' || harm === 'corrupts')
    return chaosMs + CATCH_UP_MS
  if (untilMs === undefined) {
    return (kind === 'recreate-topic' ? atMs : chaosMs) + CATCH_UP_MS
  }
  return untilMs + CATCH_UP_MS
}
