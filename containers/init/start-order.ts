import type { ProjectPlan } from '../servers/plan.ts'
import { InitSchedule, type StartOptions } from './schedule.ts'

export type { StartOptions }

/**
 * Returns the services whose scripts did not finish. Rejects if a server does not start, or if such
 * a script concerns security.
 */
export async function startInOrder(plan: ProjectPlan, options: StartOptions): Promise<string[]> {
  const schedule = new InitSchedule(plan, options)
  if (plan.scripts.length > 0) await runScripts(schedule)
  await schedule.start(plan.servers)

  return [...schedule.statuses].flatMap(([{ name }, status]) => (status === 'finished' ? [] : name))
}

async function runScripts(schedule: InitSchedule): Promise<void> {
  const { ScriptRun } = await import('./script-run.ts')
  const programs = await schedule.options.programs()

  const runs = schedule.plan.scripts.map(async (script) => {
    await schedule.enqueue(script)
    schedule.statuses.set(script.service, await new ScriptRun(script, schedule, programs).run())
    schedule.turns.next()
  })
  schedule.turns.next()
  await Promise.all(runs)
}
