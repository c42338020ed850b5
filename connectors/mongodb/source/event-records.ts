import {
  DataError,
  NULL_VALUE,
  optionalSchema,
  STRING_SCHEMA,
  type Header,
  type PluginContext,
  type Properties,
  type SchemaAndValue,
  type SourceMap,
  type SourceRecord,
} from '../../../connect/api/index.ts'
import { setBounded } from '../../../src/base/bounded-map.ts'
import { documentOf, encodeValue } from '../../databases/bson/bson-values.ts'
import { valueJson } from '../../databases/bson/extended-json.ts'
import { BSON_TYPE, findRawField, RawValue, textOf } from '../../databases/bson/raw-bson.ts'
import { parseMongoUri } from '../../databases/mongodb-uri.ts'
import { errorSetting } from '../shared-settings.ts'
import { outputFormatOf, type OutputFormat } from './output-formats.ts'
import type { MongoSourceValues } from './source-settings.ts'
import { TopicMapper } from './topic-mapper.ts'

const NO_HEADERS: readonly Header[] = []
const MAX_CACHED_TOPICS = 10_000

export class EventRecords {
  readonly partition: SourceMap
  readonly toleratesErrors: boolean
  readonly #values: MongoSourceValues
  readonly #properties: Properties
  readonly #context: PluginContext
  readonly #mapper: TopicMapper
  readonly #keyFormat: OutputFormat
  readonly #valueFormat: OutputFormat
  readonly #keyHasSchema: boolean
  /** By the encoded `ns` field. */
  readonly #topics = new Map<string, string>()

  constructor(values: MongoSourceValues, properties: Properties, context: PluginContext) {
    this.partition = { ns: partitionNameOf(values) }
    this.toleratesErrors = errorSetting(properties, 'tolerance').toLowerCase() === 'all'
    this.#values = values
    this.#properties = properties
    this.#context = context
    this.#mapper = new TopicMapper(values)
    this.#keyFormat = outputFormatOf(values, 'key')
    this.#valueFormat = outputFormatOf(values, 'value')
    this.#keyHasSchema = values['output.format.key'].toLowerCase() === 'schema'
  }

  /** Returns null for an event that is not published. */
  recordOf(event: Buffer, offset: SourceMap): SourceRecord | null {
    const topic = this.#topicOf(event)
    const value = topic === '' ? undefined : this.#valueOf(event)
    if (value === undefined) return null
    const key = this.#keyOf(event)
    try {
      const data = value === null ? NULL_VALUE : this.#valueFormat(value)
      return this.#record(topic, offset, this.#keyFormat(key), data)
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      return this.#reject(error, offset, key, value)
    }
  }

  heartbeat(token: string): SourceRecord {
    return this.#record(
      this.#values['heartbeat.topic.name'],
      { _id: token, HEARTBEAT: 'true' },
      { schema: STRING_SCHEMA, value: token },
      { schema: optionalSchema('BYTES'), value: null },
    )
  }

  #topicOf(event: Buffer): string {
    const namespace = findRawField(event, 'ns')
    const key = namespace?.type === BSON_TYPE.document ? namespace.bytes.toString('latin1') : ''
    const cached = this.#topics.get(key)
    if (cached !== undefined) return cached
    const [database = '', collection = ''] = ['db', 'coll'].map((name) => {
      const part = namespace === null || key === '' ? null : findRawField(namespace.bytes, name)
      return part?.type === BSON_TYPE.string ? textOf(part) : ''
    })
    if (database === '') {
      this.#context.warn(
        'Events without ns.db have no topic and are skipped. An invalidate event has none, and the pipeline must keep the field.',
      )
    }
    const topic = database === '' ? '' : this.#mapper.topicOf(database, collection)
    return setBounded(this.#topics, key, topic, MAX_CACHED_TOPICS)
  }

  /** Null is a tombstone, and undefined skips the event. */
  #valueOf(event: Buffer): RawValue | null | undefined {
    if (!this.#values['publish.full.document.only']) return new RawValue(BSON_TYPE.document, event)
    const document = findRawField(event, 'fullDocument')
    if (document !== null) return document.type === BSON_TYPE.document ? document : undefined
    return this.#values['publish.full.document.only.tombstone.on.delete'] ? null : undefined
  }

  #keyOf(event: Buffer): RawValue {
    if (this.#keyHasSchema) return new RawValue(BSON_TYPE.document, event)
    const usesDocumentKey = this.#values['change.stream.document.key.as.key']
    const key = usesDocumentKey ? findRawField(event, 'documentKey') : null
    if (key === null) return encodeValue(documentOf('_id', idOf(event)))
    if (key.type === BSON_TYPE.document) return key
    throw new DataError('The pipeline must leave documentKey a document, because it is the key')
  }

  #reject(
    cause: DataError,
    offset: SourceMap,
    key: RawValue,
    value: RawValue | null,
  ): SourceRecord | null {
    const message = `Cannot create a record for the event ${String(offset._id)}: ${cause.message}`
    if (!this.toleratesErrors) throw new DataError(message, { cause })
    const topic = errorSetting(this.#properties, 'deadletterqueue.topic.name')
    const isLogged = errorSetting(this.#properties, 'log.enable').toLowerCase() === 'true'
    if (isLogged || topic === '') this.#context.warn(message)
    if (topic === '') return null
    return this.#record(
      topic,
      offset,
      { schema: STRING_SCHEMA, value: valueJson(key) },
      { schema: STRING_SCHEMA, value: value === null ? '{}' : valueJson(value) },
    )
  }

  #record(
    topic: string,
    sourceOffset: SourceMap,
    key: SchemaAndValue,
    value: SchemaAndValue,
  ): SourceRecord {
    return {
      topic,
      kafkaPartition: null,
      keySchema: key.schema,
      key: key.value,
      valueSchema: value.schema,
      value: value.value,
      timestampMs: null,
      headers: NO_HEADERS,
      sourcePartition: this.partition,
      sourceOffset,
    }
  }
}

/** The resume token of a change, or the marker of a copied document. */
export function idOf(event: Buffer): RawValue {
  const id = findRawField(event, '_id')
  if (id?.type === BSON_TYPE.document) return id
  throw new DataError('The pipeline must not remove or replace _id, which is the source offset')
}

function partitionNameOf(values: MongoSourceValues): string {
  if (values['offset.partition.name'] !== '') return values['offset.partition.name']
  const { scheme, hosts } = parseMongoUri(values['connection.uri'])
  const { database, collection } = values
  return `${scheme}://${hosts.join(',')}/${database}${collection === '' ? '' : `.${collection}`}`
}
