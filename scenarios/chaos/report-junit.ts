import { stripVTControlCharacters } from 'node:util'
import { element, escapeMarkup } from '../../src/base/markup.ts'
import { formatControl, formatRun } from './report-text.ts'
import type { NegativeControlReport, RunReport, ScenarioReport } from './report.ts'

/** XML 1.0 cannot represent other characters, even as references. */
const NOT_XML = /[^\t\n\r\u0020-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu

export interface JUnitTestCase {
  readonly name: string
  readonly tookMs: number
  readonly text: string
  /** Null for a pass. A problem without a type is an error instead of a failure. */
  readonly problem: { readonly message: string; readonly type?: string } | null
  /** Why a case without a problem is reported as skipped instead of passed. */
  readonly skipped?: string
}

/** Formats a report as JUnit XML, with one test case per seed or negative control. */
export function formatJUnit({ scenario, runs }: ScenarioReport): string {
  return formatTestCases(scenario, runs.map(toTestCase))
}

export function toTestCase(run: RunReport): JUnitTestCase {
  const { seed, tookMs, error, negativeControl: control } = run
  const violation = run.shrunk?.violation ?? run.violation
  if (control !== undefined) return { ...toControlCase(control, run), text: formatRun(run) }
  const base = { name: `seed ${seed}`, tookMs, text: formatRun(run) }
  if (violation === null) return { ...base, problem: error === null ? null : { message: error } }
  return { ...base, problem: { message: violation.summary, type: violation.kind } }
}

export function toControlCase(
  control: NegativeControlReport,
  { seed, tookMs, error }: Pick<RunReport, 'seed' | 'tookMs'> & { readonly error?: string | null },
): JUnitTestCase {
  const { name, isDetected, detail } = control
  const type = typeof error === 'string' ? undefined : 'undetected'
  const problem = isDetected ? null : { message: detail, type }
  return { name: `negative control ${name}`, tookMs, text: formatControl(control, seed), problem }
}

export function formatTestCases(scenario: string, all: readonly JUnitTestCase[]): string {
  const problems = all.flatMap(({ problem }) => problem ?? [])
  const errors = problems.filter(({ type }) => type === undefined).length
  const skipped = all.filter((each) => each.problem === null && each.skipped !== undefined).length
  const totals = {
    name: scenario,
    tests: all.length,
    failures: problems.length - errors,
    errors,
    ...(skipped > 0 && { skipped }),
    time: all.reduce((sum, { tookMs }) => sum + tookMs, 0) / 1000,
  }
  const cases = all.map((each) => `\n${formatCase(scenario, each)}`)
  const suites = element(
    'testsuites',
    totals,
    '\n',
    element('testsuite', totals, ...cases, '\n'),
    '\n',
  )
  return `<?xml version="1.0" encoding="UTF-8"?>\n${suites.replaceAll(NOT_XML, '\uFFFD')}\n`
}

function formatCase(
  classname: string,
  { name, tookMs, text, problem, skipped }: JUnitTestCase,
): string {
  const body = escapeMarkup(stripVTControlCharacters(text))
  const [message = ''] = problem?.message.split('\n') ?? []
  let result = element('system-out', {}, body)
  if (problem?.type !== undefined)
    result = element('failure', { message, type: problem.type }, body)
  else if (problem !== null) result = element('error', { message }, body)
  else if (skipped !== undefined) result = element('skipped', { message: skipped }) + result
  return element('testcase', { classname, name, time: tookMs / 1000 }, result)
}
