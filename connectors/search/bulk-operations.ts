import { parseInteger } from '../../src/base/int64.ts'
import {
  ConnectError,
  DataError,
  followsJava,
  formattingSchema,
  inferSchemaType,
  Instant,
  javaClassText,
  javaText,
  rejectDifference,
  type PluginContext,
  type SinkRecord,
} from '../../connect/api/index.ts'
import { quoted } from '../../connect/converters/index.ts'
import type { DocumentEncoder } from './documents.ts'
import { indexNameProblem } from './index-names.ts'
import { followsConfluent, type IdStrategy, type SearchSinkOptions } from './sink-options.ts'

const MAX_ID_BYTES = 512
const RETRIES_ON_CONFLICT = 5
const describeVersionedDelete = (javaName: string): string =>
  `A delete after upserts always applies here. ${javaName} gives it the offset as a version, and loses it if the document has a higher one`
const DATE_KEY =
  "A key that is a date or time is invalid here, but Confluent's Elasticsearch sink uses the text of Java's Date as the ID"
const DATE_MATH =
  "An index name with date math is invalid here, but Confluent's Elasticsearch sink lets the server resolve it"
const LONG_UPSERT_ID = `An upsert whose ID exceeds ${MAX_ID_BYTES} bytes is malformed here, but Confluent's Elasticsearch sink sends it, and Elasticsearch 7 accepts it`

/** A record that fails a task of Confluent's connector, whatever its settings. */
export class UnsendableRecordError extends DataError {}

/** A document that the server would reject, in some cases together with its whole request. */
export class MalformedDocumentError extends UnsendableRecordError {}

export interface BulkOperation {
  readonly record: SinkRecord
  readonly index: string
  readonly action: 'index' | 'create' | 'update' | 'delete'
  /** Null if the server generates the ID. */
  readonly id: string | null
  readonly routing: string | null
  /** Null for a delete. */
  readonly document: string | null
  /** Operations with the same key must be applied in order. Null if the ID is unique. */
  readonly key: string | null
  /** The action and the document, each followed by a line feed. */
  readonly lines: string
  /** Set when the operation has been acknowledged, skipped or revoked. */
  isDone: boolean
}

/** Converts the records of one topic to bulk operations. */
export class OperationBuilder {
  readonly index: string
  readonly #options: SearchSinkOptions
  readonly #documents: DocumentEncoder
  readonly #idStrategy: IdStrategy
  readonly #target: string
  readonly #context: PluginContext
  /** The first two consumed topics whose offsets have become IDs. */
  readonly #sources = new Set<string>()

  /** Throws `DataError` if the topic gives an invalid index name. */
  constructor(
    topic: string,
    options: SearchSinkOptions,
    documents: DocumentEncoder,
    context: PluginContext,
  ) {
    const { existingResources, ignoresAllKeys, settings } = options
    const index = existingResources === null ? options.indexOf(topic) : existingResources.get(topic)
    if (index === undefined) {
      throw new ConnectError(`Topic ${quoted(topic)} is not mapped to an existing resource`)
    }

    const isDateMath = options.product === 'Elasticsearch' && /^<[^,*]+>$/.test(index)
    const problem = isDateMath && followsJava(context, DATE_MATH) ? null : indexNameProblem(index)
    if (problem !== null) {
      throw new UnsendableRecordError(`Invalid index name ${quoted(index)}: ${problem}`)
    }

    const ignoresKey = ignoresAllKeys || settings['topic.key.ignore'].includes(topic)
    this.#context = context
    this.index = index
    this.#options = options
    this.#documents = documents
    this.#idStrategy = ignoresKey ? options.keylessIdStrategy : 'record.key'
    this.#target = `"_index":${quoted(index)}`
  }

  /** Returns null for a tombstone that identifies no document. Throws `DataError`. */
  build(record: SinkRecord): BulkOperation | null {
    const isKeyed = this.#idStrategy === 'record.key'
    if (record.value === null && (record.key === null || !isKeyed)) return null

    const id = this.#idOf(record)
    const document = record.value === null ? null : this.#documentOf(record)
    const { isUpsert, dataStream } = this.#options
    const routing = this.#options.routingOf?.(record, document) ?? null
    if (id !== null && document !== null) this.#checkLength(id)

    let target = id === null ? this.#target : `${this.#target},"_id":${quoted(id)}`
    if (routing !== null) target += `,"routing":${quoted(routing)}`
    // Upserts have internal versions, which an offset cannot be compared with.
    const isVersioned =
      !isUpsert ||
      (document === null &&
        followsJava(this.#context, describeVersionedDelete(this.#options.javaName)))
    if (isKeyed && isVersioned && dataStream === null) {
      target += `,"version":${this.#versionOf(record)},"version_type":"external"`
    }

    const action = document === null ? 'delete' : this.#writeAction
    let lines: string
    if (action === 'update') {
      const header = `{"update":{${target},"retry_on_conflict":${RETRIES_ON_CONFLICT}}}`
      lines = `${header}\n{"doc":${document},"doc_as_upsert":true}\n`
    } else lines = `{"${action}":{${target}}}\n${document === null ? '' : `${document}\n`}`

    const key = isKeyed ? id : null
    return { record, index: this.index, action, id, routing, document, key, lines, isDone: false }
  }

  get #writeAction(): BulkOperation['action'] {
    if (this.#options.isUpsert) return 'update'
    return this.#options.dataStream === null ? 'index' : 'create'
  }

  #idOf(record: SinkRecord): string | null {
    if (this.#idStrategy === 'none') return null
    if (this.#idStrategy === 'topic.partition.offset') return this.#offsetIdOf(record)

    const { key, keySchema } = record
    const isDate =
      key instanceof Instant && keySchema !== null && this.#options.product === 'Elasticsearch'
    return isDate && followsJava(this.#context, DATE_KEY) ? javaText(key) : keyText(record)
  }

  #offsetIdOf({ topic, originalTopic, kafkaPartition, offset }: SinkRecord): string {
    if (this.#sources.size < 2 && this.#sources.add(originalTopic).size === 2) {
      this.#context.warn(
        `The topics ${[...this.#sources].join(' and ')} both become ${topic}, so records with the same partition and offset get the same document ID, and only one is kept. Use keys or server-generated IDs.`,
      )
    }
    return `${topic}+${kafkaPartition}+${offset}`
  }

  #checkLength(id: string): void {
    if (Buffer.byteLength(id) <= MAX_ID_BYTES) return

    const { isUpsert, product } = this.#options
    if (isUpsert && product === 'Elasticsearch') rejectDifference(this.#context, LONG_UPSERT_ID)
    throw new MalformedDocumentError(`The document ID exceeds ${MAX_ID_BYTES} bytes`)
  }

  #documentOf(record: SinkRecord): string {
    const { dataStream } = this.#options
    const document = this.#documents.encode(record.valueSchema, record.value)
    if (document.startsWith('{')) return dataStream?.addTimestamp(document, record) ?? document

    const problem = 'The value must be a struct or a map with string keys. Check value.converter.'
    // Confluent's connector notices this during conversion only if it has to add a timestamp.
    const isInvalid = dataStream !== null && followsConfluent(this.#options, this.#context)
    throw isInvalid ? new DataError(problem) : new MalformedDocumentError(problem)
  }

  #versionOf({ offset, headers }: SinkRecord): number | bigint {
    const name = this.#options.versionHeader
    if (name === null) return offset
    const header = headers.findLast(({ key }) => key === name)
    const version = header && parseInteger(javaText(header.value, header.schema), 64)
    if (version !== undefined && version !== null && version >= 0) return version
    throw new UnsendableRecordError(
      `The external version header "${name}" must be a non-negative integer`,
    )
  }
}

/** Throws `DataError` unless the key is an integer or a non-empty string. */
export function keyText(record: SinkRecord): string {
  const { key } = record
  if (key === null || key === '') {
    throw new DataError('The key is null or empty, so it cannot identify or route a document')
  }
  if (typeof key === 'string') return key
  const type = formattingSchema(record, 'key')?.type ?? inferSchemaType(key)
  if (typeof key !== 'object' && type?.startsWith('INT') === true) return String(key)
  throw new DataError(
    `The key must be a string or an integer, but is ${javaClassText(key, record.keySchema)}. Use the ExtractField transform, or set key.ignore=true.`,
  )
}
