import { expect, it } from 'vitest'
import { DataError } from '../../../../connect/api/errors.ts'
import { encodeValue } from '../../../../connectors/databases/bson/bson-values.ts'
import { parseBsonDocument } from '../../../../connectors/databases/bson/json-parser.ts'
import { SchemaInference } from '../../../../connectors/mongodb/source/inferred-schemas.ts'

it('rejects an empty field name, as the Java connector does', () => {
  const document = encodeValue(parseBsonDocument('{a: {"": 1}}'))
  expect(() => new SchemaInference().schemaOf(document)).toThrow(DataError)
})
