// Turns the change events of MongoDB's source and of Debezium into the writes that repeat them.
import { DataError } from '../../../connect/api/index.ts'
import {
  documentOf,
  isDocument,
  type BsonDocument,
  type BsonValue,
} from '../../databases/bson/bson-values.ts'
import { parseBsonDocument, parseBsonValue } from '../../databases/bson/json-parser.ts'
import type { RecordDocuments } from './record-documents.ts'
import type { SinkClass } from './sink-classes.ts'
import { upsertOf, type WriteModel } from './write-models.ts'

/** Returns null for an event that needs no write. Throws `DataError`. */
export type CdcHandler = (documents: RecordDocuments) => WriteModel | null

export interface CdcServices {
  newId(): BsonValue
  warnOnce(message: string): void
}

const UPDATE_FIELDS = new Set([
  'updatedFields',
  'removedFields',
  'truncatedArrays',
  'disambiguatedPaths',
])
const DEBEZIUM_OPERATIONS = new Set(['c', 'r', 'u', 'd'])

export function createCdcHandler(name: SinkClass<'sink.cdc'>, services: CdcServices): CdcHandler {
  if (name === 'mongodb.ChangeStreamHandler')
    return (documents) => applyChangeStreamEvent(documents.get('value'), services)
  if (name.startsWith('debezium.rdbms')) return (documents) => applyRowEvent(documents, services)
  const hasPatches = name === 'debezium.mongodb.MongoDbHandler'
  return (documents) => applyDocumentEvent(documents, hasPatches)
}

function applyChangeStreamEvent(event: BsonDocument, services: CdcServices): WriteModel | null {
  const operation = stringIn(event, 'operationType').toLowerCase()
  if (!['insert', 'replace', 'update', 'delete'].includes(operation)) {
    services.warnOnce(
      'Only insert, replace, update and delete events are applied; others are skipped',
    )
    return null
  }
  const filter = documentIn(event, 'documentKey')
  if (operation === 'delete') return { kind: 'delete', filter }
  if (operation !== 'update' || event.has('fullDocument')) {
    const document = documentIn(event, 'fullDocument')
    return { kind: 'replace', filter, document, upsert: operation !== 'update' }
  }
  const document = operatorsOf(documentIn(event, 'updateDescription'), services)
  return { kind: 'update', filter, document, upsert: false }
}

function operatorsOf(description: BsonDocument, services: CdcServices): BsonDocument {
  const unknown = [...description.keys()].find((name) => !UPDATE_FIELDS.has(name))
  if (unknown !== undefined) throw new DataError(`Cannot apply updateDescription.${unknown}`)
  const removed = description.get('removedFields')
  if (!Array.isArray(removed) || !removed.every((name) => typeof name === 'string'))
    throw new DataError('The change event needs an array of strings in removedFields')
  const truncated = description.get('truncatedArrays')
  if (truncated !== undefined && !Array.isArray(truncated))
    throw new DataError('The change event needs an array in truncatedArrays')
  if (description.has('disambiguatedPaths')) documentIn(description, 'disambiguatedPaths')
  if (truncated !== undefined && truncated.length > 0) {
    services.warnOnce(
      'As in the MongoDB Kafka connector, truncatedArrays is not applied. Set change.stream.full.document=updateLookup in the source',
    )
  }
  const operators = documentOf('$set', documentIn(description, 'updatedFields'))
  if (removed.length > 0) operators.set('$unset', new Map(removed.map((name) => [name, ''])))
  return operators
}

/** A row's primary key becomes the `_id`. Without one, the old row is the filter. */
function applyRowEvent(documents: RecordDocuments, services: CdcServices): WriteModel | null {
  const key = documents.find('key') ?? new Map<string, BsonValue>()
  const event = documents.find('value')
  if (event === null || event.size === 0 || (event.has('ddl') && !event.has('op'))) return null
  const operation = debeziumOperation(event)
  const isNew = operation === 'c' || operation === 'r'
  const filter =
    key.size > 0 || isNew
      ? documentOf('_id', key.size > 0 ? key : services.newId())
      : rowIn(event, 'before')
  if (operation === 'd') return { kind: 'delete', filter }
  const id = [...filter].filter(([name]) => name === '_id')
  const columns = [...rowIn(event, 'after')].filter(([name]) => !key.has(name))
  return upsertOf(filter, new Map([...id, ...columns]))
}

/** Debezium 1 described an update in `patch`; later versions send the document in `after`. */
function applyDocumentEvent(documents: RecordDocuments, hasPatches: boolean): WriteModel | null {
  const key = documents.get('key')
  const event = documents.find('value') ?? new Map<string, BsonValue>()
  if (event.size === 0 && key.has('id')) return null
  const operation = debeziumOperation(event)
  const byKey = (): BsonDocument => documentOf('_id', parseBsonValue(stringIn(key, 'id')))
  if (operation === 'd') return { kind: 'delete', filter: byKey() }
  const isPatch = operation === 'u' && hasPatches
  const document = parseBsonDocument(stringIn(event, isPatch ? 'patch' : 'after'))
  if (operation === 'u' && !isPatch) return upsertOf(byKey(), document)
  if (isPatch) document.delete('$v')
  const id = document.get('_id')
  if (id !== undefined) return upsertOf(documentOf('_id', id), document)
  if (isPatch) return { kind: 'update', filter: byKey(), document, upsert: false }
  throw new DataError('The change event needs an _id in after')
}

function debeziumOperation(event: BsonDocument): string {
  const operation = stringIn(event, 'op')
  if (DEBEZIUM_OPERATIONS.has(operation)) return operation
  throw new DataError(`Unknown operation type ${operation}`)
}

function stringIn(document: BsonDocument, name: string): string {
  const value = document.get(name)
  if (typeof value === 'string') return value
  throw new DataError(`The change event needs a string in ${name}`)
}

function documentIn(document: BsonDocument, name: string): BsonDocument {
  const value = document.get(name)
  if (isDocument(value)) return value
  throw new DataError(`The change event needs a document in ${name}`)
}

function rowIn(event: BsonDocument, name: string): BsonDocument {
  const row = documentIn(event, name)
  if (row.size > 0) return row
  throw new DataError(`The change event has no columns in ${name}`)
}
