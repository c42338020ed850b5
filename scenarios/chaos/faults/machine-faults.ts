// The disk and clock faults of a scenario, in terms of the fixture.
import type { DiskFaultOptions } from '../../../fixture/index.ts'
import { FAULT_DEFAULTS } from '../../simulator/plan/fault-table.ts'
import type { MachineFault, ScheduledFault } from '../scenario.ts'

/** Each completes "Give broker 2 ..." and "Broker 2 has ...". */
export const MACHINE_EFFECTS: Readonly<Record<MachineFault['fault'], string>> = {
  'disk-full': 'a full disk',
  'failing-read': 'failing disk reads',
  'failing-write': 'failing disk writes',
  'failing-sync': 'failing fsyncs',
  'disk-delay': 'slow fsyncs',
  'log-dir-failure': 'a failed log directory',
  corrupt: 'corrupt disk reads',
  'clock-skew': 'a skewed clock',
}

export function isMachineFault(fault: ScheduledFault): fault is MachineFault {
  return typeof fault.fault === 'string' && Object.hasOwn(MACHINE_EFFECTS, fault.fault)
}

export function diskOptionsOf(
  fault: Exclude<MachineFault, { readonly fault: 'clock-skew' }>,
): DiskFaultOptions {
  switch (fault.fault) {
    case 'disk-full':
      return { full: true }
    case 'failing-read':
      return { fails: 'read' }
    case 'failing-write':
      return { fails: 'write' }
    case 'failing-sync':
      return { fails: 'sync' }
    case 'disk-delay':
      return { delayMs: fault.params?.stallMs ?? FAULT_DEFAULTS.stallMs }
    case 'log-dir-failure':
      return { fails: 'write', directory: fault.params?.index ?? FAULT_DEFAULTS.index }
    case 'corrupt':
      return { corrupt: true, ...fault.params }
  }
}
