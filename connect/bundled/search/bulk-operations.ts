import { parseInteger } from '../../../src/base/int64.ts'
import { followsOriginal } from '../../api/differences.ts'
import { formattingSchema } from '../../api/data/float-hints.ts'
import { inferSchemaType, javaClassText } from '../../api/data/java-class.ts'
import { javaText } from '../../api/data/java-text.ts'
import { ConnectError, DataError } from '../../api/errors.ts'
import type { PluginContext, SinkRecord } from '../../api/plugin-types.ts'
import { quoted } from '../../converters/json-writer.ts'
import type { DocumentEncoder } from './documents.ts'
import { indexNameProblem } from './index-names.ts'
import type { IdStrategy, SinkOptions } from './sink-options.ts'

const MAX_ID_BYTES = 512
const RETRIES_ON_CONFLICT = 5
const VERSIONED_DELETE =
  'A delete after upserts always applies here. The original gives it the offset as a version, and loses it if the document has a higher one'

/** A document that the server would reject, in some cases together with its whole request. */
export class MalformedDocumentError extends DataError {}

/** One item of a bulk request. */
export interface BulkOperation {
  readonly record: SinkRecord
  readonly index: string
  /** Operations with the same key must be applied in order. Null if the ID is unique. */
  readonly key: string | null
  /** The action and the document, each followed by a line feed. */
  readonly lines: string
  /** Set when the operation has been acknowledged, skipped or revoked. */
  isDone: boolean
}

/** Converts the records of one topic to bulk operations. */
export class OperationBuilder {
  readonly #index: string
  readonly #options: SinkOptions
  readonly #documents: DocumentEncoder
  readonly #idStrategy: IdStrategy
  readonly #target: string
  readonly #context: PluginContext

  /** Throws `DataError` if the topic gives an invalid index name. */
  constructor(
    topic: string,
    options: SinkOptions,
    documents: DocumentEncoder,
    context: PluginContext,
  ) {
    const { existingResources, ignoresAllKeys, settings } = options
    const index = existingResources === null ? options.indexOf(topic) : existingResources.get(topic)
    if (index === undefined) {
      throw new ConnectError(`Topic ${quoted(topic)} is not mapped to an existing resource`)
    }
    const problem = indexNameProblem(index)
    if (problem !== null) throw new DataError(`Invalid index name ${quoted(index)}: ${problem}`)
    const ignoresKey = ignoresAllKeys || settings['topic.key.ignore'].includes(topic)
    this.#context = context
    this.#index = index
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
    const routing = this.#options.routingOf?.(record, document)
    let target = id === null ? this.#target : `${this.#target},"_id":${quoted(id)}`
    if (routing !== undefined) target += `,"routing":${quoted(routing)}`
    // Upserts have internal versions, which an offset cannot be compared with.
    const isVersioned =
      !isUpsert || (document === null && followsOriginal(this.#context, VERSIONED_DELETE))
    if (isKeyed && isVersioned && dataStream === null) {
      target += `,"version":${this.#versionOf(record)},"version_type":"external"`
    }
    let lines: string
    if (document === null) lines = `{"delete":{${target}}}\n`
    else if (isUpsert) {
      const action = `{"update":{${target},"retry_on_conflict":${RETRIES_ON_CONFLICT}}}`
      lines = `${action}\n{"doc":${document},"doc_as_upsert":true}\n`
    } else lines = `{"${dataStream === null ? 'index' : 'create'}":{${target}}}\n${document}\n`
    return { record, index: this.#index, key: isKeyed ? id : null, lines, isDone: false }
  }

  #idOf(record: SinkRecord): string | null {
    if (this.#idStrategy === 'none') return null
    const id =
      this.#idStrategy === 'record.key'
        ? keyText(record)
        : `${record.topic}+${record.kafkaPartition}+${record.offset}`
    if (Buffer.byteLength(id) <= MAX_ID_BYTES) return id
    throw new MalformedDocumentError(`The document ID exceeds ${MAX_ID_BYTES} bytes`)
  }

  #documentOf(record: SinkRecord): string {
    const document = this.#documents.encode(record.valueSchema, record.value)
    if (!document.startsWith('{')) {
      throw new MalformedDocumentError(
        'The value must be a struct or a map with string keys. Check value.converter.',
      )
    }
    return this.#options.dataStream?.addTimestamp(document, record) ?? document
  }

  #versionOf({ offset, headers }: SinkRecord): number | bigint {
    const name = this.#options.versionHeader
    if (name === null) return offset
    const header = headers.findLast(({ key }) => key === name)
    const version = header && parseInteger(javaText(header.value, header.schema), 64)
    if (version !== undefined && version !== null && version >= 0) return version
    throw new DataError(`The external version header "${name}" must be a non-negative integer`)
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
