// Reads Debezium's change events, and derives schemas from theirs.
import {
  DataError,
  Struct,
  type ConnectRecord,
  type Field,
  type Schema,
  type SchemaType,
  type Value,
} from '../../../connect/api/index.ts'
import { setBounded } from '../../../src/base/bounded-map.ts'

const MAX_VARIANTS_PER_SCHEMA = 256

/** Returns null for tombstones and for other records, such as heartbeats and schema changes. */
export function envelopeOf({ valueSchema, value }: ConnectRecord): Struct | null {
  if (value === null || valueSchema?.name?.endsWith('.Envelope') !== true) return null
  return requireStruct(value, 'The value of a change event')
}

export function requireStruct(value: Value, subject: string): Struct {
  if (value instanceof Struct) return value
  throw new DataError(`${subject} must be a struct with a schema`)
}

/** Returns the field that a setting names. Throws `DataError` if it is missing or not of `type`. */
export function requireField(
  schema: Schema,
  name: string,
  setting: string,
  type?: SchemaType,
): Field {
  const field = schema.field(name)
  if (field === null) {
    const names = schema.fields.map((each) => each.name).join(', ')
    throw new DataError(`${setting} needs the field "${name}", but the fields are: ${names}`)
  }
  if (type === undefined || field.schema.type === type) return field
  throw new DataError(
    `${setting} needs a field of type ${type}, but "${name}" is ${field.schema.type}`,
  )
}

/** Ignores the field's default, like Java's `Struct.getString`. Throws like `requireField`. */
export function readField(row: Struct, name: string, setting: string, type: SchemaType): Value {
  return row.getWithoutDefault(requireField(row.schema, name, setting, type).name)
}

/** A required struct schema with the name, version, doc and parameters of `origin`. */
export function withFields(origin: Schema, fields: readonly Field[]): Schema {
  return origin.with({ fields, optional: false, defaultValue: null })
}

/**
 * Gives records of the same shape the same schema object, on which the caches of converters and
 * sinks depend. Entries are released with the schema that they were derived from.
 */
export class DerivedSchemas<Derived = Schema> {
  readonly #byOrigin = new WeakMap<Schema, Map<string, Derived>>()

  /** `variant` identifies everything besides `origin` that `derive` depends on. */
  get(origin: Schema, variant: string, derive: () => Derived): Derived {
    let variants = this.#byOrigin.get(origin)
    if (variants === undefined) this.#byOrigin.set(origin, (variants = new Map()))
    return variants.get(variant) ?? setBounded(variants, variant, derive(), MAX_VARIANTS_PER_SCHEMA)
  }
}
