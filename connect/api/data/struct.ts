import { present } from '../../../src/base/assert.ts'
import { hasBrand } from '../../../src/base/brand.ts'
import { DataError } from '../errors.ts'
import { javaClassText, schemaText } from './java-class.ts'
import { Decimal, exactMsOf, Instant, logicalTypeOf } from './logical.ts'
import type { Schema, SchemaType } from './schema.ts'
import { isList, isMap, type Value } from './value.ts'

const INT_BITS: Readonly<Partial<Record<SchemaType, number>>> = { INT8: 8, INT16: 16, INT32: 32 }
const INT64_LIMIT = 1n << 63n

const BRAND = Symbol.for('kafkette.connect.Struct')
/** Kept outside `Schema`, which may come from a plugin's own copy of this package. */
const FIELD_INDEXES = new WeakMap<Schema, ReadonlyMap<string, number>>()
const NO_VALUES: Readonly<Record<string, Value>> = {}

/** Private access for `structOf` and `fieldValuesOf`. */
let internals: {
  read(struct: Struct): readonly (Value | undefined)[] | null
  write(struct: Struct, values: Value[]): Struct
}

/** A value of a STRUCT schema. Accessing a field that the schema lacks throws `DataError`. */
export class Struct {
  readonly [BRAND] = true
  readonly schema: Schema
  /** In field order. */
  #values: (Value | undefined)[] = []

  static {
    internals = {
      read: (struct) => (#values in struct ? struct.#values : null),
      write: (struct, values) => {
        struct.#values = values
        return struct
      },
    }
  }

  static [Symbol.hasInstance](value: unknown): boolean {
    return hasBrand(value, BRAND)
  }

  /** Throws `DataError` if the schema is not a STRUCT or a value does not match its field. */
  constructor(schema: Schema, values: Readonly<Record<string, Value>> = NO_VALUES) {
    if (schema.type !== 'STRUCT') {
      throw new DataError(`Not a struct schema: ${schemaText(schema)}`)
    }
    this.schema = schema
    if (values === NO_VALUES) return
    for (const [name, value] of Object.entries(values)) this.put(name, value)
  }

  /** Returns the field's value, or the field's default if the value is null or unset. */
  get(name: string): Value {
    const index = this.#indexOf(name)
    return this.#values[index] ?? this.#schemaAt(index).defaultValue
  }

  /** Returns the field's value, or null if it is unset. */
  getWithoutDefault(name: string): Value {
    return this.#values[this.#indexOf(name)] ?? null
  }

  /**
   * Sets a field. Throws `DataError` if the value does not match the field's schema. Null is valid
   * only for an optional field, even if the field has a default.
   */
  put(name: string, value: Value): this {
    const index = this.#indexOf(name)
    const schema = this.#schemaAt(index)
    // Avoid building the error location for valid primitives, which are the common case.
    const isPlain = typeof value !== 'object' && hasType(schema, value)
    if (!isPlain) validateValue(schema, value, `field: "${name}"`)
    this.#values[index] = value
    return this
  }

  /** Throws `DataError` if a required field has neither a value nor a default. */
  validate(): void {
    let index = 0
    for (const { name, schema } of this.schema.fields) {
      const value = this.#values[index++] ?? null
      if (value !== null || schema.defaultValue === null) {
        validateValue(schema, value, `field: "${name}"`)
      }
    }
  }

  #indexOf(name: string): number {
    let indexes = FIELD_INDEXES.get(this.schema)
    if (indexes === undefined) {
      indexes = new Map(this.schema.fields.map((field, index) => [field.name, index]))
      FIELD_INDEXES.set(this.schema, indexes)
    }
    const index = indexes.get(name)
    if (index === undefined) throw new DataError(`${name} is not a valid field name`)
    return index
  }

  #schemaAt(index: number): Schema {
    return present(this.schema.fields[index], 'an indexed field').schema
  }
}

/**
 * Builds a struct from values in field order, and takes ownership of the array. The values are not
 * validated, so the caller must have derived them from the schema.
 */
export function structOf(schema: Schema, values: Value[]): Struct {
  return internals.write(new Struct(schema), values)
}

/** Returns a struct's values in field order, without defaults. An unset field is undefined or null. */
export function fieldValuesOf(struct: Struct): readonly (Value | undefined)[] {
  return (
    internals.read(struct) ?? struct.schema.fields.map(({ name }) => struct.getWithoutDefault(name))
  )
}

/**
 * Throws `DataError` if the value does not match the schema (Java's ConnectSchema.validateValue).
 * `location` appears in the message, for example `field: "x"`.
 */
export function validateValue(schema: Schema, value: Value, location = 'value'): void {
  if (value === null) {
    if (schema.isOptional) return
    throw new DataError(
      `Invalid value: null used for required ${location}, schema type: ${schema.type}`,
    )
  }
  if (!hasType(schema, value)) {
    const name = schema.name === null ? '' : ` "${schema.name}"`
    const found = `${javaClassText(value, null)} for ${location}`
    throw new DataError(`Invalid Java object for schema${name} with type ${schema.type}: ${found}`)
  }
  if (Array.isArray(value)) {
    for (const item of value as readonly Value[]) {
      validateValue(schema.valueSchema, item, `element of array ${location}`)
    }
  } else if (isMap(value)) {
    for (const [key, item] of value) {
      validateValue(schema.keySchema, key, `key of map ${location}`)
      validateValue(schema.valueSchema, item, `value of map ${location}`)
    }
  } else if (value instanceof Struct) {
    if (!sameSchema(value.schema, schema)) throw new DataError('Struct schemas do not match.')
    value.validate()
  }
}

/** Compares all attributes, including doc, parameters and default (ConnectSchema.equals). */
export function sameSchema(a: Schema | null, b: Schema | null): boolean {
  if (a === b) return true
  if (a === null || b === null) return false
  return (
    a.type === b.type &&
    a.isOptional === b.isOptional &&
    a.name === b.name &&
    a.version === b.version &&
    a.doc === b.doc &&
    sameParameters(a.parameters, b.parameters) &&
    sameValue(a.defaultValue, b.defaultValue) &&
    a.fields.length === b.fields.length &&
    a.fields.every((field, index) => {
      const other = b.fields[index]
      return other?.name === field.name && sameSchema(field.schema, other.schema)
    }) &&
    (a.type !== 'MAP' || sameSchema(a.keySchema, b.keySchema)) &&
    ((a.type !== 'MAP' && a.type !== 'ARRAY') || sameSchema(a.valueSchema, b.valueSchema))
  )
}

/** Deep equality. The order of map entries is ignored. */
export function sameValue(a: Value, b: Value): boolean {
  if (Object.is(a, b) || a === b) return true
  if (a === null || b === null || typeof a !== 'object' || typeof b !== 'object') return false
  if (Buffer.isBuffer(a)) return Buffer.isBuffer(b) && a.equals(b)
  if (a instanceof Instant) return b instanceof Instant && exactMsOf(a) === exactMsOf(b)
  if (a instanceof Decimal) return b instanceof Decimal && a.equals(b)
  if (a instanceof Struct) return b instanceof Struct && sameStruct(a, b)
  if (isMap(a)) return isMap(b) && sameMap(a, b)
  if (!isList(a) || !isList(b) || a.length !== b.length) return false
  return a.every((item, index) => sameValue(item, b[index] ?? null))
}

function hasType(schema: Schema, value: Value): boolean {
  const logical = logicalTypeOf(schema)
  if (logical !== null) return logical.isInstance(schema, value)
  switch (schema.type) {
    case 'INT8':
    case 'INT16':
    case 'INT32':
      return Number.isInteger(value) && Math.abs(Number(value) + 0.5) < 2 ** bitsOf(schema.type) / 2
    case 'INT64':
      if (typeof value === 'bigint') return value >= -INT64_LIMIT && value < INT64_LIMIT
      return Number.isSafeInteger(value)
    case 'FLOAT32':
    case 'FLOAT64':
      return typeof value === 'number'
    case 'BOOLEAN':
      return typeof value === 'boolean'
    case 'STRING':
      return typeof value === 'string'
    case 'BYTES':
      return Buffer.isBuffer(value)
    case 'ARRAY':
      return isList(value)
    case 'MAP':
      return isMap(value)
    case 'STRUCT':
      return value instanceof Struct
  }
}

function bitsOf(type: SchemaType): number {
  return INT_BITS[type] ?? 64
}

function sameParameters(a: Schema['parameters'], b: Schema['parameters']): boolean {
  const left = Object.entries(a ?? {})
  if (left.length !== Object.keys(b ?? {}).length || (a === null) !== (b === null)) return false
  return left.every(([name, value]) => b?.[name] === value)
}

function sameStruct(a: Struct, b: Struct): boolean {
  if (!sameSchema(a.schema, b.schema)) return false
  return a.schema.fields.every(({ name }) =>
    sameValue(a.getWithoutDefault(name), b.getWithoutDefault(name)),
  )
}

function sameMap(a: ReadonlyMap<Value, Value>, b: ReadonlyMap<Value, Value>): boolean {
  if (a.size !== b.size) return false
  for (const [key, value] of a) {
    const isPlain = typeof key !== 'object' || key === null
    const counterpart = isPlain ? b.get(key) : [...b].find(([other]) => sameValue(other, key))?.[1]
    if (counterpart === undefined || !sameValue(value, counterpart)) return false
  }
  return true
}
