import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { parseDocument } from 'yaml'
import { ROOT } from '../../../tools/build/manifest.ts'
import { listFiles } from '../../support/repository-files.ts'

const RUN = join(ROOT, '.ci/run')

function listSteps(list: 'Default' | 'Additional') {
  const usage = execFileSync(RUN, ['--list'], { encoding: 'utf8' })
  return new RegExp(`^${list} steps: (.*)`, 'm').exec(usage)![1]!.split(' ')
}

const listAllSteps = () => [...listSteps('Default'), ...listSteps('Additional')]

describe.runIf(process.platform === 'linux')('.ci/run, which needs Linux,', () => {
  it('has a job in the hosted workflow for each step of both lists', () => {
    const directory = mkdtempSync(join(tmpdir(), 'kafkette-workflow-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const output = join(directory, 'output')
    const options = { cwd: ROOT, env: { ...process.env, GITHUB_OUTPUT: output } }
    const workflow = parseDocument(readFileSync(join(ROOT, '.github/workflows/ci.yml'), 'utf8'))
    const script = workflow.getIn(['jobs', 'plan', 'steps', 1, 'run']) as string

    execFileSync('bash', ['-eo', 'pipefail', '-c', script], options)

    expect(JSON.parse(readFileSync(output, 'utf8').replace(/^steps=/, ''))).toEqual(listAllSteps())
  })

  it('runs the checks and every tier by default', () => {
    expect(listSteps('Default')).toEqual(
      expect.arrayContaining(['check', 'test', 'test:sim', 'test:system']),
    )
  })

  it('adds the rest of every suite that has a core', () => {
    const cores = listSteps('Default').filter((step) => step.endsWith(':core'))
    const rests = listSteps('Additional').filter((step) => step.endsWith(':rest'))

    expect(cores).toContain('package:core')
    expect(rests).toEqual(cores.map((step) => step.replace(':core', ':rest')))
  })

  it('has a step for each platform test', () => {
    const files = listFiles(':(glob)test/platforms/*.test.ts')
    const steps = listAllSteps().filter((step) => step.startsWith('platform:'))

    expect(steps.sort()).toEqual(
      files.map((file) => `platform:${basename(file, '.test.ts')}`).sort(),
    )
  })

  it('finds every core test, because only test files use the tag', () => {
    const users = listFiles('test/*.ts').filter((file) =>
      /\/core-tests\.ts'/.test(readFileSync(join(ROOT, file), 'utf8')),
    )

    expect(users).toContain('test/package/runners.test.ts')
    expect(users.filter((file) => !file.endsWith('.test.ts'))).toEqual([])
  })

  it.each([
    [['pack'], 'Unknown step "pack".'],
    [['--all', 'package'], '--all cannot be combined with a step.'],
  ])('rejects %j', (args, message) => {
    const { status, stderr } = spawnSync(RUN, args, { encoding: 'utf8' })

    expect([status, stderr.split('\n')[0]]).toEqual([2, message])
  })
})
