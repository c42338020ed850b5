// Runs the tests in test/runners/diagnosis, which fail on purpose, and checks the runner's reports.
import { expect } from 'vitest'
import { PATIENCE_MS } from '../../support/eventually.ts'

const HEADING = 'Kafkette diagnosis:'
const SEPARATOR = 'END-OF-CONSOLE'
const TIMEOUT = `--testTimeout=${PATIENCE_MS}`
const VITEST = `vitest run ${TIMEOUT} --reporter=default --reporter=junit --outputFile=$report`
const NODE =
  'node --test --test-reporter=spec --test-reporter-destination=stdout --test-reporter=junit --test-reporter-destination=$report'

const COMMON = [
  'first',
  'read',
  'assertion',
  'second-cluster',
  'timeout',
  'fake-timers',
  'before-reset',
  'before-each',
  'after-each',
  'before-all',
  'inherited',
  'adapter',
  'unfired',
  'concurrent',
]

const RUNS = {
  vitest: { command: `${VITEST} vitest.test`, cases: [...COMMON, 'retried'] },
  shared: {
    command: `KAFKETTE_CONTROL_TOKEN=0123456789abcdef0123456789abcdef ${VITEST} -c shared.config.mjs shared.test`,
    cases: ['first', 'assertion'],
  },
  jest: {
    command: `NODE_OPTIONS=--experimental-vm-modules jest -i ${TIMEOUT} --json --outputFile=$report`,
    cases: [...COMMON, 'retried', 'sibling', 'assertion-count', 'imported'],
  },
  node: { command: `${NODE} node*.test.mjs`, cases: [...COMMON, 'sibling', 'top-level'] },
  container: { command: `${NODE} container.test.mjs`, cases: ['stopped', 'running'] },
}

interface Failure {
  readonly name: string
  readonly text: string
}

interface JestReport {
  readonly testResults: {
    readonly assertionResults: { readonly title: string; readonly failureMessages: string[] }[]
  }[]
}

/** Each failed test must have one diagnosis, about its own topic, and no other test may have one. */
export async function expectDiagnoses(
  project: { run(command: string): Promise<string> },
  run: keyof typeof RUNS,
): Promise<void> {
  const { command, cases } = RUNS[run]
  const output = await project.run(
    `cd runners/diagnosis; report=report-$$; ${command} 2>&1 || code=$?; test "$code" = 1 && echo ${SEPARATOR} && cat $report`,
  )
  const [printed = '', report = ''] = output.split(SEPARATOR)
  const failures = run === 'jest' ? jestFailures(report) : junitFailures(report)

  const found = failures.map(({ name, text }) => {
    // A read's own message has the diagnosis, and Node prints every message again as a cause.
    const own = name === 'fails-read' ? text.replace(/^.*\n {2}cause: /s, '') : text
    const diagnoses = own.split(HEADING).slice(1)
    return [name, diagnoses.map((each) => [...new Set(each.match(/topic(-[a-z]+)+/g))].join())]
  })
  expect(Object.fromEntries(found)).toEqual({
    ...Object.fromEntries(cases.map((name) => [`fails-${name}`, [`topic-${name}`]])),
    ...(cases.includes('inherited') && { 'silent-after-stop': [], 'silent-while-running': [] }),
  })

  // Node lists a suite whose hook has failed, and also its first test.
  const expected = cases.length + (run === 'node' ? 1 : 0)
  const summary = printed.split(/failing tests:|Failed Suites/).at(-1) ?? ''
  expect(summary.split(HEADING).length - 1).toBe(expected)
}

function jestFailures(json: string): readonly Failure[] {
  return (JSON.parse(json) as JestReport).testResults
    .flatMap(({ assertionResults }) => assertionResults)
    .map(({ title, failureMessages }) => ({ name: title, text: failureMessages.join('\n') }))
    .filter(({ text }) => text !== '')
}

/** Ignores attributes, which repeat the start of a failure, and Node's `todo` tests. */
function junitFailures(xml: string): readonly Failure[] {
  return xml
    .split('<testcase ')
    .filter((each) => each.includes('<failure') && !each.includes('<skipped'))
    .map((each) => ({
      name: /\bname="[^"]*?([\w-]+)"/.exec(each)?.[1] ?? '',
      text: each.replaceAll(/ (message|failure)="[^"]*"/g, ''),
    }))
}
