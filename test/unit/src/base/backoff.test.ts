import { expect, test } from 'vitest'
import { exponentialBackoffMs } from '../../../../src/base/backoff.ts'

test('doubles the delay up to the maximum', () => {
  const delays = [0, 1, 2, 3, 5000].map((retries) => exponentialBackoffMs(retries, 100, 500))
  expect(delays).toEqual([100, 200, 400, 500, 500])
})

test('stays finite after any number of retries', () => {
  expect(exponentialBackoffMs(5000, 0, 500)).toBe(0)
  expect(exponentialBackoffMs(5000, 1)).toBeLessThan(Infinity)
})
