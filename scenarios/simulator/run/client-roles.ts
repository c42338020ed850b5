import { usesKafkajs } from '../plan/client-names.ts'
import type { WorkloadPlan } from '../plan/workload-plan.ts'

export function isWriter({ kind }: WorkloadPlan): boolean {
  switch (kind) {
    case 'producer':
    case 'admin':
    case 'voter-changer':
    case 'connect':
    case 'connect-group':
    case 'kafkajs':
    case 'transactional':
    case 'copier':
      return true
    default:
      return false
  }
}

/** Copiers are stopped after the other writers, once they have caught up. */
export function isCopier({ kind }: WorkloadPlan): boolean {
  return kind === 'copier'
}

/** Writers that depend on no others. */
export function isSource(plan: WorkloadPlan): boolean {
  return isWriter(plan) && !isCopier(plan)
}

/** Whether the client belongs to a consumer, share or Connect group. */
export function isMember({ kind }: WorkloadPlan): boolean {
  return ['group', 'share-group', 'connect', 'connect-group', 'kafkajs'].includes(kind)
}

/** Whether the client uses promises, which need the real event loop. */
export function usesPromises(plan: WorkloadPlan): boolean {
  const kinds = ['connect', 'connect-group', 'lag-watcher', 'offset-reset', 'share-group']
  return usesKafkajs(plan) || kinds.includes(plan.kind)
}
