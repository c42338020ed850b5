import { Schema, type Field } from '../api/data/schema.ts'
import { DataError } from '../api/errors.ts'

/**
 * A STRUCT with these fields and the name, version, doc and parameters of another schema, but neither optional nor with a
 * default. Throws `DataError` when that is no STRUCT.
 */
export function structLike(origin: Schema, fields: readonly Field[]): Schema {
  if (origin.type !== 'STRUCT') throw new DataError('Cannot list fields on non-struct type')
  const { name, version, doc, parameters } = origin
  return structOf(fields, { name, version, doc, parameters })
}

/** Throws `DataError` as Kafka's SchemaBuilder does when two fields have one name. */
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

/** Makes each changed schema once: records of one kind share their schema object. */
export function rememberedSchema(change: (schema: Schema) => Schema): (schema: Schema) => Schema {
  const known = new WeakMap<Schema, Schema>()
  return (schema) => {
    const made = known.get(schema)
    if (made !== undefined) return made
    const changed = change(schema)
    known.set(schema, changed)
    return changed
  }
}
