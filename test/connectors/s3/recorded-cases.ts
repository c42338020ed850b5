// Inputs that were run on Confluent's S3 sink. The results are in recorded-results.jsonl.
import type { RecordToProduce } from '../../../fixture/options/topic-options.ts'
import type { RecordedCase } from '../support/recorded-connector.ts'

/** Null removes a default setting. */
type Settings = Readonly<Record<string, string | null>>
/** A schema in JsonConverter's format. */
type JsonSchema = Readonly<Record<string, unknown>>
/** A schema, and values as JSON text. */
type Column = readonly [JsonSchema, ...string[]]

export interface S3Case extends RecordedCase {
  readonly settings: Settings
  readonly records: readonly RecordToProduce[]
}

const FORMATS = ['Json', 'Avro', 'Parquet']
const TIME_MS = 1_700_000_000_000
const HOUR_MS = 3_600_000
const CONNECT = 'org.apache.kafka.connect'
const JSON_CONVERTER = `${CONNECT}.json.JsonConverter`
const SCHEMALESS = { 'value.converter.schemas.enable': 'false' }
const STRINGS = { 'value.converter': `${CONNECT}.storage.StringConverter` }
const BYTES = { 'value.converter': `${CONNECT}.converters.ByteArrayConverter` }
const DLQ = { 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.replication.factor': '1' }
const IGNORE_NULLS = { 'behavior.on.null.values': 'ignore' }

const format = (name: string, prefix = '') => ({
  [`${prefix}format.class`]: `io.confluent.connect.s3.format.${name.toLowerCase()}.${name}Format`,
})
const keys = (name: string) => ({ 'store.kafka.keys': 'true', ...format(name, 'keys.') })
const headers = (name: string) => ({ 'store.kafka.headers': 'true', ...format(name, 'headers.') })
const partitioner = (name: string) => ({
  'partitioner.class': `io.confluent.connect.storage.partitioner.${name}Partitioner`,
})
const byField = (names: string) => ({ ...partitioner('Field'), 'partition.field.name': names })
const HOURLY = { ...partitioner('Hourly'), locale: 'en', 'timestamp.extractor': 'Record' }
const BY_TIME_FIELD = { ...HOURLY, 'timestamp.extractor': 'RecordField', 'timestamp.field': 'v' }
const byPattern = (pattern: string, durationMs = 1) => ({
  ...HOURLY,
  ...partitioner('TimeBased'),
  'path.format': pattern,
  'partition.duration.ms': String(durationMs),
})
const transform = (type: string, settings: Settings) => ({
  transforms: 't',
  'transforms.t.type': `${CONNECT}.transforms.${type}`,
  ...Object.fromEntries(
    Object.entries(settings).map(([key, text]) => [`transforms.t.${key}`, text]),
  ),
})

const INT = { type: 'int32' }
const LONG = { type: 'int64' }
const FLOAT = { type: 'float' }
const TEXT = { type: 'string' }
const logical = (name: string, type: string) => ({
  type,
  name: `${CONNECT}.data.${name}`,
  version: 1,
})
const decimal = (scale: number, more = {}) => ({
  ...logical('Decimal', 'bytes'),
  parameters: { scale: String(scale), ...more },
})
const DATE = logical('Date', 'int32')
const TIMESTAMP = logical('Timestamp', 'int64')
const optional = (schema: JsonSchema) => ({ ...schema, optional: true })
const list = (items: JsonSchema) => ({ type: 'array', items })
const map = (key: JsonSchema, values: JsonSchema) => ({ type: 'map', keys: key, values })
const struct = (fields: Record<string, JsonSchema>, more = {}) => ({
  type: 'struct',
  fields: Object.entries(fields).map(([field, schema]) => ({ field, ...schema })),
  ...more,
})

const typed = (schema: JsonSchema, payload: string) =>
  `{"schema":${JSON.stringify(schema)},"payload":${payload}}`
const bare = (...[schema, ...values]: Column) => values.map((value) => typed(schema, value))
const rows = (...[schema, ...values]: Column) =>
  values.map((value) => typed(struct({ v: schema }), `{"v":${value}}`))
const versioned = (
  version: number | undefined,
  fields: Record<string, JsonSchema>,
  payload: string,
) => typed(struct(fields, { name: 'Row', version }), payload)
const ROW = typed(struct({ v: INT }), '{"v":1}')
const NULL = { key: 'gone', value: null }
const at = (...times: number[]) => times.map((timestampMs) => ({ value: ROW, timestampMs }))
const keyed = (...texts: (string | null)[]) => texts.map((key) => ({ key, value: ROW }))

const COLUMNS: Record<string, Column> = {
  int8: [{ type: 'int8' }, '-128', '127'],
  int64: [LONG, '9007199254740993', '-9223372036854775808'],
  float32: [FLOAT, '19.99', '1e10', '-0.0', '1.4e-45', '16777217', '1e39'],
  float64: [{ type: 'double' }, '19.99', '2', '1e7', '0.0001', '1e400'],
  string: [TEXT, '""', '"é😀\\u0000\\u001f\\u007f\\u2028/\\n"'],
  surrogate: [TEXT, '"a\\ud800b"'],
  bytes: [{ type: 'bytes' }, '""', '"AP8K"'],
  decimal: [decimal(2), '"AMg="', '"/w=="', '"AA=="'],
  'negative-scale': [decimal(-2), '"AQ=="'],
  'large-scale': [decimal(70), '"AQ=="'],
  date: [DATE, '-141428', '20000'],
  time: [logical('Time', 'int32'), '0', '86399999'],
  timestamp: [TIMESTAMP, '-1', '253402300800000'],
  default: [{ ...optional(FLOAT), default: 19.99 }, 'null', '1'],
  'null-items': [list(optional(FLOAT)), '[null,19.99]', '[]'],
  'nested-lists': [list(list(INT)), '[[1],[]]'],
  'string-map': [map(TEXT, FLOAT), '{"zebra":19.99,"b":1,"10":2,"2":3}'],
  'float-map': [map(FLOAT, TEXT), '[[19.99,"a"]]'],
  'date-map': [map(TIMESTAMP, TEXT), '[[1700000000000,"a"]]'],
  'empty-struct': [struct({}), '{}'],
  'struct-list': [list(struct({ a: INT })), '[{"a":1}]'],
}

export const CASES: S3Case[] = []

/** The cases in which strict mode names a difference instead of giving the Java connector's result. */
const DIFFERENCES: Record<string, string> = {
  'parquet-enum-dlq': 'not a symbol',
  'null-header-dlq': 'still writes its value',
  'time-field-nanoseconds': 'six or more digits',
}

/** The documented differences that strict mode does not report. The records are the same. */
export const SAME_RECORDS_ONLY = [
  // The order of a map's entries
  'json-string-map',
  'bare-json-string-map',
  'document-inserted-time',
  // The start of rotate.interval.ms
  'interval-bad-first-dlq',
]

function add(title: string, settings: Settings, given: readonly (string | RecordToProduce)[]) {
  const name = title.toLowerCase()
  const records = given.map((each) => ({
    timestampMs: TIME_MS,
    ...(typeof each === 'string' ? { value: each } : each),
  }))
  CASES.push({ name, settings, records, difference: DIFFERENCES[name] })
}

// Types and formats
for (const [type, column] of Object.entries(COLUMNS)) {
  // fastavro cannot read a decimal with such a scale, whichever sink has written it.
  const formats = type.endsWith('-scale') ? ['Json', 'Parquet'] : FORMATS
  for (const name of formats) add(`${name}-${type}`, format(name), rows(...column))
  add(`bare-json-${type}`, {}, bare(...column))
}
for (const name of FORMATS) {
  const settings = format(name)
  const documents = ['{"b":1.0,"a":[2.0,null,19.99],"id":9007199254740993}', '2.0', '"a"', '[]']
  const spaced = typed(struct({ 'a b': INT }), '{"a b":1}')
  add(`${name}-schemaless`, { ...settings, ...SCHEMALESS }, documents)
  add(`${name}-string-dlq`, { ...settings, ...STRINGS, ...DLQ }, ['{"a":1}'])
  add(`${name}-field-name-dlq`, { ...settings, ...DLQ }, [spaced, ROW])
  add(`${name}-optional-row`, settings, bare(optional(struct({ v: INT })), '{"v":1}'))
  add(`${name}-schema-name`, settings, bare(struct({ v: INT }, { name: 'my-db.Row' }), '{"v":1}'))
  add(`${name}-keys-dlq`, { ...keys(name), ...DLQ }, keyed('a', null, 'a'))
  add(
    `${name}-key-schemas`,
    { ...keys(name), 'key.converter': JSON_CONVERTER },
    keyed(typed(INT, '1'), typed(TEXT, '"a"')),
  )
  add(`${name}-headers`, headers(name), [
    {
      value: ROW,
      headers: { a: '19.99', b: '007', c: '[1, "a"]', d: '2023-01-02', e: '', f: '1.10' },
    },
  ])
}
add(
  'numeric-decimal',
  { 'json.decimal.format': 'numeric' },
  rows(decimal(9), '"AQ=="', '"dzWUAA=="'),
)
add('cast-float32', { ...SCHEMALESS, ...transform('Cast$Value', { spec: 'v:float32' }) }, [
  '{"v":19.99}',
])
add('cast-whole-float32', { ...SCHEMALESS, ...transform('Cast$Value', { spec: 'float32' }) }, [
  '19.99',
])
add(
  'float-key',
  { ...keys('Json'), 'key.converter': JSON_CONVERTER, 'key.converter.schemas.enable': 'false' },
  keyed('2.0'),
)
add('bytes-separator', { ...format('ByteArray'), ...BYTES, 'format.bytearray.separator': ' |\t' }, [
  'a',
  '',
  'b\n',
])
add('bytes-of-string-dlq', { ...format('ByteArray'), ...STRINGS, ...DLQ }, ['a'])
add(
  'bytes-without-extension',
  { ...format('ByteArray'), ...BYTES, 'format.bytearray.extension': '' },
  ['a'],
)
add('gzip-keys', { 's3.compression.type': 'gzip', ...keys('Json') }, keyed('a'))
add(
  'null-header-dlq',
  { ...headers('Json'), ...DLQ },
  ['a', null, 'b'].map((h) => ({ value: ROW, headers: { h } })),
)

// Partitioners
for (const type of ['int8', 'int64', 'float32', 'decimal', 'date', 'timestamp']) {
  add(`field-${type}-dlq`, { ...byField('v'), ...DLQ }, rows(...COLUMNS[type]!))
}
add('field-text', byField('v'), rows(optional(TEXT), '"a b+é=100%"', 'null', '""', '"null"'))
add('field-slash', byField('v'), rows(TEXT, '"2023/01"'))
add(
  'field-nested',
  byField('v.a,v.b'),
  rows(optional(struct({ a: INT, b: { type: 'boolean' } })), '{"a":1,"b":true}', 'null'),
)
add('field-missing-dlq', { ...byField('other'), ...DLQ }, [ROW])
add('field-schemaless-dlq', { ...byField('v'), ...SCHEMALESS, ...DLQ }, ['{"v":1}'])
add(
  'field-open-files',
  { ...byField('v'), 'partitioner.max.open.files': '2' },
  rows(INT, '1', '2', '1', '3', '1', '2'),
)
for (const type of ['int8', 'date', 'timestamp', 'float64']) {
  add(`time-field-${type}`, BY_TIME_FIELD, rows(...COLUMNS[type]!))
}
add(
  'time-field-iso',
  BY_TIME_FIELD,
  rows(TEXT, '"2023-11-14T22:13:20.123456+05:30"', '"2023-W05-2"', '"20231114"', '"2023-11-14T07"'),
)
add('time-field-space', BY_TIME_FIELD, rows(TEXT, '"2023-11-14 22:13:20"'))
add('time-field-units', BY_TIME_FIELD, rows(LONG, '1700000000', '1700000000000000'))
add('time-field-nanoseconds', BY_TIME_FIELD, rows(LONG, '1700000000000000000'))
add('time-field-missing-dlq', { ...BY_TIME_FIELD, ...SCHEMALESS, ...DLQ }, ['{}', '{"v":1.5}'])
add('time-field-of-string-dlq', { ...BY_TIME_FIELD, ...STRINGS, ...DLQ }, ['a'])
for (const timezone of [
  'Asia/Kathmandu',
  'America/New_York',
  'utc',
  'GMT+2',
  'PST',
  '+02:00',
  'europe/paris',
]) {
  const name = `zone-${timezone.replaceAll(/[\W_]+/g, '-')}`
  add(
    name,
    { ...byPattern('YYYYMMddHHZ', HOUR_MS), timezone },
    at(1_699_162_200_000, 1_699_165_800_000),
  )
}
for (const locale of ['en-US', 'de', 'US']) {
  add(`locale-${locale}`, { ...byPattern('MMM/MMMM/EEE/a'), locale }, at(TIME_MS))
}
add('pattern-week', byPattern("xxxx/'w'ww/e/DDD/yy/kk/SS/"), at(1_672_531_200_123))
add('pattern-unquoted', byPattern('year=YYYY'), at(TIME_MS))
add('schema-affix', { 's3.schema.partition.affix.type': 'SUFFIX' }, [
  ROW,
  versioned(1, { v: INT }, '{"v":2}'),
  ROW,
])

// Rotation and order
const INTERVAL = { ...HOURLY, 'rotate.interval.ms': '1000' }
const UNORDERED = at(TIME_MS, TIME_MS + 999, TIME_MS - HOUR_MS, TIME_MS + 1000, TIME_MS + 5)
add('interval', INTERVAL, UNORDERED)
add('interval-same-files', { ...INTERVAL, 'rotate.file.on.partition.change': 'false' }, UNORDERED)
add(
  'flush-across-directories',
  { ...byField('v'), 'flush.size': '3' },
  rows(INT, '1', '2', '1', '2', '2'),
)
const V1 = versioned(1, { v: FLOAT }, '{"v":19.99}')
const V2 = versioned(
  2,
  { v: { type: 'double' }, w: { ...TEXT, default: 'd' } },
  '{"v":2.5,"w":"x"}',
)
for (const mode of ['NONE', 'BACKWARD', 'FORWARD']) {
  add(`evolution-${mode}`, { 'schema.compatibility': mode }, [V1, V2, V1, V2])
}
const BACKWARD = { 'schema.compatibility': 'BACKWARD' }
add('evolution-unversioned-dlq', { ...BACKWARD, ...DLQ }, [ROW, ...rows(LONG, '2'), ROW])
add(
  'evolution-avro-keys',
  { ...BACKWARD, ...keys('Avro') },
  [V2, V1].map((value) => ({ key: 'a', value })),
)
add('evolution-schemaless', {}, [ROW, '{"schema":null,"payload":{"v":2}}', ROW])

// Null values and settings
const WRITE_NULLS = { 'behavior.on.null.values': 'write', ...keys('Json') }
add('null-fail-dlq', DLQ, [NULL, ROW])
add('null-ignore-dlq', { ...IGNORE_NULLS, ...DLQ }, [NULL, ROW])
add('null-ignore-error-log', { ...IGNORE_NULLS, 'errors.log.enable': 'true' }, [NULL, ROW])
add('null-write', { ...WRITE_NULLS, ...INTERVAL }, [...keyed('a'), NULL, ...keyed('b'), NULL])
add('topic-of-tombstones', {}, [ROW])
add('routed', transform('RegexRouter', { regex: '.*', replacement: 'other' }), [ROW])
const SETTINGS: Record<string, Settings> = {
  delimiters: { 'directory.delim': '_', 'file.delim': '#', 'topics.dir': '' },
  'no-padding': { 'filename.offset.zero.pad.width': '0' },
  'no-storage-class': { 'storage.class': null },
  'flush-zero': { 'flush.size': '0' },
  'unknown-region': { 's3.region': 'local' },
  tags: { 's3.object.tagging': 'true', 's3.object.tagging.key.value.pairs': 'a:b:c,d:e' },
  'empty-tag': { 's3.object.tagging': 'true', 's3.object.tagging.key.value.pairs': 'a:' },
}
for (const [name, settings] of Object.entries(SETTINGS))
  add(`setting-${name}`, settings, [ROW, ROW])

// Rarer schemas, and combinations of features
const AVRO = 'io.confluent.connect.avro'
const MORE_COLUMNS: Record<string, Column> = {
  enum: [
    {
      ...TEXT,
      name: 'a.Color',
      parameters: { [`${AVRO}.Enum`]: 'a.Color', [`${AVRO}.Enum.RED`]: 'RED' },
    },
    '"RED"',
    '"BLUE"',
    '"RED"',
  ],
  'wrong-scale': [decimal(2), '1.5', '1.25'],
  precision: [decimal(2, { 'connect.decimal.precision': '4' }), '12.34'],
  'decimal-default': [{ ...decimal(2), default: 'AMg=' }, 'null'],
  'timestamp-default': [{ ...optional(TIMESTAMP), default: 5 }, 'null'],
  'same-names': [
    struct({ a: struct({ x: INT }, { name: 'P' }), b: struct({ y: TEXT }, { name: 'P' }) }),
    '{"a":{"x":1},"b":{"y":"z"}}',
  ],
  'unicode-field': [struct({ größe: INT }), '{"größe":1}'],
  'digit-field': [struct({ '1st': INT }), '{"1st":1}'],
  'optional-keys': [map(optional(TEXT), optional(LONG)), '{"q":null,"b":1}'],
  'integer-keys': [map(INT, TEXT), '[[20,"a"],[3,"b"]]'],
  'micro-timestamp': [
    { ...LONG, name: 'io.debezium.time.MicroTimestamp', version: 1, doc: 'd' },
    '1700000000123456',
  ],
}
for (const [type, column] of Object.entries(MORE_COLUMNS)) {
  for (const name of FORMATS)
    add(`${name}-${type}-dlq`, { ...format(name), ...DLQ }, rows(...column))
}
const DOCUMENT =
  '{"id":1,"customer":{"name":"a","age":2.50},"lines":[{"sku":"x","n":1e2}],"7":null}'
const SCHEMALESS_KEYS = { 'key.converter': JSON_CONVERTER, 'key.converter.schemas.enable': 'false' }
add('document', SCHEMALESS, [DOCUMENT, '{"a":1,"a":2.0,"big":12345678901234567890}'])
add(
  'document-inserted-time',
  { ...SCHEMALESS, ...transform('InsertField$Value', { 'timestamp.field': 'at' }) },
  [DOCUMENT],
)
add(
  'document-date',
  {
    ...SCHEMALESS,
    ...BY_TIME_FIELD,
    ...transform('TimestampConverter$Value', { field: 'v', 'target.type': 'Timestamp' }),
  },
  ['{"v":1700000000000}'],
)
add('document-parquet-dlq', { ...SCHEMALESS, ...format('Parquet'), ...DLQ }, [DOCUMENT])
for (const name of [...FORMATS, 'ByteArray']) {
  add(`${name}-document-key-dlq`, { ...keys(name), ...SCHEMALESS_KEYS, ...DLQ }, keyed('{"id":1}'))
  add(`${name}-raw-bytes`, { ...format(name), ...BYTES }, ['é'])
}
add(
  'null-struct-key-dlq',
  { ...keys('Avro'), 'key.converter': JSON_CONVERTER, ...DLQ },
  keyed(ROW, null, ROW),
)
add(
  'null-write-affix',
  { ...WRITE_NULLS, ...format('Parquet'), 's3.schema.partition.affix.type': 'PREFIX' },
  [NULL, ...keyed('a')],
)
add('field-percent', byField('v'), rows(TEXT, '"a%20b"', '"12:00"', '".."'))
add('field-null-float', byField('v'), rows(optional(FLOAT), 'null'))
add('field-list-dlq', { ...byField('v'), ...DLQ }, rows(list(INT), '[1]'))
add('time-field-null-dlq', { ...BY_TIME_FIELD, ...DLQ }, rows(optional(LONG), 'null', '1'))
add('time-field-basic-iso', BY_TIME_FIELD, rows(TEXT, '"20231114T221320Z"'))
add(
  'interval-bad-first-dlq',
  { ...INTERVAL, ...keys('Json'), ...DLQ },
  at(TIME_MS, TIME_MS + 600, TIME_MS + 1200).map((each, index) => ({
    ...each,
    key: index === 0 ? null : 'a',
  })),
)
add('evolution-per-directory', byField('v'), [
  ...rows(INT, '1'),
  ...rows(LONG, '2'),
  ...rows(LONG, '1'),
])
add(
  'evolution-parquet-keys',
  { ...BACKWARD, ...keys('Parquet') },
  [V2, V1].map((value) => ({ key: 'a', value })),
)
add('evolution-same-version', BACKWARD, [
  V1,
  versioned(1, { v: FLOAT, w: TEXT }, '{"v":1,"w":"lost"}'),
])
add(
  'pattern-weekly',
  { ...byPattern('YYYY-MM-dd hh', 604_800_000), timezone: 'Australia/Lord_Howe' },
  at(TIME_MS),
)
for (const timezone of ['EST', 'GMT+02:00', 'Asia/Kolkata', 'Etc/GMT+5', 'IST', 'Z', '-0330']) {
  add(`hourly-${timezone.replaceAll(/\W+/g, '-')}`, { ...HOURLY, timezone }, at(TIME_MS))
}
