// Failures that Connect users have reported. Each case rebuilds the cause with our own inputs and
// the bundled plugins, which are not always the plugins or the versions in the report.
import { describe, expect, it } from 'vitest'
import type { Settings } from './check-files.ts'
import {
  alarmsOf,
  AVRO,
  AVRO_KEY,
  checkPipeline,
  JDBC_SINK,
  JDBC_SOURCE,
  JSON_CONVERTER,
  MONGO,
  MONGO_CDC,
  MONGO_SINK,
  MONGO_SOURCE,
  MYSQL,
  OUTBOX,
  PLAIN_JSON,
  POSTGRES,
  S3,
  SEARCH,
  SMT,
  STRING_KEY,
  UNWRAP,
  UNWRAP_DOCUMENT,
  UPSERT,
} from './pipeline-parts.ts'

interface Report {
  readonly url: string
  readonly cause: string
  readonly finding: RegExp
  /** The same settings work with other records. */
  readonly needsSample?: boolean
  readonly connectors: (fixed: boolean) => readonly Settings[]
  readonly record: (fixed: boolean) => object
}

const STRING = { 'value.converter': 'org.apache.kafka.connect.storage.StringConverter' }
const PLAIN_JSON_KEY = { 'key.converter': JSON_CONVERTER, 'key.converter.schemas.enable': 'false' }
const ORDER = { key: { id: 1 }, value: { id: 1, item: 'pen' } }
const DECIMAL = {
  type: 'bytes',
  name: 'org.apache.kafka.connect.data.Decimal',
  version: 1,
  parameters: { scale: '2' },
}
const DEBEZIUM_SINK = {
  'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
  'connection.url': 'jdbc:postgresql://warehouse.invalid/shop',
  'connection.username': 'app',
  'connection.password': 'secret',
  'insert.mode': 'upsert',
  'primary.key.mode': 'record_key',
  'delete.enabled': 'true',
  'schema.evolution': 'basic',
}
const KEY_FROM_VALUE = {
  transforms: 'key,id',
  'transforms.key.type': `${SMT}.ValueToKey`,
  'transforms.key.fields': 'id',
  'transforms.id.type': `${SMT}.ExtractField$Key`,
  'transforms.id.field': 'id',
}
const BY_TIME = {
  'partitioner.class': 'io.confluent.connect.storage.partitioner.TimeBasedPartitioner',
  'partition.duration.ms': '3600000',
  'path.format': 'YYYY/MM/dd',
  locale: 'en',
  timezone: 'UTC',
}

/** A sample with an ID and one field of the given schema. */
function typedRow(field: string, schema: object, value: unknown): object {
  const fields = [
    { field: 'id', type: 'int64' },
    { field, ...schema },
  ]
  return { value: { schema: { type: 'struct', fields }, payload: { id: 1, [field]: value } } }
}

const REPORTS: readonly Report[] = [
  {
    url: 'https://github.com/confluentinc/kafka-connect-jdbc/issues/560',
    cause: 'the query does not select the incrementing column',
    finding: /^error: .*does not select the offset column/,
    connectors: (fixed) => [
      { ...JDBC_SOURCE, query: `SELECT ${fixed ? 'id, ' : ''}buyer, total FROM shop.orders` },
    ],
    record: (fixed) => ({ value: { ...(fixed && { id: 1 }), buyer: 'Ann', total: 5 } }),
  },
  {
    url: 'https://github.com/vdesabou/kafka-docker-playground/issues/2546',
    cause: 'pk.fields lists the keys of two tables',
    finding: /^error: .*no field buyer_no/,
    needsSample: true,
    connectors: (fixed) =>
      (fixed
        ? [
            { topics: 'orders', 'pk.fields': 'order_no' },
            { topics: 'buyers', 'pk.fields': 'buyer_no' },
          ]
        : [{ topics: 'orders,buyers', 'pk.fields': 'order_no,buyer_no' }]
      ).map((tables) => ({
        ...JDBC_SINK,
        ...AVRO,
        'value.converter': 'io.confluent.connect.json.JsonSchemaConverter',
        'connection.url': 'jdbc:mysql://warehouse.invalid/shop',
        'auto.create': 'true',
        'insert.mode': 'upsert',
        'pk.mode': 'record_value',
        ...tables,
      })),
    record: () => [
      { topic: 'orders', value: { order_no: 1, item: 'pen' } },
      { topic: 'buyers', value: { buyer_no: 2, city: 'Oslo' } },
    ],
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-jdbc/issues/848',
    cause: 'an upsert has no primary key',
    finding: /^error: .*requires a pk.mode/,
    connectors: (fixed) => [
      {
        ...JDBC_SINK,
        ...AVRO,
        'insert.mode': 'upsert',
        'auto.create': 'true',
        ...(fixed && { 'pk.mode': 'record_value', 'pk.fields': 'id' }),
      },
    ],
    record: () => ({ value: { id: 1, item: 'pen' } }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-jdbc/issues/674',
    cause: 'a DATETIME from Debezium reaches the JDBC sink as a number',
    finding: /^warning: .*integer column/,
    needsSample: true,
    connectors: (fixed) => [
      { ...MYSQL, ...UNWRAP, ...(fixed && { 'time.precision.mode': 'connect' }) },
      { ...JDBC_SINK, ...UPSERT, topics: 'cdc.shop.orders', 'auto.create': 'true' },
    ],
    record: (fixed) => ({
      key: { id: 1 },
      value: {
        schema: {
          type: 'struct',
          fields: [
            { field: 'id', type: 'int64' },
            {
              field: 'placed',
              type: 'int64',
              version: 1,
              name: fixed
                ? 'org.apache.kafka.connect.data.Timestamp'
                : 'io.debezium.time.Timestamp',
            },
          ],
        },
        payload: { id: 1, placed: 1_700_000_000_000 },
      },
    }),
  },
  {
    url: 'https://github.com/debezium/debezium/pull/3416',
    cause: 'a heartbeat reaches the ByteArrayConverter of a binary outbox',
    finding: /^error: .*heartbeat records fail/,
    connectors: (fixed) => [
      {
        ...POSTGRES,
        ...OUTBOX,
        'heartbeat.interval.ms': '5000',
        'value.converter': 'org.apache.kafka.connect.converters.ByteArrayConverter',
        ...(fixed && {
          'value.converter': 'io.debezium.converters.BinaryDataConverter',
          'value.converter.delegate.converter.type': JSON_CONVERTER,
          'value.converter.delegate.converter.type.schemas.enable': 'false',
        }),
      },
    ],
    record: () => ({
      key: { id: 'e1' },
      value: {
        schema: {
          type: 'struct',
          fields: [
            ...['id', 'aggregatetype', 'aggregateid'].map((field) => ({ field, type: 'string' })),
            { field: 'payload', type: 'bytes' },
          ],
        },
        payload: { id: 'e1', aggregatetype: 'order', aggregateid: '7', payload: 'AQID' },
      },
    }),
  },
  {
    url: 'https://github.com/iainporter/sms-service/issues/7',
    cause: 'the key column of an outbox is set under the wrong alias',
    finding: /^error: .*alias is not listed/,
    connectors: (fixed) => [
      {
        ...POSTGRES,
        ...OUTBOX,
        'transforms.outbox.table.fields.additional.placement': 'type:header:kind',
        [fixed ? 'transforms.outbox.table.field.event.key' : 'transforms.Router.event.key']:
          'aggregate_id',
      },
    ],
    record: () => ({
      key: { id: 'e1' },
      value: { id: 'e1', aggregatetype: 'order', aggregate_id: '7', type: 'placed', payload: '{}' },
    }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-jdbc/issues/1331',
    cause: 'a MongoDB change event reaches the JDBC sink with its envelope',
    finding: /^error: .*type STRUCT/,
    connectors: (fixed) => [
      MONGO_CDC,
      {
        ...JDBC_SINK,
        ...UPSERT,
        'connection.url': 'jdbc:mysql://warehouse.invalid/shop',
        topics: 'cdc.shop.orders',
        ...(fixed && UNWRAP_DOCUMENT),
      },
    ],
    record: () => ({ value: { _id: 1, item: 'pen' } }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-elasticsearch/issues/195',
    cause: 'ExtractField leaves a string as the document',
    finding: /^error: .*must be a struct or a map/,
    needsSample: true,
    connectors: (fixed) => [
      {
        ...SEARCH,
        ...PLAIN_JSON,
        'key.ignore': 'true',
        'schema.ignore': 'true',
        transforms: 'one',
        'transforms.one.type': `${SMT}.${fixed ? 'ReplaceField' : 'ExtractField'}$Value`,
        [fixed ? 'transforms.one.include' : 'transforms.one.field']: 'item',
      },
    ],
    record: () => ({ value: { id: 1, item: 'pen' } }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-storage-cloud/issues/185',
    cause: 'schemaless JSON is written as Avro',
    finding: /^warning: .*Anything record/,
    connectors: (fixed) => [
      {
        ...S3,
        ...PLAIN_JSON,
        ...(!fixed && { 'format.class': 'io.confluent.connect.s3.format.avro.AvroFormat' }),
      },
    ],
    record: () => ({ value: { id: 1, item: 'pen' } }),
  },
  {
    url: 'https://github.com/hpgrahsl/kafka-connect-mongodb/issues/132',
    cause: 'the handler for change streams gets unwrapped Debezium events',
    finding: /^error: .*operationType/,
    connectors: (fixed) => [
      MONGO_CDC,
      {
        ...MONGO_SINK,
        ...(!fixed && UNWRAP_DOCUMENT),
        'change.data.capture.handler': `${MONGO}.sink.cdc.${fixed ? 'debezium.' : ''}mongodb.ChangeStreamHandler`,
      },
    ],
    record: () => ({ value: { _id: 1, item: 'pen' } }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-jdbc/issues/976',
    cause: 'the incrementing column is text',
    finding: /^error: .*integer type/,
    needsSample: true,
    connectors: (fixed) => [
      {
        ...JDBC_SOURCE,
        ...(fixed
          ? {
              query: 'SELECT * FROM (SELECT id, item, to_serial(id) AS seq FROM orders) o',
              'incrementing.column.name': 'seq',
            }
          : { 'table.whitelist': 'orders' }),
      },
    ],
    record: (fixed) => ({ value: { id: '0ujs', item: 'pen', ...(fixed && { seq: 1 }) } }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-jdbc/issues/439',
    cause: 'the incrementing column of a join has a table alias',
    finding: /^error: .*without a table/,
    connectors: (fixed) => {
      const join = 'SELECT o.id, b.city FROM orders o JOIN buyers b ON o.buyer = b.id'
      return [
        {
          ...JDBC_SOURCE,
          ...(fixed
            ? { query: `SELECT * FROM (${join}) j` }
            : { query: join, 'incrementing.column.name': 'o.id' }),
        },
      ]
    },
    record: () => ({ value: { id: 1, city: 'Oslo' } }),
  },
  {
    url: 'https://github.com/ivangfr/springboot-kafka-connect-debezium-ksqldb/issues/7',
    cause: 'pk.fields names a column that is not in the key',
    finding: /^error: .*key has no field id/,
    needsSample: true,
    connectors: (fixed) => [
      MYSQL,
      {
        ...JDBC_SINK,
        ...UPSERT,
        ...UNWRAP,
        topics: 'cdc.shop.orders',
        'auto.create': 'true',
        'pk.fields': fixed ? 'order_no' : 'id',
      },
    ],
    record: () => ({ key: { order_no: 1 }, value: { order_no: 1, item: 'pen' } }),
  },
  {
    url: 'https://github.com/birdiecare/connect-smts/pull/43',
    cause: 'rows of the signal table reach the outbox router',
    finding: /^error: .*signal records fail/,
    connectors: (fixed) => [
      {
        ...POSTGRES,
        ...OUTBOX,
        'table.include.list': 'public.outbox,public.signals',
        'signal.data.collection': 'public.signals',
        ...(fixed && {
          'transforms.outbox.predicate': 'events',
          predicates: 'events',
          'predicates.events.type': `${SMT}.predicates.TopicNameMatches`,
          'predicates.events.pattern': 'cdc.public.outbox',
        }),
      },
    ],
    record: () => ({
      key: { id: 'e1' },
      value: { id: 'e1', aggregatetype: 'order', aggregateid: '7', payload: '{}' },
    }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-elasticsearch/issues/193',
    cause: 'a struct key is the document ID',
    finding: /^error: .*key must be a string/,
    needsSample: true,
    connectors: (fixed) => [
      {
        ...SEARCH,
        ...AVRO,
        ...AVRO_KEY,
        ...(fixed && {
          transforms: 'id',
          'transforms.id.type': `${SMT}.ExtractField$Key`,
          'transforms.id.field': 'order_no',
        }),
      },
    ],
    record: () => ({ key: { order_no: 1 }, value: { order_no: 1, item: 'pen' } }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-elasticsearch/issues/728',
    cause: 'a mapping is inferred from schemaless JSON',
    finding: /^warning: .*infer the mapping/,
    connectors: (fixed) => [
      { ...SEARCH, ...PLAIN_JSON, 'key.ignore': 'true', ...(fixed && { 'schema.ignore': 'true' }) },
    ],
    record: () => ({ value: { id: 1, item: 'pen' } }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-storage-common/issues/157',
    cause: 'the partition field is a floating-point number',
    finding: /^error: .*partition field/,
    needsSample: true,
    connectors: (fixed) => [
      {
        ...S3,
        ...AVRO,
        'partitioner.class': 'io.confluent.connect.storage.partitioner.FieldPartitioner',
        'partition.field.name': 'rate',
        ...(fixed && {
          transforms: 'text',
          'transforms.text.type': `${SMT}.Cast$Value`,
          'transforms.text.spec': 'rate:string',
        }),
      },
    ],
    record: () => ({ value: { id: 1, rate: 0.25 } }),
  },
  {
    url: 'https://github.com/jcustenborder/kafka-connect-transform-common/issues/62',
    cause: 'a field transform gets the JSON text of the MongoDB source',
    finding: /^error: .*Only Struct/,
    connectors: (fixed) => [
      {
        ...MONGO_SOURCE,
        'publish.full.document.only': 'true',
        transforms: 'rename',
        'transforms.rename.type': `${SMT}.ReplaceField$Value`,
        'transforms.rename.renames': 'item:product',
        ...(fixed && { 'output.format.value': 'schema', 'output.schema.infer.value': 'true' }),
      },
    ],
    record: () => ({ value: { _id: 1, item: 'pen' } }),
  },
  {
    url: 'https://github.com/hpgrahsl/kafka-connect-mongodb/issues/106',
    cause: 'a CDC handler ignores the business key strategy',
    finding: /^warning: .*writemodel.strategy has no effect/,
    connectors: (fixed) => [
      MONGO_CDC,
      {
        ...MONGO_SINK,
        'writemodel.strategy': `${MONGO}.sink.writemodel.strategy.ReplaceOneBusinessKeyStrategy`,
        'document.id.strategy': `${MONGO}.sink.processor.id.strategy.PartialValueStrategy`,
        'document.id.strategy.overwrite.existing': 'true',
        'document.id.strategy.partial.value.projection.type': 'AllowList',
        'document.id.strategy.partial.value.projection.list': 'order_no',
        ...(fixed
          ? { ...UNWRAP_DOCUMENT, 'transforms.unwrap.delete.tombstone.handling.mode': 'drop' }
          : {
              'change.data.capture.handler': `${MONGO}.sink.cdc.debezium.mongodb.ChangeStreamHandler`,
            }),
      },
    ],
    record: () => ({ value: { _id: 1, order_no: 'A7' } }),
  },
  {
    url: 'https://github.com/airbytehq/airbyte/issues/31290',
    cause: 'topic.prefix has a character that no topic may have',
    finding: /^error: .*topic.prefix/,
    connectors: (fixed) => [{ ...MYSQL, 'topic.prefix': fixed ? 'shop_eu' : 'shop$eu' }],
    record: () => ({ key: { id: 1 }, value: { id: 1, item: 'pen' } }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-jdbc/issues/789',
    cause: 'deletes are enabled without a primary key',
    finding: /^error: .*requires pk.mode/,
    connectors: (fixed) => [
      { ...JDBC_SINK, ...AVRO, ...AVRO_KEY, 'delete.enabled': 'true', ...(fixed && UPSERT) },
    ],
    record: () => ORDER,
  },
  {
    url: 'https://github.com/aliyun/kafka-connect-oss/issues/3',
    cause: 'the partition time is a field of a string',
    finding: /^error: .*needs a struct/,
    connectors: (fixed) => [
      {
        ...S3,
        ...BY_TIME,
        'timestamp.extractor': 'RecordField',
        'timestamp.field': 'placed',
        ...(fixed ? PLAIN_JSON : STRING),
      },
    ],
    record: () => ({ value: { id: 1, placed: 1_700_000_000_000 } }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-elasticsearch/issues/236',
    cause: 'JsonConverter reads Avro',
    finding: /^error: .*with AvroConverter/,
    connectors: (fixed) => [
      { ...JDBC_SOURCE, query: 'SELECT * FROM orders', ...AVRO },
      { ...SEARCH, 'key.ignore': 'true', ...(fixed && AVRO) },
    ],
    record: () => ({ value: ORDER.value }),
  },
  {
    url: 'https://github.com/ClickHouse/clickhouse-kafka-connect/issues/346',
    cause: 'a decimal is Base64 text in schemaless JSON',
    finding: /^warning: .*Base64/,
    needsSample: true,
    connectors: (fixed) => [
      { ...POSTGRES, ...PLAIN_JSON, ...(fixed && { 'decimal.handling.mode': 'string' }) },
    ],
    record: (fixed) =>
      fixed ? typedRow('total', { type: 'string' }, '12.34') : typedRow('total', DECIMAL, 'BNI='),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-jdbc/issues/1347',
    cause: 'the JDBC sink gets schemaless JSON',
    finding: /^error: .*has no schema/,
    connectors: (fixed) => [
      { ...JDBC_SINK, 'auto.create': 'true', ...(fixed ? AVRO : PLAIN_JSON) },
    ],
    record: () => ({ value: ORDER.value }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-jdbc/issues/46',
    cause: 'the JDBC sink gets a map field',
    finding: /^error: .*type MAP/,
    needsSample: true,
    connectors: (fixed) => [
      { ...JDBC_SINK, 'auto.create': 'true', ...(fixed && { 'fields.whitelist': 'id' }) },
    ],
    record: () =>
      typedRow(
        'tags',
        { type: 'map', keys: { type: 'string' }, values: { type: 'string' } },
        { a: 'b' },
      ),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-jdbc/issues/563',
    cause: 'numeric.mapping does not apply to MySQL',
    finding: /^warning: .*numeric.mapping has no effect/,
    connectors: (fixed) => [
      {
        ...JDBC_SOURCE,
        'table.whitelist': 'orders',
        ...AVRO,
        ...(fixed
          ? {
              transforms: 'cast',
              'transforms.cast.type': `${SMT}.Cast$Value`,
              'transforms.cast.spec': 'total:float64',
            }
          : { 'numeric.mapping': 'best_fit' }),
      },
    ],
    record: () => typedRow('total', DECIMAL, 'BNI='),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-jdbc/issues/1532',
    cause: 'TimestampConverter parses microseconds',
    finding: /^warning: .*number of milliseconds/,
    needsSample: true,
    connectors: (fixed) => [
      {
        ...JDBC_SINK,
        ...AVRO,
        ...(fixed
          ? { 'connection.url': 'jdbc:postgresql://warehouse.invalid/shop?stringtype=unspecified' }
          : {
              transforms: 'time',
              'transforms.time.type': `${SMT}.TimestampConverter$Value`,
              'transforms.time.field': 'placed',
              'transforms.time.target.type': 'Timestamp',
              'transforms.time.format': 'yyyy-MM-dd HH:mm:ss.SSSSSS',
            }),
      },
    ],
    record: () => ({ value: { id: 1, placed: '2024-03-05 10:00:00.654321' } }),
  },
  {
    url: 'https://github.com/hpgrahsl/kafka-connect-mongodb/issues/29',
    cause: 'the business key is listed in the key projection',
    finding: /^warning: .*key.projection.list has no effect/,
    connectors: (fixed) => [
      {
        ...MONGO_SINK,
        ...AVRO,
        'writemodel.strategy': `${MONGO}.sink.writemodel.strategy.ReplaceOneBusinessKeyStrategy`,
        'document.id.strategy': `${MONGO}.sink.processor.id.strategy.PartialValueStrategy`,
        'document.id.strategy.partial.value.projection.type': 'AllowList',
        [fixed ? 'document.id.strategy.partial.value.projection.list' : 'key.projection.list']:
          'id,item',
      },
    ],
    record: () => ({ value: ORDER.value }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-elasticsearch/issues/426',
    cause: 'an upsert uses generated document IDs',
    finding: /^warning: .*never updates/,
    connectors: (fixed) => [
      {
        ...SEARCH,
        ...AVRO,
        'write.method': 'upsert',
        ...(fixed ? KEY_FROM_VALUE : { 'key.ignore': 'true' }),
      },
    ],
    record: () => ({ value: ORDER.value }),
  },
  {
    url: 'https://github.com/debezium/debezium/pull/6039',
    cause: 'ExtractNewRecordState replaces NULL with the default of the column',
    finding: /^warning: .*unwrap.replace.null/,
    needsSample: true,
    connectors: (fixed) => [
      {
        ...POSTGRES,
        ...PLAIN_JSON,
        'value.converter.replace.null.with.default': 'false',
        ...UNWRAP,
        'transforms.unwrap.delete.tombstone.handling.mode': 'rewrite',
        ...(fixed && { 'transforms.unwrap.replace.null.with.default': 'false' }),
      },
    ],
    record: () => typedRow('stock', { type: 'int32', optional: true, default: 5 }, null),
  },
  {
    url: 'https://github.com/hpgrahsl/kafka-connect-mongodb/issues/141',
    cause: 'writes match a business key, and deletes match the ID',
    finding: /^warning: .*deletes nothing/,
    connectors: (fixed) => [
      {
        ...MONGO_SINK,
        ...PLAIN_JSON,
        ...PLAIN_JSON_KEY,
        'writemodel.strategy': `${MONGO}.sink.writemodel.strategy.ReplaceOneBusinessKeyStrategy`,
        'document.id.strategy': `${MONGO}.sink.processor.id.strategy.PartialKeyStrategy`,
        'document.id.strategy.partial.key.projection.type': 'AllowList',
        'document.id.strategy.partial.key.projection.list': 'id',
        'document.id.strategy.overwrite.existing': 'true',
        'delete.on.null.values': 'true',
        ...(fixed && {
          'delete.writemodel.strategy': `${MONGO}.sink.writemodel.strategy.DeleteOneTombstoneBusinessKeyStrategy`,
        }),
      },
    ],
    record: () => [ORDER, { ...ORDER, value: null }],
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-storage-cloud/issues/48',
    cause: 'JsonFormat writes a decimal as Base64 text',
    finding: /^warning: .*json.decimal.format/,
    needsSample: true,
    connectors: (fixed) => [
      { ...MYSQL, ...AVRO, ...UNWRAP },
      {
        ...S3,
        ...AVRO,
        topics: 'cdc.shop.orders',
        'behavior.on.null.values': 'ignore',
        ...(fixed && { 'json.decimal.format': 'NUMERIC' }),
      },
    ],
    record: () => typedRow('total', DECIMAL, 'BNI='),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-elasticsearch/issues/339',
    cause: 'the document ID keeps the quotes of a JSON key',
    finding: /^warning: .*its quotes/,
    needsSample: true,
    connectors: (fixed) => [
      {
        ...SEARCH,
        ...PLAIN_JSON,
        'schema.ignore': 'true',
        ...(fixed ? PLAIN_JSON_KEY : STRING_KEY),
      },
    ],
    record: (fixed) => ({ key: fixed ? 'a1' : '"a1"', value: ORDER.value }),
  },
  {
    url: 'https://github.com/confluentinc/kafka-connect-jdbc/issues/1421',
    cause: 'the source drops the deletes that the sink should apply',
    finding: /^warning: .*deletes nothing/,
    connectors: (fixed) => [
      {
        ...POSTGRES,
        ...UNWRAP,
        'transforms.unwrap.delete.tombstone.handling.mode': fixed ? 'tombstone' : 'drop',
      },
      { ...DEBEZIUM_SINK, topics: 'cdc.public.orders' },
    ],
    record: () => ORDER,
  },
  {
    url: 'https://github.com/confluentinc/schema-registry/issues/2314',
    cause: 'AvroConverter replaces NULL with the default of the column',
    finding: /^warning: .*ignore.default.for.nullables/,
    needsSample: true,
    connectors: (fixed) => [
      {
        ...MYSQL,
        ...AVRO,
        ...(fixed && { 'value.converter.ignore.default.for.nullables': 'true' }),
      },
    ],
    record: () => typedRow('state', { type: 'string', optional: true, default: 'new' }, null),
  },
  {
    url: 'https://github.com/airbytehq/airbyte/pull/36011',
    cause: 'JsonConverter replaces NULL with the default of the column',
    finding: /^warning: .*converter.replace.null/,
    needsSample: true,
    connectors: (fixed) => [
      {
        ...MYSQL,
        ...PLAIN_JSON,
        ...(fixed && { 'value.converter.replace.null.with.default': 'false' }),
      },
    ],
    record: () => typedRow('stock', { type: 'int32', optional: true, default: 5 }, null),
  },
]

// https://github.com/confluentinc/kafka-connect-storage-cloud/issues/54
it('accepts a slash at the end of path.format, which current versions remove', async () => {
  const sink = { ...S3, ...PLAIN_JSON, ...BY_TIME, 'path.format': 'YYYY/' }
  const report = await checkPipeline([sink], { value: ORDER.value })

  expect(alarmsOf(report)).toEqual([])
  expect(report.connectors[0]?.records[0]?.at(-1)?.writes?.[0]?.text).toContain('/2024/orders+')
})

describe.each(REPORTS)('$cause', ({ finding, needsSample = false, connectors, record }) => {
  it('is reported', async () => {
    for (const sample of needsSample ? [record(false)] : [record(false), undefined]) {
      const report = await checkPipeline(connectors(false), sample)
      expect(alarmsOf(report)).toContainEqual(expect.stringMatching(finding))
    }
  })

  it('causes no error or warning after the fix', async () => {
    for (const sample of [record(true), undefined]) {
      expect(alarmsOf(await checkPipeline(connectors(true), sample))).toEqual([])
    }
  })
})
