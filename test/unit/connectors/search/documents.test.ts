import { expect, test } from 'vitest'
import {
  Decimal,
  decimalSchema,
  INT32_SCHEMA,
  Schema,
  STRING_SCHEMA,
  Struct,
} from '../../../../connect/plugin-api.ts'
import { DocumentEncoder, withTimestamp } from '../../../../connectors/search/documents.ts'

const FORMAT = { ignoresSchema: false, hasCompactMaps: true, isUpsert: false, javaName: 'Acme' }
const QUIET = { warn: () => undefined }

test.for([
  ['-12.50', '-12.5', 0],
  ['9007199254740993', '9.007199254740992E15', 1],
] as const)('strict mode writes the decimal %s as %s', ([text, json, warningCount]) => {
  const value = Decimal.parse(text)
  const warnings: string[] = []
  const encode = (strict: boolean) =>
    new DocumentEncoder(FORMAT, { strict, warn: (message) => warnings.push(message) }).encode(
      decimalSchema(value.scale),
      value,
    )
  expect([encode(true), encode(false)]).toEqual([json, text])
  expect(warnings).toHaveLength(warningCount)
})

test.for([
  ['0.00', '0.00'],
  ['-12.50', '-12.50'],
  ['0.30000000000000004', '0.30000000000000004'],
  ['9007199254740993', '"9007199254740993"'],
  ['1e400', '"1E+400"'],
] as const)('an upsert writes the decimal %s as %s', ([text, json]) => {
  const value = Decimal.parse(text)
  const encoder = new DocumentEncoder({ ...FORMAT, isUpsert: true }, QUIET)
  expect(encoder.encode(decimalSchema(value.scale), value)).toBe(json)
})

test.for([
  [false, '{"__proto__":[{"key":1,"value":2.55}]}'],
  [true, '{"__proto__":[[1,"AP8="]]}'],
] as const)('schema.ignore=%s gives %s', ([ignoresSchema, json]) => {
  const map = new Schema('MAP', { keySchema: INT32_SCHEMA, valueSchema: decimalSchema(2) })
  const schema = new Schema('STRUCT', { fields: [{ name: '__proto__', schema: map }] })
  const value = new Struct(schema).put('__proto__', new Map([[1, Decimal.parse('2.55')]]))
  expect(new DocumentEncoder({ ...FORMAT, ignoresSchema }, QUIET).encode(schema, value)).toBe(json)
})

test('a missing required value is rejected', () => {
  expect(() => new DocumentEncoder(FORMAT, QUIET).encode(STRING_SCHEMA, null)).toThrow(
    'is required',
  )
})

test.for([
  ['{}', '{"@timestamp":5}'],
  ['{"a":{"@timestamp":1}}', '{"a":{"@timestamp":1},"@timestamp":5}'],
  [
    '{"@timestamp":1,"__proto__":1.10,"b":9007199254740993}',
    '{"@timestamp":5,"__proto__":1.10,"b":9007199254740993}',
  ],
] as const)('setting the timestamp of %s changes nothing else', ([before, after]) => {
  expect(withTimestamp(before, 5, true)).toBe(after)
})
