import { describe, expect, it } from 'vitest'
import { javaDouble, javaFloat, parseDouble } from '../../../../src/base/java-double.ts'

describe('numbers as Java formats them', () => {
  it.each([
    [10, '10.0'],
    [0.5, '0.5'],
    [0.0005, '5.0E-4'],
    [12_345_678.9, '1.23456789E7'],
    [1e21, '1.0E21'],
    [9_999_999, '9999999.0'],
    [0, '0.0'],
    [-0, '-0.0'],
    [-2048, '-2048.0'],
    [Infinity, 'Infinity'],
    [NaN, 'NaN'],
    [-Number.MIN_VALUE, '-4.9E-324'],
    [10 * Number.MIN_VALUE, '4.9E-323'],
  ])('the double %d is %s', (value, text) => {
    expect(javaDouble(value)).toBe(text)
  })

  it.each([
    [0.1, '0.1'],
    [-3.14, '-3.14'],
    [16_777_216, '1.6777216E7'],
    [-0, '-0.0'],
    [NaN, 'NaN'],
    [2 ** -149, '1.4E-45'],
    [2 ** -12, '2.4414062E-4'],
    [1_222_319.25, '1222319.2'],
    [1_222_319.75, '1222319.8'],
    [-270_439.625, '-270439.62'],
  ])('the float %d is %s', (value, text) => {
    expect(javaFloat(Math.fround(value))).toBe(text)
  })
})

it("parses doubles with Java's suffixes", () => {
  expect(['1e3', '5d', '.5', ' 7 ', '1.'].map(parseDouble)).toEqual([1000, 5, 0.5, 7, 1])
  expect(['x', '1_0', ''].map(parseDouble)).toEqual([null, null, null])
})
