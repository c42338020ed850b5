// The reasons to doubt a report's answer, which follow its first sentence.
import { findBusyShare } from '../support/machine-load.ts'
import type { CaseResult, Report } from './report.ts'
import { isAccurate, listSome, missesRate } from './section-text.ts'

export function warningLines(report: Report): readonly string[] {
  // The warnings of a service include those of `listWarnings`.
  return (report.service?.warnings ?? listWarnings(report)).map((text) => `WARNING: ${text}.`)
}

export function listWarnings({ benchmark, settings, cases }: Report): readonly string[] {
  const during = (some: readonly CaseResult[]): string =>
    some.length === cases.length ? '' : ` during ${listSome(some.map(({ name }) => `"${name}"`))}`

  const busy = cases.filter((each) => busyShareOf(each) !== null)
  const percent = Math.round(100 * Math.max(...busy.map((each) => busyShareOf(each)!)))
  const rising = cases
    .flatMap(({ sides, bareLoop }) => [...sides, bareLoop])
    .flatMap((side) => (side?.warmUp?.isPlateau === false ? side.name : []))
  const links = cases.flatMap((each) => each.links ?? [])
  const behind = cases.filter((each) => each.sides.some((side) => missesRate(each.settings, side)))

  return [
    busy.length > 0 &&
      `The machine was busy${during(busy)}: other work took ${busy.length > 1 ? 'up to ' : ''}${percent}% of its CPU time. Measure again when it is idle`,
    rising.length > 0 &&
      `The warm-up of ${[...new Set(rising)].join(' and ')} reached no plateau, so later runs may be faster. Raise --max-warm-up`,
    settings.maxWarmUpMs === 0 &&
      'There was no warm-up, so later runs may be faster. Leave out --warm-up 0',
    !links.every(isAccurate) &&
      'This machine did not reproduce a configured link, so the figures are unreliable',
    // A service has its own notes on rates.
    benchmark !== 'service' &&
      behind.length > 0 &&
      `The requested rate was not reached${during(behind)}, so latency grows with --duration`,
  ].filter((warning) => warning !== false)
}

export function busyShareOf({ sides }: CaseResult): number | null {
  return findBusyShare(sides.flatMap(({ runs }) => runs.map(({ machineLoad }) => machineLoad)))
}
