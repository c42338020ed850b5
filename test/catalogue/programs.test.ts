// These scenarios run in real time, and mostly wait, so their runs overlap.
import { describe, expect as anyExpect, it } from 'vitest'
import { runScenario } from '../../scenarios/chaos/index.ts'
import { PROGRAMS } from '../../scenarios/catalogue/programs.ts'
import { coreIf } from '../support/tiers/core-tests.ts'

const SOME: unknown = anyExpect.toSatisfy((count: number) => count > 0)
const FIGURES: Record<string, Record<string, unknown>> = {
  'mirror-failover': {
    'acknowledged on the primary': 255,
    'not yet mirrored': 45,
    reprocessed: SOME,
  },
  'mirror-active-active': { 'consumed on east': 900, 'consumed on west': 900 },
  'mirror-worker-loss': {
    'duplicates with at-least-once': SOME,
    'duplicates with exactly-once': 0,
    'aborted records with exactly-once': SOME,
  },
  'streams-instance-loss': { 'clicks sent': 1440, 'clicks counted': 1440, 'aborted results': SOME },
}

const loaded = await Promise.all(
  PROGRAMS.map(async ({ name, program }) => [name, (await program()).default] as const),
)

describe.concurrent.each(loaded)('%s', (name, scenario) => {
  it('passes its checks', coreIf(name === 'mirror-failover'), async ({ expect }) => {
    const [run] = (await runScenario(scenario, { shrink: 0 })).runs
    expect(run).toMatchObject({ verdict: 'pass', error: null, violation: null })
    expect(run!.checks).toHaveLength([scenario.expect].flat().length)
    expect(run!.figures ?? {}).toMatchObject(FIGURES[name] ?? {})
  })

  it.for(scenario.negativeControls ?? [])('fails with $name', async (control, { expect }) => {
    const only = { ...scenario, negativeControls: [control] }
    const { runs } = await runScenario(only, { negativeControls: true })
    expect(runs[0]!.negativeControl!.detail).toBe(`Failed as expected: "${control.mustFail[0]}".`)
  })
})
