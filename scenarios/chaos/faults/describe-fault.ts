import { parseDurationMs } from '../../../src/base/duration.ts'
import { formatMs } from '../format-ms.ts'
import type { NumberedFault } from '../history/fault-record.ts'
import type { FaultTiming, ScheduledFault } from '../scenario.ts'
import { describeTrigger } from './describe-trigger.ts'
import { actsOnApp, definitionOf } from './fault-table.ts'

/** Gives each fault its position in the schedule, and the facts that the judge needs about it. */
export function numberFaults(schedule: readonly ScheduledFault[]): readonly NumberedFault[] {
  let step = 0
  return schedule.map((fault, index) => {
    if (schedule[index - 1]?.overlaps !== true) step += 1
    return {
      fault,
      number: index + 1,
      step,
      description: describeFault(fault),
      actsOnApp: actsOnApp(fault),
    }
  })
}

/** One sentence: `Kill the application after the 2nd OffsetCommit request`. */
export function describeFault(fault: ScheduledFault): string {
  const { at, for: duration, before, atStart, uptime }: FaultTiming = fault
  const trigger = describeTrigger(fault)
  const parts = [
    definitionOf(fault).describe(fault),
    duration !== undefined && `for ${formatMs(parseDurationMs(duration))}`,
    trigger !== null && `${before === undefined ? 'after' : 'before'} ${trigger}`,
    at !== undefined && `${trigger === null ? 'at' : 'from'} ${formatMs(parseDurationMs(at))}`,
    atStart === true && 'after its first start',
    uptime !== undefined && `once the application has run for ${formatMs(parseDurationMs(uptime))}`,
  ]
  return parts.filter((part) => part !== false).join(' ')
}
