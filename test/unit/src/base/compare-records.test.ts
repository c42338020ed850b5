import { expect, it } from 'vitest'
import { compareRecords, CopyCounter } from '../../../../src/base/compare-records.ts'

it.each([
  ['abc', 'abc', {}],
  ['abc', '', { missing: 'abc' }],
  ['abc', 'aac', { missing: 'b', duplicated: 'a' }],
  ['abc', 'abcab', { duplicated: 'ab' }],
  ['abc', 'axbcx', { unexpected: 'xx' }],
  ['abc', 'cab', { reordered: 'a<c b<c' }],
  ['aba', 'aba', {}],
  ['aba', 'ab', { missing: 'a' }],
  ['aba', 'abaa', { duplicated: 'a' }],
  ['aba', 'aab', { reordered: 'b<a' }],
])('compares %j with %j', (expected, found, differences) => {
  const result = compareRecords(expected.split(''), found.split(''))
  expect({
    missing: result.missing.join(''),
    duplicated: result.duplicated.join(''),
    unexpected: result.unexpected.join(''),
    reordered: result.reordered.map((each) => `${each.record}<${each.overtakenBy}`).join(' '),
  }).toEqual({ missing: '', duplicated: '', unexpected: '', reordered: '', ...differences })
})

it('checks the order only between one source and one target partition', () => {
  const options = { by: (text: string) => text[0], partitionOf: (text: string) => Number(text[1]) }
  const late = (expected: string[], found: string[]) =>
    compareRecords(expected, found, options).reordered.map(({ record }) => record)
  expect(late(['a0', 'b1'], ['b0', 'a0'])).toEqual([])
  expect(late(['a0', 'b0'], ['b0', 'a1'])).toEqual([])
  expect(late(['a0', 'b0'], ['b1', 'a1'])).toEqual(['a0'])
})

it('counts numbers outside the expected range as unexpected', () => {
  const counter = new CopyCounter(3)
  for (const number of [1, 0, 0, 3, -1, 1.5, NaN]) counter.add(number, 0)
  expect(counter.counts).toEqual({ missing: 1, duplicated: 1, unexpected: 4, reordered: 1 })
})
