import { element, escapeMarkup } from '../src/base/markup.ts'
import { formatRun } from './report-text.ts'
import type { RunReport, ScenarioReport } from './report.ts'

/** XML 1.0 cannot represent other characters, even as references. */
const NOT_XML = /[^\t\n\r\u0020-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu

/** Formats a report as JUnit XML, with one test case per seed. */
export function formatJUnit({ scenario, runs }: ScenarioReport): string {
  const totals = {
    name: scenario,
    tests: runs.length,
    failures: runs.filter(({ verdict }) => verdict === 'fail').length,
    errors: runs.filter(({ verdict }) => verdict === 'error').length,
    time: runs.reduce((sum, { tookMs }) => sum + tookMs, 0) / 1000,
  }
  const cases = runs.map((run) => `\n${testCase(scenario, run)}`)
  const suites = element(
    'testsuites',
    totals,
    '\n',
    element('testsuite', totals, ...cases, '\n'),
    '\n',
  )
  return `<?xml version="1.0" encoding="UTF-8"?>\n${suites.replaceAll(NOT_XML, '\uFFFD')}\n`
}

function testCase(scenario: string, run: RunReport): string {
  const { seed, tookMs, error } = run
  const violation = run.shrunk?.violation ?? run.violation
  const text = escapeMarkup(formatRun(run))
  const [message = ''] = (violation?.summary ?? error ?? '').split('\n')
  let result = element('system-out', {}, text)
  if (violation !== null) result = element('failure', { message, type: violation.kind }, text)
  else if (error !== null) result = element('error', { message }, text)
  return element(
    'testcase',
    { classname: scenario, name: `seed ${seed}`, time: tookMs / 1000 },
    result,
  )
}
