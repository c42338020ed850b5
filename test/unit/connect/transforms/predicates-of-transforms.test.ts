import { describe, expect, it } from 'vitest'
import type { Properties } from '../../../../connect/api/plugin-types.ts'
import { parseConnectorConfig } from '../../../../connect/config/connector-config.ts'
import { parseStandaloneConfig } from '../../../../connect/config/worker-config.ts'
import { builtinPlugins } from '../../../../connect/main/builtin-plugins.ts'
import { Plugins } from '../../../../connect/plugins/plugins.ts'
import { createTaskPlugins } from '../../../../connect/runtime/task-plugins.ts'

const voice = { emit: () => undefined }
const worker = parseStandaloneConfig(
  {
    'bootstrap.servers': 'x:1',
    'key.converter': 'StringConverter',
    'value.converter': 'StringConverter',
    'offset.storage.file.filename': 'x',
  },
  voice,
)
const plugins = new Plugins(builtinPlugins)
const CHAIN = {
  name: 's',
  'connector.class': 'FileStreamSource',
  topic: 't',
  transforms: 'drop',
  'transforms.drop.type': 'org.apache.kafka.connect.transforms.Filter',
  'transforms.drop.predicate': 'dead',
  predicates: 'dead',
  'predicates.dead.type': 'RecordIsTombstone',
}

/** Transforms a tombstone and a regular record, and returns those that are not dropped. */
function left(properties: Properties): readonly string[] {
  const { transforms } = createTaskPlugins(
    worker,
    parseConnectorConfig(properties, plugins, voice),
    plugins,
  )
  const records = ['living', null].map((value) => ({
    ...{ topic: 't', kafkaPartition: null, keySchema: null, key: null, headers: [] },
    ...{ valueSchema: null, value, timestampMs: null },
  }))
  return records
    .filter((record) => transforms.every(({ instance: it }) => it.apply(record) !== null))
    .map(({ value }) => value ?? 'tombstone')
}

describe('a transform with a predicate', () => {
  it('is applied to the records for which the predicate is true', () => {
    expect(left(CHAIN)).toEqual(['living'])
  })

  it('is applied to the others when it is negated', () => {
    expect(left({ ...CHAIN, 'transforms.drop.negate': 'true' })).toEqual(['tombstone'])
    expect(left({ ...CHAIN, 'transforms.drop.negate': 'false' })).toEqual(['living'])
  })

  it('reports an invalid predicate', () => {
    const wrong = (changes: Properties): (() => unknown) => {
      return () => left({ ...CHAIN, ...changes })
    }
    expect(wrong({ predicates: 'other' })).toThrow('known: other')
    expect(wrong({ 'predicates.dead.type': 'Nothing' })).toThrow('there is no such predicate')
    expect(wrong({ 'transforms.drop.negate': 'maybe' })).toThrow('expected true or false')
    expect(wrong({ 'transforms.drop.type': 'org.apache.kafka.connect.transforms.Cast' })).toThrow(
      'did you mean Cast$Key or Cast$Value?',
    )
    const { 'transforms.drop.predicate': _, ...without } = CHAIN
    expect(() => left({ ...without, 'transforms.drop.negate': 'true' })).toThrow('predicate is not')
  })
})
