import { expect, it } from 'vitest'
import { SampledStat } from '../../../../../connect/runtime/metrics/sampled-stat.ts'

it('aggregates the recent windows and keeps an overall total', () => {
  const stat = new SampledStat({ windowMs: 1000, samples: 2 })
  expect([stat.total, stat.perSecond(0), stat.average(0)]).toEqual([0, 0, NaN])
  stat.record(10, 0)
  stat.record(20, 999)
  stat.record(60, 1000)
  expect([stat.total, stat.average(1500), stat.max(1500)]).toEqual([90, 30, 60])
  expect(stat.perSecond(1500)).toBe(60)
  // The first window has expired.
  expect([stat.average(2000), stat.max(2000), stat.perSecond(2000)]).toEqual([60, 60, 60])
  expect([stat.total, stat.max(3000)]).toEqual([90, NaN])
})
