import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { parseDocument } from 'yaml'
import { ROOT } from '../../tools/build/manifest.ts'

it('gives each step of .ci/run a job in the hosted workflow', () => {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-workflow-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const output = join(directory, 'output')
  const options = { cwd: ROOT, env: { ...process.env, GITHUB_OUTPUT: output } }
  const workflow = parseDocument(readFileSync(join(ROOT, '.github/workflows/ci.yml'), 'utf8'))
  const script = workflow.getIn(['jobs', 'plan', 'steps', 1, 'run']) as string

  execFileSync('bash', ['-eo', 'pipefail', '-c', script], options)

  const jobs = JSON.parse(readFileSync(output, 'utf8').replace(/^steps=/, '')) as string[]
  const listed = execFileSync(join(ROOT, '.ci/run'), ['--list'], options).toString()
  expect(jobs).toEqual(listed.split('Steps:')[1]!.trim().split(/\s+/))
  expect(jobs).toEqual(expect.arrayContaining(['check', 'test', 'test:sim', 'test:system']))
})
