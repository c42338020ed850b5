// What well-known connectors write and what they can read, including some that Kafkette lacks.
import type { Properties } from '../api/plugin-types.ts'
import { simpleName } from '../plugins/plugins.ts'
import { listOf, type CheckedConnector } from './checked-connector.ts'
import { OBJECTS, PRIMITIVES, type Requirement, type Shape } from './data-shapes.ts'

const DEBEZIUM_SOURCE = /^io\.debezium\.connector\.\w+\.\w+(?<!Sink)Connector$/
const SCHEMAS = 'with a schema, as from AvroConverter or JsonConverter with schemas.enable=true'

export interface SourceTraits {
  readonly key: Shape
  readonly value: Shape
  /** The topics before any transform. Empty if the settings do not list them. */
  readonly topics: readonly string[]
  /** Otherwise, the start of every topic name, if it is known. */
  readonly topicPrefix?: string
}

export function sourceTraits({
  plugin: { className },
  properties,
}: CheckedConnector): SourceTraits {
  const text = (name: string): string => (properties[name] ?? '').trim()
  const named = (prefix: string, list: string): Pick<SourceTraits, 'topics' | 'topicPrefix'> => {
    // The lists have regular expressions, in which users rarely escape the dots.
    const names = listOf(list).map((name) => name.replaceAll(/\\(?=\.)|^\^|\$$/g, ''))
    if (names.length === 0 || names.some((name) => /[^\w.-]/.test(name))) {
      return prefix === '' ? { topics: [] } : { topics: [], topicPrefix: prefix }
    }
    return { topics: names.map((name) => prefix + name) }
  }
  if (DEBEZIUM_SOURCE.test(className)) {
    const prefix = `${text('topic.prefix') || text('database.server.name')}.`
    const topics = named(prefix, text('table.include.list') || text('collection.include.list'))
    return { key: 'struct', value: 'envelope', ...topics }
  }
  switch (className) {
    case 'io.confluent.connect.jdbc.JdbcSourceConnector': {
      const tables = listOf(text('table.whitelist')).map(simpleName).join()
      const topics =
        text('query') === '' ? named(text('topic.prefix'), tables) : named('', text('topic.prefix'))
      return { key: 'null', value: 'struct', ...topics }
    }
    case 'com.mongodb.kafka.connect.MongoSourceConnector': {
      const shape = (side: string): Shape =>
        MONGODB_FORMATS.get(text(`output.format.${side}`).toLowerCase() || 'json') ?? 'unknown'
      const parts = ['topic.prefix', 'database', 'collection', 'topic.suffix'].map(text)
      const topic = parts.filter((part) => part !== '').join(text('topic.separator') || '.')
      const isMapped = text('topic.namespace.map') !== ''
      const topics =
        text('collection') === ''
          ? named(isMapped ? '' : topic, '')
          : named('', isMapped ? '' : topic)
      return { key: shape('key'), value: shape('value'), ...topics }
    }
    case 'org.apache.kafka.connect.mirror.MirrorSourceConnector':
      return { key: 'bytes', value: 'bytes', topics: [] }
    case 'org.apache.kafka.connect.file.FileStreamSourceConnector':
      return { key: 'null', value: 'string', ...named('', text('topic')) }
    case 'io.confluent.kafka.connect.datagen.DatagenConnector':
      return { key: 'unknown', value: 'struct', ...named('', text('kafka.topic')) }
    default:
      return {
        key: 'unknown',
        value: 'unknown',
        ...named('', text('topic') || text('kafka.topic')),
      }
  }
}

const MONGODB_FORMATS = new Map<string, Shape>([
  ['json', 'string'],
  ['bson', 'bytes'],
  ['schema', 'struct'],
])

export function sinkRequirements({
  plugin: { className },
  properties,
}: CheckedConnector): readonly Requirement[] {
  const is = (name: string, value: string): boolean =>
    properties[name]?.trim().toLowerCase() === value
  const name = simpleName(className)
  if (className === 'io.confluent.connect.jdbc.JdbcSinkConnector') {
    return jdbcRequirements(name, is)
  }
  if (className === 'io.debezium.connector.jdbc.JdbcSinkConnector') {
    return [
      {
        side: 'value',
        rejects: ['schemaless', ...PRIMITIVES],
        need: `${name} needs a struct ${SCHEMAS}`,
      },
      ...when(is('primary.key.mode', 'record_key'), {
        side: 'key',
        rejects: ['schemaless', 'null', ...PRIMITIVES],
        need: `primary.key.mode=record_key needs a struct as the key, ${SCHEMAS}`,
      }),
    ]
  }
  if (/^io\.(?:confluent|aiven)\..*\.(?:Elastic|Open)[sS]earchSinkConnector$/.test(className)) {
    const usesKeys = !is('key.ignore', 'true') && !('topic.key.ignore' in properties)
    return [
      {
        side: 'value',
        rejects: PRIMITIVES,
        need: `${name} needs a struct or a map for each document`,
      },
      ...when(!is('schema.ignore', 'true') && !('topic.schema.ignore' in properties), {
        side: 'value',
        rejects: ['schemaless'],
        need: `Without schema.ignore=true, ${name} needs a schema or an existing mapping`,
        isDoubtful: true,
      }),
      ...when(usesKeys, {
        side: 'key',
        rejects: ['struct', 'bytes', 'null'],
        need: `Without key.ignore=true, ${name} needs a string or an integer as the document ID`,
      }),
    ]
  }
  return /^io\.confluent\.connect\.(?:s3|hdfs)/.test(className)
    ? storageRequirements(properties)
    : []
}

function jdbcRequirements(
  name: string,
  is: (setting: string, value: string) => boolean,
): readonly Requirement[] {
  return [
    {
      side: 'value',
      rejects: ['schemaless', 'bytes', 'number'],
      need: `${name} needs a struct ${SCHEMAS}`,
    },
    {
      side: 'value',
      rejects: ['envelope'],
      need: `${name} needs flat rows (add ExtractNewRecordState)`,
    },
    {
      side: 'value',
      rejects: ['string'],
      need: `${name} needs a struct to write several columns`,
      isDoubtful: !is('pk.mode', 'record_value'),
    },
    ...when(is('pk.mode', 'record_key'), {
      side: 'key',
      rejects: ['schemaless', 'null'],
      need: `pk.mode=record_key needs a key ${SCHEMAS}`,
    }),
  ]
}

function storageRequirements(properties: Properties): readonly Requirement[] {
  const classes = ['format.class', 'partitioner.class'].map((name) =>
    simpleName(properties[name] ?? '').trim(),
  )
  return classes.flatMap((name): readonly Requirement[] => {
    if (name === 'ParquetFormat' || name === 'FieldPartitioner') {
      return [
        {
          side: 'value',
          rejects: ['schemaless', ...PRIMITIVES],
          need: `${name} needs a struct ${SCHEMAS}`,
        },
      ]
    }
    const rejects: readonly Shape[] = [...OBJECTS, 'string', 'number']
    return when(name === 'ByteArrayFormat', {
      side: 'value',
      rejects,
      need: `${name} needs ByteArrayConverter`,
    })
  })
}

function when(applies: boolean, requirement: Requirement): readonly Requirement[] {
  return applies ? [requirement] : []
}
