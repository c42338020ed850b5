// The faults that Windows rules out. They stay in a schedule, so that a `Rerun` line selects the same
// faults on every platform.
import { commandOf, connectorAppOf, isInline, requestsOf } from '../scenario-fields.ts'
import type { Scenario, ScheduledFault } from '../scenario.ts'

export const NO_SIGTERM = 'Windows has no SIGTERM'
const NO_SIGSTOP = 'Windows has no SIGSTOP'
const NO_SENDER = 'Windows does not show which instance sent a request'

/** Whether a kill is the only way to end the application's processes. */
export function lacksGracefulStop(scenario: Scenario): boolean {
  const hasProcesses =
    connectorAppOf(scenario) === null ? commandOf(scenario) !== null : hasJavaWorkers(scenario)
  return process.platform === 'win32' && hasProcesses
}

/** The reason why this platform cannot inject the fault, or null. */
export function findPlatformObstacle(scenario: Scenario, fault: ScheduledFault): string | null {
  if (process.platform !== 'win32') return null

  switch (fault.fault) {
    case 'kill': {
      const targetsSender = fault.target === 'app' && requestsOf(fault).length > 0
      return targetsSender && (commandOf(scenario)?.instances ?? 1) > 1 ? NO_SENDER : null
    }
    case 'pause':
      if (fault.target === 'worker') return hasJavaWorkers(scenario) ? NO_SIGSTOP : null
      return fault.target === 'app' || !isInline(scenario) ? NO_SIGSTOP : null
    case 'stop':
    case 'rolling-restart':
      if (fault.target === 'worker') return hasJavaWorkers(scenario) ? NO_SIGTERM : null
      // A broker process is stopped by a message.
      return fault.target === 'app' ? NO_SIGTERM : null
    case 'retention':
      return fault.restart === true && lacksGracefulStop(scenario) ? NO_SIGTERM : null
    case 'registry-outage':
      return commandOf(scenario) === null ? null : NO_SIGTERM
    case 'scale-out':
    case 'scale-in':
      return NO_SENDER
    default:
      return null
  }
}

function hasJavaWorkers({ cluster }: Scenario): boolean {
  return (cluster?.connect || {}).java !== undefined
}
