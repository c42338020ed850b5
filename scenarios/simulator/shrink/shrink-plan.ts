import type { Plan } from '../plan/plan.ts'
import type { RunResult } from '../run/run-result.ts'
import { REDUCTIONS } from './reductions.ts'

export interface ShrinkOptions {
  /** Returns null if the plan is invalid. */
  readonly run: (plan: Plan) => RunResult | null | Promise<RunResult | null>
  readonly maxRuns: number
  /** Checked before each run. Returning true ends with the smallest plan so far. */
  readonly isOutOfTime?: () => boolean
  /** Called after every run with the smallest plan so far. */
  readonly onProgress?: (progress: ShrinkProgress) => void
}

export interface ShrinkProgress {
  readonly runs: number
  readonly plan: Plan
}

export interface Shrunk {
  readonly plan: Plan
  readonly result: RunResult
  readonly runs: number
  /** Different failures found while shrinking, with one plan for each. */
  readonly others: ReadonlyMap<string, Plan>
}

/** Two failures are the same if their verdict and invariant are. */
export function failureOf(result: RunResult): string {
  return `${result.verdict} ${result.invariant ?? ''}`.trim()
}

/**
 * Minimizes a plan while it still fails in the same way, by greedy delta debugging over faults,
 * clients, nodes, settings and times.
 */
export async function shrinkPlan(failing: RunResult, options: ShrinkOptions): Promise<Shrunk> {
  const wanted = failureOf(failing)
  const seen = new Set<string>([textOf(failing.plan)])
  const others = new Map<string, Plan>()
  let smallest = failing
  let runs = 0
  let isSmaller = true
  const isOver = (): boolean => runs >= options.maxRuns || options.isOutOfTime?.() === true

  const attempt = async (candidate: Plan): Promise<boolean> => {
    const text = textOf(candidate)
    if (seen.has(text)) return false
    seen.add(text)
    runs += 1
    const result = await options.run(candidate)
    options.onProgress?.({ runs, plan: smallest.plan })
    if (result === null) return false
    const failure = failureOf(result)
    if (failure === wanted) {
      smallest = result
      return true
    }
    if (result.verdict === 'fail' && !others.has(failure)) others.set(failure, candidate)
    return false
  }

  while (isSmaller && !isOver()) {
    isSmaller = false
    for (const reduction of REDUCTIONS) {
      // After a success, the same reduction restarts from the smaller plan.
      let hasShrunk = true
      while (hasShrunk && !isOver()) {
        hasShrunk = false
        for (const candidate of reduction(smallest.plan, smallest)) {
          if (isOver()) break
          if (!(await attempt(candidate))) continue
          hasShrunk = true
          isSmaller = true
          break
        }
      }
    }
  }
  return { plan: smallest.plan, result: smallest, runs, others }
}

function textOf(plan: Plan): string {
  return JSON.stringify(plan)
}
