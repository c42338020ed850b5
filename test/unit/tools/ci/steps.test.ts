import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, it } from 'vitest'
import { ROOT } from '../../../../tools/build/manifest.ts'
import { listNames, listSteps } from '../../../../tools/ci/pipeline.ts'
import { PIPELINE } from '../../../../tools/ci/steps.ts'
import { listFiles } from '../../../support/repository-files.ts'
import { ManualRun } from './manual-run.ts'

const EVERY_STEP = [...PIPELINE.setup, ...listSteps(PIPELINE)]
const DEFAULT_NAMES = listNames(PIPELINE.default.steps)

it('needs only setup steps that exist', () => {
  const needs = new Set(EVERY_STEP.flatMap((step) => step.needs))

  expect(needs).toEqual(new Set(listNames(PIPELINE.setup)))
})

it('runs every step once with --all, and npm test last', async () => {
  const run = new ManualRun(['--all'], PIPELINE)

  expect(await run.finish()).toMatchObject({ isPassed: true })
  expect(run.started.at(-1)).toBe('test')
  expect(run.started.sort()).toEqual(listNames(EVERY_STEP).sort())
})

it('runs the checks and every tier by default', () => {
  expect(DEFAULT_NAMES).toEqual(
    expect.arrayContaining(['check', 'test', 'test:sim', 'test:system']),
  )
})

it('adds the rest of every suite that has a core', () => {
  const cores = DEFAULT_NAMES.filter((name) => name.endsWith(':core'))
  const rests = listNames(PIPELINE.additional.steps).filter((name) => name.endsWith(':rest'))

  expect(cores).toContain('package:core')
  expect(rests).toEqual(cores.map((name) => name.replace(':core', ':rest')))
})

it('has a step for each platform test', () => {
  const files = listFiles(':(glob)test/platforms/*.test.ts')
  const names = listNames(EVERY_STEP).filter((name) => name.startsWith('platform:'))

  expect(names.sort()).toEqual(files.map((file) => `platform:${basename(file, '.test.ts')}`).sort())
})

it('finds every core test, because only test files use the tag', () => {
  const users = listFiles('test/*.ts').filter((file) =>
    /\/core-tests\.ts'/.test(readFileSync(join(ROOT, file), 'utf8')),
  )

  expect(users).toContain('test/package/runners.test.ts')
  expect(users.filter((file) => !file.endsWith('.test.ts'))).toEqual([])
})
