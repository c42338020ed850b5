import fc from 'fast-check'
import { expect, it } from 'vitest'
import { batchValues, encodeBatch } from '../../../../bench/load/payload.ts'

it('fills a batch with as many records as fit, and with at least one', () => {
  const sizes = fc.tuple(fc.integer({ min: 1, max: 300 }), fc.integer({ min: 0, max: 20_000 }))
  fc.assert(
    fc.property(sizes, ([recordBytes, batchBytes]) => {
      const values = batchValues({ recordBytes, batchBytes, compression: 'none' })
      expect(values.every(({ length }) => length === recordBytes)).toBe(true)
      expect(values.length === 1 || encodeBatch(values, 'none').length <= batchBytes).toBe(true)
      expect(encodeBatch([...values, values[0]!], 'none').length).toBeGreaterThan(batchBytes)
    }),
  )
})
