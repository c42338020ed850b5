import { InvalidSchemaError, type ParseSchema } from '../schema-format.ts'

export const parseJsonSchema: ParseSchema = () => {
  throw new InvalidSchemaError('This schema type is not supported')
}
