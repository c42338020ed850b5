import { usesKafkajs } from '../../checker/plan/client-names.ts'
import type { WorkloadPlan } from '../../checker/plan/workload-plan.ts'

/** Clients that add records; the others read what they wrote. */
export function isWriter({ kind }: WorkloadPlan): boolean {
  switch (kind) {
    case 'producer':
    case 'admin':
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

/** Writers that write what others have written: they are stopped after these, and go to the end first. */
export function isCopier({ kind }: WorkloadPlan): boolean {
  return kind === 'copier'
}

/** Writers that depend on no others. */
export function isSource(plan: WorkloadPlan): boolean {
  return isWriter(plan) && !isCopier(plan)
}

/** Clients that belong to a group, of consumers or of Connect. */
export function isMember({ kind }: WorkloadPlan): boolean {
  return ['group', 'share-group', 'connect', 'connect-group', 'kafkajs'].includes(kind)
}

/** Clients that await promises: their world has to turn the event loop. */
export function usesPromises(plan: WorkloadPlan): boolean {
  const kinds = ['connect', 'connect-group', 'lag-watcher', 'offset-reset', 'share-group']
  return usesKafkajs(plan) || kinds.includes(plan.kind)
}
