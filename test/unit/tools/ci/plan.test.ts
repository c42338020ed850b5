import { expect, it } from 'vitest'
import { planRun, UsageError } from '../../../../tools/ci/plan.ts'
import { SAMPLE } from './manual-run.ts'

const PAIRED = ['check', 'conformance', 'package:core']
const DEFAULT_STAGES = [
  [['kafka'], PAIRED, PAIRED],
  [['test:system'], ['test:sim']],
]

it('plans the paired steps, then the timed steps beside the simulations, then the last step', () => {
  expect(planRun(SAMPLE, [])).toMatchObject({
    stages: [...DEFAULT_STAGES, [['test']]],
    isComplete: true,
    keepsGoing: false,
    omitted: ['package:rest'],
  })
})

it('puts the additional steps before the last step', () => {
  expect(planRun(SAMPLE, ['--keep-going', '--all'])).toMatchObject({
    stages: [
      ...DEFAULT_STAGES,
      [['servers'], ['package:rest'], ['package:rest']],
      [[], []],
      [['test']],
    ],
    keepsGoing: true,
    omitted: [],
  })
})

it.each([
  ['test:sim check', 'test:sim check'],
  ['package', 'package:core package:rest'],
  ['test', 'test'],
])('plans "%s" as the single lane "%s"', (args, lane) => {
  expect(planRun(SAMPLE, args.split(' '))).toMatchObject({
    stages: [[lane.split(' ')]],
    isComplete: false,
    omitted: [],
  })
})

it.each([
  [['pack'], 'Unknown step "pack".'],
  [['install'], 'Unknown step "install".'],
  [['--keepgoing'], 'Unknown step "--keepgoing".'],
  [['--all', 'package'], '--all cannot be combined with a step.'],
])('rejects %j', (args, message) => {
  expect(() => planRun(SAMPLE, args)).toThrow(new UsageError(message))
})
