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
  INT32_SCHEMA,
  INT64_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  structSchema,
} from '../../../../../connect/api/data/schema.ts'
import { sameSchema, sameValue, Struct } from '../../../../../connect/api/data/struct.ts'
import type { Value } from '../../../../../connect/api/data/value.ts'
import { defineConfig } from '../../../../../connect/api/defined-config.ts'
import { DataError } from '../../../../../connect/api/errors.ts'
import { jsonConverterPlugin } from '../../../../../connect/converters/json-converter.ts'
import { createAvroFormat } from '../../../../../connectors/converters/avro/avro-format.ts'
import { AVRO_SETTINGS } from '../../../../../connectors/converters/avro/avro-settings.ts'
import type { ConnectFormat } from '../../../../../connectors/converters/connect-format.ts'
import { parseAvroSchema } from '../../../../../platform/registry/formats/avro/avro-schema.ts'
import {
  avro,
  doubling,
  LINKED_LIST,
  record,
} from '../../../platform/registry/formats/avro/avro-samples.ts'

const PREFIX = Buffer.from([0, 0, 0, 0, 7])
const NO_METADATA = { 'connect.meta.data': 'false' }

function formatWith(properties: Record<string, string> = {}): ConnectFormat {
  return createAvroFormat(defineConfig(AVRO_SETTINGS).read(properties))
}

/** Writes Connect data, and returns the Avro schema, the plain value and the data read back. */
function write(schema: Schema | null, value: Value, format = formatWith()) {
  const parsed = parseAvroSchema(format.schemaText(schema), { isNew: true })
  const bytes = format.writer(schema, parsed)(value, PREFIX)
  expect(bytes.subarray(0, 5)).toEqual(PREFIX)
  return {
    json: JSON.parse(parsed.canonicalText) as unknown,
    plain: parsed.decode(bytes.subarray(5)),
    data: format.reader(parsed, null)(bytes, 5),
  }
}

function read(json: unknown, plain: unknown, format = formatWith()) {
  const parsed = avro(json)
  const { schema, value } = format.reader(parsed, 3)(parsed.encode(plain), 0)
  return { schema: schema!, value }
}

const mapOf = (keySchema: Schema, valueSchema: Schema): Schema =>
  new Schema('MAP', { keySchema, valueSchema })

describe('Connect to Avro', () => {
  it('preserves every type with its attributes', () => {
    const inner = structSchema({ a: INT32_SCHEMA }, { optional: true })
    const members: Record<string, readonly [Schema, Value]> = {
      int8: [new Schema('INT8', { defaultValue: 2, doc: 'Small', parameters: { k: 'v' } }), -128],
      int16: [optionalSchema('INT16'), null],
      int64: [new Schema('INT64', { defaultValue: 2n ** 63n - 1n }), -(2n ** 63n)],
      float: [new Schema('FLOAT32', { defaultValue: 0.5 }), 1.5],
      double: [new Schema('FLOAT64', { optional: true, defaultValue: 1 }), 0.1],
      flag: [new Schema('BOOLEAN'), false],
      text: [
        new Schema('STRING', { name: 'io.debezium.data.Json', version: 1 }),
        'é😀'.repeat(999),
      ],
      bytes: [new Schema('BYTES', { defaultValue: Buffer.from([255]) }), Buffer.from('x')],
      price: [
        decimalSchema(2, { defaultValue: Decimal.parse('1.28') }),
        new Decimal(10n ** 40n + 1n, 2),
      ],
      rounded: [decimalSchema(-2), new Decimal(-5n, -2)],
      date: [dateSchema(), new Instant(86_400_000)],
      time: [timeSchema(), new Instant(5)],
      at: [timestampSchema({ optional: true }), new Instant(2n ** 60n)],
      list: [new Schema('ARRAY', { valueSchema: inner }), [null, new Struct(inner, { a: 1 })]],
      other: [structSchema({ b: optionalSchema('STRING') }, { optional: true }), null],
      byName: [mapOf(STRING_SCHEMA, INT32_SCHEMA), new Map([['__proto__', 1]])],
      byId: [
        mapOf(INT32_SCHEMA, STRING_SCHEMA).with({ defaultValue: new Map([[1, 'a']]) }),
        new Map([[2, 'b']]),
      ],
      byLong: [mapOf(INT64_SCHEMA, INT32_SCHEMA), new Map([[3, 4]])],
    }
    const fields = Object.entries(members).map(([name, [schema]]) => ({ name, schema }))
    const schema = new Schema('STRUCT', { name: 'shop.All', version: 4, fields })
    const struct = new Struct(schema)
    for (const [name, [, value]] of Object.entries(members)) struct.put(name, value)
    const { data } = write(schema, struct)
    const changed = fields.filter(
      (each) => !sameSchema(each.schema, data.schema!.field(each.name)!.schema),
    )
    expect(changed).toEqual([])
    expect(sameValue(data.value, struct)).toBe(true)
  })

  it("prints Confluent's schema text", () => {
    const fields = {
      n: optionalSchema('INT8'),
      s: new Schema('STRING', { optional: true, defaultValue: 'x' }),
      p: decimalSchema(2),
    }
    expect(formatWith().schemaText(structSchema(fields))).toBe(
      '{"type":"record","name":"ConnectDefault","namespace":"io.confluent.connect.avro","fields":[' +
        '{"name":"n","type":["null",{"type":"int","connect.type":"int8"}],"default":null},' +
        '{"name":"s","type":[{"type":"string","connect.default":"x"},"null"],"default":"x"},' +
        '{"name":"p","type":{"type":"bytes","scale":2,"precision":64,"connect.version":1,"connect.parameters":{"scale":"2"},' +
        '"connect.name":"org.apache.kafka.connect.data.Decimal","logicalType":"decimal"}}]}',
    )
  })

  it('defines a struct once if an envelope uses it twice', () => {
    const row = structSchema({ id: INT64_SCHEMA }, { name: 'db.Value', optional: true })
    const envelope = structSchema({ before: row, after: row }, { name: 'db.Envelope' })
    const struct = new Struct(envelope, { after: new Struct(row, { id: 1 }) })
    const { json, plain, data } = write(envelope, struct)
    expect(json).toMatchObject({ fields: [{}, { type: ['null', 'Value'], default: null }] })
    expect(plain).toEqual({ before: null, after: { id: 1 } })
    expect(sameValue(data.value, struct)).toBe(true)
  })

  it('writes schemaless data as Anything', () => {
    const json = jsonConverterPlugin.create({ 'schemas.enable': 'false' }, 'value')
    const text = '{"a":[1,2.0,null,"x",true,9007199254740993],"b":{"c":1.0}}'
    const { json: schema, data } = write(null, json.toConnectData('t', Buffer.from(text)).value)
    expect(schema).toMatchObject({ name: 'Anything' })
    expect(String(json.fromConnectData('t', data.schema, data.value))).toBe(text)
    expect(() => write(null, new Instant(1))).toThrow(DataError)
  })

  it('replaces null with the default unless ignore.default.for.nullables is set', () => {
    const schema = structSchema({ a: new Schema('INT32', { optional: true, defaultValue: 5 }) })
    const ignoring = formatWith({ 'ignore.default.for.nullables': 'true' })
    expect(write(schema, new Struct(schema)).plain).toEqual({ a: 5 })
    expect(write(schema, new Struct(schema), ignoring).plain).toEqual({ a: null })
  })

  it('scrubs invalid names on request', () => {
    const schema = structSchema({ '1 a/b': INT32_SCHEMA }, { name: 'my-db.my-table' })
    const struct = new Struct(schema, { '1 a/b': 1 })
    expect(() => write(schema, struct)).toThrow('scrub.invalid.names=true')
    expect(write(schema, struct, formatWith({ 'scrub.invalid.names': 'true' }))).toMatchObject({
      json: { name: 'my_table', namespace: 'my_db' },
      plain: { x1_a_2Fb: 1 },
    })
  })

  it('writes optional string keys as an Avro map on request', () => {
    const schema = mapOf(optionalSchema('STRING'), INT32_SCHEMA)
    const allowing = formatWith({ 'allow.optional.map.keys': 'true' })
    expect(write(schema, new Map([[null, 1]])).plain).toEqual([{ key: null, value: 1 }])
    expect(write(schema, new Map([['a', 1]]), allowing).plain).toEqual({ a: 1 })
    expect(() => write(schema, new Map([[null, 1]]), allowing)).toThrow(DataError)
  })

  it('writes top-level bytes without a length', () => {
    const { plain, data } = write(new Schema('BYTES'), Buffer.from('ab'))
    expect([plain, data.value]).toEqual([Buffer.from('ab'), Buffer.from('ab')])
  })

  it('rejects invalid data and conflicting names', () => {
    const schema = structSchema({ a: INT32_SCHEMA }, { name: 'S' })
    const other = structSchema({ b: INT32_SCHEMA }, { name: 'S' })
    expect(() => write(schema, new Struct(schema))).toThrow('at a: a required value is null')
    expect(() => write(schema, new Struct(other))).toThrow('declared schema')
    expect(() => write(INT32_SCHEMA, 2 ** 31)).toThrow(DataError)
    expect(() => formatWith().schemaText(structSchema({ schema, other }))).toThrow('named S')
  })
})

describe('writing with a registered schema', () => {
  const schema = structSchema({ id: INT32_SCHEMA, state: STRING_SCHEMA, dropped: STRING_SCHEMA })
  const struct = new Struct(schema, { id: 1, state: 'B', dropped: '' })
  const target = avro(
    record(
      'Other',
      ['added', 'long', { default: 9 }],
      ['state', { type: 'enum', name: 'E', symbols: ['A', 'B'] }],
      ['key', ['null', 'string', 'long'], { aliases: ['id'] }],
    ),
  )

  it.each([
    [schema, struct],
    [
      null,
      new Map<Value, Value>([
        ['state', 'B'],
        ['key', 1],
      ]),
    ],
  ])('matches fields by name and adds defaults (%#)', (schema, value) => {
    const bytes = formatWith().writer(schema, target)(value, PREFIX)
    expect(target.decode(bytes.subarray(5))).toEqual({ added: 9, state: 'B', key: 1 })
  })

  it.each([
    ['at x: the struct lacks this field', schema, record('R', ['x', 'int'])],
    ['at id: Schema{INT32} cannot be written as string', schema, record('R', ['id', 'string'])],
    ['timestamp-micros', timestampSchema(), { type: 'long', logicalType: 'timestamp-micros' }],
    ['another scale', decimalSchema(2), { type: 'bytes', logicalType: 'decimal', precision: 5 }],
  ])('fails with "%s"', (message, schema, json) => {
    expect(() => formatWith().writer(schema, avro(json))).toThrow(message)
  })
})

describe('Avro to Connect', () => {
  const fixedDecimal = (name: string, size: number): object => ({
    type: 'fixed',
    name,
    size,
    logicalType: 'decimal',
    precision: 4,
    scale: 1,
  })
  const state = { type: 'enum', name: 'State', doc: 'States', symbols: ['A', 'B'], default: 'A' }
  const fields = [
    ['state', state, { doc: 'The state', default: 'B' }],
    ['hash', { type: 'fixed', name: 'Hash', size: 2 }],
    ['choice', ['null', 'int', 'string', 'State', record('Box', ['n', 'long'])], { default: null }],
    ['either', ['string', 'int'], { default: 'x' }],
    ['box', 'Box', { default: { n: 1 } }],
  ] as const
  const json = { ...record('shop.R', ...fields), doc: 'A record' }
  const plain = { state: 'A', hash: Buffer.from('ab'), choice: { n: 2 }, either: 1, box: { n: 3 } }

  it.each(['enhanced.avro.schema.support', 'generalized.sum.type.support'])(
    'keeps the schema and value on the way back with %s',
    (setting) => {
      const format = formatWith({ [setting]: 'true' })
      const { schema, value } = read(json, plain, format)
      const written = write(schema, value, format)
      expect(written.json).toMatchObject(JSON.parse(avro(json).canonicalText) as object)
      expect(written.plain).toEqual(plain)
      const symbol = read(json, { ...plain, choice: { 'shop.State': 'B' } }, format)
      expect(format.writer(symbol.schema, avro(json))(symbol.value, Buffer.alloc(0))).toEqual(
        avro(json).encode({ ...plain, choice: { 'shop.State': 'B' } }),
      )
    },
  )

  it('gives JsonConverter data that it can write and read, despite struct defaults', () => {
    const optional = ['optional', ['int', 'string', 'null'], { default: 7 }] as const
    const { schema, value } = read(record('R', ...fields, optional), { ...plain, optional: null })
    const converter = jsonConverterPlugin.create({ 'schemas.enable': 'true' }, 'value')
    const bytes = converter.fromConnectData('t', schema, value)
    expect(JSON.parse(String(bytes))).toMatchObject({
      payload: { either: { int: 1 }, box: { n: 3 }, optional: { int: 7 } },
    })
    const struct = converter.toConnectData('t', bytes).value as Struct
    expect((struct.get('box') as Struct).get('n')).toBe(3)
  })

  it('maps unions to structs and enums to strings', () => {
    const { schema, value } = read(json, plain)
    const choice = (value as Struct).get('choice') as Struct
    expect(schema).toMatchObject({ name: 'shop.R', version: 3 })
    expect(choice.schema).toMatchObject({
      name: 'io.confluent.connect.avro.Union',
      isOptional: true,
    })
    expect(choice.schema.fields.map(({ name }) => name)).toEqual(['int', 'string', 'State', 'Box'])
    expect((choice.get('Box') as Struct).get('n')).toBe(2)
    expect(schema.field('state')?.schema).toMatchObject({
      type: 'STRING',
      defaultValue: 'B',
      parameters: {
        'io.confluent.connect.avro.Enum': 'shop.State',
        'io.confluent.connect.avro.Enum.A': 'A',
      },
    })
  })

  it('keeps fixed decimals of different sizes', () => {
    const prices = { a: '-1.5', b: '2.5' }
    const { schema, value } = read(
      record('R', ['a', fixedDecimal('A', 2)], ['b', fixedDecimal('B', 8)]),
      prices,
    )
    expect((value as Struct).get('a')).toEqual(Decimal.parse('-1.5'))
    expect(write(schema, value).plain).toEqual(prices)
  })

  it('applies discard.type.doc.default and flatten.singleton.unions', () => {
    const discarding = formatWith({ 'discard.type.doc.default': 'true' })
    const unflattened = formatWith({ 'flatten.singleton.unions': 'false' })
    expect(read(json, plain, discarding).schema.field('state')?.schema.doc).toBe('The state')
    expect(read(['int'], 1).schema.type).toBe('INT32')
    expect(read(['int'], 1, unflattened).schema.type).toBe('STRUCT')
  })

  it('reads a record whose name is a property of Object', () => {
    const { value } = read(record('constructor', ['__proto__', 'int', { default: 1 }]), {})
    expect((value as Struct).get('__proto__')).toBe(1)
  })

  it('resolves references', () => {
    const imports = [{ name: 'Box', text: JSON.stringify(record('Box', ['n', 'int'])) }]
    const source = avro(record('R', ['box', 'Box']), { imports })
    const { value } = formatWith().reader(source, null)(source.encode({ box: { n: 1 } }), 0)
    expect(((value as Struct).get('box') as Struct).get('n')).toBe(1)
  })

  it.each([1, 2, 100])('unrolls a recursive record with %i levels, and restores it', (length) => {
    const format = formatWith(NO_METADATA)
    const list = Array.from({ length }).reduce((next, _, id) => ({ id, next }), null)
    const { schema, value } = read(LINKED_LIST, list, format)
    expect(write(schema, value, format)).toMatchObject({ json: LINKED_LIST, plain: list })
  })

  it.each([
    ['more than 20000 parts', doubling(40, 'int'), ''],
    ['500 levels', LINKED_LIST, '0002'.repeat(10_000)],
    ['at id: the payload is truncated', LINKED_LIST, ''],
    ['too many values', { type: 'array', items: record('Empty') }, 'feffffff0f'],
    ['no null type', 'null', ''],
    ['expected INT8, found 128', { type: 'int', 'connect.type': 'int8' }, '8002'],
    ['connect.version must be an integer', { type: 'int', 'connect.version': 'x' }, '00'],
  ])('fails with "%s"', (message, json, hex) => {
    const attempt = (): unknown => formatWith().reader(avro(json), null)(Buffer.from(hex, 'hex'), 0)
    expect(attempt).toThrow(DataError)
    expect(attempt).toThrow(message)
  })
})
