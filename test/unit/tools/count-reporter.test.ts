import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { ROOT } from '../../../tools/build/manifest.ts'
import { CliProcess } from '../../support/process/cli-process.ts'

it('counts a failed suite hook as a failure', async () => {
  const root = mkdtempSync(join(tmpdir(), 'kafkette-count-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  writeFileSync(
    join(root, 'hook.test.mjs'),
    `describe('suite', () => {
      it('passes', () => {})
      afterAll(() => { throw new Error('hook') })
    })`,
  )
  const reporter = join(ROOT, 'tools/count-reporter.ts')
  const args = ['run', '--globals', '--root', root, '--reporter', reporter]
  const { stdout } = await new CliProcess('node_modules/vitest/vitest.mjs', args).end()
  expect(stdout).toMatch(/^1 passed, 1 failed, 0 skipped\n$/m)
})
