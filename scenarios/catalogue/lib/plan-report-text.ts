import Table from 'cli-table3'
import type { JUnitTestCase } from '../../chaos/report-junit.ts'
import { invariantCode, withInvariantCodes } from '../../simulator/invariants.ts'
import { faultName } from '../../../failures/faults/index.ts'
import { colors } from '../../../src/real/colors.ts'
import { capitalize, displayName, failureLabel } from './display-names.ts'
import type { PlanReport } from './plan-run.ts'
import { releasedName } from './released-names.ts'
import type { TimelineRow } from './timeline.ts'

/** Without this, the table library colours its borders even when writing to a file. */
const PLAIN = { head: [], border: [] }
/** Timeline rows shown without `--verbose`, so that the report fits on one screen. */
const SCREEN_ROWS = 18
const TEXT_WIDTH = 88

/** One run of a plan or a program, in every output format. `broken` is the released name. */
export interface SeedResult extends Pick<PlanReport, 'seed' | 'verdict' | 'broken' | 'reason'> {
  /** Names the skipped faults and the expectations that were not checked. */
  readonly warning?: string
  /** A sentence that names the failure and its cause. */
  readonly summary: string
  readonly json: string
  readonly text: string
  readonly testCase: JUnitTestCase
  /** The files that `--out` writes beside verdict.json, by name. */
  files(): Readonly<Record<string, string>>
}

export function planResult(report: PlanReport, isVerbose: boolean): SeedResult {
  const { seed, verdict, broken, reason, tookMs, warning } = withReleasedNames(report)
  const [summary, text] = [failureReason(report), planReportText(report, isVerbose)]
  const problem = broken === null ? null : { message: summary, type: broken }
  const skipped = report.expectations.every(({ isMet }) => isMet === null) ? warning : undefined
  return {
    seed,
    verdict,
    broken,
    reason,
    warning,
    summary,
    json: planReportJson(report),
    text,
    testCase: { name: `seed ${seed}`, tookMs, text, problem, skipped },
    files: () => ({
      'history.jsonl': `${report.history.map((entry) => JSON.stringify(entry)).join('\n')}\n`,
      'story.md': timelineMarkdown(report),
    }),
  }
}

/** Formats the timeline, metrics, expectations and invariants. The last line is the verdict. */
function planReportText(report: PlanReport, isVerbose: boolean): string {
  const parts = [
    `Scenario ${report.scenario} (mode ${report.mode}, seed ${report.seed})`,
    timelineTable(report.timeline, isVerbose),
    figures(report),
    ...report.expectations.map(({ name, isMet, detail }) => checkLine(isMet, name, detail)),
    ...invariants(report),
  ]
  if (report.skipped.length > 0) {
    parts.push(`Faults that this mode cannot inject: ${report.skipped.map(faultName).join(', ')}`)
  }
  if (report.reason !== null) parts.push(colors.red(`Reason: ${failureReason(report)}`))
  parts.push(`Lesson: ${report.lesson}`)
  if (report.traceHash !== null) parts.push(`trace: ${report.traceHash}`)
  if (report.warning !== undefined) parts.push(colors.yellow(report.warning))
  parts.push(verdictLine(withReleasedNames(report)))
  return `${parts.join('\n')}\n`
}

/** `verdict: pass`, or `verdict: fail (D1)`. */
export function verdictLine({ verdict, broken }: Pick<PlanReport, 'verdict' | 'broken'>): string {
  return verdict === 'pass'
    ? `verdict: ${colors.green('pass')}`
    : `verdict: ${colors.red('fail')} (${invariantCode(broken ?? 'unknown')})`
}

function withReleasedNames(report: PlanReport): PlanReport {
  const { broken, expectations, figures: values } = report
  return {
    ...report,
    broken: broken === null ? null : releasedName(broken),
    expectations: expectations.map((each) => ({ ...each, name: releasedName(each.name) })),
    figures: Object.fromEntries(
      Object.entries(values).map(([name, value]) => [releasedName(name), value]),
    ),
  }
}

/** The report as one line of JSON. The history is written to a separate file. */
function planReportJson(report: PlanReport): string {
  const { history, outcomes, ...rest } = withReleasedNames(report)
  const checks = outcomes.map(({ invariant, verdict, evaluated }) => ({
    invariant,
    verdict,
    evaluated,
  }))
  return JSON.stringify({ ...rest, historyEntries: history.length, checks }, withInvariantCodes)
}

function timelineMarkdown(report: PlanReport): string {
  const rows = report.timeline.map(
    ({ atMs, text, state }) =>
      `| ${seconds(atMs)} | ${text} | ${state === null ? ' | | |' : `${state.leader} | ${state.isr.join(' ')} | ${state.highWatermark} | ${state.epoch} |`}`,
  )
  return [
    `# ${report.scenario}`,
    '',
    `Mode ${report.mode}, seed ${report.seed}. ${report.lesson}`,
    '',
    '| time (s) | event | leader | ISR | HW | epoch |',
    '| ---: | --- | ---: | --- | ---: | ---: |',
    ...rows,
    '',
    ...Object.entries(report.figures).map(([name, value]) => `- ${name}: ${value}`),
    '',
    ...(report.traceHash === null ? [] : [`trace: ${report.traceHash}`]),
    ...(report.warning === undefined ? [] : [report.warning]),
    `verdict: ${report.verdict}${report.broken === null ? '' : ` (${invariantCode(releasedName(report.broken))})`}`,
    '',
  ].join('\n')
}

function timelineTable(rows: readonly TimelineRow[], isVerbose: boolean): string {
  const table = new Table({
    head: ['time (s)', 'event', 'leader', 'ISR', 'HW', 'epoch'],
    style: { ...PLAIN, 'padding-left': 0, 'padding-right': 1 },
    colAligns: ['right', 'left', 'right', 'left', 'right', 'right'],
    chars: borderless(),
  })
  const shown = isVerbose ? rows : selected(rows)
  for (const { atMs, text, state } of shown) {
    table.push([
      seconds(atMs),
      isVerbose ? text : shortened(text),
      known(state?.leader),
      state?.isr.join(' ') ?? '',
      known(state?.highWatermark),
      known(state?.epoch),
    ])
  }
  const left = rows.length - shown.length
  return left === 0
    ? table.toString()
    : `${table.toString()}\nUse --verbose to see ${left} more events.`
}

/** The most important rows, in time order. */
function selected(rows: readonly TimelineRow[]): readonly TimelineRow[] {
  const kept = new Set(rows.toSorted((a, b) => a.weight - b.weight).slice(0, SCREEN_ROWS))
  return rows.filter((row) => kept.has(row))
}

function figures({ figures: values }: PlanReport): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}: ${value}`)
    .join(' | ')
}

/** The `verdict:` line has only the code of an invariant, so the reason adds its name. */
function failureReason({ broken, reason }: PlanReport): string {
  return `${failureLabel(broken ?? 'unknown')}: ${reason ?? ''}`
}

function invariants(report: PlanReport): readonly string[] {
  const checked = Object.entries(report.invariants).filter(([, count]) => count !== null)
  const unseen = Object.entries(report.invariants).filter(([, count]) => count === null)
  const texts = checked.map(([id, count]) => `${id} ${count}`)
  const lines = [`Invariants (times checked): ${texts.join(', ')}`]
  if (unseen.length > 0) {
    const ids = unseen.map(([id]) => id).join(', ')
    lines.push(`Invariants not checked in this run: ${ids}`)
  }
  return lines
}

function checkLine(isMet: boolean | null, name: string, detail: string): string {
  const mark =
    isMet === null ? colors.dim('--  ') : isMet ? colors.green('ok  ') : colors.red('FAIL')
  return `${mark} ${capitalize(displayName(name))}${detail === '' ? '' : `: ${detail}`}`
}

function shortened(text: string): string {
  return text.length <= TEXT_WIDTH ? text : `${text.slice(0, TEXT_WIDTH - 3)}...`
}

function known(value: number | undefined): string {
  return value === undefined || value < 0 ? '-' : String(value)
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(2)
}

function borderless(): Readonly<Record<string, string>> {
  const names = ['top', 'top-mid', 'top-left', 'top-right', 'bottom', 'bottom-mid', 'bottom-left']
  const more = ['bottom-right', 'left', 'left-mid', 'mid', 'mid-mid', 'right', 'right-mid']
  return { ...Object.fromEntries([...names, ...more].map((name) => [name, ''])), middle: ' ' }
}
