import { faultName, type ClusterFaultKind } from '../../../failures/faults/index.ts'
import type { Fault } from '../../simulator/plan/fault.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { runPlan, type RunObserver } from '../../simulator/run/run-plan.ts'
import type { FiredFault, RunResult } from '../../simulator/run/run-result.ts'
import { Trace } from '../../../src/sim/trace.ts'
import type { ObservedEvent } from './evidence.ts'
import { tornPrefix } from './legal-prefix.ts'

/** The kinds of crash. Each is tried after every disk operation. */
const CRASH_KINDS: readonly Pick<Fault<'crash' | 'power-cut'>, 'kind' | 'params'>[] = [
  { kind: 'crash', params: {} },
  { kind: 'power-cut', params: { tear: 'ordered' } },
  { kind: 'power-cut', params: { tear: 'any' } },
]
/** An upper bound that guarantees that the sweep terminates. */
const MAX_OPERATIONS = 1000

export interface CrashSweepOptions {
  readonly node: string
  /** Disk operations count until this time in the chaos phase, when the node restarts. */
  readonly untilMs: number
  /** The topic whose log must be a prefix of the acknowledged records. */
  readonly topic: string
  readonly observer?: RunObserver
}

/** Combines the runs of a sweep on a single timeline. */
class SweepTotals {
  readonly trace = new Trace()
  readonly fired: FiredFault[] = []
  readonly #evaluated = new Map<string, number>()
  readonly #probes = new Map<string, number>()
  virtualMs = 0
  eventsRun = 0

  add(result: RunResult): void {
    for (const each of result.fired) {
      this.fired.push({ ...each, atMs: each.atMs + this.virtualMs })
    }
    count(this.#evaluated, result.evaluated)
    count(this.#probes, result.probes)
    this.virtualMs += result.virtualMs
    this.eventsRun += result.eventsRun
    const { traceHash, verdict } = result
    this.trace.add(this.trace.rowCount, 'sweep', 'run.ended', { traceHash, verdict })
  }

  resultOf(plan: Plan, last: RunResult): RunResult {
    return {
      ...last,
      plan,
      virtualMs: this.virtualMs,
      eventsRun: this.eventsRun,
      traceHash: this.trace.hash(),
      evaluated: Object.fromEntries(this.#evaluated),
      probes: Object.fromEntries(this.#probes),
      fired: this.fired,
    }
  }
}

/**
 * Runs the plan once for each disk operation and kind of crash. The node crashes right after that
 * operation and must recover a valid prefix of its log. The sweep stops at the first failure and
 * returns the history of its last run.
 */
export function crashSweep(
  plan: Plan,
  options: CrashSweepOptions,
  onEvent: (observed: ObservedEvent) => void,
): RunResult {
  const totals = new SweepTotals()
  let last: RunResult | null = null
  for (const crashKind of CRASH_KINDS) {
    for (let operation = 1; operation <= MAX_OPERATIONS; operation += 1) {
      const events: ObservedEvent[] = []
      const result = runPlan(crashing(plan, crashKind, operation, options), {
        observer: options.observer,
        onEvent: (event) => events.push({ atMs: event.atMs, event }),
      })
      const judged = withPrefix(result, events, crashKind.kind, options)
      for (const observed of events) onEvent(shifted(observed, totals.virtualMs))
      totals.add(judged)
      last = judged
      if (judged.verdict !== 'pass') return totals.resultOf(plan, judged)
      if (crashedAtMs(events, options.node) === null) break
    }
  }
  if (last === null) throw new RangeError('The crash sweep performed no runs')
  return totals.resultOf(plan, last)
}

function crashing(
  plan: Plan,
  { kind, params }: (typeof CRASH_KINDS)[number],
  operation: number,
  { node, untilMs }: CrashSweepOptions,
): Plan {
  const fault = {
    atMs: 0,
    kind,
    target: node,
    untilMs,
    params: { ...params, afterOperations: operation },
  }
  return { ...plan, name: `${plan.name}-${operation}`, faults: [fault, ...plan.faults] }
}

/** Fails an otherwise passing run if the recovered log is not a valid prefix. */
function withPrefix(
  result: RunResult,
  events: readonly ObservedEvent[],
  kind: ClusterFaultKind,
  { node, topic }: CrashSweepOptions,
): RunResult {
  const crashMs = crashedAtMs(events, node)
  if (result.verdict !== 'pass' || crashMs === null) return result
  const problem =
    tornPrefix(result.history, topic, { crashMs, mayLoseTail: kind !== 'crash' }) ??
    lostDurable(events)
  if (problem === null) return result
  const where = `${faultName(kind)} ${JSON.stringify(result.fired[0]?.row.params ?? {})}`
  return {
    ...result,
    verdict: 'fail',
    invariant: 'replicas-converge',
    reason: `${where}: ${problem}`,
    atMs: crashMs,
  }
}

/** Data covered by a successful fsync must survive any crash. */
function lostDurable(events: readonly ObservedEvent[]): string | null {
  const found = events.find(({ event }) => event.kind === 'log.behind-recovery-point')
  if (found === undefined) return null
  const { topic, partition, ...fields } = found.event.fields
  return `${String(topic)}-${String(partition)} lost data that had been synced: ${JSON.stringify(fields)}`
}

function crashedAtMs(events: readonly ObservedEvent[], node: string): number | null {
  const found = events.find(({ event }) => event.kind === 'node.crashed' && event.node === node)
  return found?.atMs ?? null
}

function shifted({ atMs, event }: ObservedEvent, byMs: number): ObservedEvent {
  return { atMs: atMs + byMs, event: { ...event, atMs: event.atMs + byMs } }
}

function count(into: Map<string, number>, counts: Readonly<Record<string, number>>): void {
  for (const [name, hits] of Object.entries(counts)) into.set(name, (into.get(name) ?? 0) + hits)
}
