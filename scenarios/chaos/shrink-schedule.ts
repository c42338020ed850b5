import { smallerLists } from '../simulator/shrink/subsets.ts'
import { monotonicMs } from '../../src/real/system-timers.ts'
import type { RunOutcome } from './app-outcome.ts'
import type { Cause, ShrunkSchedule, Violation } from './report.ts'

export interface ShrinkOptions {
  readonly run: (numbers: readonly number[]) => Promise<RunOutcome>
  /** No attempt starts after this time. */
  readonly limitMs: number
  readonly repeats: number
  readonly onStep: (text: string) => void
  /** Called right after a run that has become the smallest schedule. */
  readonly onSmaller?: (numbers: readonly number[]) => void
}

/**
 * Removes faults by delta debugging for as long as the violation stays the same, and then measures
 * how reliably the result reproduces. Each attempt takes seconds, so the faults in the violation's
 * timeline are tried first.
 */
export async function shrinkSchedule(
  failing: RunOutcome,
  original: Violation,
  { run, limitMs, repeats, onStep, onSmaller }: ShrinkOptions,
): Promise<ShrunkSchedule> {
  const deadlineMs = monotonicMs() + limitMs
  const isSame = (violation: Violation | null): violation is Violation =>
    isSameViolation(violation, original)
  const firedIn = ({ faults }: RunOutcome) => faults.filter(({ firedMs }) => firedMs !== null)
  let smallest = { faults: firedIn(failing), violation: original }
  const numbers = (): readonly number[] => smallest.faults.map(({ number }) => number)
  const tried = new Set<string>()
  const nextCandidate = (): readonly number[] | undefined => {
    const { suspects } = smallest.violation
    const [none, ...subsets] = smallerLists(numbers())
    const likely =
      suspects.length > 0 ? [suspects, ...suspects.toReversed().map((each) => [each])] : []
    // An application that fails without any fault does not need a search.
    return [...likely.slice(0, 1), none, ...likely.slice(1), ...subsets].find(
      (each) => each !== undefined && each.length < numbers().length && !tried.has(each.join()),
    )
  }
  let candidate = nextCandidate()
  for (; candidate !== undefined && monotonicMs() < deadlineMs; candidate = nextCandidate()) {
    tried.add(candidate.join())
    const outcome = await run(candidate)
    const { violation } = outcome
    if (isSame(violation)) {
      smallest = { faults: firedIn(outcome), violation }
      onSmaller?.(numbers())
    }
    onStep(`With ${listFaults(candidate)}: ${isSame(violation) ? 'reproduced' : 'not reproduced'}`)
  }
  // The run that selected the schedule does not count, because it was chosen for failing.
  let reproduced = 0
  for (let repeat = 1; repeat <= repeats; repeat += 1) {
    if (isSame((await run(numbers())).violation)) reproduced += 1
    onStep(`Repeating ${listFaults(numbers())}: reproduced in ${reproduced} of ${repeat} runs`)
  }
  return {
    ...smallest,
    attempts: tried.size,
    isComplete: candidate === undefined,
    reproduced,
    repeats,
  }
}

export function isSameViolation(violation: Violation | null, original: Violation): boolean {
  return (
    violation?.kind === original.kind &&
    bugsOf(violation).some((bug) => bugsOf(original).includes(bug))
  )
}

/** Whether an unawaited send reaches a broker before the crash is a matter of timing. */
function bugsOf({ cause, otherCauses = [] }: Violation): readonly Cause[] {
  return [cause, ...otherCauses].map((each) =>
    each === 'unawaited-send' || each === 'commit-on-timer' ? 'commit-before-processing' : each,
  )
}

export function listFaults(numbers: readonly number[]): string {
  if (numbers.length === 0) return 'no faults'
  return `fault${numbers.length === 1 ? '' : 's'} ${numbers.join(', ')}`
}
