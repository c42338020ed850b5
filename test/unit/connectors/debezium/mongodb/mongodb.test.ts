import { describe, expect, it } from 'vitest'
import { encodeDocument } from '../../../../../connectors/databases/bson/bson-values.ts'
import { documentJson } from '../../../../../connectors/databases/bson/extended-json.ts'
import { parseBsonDocument } from '../../../../../connectors/databases/bson/json-parser.ts'
import { createClient } from '../../../../../connectors/debezium/mongodb/connection.ts'
import { FieldRules } from '../../../../../connectors/debezium/mongodb/field-rules.ts'
import { MONGODB_SETTINGS } from '../../../../../connectors/debezium/mongodb/mongodb-settings.ts'
import { offsetAt, tokenOf } from '../../../../../connectors/debezium/mongodb/offsets.ts'
import { DocumentConverter } from '../../../../../connectors/debezium/mongodb/transforms/document-converter.ts'

const URI = 'mongodb.connection.string'
const VALID = { [URI]: 'mongodb://127.0.0.1:1/?replicaSet=rs0', 'topic.prefix': 'shop' }

describe('settings', () => {
  it.each([
    ['cursor.pipeline', '{"$match": {}}'],
    ['field.renames', 'shop.orders.a'],
    ['mongodb.authentication.class', 'com.example.Provider'],
    ['post.processors', 'reselect'],
    ['skipped.operations', 'none,d'],
    ['snapshot.mode', 'custom'],
    ['topic.naming.strategy', 'io.debezium.schema.SchemaTopicNamingStrategy'],
  ])('rejects %s=%s', (name, value) => {
    expect(() => MONGODB_SETTINGS.read({ ...VALID, [name]: value })).toThrow(name)
  })

  it.each([
    ['capture.target', { 'capture.scope': 'collection', 'capture.target': 'shop' }],
    [
      'collection.include.list',
      { 'filters.match.mode': 'literal', 'collection.include.list': 'a' },
    ],
    [
      'snapshot.collection.filter.overrides.a.b',
      {
        'snapshot.collection.filter.overrides': 'a.b',
        'snapshot.collection.filter.overrides.a.b': '{',
      },
    ],
  ])('rejects a combination with %s', (name, settings) => {
    expect(() => MONGODB_SETTINGS.read({ ...VALID, ...settings })).toThrow(name)
  })

  it('does not quote an invalid connection string', () => {
    const read = () => MONGODB_SETTINGS.read({ ...VALID, [URI]: 'mongodb://app:can@ary@host' })
    expect(read).toThrow(/^(?!.*can@ary).*must be URL-encoded/)
  })

  it('warns about the settings that Debezium ignores silently', () => {
    const ignored = {
      'field.blacklist': 'shop.people.pin',
      'capture.scope': 'db',
      'snapshot.collection.filter.overrides.a.c': '{}',
    }
    const list = { 'snapshot.collection.filter.overrides': 'a.b, a.c' }
    const warnings = MONGODB_SETTINGS.warnings({ ...VALID, ...ignored, ...list })
    expect(warnings.map((warning) => warning.split(' ')[0])).toEqual(Object.keys(ignored))
  })

  it.each([
    ['mongodb.ssl.truststore has no effect', { 'mongodb.ssl.truststore': 'trust.jks' }],
    ['will publish no rows', { 'incremental.snapshot.chunk.size': '0' }],
    [
      'outside capture.target',
      { 'capture.scope': 'database', 'capture.target': 'a', 'signal.data.collection': 'ab.s' },
    ],
  ])('warns that %s', (warning, settings) => {
    expect(MONGODB_SETTINGS.warnings({ ...VALID, ...settings })).toEqual([
      expect.stringContaining(warning),
    ])
  })

  it('reports field.blacklist as removed, and a tuning setting as ineffective', () => {
    const settings = { ...VALID, 'field.blacklist': 'a.b.c', 'snapshot.max.threads': '2' }
    expect(MONGODB_SETTINGS.notices(settings).map(({ kind }) => kind)).toEqual([
      'removed',
      'ineffective',
    ])
  })

  it('lets the connection string override the settings', async () => {
    const optionsOf = async (uri: string) => {
      const settings = {
        'mongodb.user': 'app',
        'mongodb.password': 'x',
        'mongodb.ssl.enabled': 'true',
        [URI]: uri,
      }
      const { client } = await createClient(MONGODB_SETTINGS.read({ ...VALID, ...settings }))
      const { credentials, tls, connectTimeoutMS } = client.options
      return [credentials?.username, credentials?.source, tls, connectTimeoutMS]
    }
    expect(await optionsOf('mongodb://127.0.0.1:1/shop')).toEqual(['app', 'admin', true, 10_000])
    const own = 'mongodb://ann:x@127.0.0.1:1/shop?ssl=false&connectTimeoutMS=5'
    expect(await optionsOf(own)).toEqual(['ann', 'shop', false, 5])
  })
})

it('reads resume tokens in the current and the older form', () => {
  const token = encodeDocument([['_data', '82AB']])
  expect(tokenOf(offsetAt(token))).toEqual(token)
  expect(tokenOf({ resume_token: '82AB' })).toEqual(token)
  expect(tokenOf({ sec: 1, ord: 1 })).toBeNull()
})

it('fails a rename that would overwrite a field', () => {
  const rules = new FieldRules({ 'field.exclude.list': null, 'field.renames': '*.*.a:b' }, 'x.y')
  const apply = (json: string) =>
    documentJson(rules.applyToDocument(encodeDocument(parseBsonDocument(json))))
  expect(apply('{"a": 1, "2": 2}')).toBe('{"2": 2, "b": 1}')
  expect(() => apply('{"a": 1, "b": 2}')).toThrow('cannot rename "a", because "b" exists')
})

it('gives documents of one shape the same schema object', () => {
  const converter = new DocumentConverter()
  const schemaOf = (json: string) => converter.convert(parseBsonDocument(json), 'a').schema
  expect(schemaOf('{"x": [1]}')).toBe(schemaOf('{"x": [2, 3]}'))
  expect(schemaOf('{"x": [1]}')).not.toBe(schemaOf('{"x": [1.5]}'))
})
