import type {
  PreviewContext,
  PreviewInput,
  PreviewRecord,
  PreviewSample,
  Properties,
  SourcePreview,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { encodeDocument, type BsonDocument } from '../../databases/bson/bson-values.ts'
import { documentJson } from '../../databases/bson/extended-json.ts'
import {
  applyPipeline,
  type PipelineResult,
} from '../../databases/mongodb-preview/offline-pipeline.ts'
import {
  DOCUMENT_OPERATIONS,
  SAMPLE_TOKEN,
  sampleDocument,
  sampleEvent,
  type EventOptions,
} from '../../databases/mongodb-preview/sample-events.ts'
import { applyToEvent, pipelineProblem } from '../../databases/mongodb-preview/stream-pipeline.ts'
import type { MongoNamespace } from '../../databases/mongodb.ts'
import { parseDocumentSetting, parseListSetting } from '../shared-settings.ts'
import { EventRecords } from './event-records.ts'
import { insertEventStages } from './existing-data.ts'
import { withSchemaFields } from './schema-examples.ts'
import { mongoSourceSettings, startupModeOf, type MongoSourceValues } from './source-settings.ts'
import { TopicMapper } from './topic-mapper.ts'

const COPY_PATTERN = 'startup.mode.copy.existing.namespace.regex'
const FIELD_REFERENCE = /:\s*["']\$/
const POSITION = documentJson(encodeDocument(SAMPLE_TOKEN))

/** Passes the events of a sample document to the task's `EventRecords`. */
export class MongoSourcePreview implements SourcePreview {
  readonly needsServer = ['the login and its privileges', 'the replica set']
  readonly #values: MongoSourceValues
  readonly #context: PreviewContext
  readonly #records: EventRecords
  readonly #mapper: TopicMapper
  readonly #stages: readonly BsonDocument[]
  readonly #images: Pick<EventOptions, 'hasPostImage' | 'hasPreImage'>

  constructor(properties: Properties, context: PreviewContext) {
    // The connection string may be a placeholder.
    const { 'connection.uri': _uri, ...offline } = properties
    const values = mongoSourceSettings.read(offline, context)
    const onlyDocuments = values['publish.full.document.only']
    this.#values = values
    this.#context = context
    this.#records = new EventRecords(values, properties, context)
    this.#mapper = new TopicMapper(values)
    this.#images = {
      hasPostImage: onlyDocuments || isRequested(values['change.stream.full.document']),
      hasPreImage: isRequested(values['change.stream.full.document.before.change']),
    }

    const stages = parseListSetting(values.pipeline)
    const needsDocument = onlyDocuments && !values['publish.full.document.only.tombstone.on.delete']
    const required = needsDocument ? ['ns.db', 'fullDocument'] : ['ns.db']
    const problem = pipelineProblem(stages, this.#images, required)
    if (problem !== null) context.report('fails', 'pipeline', `pipeline ${problem}`)
    this.#stages = problem === null ? stages : []

    if (stages.length > 0) this.needsServer.push("the pipeline's conditions and expressions")
    if (this.#images.hasPreImage) this.needsServer.push("the collection's pre-images")
    this.#checkNamespace()
  }

  inputs(topics: readonly string[]): readonly PreviewInput[] {
    const named = new Set(this.#namedCollections().map((each) => this.#mapper.topicOf(...each)))
    const possible = topics.filter((topic) => this.#namespaceOf(topic) !== undefined)
    const all = new Set([...named, ...possible])
    if (all.size === 0) all.add(this.#mapper.topicOf(...this.#assumedNamespace()))
    return [...all].map((topic) => ({ topic, isAssumed: !named.has(topic) }))
  }

  emit(sample: PreviewSample): readonly PreviewRecord[] {
    const namespace = this.#namespaceOf(sample.topic)
    if (namespace === undefined) return []

    const given = sampleDocument(sample)
    const document = sample.isGenerated === true ? withSchemaFields(given, this.#values) : given
    const options = { ...this.#images, namespace, document, timestampMs: sample.timestampMs }
    const events = new Map(
      [...DOCUMENT_OPERATIONS, 'drop'].map((operation) => [
        operation,
        applyToEvent(this.#stages, sampleEvent(operation, options)),
      ]),
    )
    if (startupModeOf(this.#values) === 'copy_existing')
      events.set('copied document', this.#copy(namespace, document))

    // A generated document lacks the fields that a stage refers to.
    const pipelines = this.#values.pipeline + this.#values['startup.mode.copy.existing.pipeline']
    const lacksFields = sample.isGenerated === true && FIELD_REFERENCE.test(pipelines)
    const records = [...events].flatMap(([kind, event]) =>
      event === null
        ? []
        : this.#convert(kind, event.document, kind === 'drop' || lacksFields || !event.isExact),
    )

    if (this.#values['heartbeat.interval.ms'] > 0) {
      const record = this.#records.heartbeat(POSITION)
      records.push({ kind: 'heartbeat', record, disabledBy: 'heartbeat.interval.ms=0' })
    }
    return records
  }

  #copy(namespace: MongoNamespace, document: BsonDocument): PipelineResult | null {
    const event = applyPipeline(insertEventStages(this.#values, namespace), document)
    if (event === null) return null

    const result = applyToEvent(this.#stages, event.document)
    return result && { ...result, isExact: result.isExact && event.isExact }
  }

  #convert(kind: string, event: BsonDocument, isRare: boolean): PreviewRecord[] {
    try {
      const record = this.#records.recordOf(encodeDocument(event), { _id: POSITION })
      if (record === null) return []
      if (record.value !== null) return [{ kind, record, isRare }]

      const disabledBy = 'publish.full.document.only.tombstone.on.delete=false'
      return [{ kind: kind === 'delete' ? 'tombstone' : kind, record, isRare, disabledBy }]
    } catch (error) {
      if (kind === 'insert' && !isRare) throw error

      const message = `The task ${isRare ? 'can fail' : 'fails'} on each ${kind} event: ${messageOf(error)}`
      this.#context.report(isRare ? 'doubtful' : 'fails', null, message)
      return []
    }
  }

  #checkNamespace(): void {
    const values = this.#values
    const { database, collection } = values
    if (/^(?:admin|config|local)$|[/\\ ".]/.test(database))
      this.#context.report('fails', 'database', `MongoDB cannot watch the database "${database}"`)

    for (const name of ['database', 'collection'] as const) {
      if (!/[,*|]/.test(values[name])) continue
      const message = `${name} is one name, not a list or a pattern. To watch several, omit it and match ns in pipeline`
      this.#context.report('doubtful', name, message)
    }

    const namespace = `${database}.${collection}`
    const copiesOne = collection !== '' && startupModeOf(values) === 'copy_existing'
    if (copiesOne && !new JavaPattern(values[COPY_PATTERN]).occursIn(namespace)) {
      const message = `${COPY_PATTERN} does not match ${namespace}, so no document is copied`
      this.#context.report('fails', COPY_PATTERN, message)
    }
  }

  #namedCollections(): MongoNamespace[] {
    const { database, collection } = this.#values
    if (collection !== '') return [[database, collection]]
    return this.#mappedNamespaces().filter(
      ([owner, name]) => name !== '' && (database === '' || owner === database),
    )
  }

  /** The collection is empty for a key of `topic.namespace.map` that names a database. */
  #mappedNamespaces(): MongoNamespace[] {
    return [...parseDocumentSetting(this.#values['topic.namespace.map']).keys()]
      .filter((key) => key !== '*' && !key.startsWith('/'))
      .map((key) => key.split('.'))
      .map(([database = '', ...collection]) => [database, collection.join('.')])
  }

  #assumedNamespace(): MongoNamespace {
    return [this.#values.database || 'database', this.#values.collection || 'collection']
  }

  /** The mapping has no inverse, so this tries the parts of the topic's name. */
  #namespaceOf(topic: string): MongoNamespace | undefined {
    const { database, collection, 'topic.separator': separator } = this.#values
    const parts = topic.split(separator || '.')
    const runs = parts.flatMap((_, start) =>
      parts.slice(start).map((_part, more) => parts.slice(start, start + more + 1).join(separator)),
    )

    const mapped = this.#mappedNamespaces().map(([name]) => name)
    const databases = database === '' ? [...mapped, ...parts] : [database]
    const collections = collection === '' ? runs : [collection]
    return [
      ...this.#namedCollections(),
      this.#assumedNamespace(),
      ...databases.flatMap((owner) => collections.map((name): MongoNamespace => [owner, name])),
    ].find((namespace) => this.#mapper.topicOf(...namespace) === topic)
  }
}

function isRequested(imageSetting: string): boolean {
  return !['', 'default', 'off'].includes(imageSetting)
}
