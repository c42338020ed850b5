/**
 * The states of a run.
 *
 * - `starting`: the cluster and the application start, up to the first output.
 * - `learning`: a baseline run feeds its input, and ends with a graceful stop.
 * - `injecting`: the faults fire. The application must recover after each step.
 * - `draining`: the faults have ended, and markers must arrive without the help of a restart.
 * - `checking`: the scenario's own hooks and checks run, while the application still does.
 * - `confirming`: the application stops gracefully and restarts, and markers must arrive again.
 * - `ended`: nothing more is observed. A violation, a timeout or an error leads here from any state.
 */
export type RunState =
  | 'starting'
  | 'learning'
  | 'injecting'
  | 'draining'
  | 'checking'
  | 'confirming'
  | 'ended'

export const NEXT_STATES: Readonly<Record<RunState, readonly RunState[]>> = {
  starting: ['learning', 'injecting', 'ended'],
  learning: ['ended'],
  injecting: ['draining', 'ended'],
  draining: ['checking', 'ended'],
  checking: ['confirming', 'ended'],
  confirming: ['ended'],
  ended: [],
}
