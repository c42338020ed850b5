// The change events that MongoDB would send for a sample document.
import { DataError, type PreviewSample } from '../../../connect/api/index.ts'
import { isJsonObject, jsonText, type Json } from '../../../src/base/exact-json.ts'
import {
  bsonDate,
  bsonTimestamp,
  documentOf,
  isDocument,
  type BsonDocument,
  type BsonValue,
} from '../bson/bson-values.ts'
import { parseBsonDocument, parseBsonValue } from '../bson/json-parser.ts'
import { BSON_TYPE, RawValue } from '../bson/raw-bson.ts'
import type { MongoNamespace } from '../mongodb.ts'

export interface EventOptions {
  readonly namespace: MongoNamespace
  readonly document: BsonDocument
  readonly timestampMs: number
  /** Whether an update has the whole new document. */
  readonly hasPostImage: boolean
  readonly hasPreImage: boolean
}

export const DOCUMENT_OPERATIONS = ['insert', 'update', 'replace', 'delete'] as const
export const SAMPLE_OBJECT_ID = new RawValue(BSON_TYPE.objectId, Buffer.alloc(12))
export const SAMPLE_TOKEN = documentOf('_data', '8200000000')

/** Reads Extended JSON. A document without an `_id` gets that of the key, or an ObjectId. */
export function sampleDocument({ json, assume }: PreviewSample): BsonDocument {
  const { value } = json
  const isText = typeof value === 'string' && value.trimStart().startsWith('{')
  if (!isText && value !== null && !isJsonObject(value))
    throw new DataError('The sample for a MongoDB source must be a document, as a JSON object')

  const document = parseBsonDocument(isText ? value : jsonText(value ?? {}))
  const id = idOfKey(json.key) ?? null
  if (!document.has('_id')) {
    const origin = id === null ? 'an ObjectId' : "that of the sample's key"
    assume?.(`the document's _id is ${origin}`, id === null ? 'the sample has no _id' : undefined)
  } else if (json.key !== null) assume?.("the document's _id replaces the sample's key")

  return new Map([['_id', id ?? SAMPLE_OBJECT_ID], ...document])
}

function idOfKey(key: Json): BsonValue | undefined {
  const parsed = parseBsonValue(jsonText(key))
  return isDocument(parsed) ? parsed.get('_id') : parsed
}

/** The fields are in the server's order. An update sets the first field after `_id`. */
export function sampleEvent(operation: string, options: EventOptions): BsonDocument {
  const { namespace, document, timestampMs } = options
  const event = new Map<string, BsonValue>([
    ['_id', SAMPLE_TOKEN],
    ['operationType', operation],
    ['clusterTime', bsonTimestamp(Math.floor(timestampMs / 1000), 1)],
    ['wallTime', bsonDate(timestampMs)],
  ])

  const isUpdate = operation === 'update'
  if (operation === 'insert' || operation === 'replace' || (isUpdate && options.hasPostImage))
    event.set('fullDocument', document)
  event.set('ns', documentOf('db', namespace[0]).set('coll', namespace[1]))
  if (!DOCUMENT_OPERATIONS.some((each) => each === operation)) return event

  event.set('documentKey', documentOf('_id', document.get('_id') ?? null))
  if (isUpdate) {
    const description = documentOf('updatedFields', new Map([...document].slice(1, 2)))
    event.set('updateDescription', description.set('removedFields', []).set('truncatedArrays', []))
  }
  if (options.hasPreImage && operation !== 'insert') event.set('fullDocumentBeforeChange', document)
  return event
}
