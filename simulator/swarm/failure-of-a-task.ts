import type { Plan } from '../plan/plan.ts'
import type { Draw } from './draw.ts'

const EVERY_MS = 100
/** Long enough to reach the failing line and then to see whether other tasks stall. */
const CHAOS_MS = 8000

/**
 * Replaces the faults with the failure of one Connect task that shares its worker with others.
 * task-isolation is only checked without other faults, which rarely happens by chance.
 */
export function withTaskFailureOnly(draw: Draw, plan: Plan): Plan {
  const group = plan.workload.find((part) => part.kind === 'connect-group')
  if (group === undefined) return plan
  const { changeEveryMs: _changes, ...steady } = group
  const misfortune = { line: draw.between('line', 15, 30), how: 'throw' } as const
  const failing = { ...steady, tasks: 2 * group.workers, everyMs: EVERY_MS, misfortune }
  return {
    ...plan,
    workload: plan.workload.map((part) => (part === group ? failing : part)),
    faults: [],
    chaosMs: CHAOS_MS,
  }
}
