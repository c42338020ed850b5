import { readFileSync } from 'node:fs'
import { withInvariantCodes } from '../../simulator/invariants.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { runAnyPlan } from '../campaign/run-seed.ts'
import { isFailure } from '../campaign/seed-outcome.ts'
import { parseSchedule, type Schedule } from '../../simulator/plan/plan-file.ts'
import type { RunObserver } from '../../simulator/run/run-plan.ts'
import type { RunResult } from '../../simulator/run/run-result.ts'
import type { SimOptions } from './options.ts'
import { shrinkCommand } from './shrink-command.ts'
import { runWithReport, verdictOf } from './run-report.ts'

/** Runs a schedule file and compares the verdict with the expected one. Returns true on a pass. */
export async function replayCommand(
  options: SimOptions,
  file: string,
  observer?: RunObserver,
): Promise<boolean> {
  const schedule = readSchedule(file)
  if (options.shrink !== undefined) return shrinkCommand(options, schedule.plan, observer)
  if (options.json === true) {
    const result = await runAnyPlan(schedule.plan, { observer })
    const { history: _, ...shown } = result
    const isReproduced = isAsExpected(schedule, result)
    process.stdout.write(`${JSON.stringify({ ...shown, isReproduced }, withInvariantCodes, 2)}\n`)
    return !isFailure(result)
  }
  const { result, text } = await runWithReport(schedule.plan, {
    isVerbose: options.verbose === true,
    observer,
  })
  const seen = isAsExpected(schedule, result)
    ? 'as the schedule says'
    : `the schedule says ${verdictOf(schedule.expect)}`
  process.stdout.write(`${text}, ${seen}\n`)
  return !isFailure(result)
}

function isAsExpected({ expect }: Schedule, { verdict, invariant }: RunResult): boolean {
  return expect.verdict === verdict && expect.invariant === invariant
}

function readSchedule(file: string): Schedule {
  let text: string
  try {
    text = readFileSync(file, 'utf8')
  } catch (error) {
    throw new ConfigError(`cannot read ${file}: ${messageOf(error)}`)
  }
  return parseSchedule(text)
}
