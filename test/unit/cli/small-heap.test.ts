import v8 from 'node:v8'
import { expect, it, onTestFinished, vi } from 'vitest'
import { keepHeapSmall } from '../../../cli/small-heap.ts'

it.each([
  ['24.21.0', 1],
  ['25.0.0', 0],
  ['240.0.0', 0],
])('on Node %s, sets V8 flags %i times', (node, calls) => {
  const setFlags = vi.spyOn(v8, 'setFlagsFromString').mockReturnValue()
  const versions = vi
    .spyOn(process, 'versions', 'get')
    .mockReturnValue({ ...process.versions, node })
  onTestFinished(() => [setFlags, versions].forEach((spy) => spy.mockRestore()))
  keepHeapSmall('broker')
  expect(setFlags).toHaveBeenCalledTimes(calls)
})
