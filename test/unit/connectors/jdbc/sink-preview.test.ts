import { describe, expect, it } from 'vitest'
import type {
  Properties,
  SinkConnectorPlugin,
  SinkRecord,
} from '../../../../connect/api/plugin-types.ts'
import { ToleratedError } from '../../../../connect/api/preview.ts'
import { debeziumJdbcSinkPlugin } from '../../../../connectors/debezium/debezium-plugins.ts'
import { jdbcSinkPlugin } from '../../../../connectors/jdbc/jdbc-plugins.ts'
import {
  BYTES_SCHEMA,
  Decimal,
  decimalSchema,
  FLOAT32_SCHEMA,
  INT32_SCHEMA,
  INT64_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  Struct,
  structSchema,
  type Value,
} from '../../../../connect/plugin-api.ts'
import { sinkRecords } from '../../../support/connectors/storage-run.ts'

const url = (text: string) => ({ 'connection.url': text })
const POSTGRES = url(
  'jdbc:postgresql://${file:/etc/db.properties:host}/shop?password=${PASSWORD}&ssl=true',
)
const MYSQL = url('jdbc:mysql://a,b/shop')
const SQL_SERVER = url('jdbc:sqlserver://db;databaseName=shop')
const HIDDEN = url('${file:/etc/db.properties:url}')
const QUEUE = { 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'dead' }
const KEY = new Struct(structSchema({ id: INT32_SCHEMA }), { id: 1 })
const TOMBSTONE = { key: KEY, keySchema: KEY.schema, value: null, valueSchema: null }
const PRICE = row('price', FLOAT32_SCHEMA, Math.fround(19.99))
const NESTED = row('address', KEY.schema, KEY)
const LIST = row('tags', new Schema('ARRAY', { valueSchema: STRING_SCHEMA }), ['a'])

type Case = readonly [expected: string, settings: Properties, record: Partial<SinkRecord>]

function row(name: string, schema: Schema, field: Value) {
  const value = new Struct(structSchema({ [name]: schema }), { [name]: field })
  return { ...TOMBSTONE, value, valueSchema: value.schema }
}

async function open(plugin: SinkConnectorPlugin, settings: Properties, strict = true) {
  const reports: string[] = []
  const preview = await plugin.preview!(
    { ...POSTGRES, ...settings },
    {
      connector: 'sink',
      strict,
      warn: (message) => reports.push(message),
      report: (_harm, _setting, message) => reports.push(message),
    },
  )
  const write = async (record: Partial<SinkRecord>) =>
    (await preview.write(sinkRecords([record])[0]!)).map(({ text }) => text)
  return { preview, reports, write }
}

describe("the preview of Confluent's JDBC sink", () => {
  const CREATE = { 'auto.create': 'true' }
  const KEYED = { 'pk.mode': 'record_key', 'insert.mode': 'upsert', 'delete.enabled': 'true' }
  const VALUE_KEY = { ...CREATE, 'pk.mode': 'record_value' }
  const topic = (name: string) => ({ ...PRICE, topic: name })

  it('shows the table once, and each statement with its parameters', async () => {
    const { write, reports } = await open(jdbcSinkPlugin, { ...CREATE, ...KEYED })
    const upsert = [
      'INSERT INTO "public"."t" AS target ("id","price") VALUES ($1::int4,$2::float4) ON CONFLICT ("id") DO UPDATE SET "price" = EXCLUDED."price"',
      '1, 19.99',
    ]
    expect(await write(PRICE)).toEqual([
      'CREATE TABLE "public"."t" ("price" REAL NOT NULL, "id" INT NOT NULL, PRIMARY KEY("id"))',
      ...upsert,
    ])
    expect(await write(PRICE)).toEqual(upsert)
    expect(await write(TOMBSTONE)).toEqual(['DELETE FROM "public"."t" WHERE "id" = $1::int4', '1'])
    expect(reports).toEqual([])
  })

  it.for<Case>([
    ['INSERT INTO `shop`.`t` (`price`) VALUES (19.99)', MYSQL, PRICE],
    ['INSERT OR REPLACE INTO "t"', { ...url('jdbc:sqlite:/missing/a.db'), ...KEYED }, PRICE],
    ['MERGE INTO "t"', { ...url('jdbc:oracle:thin:@${HOST}'), ...KEYED }, PRICE],
    ['`DATABASE`.`t`', { ...HIDDEN, 'dialect.name': 'MySqlDatabaseDialect' }, PRICE],
    ['t (id, price)', { ...SQL_SERVER, ...KEYED, ...CREATE }, PRICE],
    ['"UNRESOLVED_t"', { 'table.name.format': '${file:/a.b.c:prefix}_${topic}' }, PRICE],
    ['t (tags)', HIDDEN, LIST],
    ['"public"."orders"', {}, topic('shop.public.orders')],
    ['"public"."a.b.c"', { 'table.name.format': '"${topic}"' }, topic('a.b.c')],
    ['"sales"."t"', { 'connection.currentSchema': 'sales', 'table.types': 'view' }, PRICE],
  ])('writes %s', async ([expected, settings, record]) => {
    const { write, reports } = await open(jdbcSinkPlugin, settings)
    expect((await write(record))[0]).toContain(expected)
    expect(reports).toEqual([])
  })

  it.for<Case>([
    ['address has the type STRUCT', CREATE, NESTED],
    ['address has the type STRUCT', HIDDEN, NESTED],
    ['tags has the type ARRAY', SQL_SERVER, LIST],
    ['Set delete.enabled=true', SQL_SERVER, TOMBSTONE],
    ['no field code', { ...HIDDEN, ...KEYED, 'pk.fields': 'code' }, PRICE],
    ['too many parts', {}, topic('other.public.orders')],
    ['as a third part', MYSQL, topic('shop.orders')],
    ['name of a database', url('jdbc:mysql://db:3306'), PRICE],
    ['more than 64 characters', MYSQL, topic('a'.repeat(65))],
    ['rejects as a key', { ...MYSQL, ...VALUE_KEY }, row('id', STRING_SCHEMA, 'a')],
    [
      'DECIMAL(65,127)',
      { ...MYSQL, ...CREATE },
      row('n', decimalSchema(127), new Decimal(0n, 127)),
    ],
    ['VARBINARY(1024)', { ...MYSQL, ...CREATE }, row('b', BYTES_SCHEMA, Buffer.alloc(1025))],
    ['primary key rejects', VALUE_KEY, row('id', optionalSchema('INT32'), null)],
    ['U+0000', {}, row('note', STRING_SCHEMA, 'a\0')],
    ['system column', {}, row('xmin', INT32_SCHEMA, 1)],
    ['apostrophe', CREATE, row('a', STRING_SCHEMA.with({ defaultValue: "it's" }), 'a')],
    ['syntax error', { 'quote.sql.identifiers': 'never' }, row('order', INT32_SCHEMA, 1)],
  ])('fails with "%s"', async ([expected, settings, record]) => {
    const { write } = await open(jdbcSinkPlugin, settings)
    await expect(write(record)).rejects.toThrow(expected)
  })

  it.for<Case>([
    ['schema or database server', CREATE, topic('server.orders')],
    ['record_value', {}, { value: '{}', valueSchema: STRING_SCHEMA }],
    ['repeats a key', { ...KEYED, 'connection.reWriteBatchedInserts': 'true' }, PRICE],
    ['insert.mode=upsert', VALUE_KEY, PRICE],
    [
      'TimestampConverter',
      {},
      row('at', INT64_SCHEMA.with({ name: 'io.debezium.time.Timestamp' }), 1),
    ],
    [
      'stringtype=unspecified',
      {},
      row('a', STRING_SCHEMA.with({ name: 'io.debezium.data.Enum' }), 'a'),
    ],
    ['no column can hold', {}, row('a', KEY.schema.with({ optional: true }), null)],
  ])('warns about "%s"', async ([expected, settings, record]) => {
    const { write, reports } = await open(jdbcSinkPlugin, settings)
    await write(record)
    await write(record)
    expect(reports[0]).toContain(expected)
  })

  it.for([
    [true, NESTED, false],
    [false, NESTED, true],
    [true, topic('a.b.c'), true],
    [false, topic('a.b.c'), false],
  ] as const)(
    'tolerates the errors that the task does (%#)',
    async ([strict, record, isTolerated]) => {
      const { write } = await open(jdbcSinkPlugin, QUEUE, strict)
      await expect(write(record)).rejects.toSatisfy(
        (error) => error instanceof ToleratedError === isTolerated,
      )
      expect(await write(PRICE)).toHaveLength(2)
    },
  )

  it('says that an unknown dialect needs a server', async () => {
    const { preview } = await open(jdbcSinkPlugin, HIDDEN)
    expect(preview.needsServer).toContainEqual(expect.stringContaining('dialect'))
  })
})

describe("the preview of Debezium's JDBC sink", () => {
  const KEYED = {
    'primary.key.mode': 'record_key',
    'insert.mode': 'upsert',
    'schema.evolution': 'basic',
  }

  it('shows the SQL of a row, a tombstone and a truncate event', async () => {
    const settings = { ...KEYED, ...MYSQL, 'delete.enabled': 'true', 'truncate.enabled': 'true' }
    const { write } = await open(debeziumJdbcSinkPlugin, settings)
    expect(await write(PRICE)).toEqual([
      'CREATE TABLE t (id integer NOT NULL, price float(23) NOT NULL, PRIMARY KEY (id))',
      'INSERT INTO t (id,price) VALUES (1,19.99) ON DUPLICATE KEY UPDATE price = VALUES(price)',
    ])
    expect(await write(TOMBSTONE)).toEqual(['DELETE FROM t WHERE id = 1'])
    expect(await write(row('op', STRING_SCHEMA, 't'))).toEqual(['TRUNCATE TABLE t'])
  })

  it('skips a tombstone, and lists the columns for another dialect', async () => {
    const { write } = await open(debeziumJdbcSinkPlugin, { ...KEYED, ...SQL_SERVER })
    expect(await write(TOMBSTONE)).toEqual([])
    expect(await write({ ...PRICE, topic: 'a.b' })).toEqual(['a_b (id, price)'])
  })

  it.for<Case>([
    ['address has the type STRUCT', HIDDEN, NESTED],
    ['needs a key that is a struct', SQL_SERVER, { ...PRICE, key: 'a', keySchema: STRING_SCHEMA }],
    ['user is a reserved word', {}, row('user', STRING_SCHEMA, 'a')],
    ['order is a reserved word', {}, { ...PRICE, topic: 'order' }],
    ['decimal(38,-1)', MYSQL, row('n', decimalSchema(0), new Decimal(1n, 0))],
  ])('fails with "%s", despite a dead letter queue', async ([expected, settings, record]) => {
    const { write } = await open(debeziumJdbcSinkPlugin, { ...KEYED, ...QUEUE, ...settings })
    await expect(write(record)).rejects.toThrow(expected)
    await expect(write(record)).rejects.not.toBeInstanceOf(ToleratedError)
  })
})
