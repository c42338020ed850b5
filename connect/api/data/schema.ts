import { DataError } from '../errors.ts'
import type { Value } from './value.ts'

/** Java's `Schema.Type`. */
export type SchemaType =
  | 'INT8'
  | 'INT16'
  | 'INT32'
  | 'INT64'
  | 'FLOAT32'
  | 'FLOAT64'
  | 'BOOLEAN'
  | 'STRING'
  | 'BYTES'
  | 'ARRAY'
  | 'MAP'
  | 'STRUCT'

/** A named member of a STRUCT. */
export interface Field {
  readonly name: string
  readonly schema: Schema
}

export interface SchemaOptions {
  /** Whether the value may be null. Default: false. */
  readonly optional?: boolean
  /** Replaces a null value. Default: null, which means that there is no default. */
  readonly defaultValue?: Value
  /** The name of a logical type or of a struct. */
  readonly name?: string | null
  readonly version?: number | null
  readonly doc?: string | null
  readonly parameters?: Readonly<Record<string, string>> | null
  /** The fields of a STRUCT, in order. */
  readonly fields?: readonly Field[]
  /** Required for a MAP. */
  readonly keySchema?: Schema
  /** Required for a MAP or an ARRAY. */
  readonly valueSchema?: Schema
}

/** An immutable description of a value's type. Schemaless values use null instead. */
export class Schema {
  readonly type: SchemaType
  readonly isOptional: boolean
  readonly defaultValue: Value
  readonly name: string | null
  readonly version: number | null
  readonly doc: string | null
  readonly parameters: Readonly<Record<string, string>> | null
  readonly fields: readonly Field[]
  readonly #fieldsByName: ReadonlyMap<string, Field>
  readonly #keySchema: Schema | null
  readonly #valueSchema: Schema | null

  /** Throws `DataError` for duplicate field names or a missing key or value schema. */
  constructor(type: SchemaType, options: SchemaOptions = {}) {
    this.type = type
    this.isOptional = options.optional ?? false
    this.defaultValue = options.defaultValue ?? null
    this.name = options.name ?? null
    this.version = options.version ?? null
    this.doc = options.doc ?? null
    this.parameters = options.parameters ?? null
    this.fields = type === 'STRUCT' ? (options.fields ?? []) : []
    this.#fieldsByName = new Map(this.fields.map((field) => [field.name, field]))
    this.#keySchema = type === 'MAP' ? (options.keySchema ?? null) : null
    this.#valueSchema = type === 'MAP' || type === 'ARRAY' ? (options.valueSchema ?? null) : null
    if (this.#fieldsByName.size !== this.fields.length) {
      throw new DataError(
        `A struct has two fields with the same name: ${this.fields.map((field) => field.name).join(', ')}`,
      )
    }
    if (type === 'MAP' && (this.#keySchema === null || this.#valueSchema === null)) {
      throw new DataError('A MAP schema needs a key schema and a value schema')
    }
    if (type === 'ARRAY' && this.#valueSchema === null) {
      throw new DataError('An ARRAY schema needs a value schema')
    }
  }

  /** Returns null if there is no such field. */
  field(name: string): Field | null {
    return this.#fieldsByName.get(name) ?? null
  }

  /** Throws `DataError` unless this is a MAP. */
  get keySchema(): Schema {
    if (this.#keySchema === null) throw new DataError(`A ${this.type} schema has no key schema`)
    return this.#keySchema
  }

  /** Throws `DataError` unless this is a MAP or an ARRAY. */
  get valueSchema(): Schema {
    if (this.#valueSchema === null) throw new DataError(`A ${this.type} schema has no value schema`)
    return this.#valueSchema
  }

  /** Returns a copy with the specified attributes replaced. */
  with(changes: SchemaOptions): Schema {
    return new Schema(this.type, {
      optional: this.isOptional,
      defaultValue: this.defaultValue,
      name: this.name,
      version: this.version,
      doc: this.doc,
      parameters: this.parameters,
      fields: this.fields,
      keySchema: this.#keySchema ?? undefined,
      valueSchema: this.#valueSchema ?? undefined,
      ...changes,
    })
  }
}

export const INT8_SCHEMA = new Schema('INT8')
export const INT16_SCHEMA = new Schema('INT16')
export const INT32_SCHEMA = new Schema('INT32')
export const INT64_SCHEMA = new Schema('INT64')
export const FLOAT32_SCHEMA = new Schema('FLOAT32')
export const FLOAT64_SCHEMA = new Schema('FLOAT64')
export const BOOLEAN_SCHEMA = new Schema('BOOLEAN')
export const STRING_SCHEMA = new Schema('STRING')
export const BYTES_SCHEMA = new Schema('BYTES')

const OPTIONAL_BY_TYPE = new Map<SchemaType, Schema>()

/** Returns the shared optional schema of a primitive type. */
export function optionalSchema(type: Exclude<SchemaType, 'ARRAY' | 'MAP' | 'STRUCT'>): Schema {
  const cached = OPTIONAL_BY_TYPE.get(type)
  if (cached !== undefined) return cached
  const schema = new Schema(type, { optional: true })
  OPTIONAL_BY_TYPE.set(type, schema)
  return schema
}

/** Creates a STRUCT schema whose fields are in the order of the object's keys. */
export function structSchema(
  fields: Readonly<Record<string, Schema>>,
  options: Omit<SchemaOptions, 'fields'> = {},
): Schema {
  const list = Object.entries(fields).map(([name, schema]) => ({ name, schema }))
  return new Schema('STRUCT', { ...options, fields: list })
}

/** Whether `test` accepts the schema or one that is nested in it. */
export function containsSchema(
  schema: Schema,
  test: (schema: Schema) => boolean,
  seen = new Set<Schema>(),
): boolean {
  if (seen.has(schema)) return false
  seen.add(schema)
  const nested = [
    ...schema.fields.map((field) => field.schema),
    ...(schema.type === 'MAP' ? [schema.keySchema] : []),
    ...(schema.type === 'MAP' || schema.type === 'ARRAY' ? [schema.valueSchema] : []),
  ]
  return test(schema) || nested.some((each) => containsSchema(each, test, seen))
}
