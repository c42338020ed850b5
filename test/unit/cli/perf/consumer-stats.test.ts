import { expect, it } from 'vitest'
import { ConsumerStats } from '../../../../cli/perf/consumer-stats.ts'
import { MIB } from '../../../../cli/perf/perf-test.ts'

const FIRST = { topic: 't', partition: 0 }
const SECOND = { topic: 't', partition: 1 }

it('reports running totals with the rates of each interval', () => {
  const stats = new ConsumerStats(1000, (timeMs) => `@${timeMs}`)
  stats.onAssigned([FIRST], 1500)
  stats.records += 100
  stats.bytes += MIB
  expect(stats.endInterval(2000)).toBe(
    '@2000, 0, 1.0000, 1.0000, 100, 100.0000, 500, 500, 2.0000, 200.0000',
  )
  stats.records += 300
  stats.bytes += 3 * MIB
  expect(stats.endInterval(3000)).toBe(
    '@3000, 0, 4.0000, 3.0000, 400, 300.0000, 0, 1000, 3.0000, 300.0000',
  )
  expect(stats.summary(3000)).toBe(
    '@1000, @3000, 4.0000, 2.0000, 400, 200.0000, 500, 1500, 2.6667, 266.6667',
  )
})

it('counts only the time without any partition as rebalance time', () => {
  const stats = new ConsumerStats(0, String)
  stats.onAssigned([], 10)
  stats.onAssigned([FIRST, SECOND], 30)
  stats.onRevoked([FIRST], 100)
  stats.onAssigned([], 200)
  stats.onRevoked([SECOND], 300)
  stats.onAssigned([FIRST], 305)
  expect(stats.summary(1000).split(', ').slice(6, 8)).toEqual(['35', '965'])
})
