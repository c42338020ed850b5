import { describe, expect, test } from 'vitest'
import { Decimal, decimalSchema, Instant } from '../../../../connect/api/data/logical.ts'
import {
  INT32_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  structSchema,
} from '../../../../connect/api/data/schema.ts'
import { Struct } from '../../../../connect/api/data/struct.ts'
import type { Value } from '../../../../connect/api/data/value.ts'
import { defineConfig } from '../../../../connect/api/defined-config.ts'
import { DataError } from '../../../../connect/api/errors.ts'
import {
  checkS3Format,
  S3_FORMAT_SETTINGS,
} from '../../../../connectors/storage/formats/format-settings.ts'
import { hdfsFormat, s3Format, writeFile } from '../../../support/connect/storage-files.ts'

const GZIP = { 's3.compression.type': 'gzip' }
const ROW = structSchema({ text: STRING_SCHEMA })

test("files have the Java connectors' extensions", async () => {
  const formats = await Promise.all([
    s3Format('Avro', { 'avro.codec': 'snappy' }),
    s3Format('Json', GZIP),
    s3Format('ByteArray'),
    s3Format('ByteArray', { ...GZIP, 'format.bytearray.extension': '.raw' }),
    s3Format('Parquet'),
    ...['none', 'GZIP', 'brotli', 'zstd'].map((codec) =>
      s3Format('Parquet', { 'parquet.codec': codec }),
    ),
    ...['Avro', 'Json', 'Parquet', 'String'].map(hdfsFormat),
  ])
  expect(formats.map(({ extension }) => extension).join(' ')).toBe(
    '.avro .json.gz .bin .raw.gz .snappy.parquet .parquet .gz.parquet .br.parquet .zstd.parquet .avro .json .parquet .txt',
  )
})

test.each([
  ['Avro', { 'avro.codec': 'deflate' }],
  ['Json', GZIP],
  ['Parquet', {}],
])('%s is emitted in chunks, and is the same on a replay', async (name, settings) => {
  const count = name === 'Parquet' ? 45 : 5
  const rows = Array.from(
    { length: count },
    (_, index) => new Struct(ROW, { text: String(index % 10).repeat(100_000) }),
  )
  const first = writeFile(await s3Format(name, settings), ROW, rows)
  const second = writeFile(await s3Format(name, settings), ROW, rows)
  expect(first.chunks).toBeGreaterThan(2)
  expect(first.bytes.equals(second.bytes)).toBe(true)
})

test('a byte array separator keeps its white space, and may be empty', async () => {
  for (const separator of [' \t', '']) {
    const format = await s3Format('ByteArray', { 'format.bytearray.separator': separator })
    const { bytes } = writeFile(format, null, [Buffer.from('a'), Buffer.from('b')])
    expect(bytes.toString()).toBe(`a${separator}b${separator}`)
  }
})

describe('JSON', () => {
  test('json.decimal.format applies to structs', async () => {
    const schema = structSchema({ price: decimalSchema(2) })
    const row = new Struct(schema, { price: Decimal.parse('12345678901234567890.10') })
    const format = await s3Format('Json', { 'json.decimal.format': 'numeric' })
    expect(writeFile(format, schema, [row]).bytes.toString()).toBe(
      '{"price":12345678901234567890.10}\n',
    )
  })

  test('values outside a struct are written as Jackson does', async () => {
    const map = new Map<Value, Value>([
      [1, [2n ** 63n - 1n, 0.5, null, 'a\nb']],
      ['at', new Instant(5)],
      ['__proto__', Decimal.parse('1.50')],
    ])
    const { bytes } = writeFile(await s3Format('Json'), null, [map, 'text', Buffer.from('a'), null])
    expect(bytes.toString()).toBe(
      '{"1":[9223372036854775807,0.5,null,"a\\nb"],"at":5,"__proto__":1.50}\n"text"\n"YQ=="\nnull\n',
    )
  })
})

describe('encode throws DataError', () => {
  const empty = structSchema({})
  const recursive = structSchema(
    { next: structSchema({}, { name: 'Node', optional: true }) },
    { name: 'Node' },
  )
  const dashed = structSchema({ 'a-b': optionalSchema('INT32') })
  test.each<[string, Schema | null, Value, RegExp]>([
    ['ByteArray', STRING_SCHEMA, 'secret', /needs bytes, found java.lang.String/],
    ['ByteArray', null, null, /needs bytes, found null$/],
    ['String', INT32_SCHEMA, 1, /needs a string/],
    ['Json', null, new Map([[null, 1]]), /null key/],
    ['Json', ROW, new Struct(ROW), /required/],
    ['Avro', dashed, new Struct(dashed), /"a-b" is not a valid Avro name/],
    ['Parquet', null, new Map(), /needs a struct, found a value without a schema/],
    ['Parquet', STRING_SCHEMA, 'a', /needs a struct, found STRING/],
    ['Parquet', ROW.with({ optional: true }), null, /needs a struct, found a null value/],
    ['Parquet', null, null, /needs a struct, found a null value/],
    ['Parquet', empty, new Struct(empty), /has no fields/],
    ['Parquet', recursive, new Struct(recursive), /Node, which is recursive/],
  ])('%s, case %#', async (name, schema, value, message) => {
    const format = await (name === 'String' ? hdfsFormat(name) : s3Format(name))
    expect(() => format.encode(schema, value)).toThrow(DataError)
    expect(() => format.encode(schema, value)).toThrow(message)
  })

  test('unless invalid names are scrubbed', async () => {
    const format = await s3Format('Avro', { 'scrub.invalid.names': 'true' })
    expect(writeFile(format, dashed, [new Struct(dashed)]).bytes.includes('"a_b"')).toBe(true)
  })

  test('for too many Parquet fields', async () => {
    let schema = new Schema('INT32')
    for (let level = 0; level < 13; level += 1) {
      schema = structSchema({ a: schema, b: schema }, { name: `Level${level}` })
    }
    const format = await s3Format('Parquet')
    expect(() => format.encode(schema, new Struct(schema))).toThrow(/more than 10000 fields/)
  })
})

describe('settings', () => {
  test.each([
    ['avro.codec', 'bzip2'],
    ['parquet.codec', 'lzo'],
    ['format.class', 'io.confluent.connect.hdfs.avro.AvroFormat'],
    ['format.bytearray.extension', '/../x'],
  ])('reject %s=%s', (name, value) => {
    expect(() => s3Format('Avro', { [name]: value })).toThrow(name)
  })

  test('allow gzip only for JSON and byte arrays', () => {
    const values = defineConfig(S3_FORMAT_SETTINGS).read({
      'format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
      ...GZIP,
    })
    expect(checkS3Format(values)).toEqual([])
    expect(checkS3Format(values, 'io.confluent.connect.s3.format.avro.AvroFormat')).toMatchObject([
      { name: 's3.compression.type' },
    ])
  })
})
