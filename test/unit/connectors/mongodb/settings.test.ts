import { describe, expect, it } from 'vitest'
import type { Properties } from '../../../../connect/plugin-api.ts'
import { mongoSinkSettings } from '../../../../connectors/mongodb/sink/sink-settings.ts'
import {
  mongoSourceSettings,
  startTimeOf,
} from '../../../../connectors/mongodb/source/source-settings.ts'
import { TopicMapper } from '../../../../connectors/mongodb/source/topic-mapper.ts'

const SINK_PACKAGE = 'com.mongodb.kafka.connect.sink'
const SINK = { topics: 'a,b.c', database: 'shop' }

function schemaWith(type: unknown, more: object = {}): Properties {
  const schema = { type: 'record', name: 'R', fields: [{ name: 'f', type, ...more }] }
  return { 'output.schema.value': JSON.stringify(schema) }
}

describe('MongoDB source settings', () => {
  it.each<[Properties, string]>([
    [{ 'connection.uri': 'localhost' }, 'must start with mongodb://'],
    [{ 'connection.uri': 'mongodb://a?w=1' }, 'needs a slash'],
    [{ collection: 'c' }, 'Missing database configuration'],
    [{ pipeline: '{"$match": {}}' }, 'Expected a JSON array'],
    [{ pipeline: '[{"$match": }]' }, 'expected a value at position 12'],
    [{ 'topic.mapper': 'com.example.Mapper' }, 'com.example.Mapper is not supported'],
    [{ 'topic.namespace.map': '{"/a": "{table}"}' }, 'may contain only {db}'],
    [{ 'change.stream.full.document': 'updatelookup' }, 'Write updateLookup'],
    [{ 'startup.mode.timestamp.start.at.operation.time': 'today' }, 'Expected seconds'],
    [{ 'mongo.custom.auth.mechanism.enable': 'true' }, 'mechanism.enable is not supported'],
    [schemaWith(['int', 'string']), "Field 'f' is invalid. A union"],
    [schemaWith({ type: 'enum', name: 'E', symbols: [] }), 'Use string'],
    [schemaWith(['null', 'R']), 'recursive record R'],
    [schemaWith('int', { default: 'x' }), 'does not match the type'],
  ])('rejects %j', (properties, message) => {
    expect(() => mongoSourceSettings.read(properties)).toThrow(message)
  })

  it.each(['30', '1970-01-01T00:00:30.5Z', '{"$timestamp": {"t": 30, "i": 0}}'])(
    'reads the start time %s',
    (text) => {
      const values = mongoSourceSettings.read({
        'startup.mode': 'TIMESTAMP',
        'startup.mode.timestamp.start.at.operation.time': text,
      })
      expect(startTimeOf(values)?.bytes.readBigUInt64LE()).toBe(30n << 32n)
    },
  )

  it('warns about the settings that the others make ineffective', () => {
    const properties = {
      'connection.uri': 'mongodb://a/?tlsCAFile=ca.pem',
      'copy.existing': 'true',
      'startup.mode': 'latest',
      'output.schema.infer.value': 'true',
    }
    expect(mongoSourceSettings.warnings(properties)).toEqual([
      'The option tlsCAFile in connection.uri has no effect',
      'copy.existing has no effect without startup.mode=copy_existing',
      'output.schema.infer.value has no effect without output.format.value=schema',
    ])
  })

  it('maps a namespace by its name, its database, a pattern and the wildcard, in that order', () => {
    const map = String.raw`{"*": "rest", "/[ab]\..*": "{db}{sep_coll_sep}x", "a": "db", "a.b": "one"}`
    const mapper = new TopicMapper(mongoSourceSettings.read({ 'topic.namespace.map': map }))
    const topics = ['ab', 'ac', 'bc', 'cc'].map((name) => mapper.topicOf(name[0]!, name[1]!))
    expect(topics).toEqual(['one', 'db.c', 'b.c.x', 'rest'])
  })
})

describe('MongoDB sink settings', () => {
  it.each<[Properties, string]>([
    [{ database: 'a.b' }, 'is not a database name'],
    [{ 'delete.on.null.values': 'true' }, 'needs an ID from the key'],
    [{ 'topic.override.b.c.delete.on.null.values': 'true' }, 'For the topic b.c'],
    [{ 'topic.override.a.max.batch.size': 'many' }, 'topic.override.a.max.batch.size: '],
    [
      { 'document.id.strategy': `${SINK_PACKAGE}.processor.id.strategy.PartialKeyStrategy` },
      'key.projection.type must be',
    ],
    [{ 'post.processor.chain': 'com.example.Step' }, 'com.example.Step is not supported'],
    [
      { 'change.data.capture.handler': `${SINK_PACKAGE}.cdc.qlik.rdbms.RdbmsHandler` },
      'qlik.rdbms.RdbmsHandler is not supported',
    ],
    [
      { 'namespace.mapper': `${SINK_PACKAGE}.namespace.mapping.FieldPathNamespaceMapper` },
      'needs one of',
    ],
    [{ 'field.renamer.mapping': '[{"oldName": "value.a"}]' }, 'oldName, newName'],
    [{ 'timeseries.metafield': 'm' }, 'needs timeseries.timefield'],
    [{ 'timeseries.timefield.auto.convert.date.format': 'EEE' }, 'EEE is not supported'],
  ])('rejects %j', (properties, message) => {
    expect(() => mongoSinkSettings.read({ ...SINK, ...properties })).toThrow(message)
  })

  it('warns about an override for another topic, and a list that nothing reads', () => {
    const properties = { ...SINK, 'topic.override.z.collection': 'c', 'value.projection.list': 'f' }
    expect(mongoSinkSettings.warnings(properties)).toEqual([
      expect.stringContaining('value.projection.list has no effect'),
      expect.stringContaining('topic.override.z.collection has no effect'),
    ])
  })
})
