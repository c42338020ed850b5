import { expect, it } from 'vitest'
import { axisOf, runsOf } from '../../../../dashboard/app/views/cluster/log-layout.ts'
import type { LogState } from '../../../../dashboard/model/frame.ts'

function log(end: number, more: Partial<LogState> = {}): LogState {
  const offsets = { start: 0, end, highWatermark: end, lastStable: end }
  return { isLeader: false, sizeBytes: 0, epochs: [[0, 0]], ...offsets, ...more }
}
const axis = (...logs: LogState[]) => axisOf(logs.map((each) => ({ broker: 1, log: each })))

it('shows the end of the logs, and reaches back to where they differ', () => {
  expect(axis(log(3), log(3))).toEqual({ from: 0, to: 12 })
  expect(axis(log(1000), log(1000))).toEqual({ from: 988, to: 1000 })
  expect(axis(log(1000), log(500))).toEqual({ from: 498, to: 1000 })
  expect(axis(log(1000, { start: 995 }))).toEqual({ from: 995, to: 1007 })
  const truncation = { from: 90, to: 50 }
  expect(axisOf([{ broker: 1, log: log(60), truncation }])).toEqual({ from: 48, to: 90 })
})

it('splits a log at its epochs, its last stable offset and its high watermark', () => {
  const epochs = [[3, 2] as const, [4, 5] as const]
  expect(runsOf(log(10, { lastStable: 4, highWatermark: 8, epochs }), { from: 1, to: 13 })).toEqual(
    [
      { from: 1, to: 2, state: 'stable', epoch: null },
      { from: 2, to: 4, state: 'stable', epoch: 3 },
      { from: 4, to: 5, state: 'open', epoch: 3 },
      { from: 5, to: 8, state: 'open', epoch: 4 },
      { from: 8, to: 10, state: 'uncommitted', epoch: 4 },
    ],
  )
  expect(runsOf(log(0), { from: 0, to: 12 })).toEqual([])
})
