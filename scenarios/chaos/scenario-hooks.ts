// The public types of a scenario's own functions.
import type { Broker, Cluster, ClusterLink, RecordedEvent } from '../../fixture/index.ts'
import type { FaultReport } from './report.ts'

/** A function of the scenario. */
export type Hook<State = unknown, Result = unknown, Subject = Cluster> = {
  // As a method, it lets a scenario with any state be assigned to the plain type `Scenario`.
  call(subject: Subject, run: RunContext<State>): Result
}['call']

/** The current run, which every function of a scenario gets as its second argument. */
export interface RunContext<State = unknown> {
  readonly seed: number
  /** The result of `setup`. */
  readonly state: State
  /** The faults of this run, with the times at which they have fired and ended so far. */
  readonly faults: readonly FaultReport[]
  /** Returns the cluster with this alias. Throws `ConfigError` if there is none. */
  readonly cluster: (alias: string) => Cluster
  /** Returns an entry of `links`, by default the first. Throws `ConfigError` during `setup`. */
  readonly link: (index?: number) => ClusterLink
  /** Resolves a selector such as `leaderOf('orders', 0)`; undefined if no broker matches now. */
  readonly findBroker: (target: string | number) => Promise<Broker | undefined>
  /** Milliseconds since the run began, as in its report. */
  readonly nowMs: () => number
  /** Adds a line to the run's timeline. */
  readonly log: (text: string) => void
  /** Calls the listener with each later event of the scenario's `cluster`. */
  readonly onEvent: (listener: (event: RecordedEvent) => void) => void
}

export type Cleanup = () => unknown
