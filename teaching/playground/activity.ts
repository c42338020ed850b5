import type { Action, ActivityState } from '../model/playground.ts'
import type { SimBackend, SimObserver, SimulationWait } from '../../scenarios/simulator/index.ts'

/** A simulated cluster and its observer. */
export interface ActivityStage {
  readonly backend: SimBackend
  readonly observer: SimObserver
}

/**
 * A lesson, a sandbox, a challenge or a scenario. Its trace may depend only on its setup, its seed
 * and the simulated times of its actions. It therefore works in scheduler events and in `apply`, and
 * marks every machine whose code uses promises with `mayAwait`.
 */
export interface Activity {
  readonly stage: ActivityStage
  /** Read after every event. The time before the first other phase is skipped. */
  readonly phase: 'preparing' | 'running' | 'waiting'
  /** The ID of the incident that began the latest burst. Playing stops when it changes. */
  readonly burst?: number
  /** Set while the activity itself waits for a condition. `resume` is called when the wait ends. */
  readonly waits?: { readonly current: SimulationWait | null; resume(isMet: boolean): void }
  /** A recording has no messages. It calls this instead wherever a single step should stop. */
  onStep?: (() => void) | null
  /** Throws `ConfigError`, and changes nothing, if the action is not possible now. */
  apply(action: Action): void
  /** Must not affect the simulation, and must not modify an earlier result. */
  state(): ActivityState
}
