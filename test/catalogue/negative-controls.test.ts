// A negative control runs a scenario with a weaker setting or a mutant, and must fail as expected.
import { expect, it } from 'vitest'
import { runNegativeControl } from '../../scenarios/catalogue/lib/negative-controls.ts'
import { coreIf } from '../support/tiers/core-tests.ts'
import { CHOICE, SIMULATED } from './simulated.ts'

const CONTROLS = SIMULATED.flatMap((scenario) =>
  scenario.negativeControls.map((control) => ({ scenario, control })),
)

for (const { scenario, control } of CONTROLS) {
  // A mutant runs in its own process, so these tests can run concurrently.
  const options = {
    concurrent: control.mutant !== undefined,
    ...coreIf(scenario.name === 'stale-hw'),
  }
  it(`${scenario.name} fails with the negative control "${control.name}"`, options, async () => {
    const { isDetected, detail } = await runNegativeControl(scenario, control, CHOICE)
    expect([isDetected, detail]).toEqual([true, detail])
  })
}

it('voter-disk-wiped has a negative control that wipes before the election', () => {
  const names = CONTROLS.map(({ scenario, control }) => [scenario.name, control.name])
  expect(names).toContainEqual(['voter-disk-wiped', 'wiped before the election'])
})
