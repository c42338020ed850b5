import { InvalidSchemaError, type ParseSchema } from '../schema-format.ts'

export const parseProtobufSchema: ParseSchema = () => {
  throw new InvalidSchemaError('This schema type is not supported')
}
