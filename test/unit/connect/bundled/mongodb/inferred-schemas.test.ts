import { expect, it } from 'vitest'
import { DataError } from '../../../../../connect/api/errors.ts'
import { encodeValue } from '../../../../../connect/bundled/databases/bson/bson-values.ts'
import { parseBsonDocument } from '../../../../../connect/bundled/databases/bson/json-parser.ts'
import { SchemaInference } from '../../../../../connect/bundled/mongodb/source/inferred-schemas.ts'

it('rejects an empty field name, as the original does', () => {
  const document = encodeValue(parseBsonDocument('{a: {"": 1}}'))
  expect(() => new SchemaInference().schemaOf(document)).toThrow(DataError)
})
