import Table from 'cli-table3'
import type { Outcome } from '../../observer/model/recording.ts'
import { colors } from '../../src/real/colors.ts'
import type { Round, Tally } from './checks.ts'
import { describeCheck, displayName } from './display-names.ts'
import { checkLine } from './plan-report-text.ts'
import type { ScenarioResult } from './scenario.ts'
import type { TimelineEntry } from './live-timeline.ts'

/** Without this, the table library colours its borders even when writing to a file. */
const PLAIN = { head: [], border: [] }

export interface Report {
  readonly scenario: string
  readonly verdict: 'pass' | 'fail'
  /** The check that failed, or `error`. */
  readonly broken: string | null
  readonly tookMs: number
  readonly result: ScenarioResult | null
  /** The error that aborted the scenario. */
  readonly error: string | null
  readonly story: readonly TimelineEntry[]
}

export function reportText(report: Report): string {
  const parts: string[] = []
  if (report.result !== null) parts.push(...tables(report.result), checks(report.result))
  if (report.error !== null) parts.push(colors.red(`Error: ${report.error}`))
  const verdict =
    report.verdict === 'pass'
      ? colors.green('pass')
      : `${colors.red('fail')} (${report.broken ?? 'unknown'})`
  parts.push(`The run took ${(report.tookMs / 1000).toFixed(1)} s`, `verdict: ${verdict}`)
  return `\n${parts.join('\n')}\n`
}

/** The report as one line of JSON. */
export function reportJson(report: Report): string {
  const { result, ...rest } = report
  return JSON.stringify({ ...rest, ...result })
}

/** The verdict and the explanation for the replay. The checks run at the end. */
export function replayOutcome(
  { verdict, error, result, tookMs }: Pick<Report, 'verdict' | 'error' | 'result' | 'tookMs'>,
  lesson: string,
): Partial<Outcome> {
  const all = result?.checks ?? []
  const failed = all.find(({ passed }) => !passed)
  return {
    verdict,
    summary: error ?? (failed === undefined ? lesson : describeCheck(failed)),
    details: all.map(describeCheck),
    ...(failed !== undefined && { violationMs: tookMs }),
  }
}

function tables({ tally, rounds, figures }: ScenarioResult): readonly string[] {
  const texts: string[] = []
  if (tally !== undefined) texts.push(totals(tally))
  if (rounds !== undefined) texts.push(failures(rounds))
  if (figures !== undefined) {
    const table = new Table({ style: PLAIN })
    for (const [name, value] of Object.entries(figures)) table.push([displayName(name), value])
    texts.push(table.toString())
  }
  return texts
}

function totals(tally: Tally): string {
  const table = new Table({
    head: ['acknowledged', 'read back', 'lost', 'duplicated', 'consumed by group', 'redelivered'],
    style: PLAIN,
  })
  table.push([
    tally.acked,
    tally.readBack,
    tally.lost,
    tally.duplicated,
    tally.consumedByGroup,
    tally.redelivered,
  ])
  return table.toString()
}

function failures(rounds: readonly Round[]): string {
  const table = new Table({
    head: [
      'killed',
      'partition',
      'new leader',
      'unavailable for',
      'truncated',
      'rejoined ISR after',
    ],
    style: PLAIN,
  })
  for (const round of rounds) {
    table.push([
      `broker ${round.killed} (${displayName(round.title)})`,
      round.partition,
      `broker ${round.newLeader}`,
      `${Math.round(round.unavailableMs)} ms`,
      `${round.truncatedRecords} records`,
      `${Math.round(round.backInIsrMs)} ms`,
    ])
  }
  return table.toString()
}

function checks(result: ScenarioResult): string {
  return result.checks.map(({ name, passed, detail }) => checkLine(passed, name, detail)).join('\n')
}
