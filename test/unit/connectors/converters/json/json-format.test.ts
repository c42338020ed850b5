import { describe, expect, it } from 'vitest'
import * as logical from '../../../../../connect/api/data/logical.ts'
import {
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  structSchema,
} from '../../../../../connect/api/data/schema.ts'
import { sameSchema, sameValue, Struct } from '../../../../../connect/api/data/struct.ts'
import type { SchemaAndValue, Value } from '../../../../../connect/api/data/value.ts'
import { defineConfig } from '../../../../../connect/api/defined-config.ts'
import { DataError } from '../../../../../connect/api/errors.ts'
import { createJsonFormat } from '../../../../../connectors/converters/json/json-format.ts'
import { JSON_SETTINGS } from '../../../../../connectors/converters/json/json-settings.ts'
import { parseJsonSchema } from '../../../../../platform/registry/formats/json/json-schema.ts'

type Properties = Record<string, string>

const { Decimal, Instant, decimalSchema } = logical
const PREFIX = Buffer.from([0, 0, 0, 0, 7])
const VALIDATE = { 'json.fail.invalid.schema': 'true' }
const NUMERIC = { 'decimal.format': 'numeric' }
const ONE_OF = 'io.confluent.connect.json.OneOf'
const [S, I] = [{ type: 'string' }, { type: 'integer' }]
const INT32 = new Schema('INT32')

const formatOf = (properties: Properties = {}) =>
  createJsonFormat(defineConfig(JSON_SETTINGS).read(properties))
const parse = (schema: object | string) =>
  parseJsonSchema(typeof schema === 'string' ? schema : JSON.stringify(schema))

function write(data: SchemaAndValue, properties: Properties = {}, target?: object): string {
  const format = formatOf(properties)
  const writer = format.writer(data.schema, parse(target ?? format.schemaText(data.schema)))
  const bytes = writer(data.value, PREFIX)
  expect(bytes.subarray(0, 5)).toEqual(PREFIX)
  return bytes.toString('utf8', 5)
}

function read(schema: object | string, json: string, properties?: Properties): SchemaAndValue {
  const reader = formatOf(properties).reader(parse(schema), null)
  return reader(Buffer.concat([PREFIX, Buffer.from(json)]), 5)
}

describe('the JSON Schema format of Connect', () => {
  const union = structSchema(
    {
      [`${ONE_OF}.field.0`]: optionalSchema('INT8'),
      [`${ONE_OF}.field.1`]: optionalSchema('INT64'),
      [`${ONE_OF}.field.2`]: optionalSchema('STRING'),
    },
    { name: ONE_OF, optional: true },
  )
  const point = structSchema(
    { ['__proto__']: INT32, y: optionalSchema('BOOLEAN') },
    { name: 'constructor', version: 2, doc: 'A point', parameters: { a: 'b' }, optional: true },
  )
  const map = (keySchema: Schema): Schema => new Schema('MAP', { keySchema, valueSchema: INT32 })

  it.each<[string, Schema | null, Value, Properties?]>([
    ['-128', new Schema('INT8'), -128],
    ['9223372036854775807', new Schema('INT64', { defaultValue: -(2n ** 63n) }), 2n ** 63n - 1n],
    ['0.1', new Schema('FLOAT32'), Math.fround(0.1)],
    ['"AQI="', optionalSchema('BYTES'), Buffer.from([1, 2])],
    ['"BOI="', decimalSchema(2), new Decimal(1250n, 2)],
    ['1000000000000000000.50', decimalSchema(2), new Decimal(10n ** 20n + 50n, 2), NUMERIC],
    ['2', logical.dateSchema(), new Instant(2 * 86_400_000)],
    ['1500', logical.timeSchema(), new Instant(1500)],
    ['-1', logical.timestampSchema({ optional: true }), new Instant(-1)],
    ['["a",null]', new Schema('ARRAY', { valueSchema: optionalSchema('STRING') }), ['a', null]],
    ['{"__proto__":1}', map(STRING_SCHEMA), new Map([['__proto__', 1]])],
    ['[{"key":null,"value":1}]', map(optionalSchema('STRING')), new Map([[null, 1]])],
    ['{"__proto__":1,"y":null}', point, new Struct(point).put('__proto__', 1)],
    ['1', union, new Struct(union, { [`${ONE_OF}.field.0`]: 1 })],
    ['300', union, new Struct(union, { [`${ONE_OF}.field.1`]: 300 })],
    ['{"a":[1.5,9007199254740993]}', null, new Map([['a', [1.5, 2n ** 53n + 1n]]])],
  ])('writes %s, which is valid, and reads it back', (json, schema, value, properties) => {
    expect(write({ schema, value }, { ...VALIDATE, ...properties })).toBe(json)
    const result = read(formatOf(properties).schemaText(schema), json, VALIDATE)
    expect(result.schema).toEqual(schema)
    expect(sameSchema(result.schema, schema)).toBe(true)
    expect(sameValue(result.value, value)).toBe(true)
  })

  it("generates Confluent's keywords", () => {
    const schema = structSchema({
      id: INT32,
      note: optionalSchema('STRING').with({ defaultValue: '' }),
    })
    const text = formatOf({ 'object.additional.properties': 'false' }).schemaText(schema)
    expect(JSON.parse(text)).toEqual({
      type: 'object',
      additionalProperties: false,
      properties: {
        id: { type: 'integer', 'connect.type': 'int32', 'connect.index': 0 },
        note: { 'connect.index': 1, oneOf: [{ type: 'null' }, { type: 'string', default: '' }] },
      },
    })
  })

  it('orders fields by connect.index, and uses the registry version unless there is one', () => {
    const properties = { a: { ...S, 'connect.index': 1 }, b: { ...S, 'connect.index': 0 } }
    const schemaOf = (more: object) =>
      formatOf().reader(parse({ properties, ...more }), 7)(Buffer.from('{}'), 0).schema
    expect(schemaOf({})?.fields.map(({ name }) => name)).toEqual(['b', 'a'])
    expect([schemaOf({})?.version, schemaOf({ 'connect.version': 2 })?.version]).toEqual([7, 2])
  })

  it.each<[object, string, Partial<Schema>]>([
    [
      { type: ['null', 'integer'], title: 'N' },
      '1',
      { type: 'INT64', isOptional: true, name: 'N' },
    ],
    [{ type: ['string', 'boolean'] }, 'true', { name: ONE_OF }],
    [{ allOf: [{ type: 'number' }, I] }, '1', { type: 'INT64' }],
    [{ enum: [1, 2] }, '2', { type: 'INT64' }],
    [{ ...S, oneOf: [{ const: 'a' }, { const: 'b' }] }, '"b"', { type: 'STRING' }],
    [{ enum: ['a', null] }, '"a"', { type: 'STRING', isOptional: true }],
    [{ oneOf: [S] }, '"a"', { type: 'STRING' }],
    [{ ...S, default: 1 }, '"a"', { defaultValue: null }],
    [{ type: 'object', additionalProperties: I }, '{"a":1}', { type: 'MAP' }],
    [{ items: [S, I] }, '["a",1]', { type: 'ARRAY' }],
    [
      {
        allOf: [{ $ref: '#/$defs/a' }, { properties: { b: { $ref: '#/$defs/a' }, c: {} } }],
        $defs: { a: { properties: { a: S } } },
      },
      '{"a":"x","b":{"a":"y"},"c":[1.50]}',
      { type: 'STRUCT' },
    ],
    [
      {
        oneOf: [
          { properties: { kind: { const: 'a' }, n: I } },
          { properties: { kind: { const: 'b' }, n: I } },
        ],
      },
      '{"kind":"b","n":1}',
      { name: ONE_OF },
    ],
    [{ anyOf: [I, { items: { $ref: '#' } }] }, '[1,[2,[3]]]', { name: ONE_OF }],
  ])('reads the schema %j, and writes the same JSON again', (schema, json, expected) => {
    const data = read(schema, json)
    expect(data.schema).toMatchObject(expected)
    expect(write(data, VALIDATE)).toBe(json)
    expect(write(data, VALIDATE, schema)).toBe(json)
  })

  it('holds the recursive part of a value as JSON text', () => {
    const schema = { properties: { n: I, next: { $ref: '#' } } }
    const data = read(schema, '{"n":1,"next":{"n":2,"next":{"n":3}}}')
    expect(data.schema?.field('next')?.schema.name).toBe('kafkette.connect.Json')
    expect((data.value as Struct).get('next')).toBe('{"n":2,"next":{"n":3}}')
  })

  it('does not mistake a definition that is used twice for recursion', () => {
    const base = { $ref: '#/$defs/base' }
    const schema = {
      allOf: [base, { properties: { b: base } }],
      $defs: { base: { properties: { a: S } } },
    }
    expect(read(schema, '{}').schema?.field('b')?.schema.type).toBe('STRUCT')
  })

  it('rejects a schema that expands exponentially', () => {
    const levels = Array.from({ length: 40 }, (_, at) => ({
      properties: { a: { $ref: `#/$defs/${at + 1}` }, b: { $ref: `#/$defs/${at + 1}` } },
    }))
    const schema = { $ref: '#/$defs/0', $defs: Object.fromEntries([...levels, S].entries()) }
    expect(() => read(schema, '{}')).toThrow(/more than 100000 subschemas/)
  })

  it('names enums and unions according to generalized.sum.type.support', () => {
    const properties = {
      'generalized.sum.type.support': 'true',
      'flatten.singleton.unions': 'false',
    }
    const data = read({ oneOf: [{ enum: ['a'] }] }, '"a"', properties)
    expect(data.schema?.name).toBe('connect_union_0')
    expect(data.schema?.field('connect_union_field_0')?.schema.parameters).toEqual({
      'org.apache.kafka.connect.data.Enum': '',
      'org.apache.kafka.connect.data.Enum.a': '0',
    })
    expect(write(data, { ...properties, ...VALIDATE })).toBe('"a"')
  })

  it('applies defaults, unless ignore.default.for.nullables keeps a null', () => {
    const schema = {
      properties: {
        a: { type: ['string', 'null'], default: 'x' },
        b: { properties: { n: I }, default: { n: 1 } },
      },
    }
    const keep = { 'ignore.default.for.nullables': 'true' }
    expect(write(read(schema, '{"a":null}'), keep)).toBe('{"a":"x","b":{"n":1}}')
    expect(write(read(schema, '{"a":null}', keep))).toBe('{"a":"x","b":{"n":1}}')
    expect(write(read(schema, '{"a":null}', keep), keep)).toBe('{"a":null,"b":{"n":1}}')
  })

  it('needs use.optional.for.nonrequired for a missing nested property', () => {
    const schema = { properties: { a: { properties: { b: S } } } }
    expect(write(read(schema, '{}'))).toBe('{}')
    expect(() => read(schema, '{"a":{}}')).toThrow(/#\/a\/b is missing.*use.optional/)
    const data = read(schema, '{"a":{}}', { 'use.optional.for.nonrequired': 'true' })
    expect([write(data), write(data, VALIDATE, schema)]).toEqual(['{"a":{"b":null}}', '{"a":{}}'])
  })

  it('matches the fields of another target by name', () => {
    const schema = structSchema({ price: decimalSchema(2), dropped: INT32 })
    const value = new Struct(schema, { price: new Decimal(150n, 2), dropped: 1 })
    const properties = { unit: { ...S, default: 'kg' }, price: { type: 'number' }, note: S }
    const target = { properties, additionalProperties: false }
    expect(write({ schema, value }, VALIDATE, target)).toBe('{"price":1.50,"unit":"kg"}')
    expect(() => write({ schema, value }, {}, { ...target, required: ['note'] })).toThrow(/"note"/)
  })

  it('gives a numeric decimal the scale of its schema without rounding', () => {
    const schema = formatOf(NUMERIC).schemaText(decimalSchema(2))
    expect(read(schema, '12.5').value).toEqual(new Decimal(1250n, 2))
    expect(read(schema, '12.501').value).toEqual(new Decimal(12_501n, 3))
  })

  it.each(['"1"', '1.5', '9223372036854775808', '1e999999999', 'null', '{', ''])(
    'rejects %j as an INT64',
    (json) => expect(() => read(I, json)).toThrow(DataError),
  )

  it('validates only with json.fail.invalid.schema', () => {
    const [target, data] = [
      { ...I, maximum: 1 },
      { schema: INT32, value: 2 },
    ]
    expect([write(data, {}, target), read(target, '2').value]).toEqual(['2', 2])
    expect(() => write(data, VALIDATE, target)).toThrow(DataError)
    expect(() => read(target, '2', VALIDATE)).toThrow('# must be <= 1')
  })

  it('rejects settings that it cannot honour', () => {
    expect(() => formatOf({ 'preserve.additional.properties': 'true' })).toThrow(/not supported/)
    expect(() => formatOf({ 'decimal.format': 'hex' })).toThrow(/decimal.format/)
  })
})
