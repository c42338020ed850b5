import type { KafkajsProgramPlan, WorkloadPlan } from './workload-plan.ts'

/** Names of the clients that a part of a workload becomes, as targets of faults name them. */
export function clientNamesOf(plan: WorkloadPlan): readonly string[] {
  const count = membersOf(plan)
  if (count === null) return [plan.name]
  return Array.from({ length: count }, (_, index) => `${plan.name}-${index + 1}`)
}

/** Null: it is a single client. */
function membersOf(plan: WorkloadPlan): number | null {
  if (plan.kind === 'group' || plan.kind === 'share-group') return plan.members
  return plan.kind === 'connect-group' ? plan.workers : null
}

export function transactionalIdsOf(workload: readonly WorkloadPlan[]): readonly string[] {
  return workload.flatMap((plan) => {
    const id = 'transactionalId' in plan ? plan.transactionalId : undefined
    return id === undefined ? [] : [id]
  })
}

export function usesKafkajs(plan: WorkloadPlan): plan is KafkajsProgramPlan {
  return plan.kind === 'kafkajs' || (plan.kind === 'copier' && plan.library === 'kafkajs')
}

/** It writes in transactions. */
export function hasTransactions(plan: WorkloadPlan): boolean {
  return 'transactionalId' in plan || (plan.kind === 'connect-group' && plan.exactlyOnce)
}

/** The topics that Connect workers keep for themselves. */
export function internalTopicsOf(plan: WorkloadPlan): readonly string[] {
  if (plan.kind !== 'connect-group') return []
  return ['config', 'offset', 'status'].map((each) => `${plan.name}-${each}`)
}
