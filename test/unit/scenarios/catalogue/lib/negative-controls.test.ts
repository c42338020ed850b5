import { expect, it } from 'vitest'
import { sometimes } from '../../../../../scenarios/catalogue/lib/expectation.ts'
import { runNegativeControl } from '../../../../../scenarios/catalogue/lib/negative-controls.ts'
import { producers } from '../../../../../scenarios/catalogue/lib/plan-builders.ts'
import { scenario } from '../../../../../scenarios/catalogue/lib/scenario.ts'
import type { RunResult } from '../../../../../scenarios/simulator/run/run-result.ts'
import { CHOICE } from '../../../../catalogue/simulated.ts'

it('does not count an invariant that was never exercised as a detection', async () => {
  const example = scenario('example', {
    section: 'A',
    number: 0,
    summary: '',
    lesson: '',
    workload: [producers(1)],
    chaos: '100ms',
    expect: [sometimes('controller.topic-created')],
    invariants: ['atomic-transactions'],
  })
  const control = { name: 'no defect', description: '', mustFail: ['atomic-transactions'] }

  expect(await runNegativeControl(example, control, CHOICE)).toMatchObject({
    isDetected: false,
    detail: expect.stringContaining('never exercised'),
  })
})

it.each([
  ['stuck', true],
  ['harness-error', false],
] as const)(
  'counts a %s run whose history is inconclusive as a detection: %s',
  async (verdict, isDetected) => {
    const invariant = 'requests-complete'
    const outcomes = [{ invariant, verdict: 'unknown', evaluated: 0, violations: [] }]
    const result = { verdict, invariant, outcomes, history: [], fired: [], evaluated: {} }
    const example = scenario('example', {
      section: 'A',
      number: 0,
      summary: '',
      lesson: '',
      workload: [producers(1)],
      expect: [sometimes('controller.topic-created')],
      invariants: [],
      simulate: () => result as unknown as RunResult,
    })
    const control = { name: 'defect', description: '', mustFail: [invariant] }

    expect(await runNegativeControl(example, control, CHOICE)).toMatchObject({ isDetected })
  },
)
