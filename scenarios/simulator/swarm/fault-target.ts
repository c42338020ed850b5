import { present } from '../../../src/base/assert.ts'
import { clientNamesOf, transactionalIdsOf } from '../plan/client-names.ts'
import type { ClusterPlan, TopicPlan } from '../plan/plan.ts'
import type { WorkloadPlan } from '../plan/workload-plan.ts'
import type { Sampler } from './sampler.ts'

export interface FaultScope {
  readonly cluster: ClusterPlan
  readonly topics: readonly TopicPlan[]
  readonly workload: readonly WorkloadPlan[]
}

function groupIdsOf({ workload }: FaultScope): readonly string[] {
  return workload.flatMap((plan) => ('groupId' in plan ? [plan.groupId] : []))
}

/** A node by the role it has when the fault fires. */
export function anyNode(sampler: Sampler, scope: FaultScope): string {
  return sampler.chance('controller', 250) ? aController(sampler, scope) : aBroker(sampler, scope)
}

export function aController(sampler: Sampler, { cluster }: FaultScope): string {
  if (cluster.controllers === 1) return 'controller'
  const other = sampler.between('which other', 0, cluster.controllers - 2)
  return sampler.chance('other', 400) ? `other-controller(${other})` : 'controller'
}

export function aBroker(sampler: Sampler, scope: FaultScope): string {
  const { key, topic } = aPartition(sampler, scope)
  const groupIds = groupIdsOf(scope)
  const symbols: (readonly [string, number])[] = [
    [`leader(${key})`, 40],
    [followerOf(sampler, key, topic), 25],
    [`replica(${key},${sampler.between('replica', 0, topic.replicationFactor - 1)})`, 10],
    [`any-broker(${sampler.between('any', 0, scope.cluster.brokers - 1)})`, 15],
  ]
  if (groupIds.length > 0) symbols.push([`coordinator(${sampler.pick('group', groupIds)})`, 25])
  const ids = transactionalIdsOf(scope.workload)
  if (ids.length > 0)
    symbols.push([`txn-coordinator(${sampler.pick('transactional id', ids)})`, 45])
  return sampler.weighted('broker', symbols)
}

export interface TargetPartition {
  readonly topic: TopicPlan
  /** `topic-partition`. */
  readonly key: string
}

/** A partition, of the main topic most of the time. */
export function aPartition(sampler: Sampler, { topics }: FaultScope): TargetPartition {
  const topic = present(
    sampler.chance('main topic', 700) ? topics[0] : sampler.pick('topic', topics),
    'a plan has topics',
  )
  return { topic, key: `${topic.name}-${sampler.between('partition', 0, topic.partitions - 1)}` }
}

/** A follower of the partition, or its leader if it has no followers. */
export function followerOf(sampler: Sampler, key: string, topic: TopicPlan): string {
  if (topic.replicationFactor === 1) return `leader(${key})`
  return `follower(${key},${sampler.between('follower', 0, topic.replicationFactor - 2)})`
}

export function aClient(sampler: Sampler, { workload }: FaultScope): string {
  return sampler.pick('client', workload.flatMap(clientNamesOf))
}
