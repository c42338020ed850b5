import { stripVTControlCharacters } from 'node:util'
import { REMEDIES } from './verdict/remedies.ts'
import { describeClient } from './history/clients.ts'
import { formatFigures } from './figures.ts'
import type {
  NegativeControlReport,
  NextCommand,
  ReplayReport,
  RunReport,
  SearchReport,
  ScenarioReport,
  ShrunkSchedule,
  TimelineEntry,
  Violation,
  ViolationGroup,
} from './report.ts'
import { formatMs } from './format-ms.ts'

const OUT_OF_TIME = 'Shrinking ran out of time, so fewer may be enough.'

/** Formats a report as plain text. The last line is the verdict. */
export function formatReport({ runs, verdict }: ScenarioReport): string {
  return [...runs.map(formatRun), `verdict: ${verdict}`].join('\n\n')
}

export function formatRun(run: RunReport): string {
  const {
    seed,
    verdict,
    tookMs,
    faults,
    checks,
    crashes,
    error,
    violation,
    shrunk,
    search,
    replay,
  } = run
  if (run.negativeControl !== undefined) {
    // A check may have failed for another reason than the control's defect, such as a TypeError.
    const reason = stripVTControlCharacters(violation?.summary.split('\n')[0] ?? '')
    return `${formatControl(run.negativeControl, seed)}\n     ${reason}`.trimEnd()
  }
  const fired = faults.filter(({ firedMs }) => firedMs !== null).length
  // The kinds say more than the count, which includes a fault that only a bug can trigger.
  const count = run.coverage === undefined ? `${fired} of ${faults.length}` : fired
  const simulated = search?.isQuick === true ? 'simulated, in the quick mode' : 'simulated'
  const summary = [
    `Seed ${seed}: ${verdict} in ${formatMs(tookMs)}; ${(search ?? replay) ? simulated : `${countOf(count, 'fault')} fired`}`,
    ...(run.releases ? [`  Brokers: Kafka ${run.releases.join(', ')}`] : []),
    ...(search ? describeSearch(search) : []),
    ...(crashes > 0 ? [`  The application crashed and was restarted ${times(crashes)}`] : []),
    ...(run.observed?.clients ?? []).map((client) => `  Client: ${describeClient(client)}`),
    ...(run.baseline ?? []).map((text) => `  Baseline: ${text}`),
    ...(verdict === 'pass' || verdict === 'inconclusive'
      ? [...describeCoverage(run), ...describeUntested(run)]
      : []),
    ...(run.warnings ?? []).map((text) => `  Warning: ${text}`),
    ...checks.map(
      ({ name, passed, detail }) =>
        `  ${passed ? 'ok  ' : 'FAIL'} ${name}${detail === '' ? '' : `: ${detail.split('\n')[0]}`}`,
    ),
  ]
  const sections = [
    ...formatFigures(run.figures ?? {}),
    summary.join('\n'),
    ...(error === null ? [] : [`${verdict === 'error' ? 'Error' : 'Inconclusive'}: ${error}`]),
    ...(violation === null ? [] : describeViolation(shrunk?.violation ?? violation)),
    ...(replay
      ? [describeReplay(replay, run)]
      : shrunk
        ? [describeShrunk(shrunk, faults.length)]
        : []),
    ...((violation ?? replay) ? [`Rerun: ${run.rerun}`] : []),
    ...describeGroups(run),
    ...(run.next ? [formatNext(run.next)] : []),
  ]
  // The application's output may contain colours and cursor movements.
  return stripVTControlCharacters(sections.join('\n\n'))
}

export function formatNext({ reasons, command }: NextCommand): string {
  return [...reasons, `Next: ${command}`].join('\n')
}

export function formatControl(control: NegativeControlReport, seed: number): string {
  const { name, description, isDetected, detail } = control
  const heading = `${isDetected ? 'ok  ' : 'FAIL'} Negative control "${name}", seed ${seed}`
  const lines = [heading, description, stripVTControlCharacters(detail)]
  return lines.filter((line) => line !== '').join('\n     ')
}

/** A violation without its timeline. */
export function formatGroup({ violation, isAccepted, rerun }: ViolationGroup): string {
  const { cause, otherCauses = [], defect, line, summary } = violation
  const name = defect ?? [cause, ...otherCauses].join(' or ')
  const heading = `${isAccepted ? 'Accepted violation' : 'Violation'}: ${name}`

  const lines = [
    line === undefined ? heading : `${heading}, at ${line}`,
    summary.split('\n')[0],
    `Rerun: ${rerun}`,
  ]
  return stripVTControlCharacters(lines.join('\n  '))
}

/** The first violation that is not accepted has been described in full. */
function describeGroups({ violations = [], search }: RunReport): readonly string[] {
  const described = search && violations.find(({ isAccepted }) => !isAccepted)

  return violations
    .filter((group) => group !== described)
    .map((group) => `${formatGroup(group)}\n  It occurred in ${countOf(group.runs, 'run')}.`)
}

export function formatEntry({ atMs, text }: TimelineEntry): string {
  return `${(atMs / 1000).toFixed(2).padStart(7)} s  ${text}`
}

function describeCoverage({ coverage, faults }: RunReport): readonly string[] {
  if (coverage === undefined) {
    return faults
      .filter(({ missed }) => missed !== null)
      .map(({ number, missed }) => `  Fault ${number} did not fire: ${missed}`)
  }
  const fired = coverage.filter(({ missed }) => missed === null).map(({ kind }) => kind)
  return [
    `  Fired: ${fired.join(', ') || 'nothing'}`,
    ...coverage.flatMap(({ kind, missed }) =>
      missed === null ? [] : `  Not tested: ${kind}, because ${missed}`,
    ),
  ]
}

function describeUntested(run: RunReport): readonly string[] {
  const { verdict, untested = [], longestDelayMs } = run
  const late =
    verdict !== 'pass' || longestDelayMs === undefined
      ? []
      : [`an output that follows its input by more than ${formatMs(longestDelayMs)}`]

  return [...untested, ...late].map((text) => `  Not tested: ${text}`)
}

function describeRemedies(violation: Violation): readonly string[] {
  const { cause, otherCauses = [], defect, remedy } = violation
  if (remedy === null) return []
  if (otherCauses.length === 0)
    return [`Cause: ${cause}${defect === undefined ? '' : ` (${defect})`}\nRemedy: ${remedy}`]

  const lines = otherCauses.map((other) => `  ${other}: ${REMEDIES[other]}`)
  return [['The evidence fits several causes:', `  ${cause}: ${remedy}`, ...lines].join('\n')]
}

export function describeViolation(violation: Violation): readonly string[] {
  const { summary, count, timeline, lostWrites = [] } = violation
  const others =
    count > 1 ? `\nThe same happened to ${count - 1} other record${count > 2 ? 's' : ''}` : ''
  return [
    [summary + others, ...lostWrites.map((text) => `Lost write: ${text}`)].join('\n'),
    ...(timeline.length > 0 ? [timeline.map(formatEntry).join('\n')] : []),
    ...describeRemedies(violation),
  ]
}

function describeShrunk(shrunk: ShrunkSchedule, total: number): string {
  const { faults, isComplete, attempts, reproduced, repeats } = shrunk
  const heading =
    faults.length === 0
      ? 'The violation occurs without any fault.'
      : `The violation occurs with ${faults.length} of the ${total} faults:`
  return [
    heading,
    ...faults.map(({ number, description }) => `  ${number}. ${description}`),
    ...(isComplete || attempts === 0 ? [] : [OUT_OF_TIME]),
    ...(repeats > 0
      ? [`This schedule reproduced it in ${reproduced} of ${repeats} further runs.`]
      : []),
  ].join('\n')
}

function describeSearch(search: SearchReport): readonly string[] {
  const { records, points, triedPoints, faults, triedFaults, pairs, isComplete, isQuick } = search
  const extent = isQuick === true ? 'quick' : 'complete'

  return [
    `  Sweep: ${isComplete ? extent : 'cut short'}; tried ${triedFaults} of ${faults} single faults, at ${triedPoints} of the ${points} crash points of ${countOf(records, 'record')}`,
    ...(isComplete && isQuick !== true ? [`  Pairs of faults: ${pairs}`] : []),
  ]
}

function describeReplay(
  { records, traceHash, difference }: ReplayReport,
  { faults, shrunk }: RunReport,
): string {
  const lines = [
    `The run has ${countOf(records, 'record')} before its markers, and ${faults.length === 0 ? 'no fault.' : `${countOf(faults.length, 'fault')}:`}`,
    ...faults.map(({ description }) => `  ${description}`),
  ]
  if (shrunk?.isComplete === false) lines.push(OUT_OF_TIME)

  lines.push(
    difference === null
      ? `The replay was exact (trace ${traceHash}).`
      : `The replay differed from the original run: ${difference}.`,
  )
  if (shrunk?.reproduced === 0) lines.push('It did not have the violation.')

  return lines.join('\n')
}

function countOf(count: number | string, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

function times(count: number): string {
  return count === 1 ? 'once' : `${count} times`
}
