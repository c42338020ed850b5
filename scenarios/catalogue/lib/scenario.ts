// How to add a scenario to the catalogue
//
// Create a file named after the scenario in scenarios/catalogue/AREA/, export the result of
// `scenario()`, and register it in scenarios/catalogue/plans.ts. A scenario is plain data, so the same
// file runs in the simulator, on real processes and against Apache Kafka.
//
//   export const pausedLeader = scenario('paused-leader', {
//     section: 'A', number: 76,
//     summary: 'One line for the list', lesson: 'The conclusion that ends the report.',
//     workload: [producers(4), readers(2)],
//     faults: [at('3s', 'pause', leaderOf('t', 0), { until: '8s' })],
//     expect: [sometimes('replica.truncated'), within('3s', leaderChange('t', 0))],
//     invariants: ['one-leader-per-epoch', 'acknowledged-writes-survive'],
//   })
//
// - Fault times count from the start of the chaos phase, when the cluster and clients are running.
//   Outside the simulator they are real time, so keep `chaos` between 8 and 20 seconds.
// - `expect` needs at least one entry that fails if the faults have no effect.
// - Every invariant that the mode supports is checked. `invariants` lists those that the scenario
//   must exercise; a simulated run fails if one of them had nothing to check.
// - No expectation or invariant may depend on the seed. Check with tools/scenario-seeds.ts.
// - `negativeControls` lists variants with one unsafe setting or mutant, which must fail.
// - `plan` replaces `cluster`, `topics`, `workload`, `faults` and `chaos` if the schedule depends on
//   the seed.
// - A scenario that a plan cannot express uses `defineScenario`; see scenarios/catalogue/programs.ts.
//
// Faults and invariants are listed in docs/reference/faults.md and invariants.md.
import type { Invariant } from '../../simulator/invariants.ts'
import type { Fault } from '../../simulator/plan/fault.ts'
import type { ClusterPlan, Plan, Profile, TopicPlan } from '../../simulator/plan/plan.ts'
import type { WorkloadPlan } from '../../simulator/plan/workload-plan.ts'
import type { RunObserver } from '../../simulator/run/run-plan.ts'
import type { RunResult } from '../../simulator/run/run-result.ts'
import { assert } from '../../../src/base/assert.ts'
import type { RunReport, Scenario } from '../../chaos/index.ts'
import { parseDurationMs, type Duration } from '../../../src/base/duration.ts'
import { MODES, type Evidence, type Mode, type ObservedEvent } from './evidence.ts'
import type { ScenarioExpectation } from './expectation.ts'
import { c3, topic } from './plan-builders.ts'

export const SECTIONS = {
  A: 'Replication and failover',
  B: 'Storage',
  C: 'Controller',
  D: 'Producers and transactions',
  E: 'Consumers and groups',
  F: 'Connect',
  G: 'Mirroring, Streams and whole system',
  H: 'Security and quotas',
} as const

export type CatalogueSection = keyof typeof SECTIONS

/** A metric in the report, such as the number of rejected sends. */
export interface Figure {
  readonly name: string
  value(evidence: Evidence): number | string
}

/** The liveness invariants, one of which fails when a cluster does not recover. */
export const LIVENESS_INVARIANTS = [
  'cluster-recovers',
  'partitions-recover',
  'requests-complete',
  'consumers-catch-up',
  'groups-and-tasks-run',
  'cluster-goes-idle',
] as const

/**
 * A negative control: a variant of the scenario with one deliberate defect that must be detected.
 */
export interface NegativeControl {
  readonly name: string
  /** One sentence that describes the defect and its consequence. */
  readonly description: string
  /** Replaces these fields of the plan. */
  readonly change?: Partial<Plan> | ((plan: Plan) => Partial<Plan>)
  /** The name of a mutant in scenarios/campaigns/mutants. Mutants run only in the simulator. */
  readonly mutant?: string
  /** The number of consecutive seeds to try until the control fails. Default: 1. */
  readonly seeds?: number
  /** Names of invariants, expectations or checks, at least one of which must fail. */
  readonly mustFail?: readonly string[]
  /** Expectations that must all be met by the defective variant. */
  readonly mustShow?: readonly ScenarioExpectation[]
}

export interface Listing {
  readonly name: string
  readonly section: CatalogueSection
  /** The sort order within the section. */
  readonly number: number
  /** One line for the list. */
  readonly summary: string
  /** The conclusion that ends the report. */
  readonly lesson: string
  readonly modes: readonly Mode[]
  readonly defaultMode: Mode
}

export interface PlanScenarioDefinition extends Omit<Listing, 'name' | 'modes' | 'defaultMode'> {
  /** Default: every mode. */
  readonly modes?: readonly Mode[]
  /** Default: the first of `modes`. */
  readonly defaultMode?: Mode
  /** Default: `c3()`, which has three brokers and three controllers. */
  readonly cluster?: ClusterPlan
  /** Default: `topic('t')`, which clients use unless they name another topic. */
  readonly topics?: readonly TopicPlan[]
  readonly workload?: readonly (WorkloadPlan | readonly WorkloadPlan[])[]
  readonly faults?: readonly (Fault | readonly Fault[])[]
  /** The duration of the chaos phase, in which faults are injected. Default: 12 s. */
  readonly chaos?: Duration
  /** The time that the cluster has to recover after the chaos phase. Default: 30 s. */
  readonly healLimit?: Duration
  readonly profile?: Profile
  readonly plan?: (seed: number) => Plan
  readonly expect: readonly ScenarioExpectation[]
  readonly invariants: readonly Invariant[]
  readonly figures?: readonly Figure[]
  /** The partition that the timeline follows. Default: partition 0 of the first topic. */
  readonly watch?: { readonly topic: string; readonly partition: number }
  readonly negativeControls?: readonly NegativeControl[]
  readonly simulate?: Simulate | null
}

/** A custom simulated run, such as one that repeats the plan for every crash point. */
export type Simulate = (
  plan: Plan,
  onEvent: (event: ObservedEvent) => void,
  observer?: RunObserver,
) => RunResult

export interface PlanScenario extends Listing {
  plan(seed: number): Plan
  readonly expect: readonly ScenarioExpectation[]
  readonly invariants: readonly Invariant[]
  readonly figures: readonly Figure[]
  readonly watch: { readonly topic: string; readonly partition: number }
  readonly negativeControls: readonly NegativeControl[]
  /** Replaces the standard runner in `sim` mode. */
  readonly simulate: Simulate | null
  /** Replaces the plan for a single run in `real` mode. */
  readonly program?: () => Promise<ProgramScenario>
  /** Replaces the plan in `real` mode with `--records`. */
  readonly bulkProgram?: (records: number) => Promise<ProgramScenario>
}

/** A scenario without a plan. */
export interface ProgramEntry extends Listing {
  readonly program: () => Promise<ProgramScenario>
}

export type CatalogueEntry = PlanScenario | ProgramEntry

/** A module that exports the result of `defineScenario`. */
export interface ProgramScenario {
  readonly default: Scenario
  /** Returns the results for the JSON output, if they have other names there. */
  readonly toJson?: (run: RunReport) => ProgramJson
}

export type ProgramJson = Pick<RunReport, 'checks'> & Readonly<Record<string, unknown>>

const CHAOS = '12s'
const HEAL_LIMIT = '30s'

export function scenario(name: string, definition: PlanScenarioDefinition): PlanScenario {
  const { modes = MODES, expect, negativeControls = [], figures = [] } = definition
  const [firstMode] = modes
  assert(firstMode !== undefined, `Scenario ${name} needs at least one mode`)
  assert(expect.length > 0, `Scenario ${name} needs at least one expectation`)
  for (const { name: control, mustFail = [], mustShow = [] } of negativeControls) {
    assert(
      mustFail.length + mustShow.length > 0,
      `Negative control "${control}" of ${name} needs mustFail or mustShow`,
    )
  }
  const build = definition.plan ?? planOf(name, definition)

  return {
    name,
    section: definition.section,
    number: definition.number,
    summary: definition.summary,
    lesson: definition.lesson,
    modes,
    defaultMode: definition.defaultMode ?? firstMode,
    plan: (seed) => ({ ...build(seed), name }),
    expect,
    invariants: definition.invariants,
    figures,
    watch: definition.watch ?? { topic: definition.topics?.[0]?.name ?? 't', partition: 0 },
    negativeControls,
    simulate: definition.simulate ?? null,
  }
}

function planOf(name: string, definition: PlanScenarioDefinition): (seed: number) => Plan {
  const { cluster = c3(), topics = [topic('t')], workload } = definition
  assert(workload !== undefined, `Scenario ${name} needs a workload or a plan`)
  const faults = (definition.faults ?? []).flat().toSorted((a, b) => a.atMs - b.atMs)
  return (seed) => ({
    name,
    seed,
    profile: definition.profile ?? 'data',
    cluster,
    topics,
    workload: workload.flat(),
    faults,
    chaosMs: parseDurationMs(definition.chaos ?? CHAOS),
    healLimitMs: parseDurationMs(definition.healLimit ?? HEAL_LIMIT),
  })
}
