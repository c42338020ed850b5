import type { Plan } from '../plan/plan.ts'
import type { Sampler } from './sampler.ts'

const EVERY_MS = 100
/** About 5 s into the task's run. The check observes the sink, whose group can take 4 s to form. */
const FAILING_LINES = [90, 110] as const
/** Long enough to reach the failing line and then to see whether other tasks stall. */
const CHAOS_MS = 12_000

/**
 * Replaces the faults with the failure of one Connect task that shares its worker with others.
 * task-isolation is only checked without other faults, which rarely happens by chance.
 */
export function withTaskFailureOnly(sampler: Sampler, plan: Plan): Plan {
  const workers = sampler.between('workers', 2, 3)
  const misfortune = { line: sampler.between('line', ...FAILING_LINES), how: 'throw' } as const
  const group = {
    kind: 'connect-group',
    workers,
    tasks: 2 * workers,
    everyMs: EVERY_MS,
    exactlyOnce: false,
    delayMs: 0,
    misfortune,
  } as const
  return {
    ...plan,
    workload: plan.workload.map((client) =>
      client.kind === 'connect' || client.kind === 'connect-group'
        ? { ...group, name: client.name, topic: client.topic }
        : client,
    ),
    faults: [],
    chaosMs: CHAOS_MS,
  }
}
