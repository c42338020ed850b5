import type { Fault } from '../../simulator/plan/fault.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { SimRandom } from '../../src/sim/sim-random.ts'

const LARGEST_MS = 600

/** Shifts each fault by up to 600 ms, depending only on the seed. Durations are unchanged. */
export function jittered(plan: Plan): Plan {
  const random = SimRandom.ofSeed(plan.seed).fork('jitter')
  const faults = plan.faults.map((fault): Fault => {
    const shiftMs = Math.max(-fault.atMs, random.below(2 * LARGEST_MS + 1) - LARGEST_MS)
    const { untilMs } = fault
    return {
      ...fault,
      atMs: fault.atMs + shiftMs,
      ...(untilMs === undefined ? {} : { untilMs: untilMs + shiftMs }),
    }
  })
  return { ...plan, faults: faults.toSorted((a, b) => a.atMs - b.atMs) }
}
