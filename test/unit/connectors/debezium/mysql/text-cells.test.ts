import { expect, test } from 'vitest'
import type { Column } from '../../../../../connectors/debezium/mysql/catalog.ts'
import { resultParserOf } from '../../../../../connectors/debezium/mysql/text-cells.ts'

const parse = (type: string, text: string) =>
  resultParserOf({ type } as Column, true)(Buffer.from(text))

test.for([
  ['int', '0042', 42],
  ['int', '-7', -7],
  ['int', '2.6', 3],
  ['bigint', '999999999999999', 999_999_999_999_999],
  ['bigint', '9007199254740993', 9_007_199_254_740_993n],
  ['datetime', '1970-01-02 00:01:02', { days: 1, micros: 62_000_000 }],
  ['datetime', '1969-12-31 23:59:59.999999', { days: -1, micros: 86_399_999_999 }],
  ['timestamp', '1970-01-01 00:00:00.05', { days: 0, micros: 50_000 }],
  ['datetime', '1970-01-01 00:00:00.1234567', { days: 0, micros: 123_456 }],
  ['datetime', '1970-01-03', { days: 2, micros: 0 }],
  ['datetime', '0000-00-00 00:00:00', null],
] as const)('a snapshot reads the %s %s', ([type, text, cell]) => {
  expect(parse(type, text)).toEqual(cell)
})

test('a snapshot rejects a time with an offset, which an override can select', () => {
  expect(() => parse('datetime', '1970-01-01 00:00:00+0100')).toThrow(RangeError)
})
