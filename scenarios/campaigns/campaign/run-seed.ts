import { present } from '../../../src/base/assert.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { encodeRow, type Trace } from '../../../src/sim/trace.ts'
import { usesPromises } from '../../simulator/run/client-roles.ts'
import { createKafkajs } from '../kafkajs/kafkajs-actor.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { runPlan, runPlanAsync, type PlanRunOptions } from '../../simulator/run/run-plan.ts'
import type { RunResult } from '../../simulator/run/run-result.ts'
import { planOfSeed } from '../../simulator/swarm/plan-of-seed.ts'
import type { Swarm } from '../../simulator/swarm/swarm-profile.ts'
import { harnessError, outcomeOf, type SeedOutcome } from './seed-outcome.ts'

/** A request to a worker process. */
export interface SeedRequest {
  readonly seed: number
  readonly swarm: Swarm
  /** Continues after a violation, to see which other invariants detect it. */
  readonly keepGoing: boolean
}

/** Simulates a plan, asynchronously if its clients use promises. */
export async function runAnyPlan(plan: Plan, options: PlanRunOptions = {}): Promise<RunResult> {
  if (!plan.workload.some(usesPromises)) return runPlan(plan, options)
  return runPlanAsync(plan, { createKafkajs, ...options })
}

/** Runs one seed of a campaign. An exception in the harness becomes its verdict. */
export async function runSeed({ seed, swarm, keepGoing }: SeedRequest): Promise<SeedOutcome> {
  const fromMs = performance.now()
  try {
    const result = await runAnyPlan(planOfSeed(seed, swarm), { keepGoing })
    return outcomeOf(result, performance.now() - fromMs)
  } catch (error) {
    const text = error instanceof Error ? (error.stack ?? error.message) : messageOf(error)
    return harnessError(seed, text, performance.now() - fromMs)
  }
}

export interface SeedTrace {
  readonly seed: number
  readonly hash: string
  /** Hash after every 10,000 rows. */
  readonly checkpoints: readonly string[]
  /** Canonical text of the requested rows that are still retained. */
  readonly rows: readonly string[]
}

/** Returns a seed's trace with the retained rows in [fromRow, toRow). */
export async function traceSeed(
  seed: number,
  swarm: Swarm,
  { fromRow, toRow } = { fromRow: 0, toRow: 0 },
): Promise<SeedTrace> {
  let trace: Trace | null = null
  const { verdict, reason } = await runAnyPlan(planOfSeed(seed, swarm), {
    onTrace: (made) => {
      trace = made
    },
  })
  const found: Trace = present<Trace>(trace, 'the trace of a simulated run')
  const rows = found.rows().filter(({ seq }) => seq >= fromRow && seq < toRow)
  return {
    seed,
    // The reason is not part of the trace, but must be deterministic too.
    hash: `${found.hash()} ${verdict} ${reason ?? ''}`,
    checkpoints: found.checkpoints(),
    rows: rows.map((row) => encodeRow(row).trimEnd()),
  }
}
