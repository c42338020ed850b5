import { expect, it } from 'vitest'
import { SCENARIOS } from '../../scenarios/catalogue.ts'
import { LiveTimeline } from '../../scenarios/lib/live-timeline.ts'
import { runOptions } from '../../scenarios/lib/run-options.ts'

const scenarios = SCENARIOS.filter(({ section }) => section === 'H')

it.each(scenarios)('$name passes its checks', async ({ play }) => {
  const { checks } = await play!(new LiveTimeline({ isSilent: true }))
  expect(checks.length).toBeGreaterThanOrEqual(4)
  expect(checks.filter(({ passed }) => !passed)).toEqual([])
})

it('rejects a seed, which these scenarios would ignore', () => {
  expect(() => runOptions(scenarios[0]!, { seeds: '1..3' })).toThrow('takes no seed')
})
