import { describe, expect, it } from 'vitest'
import { printBinaryJson } from '../../../../../connectors/debezium/mysql/binlog/binary-json.ts'
import { GtidSet } from '../../../../../connectors/debezium/mysql/binlog/gtid-set.ts'

const A = 'aaaaaaaa-0000-0000-0000-000000000001'
const B = 'bbbbbbbb-0000-0000-0000-000000000002'

describe('GTID sets', () => {
  it.for([
    ['', ''],
    [`${B}:7,\n${A.toUpperCase()}:1-3`, `${A}:1-3,${B}:7-7`],
    [`${A}:8-9:1-3:4:2-5`, `${A}:1-5:8-9`],
    [`${A}:1-3:tag:1`, undefined],
    ['0-1-100', undefined],
  ] as const)('parses %j', ([text, expected]) => {
    expect(GtidSet.parse(text)?.toString()).toBe(expected)
  })

  it('merges intervals when a transaction fills their gap', () => {
    const set = GtidSet.parse(`${A}:1-3:5-6`)!

    set.add(A, 4)

    expect(set.toString()).toBe(`${A}:1-6`)
  })

  it('encodes intervals with exclusive ends', () => {
    const [one, four] = ['0100000000000000', '0400000000000000']

    const bytes = GtidSet.parse(`${A}:1-3`)!.encode()

    expect(bytes.toString('hex')).toBe([one, A.replaceAll('-', ''), one, one, four].join(''))
  })
})

describe('binary JSON', () => {
  // The bytes are from the binlog of MySQL 9.6, except for the arrays of doubles and of 70000.
  it.for([
    ['null', '0400'],
    [
      '[true,false,-1,70000,-5000000000,18446744073709551615]',
      '0206002a0004010004020005ffff071600091a000a220070110100000efad5feffffffffffffffffffffff',
    ],
    [
      '{"a":["é\\n"],"bb":{}}',
      '0002002400120001001300020002150000200061626201000b000c070003c3a90a00000400',
    ],
    [
      '[1.0,-0.5,10000000]',
      '02030025000b0d000b15000b1d00000000000000f03f000000000000e0bf00000000d0126341',
    ],
    ['[70000]', '03010000000d0000000770110100'],
    ['-12.50', '0ff604040273cd'],
    ['"2024-02-29"', '0f0a080000000000bab219'],
    ['"2024-02-29 23:59:58.00012"', '0f0c08780000fa7ebbb219'],
    ['"-838:00:01"', '0f0b08000000ff9fcbffff'],
    ['"AP8="', '0f0f0200ff'],
  ] as const)('prints %s', ([expected, hex]) => {
    expect(printBinaryJson(Buffer.from(hex, 'hex'))).toBe(expected)
  })

  it.for([
    ['0d00', 'Unknown JSON value type 13'],
    ['0c0561', 'shorter than its contents'],
    ['0201000700020000', 'nested deeper than 100 levels'],
  ] as const)('rejects %s', ([hex, message]) => {
    expect(() => printBinaryJson(Buffer.from(hex, 'hex'))).toThrow(message)
  })
})
