// What Windows lacks for the faults of processes.
import { commandOf, connectorAppOf } from '../scenario-fields.ts'
import type { Scenario } from '../scenario.ts'

export const NO_SIGTERM = 'Windows has no SIGTERM'
export const NO_SIGSTOP = 'Windows has no SIGSTOP'
export const NO_SENDER = 'Windows does not show which instance sent a request'

/** Whether a kill is the only way to end the application's processes. */
export function lacksGracefulStop(scenario: Scenario): boolean {
  const hasProcesses =
    connectorAppOf(scenario) === null ? commandOf(scenario) !== null : hasJavaWorkers(scenario)
  return process.platform === 'win32' && hasProcesses
}

export function hasJavaWorkers({ cluster }: Scenario): boolean {
  return (cluster?.connect || {}).java !== undefined
}
