// Decides whether a run without a violation has tested enough to pass.
import { profileOf } from '../app-profile.ts'
import { FAULT_KINDS } from '../faults/fault-kinds.ts'
import type { FaultReport, KindReport } from '../report.ts'
import type { Scenario } from '../scenario.ts'
import type { NumberedFault } from '../faults/schedule.ts'

/** `reports` is parallel to `faults`. */
export function coverageOf(
  faults: readonly NumberedFault[],
  reports: readonly FaultReport[],
): readonly KindReport[] {
  const withKind = faults.flatMap(({ fault }, index) =>
    // It stays idle for a correct application, so it proves nothing about its kind.
    fault.kind === undefined || (fault.fault === 'kill-if-ahead' && reports[index]?.missed !== null)
      ? []
      : { kind: fault.kind, missed: reports[index]?.missed ?? null },
  )
  return [...Map.groupBy(withKind, ({ kind }) => kind)]
    .map(([kind, all]) => {
      const fired = all.filter(({ missed }) => missed === null).length
      return { kind, fired, missed: fired > 0 ? null : (all[0]?.missed ?? null) }
    })
    .sort((a, b) => a.kind.localeCompare(b.kind))
}

/** Describes what no fault has tested, unless the scenario allows that. */
export function findUntested(
  scenario: Scenario,
  faults: readonly NumberedFault[],
  reports: readonly FaultReport[],
): string | null {
  const { allowUntested = [] } = scenario
  const coverage = coverageOf(faults, reports)
  for (const [name, kinds] of Map.groupBy(coverage, ({ kind }) => FAULT_KINDS[kind]?.class)) {
    if (name === undefined || allowUntested.includes(name)) continue
    if (kinds.some(({ fired }) => fired > 0)) continue
    const reasons = kinds.map(({ kind, missed }) => `${kind}: ${missed}`).join('; ')
    return `no fault of the class "${name}" fired (${reasons}). ${allowHint(name)}`
  }
  // The faults of one dependency would otherwise hide that the application bypasses another proxy.
  const aimed = faults.flatMap(({ fault }, index) =>
    fault.fault === 'dependency' && fault.kind !== undefined
      ? { target: fault.target, hasFired: reports[index]?.missed === null }
      : [],
  )
  const unused = aimed.find(({ target }) =>
    aimed.every((each) => each.target !== target || !each.hasFired),
  )
  if (unused !== undefined && !allowUntested.includes('dependency')) {
    return `no fault fired for the dependency ${unused.target}. ${allowHint('dependency')}`
  }
  return profileOf(scenario).needsRecordsInFlight ? findIdle(scenario, faults, reports) : null
}

/** A connector survives any fault while it is idle, so each kind must hit records in flight. */
function findIdle(
  { allowUntested = [] }: Scenario,
  faults: readonly NumberedFault[],
  reports: readonly FaultReport[],
): string | null {
  const all = faults.flatMap(({ fault }, index) =>
    fault.fault === 'kill-if-ahead' ? [] : { kind: fault.kind, ...(reports[index] as FaultReport) },
  )
  for (const [kind, group] of Map.groupBy(all, (each) => each.kind)) {
    if (group.some(({ missed, inFlight = 1 }) => missed === null && inFlight > 0)) continue
    const name = FAULT_KINDS[kind ?? '']?.class
    if (name !== undefined && allowUntested.includes(name)) continue
    const reason = group.find(({ missed }) => missed !== null)?.missed ?? 'the tasks were idle'
    const text = `no fault${kind === undefined ? '' : ` of the kind "${kind}"`} hit records in flight (${reason})`
    return name === undefined ? text : `${text}. ${allowHint(name)}`
  }
  return null
}

export function allowHint(name: string): string {
  return `If that is expected, pass --allow-untested ${name}, or set allowUntested in the scenario`
}

/** A run proves nothing about the faults that did not fire. */
export function findMissedFault(
  faults: readonly NumberedFault[],
  reports: readonly FaultReport[],
): string | null {
  const missed = reports.filter(({ firedMs }) => firedMs === null)
  const required = missed.find(({ number }) =>
    faults.some((each) => each.number === number && each.fault.optional !== true),
  )
  const shown = required ?? (missed.length === faults.length ? missed[0] : undefined)
  if (shown === undefined) return null
  const reason = `fault ${shown.number} (${shown.description}) did not fire: ${shown.missed}`
  return required === undefined ? `no fault fired; ${reason}` : reason
}
