// A negative control runs a scenario with a weaker setting or a mutant, and must fail as expected.
import { expect, it } from 'vitest'
import { runNegativeControl } from '../../../scenarios/lib/negative-controls.ts'
import { CHOICE, SIMULATED } from './simulated.ts'

const TWINS = SIMULATED.flatMap((scenario) => scenario.twins.map((twin) => ({ scenario, twin })))

for (const { scenario, twin } of TWINS) {
  // A mutant runs in its own process, so these tests can run concurrently.
  const options = { concurrent: twin.plant !== undefined }
  it(`${scenario.name} fails with the twin "${twin.name}"`, options, async () => {
    const { isDetected, detail } = await runNegativeControl(scenario, twin, CHOICE)
    expect([isDetected, detail]).toEqual([true, detail])
  })
}

it('voter-disk-wiped has a twin that wipes before the election', () => {
  const names = TWINS.map(({ scenario, twin }) => [scenario.name, twin.name])
  expect(names).toContainEqual(['voter-disk-wiped', 'wiped before the election'])
})
