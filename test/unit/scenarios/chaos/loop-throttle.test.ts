import { expect, it } from 'vitest'
import { RunClock } from '../../../../scenarios/chaos/run-clock.ts'
import { LoopThrottle } from '../../../../scenarios/chaos/watch/loop-throttle.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'

it('delays a request only while it keeps failing on one connection', () => {
  const throttle = new LoopThrottle(new RunClock(new SimWorld({ seed: 1 }).node('a').ports.clock))
  const isDelayed = (isRejected: boolean, clientPort = 1) =>
    throttle.onResponse({ api: 'ListOffsets', broker: 1, clientPort }, isRejected) !== undefined

  expect(Array.from({ length: 501 }, () => isDelayed(true)).indexOf(true)).toBe(500)
  expect([isDelayed(true, 2), isDelayed(false), isDelayed(true)]).toEqual([false, false, false])
})
