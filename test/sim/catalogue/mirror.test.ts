// The mirroring scenarios run in real time, and mostly wait, so their runs overlap.
import { describe, expect as anyExpect, it } from 'vitest'
import { SCENARIOS } from '../../../scenarios/catalogue.ts'
import { LiveTimeline } from '../../../scenarios/lib/live-timeline.ts'
import { runNegativeControl } from '../../../scenarios/lib/negative-controls.ts'
import { CHOICE } from './simulated.ts'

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
}

describe.concurrent.each(Object.entries(FIGURES))('%s', (name, expected) => {
  const scenario = SCENARIOS.find((each) => each.name === name)!

  it('passes its checks', async ({ expect }) => {
    const { checks, figures } = await scenario.play!(new LiveTimeline({ isSilent: true }))
    expect(checks.filter(({ passed }) => !passed)).toEqual([])
    expect(figures).toMatchObject(expected)
  })

  it.for(scenario.twins)('fails with the twin $name', async (twin, { expect }) => {
    const choice = { ...CHOICE, mode: 'real' } as const
    const { isAsItShould, detail } = await runNegativeControl(scenario, twin, choice)
    expect([isAsItShould, detail]).toEqual([true, detail])
  })
})
