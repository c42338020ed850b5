// The examples for test runners other than vitest, which run those of `examples/vitest-*` itself: each by the real runner.
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { CliProcess } from '../support/cli-process.ts'
import { PATIENCE_MS } from '../support/eventually.ts'

const pathOf = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url))
/** Their own five seconds would have to cover the compiling of our sources. */
const PATIENT = `--testTimeout=${PATIENCE_MS}`
const FROM_SOURCE = ['--import', new URL('../support/from-source.ts', import.meta.url).href]

it("Node's test runner: each test finds the cluster as it was after its start", async () => {
  const file = pathOf('examples/node-test-kafkajs/orders.test.ts')
  await using run = new CliProcess('--test', ['--test-reporter=tap', ...FROM_SOURCE, file])
  const { code, stdout } = await run.end()
  expect(stdout).toMatch(/^# pass 2$/m)
  expect(code).toBe(0)
})

it("Node's test runner: says why there is no cluster any more", async () => {
  const file = pathOf('test/runners/awaited/awaited.test.ts')
  await using run = new CliProcess('--test', ['--test-reporter=tap', file])
  const { stdout } = await run.end()
  expect(stdout).toMatch(/^ok 1 - first$/m)
  expect(stdout).toContain('to do: write test(...) without await at the top of the file')
})

it('vitest: all files share the cluster of the global setup', async () => {
  const args = ['run', PATIENT, '--root', pathOf('test/runners/shared-cluster')]
  await using run = new CliProcess(pathOf('node_modules/vitest/vitest.mjs'), args)
  const { code, stdout } = await run.end()
  expect(stdout).toMatch(/Tests +2 passed/)
  expect(code).toBe(0)
})

it('vitest: files of one worker that import the same test share its cluster', async () => {
  const args = ['run', PATIENT, '--root', pathOf('test/runners/one-worker')]
  await using run = new CliProcess(pathOf('node_modules/vitest/vitest.mjs'), args)
  const { code, stdout } = await run.end()
  const clusters = [...stdout.matchAll(/^cluster (\S+)$/gm)].map(([, id]) => id)
  expect(clusters).toHaveLength(2)
  expect(new Set(clusters).size).toBe(1)
  expect(code).toBe(0)
})

it.each([
  ['kafkajs', []],
  ['platformatic', ['--experimental-vm-modules']],
])('jest with %s: each test finds the cluster as it was after its start', async (name, flags) => {
  // Sources instead of the package, and no Babel for them.
  const source = ['--testEnvironment', pathOf('src/fixture/runners/jest.ts'), '--transform', '{}']
  const jest = pathOf('node_modules/jest/bin/jest.js')
  const args = [jest, PATIENT, '--rootDir', pathOf(`examples/jest-${name}`), '--ci', ...source]
  const config = ['--config', pathOf(`examples/jest-${name}/jest.config.json`)]
  await using run = new CliProcess(flags[0] ?? '--no-warnings', [...args, ...config])
  const { code, stderr } = await run.end()
  expect(stderr).toMatch(/^Tests: +2 passed, 2 total$/m)
  expect(stderr).not.toContain('did not exit')
  expect(code).toBe(0)
})

it("Node's test runner: a fault that never happened fails its test", async () => {
  const file = pathOf('test/runners/unfired/node.test.ts')
  await using run = new CliProcess('--test-reporter=tap', [file])
  const { stdout } = await run.end()
  expect(stdout).toMatch(/^not ok 1 - unfired$.*no client sent a Produce.*^ok 2 - next$/ms)
})

it('jest: a fault that never happened fails its test', async () => {
  const config = JSON.stringify({
    rootDir: pathOf('test/runners/unfired'),
    testRegex: 'jest.test.cjs',
    testEnvironment: pathOf('src/fixture/runners/jest.ts'),
    transform: {},
  })
  await using run = new CliProcess(pathOf('node_modules/jest/bin/jest.js'), [
    PATIENT,
    '--config',
    config,
  ])
  const { stderr } = await run.end()
  expect(stderr).toMatch(/● unfired.*no client sent a Produce.*^Tests: +1 failed, 1 passed/ms)
})
