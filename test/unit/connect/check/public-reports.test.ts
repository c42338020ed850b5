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
]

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
