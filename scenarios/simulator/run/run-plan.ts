import { AssertionError } from '../../../src/base/assert.ts'
import { ConfigError, KafketteError, messageOf } from '../../../src/base/errors.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { Trace } from '../../../src/sim/trace.ts'
import type { Plan } from '../plan/plan.ts'
import { PROBES } from '../probes/index.ts'
import { validatePlan } from '../plan/validate-plan.ts'
import { HarnessError } from './harness-error.ts'
import type { RunResult } from './run-result.ts'
import { usesPromises } from './client-roles.ts'
import { SimRun, type SimRunOptions } from './sim-run.ts'

/** Watches a run. It must not change the simulation. */
export interface RunObserver {
  onStart(run: SimRun): void
  onEnd(result: RunResult): void
}

export interface PlanRunOptions {
  /** Whether the result includes the history. Default: true. */
  readonly keepHistory?: boolean
  /** Whether to continue after a violation. Default: false. */
  readonly keepGoing?: boolean
  /** Receives the trace before the run starts. */
  readonly onTrace?: (trace: Trace) => void
  /** Receives the events of all nodes. */
  readonly onEvent?: (event: NodeEvent) => void
  readonly observer?: RunObserver
  readonly createKafkajs?: SimRunOptions['createKafkajs']
}

/**
 * Simulates a plan synchronously. The same plan always gives the same trace. Throws `ConfigError`
 * if the plan is invalid or its clients use promises (see `runPlanAsync`).
 */
export function runPlan(plan: Plan, options: PlanRunOptions = {}): RunResult {
  const awaiting = plan.workload.find(usesPromises)
  if (awaiting !== undefined) {
    throw new ConfigError(`Client "${awaiting.name}" uses promises; use runPlanAsync`)
  }
  return finished(drive(prepared(plan, options)), options)
}

/** Advances the simulation until the run ends. */
export function drive(run: SimRun): RunResult {
  try {
    const steps = run.steps()
    let step = steps.next()
    while (step.done !== true) {
      const { until, limitMs } = step.value
      step = steps.next(run.world.runUntil(until, limitMs))
    }
    return step.value
  } catch (error) {
    return broken(run, error)
  }
}

/** Like `runPlan`, but settles the clients' promises after each of their events. */
export async function runPlanAsync(plan: Plan, options: PlanRunOptions = {}): Promise<RunResult> {
  const run = prepared(plan, options)
  try {
    const steps = run.steps()
    let step = steps.next()
    while (step.done !== true) {
      const { until, limitMs } = step.value
      step = steps.next(await run.world.runUntilAsync(until, limitMs, { settles: 'marked' }))
    }
    return finished(step.value, options)
  } catch (error) {
    return finished(broken(run, error), options)
  }
}

function prepared(plan: Plan, options: PlanRunOptions): SimRun {
  validatePlan(plan)
  const run = new SimRun(plan, {
    probes: PROBES,
    keepGoing: options.keepGoing ?? false,
    onEvent: options.onEvent ?? null,
    createKafkajs: options.createKafkajs,
  })
  options.onTrace?.(run.world.trace)
  options.observer?.onStart(run)
  return run
}

/** An exception from a node or client is a failure; one from the harness is a harness error. */
function broken(run: SimRun, error: unknown): RunResult {
  const { nowUs, nowMs } = run.world.scheduler
  // A configuration that a node rejects is an error in the plan.
  const isHarness = error instanceof HarnessError || error instanceof ConfigError
  const cause = error instanceof HarnessError ? (error.cause ?? error) : error
  // V8 error messages vary between versions, so they stay out of the trace.
  const isOurs = cause instanceof KafketteError || cause instanceof AssertionError
  const message = isOurs ? messageOf(cause) : cause instanceof Error ? cause.name : 'not an error'
  run.world.trace.add(nowUs, 'run', 'run.broken', { message })
  const stack = cause instanceof Error ? cause.stack : undefined
  return run.result(
    {
      verdict: isHarness ? 'harness-error' : 'fail',
      invariant: isHarness ? null : 'CRASH',
      reason: stack ?? messageOf(cause),
      atMs: nowMs,
    },
    [],
  )
}

function finished(result: RunResult, { keepHistory = true, observer }: PlanRunOptions): RunResult {
  observer?.onEnd(result)
  return keepHistory ? result : { ...result, history: [] }
}
