import { ConfigError } from '../../src/base/errors.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import type { ProjectPlan } from '../servers/plan.ts'
import { InitSchedule, type StartOptions } from './schedule.ts'

export type { StartOptions }

/**
 * Returns the services whose scripts did not finish. Rejects if a server does not start, or if such
 * a script concerns security or had to succeed.
 */
export async function startInOrder(plan: ProjectPlan, options: StartOptions): Promise<string[]> {
  const schedule = new InitSchedule(plan, options)
  if (plan.scripts.length > 0) await runScripts(schedule)
  for (const { service } of plan.servers) checkDependencies(service, schedule)
  await schedule.start(plan.servers)

  return [...schedule.statuses].flatMap(([{ name }, status]) => (status === 'finished' ? [] : name))
}

async function runScripts(schedule: InitSchedule): Promise<void> {
  const { ScriptRun } = await import('./script-run.ts')
  const programs = await schedule.options.programs()

  const runs = schedule.plan.scripts.map(async (script) => {
    await schedule.enqueue(script)
    checkDependencies(script.service, schedule)
    schedule.statuses.set(script.service, await new ScriptRun(script, schedule, programs).run())
    schedule.turns.next()
  })
  schedule.turns.next()
  await Promise.all(runs)
}

/** Docker Compose fails too. Throws `ConfigError`. */
function checkDependencies(
  { name, dependencies }: ContainerSpec,
  { statuses }: InitSchedule,
): void {
  for (const [other, status] of statuses) {
    if (status !== 'failed' || dependencies.get(other.name) !== true) continue
    throw new ConfigError(
      `${name} needs ${other.name} to complete successfully, but its script failed\n` +
        `  To run without it, add --skip ${other.name}`,
    )
  }
}
