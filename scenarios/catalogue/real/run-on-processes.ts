import { monitorEventLoopDelay } from 'node:perf_hooks'
import { setTimeout as pause } from 'node:timers/promises'
import { poll } from '../../../src/real/until.ts'
import { messageOf } from '../../../src/base/errors.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { SimRandom } from '../../../src/sim/sim-random.ts'
import { checkHistory } from '../../simulator/checks/index.ts'
import type { CheckOutcome } from '../../simulator/checks/history-check.ts'
import { OperationHistory } from '../../simulator/history/history.ts'
import { budgetOf, type FaultBudget } from '../../simulator/plan/fault-budget.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import type { WorkloadPlan } from '../../simulator/plan/workload-plan.ts'
import type { EventProbe } from '../../simulator/probes/index.ts'
import { isCopier, isSource } from '../../simulator/run/client-roles.ts'
import { FaultSchedule } from '../../simulator/run/fault-schedule.ts'
import { ProbeCounter } from '../../simulator/run/probe-counter.ts'
import { problemOf, type Problem } from '../../simulator/run/problem.ts'
import type { RunResult, SimulationVerdict } from '../../simulator/run/run-result.ts'
import type { Actor } from '../../simulator/run/backend.ts'
import { createActors, type CreateActorsContext } from '../../simulator/workload/create-actors.ts'
import { FinalReader, finalReadersOf } from '../../simulator/workload/consumer/final-reader.ts'
import { VerificationProduce } from '../../simulator/workload/producer/verification-produce.ts'
import { finalVerdict } from '../../simulator/run/verdict.ts'
import type { ProcessBackend } from './process-backend.ts'

const WARM_UP_LIMIT_MS = 20_000
/** Longer than the client timeouts that bound the requests in flight. */
const STOP_LIMIT_MS = 20_000
const FINAL_READ_LIMIT_MS = 30_000
/** Clients keep running for this long after the cluster has healed. */
const AFTERWARDS_MS = 1000

export interface ProcessRunOptions {
  readonly probes: readonly EventProbe[]
  /** `atMs` is the run's time, as in the history. */
  readonly onEvent?: (event: NodeEvent, atMs: number) => void
  readonly createKafkajs?: CreateActorsContext['createKafkajs']
  /** Reports progress. */
  readonly onPhase?: (phase: 'warm-up' | 'chaos' | 'heal' | 'final-reads' | 'checks') => void
}

/**
 * Runs a plan in real time with the simulation's actors and checks. Node state is not visible here,
 * so only the client history is checked. The caller starts and closes `backend`.
 */
export function runOnProcesses(
  plan: Plan,
  backend: ProcessBackend,
  options: ProcessRunOptions,
): Promise<RunResult> {
  return new ProcessRun(plan, backend, options).run()
}

class ProcessRun {
  readonly #plan: Plan
  readonly #backend: ProcessBackend
  readonly #options: ProcessRunOptions
  readonly #budget: FaultBudget
  readonly #history: OperationHistory
  readonly #schedule: FaultSchedule
  readonly #context: CreateActorsContext
  readonly #actors: { readonly plan: WorkloadPlan; readonly actor: Actor }[] = []
  readonly #probes: ProbeCounter
  readonly #timers = new Set<NodeJS.Timeout>()
  readonly #beganMs: number
  /** All traffic passes through this process's proxies, so its stalls delay every request. */
  readonly #stalls = monitorEventLoopDelay()
  #isFinalReadComplete = false
  #events = 0
  #chaosAtMs = 0

  constructor(plan: Plan, backend: ProcessBackend, options: ProcessRunOptions) {
    this.#plan = plan
    this.#backend = backend
    this.#options = options
    this.#budget = budgetOf(plan)
    this.#beganMs = backend.nowMs()
    this.#history = new OperationHistory(() => backend.nowMs())
    this.#schedule = new FaultSchedule({
      after: (delayMs, fn) => {
        this.#timers.add(setTimeout(fn, delayMs))
      },
      fire: (fault) => backend.inject(fault),
    })
    this.#probes = new ProbeCounter(options.probes, (name) => this.#schedule.onProbe(name))
    this.#context = {
      history: this.#history,
      bootstrap: backend.bootstrap,
      random: SimRandom.ofSeed(plan.seed).fork('workload'),
      createKafkajs: options.createKafkajs,
    }
    backend.onEvent((event) => this.#onEvent(event))
  }

  async run(): Promise<RunResult> {
    try {
      await this.#warmUp()

      this.#stalls.enable()
      await this.#chaos()
      const stuck = await this.#heal()
      this.#stalls.disable()

      return stuck === null
        ? await this.#readAndCheck()
        : this.#result('stuck', stuck.invariant, stuck.reason, [])
    } catch (error) {
      return this.#result('harness-error', null, messageOf(error), [])
    } finally {
      this.#stalls.disable()
      this.#endFaults()
    }
  }

  async #warmUp(): Promise<void> {
    this.#options.onPhase?.('warm-up')
    await this.#backend.prepare(this.#plan.topics)
    for (const workload of this.#plan.workload) {
      for (const actor of createActors(workload, this.#context)) {
        this.#actors.push({ plan: workload, actor })
      }
    }
    this.#backend.onClientStart((name) => {
      const found = this.#actors.find(({ actor }) => actor.name === name)
      found?.actor.start(this.#backend.clientPorts(name))
    })
    for (const { actor } of this.#actors) actor.start(this.#backend.clientPorts(actor.name))
    await this.#until(WARM_UP_LIMIT_MS, () => this.#idleClient())
  }

  async #chaos(): Promise<void> {
    this.#options.onPhase?.('chaos')
    this.#chaosAtMs = this.#backend.nowMs()
    const endMs = this.#chaosAtMs + this.#plan.chaosMs
    this.#schedule.begin(this.#plan.faults)
    await this.#until(Infinity, () => (this.#backend.nowMs() < endMs ? endMs : null))
    this.#endFaults()
  }

  #endFaults(): void {
    this.#schedule.end()
    for (const timer of this.#timers) clearTimeout(timer)
    this.#timers.clear()
  }

  /** Returns what was still pending at the timeout, or null if the cluster recovered. */
  async #heal(): Promise<Problem | null> {
    this.#options.onPhase?.('heal')
    this.#backend.heal()
    for (const { actor } of this.#actors) actor.calm?.()
    const unhealthy: Problem | null = await this.#until(this.#plan.healLimitMs, () =>
      this.#backend.pending(),
    )
    if (unhealthy !== null) return unhealthy
    await pause(AFTERWARDS_MS)
    const notStopped = (await this.#stopAll(isSource)) ?? (await this.#stopAll(isCopier))
    return problemOf('requests-complete', notStopped ?? (await this.#verify()))
  }

  /** Stops the selected clients. Returns what was still in flight at the timeout. */
  #stopAll(isSelected: (plan: WorkloadPlan) => boolean): Promise<string | null> {
    this.#stop(isSelected)
    return this.#until(STOP_LIMIT_MS, () => this.#pending(isSelected))
  }

  /** Checks that every partition accepts a new acks=all write. */
  async #verify(): Promise<string | null> {
    const topics = this.#plan.topics.map(({ name }) => name)
    const verification = new VerificationProduce({ name: 'verify', topics }, this.#context)
    verification.start(this.#backend.clientPorts(verification.name))
    const missing = await this.#until(this.#plan.healLimitMs, () => verification.pending())
    verification.stop()
    return missing
  }

  async #readAndCheck(): Promise<RunResult> {
    this.#options.onPhase?.('final-reads')
    const readers = finalReadersOf(this.#plan).map((plan) => new FinalReader(plan, this.#context))
    for (const reader of readers) reader.start(this.#backend.clientPorts(reader.name))
    await this.#until(
      FINAL_READ_LIMIT_MS,
      () => readers.map((reader) => reader.pending()).find((each) => each !== null) ?? null,
    )
    this.#isFinalReadComplete = readers.every((reader) => reader.done())
    for (const reader of readers) reader.stop()
    // Let consumers and groups catch up with the end of the log.
    await this.#until(STOP_LIMIT_MS, () => this.#lag())
    this.#stop(() => true)
    await this.#until(STOP_LIMIT_MS, () => this.#pending(() => true))
    // A node may crash at any time up to here. Every wait ends at once when it does.
    const { failure } = this.#backend
    if (failure !== null) return this.#result('fail', 'CRASH', failure, [])
    this.#options.onPhase?.('checks')
    const outcomes = this.#check(this.#isFinalReadComplete)
    const { verdict, invariant, reason, atMs } = finalVerdict(null, outcomes, this.#backend.nowMs())
    return this.#result(verdict, invariant, reason, outcomes, atMs)
  }

  #check(isFinalReadComplete: boolean): readonly CheckOutcome[] {
    return checkHistory({
      plan: this.#plan,
      entries: this.#history.entries,
      budget: this.#budget,
      isFinalReadComplete,
      chaosAtMs: this.#chaosAtMs,
    })
  }

  /** Describes a consumer or group that has not reached the end of the log, if any. */
  #lag(): string | null {
    const outcome = this.#check(true).find(({ invariant }) => invariant === 'consumers-catch-up')
    return outcome?.verdict === 'invalid'
      ? (outcome.violations[0]?.message ?? 'consumers-catch-up')
      : null
  }

  /** Describes a client that has not completed an operation yet. Faults wait for all clients. */
  #idleClient(): string | null {
    const { plan } = this.#actors.find(({ plan }) => !this.#hasWorked(plan)) ?? {}
    return plan === undefined ? null : `${plan.name} has not completed an operation`
  }

  #hasWorked(plan: WorkloadPlan): boolean {
    return this.#history.entries.some(
      ({ kind, process }) =>
        kind === 'ok' && (process === plan.name || process.startsWith(`${plan.name}-`)),
    )
  }

  #stop(isSelected: (plan: WorkloadPlan) => boolean): void {
    for (const { plan, actor } of this.#actors) if (isSelected(plan)) actor.stop()
  }

  #pending(isSelected: (plan: WorkloadPlan) => boolean): string | null {
    for (const { plan, actor } of this.#actors) {
      const reason = isSelected(plan) ? actor.pending() : null
      if (reason !== null) return `${actor.name}: ${reason}`
    }
    return null
  }

  #onEvent(event: NodeEvent): void {
    this.#events += 1
    this.#probes.onEvent(event)
    this.#options.onEvent?.(event, this.#backend.nowMs())
  }

  /** Polls until nothing is pending or a node has failed. On timeout, returns the pending item. */
  async #until<T>(limitMs: number, pending: () => T | null): Promise<T | null> {
    let reason: T | null = null
    const isOver = await poll({ timeoutMs: limitMs }, () => {
      reason = pending()
      return reason === null || this.#backend.failure !== null
    })
    return isOver === null ? reason : null
  }

  #result(
    verdict: SimulationVerdict,
    invariant: string | null,
    reason: string | null,
    outcomes: readonly CheckOutcome[],
    atMs?: number,
  ): RunResult {
    const nowMs = this.#backend.nowMs()
    const counts = outcomes.map(({ invariant, evaluated }) => [invariant, evaluated] as const)
    return {
      plan: this.#plan,
      verdict,
      invariant,
      reason,
      broken: invariant === null ? [] : [invariant],
      atMs: atMs ?? nowMs,
      virtualMs: nowMs - this.#beganMs,
      eventsRun: this.#events,
      traceHash: null,
      outcomes,
      evaluated: Object.fromEntries(counts),
      probes: this.#probes.counts(),
      fired: this.#backend.fired,
      history: this.#history.entries,
      isFinalReadComplete: this.#isFinalReadComplete,
      longestStallMs: Math.round(this.#stalls.max / 1e6),
    }
  }
}
