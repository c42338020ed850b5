import { expect, it } from 'vitest'
import {
  checkLines,
  splitLines,
} from '../../../../../scenarios/catalogue/replication/failover.scenario.ts'

const check = (sink: string): string => checkLines('abcd'.split(''), sink.split(''))

it.each([
  ['abcd', '4 lines'],
  ['abcbcd', '4 lines, 2 repeated (at-least-once)'],
  ['abcdab', '4 lines, 2 repeated (at-least-once)'],
])('accepts the sink lines %s', (sink, detail) => {
  expect(check(sink)).toBe(detail)
})

it.each([
  ['', '4 missing, first "a"'],
  ['abc', '1 missing, first "d"'],
  ['abbd', '1 missing, first "c"'],
  ['aBcd', '1 missing, first "b"'],
  ['abxcd', '1 not in the source, first "x"'],
  ['acbd', '1 out of order, first "b"'],
  ['acabcd', '1 out of order, first "b"'],
])('rejects the sink lines "%s"', (sink, problem) => {
  expect(() => check(sink)).toThrow(problem)
})

it('accepts a sink file with CRLF, unless its last line is incomplete', () => {
  const source = splitLines('a\nb\n')

  expect(checkLines(source, splitLines('a\r\nb\r\n'))).toBe('2 lines')
  expect(() => checkLines(source, splitLines('a\r\nb\r'))).toThrow('1 missing')
})
