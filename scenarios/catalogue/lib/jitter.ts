import type { Fault } from '../../simulator/plan/fault.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { SimRandom } from '../../../src/sim/sim-random.ts'

const MAX_SHIFT_MS = 300

/**
 * Shifts the whole schedule by up to 300 ms and each fault by up to 300 ms more, depending only on
 * the seed. Durations are unchanged. A scenario depends on the order of its faults, so the interval
 * between any two starts or ends keeps at least half of its length.
 */
export function jittered(plan: Plan): Plan {
  const random = SimRandom.ofSeed(plan.seed).fork('jitter')
  const sample = (limitMs: number): number => random.below(2 * limitMs + 1) - limitMs
  const commonMs = sample(MAX_SHIFT_MS)
  const shifted = plan.faults.map((fault) => {
    const others = plan.faults.filter((other) => other !== fault).flatMap(timesOf)
    const gapsMs = timesOf(fault).flatMap((ms) => others.map((other) => Math.abs(other - ms)))
    const limitMs = Math.min(MAX_SHIFT_MS, Math.floor(Math.min(...gapsMs) / 4))
    return shift(fault, commonMs + sample(limitMs))
  })
  const earliestMs = Math.min(0, ...shifted.map(({ atMs }) => atMs))
  return { ...plan, faults: shifted.map((fault) => shift(fault, -earliestMs)) }
}

function timesOf({ atMs, untilMs }: Fault): readonly number[] {
  return untilMs === undefined ? [atMs] : [atMs, untilMs]
}

function shift(fault: Fault, byMs: number): Fault {
  const { atMs, untilMs } = fault
  return { ...fault, atMs: atMs + byMs, ...(untilMs !== undefined && { untilMs: untilMs + byMs }) }
}
