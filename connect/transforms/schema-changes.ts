import { Schema, type Field } from '../api/data/schema.ts'
import { DataError } from '../api/errors.ts'

/**
 * Creates a required STRUCT with the name, version, doc and parameters of `origin`, and no default.
 * Throws `DataError` if `origin` is not a STRUCT.
 */
export function structLike(origin: Schema, fields: readonly Field[]): Schema {
  if (origin.type !== 'STRUCT') throw new DataError('Cannot list fields on non-struct type')
  const { name, version, doc, parameters } = origin
  return structOf(fields, { name, version, doc, parameters })
}

/** Throws `DataError` for an empty or duplicate field name, like Kafka's SchemaBuilder. */
export function structOf(
  fields: readonly Field[],
  options: ConstructorParameters<typeof Schema>[1] = {},
): Schema {
  const names = new Set<string>()
  for (const { name } of fields) {
    if (name === '') throw new DataError('fieldName cannot be null.')
    if (names.has(name)) {
      throw new DataError(`Cannot create field because of field name duplication ${name}`)
    }
    names.add(name)
  }
  return new Schema('STRUCT', { ...options, fields })
}
