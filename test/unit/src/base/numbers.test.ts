import { expect, test } from 'vitest'
import { bytesOfInteger, integerOfBytes } from '../../../../src/base/numbers.ts'

test.for([1, 2, 3, 4, 5, 8])('an integer takes %i bytes exactly as long as it fits', (count) => {
  const limit = 1n << BigInt(count * 8 - 1)
  const values = [0n, -1n, limit - 1n, -limit, limit, -limit - 1n]
  const encoded = values.map(bytesOfInteger)

  expect(encoded.map(({ length }) => length)).toEqual([1, 1, count, count, count + 1, count + 1])
  expect(encoded.map(integerOfBytes)).toEqual(values)
})
