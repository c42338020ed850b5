import { withInvariantCodes } from '../../simulator/invariants.ts'
import { runAnyPlan } from '../campaign/run-seed.ts'
import { isFailure } from '../campaign/seed-outcome.ts'
import type { RunObserver } from '../../simulator/run/run-plan.ts'
import { planOfSeed } from '../../simulator/swarm/plan-of-seed.ts'
import type { SimOptions } from './options.ts'
import { shrinkCommand } from './shrink-command.ts'
import { runWithReport } from './run-report.ts'

/** Runs one seed and prints its timeline, or shrinks it. Returns true on a pass. */
export async function seedCommand(
  options: SimOptions,
  seed: number,
  observer?: RunObserver,
): Promise<boolean> {
  const plan = planOfSeed(seed, options)
  if (options.shrink !== undefined) return shrinkCommand(options, plan, observer)
  if (options.json === true) {
    const result = await runAnyPlan(plan, { observer })
    const { history: _, ...shown } = result
    process.stdout.write(`${JSON.stringify(shown, withInvariantCodes, 2)}\n`)
    return !isFailure(result)
  }
  const { result, text } = await runWithReport(plan, {
    isVerbose: options.verbose === true,
    observer,
  })
  process.stdout.write(`${text}\n`)
  return !isFailure(result)
}
