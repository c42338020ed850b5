import type { RunViewer } from '../../../fixture/dashboard/replay/run-viewer.ts'
import { createKafkajs } from '../../campaigns/kafkajs/kafkajs-actor.ts'
import { runAnyPlan } from '../../campaigns/campaign/run-seed.ts'
import type { CheckOutcome } from '../../simulator/checks/history-check.ts'
import type { HistoryEntry } from '../../simulator/history/history.ts'
import { faultName, type ClusterFaultKind } from '../../../failures/faults/index.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { PROBES } from '../../simulator/probes/index.ts'
import {
  startExternalBackend,
  startKafkaBackend,
  startKafketteBackend,
} from '../real/start-backend.ts'
import {
  checkPlatformSupports,
  unsupportedFaults,
  type FaultSupport,
} from '../real/process-capabilities.ts'
import type { ProcessBackend } from '../real/process-backend.ts'
import { runOnProcesses } from '../real/run-on-processes.ts'
import { ProbeCounter } from '../../simulator/run/probe-counter.ts'
import type { RunResult } from '../../simulator/run/run-result.ts'
import type { RecordedOutcome } from '../../../dashboard/model/index.ts'
import { describeCheck } from '../../../dashboard/frames/describe-check.ts'
import { displayName, failureLabel } from './display-names.ts'
import { chaosBeginMs, type Evidence, type Mode, type ObservedEvent } from './evidence.ts'
import { STANDARD_FIGURES } from './figures.ts'
import { verdictOf, type JudgedExpectation, type PlanVerdict } from './plan-verdict.ts'
import type { PlanScenario } from './scenario.ts'
import { timelineOf, type TimelineRow } from './timeline.ts'

export interface RunChoice {
  readonly mode: Mode
  readonly seed: number
  /** The address of an existing cluster, in `kafka` mode only. */
  readonly bootstrapServers: string | null
  /** Receives progress messages during slow steps. */
  readonly onNotice: (text: string) => void
  /** Records the run. The caller decides whether to keep it. */
  readonly viewer?: RunViewer
}

export interface PlanReport extends PlanVerdict {
  readonly scenario: string
  readonly mode: Mode
  readonly seed: number
  readonly traceHash: string | null
  readonly tookMs: number
  readonly virtualMs: number
  readonly lesson: string
  /** Faults that this mode cannot inject. If there are any, expectations are not checked. */
  readonly skipped: readonly ClusterFaultKind[]
  /** Names the expectations that were not checked, if any, and gives the reason. */
  readonly warning?: string
  readonly expectations: readonly JudgedExpectation[]
  /** How often each of the scenario's invariants was checked, or null if it was not. */
  readonly invariants: Readonly<Record<string, number | null>>
  readonly outcomes: readonly CheckOutcome[]
  readonly figures: Readonly<Record<string, number | string>>
  readonly timeline: readonly TimelineRow[]
  readonly history: readonly HistoryEntry[]
}

export interface PlanRun {
  readonly report: PlanReport
  readonly evidence: Evidence
}

/** Runs one plan of a scenario and evaluates its invariants and expectations. */
export async function runPlanScenario(
  scenario: PlanScenario,
  plan: Plan,
  choice: RunChoice,
): Promise<PlanRun> {
  const startedMs = performance.now()
  const events: ObservedEvent[] = []
  const probes = new ProbeCounter(PROBES, () => undefined)
  const result = await runIn(scenario, plan, choice, (observed) => {
    events.push(observed)
    probes.onEvent(observed.event)
  })
  const evidence: Evidence = {
    mode: choice.mode,
    plan,
    history: result.history,
    events,
    fired: result.fired,
    probes: probes.counts(),
    isFinalReadComplete: result.isFinalReadComplete,
  }
  const skipped = choice.mode === 'sim' ? [] : unsupportedFaults(plan, faultSupportOf(choice))
  const expectations = scenario.expect.map((expectation) => ({
    name: expectation.name,
    ...(skipped.length > 0
      ? { isMet: null, detail: 'not checked, because faults were skipped' }
      : expectation.judge(evidence)),
  }))
  const end = verdictOf(scenario, result, expectations, choice.mode)
  const figures = [...STANDARD_FIGURES, ...scenario.figures]
  const report: PlanReport = {
    scenario: scenario.name,
    mode: choice.mode,
    seed: plan.seed,
    ...end,
    traceHash: result.traceHash,
    tookMs: Math.round(performance.now() - startedMs),
    virtualMs: Math.round(result.virtualMs),
    lesson: scenario.lesson,
    skipped,
    warning: uncheckedWarning(expectations, skipped),
    expectations,
    invariants: Object.fromEntries(
      scenario.invariants.map((id) => [id, result.evaluated[id] ?? null]),
    ),
    outcomes: result.outcomes,
    figures: Object.fromEntries(figures.map((each) => [each.name, each.value(evidence)])),
    timeline: timelineOf(evidence, scenario.watch),
    history: result.history,
  }
  choice.viewer?.conclude({
    ...outcomeOf(scenario, report, result),
    originMs: chaosBeginMs(evidence),
  })
  return { evidence, report }
}

function uncheckedWarning(
  all: readonly JudgedExpectation[],
  skipped: readonly ClusterFaultKind[],
): string | undefined {
  const names = all.filter(({ isMet }) => isMet === null).map(({ name }) => displayName(name))
  if (names.length === 0) return undefined
  const faults = skipped.map(faultName).join(', ')
  const cause = faults === '' ? 'in this mode' : `because faults were skipped (${faults})`
  return `The verdict excludes ${names.length} of ${all.length} expectations, which were not checked ${cause}: ${names.join('; ')}`
}

/** The verdict and the explanation for the replay. An unmet expectation is shown at the end. */
function outcomeOf(
  { simulate }: PlanScenario,
  report: PlanReport,
  { atMs }: RunResult,
): RecordedOutcome {
  const { mode, verdict, broken, reason, lesson, expectations, skipped, warning } = report
  const isSweep = mode === 'sim' && simulate !== null
  const sweep = isSweep ? ' The scenario runs its plan many times, and this is the last run.' : ''
  const conclusion = skipped.length > 0 ? (warning ?? lesson) : lesson
  return {
    verdict,
    summary: (broken === null ? conclusion : `${failureLabel(broken)}: ${reason}`) + sweep,
    details: expectations.map((each) =>
      describeCheck({ ...each, name: displayName(each.name), passed: each.isMet }),
    ),
    violationMs: broken === null ? null : atMs,
    timeline: [],
  }
}

function faultSupportOf({ mode, bootstrapServers }: RunChoice): FaultSupport {
  if (mode === 'real') return 'disks'
  return bootstrapServers === null ? 'processes' : 'clients-only'
}

async function runIn(
  scenario: PlanScenario,
  plan: Plan,
  choice: RunChoice,
  onEvent: (observed: ObservedEvent) => void,
): Promise<RunResult> {
  const { mode, viewer } = choice
  if (mode === 'sim') {
    const observer =
      viewer && new (await import('../../simulator/replay/sim-recording.ts')).SimRecording(viewer)
    if (scenario.simulate !== null) return scenario.simulate(plan, onEvent, observer)
    return runAnyPlan(plan, {
      observer,
      onEvent: (event) => onEvent({ atMs: event.atMs, event }),
    })
  }

  checkPlatformSupports(plan, faultSupportOf(choice))
  const backend = await startBackend(plan, choice)
  try {
    await using _watch = viewer && (await watchBackend(plan, backend, viewer))
    return await runOnProcesses(plan, backend, {
      createKafkajs,
      probes: PROBES,
      onEvent: (event, atMs) => onEvent({ atMs, event }),
      onPhase: (phase) => {
        if (phase === 'chaos') choice.onNotice(`Injecting faults for ${plan.chaosMs / 1000} s`)
      },
    })
  } finally {
    await backend.close()
  }
}

async function watchBackend(
  plan: Plan,
  backend: ProcessBackend,
  viewer: RunViewer,
): Promise<AsyncDisposable> {
  const { BackendSource } = await import('../real/backend-source.ts')
  const recorder = viewer.begin(`${plan.name} (mode ${backend.mode}, seed ${plan.seed})`)
  return viewer.watch(new BackendSource(backend, recorder))
}

function startBackend(
  plan: Plan,
  { mode, bootstrapServers, onNotice }: RunChoice,
): Promise<ProcessBackend> {
  const { brokers, controllers } = plan.cluster
  const nodes = `${brokers} nodes (n1 to n${brokers}), ${Math.min(brokers, controllers)} of them also controllers`
  if (mode === 'real') {
    onNotice(`Starting Kafkette on ${nodes}`)
    return startKafketteBackend(plan)
  }
  if (bootstrapServers !== null) return startExternalBackend(plan, bootstrapServers)
  onNotice(`Starting Apache Kafka on ${nodes}`)
  return startKafkaBackend(plan, onNotice)
}
