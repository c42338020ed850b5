import { describe, expect, it } from 'vitest'
import type { Properties, SinkRecord } from '../../../../connect/api/plugin-types.ts'
import { ToleratedError } from '../../../../connect/api/preview.ts'
import { hdfsSinkPlugins } from '../../../../connectors/hdfs/hdfs-sink.ts'
import { s3SinkPlugin } from '../../../../connectors/s3/s3-sink.ts'
import {
  INT32_SCHEMA,
  STRING_SCHEMA,
  Struct,
  structSchema,
} from '../../../../connect/plugin-api.ts'

const format = (name: string) => ({
  'format.class': `io.confluent.connect.s3.format.${name.toLowerCase()}.${name}Format`,
})
const S3 = {
  ...format('Json'),
  's3.bucket.name': '${env:BUCKET}',
  'store.url': '${file:a:url}',
  'flush.size': '${FLUSH_SIZE}',
}
const HDFS = { 'hdfs.url': 'hdfs://namenode:8020/data', 'hive.integration': 'true' }
const HOURLY = {
  'partitioner.class': 'io.confluent.connect.storage.partitioner.HourlyPartitioner',
  locale: 'en',
  timezone: 'UTC',
}
const BY_TIME_FIELD = { ...HOURLY, 'timestamp.extractor': 'RecordField', 'timestamp.field': 'at' }
const ROW = structSchema({ id: INT32_SCHEMA })
const SPACED = structSchema({ 'unit price': INT32_SCHEMA })
const TEXT = { valueSchema: STRING_SCHEMA, value: 'text' }
const TOMBSTONE = { valueSchema: null, value: null }
const RECORD: SinkRecord = {
  topic: 'orders',
  originalTopic: 'orders',
  kafkaPartition: 0,
  originalPartition: 0,
  offset: 7,
  timestampMs: 1_700_000_000_000,
  timestampType: 'CreateTime',
  keySchema: STRING_SCHEMA,
  key: 'a',
  valueSchema: ROW,
  value: new Struct(ROW, { id: 1 }),
  headers: [],
}
const NAME = 'topics/orders/partition=0/orders+0+0000000007'
const ROW_SCHEMA: unknown = expect.stringContaining('{"name":"id","type":"int"}')

async function preview(settings: Properties, ...records: Partial<SinkRecord>[]) {
  const reported: (string | null)[] = []
  const isHdfs = 'hdfs.url' in settings
  const plugin = isHdfs ? hdfsSinkPlugins[0]! : s3SinkPlugin
  const sink = await plugin.preview!(isHdfs ? settings : { ...S3, ...settings }, {
    connector: 'sink',
    strict: true,
    warn: () => {},
    report: (_harm, setting) => reported.push(setting),
  })

  const writes = []
  for (const record of records) writes.push(...(await sink.write({ ...RECORD, ...record })))
  return { texts: writes.map(({ text }) => text), reported, claims: sink.claims ?? [] }
}

describe('the preview of a storage sink', () => {
  it.for<[Properties, Partial<SinkRecord>, unknown[]]>([
    [{}, {}, [`${NAME}.json`, '{"id":1}']],
    [{ 's3.compression.type': 'gzip' }, TEXT, [`${NAME}.json.gz`, '"text"']],
    [format('Parquet'), {}, [`${NAME}.snappy.parquet`, ROW_SCHEMA]],
    [
      format('ByteArray'),
      { valueSchema: null, value: Buffer.from([255]) },
      [`${NAME}.bin`, '/w=='],
    ],
    [
      HOURLY,
      {},
      ['topics/orders/year=2023/month=11/day=14/hour=22/orders+0+0000000007.json', '{"id":1}'],
    ],
    [
      { 'store.kafka.keys': 'true' },
      {},
      [`${NAME}.json`, '{"id":1}', `${NAME}.keys.avro`, '"string"'],
    ],
    [{ 'behavior.on.null.values': 'ignore' }, TOMBSTONE, []],
    [
      {
        'behavior.on.null.values': 'ignore',
        'errors.tolerance': 'all',
        'errors.log.enable': 'true',
      },
      TOMBSTONE,
      [],
    ],
    [
      { 'behavior.on.null.values': 'write', 'store.kafka.keys': 'true' },
      TOMBSTONE,
      ['topics/orders/tombstone/orders+0+0000000007.keys.avro', '"string"'],
    ],
    [HDFS, {}, [`/data/${NAME}+0000000007.avro`, ROW_SCHEMA]],
    [{ 'hdfs.url': '${env:URL}' }, {}, [`/${NAME}+0000000007.avro`, ROW_SCHEMA]],
  ])('shows the files for %j', async ([settings, record, texts]) => {
    expect(await preview(settings, record)).toMatchObject({ texts, reported: [] })
  })

  it.for<[string, Properties, Partial<SinkRecord>]>([
    ['behavior.on.null.values', {}, TOMBSTONE],
    ['needs a struct or a map', BY_TIME_FIELD, TEXT],
    ['"at" is missing', BY_TIME_FIELD, {}],
    ['ParquetFormat needs a struct', format('Parquet'), TEXT],
    ['ByteArrayConverter', format('ByteArray'), {}],
    [
      'unit price',
      format('Avro'),
      { valueSchema: SPACED, value: new Struct(SPACED, { 'unit price': 1 }) },
    ],
    ['must have headers', { 'store.kafka.headers': 'true' }, {}],
    ['changed the topic', {}, { topic: 'routed' }],
    ['errors.log.enable', { ...format('ByteArray'), 'errors.tolerance': 'all' }, {}],
    ['does not match', { ...HDFS, 'topic.capture.groups.regex': 'a(.*)' }, {}],
  ])("throws the task's error: %s", async ([message, settings, record]) => {
    await expect(preview(settings, record)).rejects.toThrow(message)
    await expect(preview(settings, record)).rejects.not.toBeInstanceOf(ToleratedError)
  })

  it('marks an error that the task tolerates', async () => {
    const tolerant = { 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'dead' }
    await expect(preview({ ...format('ByteArray'), ...tolerant }, {})).rejects.toThrow(
      ToleratedError,
    )
  })

  it.for([
    [1_700_000_000, ['timestamp.field']],
    [1_700_000_000_000, []],
    [1_700_000_000_000_000, ['timestamp.field']],
  ] as const)('checks the unit of the time %d', async ([at, reported]) => {
    const record = { valueSchema: null, value: new Map([['at', at]]) }
    expect(await preview(BY_TIME_FIELD, record)).toMatchObject({ reported })
  })

  it('reports a compatibility mode without schema versions', async () => {
    const { reported } = await preview({ 'schema.compatibility': 'BACKWARD' }, {})
    expect(reported).toEqual(['schema.compatibility'])
  })

  it.for<[Properties, Properties, string[]]>([
    [{}, { 'flush.size': '5' }, ['topics.dir']],
    [{}, { 'topics.dir': 'other' }, []],
    [{}, { 's3.bucket.name': 'other' }, []],
    [{}, { 'store.url': 'http://other:9000' }, []],
    [{}, format('Avro'), []],
    [{}, HOURLY, []],
    [HDFS, { ...HOURLY, 'topics.dir': '/topics/', 'logs.dir': 'other' }, ['topics.dir']],
    [HDFS, { 'topics.dir': 'other' }, ['logs.dir']],
    [HDFS, { 'hdfs.url': 'hdfs://namenode:8020/other' }, []],
  ])('of %j and of a copy with %j conflict in %j', async ([settings, changes, expected]) => {
    const first = await preview(settings, {})
    const second = await preview({ ...settings, ...changes }, { offset: 8 })

    const resources = new Set(first.claims.map(({ resource }) => resource))
    const shared = second.claims.filter(({ resource }) => resources.has(resource))
    expect(shared.map(({ setting }) => setting)).toEqual(expected)
  })
})
