import { describe, expect, it } from 'vitest'
import {
  dateSchema,
  Decimal,
  decimalSchema,
  Instant,
  timeSchema,
  timestampSchema,
} from '../../../../../connect/api/data/logical.ts'
import {
  INT16_SCHEMA,
  INT32_SCHEMA,
  INT64_SCHEMA,
  INT8_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  structSchema,
} from '../../../../../connect/api/data/schema.ts'
import { Struct } from '../../../../../connect/api/data/struct.ts'
import { isList, isMap, type Value } from '../../../../../connect/api/data/value.ts'
import { defineConfig } from '../../../../../connect/api/defined-config.ts'
import { DataError } from '../../../../../connect/api/errors.ts'
import { createProtobufFormat } from '../../../../../connectors/converters/protobuf/protobuf-format.ts'
import {
  PROTOBUF_SETTINGS,
  type ProtobufSettings,
} from '../../../../../connectors/converters/protobuf/protobuf-settings.ts'
import { parseProtobufSchema as parse } from '../../../../../platform/registry/formats/protobuf/protobuf-schema.ts'

type Settings = Partial<ProtobufSettings>

const PREFIX = Buffer.of(0, 0, 0, 0, 1)
const P3 = 'syntax = "proto3";'
const NAMESPACE = 'io.confluent.connect.protobuf'

const formatOf = (settings: Settings = {}) =>
  createProtobufFormat({ ...defineConfig(PROTOBUF_SETTINGS).read({}), ...settings })

function plain(value: Value): unknown {
  if (isList(value)) return value.map(plain)
  if (isMap(value)) return [...value].map((entry) => entry.map(plain))
  if (!(value instanceof Struct)) return value
  return Object.fromEntries(value.schema.fields.map(({ name }) => [name, plain(value.get(name))]))
}

function roundTrip(schema: Schema, value: Value, settings?: Settings) {
  const format = formatOf(settings)
  const text = format.schemaText(schema)
  const bytes = format.writer(schema, parse(text))(value, PREFIX)
  const result = format.reader(parse(text), 3)(bytes, PREFIX.length)
  return { text, bytes, schema: result.schema!, value: plain(result.value) }
}

function read(text: string, value: unknown, settings?: Settings, message?: string) {
  const source = parse(text)
  const payload = source.encode(value, { message })
  const result = formatOf(settings).reader(source, null)(payload, 0)
  return { payload, schema: result.schema!, value: result.value }
}

const arrayOf = (valueSchema: Schema): Schema => new Schema('ARRAY', { valueSchema })
const mapOf = (keySchema: Schema, valueSchema: Schema): Schema =>
  new Schema('MAP', { keySchema, valueSchema })

describe('writing Connect data as Protobuf', () => {
  it('generates nested messages, entries and tags as Confluent does', () => {
    const line = structSchema({ sku: STRING_SCHEMA })
    const schema = structSchema(
      { id: INT64_SCHEMA, lines: arrayOf(line), stock: mapOf(STRING_SCHEMA, INT32_SCHEMA) },
      { name: 'shop.Order' },
    )
    const value = new Struct(schema, {
      id: 2n ** 63n - 1n,
      lines: [new Struct(line, { sku: 'a' })],
      stock: new Map([['a', 0]]),
    })
    const result = roundTrip(schema, value)
    expect(result.text.replaceAll(/\s+/g, ' ')).toBe(
      `${P3} package shop; message Order { int64 id = 1; repeated ConnectDefault1 lines = 2; ` +
        'repeated ConnectDefault2Entry stock = 3; message ConnectDefault1 { string sku = 1; } ' +
        'message ConnectDefault2Entry { string key = 1; int32 value = 2; } } ',
    )
    expect([...result.bytes.subarray(0, 6)]).toEqual([...PREFIX, 0])
    expect(result.value).toEqual(plain(value))
    expect(result.schema).toMatchObject({ name: 'Order', version: 3 })
  })

  it.each<[Schema, Value]>([
    [INT8_SCHEMA, -128],
    [INT16_SCHEMA, 32_767],
    [INT64_SCHEMA, -(2n ** 63n)],
    [optionalSchema('FLOAT32'), 1.5],
    [optionalSchema('BYTES'), Buffer.of(1)],
    [STRING_SCHEMA, ''],
    [decimalSchema(4), Decimal.parse('-123456789012345678901234567890.1200')],
    [dateSchema(), new Instant(-86_400_000)],
    [timeSchema(), new Instant(86_399_999)],
    [timestampSchema(), new Instant(-1)],
    [timestampSchema(), new Instant(2n ** 63n - 1n)],
    [arrayOf(INT8_SCHEMA), [1, 2]],
    [mapOf(INT32_SCHEMA, arrayOf(STRING_SCHEMA)), new Map([[1, ['a']]])],
  ])('keeps a type and its value, as a field and as the root (%#)', (schema, value) => {
    const outer = structSchema({ field: schema })
    const result = roundTrip(outer, new Struct(outer, { field: value }))
    expect(result.value).toEqual({ field: plain(value) })
    expect(result.schema.field('field')?.schema.type).toBe(schema.type)
    expect(roundTrip(schema, value)).toMatchObject({
      value: plain(value),
      schema: { type: schema.type },
    })
  })

  it.each<[Settings, unknown, string]>([
    [{}, { a: 0, b: 7 }, ' int32 a = 1'],
    [{ 'ignore.default.for.nullables': true }, { a: 0, b: 0 }, ' int32 a = 1'],
    [{ 'optional.for.nullables': true }, { a: null, b: 7 }, 'optional int32 a = 1'],
    [{ 'wrapper.for.nullables': true }, { a: null, b: 7 }, 'google.protobuf.Int32Value a = 1'],
  ])('writes nulls and defaults with %j', (settings, expected, declaration) => {
    const schema = structSchema({
      a: optionalSchema('INT32'),
      b: optionalSchema('INT32').with({ defaultValue: 7 }),
    })
    const result = roundTrip(schema, new Struct(schema), settings)
    expect(result.value).toEqual(expected)
    expect(result.text).toContain(declaration)
  })

  it('rejects or scrubs invalid names', () => {
    const schema = structSchema({ '1st name': STRING_SCHEMA }, { name: 'db-1.Välue' })
    expect(() => formatOf().schemaText(schema)).toThrow('scrub.invalid.names=true')
    const result = roundTrip(schema, new Struct(schema, { '1st name': 'a' }), {
      'scrub.invalid.names': true,
    })
    expect(result.value).toEqual({ x1st_name: 'a' })
    expect(parse(result.text).name).toBe('db_1.V_C3_A4lue')
  })

  it('resolves clashes between names, tags and enum values', () => {
    const tagged = STRING_SCHEMA.with({ parameters: { [`${NAMESPACE}.Tag`]: '1' } })
    const enumOf = (name: string) =>
      STRING_SCHEMA.with({
        parameters: { [`${NAMESPACE}.Enum`]: name, [`${NAMESPACE}.Enum.ON`]: '1' },
      })
    const [first, second] = [INT32_SCHEMA, STRING_SCHEMA].map((n) =>
      structSchema({ n }, { name: 'Item' }),
    )
    const schema = structSchema({
      Item: first!,
      other: second!,
      a_b: tagged,
      aB: tagged,
      x: enumOf('X'),
      y: enumOf('Y'),
    })
    const items = { Item: new Struct(first!, { n: 1 }), other: new Struct(second!, { n: 's' }) }
    const value = new Struct(schema, { ...items, a_b: 'p', aB: 'q', x: 'ON', y: 'ON' })
    const result = roundTrip(schema, value)
    expect(result.value).toEqual(plain(value))
    expect(result.text).toContain('string a_b = 1')
  })

  it('matches the fields of another target by name', () => {
    const schema = structSchema({ id: INT32_SCHEMA, note: optionalSchema('STRING') }, { name: 'B' })
    const target = parse(`${P3} message A {} message B { string added = 1; sint64 id = 9; }`)
    const write = formatOf().writer(schema, target)
    expect(target.decode(write(new Struct(schema, { id: -4 }), Buffer.alloc(0)))).toEqual({
      added: '',
      id: -4,
    })
    expect(() => write(new Struct(schema, { id: 1, note: 'x' }), PREFIX)).toThrow(
      'B has no such field',
    )
    expect(() => formatOf().writer(schema, parse(`${P3} message B { B id = 1; }`))).toThrow(
      'Cannot write a Connect INT32 to B.id',
    )
  })

  it('throws DataError for data that Protobuf cannot hold', () => {
    const deep = Array.from({ length: 200 }).reduce<Schema>(
      (inner) => structSchema({ inner }),
      STRING_SCHEMA,
    )
    for (const schema of [null, arrayOf(arrayOf(STRING_SCHEMA)), deep]) {
      expect(() => formatOf().schemaText(schema)).toThrow(DataError)
    }
    expect(() => roundTrip(arrayOf(optionalSchema('STRING')), [null])).toThrow('contains null')
    expect(() => roundTrip(INT32_SCHEMA, 'x')).toThrow(DataError)
    expect(() => roundTrip(dateSchema(), 5)).toThrow(DataError)
  })
})

describe('reading Protobuf as Connect data', () => {
  const ORDER = `${P3} package shop; import "google/protobuf/wrappers.proto";
    message Order { uint64 id = 4; phase state = 2; map<string, fixed32> by_sku = 7; Address address = 8;
      oneof payment { string card = 5; google.protobuf.Int32Value points = 6; } }
    message Address { string city = 1; }
    enum phase { NEW = 0; PAID = 3; }`
  const order = {
    id: 2n ** 64n - 2n,
    state: 'PAID',
    by_sku: { a: 2 ** 32 - 1 },
    points: { value: 9 },
  }
  const common = { id: -2, state: 'PAID', by_sku: [['a', 2 ** 32 - 1]], address: null }
  const payment = { card: null, points: { value: 9 } }

  it.each<[Settings, unknown]>([
    [{}, { ...common, payment_0: payment }],
    [{ 'generate.index.for.unions': false }, { ...common, payment }],
    [{ 'flatten.unions': true }, { ...common, ...payment }],
    [{ 'int.for.enums': true }, { ...common, state: 3, payment_0: payment }],
    [{ 'wrapper.for.nullables': true }, { ...common, payment_0: { card: null, points: 9 } }],
    [{ 'generalized.sum.type.support': true }, { ...common, payment_0: payment }],
    [{ 'enhanced.protobuf.schema.support': true }, { ...common, payment_0: payment }],
  ])('applies %j, and writes the same bytes again', (settings, expected) => {
    const { payload, schema, value } = read(ORDER, order, settings)
    expect(plain(value)).toEqual(expected)
    expect(roundTrip(schema, value, settings).bytes.subarray(PREFIX.length)).toEqual(payload)
    expect(formatOf(settings).writer(schema, parse(ORDER))(value, Buffer.alloc(0))).toEqual(payload)
  })

  it('keeps tags, types and enum numbers in parameters', () => {
    const { schema } = read(ORDER, order)
    expect(
      schema.fields.map((field) => [field.name, field.schema.name, field.schema.parameters]),
    ).toEqual([
      ['payment_0', `${NAMESPACE}.Union.payment`, null],
      ['id', null, { [`${NAMESPACE}.Type`]: 'uint64', [`${NAMESPACE}.Tag`]: '4' }],
      [
        'state',
        'phase',
        {
          [`${NAMESPACE}.Enum`]: 'phase',
          [`${NAMESPACE}.Enum.NEW`]: '0',
          [`${NAMESPACE}.Enum.PAID`]: '3',
          [`${NAMESPACE}.Tag`]: '2',
        },
      ],
      ['by_sku', 'by_sku', { [`${NAMESPACE}.Tag`]: '7' }],
      ['address', 'Address', { [`${NAMESPACE}.Tag`]: '8' }],
    ])
    expect(read(ORDER, order, { 'enhanced.protobuf.schema.support': true }).schema.name).toBe(
      'shop.Order',
    )
    const generalized = read(ORDER, order, { 'generalized.sum.type.support': true }).schema
    expect(generalized.fields[0]?.schema.parameters).toEqual({
      'org.apache.kafka.connect.data.Union': 'payment',
    })
  })

  it("follows each record's message indexes", () => {
    expect(plain(read(ORDER, { city: 'Oslo' }, {}, 'Address').value)).toEqual({ city: 'Oslo' })
  })

  it('reads unset fields according to the settings', () => {
    expect(plain(read(ORDER, {}, { 'generate.struct.for.nulls': true }).value)).toMatchObject({
      address: { city: '' },
      payment_0: null,
    })
    const legacy = 'message A { optional int32 n = 1 [default = 5]; }'
    expect(plain(read(legacy, {}).value)).toEqual({ n: null })
    expect(plain(read(legacy, {}, { 'optional.for.proto2': false }).value)).toEqual({ n: 5 })
    const wrapper = `${P3} package google.protobuf; message BoolValue { bool value = 1; }`
    expect(read(wrapper, {}).value).toBe(false)
    expect(plain(read(wrapper, {}, { 'wrapper.for.raw.primitives': false }).value)).toEqual({
      value: false,
    })
  })

  it('keeps an enum number that the schema lacks', () => {
    const { payload, schema, value } = read(ORDER, { state: 8 })
    expect(plain(value)).toMatchObject({ state: 'UNKNOWN_ENUM_VALUE_phase_8' })
    expect(roundTrip(schema, value).bytes.subarray(PREFIX.length)).toEqual(payload)
  })

  it('pads a decimal to the declared scale, but never rounds it', () => {
    const text = `${P3} import "confluent/type/decimal.proto";
      message A { confluent.type.Decimal d = 1 [(confluent.field_meta).params = { key: "scale", value: "2" }]; }`
    const readScale = (scale: number) =>
      plain(read(text, { d: { value: Buffer.of(15), scale } }).value)
    expect(readScale(1)).toEqual({ d: Decimal.parse('1.50') })
    expect(readScale(3)).toEqual({ d: Decimal.parse('0.015') })
    expect(() => readScale(-(2 ** 31))).toThrow(DataError)
  })

  it('leaves a recursive message encoded', () => {
    const text = `${P3} message Node { int32 n = 1; repeated Node children = 2; }`
    const { payload, schema, value } = read(text, { n: 1, children: [{ n: 2, children: [{}] }] })
    expect(plain(value)).toEqual({ n: 1, children: [Buffer.of(8, 2, 18, 0)] })
    expect(formatOf().writer(schema, parse(text))(value, Buffer.alloc(0))).toEqual(payload)
  })

  it('throws DataError for a malformed payload and for a schema that grows exponentially', () => {
    expect(() => formatOf().reader(parse(ORDER), null)(Buffer.of(0, 42, 9), 0)).toThrow(DataError)
    const levels = Array.from(
      { length: 60 },
      (_, i) => `message M${i} { M${i + 1} a = 1; M${i + 1} b = 2; }`,
    )
    expect(() => read(`${P3} ${levels.join('')} message M60 {}`, {})).toThrow(
      'more than 50000 fields',
    )
  })
})
