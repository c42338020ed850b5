import { beforeAll, describe, expect, test } from 'vitest'
import {
  dateSchema,
  Decimal,
  decimalSchema,
  Instant,
  instantOfDay,
  timeSchema,
  timestampSchema,
} from '../../../connect/api/data/logical.ts'
import {
  INT32_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  structSchema,
  type SchemaOptions,
} from '../../../connect/api/data/schema.ts'
import { Struct } from '../../../connect/api/data/struct.ts'
import { isList, isMap, type Value } from '../../../connect/api/data/value.ts'
import { DataError } from '../../../connect/api/errors.ts'
import type { FileFormat } from '../../../connectors/storage/formats/file-format.ts'
import { present } from '../../../src/base/assert.ts'
import { hdfsFormat, s3Format, writeFile } from '../../support/connect/storage-files.ts'
import { readFiles, type FileContent, type StoredFile } from '../support/file-readers.ts'

const AVRO = 'io.confluent.connect.avro'
const OPTIONAL = { optional: true }
const files: (() => Promise<StoredFile>)[] = []
let contents: readonly FileContent[] = []

beforeAll(async () => {
  contents = await readFiles(await Promise.all(files.map((write) => write())))
})

/** Registers a file, so that one Python process reads the files of all tests. */
function register(write: () => Promise<StoredFile>): () => FileContent {
  const index = files.push(write) - 1
  return () => present(contents[index], 'the file')
}

function file(
  format: Promise<FileFormat>,
  schema: Schema | null,
  values: readonly Value[],
): () => FileContent {
  return register(async () => writeFile(await format, schema, values))
}

/** The form in which the readers return a value. */
function plain(value: Value): unknown {
  if (isList(value)) return value.map(plain)
  if (value instanceof Struct) {
    return Object.fromEntries(value.schema.fields.map(({ name }) => [name, plain(value.get(name))]))
  }
  if (!isMap(value)) return value
  const entries = [...value].map(([key, item]) => [key, plain(item)] as const)
  if (entries.every(([key]) => typeof key === 'string')) return Object.fromEntries(entries)
  return entries.map(([key, item]) => ({ key, value: item }))
}

function listOf(valueSchema: Schema, options: SchemaOptions = {}): Schema {
  return new Schema('ARRAY', { valueSchema, ...options })
}

function mapOf(keySchema: Schema, valueSchema: Schema, options: SchemaOptions = {}): Schema {
  return new Schema('MAP', { keySchema, valueSchema, ...options })
}

type Columns = Readonly<Record<string, readonly [Schema, ...Value[]]>>

/** Each column repeats its values. */
function table(columns: Columns, rowCount: number): [Schema, Struct[]] {
  const entries = Object.entries(columns)
  const fields = entries.map(([name, [schema]]) => ({ name, schema }))
  const schema = new Schema('STRUCT', { name: 'test.Row', fields })
  const rows = Array.from({ length: rowCount }, (_, row) => {
    const struct = new Struct(schema)
    for (const [name, [, ...values]] of entries)
      struct.put(name, values[row % values.length] ?? null)
    return struct
  })
  return [schema, rows]
}

const DECIMALS = ['0.00', '-0.01', '1.28', '123456789012345678901234567890.12'].map((text) =>
  Decimal.parse(text),
)
const SCALARS: Columns = {
  int8: [new Schema('INT8'), -128, 127],
  int16: [new Schema('INT16'), -32_768, 32_767],
  int32: [INT32_SCHEMA, -(2 ** 31), 2 ** 31 - 1, 0],
  int64: [new Schema('INT64'), -(2n ** 63n), 2n ** 63n - 1n, 2n ** 53n + 1n, 1_700_000_000_123_456],
  float32: [new Schema('FLOAT32'), Math.fround(0.1), 0, -0, Infinity, NaN],
  float64: [new Schema('FLOAT64'), 0.1, 5e-324, 0, -0, -Infinity, NaN],
  boolean: [new Schema('BOOLEAN'), true, false, false],
  string: [STRING_SCHEMA, '', 'Zoë 日本 😀', '\0"\n\\', '\ufeffmark'],
  bytes: [new Schema('BYTES'), Buffer.alloc(0), Buffer.from([0, 255, 10])],
  decimal: [decimalSchema(2), ...DECIMALS],
  fixedDecimal: [
    decimalSchema(2, {
      parameters: { 'connect.fixed.size': '16', 'connect.decimal.precision': '38' },
    }),
    ...DECIMALS,
  ],
  fixed: [
    new Schema('BYTES', { name: 'test.Pair', parameters: { 'connect.fixed.size': '2' } }),
    Buffer.from([0, 200]),
  ],
  date: [dateSchema(), instantOfDay(-719_162), instantOfDay(20_000)],
  time: [timeSchema(), new Instant(0), new Instant(86_399_999)],
  timestamp: [timestampSchema(), new Instant(-1), new Instant(2n ** 63n - 1n)],
  color: [
    new Schema('STRING', {
      name: 'test.Color',
      parameters: {
        [`${AVRO}.Enum`]: 'test.Color',
        [`${AVRO}.Enum.RED`]: 'RED',
        [`${AVRO}.Enum.BLUE`]: 'BLUE',
      },
    }),
    'BLUE',
    'RED',
  ],
}
const OPTIONAL_SCALARS: Columns = Object.fromEntries(
  Object.entries(SCALARS).map(([name, [schema, ...values]]) => [
    name,
    [schema.with(OPTIONAL), null, ...values],
  ]),
)

const POINT = structSchema({ x: optionalSchema('INT32') }, { name: 'test.Point' })
const MAYBE_POINT = POINT.with(OPTIONAL)
const point = (x: number | null, schema = POINT): Struct => new Struct(schema, { x })
const NESTED: Columns = {
  point: [MAYBE_POINT, null, point(null, MAYBE_POINT), point(1, MAYBE_POINT)],
  numbers: [listOf(INT32_SCHEMA, OPTIONAL), [1, 2], null, [], [3]],
  matrix: [listOf(listOf(STRING_SCHEMA)), [['a', 'b'], [], ['c']], [], [[]]],
  points: [listOf(POINT), [point(1), point(null)], []],
  prices: [listOf(decimalSchema(2)), DECIMALS, []],
  maps: [listOf(mapOf(STRING_SCHEMA, INT32_SCHEMA)), [new Map([['a', 1]]), new Map()], []],
  byName: [
    mapOf(STRING_SCHEMA, listOf(POINT, OPTIONAL), OPTIONAL),
    new Map<Value, Value>([
      ['__proto__', [point(2)]],
      ['', null],
      ['empty', []],
    ]),
    null,
    new Map(),
  ],
  byNumber: [mapOf(INT32_SCHEMA, optionalSchema('STRING')), new Map([[7, null]])],
  ['__proto__']: [optionalSchema('STRING'), 'own', null],
}
const NULL_ITEMS: Columns = {
  ...NESTED,
  gaps: [listOf(optionalSchema('INT64'), OPTIONAL), [null, 1], [null], [], null],
  maybePoints: [listOf(MAYBE_POINT), [null, point(null, MAYBE_POINT), point(3, MAYBE_POINT)]],
}

describe.each(['Avro', 'Parquet'])('%s files', (name) => {
  const cases = { SCALARS, OPTIONAL_SCALARS, NESTED, NULL_ITEMS }
  // Parquet uses dictionaries only for repeated values.
  for (const rowCount of [1, 7, 60]) {
    for (const [title, columns] of Object.entries(cases)) {
      const [schema, rows] = table(columns, rowCount)
      const read = file(s3Format(name), schema, rows)
      test(`preserve ${rowCount} rows of ${title}`, () => {
        expect(read().records).toEqual(rows.map(plain))
      })
    }
  }

  const defaults = structSchema({ n: new Schema('INT32', { optional: true, defaultValue: 5 }) })
  const optionalRow = defaults.with(OPTIONAL)
  const withDefault = file(hdfsFormat(name), optionalRow, [new Struct(optionalRow)])
  test('hold an optional struct, with defaults for its null fields', () => {
    expect(withDefault().records).toEqual([{ n: 5 }])
  })

  const pair = structSchema({ text: STRING_SCHEMA, n: INT32_SCHEMA })
  const afterErrors = register(async () => {
    const format = await s3Format(name)
    const chunks: Buffer[] = []
    const writer = format.createWriter((chunk) => chunks.push(chunk))
    const write = (value: Struct): void => writer.write(format.encode(value.schema, value))
    write(new Struct(pair, { text: 'first', n: 1 }))
    expect(() => write(new Struct(pair, { text: 'incomplete' }))).toThrow(DataError)
    expect(() => write(point(1))).toThrow(DataError)
    write(new Struct(pair.with({}), { text: 'last', n: 2 }))
    writer.finish()
    return { name: format.extension, bytes: Buffer.concat(chunks) }
  })
  test('stay valid after rejected records', () => {
    expect(afterErrors().records).toEqual([
      { text: 'first', n: 1 },
      { text: 'last', n: 2 },
    ])
  })
})

describe('codecs', () => {
  const [schema, rows] = table({ ...SCALARS, ...NESTED }, 12)
  const codecs = [
    ...['null', 'deflate', 'snappy'].map((codec) => ['Avro', codec, codec]),
    ...['snappy', 'gzip', 'brotli', 'zstd'].map((codec) => ['Parquet', codec, codec.toUpperCase()]),
    ['Parquet', 'none', 'UNCOMPRESSED'],
  ]
  for (const [name = '', codec = '', stored] of codecs) {
    const read = file(s3Format(name, { [`${name.toLowerCase()}.codec`]: codec }), schema, rows)
    test(`${name} with ${codec}`, () => {
      expect(read().codec).toBe(stored)
      expect(read().records).toEqual(rows.map(plain))
    })
  }
})

describe('large files', () => {
  const texts = Array.from({ length: 450 }, (_, index) => `${index}é`.repeat(2200))
  const [schema, rows] = table(
    { text: [STRING_SCHEMA, ...texts], list: [listOf(INT32_SCHEMA), [1, 2], []] },
    450,
  )
  const formats = {
    Avro: { 'avro.codec': 'snappy' },
    Parquet: {},
    Json: { 's3.compression.type': 'gzip' },
  }
  for (const [name, settings] of Object.entries(formats)) {
    const read = file(s3Format(name, settings), schema, rows)
    test(`${name} continues across blocks`, () => {
      expect(read().records).toEqual(rows.map(plain))
      expect(read().blocks > 1).toBe(name !== 'Json')
    })
  }
})

describe('Avro', () => {
  const [schema, rows] = table({ color: present(SCALARS['color'], 'color') }, 1)
  const settings = { 'enhanced.avro.schema.support': 'false', 'connect.meta.data': 'false' }
  const enhanced = file(s3Format('Avro'), schema, rows)
  const bare = file(s3Format('Avro', settings), schema, rows)
  test('writes enums and Connect metadata unless they are disabled', () => {
    expect(JSON.parse(enhanced().schema)).toMatchObject({
      'connect.name': 'test.Row',
      fields: [{ type: { type: 'enum', symbols: ['RED', 'BLUE'] } }],
    })
    expect(JSON.parse(bare().schema)).toEqual({
      type: 'record',
      name: 'Row',
      namespace: 'test',
      fields: [{ name: 'color', type: 'string' }],
    })
  })

  const bytes = file(s3Format('Avro'), new Schema('BYTES'), [Buffer.from('a'), Buffer.alloc(0)])
  const schemaless = file(s3Format('Avro'), null, [new Map([['id', 2n ** 60n]])])
  test('writes primitives, and schemaless values as Anything records', () => {
    expect(bytes().records).toEqual([Buffer.from('a'), Buffer.alloc(0)])
    expect(schemaless().records).toMatchObject([
      { string: null, map: [{ key: { string: 'id' }, value: { long: 2n ** 60n } }] },
    ])
  })
})

describe('Parquet', () => {
  const union = structSchema(
    { int: optionalSchema('INT32'), string: optionalSchema('STRING') },
    { name: `${AVRO}.Union`, optional: true },
  )
  const columns: Columns = {
    price: [decimalSchema(2), ...DECIMALS],
    tags: [listOf(STRING_SCHEMA), []],
    counts: [mapOf(STRING_SCHEMA, INT32_SCHEMA), new Map()],
    either: [union, new Struct(union, { int: 1 }), new Struct(union, { string: 'a' }), null],
  }
  const twoLevels = file(s3Format('Parquet'), ...table(columns, 3))
  const threeLevels = file(s3Format('Parquet'), ...table(NULL_ITEMS, 1))
  test("has parquet-avro's layout", () => {
    expect(twoLevels().schema.replaceAll(/\s+/g, ' ').trim()).toBe(
      [
        'required group test.Row {',
        'required binary price (Decimal(precision=64, scale=2));',
        'required group tags (List) { repeated binary array (String); }',
        'required group counts (Map) { repeated group key_value (Map) {',
        'required binary key (String); required int32 value; } }',
        'optional group either { optional int32 member0; optional binary member1 (String); } }',
      ].join(' '),
    )
    expect(twoLevels().records).toMatchObject([
      { either: { member0: 1, member1: null } },
      { either: { member0: null, member1: 'a' } },
      { either: null },
    ])
  })

  test('has three-level lists if any list can hold null', () => {
    expect(threeLevels().schema).toMatch(
      /numbers \(List\) \{\s+repeated group list \{\s+required int32 element;/,
    )
  })
})

describe('text and byte files', () => {
  const [schema, rows] = table(SCALARS, 2)
  const json = file(s3Format('Json', { 's3.compression.type': 'gzip' }), schema, rows)
  test('JSON holds every scalar type', () => {
    expect(json().records[1]).toEqual({
      int8: 127,
      int16: 32_767,
      int32: 2 ** 31 - 1,
      int64: 2n ** 63n - 1n,
      float32: 0,
      float64: 5e-324,
      boolean: false,
      string: 'Zoë 日本 😀',
      bytes: 'AP8K',
      decimal: '/w==',
      fixedDecimal: '/w==',
      fixed: 'AMg=',
      date: 20_000,
      time: 86_399_999,
      timestamp: 2n ** 63n - 1n,
      color: 'RED',
    })
  })

  const [nestedSchema, nestedRows] = table(NULL_ITEMS, 4)
  const nested = file(hdfsFormat('Json'), nestedSchema, nestedRows)
  test('JSON holds nested types', () => {
    const prices = ['AA==', '/w==', 'AIA=', expect.any(String) as unknown]
    expect(nested().records).toEqual(
      nestedRows.map((row, index) => ({
        ...(plain(row) as object),
        prices: index % 2 === 0 ? prices : [],
        byNumber: [[7, null]],
      })),
    )
  })

  const strings = file(hdfsFormat('String'), STRING_SCHEMA, ['Zoë 😀', ''])
  test('strings are UTF-8 lines', () => {
    expect(strings().records).toEqual(['Zoë 😀', ''])
  })

  // This record and its separator fill a chunk, so the last deflate block is empty.
  const chunk = Buffer.alloc(128 * 1024 - 1, 0xfe)
  for (const level of ['0', '9']) {
    const settings = { 's3.compression.type': 'gzip', 's3.compression.level': level }
    const read = file(s3Format('ByteArray', settings), null, [chunk])
    test(`bytes survive gzip level ${level}`, () => {
      const [bytes] = read().records as Buffer[]
      expect(bytes?.equals(Buffer.concat([chunk, Buffer.from('\n')]))).toBe(true)
    })
  }
})
