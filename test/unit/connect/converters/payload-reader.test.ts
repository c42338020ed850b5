import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { dateSchema, decimalSchema, timeSchema } from '../../../../connect/api/data/logical.ts'
import { Schema, structSchema } from '../../../../connect/api/data/schema.ts'
import { fieldValuesOf, Struct } from '../../../../connect/api/data/struct.ts'
import { isList, type Value } from '../../../../connect/api/data/value.ts'
import type { Converter } from '../../../../connect/api/plugin-types.ts'
import { jsonConverterPlugin } from '../../../../connect/converters/json-converter.ts'
import { JsonWriter } from '../../../../connect/converters/json-writer.ts'
import { PayloadReader } from '../../../../connect/converters/payload-reader.ts'
import { attempt } from '../../../../src/base/attempt.ts'
import { tolerateLoss } from '../../../../src/base/data-loss.ts'
import { messageOf } from '../../../../src/base/errors.ts'
import { connectData } from '../../../support/connect/connect-arbitraries.ts'

const writer = new JsonWriter({ hasNumericDecimals: false, replacesNull: false })

/** `toEqual` does not see the private values of a struct. */
function plain(value: Value): unknown {
  if (value instanceof Struct) return { fields: fieldValuesOf(value).map((item) => plain(item!)) }
  return isList(value) ? value.map(plain) : value
}

function outcomeOf(converter: Converter, bytes: Buffer) {
  const losses: string[] = []
  try {
    const read = () => converter.toConnectData('t', bytes)
    const { schema, value } = tolerateLoss(read, (loss) => losses.push(loss))
    return { schema: writer.schema(schema), value: plain(value), losses }
  } catch (error) {
    return { error: messageOf(error), losses }
  }
}

/** A converter's first record takes the general path. Returns whether the fast path read the second. */
function expectSameOutcome(schema: Schema, payload: Buffer, replacesNull: boolean): boolean {
  const create = () =>
    jsonConverterPlugin.create({ 'replace.null.with.default': `${replacesNull}` }, 'value')
  const prefix = Buffer.from(`{"schema":${writer.schema(schema)},"payload":`)
  const bytes = Buffer.concat([prefix, payload, Buffer.from('}')])
  const used = create()
  attempt(() => used.toConnectData('t', Buffer.concat([prefix, Buffer.from('null}')])))

  expect(outcomeOf(used, bytes)).toEqual(outcomeOf(create(), bytes))
  return new PayloadReader(schema, replacesNull).read(bytes, prefix.length) !== undefined
}

const SCHEMAS = [
  ...(['INT8', 'INT16', 'INT32', 'INT64', 'FLOAT32', 'FLOAT64'] as const).map(
    (type) => new Schema(type),
  ),
  new Schema('BOOLEAN', { optional: true }),
  new Schema('STRING', { optional: true, defaultValue: 'none' }),
  new Schema('INT32', { defaultValue: 7 }),
  new Schema('BYTES'),
  new Schema('ARRAY', { valueSchema: new Schema('INT8'), optional: true }),
  structSchema({}, { optional: true }),
  new Schema('STRING', { name: dateSchema().name }),
  dateSchema({ optional: true }),
  timeSchema(),
  decimalSchema(2),
]
const LITERALS = `null true 0 -0 0.0 -0.0 1 1.0 1.5 1e2 01 127 128 -128 -32769 86400001 -2147483648
  2147483648 9007199254740991 9007199254740993 0.30000000000000004 0.30000000000000005 "" "AQI=" "A"
  "é\\n" "\\x" [] [1,2] [1,] [300] [null] {} {"a":1}`.split(/\s+/)

it('agrees with the general path on every pair of a type and a literal', () => {
  let readCount = 0
  for (const field of SCHEMAS) {
    for (const literal of LITERALS) {
      const struct = Buffer.from(`{"a":${literal}}`)
      for (const replacesNull of [true, false]) {
        expectSameOutcome(field, Buffer.from(literal), replacesNull)
        if (expectSameOutcome(structSchema({ a: field }), struct, replacesNull)) readCount += 1
      }
    }
  }
  expect(readCount).toBeGreaterThan(150)
})

it.for([
  '{"b":2,"a":1}',
  '{"a":1}',
  '{"a":1,"b":2,"c":3}',
  '{"a":1,"b":2,"a":3}',
  '{"a":1,"b":2},"c":3',
])('leaves %s to the general path', (payload) => {
  const number = new Schema('INT32', { optional: true })
  const schema = structSchema({ a: number, b: number })
  expect(expectSameOutcome(schema, Buffer.from(payload), true)).toBe(false)
})

it('agrees with the general path on generated and damaged payloads', async () => {
  const inserted = fc.constantFrom('', '\xff', ...' ,:"\\{}[]-.0e'.split(''))
  const damage = fc.option(fc.tuple(fc.nat(40), inserted), { freq: 2 })
  let readCount = 0

  const property = fc.property(connectData, damage, ({ schema, value }, change) => {
    const whole = Buffer.from(writer.value(schema, value)).toString('latin1')
    const text =
      change === null ? whole : whole.slice(0, change[0]) + change[1] + whole.slice(change[0] + 1)
    if (expectSameOutcome(schema!, Buffer.from(text, 'latin1'), true)) readCount += 1
  })
  await fc.assert(property, { numRuns: 1500 })
  expect(readCount).toBeGreaterThan(200)
})
