import { expect, test } from 'vitest'
import { elasticsearchSettings } from '../../../../connectors/elasticsearch/elasticsearch-settings.ts'
import { openSearchSettings } from '../../../../connectors/opensearch/opensearch-settings.ts'

const WITHOUT_PATH = { 'connection.url': 'http://search.invalid' }
const BASE = { topics: 'a,b', 'connection.url': 'localhost:9200,https://[::1]/search/' }
const STREAM = { 'data.stream.type': 'logs', 'data.stream.dataset': 'shop' }
const MAPPING = 'topic.to.external.resource.mapping'
const mapped = (pairs: string) => ({ 'external.resource.usage': 'INDEX', [MAPPING]: pairs })

test.for<[string, Record<string, string>]>([
  ['connection.url', { 'connection.url': 'ftp://localhost' }],
  ['connection.username', { 'connection.password': 'dummy-secret' }],
  ['max.buffered.records', { 'batch.size': '5000' }],
  ['linger.ms', { 'linger.ms': '180001' }],
  ['topic.key.ignore', { 'key.ignore': 'true', 'topic.key.ignore': 'a' }],
  ['elastic.security.protocol', { 'elastic.https.ssl.truststore.location': 'ca.pem' }],
  ['data.stream.type', { 'data.stream.dataset': 'shop' }],
  ['data.stream.type', { ...STREAM, 'data.stream.type': 'a/b' }],
  ['data.stream.dataset', { ...STREAM, 'data.stream.dataset': 'a/b' }],
  ['write.method', { ...STREAM, 'write.method': 'upsert' }],
  ['behavior.on.null.values', { ...STREAM, 'behavior.on.null.values': 'delete' }],
  [MAPPING, mapped('a:x')],
  [MAPPING, mapped('a:x,b:x')],
  [MAPPING, mapped('a:x,b:*')],
  ['proxy.host', { 'proxy.host': 'localhost' }],
  ['kerberos.user.principal', { 'kerberos.user.principal': 'app' }],
])('the Elasticsearch sink rejects %s in %j', ([name, properties]) => {
  expect(elasticsearchSettings.problems({ ...BASE, ...properties })).toMatchObject([{ name }])
})

test.for<[string, Record<string, string>]>([
  ['key.ignore.id.strategy', { 'key.ignore': 'true', 'index.write.method': 'upsert' }],
  ['index.write.method', { 'data.stream.enabled': 'true', 'index.write.method': 'upsert' }],
  ['routing.type.record.value.path', { 'routing.type': 'value' }],
  ['behavior.on.version.conflict', { 'behavior.on.version.conflict': 'report' }],
  ['topic.to.existing.resource.mapping', { 'existing.resource.type': 'index' }],
  ['data.stream.prefix', { 'data.stream.enabled': 'true', 'data.stream.prefix': 'a b' }],
  ['aws.region', { 'aws.region': 'eu-west-1' }],
])('the OpenSearch sink rejects %s in %j', ([name, properties]) => {
  expect(openSearchSettings.problems({ ...BASE, ...properties })).toMatchObject([{ name }])
})

test('credentials in a URL are rejected without being quoted', () => {
  const problems = openSearchSettings.problems({ 'connection.url': 'http://app:hunter2@localhost' })
  expect(problems).toHaveLength(1)
  expect(JSON.stringify(problems)).not.toContain('hunter2')
})

test('settings that the Java connectors ignore cause only a warning', () => {
  const aiven = { ...BASE, 'index.prefix': 'x-', 'write.method': 'index' }
  expect(openSearchSettings.problems(aiven)).toEqual([])
  expect(openSearchSettings.warnings(aiven)).toHaveLength(2)
  expect(elasticsearchSettings.warnings({ ...WITHOUT_PATH, 'type.name': '_doc' })).toHaveLength(1)
})

test('the OpenSearch sink rejects an unknown ID strategy', () => {
  expect(() => openSearchSettings.read({ ...BASE, 'key.ignore.id.strategy': 'random' })).toThrow(
    'must be one of (case insensitive): topic.partition.offset, record.key, none',
  )
})

test('only strict mode rejects a URL with a path', () => {
  const settings = { 'connection.url': 'http://search.invalid/es' }
  expect(elasticsearchSettings.problems(settings)).toEqual([])
  expect(elasticsearchSettings.problems(settings, { strict: true })).toMatchObject([
    { name: 'connection.url' },
  ])
})
