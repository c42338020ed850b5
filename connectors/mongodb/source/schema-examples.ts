// Gives a generated document the fields that the output schemas expect.
import type { Schema } from '../../../connect/api/index.ts'
import {
  bsonBinary,
  isDocument,
  type BsonDocument,
  type BsonValue,
} from '../../databases/bson/bson-values.ts'
import { valueAtPath, withField } from '../../databases/mongodb-preview/offline-pipeline.ts'
import { parseAvroSchema } from './avro-schemas.ts'
import type { MongoSourceValues } from './source-settings.ts'

export function withSchemaFields(document: BsonDocument, values: MongoSourceValues): BsonDocument {
  const examples = (['key', 'value'] as const).flatMap((part) => {
    const text = values[`output.schema.${part}`]
    if (text === '') return []

    const example = exampleOf(parseAvroSchema(text))
    if (part === 'value' && values['publish.full.document.only']) return [example]
    return ['documentKey', 'fullDocument'].map((path) => valueAtPath(example, path))
  })
  return examples.filter(isDocument).reduce(merge, document)
}

/** Any value fits a string, so a string replaces no other type. */
function merge(base: BsonDocument, added: BsonDocument): BsonDocument {
  const merged = new Map(base)
  for (const [name, value] of added) {
    const old = base.get(name)
    if (isDocument(old) && isDocument(value)) merged.set(name, merge(old, value))
    else if (old === undefined || typeof value !== 'string') merged.set(name, value)
  }
  return merged
}

function exampleOf(schema: Schema): BsonValue {
  switch (schema.type) {
    case 'STRUCT':
      return schema.fields.reduce<BsonDocument>(
        (document, field) => withField(document, field.name, exampleOf(field.schema)),
        new Map(),
      )
    case 'ARRAY':
      return []
    case 'MAP':
      return new Map()
    case 'BOOLEAN':
      return true
    case 'BYTES':
      return bsonBinary(Buffer.of(1))
    case 'STRING':
      return 'sample'
    default:
      return 1n
  }
}
