import { expect, it } from 'vitest'
import { runSampleSuite } from './sample-suite.ts'

const FILES = {
  'test/unit/seeds.test.ts': `import { itSampled } from '../support/tiers/long-tests.ts'
    itSampled([1, 2, 3])('seed %i', (seed) => console.log('ran', seed))`,
  'test/system/socket.test.ts': `it('socket', () => console.log('ran socket'))`,
}

it.each([
  ['test', ['1'], ['test:sim', 'test:system']],
  ['test:sim', ['2', '3'], ['test', 'test:system']],
  ['test:system', ['socket'], ['test', 'test:sim']],
  ['test:all', ['1', '2', '3', 'socket'], []],
  ['test test/unit test/system', ['1', '2', '3', 'socket'], []],
])('%s runs %j, and names the other tiers', async (line, tests, otherTiers) => {
  const { code, stdout, stderr } = await runSampleSuite(FILES, ...line.split(' '))

  expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
  expect(stdout.match(/(?<=^ran )\w+/gm)).toEqual(tests)
  expect(stdout.match(/(?<=^ {2}npm run )\S+/gm) ?? []).toEqual(otherTiers)
  expect(stdout.split('\n').at(-2)).toBe(`${tests.length} passed, 0 failed, 0 skipped`)
})

it.each([
  ['test connect', ['unit', 'smoke']],
  ['test connect/', ['unit', 'smoke']],
  ['test:system connect', ['system']],
])('%s runs the tests of that part in its tier', async (line, tests) => {
  const { code, stdout } = await runSampleSuite(
    {
      'test/unit/connect/a.test.ts': `it('a', () => console.log('ran unit'))`,
      'test/smoke/connect/a.test.ts': `it('a', () => console.log('ran smoke'))`,
      'test/system/connect/a.test.ts': `it('a', () => console.log('ran system'))`,
      'test/unit/connectors/a.test.ts': `it('a', () => console.log('ran connectors'))`,
    },
    ...line.split(' '),
  )

  expect(code).toBe(0)
  expect(new Set(stdout.match(/(?<=^ran )\w+/gm))).toEqual(new Set(tests))
})

it('fails if the tier has no test under the given path', async () => {
  const files = { 'test/unit/short.test.ts': `it('short', () => {})` }
  const { code, stdout } = await runSampleSuite(files, 'test:sim', 'test/unit/short.test.ts')

  expect(code).toBe(1)
  expect(stdout).toContain('No test ran.')
})
