import { expect } from 'vitest'
import type { UserProject } from './user-project.ts'

const CASES = 18

/** Each command must exit by itself, although the failed tests have left clients behind. */
const COMMANDS = {
  vitest: 'vitest run --reporter verbose vitest.test',
  jest: 'jest --verbose',
  node: 'node --test --test-reporter spec node.test.mjs',
}

/** Runs test/runners/failed-test, which the project must have in `runners`. */
export async function expectOnlyOwnFailures(
  project: UserProject,
  runner: keyof typeof COMMANDS,
  variables = '',
) {
  const output = await project.run(`cd runners/failed-test && ${variables} ${COMMANDS[runner]}`, 1)
  const results = output.matchAll(/^ *([✓✔×✕✖]) .*?((?:fails|passes)-[\w-]+)/gm)
  const passed = new Map([...results].map(([, mark, name]) => [name!, '✓✔'.includes(mark!)]))

  const wrong = [...passed].filter(([name, hasPassed]) => hasPassed !== name.startsWith('passes'))
  expect({ cases: passed.size, wrong }, `The output:\n${output}`).toEqual({
    cases: CASES,
    wrong: [],
  })
  expect(output).not.toMatch(/Unhandled|did not exit|asynchronous activity/)
}
