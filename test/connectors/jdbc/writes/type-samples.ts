// Values of every Connect type, and the common column types. Each value is written to each column.
import type { CaseRecord } from '../../debezium-jdbc/sink-runs.ts'

export const COLUMN_TYPES = {
  postgresql: `smallint int bigint real float8 numeric numeric(12,2) money bool text varchar(10)
    char(8) bytea date time timetz timestamp timestamptz interval uuid json jsonb mood int[]
    numeric[] text[]`.split(/\s+/),
  mysql:
    `tinyint,int,bigint,bigint unsigned,float,double,decimal(40, 20),decimal(12, 2),bit(8),text,
    varchar(10),varbinary(40),date,time(3),datetime,datetime(6),timestamp(3),year,json,
    enum('ok', 'bad')`.split(/,(?! )\s*/),
}

export const logical = (type: string, name: string, more = {}) => ({
  type,
  name: `org.apache.kafka.connect.data.${name}`,
  ...more,
})
export const decimal = (scale: number) =>
  logical('bytes', 'Decimal', { parameters: { scale: String(scale) } })
export const array = (type: string) => ({ type: 'array', items: { type, optional: true } })

/** A name, a schema and values, in JsonConverter's format. */
const TYPES: readonly (readonly [name: string, schema: object, ...values: string[]])[] = [
  ['INT8', { type: 'int8' }, '1'],
  ['INT16', { type: 'int16' }, '-32768'],
  ['INT32', { type: 'int32' }, '20240229', 'null'],
  ['INT64', { type: 'int64' }, '9223372036854775807'],
  ['FLOAT32', { type: 'float' }, '19.99', '1234567.9', '1e-10'],
  ['FLOAT64', { type: 'double' }, '2', '2.5', '0.30000000000000004', '12345678.5', '1e21'],
  ['BOOLEAN', { type: 'boolean' }, 'true'],
  [
    'STRING',
    { type: 'string' },
    '"ok"',
    '"12"',
    '""',
    '"é😀\\\\\'"',
    '"2024-02-29 01:02:03"',
    '"A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11"',
    'null',
  ],
  ['BYTES', { type: 'bytes' }, '"MQ=="', '"AP8AAQ=="', '""'],
  ['Decimal(2)', decimal(2), '"AMg="', '"/wY="'],
  ['Decimal(10)', decimal(10), '"AQ=="', '"EjRWeJCrze8SNFY="'],
  ['Decimal(-3)', decimal(-3), '"Ag=="'],
  ['Date', logical('int32', 'Date'), '19782', '-200000'],
  ['Time', logical('int32', 'Time'), '0', '3723500'],
  ['Timestamp', logical('int64', 'Timestamp'), '1709251199500', '1000000000000'],
  ['INT32[]', array('int32'), '[1,null]'],
  ['FLOAT32[]', array('float'), '[19.99]'],
  ['STRING[]', array('string'), '["1","a b"]'],
  ['MAP', { type: 'map', keys: { type: 'string' }, values: { type: 'string' } }, '{"a":"b"}'],
  ['STRUCT', { type: 'struct', fields: [{ field: 'a', type: 'int32' }] }, '{"a":1}', 'null'],
]

export const SAMPLES = TYPES.flatMap(([type, schema, ...values]) =>
  values.map((json) => ({ name: `${type} ${json}`, schema, json })),
)

/** The sample is the field `c`, and its index is the field `id`. */
export function sampleRecord(topic: string, index: number): CaseRecord {
  const { schema, json } = SAMPLES[index]!
  const fields = [
    { field: 'id', type: 'int32' },
    { field: 'c', optional: true, ...schema },
  ]
  const struct = JSON.stringify({ type: 'struct', fields })
  return { topic, key: null, value: `{"schema":${struct},"payload":{"id":${index},"c":${json}}}` }
}
