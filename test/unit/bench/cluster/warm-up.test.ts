import { expect, it } from 'vitest'
import { jvmLimits } from '../../../../bench/cluster/load-benchmark.ts'
import { warmUp } from '../../../../bench/cluster/warm-up.ts'

it.each([
  ['the minimum if throughput is flat', () => 100, 6, true],
  ['a plateau after the minimum', (second: number) => Math.min(second, 9) * 100, 18, true],
  [
    'the limit if throughput keeps rising slowly',
    (second: number) => 100 * 1.02 ** second,
    30,
    false,
  ],
])('warms up until %s', async (_, rateAt, seconds, isPlateau) => {
  const result = await warmUp({ minMs: 6000, maxMs: 30_000 }, (loadedMs) =>
    Promise.resolve({ elapsedMs: 1000, mbPerSecond: rateAt(loadedMs / 1000) }),
  )
  expect({ isPlateau: result.isPlateau, seconds: result.loadedMs / 1000 }).toEqual({
    isPlateau,
    seconds,
  })
})

it('gives each JVM of a cluster its own time, unless the user sets the limits', () => {
  expect(jvmLimits(3, { cases: [] })).toEqual({ minMs: 180_000, maxMs: 360_000 })
  expect(jvmLimits(3, { cases: [], warmUpMs: 0 })).toEqual({ minMs: 0, maxMs: 0 })
})
