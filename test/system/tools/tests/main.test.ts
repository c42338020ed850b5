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

it('fails if the tier has no test under the given path', async () => {
  const files = { 'test/unit/short.test.ts': `it('short', () => {})` }
  const { code, stdout } = await runSampleSuite(files, 'test:sim', 'test/unit/short.test.ts')

  expect(code).toBe(1)
  expect(stdout).toContain('No test ran.')
})
