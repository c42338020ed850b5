import type { KafkajsProgramPlan, WorkloadPlan } from './workload-plan.ts'

/** Returns the client names of a workload entry, as used in fault targets. */
export function clientNamesOf(plan: WorkloadPlan): readonly string[] {
  const count = membersOf(plan)
  if (count === null) return [plan.name]
  return Array.from({ length: count }, (_, index) => `${plan.name}-${index + 1}`)
}

/** Returns null for a single client. */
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

export function hasTransactions(plan: WorkloadPlan): boolean {
  return 'transactionalId' in plan || (plan.kind === 'connect-group' && plan.exactlyOnce)
}

/** Returns the internal topics of a distributed Connect cluster. */
export function internalTopicsOf(plan: WorkloadPlan): readonly string[] {
  if (plan.kind !== 'connect-group') return []
  return ['config', 'offset', 'status'].map((each) => `${plan.name}-${each}`)
}
