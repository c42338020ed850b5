import { describe, expect, it } from 'vitest'
import { randomPayloads, splitPayloads } from '../../../../cli/perf/payloads.ts'
import { SimRandom } from '../../../../src/sim/sim-random.ts'

describe('splitPayloads', () => {
  it.each([
    ['a\nb\n\n\nc\n\n', null, ['a', 'b', '', '', 'c', '']],
    ['\n\na,b\n', null, ['', 'a,b']],
    ['\n', null, []],
    ['a \r\nb\r\n', null, ['a ', 'b']],
    ['a\r\nb', '\\n', ['a', 'b']],
    ['a\n,b,,', ',', ['a\n', 'b', '']],
    ['a;b,,', '[,;]', ['a', 'b', '']],
    ['a\tb', '\\t', ['a', 'b']],
  ])('splits %j at %j', (text, delimiter, payloads) => {
    expect(splitPayloads(text, delimiter)).toEqual(payloads)
  })

  it('names the option of an invalid pattern', () => {
    expect(() => splitPayloads('a', '(')).toThrow(/^--payload-delimiter: /)
  })
})

describe('randomPayloads', () => {
  it('returns different capital letters of the given size', () => {
    const payloads = randomPayloads(50, 100, SimRandom.ofSeed(0))
    const texts = Array.from({ length: 100 }, (_, index) => payloads(index).toString())
    expect(new Set(texts).size).toBe(100)
    expect(texts.filter((text) => !/^[A-Z]{50}$/.test(text))).toEqual([])
  })

  it('reuses a bounded pool in a long test', () => {
    expect(randomPayloads(1000, 1e12, SimRandom.ofSeed(0))(1e12 - 1)).toHaveLength(1000)
  })
})
