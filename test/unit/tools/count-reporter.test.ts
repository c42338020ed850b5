import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { ROOT } from '../../../tools/build/manifest.ts'
import { CliProcess } from '../../support/process/cli-process.ts'

it('ends with the slowest files, the skipped tests and the total, which counts failed hooks', async () => {
  const root = mkdtempSync(join(tmpdir(), 'kafkette-count-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  writeFileSync(
    join(root, 'hook.test.mjs'),
    `describe('suite', () => {
      it('passes', () => {})
      afterAll(() => { throw new Error('hook') })
    })`,
  )
  writeFileSync(join(root, 'skip.test.mjs'), `it('needs Java', ({ skip }) => skip())`)
  const reporter = join(ROOT, 'tools/count-reporter.ts')
  const args = ['run', '--globals', '--root', root, '--reporter', reporter]
  const env = { EARLIER_TEST_COUNT: '10 passed, 0 failed, 2 skipped' }
  const { stdout } = await new CliProcess('node_modules/vitest/vitest.mjs', args, env).end()
  expect(stdout).toMatch(/^Slowest files:\n( +\d+\.\d s {2}(hook|skip)\.test\.mjs\n){2}/m)
  expect(stdout).toContain('Skipped tests:\n  skip.test.mjs > needs Java\n')
  expect(stdout).toMatch(/\n11 passed, 1 failed, 3 skipped\n$/)
})
