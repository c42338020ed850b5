import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { Value } from '../../../../connect/api/data/value.ts'
import { parseData } from '../../../../connect/converters/json-text.ts'
import { jsonToValue } from '../../../../connect/converters/json-value-reader.ts'
import { JsonWriter } from '../../../../connect/converters/json-writer.ts'
import { SchemalessReader } from '../../../../connect/converters/schemaless-reader.ts'
import { tolerateLoss } from '../../../../src/base/data-loss.ts'

const reader = new SchemalessReader()
const writer = new JsonWriter({ hasNumericDecimals: false, replacesNull: false })
const read = (text: string) => reader.read(Buffer.from(text), text)

/** The written text also shows the order of keys, and which numbers are floats. */
function expectGeneralResult(text: string, value: Value) {
  const general = tolerateLoss(
    () => jsonToValue(null, parseData(text, true), false),
    (loss) => expect.fail(loss),
  )
  expect(value).toEqual(general)
  expect(writer.value(null, value)).toBe(writer.value(null, general))
}

it.for([
  '{}',
  '{"a":0.30000000000000004,"b":-9007199254740991,"c":9007199254740991.0}',
  '{"a": 1, "ab": [1.0, "x", 1, -2.50, [], {"a": 0.0}], "": null}',
  '{"ab":true,"__proto__":false,"é\\"":"😀\\n\\ud800\\\\","n":123456789012345}',
])('reads %s', (text) => {
  expectGeneralResult(text, read(text)!)
})

it.for([
  ...[
    '-0',
    '-0.0',
    '1e2',
    '01',
    '1.',
    '-',
    '- 1',
    '9007199254740993',
    '0.30000000000000005',
    'nul',
    '[1,]',
    '"\n"',
    '"\\x"',
    '"a',
  ].map((value) => `{"a":${value}}`),
  '{"a":1.0,"a":1}',
  '{"a":1,"2":1}',
  '{"a":1} more',
  '{"a":1',
])('leaves %j to the general path', (text) => {
  expect(read(text)).toBeUndefined()
})

it('agrees with the general path on generated and damaged documents', async () => {
  const value = fc.oneof(
    fc.stringMatching(/^-?\d{1,9}(\.\d{1,8})?$/),
    fc.stringMatching(/^-?[1-9]\d{13,17}(\.\d{1,3})?$/),
    fc.json({ maxDepth: 2, stringUnit: 'grapheme' }),
  )
  const member = fc.tuple(fc.constantFrom('"a"', '"ab"', '"\\u0061"', '"é"', '"b"'), value)
  const damage = fc.option(
    fc.tuple(fc.nat(40), fc.constantFrom('', ...' ,:"\\{}[]-.0e'.split(''))),
    { freq: 2 },
  )
  let readCount = 0

  const property = fc.property(fc.array(member, { maxLength: 3 }), damage, (members, change) => {
    const whole = `{${members.map((parts) => parts.join(':')).join(',')}}`
    const text =
      change === null
        ? whole
        : (whole.slice(0, change[0]) + change[1] + whole.slice(change[0] + 1)).toWellFormed()
    const result = read(text)
    if (result === undefined) return
    readCount += 1
    expectGeneralResult(text, result)
  })
  await fc.assert(property, { numRuns: 3000 })
  expect(readCount).toBeGreaterThan(300)
})
