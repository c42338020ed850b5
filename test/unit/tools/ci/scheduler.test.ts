import { expect, it } from 'vitest'
import { ManualRun } from './manual-run.ts'

it('starts a step after its prerequisites, and a stage after the previous stage', async () => {
  const run = new ManualRun([])
  expect(run.running).toEqual(['install'])

  await run.pass('install')
  expect(run.running).toEqual(['check', 'kafka'])

  await run.pass('kafka')
  expect(run.running).toEqual(['check', 'conformance'])

  await run.pass('check', 'conformance')
  expect(run.running).toEqual(['package:core'])

  await run.pass('package:core')
  expect(run.running).toEqual(['test:sim', 'test:system'])

  await run.pass('test:system')
  expect(run.running).toEqual(['test:sim'])

  await run.pass('test:sim')
  expect(run.running).toEqual(['test'])
})

it('runs each named step and each prerequisite once', async () => {
  const run = new ManualRun(['conformance', 'check', 'conformance'])

  expect(await run.finish()).toMatchObject({ isPassed: true })
  expect(run.started).toEqual(['install', 'kafka', 'conformance', 'check'])
})

it('ends a complete run with the totals, the omitted steps and the output of the last step', async () => {
  const { isPassed, output } = await new ManualRun([]).finish()

  expect(isPassed).toBe(true)
  expect(output).toMatch(/^check +1 +2 +3 {2}2 passed, 0 failed, 1 skipped$/m)
  expect(output.split('\n').slice(-8)).toEqual([
    expect.stringMatching(/^total +\d+ +24 {2}16 passed, 0 failed, 8 skipped$/),
    '',
    'Not run (.ci/run --all adds these steps):',
    'package:rest',
    '',
    '== test: passed in 2 s',
    'output of test',
    '2 passed, 0 failed, 1 skipped',
  ])
})

it('stops the other lanes at the first failure, and reports only that failure', async () => {
  const run = new ManualRun([])
  await run.pass('install')

  await run.fail('check')
  expect(run.running).toEqual([])

  const { isPassed, output } = await run.finish()
  expect(isPassed).toBe(false)
  expect(run.started.sort()).toEqual(['check', 'install', 'kafka'])
  expect(output).toMatch(/== check: FAILED\noutput of check\n.*\n\nFailed steps: check$/)
  expect(output).not.toContain('output of kafka')
})

it('keeps going with every step whose prerequisites passed', async () => {
  const run = new ManualRun(['--keep-going'])
  await run.pass('install')
  await run.fail('kafka')

  const { isPassed, output } = await run.finish()
  expect(isPassed).toBe(false)
  expect(run.started).not.toContain('conformance')
  expect(run.started.at(-1)).toBe('test')
  expect(output.match(/== kafka: FAILED/g)).toHaveLength(2)
  expect(output).toContain('== conformance: FAILED\nThis step did not run, because kafka failed.')
  expect(output).toMatch(/\nFailed steps: kafka conformance$/)
})

it('starts no step after an interrupt, and prints the output of the running steps', async () => {
  const run = new ManualRun(['--keep-going', 'check', 'test'])
  await run.pass('install')

  await run.scheduler.stop()

  const { isPassed, output } = await run.finish()
  expect(isPassed).toBe(false)
  expect(run.started).toEqual(['install', 'check'])
  expect(output).toContain('== check: INTERRUPTED\noutput of check')
  expect(output).not.toContain('FAILED')
})
