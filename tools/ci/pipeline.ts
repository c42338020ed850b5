/**
 * How a step shares the machine in a complete run.
 *
 * - `paired` steps come first, two at a time.
 * - `timed` steps have timeouts, or Java's Connect workers, which respond differently under load.
 *   They run one at a time.
 * - `background` steps run at a low priority, with the CPU time that the timed steps leave.
 * - The `last` step runs alone, and its output ends the output of the run.
 */
export type Sharing = 'paired' | 'timed' | 'background' | 'last'

export interface Step {
  readonly name: string
  /** Absent for a setup step. */
  readonly sharing?: Sharing
  /** The setup steps that have to pass first, in order. Each runs at most once. */
  readonly needs: readonly string[]
  /** Bash runs it with `-euo pipefail` and the variables of work-directory.ts. */
  readonly command: string
}

/** The names of steps that run one after the other. */
export type Lane = readonly string[]

export interface StepList {
  /** Slow setup steps, which a complete run starts before a step needs them. */
  readonly setupLanes: readonly Lane[]
  readonly steps: readonly Step[]
}

export interface Pipeline {
  readonly setup: readonly Step[]
  readonly default: StepList
  /** `--all` adds this list. */
  readonly additional: StepList
}

/** The steps that a user can select. */
export function listSteps(pipeline: Pipeline): Step[] {
  return [...pipeline.default.steps, ...pipeline.additional.steps]
}

export function listNames(steps: readonly Step[]): string[] {
  return steps.map(({ name }) => name)
}
