import { DataError } from '../../../connect/api/index.ts'
import { isDocument, UUID_SUBTYPE, type BsonValue } from '../../databases/bson/bson-values.ts'
import { readUuid } from '../../databases/bson/json-wrappers.ts'
import { BSON_TYPE, RawValue } from '../../databases/bson/raw-bson.ts'
import { createProjection } from './projections.ts'
import type { RecordDocuments } from './record-documents.ts'
import {
  idProjectionOf,
  idStrategyOf,
  type RecordPart,
  type TopicValues,
} from './topic-settings.ts'

/** Returns the `_id` for a record. Throws `DataError`. */
export type IdStrategy = (documents: RecordDocuments) => BsonValue

export interface IdGenerator {
  objectId(): RawValue
  uuid(): string
}

const LEGACY_UUID_SUBTYPE = 3

export function createIdStrategy(values: TopicValues, ids: IdGenerator): IdStrategy {
  const name = idStrategyOf(values)
  const part = name.includes('Key') ? 'key' : 'value'
  switch (name) {
    case 'BsonOidStrategy':
      return () => ids.objectId()
    case 'UuidStrategy':
      return values['document.id.strategy.uuid.format'].toLowerCase() === 'binary'
        ? () => readUuid(ids.uuid())
        : () => ids.uuid()
    case 'KafkaMetaDataStrategy':
      return ({ record }) => `${record.topic}#${record.kafkaPartition}#${record.offset}`
    case 'FullKeyStrategy':
      return (documents) => documents.find('key') ?? new Map<string, BsonValue>()
    case 'ProvidedInKeyStrategy':
    case 'ProvidedInValueStrategy':
      return (documents) => providedId(documents, part)
    case 'UuidProvidedInKeyStrategy':
    case 'UuidProvidedInValueStrategy':
      return (documents) => toUuid(providedId(documents, part))
    case 'PartialKeyStrategy':
    case 'PartialValueStrategy': {
      const { isAllowList, list } = idProjectionOf(values, part)
      const project = createProjection(isAllowList, list)
      return (documents) => {
        const id = copyOf(documents.find(part) ?? new Map<string, BsonValue>())
        if (isDocument(id)) project(id)
        return id
      }
    }
  }
}

function providedId(documents: RecordDocuments, part: RecordPart): BsonValue {
  const id = documents.find(part)?.get('_id') ?? null
  if (id !== null) return id
  throw new DataError(`document.id.strategy needs an _id in the ${part}, but it is missing or null`)
}

function toUuid(id: BsonValue): BsonValue {
  const subtype = id instanceof RawValue && id.type === BSON_TYPE.binary ? id.bytes[4] : null
  if (subtype === UUID_SUBTYPE || subtype === LEGACY_UUID_SUBTYPE) return id
  const text = typeof id === 'string' ? id : ''
  const uuid = readUuid(text.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5'))
  if (uuid !== null) return uuid
  throw new DataError('document.id.strategy needs an _id that is a UUID, with or without hyphens')
}

function copyOf(value: BsonValue): BsonValue {
  if (Array.isArray(value)) return value.map(copyOf)
  return isDocument(value) ? new Map([...value].map(([name, item]) => [name, copyOf(item)])) : value
}
