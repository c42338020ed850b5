import type { Plan } from '../../checker/plan/plan.ts'
import type { Draw } from './draw.ts'

const EVERY_MS = 100
/** For the line of the failure to come, and for as long after it as other tasks may stand still. */
const CHAOS_MS = 8000

/**
 * The same plan as a calm one in which a task of a Connect group fails beside others on its worker. What C10 promises is
 * looked at only when nothing else is going on, which by chance is rare.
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
