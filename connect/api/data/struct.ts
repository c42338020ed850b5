import { hasBrand } from '../../../src/base/brand.ts'
import { cacheByIdentity } from '../../../src/base/cache-by-identity.ts'
import { DataError } from '../errors.ts'
import { javaClassText, schemaText } from './java-class.ts'
import { Decimal, exactMsOf, Instant, logicalTypeOf, type LogicalType } from './logical.ts'
import type { Schema } from './schema.ts'
import { isList, isMap, type Value } from './value.ts'

const INT64_LIMIT = 1n << 63n

const BRAND = Symbol.for('kafkette.connect.Struct')
const NO_VALUES: Readonly<Record<string, Value>> = {}

/** A field with everything that reading and validating it needs. */
interface Slot {
  readonly name: string
  readonly index: number
  readonly schema: Schema
  readonly logical: LogicalType | null
  /** For error messages. */
  readonly location: string
}

interface Layout {
  readonly slots: readonly Slot[]
  readonly byName: ReadonlyMap<string, Slot>
}

/** Kept outside `Schema`, which may come from a plugin's own copy of this package. */
const layoutOf = cacheByIdentity(({ fields }: Schema): Layout => {
  const slots = fields.map(({ name, schema }, index) => ({
    name,
    index,
    schema,
    logical: logicalTypeOf(schema),
    location: `field: "${name}"`,
  }))
  return { slots, byName: new Map(slots.map((slot) => [slot.name, slot])) }
})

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
  #layout: Layout | null = null
  /** The index after that of the last field accessed. Fields are usually accessed in order. */
  #next = 0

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
    const { index, schema } = this.#slotOf(name)
    return this.#values[index] ?? schema.defaultValue
  }

  /** Returns the field's value, or null if it is unset. */
  getWithoutDefault(name: string): Value {
    return this.#values[this.#slotOf(name).index] ?? null
  }

  /**
   * Sets a field. Throws `DataError` if the value does not match the field's schema. Null is valid
   * only for an optional field, even if the field has a default.
   */
  put(name: string, value: Value): this {
    const { index, schema, logical, location } = this.#slotOf(name)
    validate(schema, logical, value, location)
    this.#values[index] = value
    return this
  }

  /** Throws `DataError` if a required field has neither a value nor a default. */
  validate(): void {
    const { slots } = (this.#layout ??= layoutOf(this.schema))
    for (const { index, schema, logical, location } of slots) {
      const value = this.#values[index] ?? null
      if (value !== null || schema.defaultValue === null) validate(schema, logical, value, location)
    }
  }

  #slotOf(name: string): Slot {
    const { slots, byName } = (this.#layout ??= layoutOf(this.schema))
    const next = slots[this.#next]
    const slot = next?.name === name ? next : byName.get(name)
    if (slot === undefined) throw new DataError(`${name} is not a valid field name`)
    this.#next = slot.index + 1 < slots.length ? slot.index + 1 : 0
    return slot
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
  validate(schema, logicalTypeOf(schema), value, location)
}

function validate(
  schema: Schema,
  logical: LogicalType | null,
  value: Value,
  location: string,
): void {
  if (value === null) {
    if (schema.isOptional) return
    throw new DataError(
      `Invalid value: null used for required ${location}, schema type: ${schema.type}`,
    )
  }
  if (logical === null ? !hasBaseType(schema, value) : !logical.isInstance(schema, value)) {
    const name = schema.name === null ? '' : ` "${schema.name}"`
    const found = `${javaClassText(value, null)} for ${location}`
    throw new DataError(`Invalid Java object for schema${name} with type ${schema.type}: ${found}`)
  }
  if (typeof value === 'object' && logical === null) validateContents(schema, value, location)
}

function validateContents(schema: Schema, value: Value, location: string): void {
  if (isList(value)) {
    const inner = `element of array ${location}`
    for (const item of value) validateValue(schema.valueSchema, item, inner)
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

export function hasBaseType(schema: Schema, value: Value): boolean {
  switch (schema.type) {
    case 'INT8':
      return typeof value === 'number' && (value << 24) >> 24 === value
    case 'INT16':
      return typeof value === 'number' && (value << 16) >> 16 === value
    case 'INT32':
      return typeof value === 'number' && (value | 0) === value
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
