// A run in real time ends at its first violation, so an accepted one would leave the later faults untested.
import type { RunOutcome } from './app-outcome.ts'
import type { ViolationGroup } from './report.ts'
import type { Scenario } from './scenario.ts'
import { listFaults } from './shrink-schedule.ts'
import { isAccepted, withViolations } from './verdict/accepted.ts'

export interface AcceptOptions {
  readonly accept: Scenario['accept']
  readonly run: (numbers: readonly number[]) => Promise<RunOutcome>
  readonly rerun: (numbers: readonly number[]) => string
  readonly onAccepted: (group: ViolationGroup, omitted: string) => void
}

/** After each accepted violation, runs the schedule again without the fault that caused it. */
export async function runPastAccepted(
  first: RunOutcome,
  { accept, run, rerun, onAccepted }: AcceptOptions,
): Promise<RunOutcome> {
  const groups: ViolationGroup[] = []
  const omitted: number[] = []
  let outcome = first

  while (outcome.violation !== null && isAccepted(outcome.violation, accept)) {
    const { violation, faults } = outcome
    const fired = faults.filter(({ firedMs }) => firedMs !== null).map(({ number }) => number)
    // The earlier suspects may be innocent, and a further run shows that.
    const culprit = violation.suspects.at(-1) ?? fired.at(-1)
    const rest = faults.map(({ number }) => number).filter((number) => number !== culprit)
    if (culprit === undefined || rest.length === 0 || rest.length === faults.length) break

    const numbers = violation.suspects.length > 0 ? violation.suspects : fired
    const group = { violation, runs: 1, isAccepted: true, rerun: rerun(numbers) }
    groups.push(group)
    omitted.push(culprit)
    onAccepted(group, listFaults([culprit]))
    outcome = await run(rest)
  }

  const text = `other violations after ${listFaults(omitted)}, because an accepted one ended the run`
  const untested = [...(outcome.untested ?? []), text]
  return withViolations(omitted.length === 0 ? outcome : { ...outcome, untested }, groups, {
    accept,
  })
}
