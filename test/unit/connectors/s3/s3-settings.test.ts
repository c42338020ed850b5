import { expect, it } from 'vitest'
import { s3Settings } from '../../../../connectors/s3/s3-settings.ts'

const BASE = {
  's3.bucket.name': 'bucket',
  'flush.size': '1',
  'format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
}

it.each([
  [{ 's3.bucket.name': 'bucket/path' }, 'bucket name'],
  [{ 's3.region': 'evil.example/' }, 'region'],
  [{ 'format.class': 'example.CsvFormat' }, 'JsonFormat'],
  [{ 'store.url': 'http://user:secret@127.0.0.1' }, 'store.url must be'],
  [{ 'topics.dir': 'a/../b' }, '".."'],
  [{ 'aws.access.key.id': 'id' }, 'must be set together'],
  [{ 's3.part.size': '1000' }, 's3.part.size'],
  [{ 's3.wan.mode': 'true' }, 's3.wan.mode requires'],
  [{ 's3.sse.customer.key': 'c2hvcnQ=' }, '256-bit'],
  [{ 's3.sse.kms.key.id': 'key' }, 'requires s3.ssea.name'],
  [{ 's3.acl.canned': 'everyone' }, 'public-read'],
  [{ 's3.object.tagging.key.value.pairs': 'a' }, 'key:value'],
  [{ 'behavior.on.null.values': 'write' }, 'store.kafka.keys must be true'],
  [{ 's3.compression.type': 'gzip', 'store.kafka.keys': 'true' }, 'AvroFormat'],
  [{ 'rotate.schedule.interval.ms': '1' }, 'requires timezone'],
  [{ 's3.proxy.url': 'http://127.0.0.1:1' }, 's3.proxy.url is not supported'],
  [{ 's3.credentials.provider.sts.role.arn': 'arn' }, 'sts.role.arn is not supported'],
  [{ 'storage.class': 'example.Storage' }, 'storage.class is not supported'],
])('rejects %o', (settings, message) => {
  expect(() => s3Settings.read({ ...BASE, ...settings })).toThrow(message)
})

it.each([
  ['partitioner.class', 'com.example.Partitioner', 'unsupported'],
  ['partitioner.class', 'io.confluent.connect.storage.partitioner.Hourly', undefined],
  ['timestamp.extractor', 'com.example.Extractor', 'unsupported'],
  ['timestamp.extractor', 'WallClock', undefined],
  ['format.class', 'com.example.CsvFormat', 'unsupported'],
  ['parquet.codec', 'LZ4', 'unsupported'],
  ['avro.codec', 'bzip2', 'unsupported'],
  ['avro.codec', 'gzip', 'unknown-choice'],
  ['store.url', 'localhost', 'unsupported'],
])('tells whether %s=%s can work in production', (name, value, kind) => {
  const problem =
    s3Settings.config.findProblem(name, value) ?? s3Settings.problems({ ...BASE, [name]: value })[0]
  expect(problem).toMatchObject({ kind })
})

it.each([
  ['storage.class', ''],
  ['partitioner.class', 'io.confluent.connect.hdfs.partitioner.DefaultPartitioner'],
  ['timezone', 'Europe/PARIS'],
])('warns about %s=%s, which only strict mode rejects', (name, value) => {
  const settings = {
    ...BASE,
    'storage.class': 'io.confluent.connect.s3.storage.S3Storage',
    [name]: value,
  }
  expect(s3Settings.problems(settings)).toEqual([])
  expect(s3Settings.warnings(settings)).toEqual([expect.stringContaining(name)])
  expect(s3Settings.problems(settings, { strict: true })).toMatchObject([{ name }])
})
