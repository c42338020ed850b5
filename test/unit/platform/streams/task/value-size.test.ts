import { expect, it } from 'vitest'
import { estimateBytes } from '../../../../../platform/streams/task/value-size.ts'

it.each([
  'x'.repeat(1e6),
  Buffer.alloc(1e6),
  { rows: Array.from({ length: 1000 }, () => ({ text: 'x'.repeat(1000) })) },
])('estimates large value %#', (value) => {
  expect(estimateBytes(value) / 1e6).toBeCloseTo(1, 0)
})

it('counts a cycle once, and calls no getter', () => {
  const value: object[] = [
    {
      get lazy() {
        throw new Error('called')
      },
    },
  ]
  value.push(value)
  expect(estimateBytes(value)).toBeLessThan(1000)
})
