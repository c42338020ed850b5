import { expect, it } from 'vitest'
import { findBlur, findShortfall } from '../../../../bench/service/service-measurement.ts'

it.each([
  [100, 100, null],
  [400, 0, 'the 400 ms until the first output; raise --duration'],
  [20, 900, 'the 900 ms between two reads of the sink'],
])(
  'judges a drain of 3 s with a first output after %i ms and reads every %i ms',
  (firstMs, intervalMs, blur) => {
    expect(findBlur(3000, firstMs, intervalMs)).toBe(blur)
  },
)

it.each([
  [500, null],
  [460, null],
  [370, 'the generator, which wrote only 370 of 500 records/s'],
])('judges a fixed rate of 500 records/s, of which %i were written', (writtenRate, shortfall) => {
  expect(findShortfall(500, writtenRate)).toBe(shortfall)
})
