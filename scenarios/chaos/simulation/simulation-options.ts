// The public types that describe a simulation.
import type { RunViewer } from '../../../fixture/dashboard/replay/run-viewer.ts'
import type { Duration } from '../../../src/base/duration.ts'
import type { FaultKind, MaintenanceKind } from '../faults/fault-kinds.ts'
import type { ScenarioEvent } from '../report.ts'
import type { AppCommand, Scenario } from '../scenario.ts'

/**
 * A scenario without faults and without functions, because the search chooses the faults, and runs in
 * other processes. `baseline` defaults to true, and `timeout` is virtual time.
 */
export interface SimulatedScenario extends Pick<
  Scenario,
  | 'name'
  | 'cluster'
  | 'topics'
  | 'setup'
  | 'input'
  | 'workload'
  | 'dependencies'
  | 'baseline'
  | 'allowUntested'
  | 'accept'
  | 'ignoreTopics'
  | 'expect'
  | 'timeout'
> {
  /** A command that starts Node, such as `['node', 'service.js']`. */
  readonly app: readonly string[] | AppCommand
}

export interface SimulationOptions {
  /** Fixes the latencies, the service's random numbers and the pairs of faults. Default 1. */
  readonly seed?: number
  /** The number of consecutive seeds to search, each with its own budget. Default 1. */
  readonly runs?: number
  /**
   * The real time for the search. If it ends the sweep of single faults, the verdict is `inconclusive`.
   * By default, the sweep has 10 minutes, and pairs then have 10 s.
   */
  readonly budget?: Duration
  /**
   * Tries only the single faults that differ in fault and effect, and no pairs. The report says what
   * that leaves out. Default false.
   */
  readonly quick?: boolean
  /** The most pairs of faults to try after the sweep. Default: as many as the budget allows. */
  readonly pairs?: number
  /**
   * The number of inputs during which faults are injected, up to 1,000. Default: two for each partition
   * and one more, or as many as it takes to use each route of the baseline.
   */
  readonly sample?: number
  /** The number of processes, up to 64. Default: one for each core, or one with `dependencies`. */
  readonly jobs?: number
  /** Injects only these kinds of fault. Default: all that a simulation has, except maintenance. */
  readonly kinds?: readonly (FaultKind | MaintenanceKind)[]
  /** Leaves out these kinds. */
  readonly skip?: readonly (FaultKind | MaintenanceKind)[]
  /** Adds the kind `duplicate-input`. Default false. */
  readonly duplicateInput?: boolean
  /** Gives aborted records to a `read_uncommitted` consumer too. Default false. */
  readonly transactionalInput?: boolean
  /** How long an outage lasts in virtual time. Default 11 s. */
  readonly outage?: Duration
  /** The real time for shrinking a violation; 0 disables it. Default 15 s. */
  readonly shrink?: Duration
  /** Repeats one run instead of searching. The value is in the `rerun` of a report. */
  readonly replay?: string
  /** Writes a replay of the reported run to this file, as one HTML page. */
  readonly html?: string
  /** Stops the search. The call then rejects with the reason, and leaves nothing running. */
  readonly signal?: AbortSignal
  readonly onProgress?: (event: ScenarioEvent) => void
  /** Receives the service's output in the reported run. In a replay, the default is standard error. */
  readonly onOutput?: (text: string) => void
  /** @internal Keeps the reported run instead of `html`. The caller publishes it. */
  readonly viewer?: RunViewer
  /** @internal Formats the command that repeats a run, or the search if `replay` is null. */
  readonly rerun?: (seed: number, replay: string | null) => string
}
