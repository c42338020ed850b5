import { expect, it } from 'vitest'
import { runSampleSuite } from './sample-suite.ts'

it('prints failures, times and skipped tests, and ends with counts that include failed hooks', async () => {
  const files = {
    'test/unit/hook.test.ts': `describe('suite', () => {
      it('passes', () => {})
      afterAll(() => { throw new Error('broken hook') })
    })`,
    'test/unit/skip.test.ts': `it('needs Java', ({ skip }) => skip('no JVM'))
      it('compares', () => expect('left').toBe('right'))`,
  }

  const { code, stdout, stderr } = await runSampleSuite(files, 'test')

  expect(stderr).toContain('Error: broken hook')
  expect(stderr).toContain('Expected: "right"')
  expect(stdout).toMatch(/^Slowest files:\n( +[\d.]+ s CPU +[\d.]+ s wall {2}test\S+\n){2}/m)
  expect(stdout).toContain('Skipped tests:\n  test/unit/skip.test.ts > needs Java (no JVM)\n')
  expect(stdout).toMatch(/\n1 passed, 2 failed, 1 skipped\n$/)
  expect(code).toBe(1)
})

it('fails if test:sim would not find a long test', async () => {
  const files = {
    'test/unit/a.test.ts': `it('short', () => {}); it('hidden', { tags: 'long' }, () => {})`,
  }

  const { code, stdout } = await runSampleSuite(files, 'test')

  expect(stdout).toContain('must import long-tests.ts:\n  test/unit/a.test.ts > hidden\n')
  expect(code).toBe(1)
})

it.each([
  ['core', '2 passed, 0 failed, 1 skipped'],
  ['!core', '1 passed, 0 failed, 0 skipped'],
])('counts only the tests that the filter %s selects', async (filter, counts) => {
  const files = {
    'test/unit/mixed.test.ts': `it('core', { tags: 'core' }, () => {})
      it('skipped', { tags: 'core' }, ({ skip }) => skip())
      it('rest', () => {})`,
    // Vitest would apply a literal annotation to this file too.
    'test/unit/whole.test.ts': `// ${['@module-tag', 'core'].join(' ')}\nit('whole', () => {})`,
  }

  const { stdout } = await runSampleSuite(files, 'test', `--tags-filter=${filter}`)

  expect(stdout.split('\n').at(-2)).toBe(counts)
})
