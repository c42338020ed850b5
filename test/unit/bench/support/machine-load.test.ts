import { expect, it } from 'vitest'
import { findBusyShare, sumOtherMs } from '../../../../bench/support/machine-load.ts'

/** A process with one tick each of user and system time, and as many of its exited children. */
function statOf(pid: number, parent: number, flags = 0) {
  return { pid, fields: [Number.NaN, parent, 0, 0, 0, 0, flags, 0, 0, 0, 0, 1, 1, 1, 1] }
}

it("counts neither the benchmark's descendants nor kernel threads", () => {
  const own = [statOf(5, 30), statOf(20, 1), statOf(30, 20)]
  const others = [statOf(1, 0), statOf(21, 1), { pid: 22, fields: [] }]

  expect(sumOtherMs([...own, ...others, statOf(3, 2, 0x208040)], 20)).toBe(80)
})

it.each([
  ['other processes', { totalMs: 4000, otherMs: 1000, stealMs: 0 }, 0.25],
  ['steal time', { totalMs: 4000, otherMs: null, stealMs: 400 }, 0.1],
  ['a little background work', { totalMs: 4000, otherMs: 200, stealMs: 100 }, null],
  ['a few ticks of a short run', { totalMs: 40, otherMs: 20, stealMs: 0 }, null],
  ['another platform', undefined, null],
])('judges %s', (_name, load, share) => {
  expect(findBusyShare([load])).toBe(share)
})
