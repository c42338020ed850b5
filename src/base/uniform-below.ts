import { assert } from './assert.ts'

/**
 * A uniform integer in [0, limit), for `limit` from 1 to 2^32. Uses rejection sampling to avoid
 * modulo bias.
 */
export function uniformBelow(limit: number, u32: () => number): number {
  if (!(Number.isInteger(limit) && limit >= 1 && limit <= 2 ** 32))
    assert(false, `expected an integer limit from 1 to 2^32, found ${limit}`)
  const usable = 2 ** 32 - (2 ** 32 % limit)
  for (;;) {
    const sample = u32()
    if (sample < usable) return sample % limit
  }
}
