import {
  createKafkajs,
  displayName,
  failureLabel,
  SECTIONS,
  verdictOf,
  type ObservedEvent,
  type PlanScenario,
} from '../../../scenarios/catalogue/playground.ts'
import { describeCheck } from '../../../dashboard/frames/describe-check.ts'
import type { Action, ActivityState, Catalogue } from '../../model/playground.ts'
import type { RecordedOutcome } from '../../../dashboard/model/index.ts'
import { RunFeed } from '../../../dashboard/frames/run-feed.ts'
import * as plans from '../../../scenarios/catalogue/plans.ts'
import {
  PROBES,
  SimObserver,
  SimRun,
  type RunResult,
  type SimulationWait,
} from '../../../scenarios/simulator/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import type { Activity, ActivityStage } from '../activity.ts'
import { Sandbox } from '../sandbox/sandbox.ts'
import { needsNativeCodec, withGzip } from './page-compression.ts'

const SCENARIOS: readonly PlanScenario[] = Object.values(plans)
  .filter(({ modes }) => modes.includes('sim'))
  .sort((a, b) => a.section.charCodeAt(0) - b.section.charCodeAt(0) || a.number - b.number)

const NOTES = {
  sweep:
    'The command repeats this workload for every point at which the broker can crash. This run has no crash, so you can kill the broker yourself.',
  gzip: "A browser has no snappy, LZ4 or zstd, so the producers use gzip here. The trace therefore differs from the command's.",
  changed:
    'You have changed this run, so it has no verdict: the checks assume that only the faults and clients of the scenario exist.',
}

export function listScenarios(): Catalogue['scenarios'] {
  return SCENARIOS.map(({ name, summary, section }) => ({
    name,
    title: name,
    summary,
    section: SECTIONS[section],
  }))
}

export function scenarioFactory(name: string, seed: number): () => Activity {
  const scenario = SCENARIOS.find((each) => each.name === name)
  if (scenario !== undefined) return () => new ScenarioActivity(scenario, seed)
  const names = SCENARIOS.map((each) => each.name)
  throw new ConfigError(`Unknown scenario ${JSON.stringify(name)}${didYouMean(name, names)}`)
}

/** Runs a plan as `kafkette scenario` does in mode `sim`. The cluster outlives the verdict. */
class ScenarioActivity implements Activity {
  readonly stage: ActivityStage
  readonly waits: { current: SimulationWait | null; resume(isMet: boolean): void }
  phase: Activity['phase'] = 'preparing'
  readonly #scenario: PlanScenario
  readonly #steps: ReturnType<SimRun['steps']>
  readonly #sandbox: Sandbox
  readonly #notes: readonly string[]
  #events: ObservedEvent[] = []
  /** Whether the viewer acted before the scenario ended. */
  #isChanged = false
  #outcome: RecordedOutcome | null = null

  constructor(scenario: PlanScenario, seed: number) {
    const plan = scenario.plan(seed)
    this.#scenario = scenario
    this.#notes = [
      ...(scenario.simulate === null ? [] : [NOTES.sweep]),
      ...(plan.workload.some(needsNativeCodec) ? [NOTES.gzip] : []),
    ]
    const run = new SimRun(withGzip(plan), {
      probes: PROBES,
      keepGoing: false,
      onEvent: (event) => {
        if (this.phase !== 'waiting') this.#events.push({ atMs: event.atMs, event })
      },
      onPhase: (phase) => {
        if (phase === 'chaos') this.phase = 'running'
      },
      createKafkajs,
    })
    this.stage = { backend: run.backend, observer: new SimObserver(run.backend, new RunFeed()) }
    this.#sandbox = new Sandbox(this.stage)
    this.#steps = run.steps()
    this.waits = { current: null, resume: (isMet) => this.#resume(isMet) }
    this.#resume(true)
  }

  get burst(): number {
    return this.#sandbox.counter.incidents.burst
  }

  apply(action: Action): void {
    this.#sandbox.apply(action)
    if (this.phase === 'running') this.#isChanged = true
  }

  state(): ActivityState {
    const { name, summary } = this.#scenario
    const notes = this.#isChanged ? [...this.#notes, NOTES.changed] : this.#notes
    const scenario = { name, summary, notes, outcome: this.#outcome }
    return { scenario, sandbox: this.#sandbox.state() }
  }

  #resume(isMet: boolean): void {
    const step = this.#steps.next(isMet)
    this.waits.current = step.done === true ? null : step.value
    if (step.done !== true) return
    if (!this.#isChanged) this.#outcome = this.#judge(step.value)
    this.#events = []
    this.phase = 'waiting'
  }

  #judge(result: RunResult): RecordedOutcome {
    const { traceHash, atMs } = result
    const isOriginal = this.#scenario.simulate === null
    const scenario = isOriginal ? this.#scenario : { ...this.#scenario, expect: [], invariants: [] }
    const evidence = { ...result, mode: 'sim', events: this.#events } as const
    const expectations = scenario.expect.map((each) => ({
      name: each.name,
      ...each.judge(evidence),
    }))
    const { verdict, broken, reason } = verdictOf(scenario, result, expectations, 'sim')
    const conclusion = isOriginal ? scenario.lesson : 'No invariant was violated.'
    const checks = expectations.map(({ name, isMet, detail }) =>
      describeCheck({ name: displayName(name), passed: isMet, detail }),
    )
    return {
      verdict,
      summary: broken === null ? conclusion : `${failureLabel(broken)}: ${reason}`,
      details: [...checks, `Trace: ${traceHash}`],
      traceHash: traceHash ?? undefined,
      violationMs: broken === null ? null : atMs,
      timeline: [],
    }
  }
}
