import { readFileSync } from 'node:fs'
import { withInvariantCodes } from '../../simulator/invariants.ts'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { runAnyPlan } from '../campaign/run-seed.ts'
import { isFailure } from '../campaign/seed-outcome.ts'
import {
  parseSchedule,
  type ScheduleExpectation,
  type ScheduleFile,
} from '../../simulator/plan/plan-file.ts'
import type { RunObserver } from '../../simulator/run/run-plan.ts'
import type { SimOptions } from './options.ts'
import { shrinkCommand } from './shrink-command.ts'
import { runWithReport, verdictOf } from './run-report.ts'
import { type Plan } from '../../simulator/plan/plan.ts'
import { planOfSeed } from '../../simulator/swarm/plan-of-seed.ts'

/** Runs or shrinks the plan of a seed or a schedule file. Returns true on a pass. */
export async function planCommand(
  options: SimOptions,
  source: number | string,
  observer?: RunObserver,
): Promise<boolean> {
  const { plan, expect }: { readonly plan: Plan; readonly expect?: ScheduleExpectation } =
    typeof source === 'number' ? { plan: planOfSeed(source, options) } : readSchedule(source)
  if (options.shrink !== undefined) return shrinkCommand(options, plan, observer)
  if (options.json === true) {
    const { history: _, ...result } = await runAnyPlan(plan, { observer })
    const isReproduced = expect && isAsExpected(expect, result)
    process.stdout.write(`${JSON.stringify({ ...result, isReproduced }, withInvariantCodes, 2)}\n`)
    return !isFailure(result)
  }
  const { result, text } = await runWithReport(plan, {
    isVerbose: options.verbose === true,
    observer,
  })
  if (expect === undefined) process.stdout.write(`${text}\n`)
  else if (isAsExpected(expect, result)) process.stdout.write(`${text}, as the schedule says\n`)
  else process.stdout.write(`${text}, the schedule says ${verdictOf(expect)}\n`)
  return !isFailure(result)
}

function isAsExpected(
  expect: ScheduleExpectation,
  { verdict, invariant }: ScheduleExpectation,
): boolean {
  return expect.verdict === verdict && expect.invariant === invariant
}

function readSchedule(file: string): ScheduleFile {
  let text: string
  try {
    text = readFileSync(file, 'utf8')
  } catch (error) {
    throw new ConfigError(`cannot read ${file}: ${messageOf(error)}`)
  }
  return parseSchedule(text)
}
