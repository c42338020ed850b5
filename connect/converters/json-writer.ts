import { cacheByIdentity } from '../../src/base/cache-by-identity.ts'
import { getFloatHint } from '../api/data/float-hints.ts'
import { javaClassText, schemaText } from '../api/data/java-class.ts'
import { decimalText, floatText, javaText } from '../api/data/java-text.ts'
import { DECIMAL_NAME, Decimal, Instant, logicalTypeOf } from '../api/data/logical.ts'
import type { Schema, SchemaType } from '../api/data/schema.ts'
import { fieldValuesOf, sameSchema, Struct } from '../api/data/struct.ts'
import { isList, isMap, type Value } from '../api/data/value.ts'
import { DataError } from '../api/errors.ts'
import { itemSchemaOf, keySchemaOf } from '../api/data/untyped-schema.ts'
import { rejectDifference, SILENT_CONTEXT } from '../api/differences.ts'
import type { PluginContext } from '../api/plugin-types.ts'
import { encodeFragment, JsonOutput, quoted, type Fragment } from './json-output.ts'

export interface JsonWriterOptions {
  /** `decimal.format=NUMERIC`: decimals are numbers, not base64. */
  readonly hasNumericDecimals: boolean
  /** `replace.null.with.default` */
  readonly replacesNull: boolean
  /** Receives the differences from Kafka's JsonConverter. */
  readonly context?: PluginContext
}

interface Member {
  /** The separator and the quoted name. */
  readonly prefix: Fragment
  readonly schema: Schema
}

const membersOf = cacheByIdentity(({ fields }: Schema): readonly Member[] =>
  fields.map(({ name, schema }, index) => ({
    prefix: encodeFragment(`${index === 0 ? '' : ','}${quoted(name)}:`),
    schema,
  })),
)

const STRUCT_DEFAULT =
  'The default of a struct is left out of the schema here, but Apache Kafka fails with "Mismatching schema"'

/** JsonConverter's type names. */
export const JSON_TYPES: Readonly<Record<SchemaType, string>> = {
  INT8: 'int8',
  INT16: 'int16',
  INT32: 'int32',
  INT64: 'int64',
  FLOAT32: 'float',
  FLOAT64: 'double',
  BOOLEAN: 'boolean',
  STRING: 'string',
  BYTES: 'bytes',
  ARRAY: 'array',
  MAP: 'map',
  STRUCT: 'struct',
}

/** Writes data and schemas byte for byte like Kafka's JsonConverter. Throws `DataError`. */
export class JsonWriter {
  readonly #options: JsonWriterOptions
  readonly #output = new JsonOutput()

  constructor(options: JsonWriterOptions) {
    this.#options = options
  }

  value(schema: Schema | null, value: Value): string {
    const present = value ?? this.#replaceNull(schema)
    return isContainer(schema, present)
      ? this.bytes(schema, present).toString()
      : this.#scalarText(schema, present)
  }

  /** With `opening`, such as `{"payload":`, the value becomes the last member of that object. */
  bytes(schema: Schema | null, value: Value, opening?: Uint8Array): Buffer {
    const output = this.#output
    output.begin()
    if (opening !== undefined) output.writeBytes(opening)
    this.#write(schema, value)
    if (opening !== undefined) output.writeCharacter('}')
    return output.finish()
  }

  /** Writes a schema with its members in Kafka's order. `field` is its name within a struct. */
  schema(schema: Schema | null, field?: string): string {
    if (schema === null) return 'null'
    const members = [`"type":"${JSON_TYPES[schema.type]}"`]
    if (schema.type === 'ARRAY') members.push(`"items":${this.schema(itemSchemaOf(schema))}`)
    if (schema.type === 'MAP') {
      members.push(`"keys":${this.schema(keySchemaOf(schema))}`)
      members.push(`"values":${this.schema(itemSchemaOf(schema))}`)
    }
    if (schema.type === 'STRUCT') {
      const fields = schema.fields.map((each) => this.schema(each.schema, each.name))
      members.push(`"fields":[${fields.join(',')}]`)
    }
    members.push(`"optional":${schema.isOptional}`)
    if (schema.name !== null) members.push(`"name":${quoted(schema.name)}`)
    if (schema.version !== null) members.push(`"version":${schema.version}`)
    if (schema.doc !== null) members.push(`"doc":${quoted(schema.doc)}`)
    if (schema.parameters !== null) {
      const entries = Object.entries(schema.parameters)
      const texts = entries.map(([name, value]) => `${quoted(name)}:${quoted(value)}`)
      members.push(`"parameters":{${texts.join(',')}}`)
    }
    if (schema.defaultValue !== null && schema.type === 'STRUCT') {
      this.#reject(STRUCT_DEFAULT)
    } else if (schema.defaultValue !== null) {
      members.push(`"default":${this.value(schema, schema.defaultValue)}`)
    }
    if (field !== undefined) members.push(`"field":${quoted(field)}`)
    return `{${members.join(',')}}`
  }

  #replaceNull(schema: Schema | null): Value {
    if (schema === null) return null
    if (schema.defaultValue !== null && this.#options.replacesNull) return schema.defaultValue
    if (schema.isOptional) return null
    throw new DataError(
      'Conversion error: null value for field that is required and has no default value',
    )
  }

  #write(schema: Schema | null, given: Value): void {
    const value = given ?? this.#replaceNull(schema)
    if (this.#tryWritePlain(schema, value)) return
    if (!isContainer(schema, value)) this.#output.writeAscii(this.#scalarText(schema, value))
    else if (isList(value)) this.#writeList(itemSchemaOf(schema), value)
    else if (value instanceof Struct) this.#writeStruct(schema, value)
    else this.#writeMap(schema, value)
  }

  /** Writes every valid string, and the common numbers, without building their text. */
  #tryWritePlain(schema: Schema | null, value: Value): boolean {
    if (typeof value !== 'string' && typeof value !== 'number') return false
    if (schema !== null && logicalTypeOf(schema) !== null) return false

    const output = this.#output
    const type = schema?.type
    if (typeof value === 'string') {
      if (type !== undefined && type !== 'STRING') return false
      output.writeString(value)
    } else if (Number.isSafeInteger(value) && (type === undefined || isIntegerType(type))) {
      output.writeInteger(value)
    } else return (type === undefined || type === 'FLOAT64') && output.tryWriteDouble(value)
    return true
  }

  #scalarText(schema: Schema | null, value: Value): string {
    if (value === null) return 'null'
    if (schema === null) return schemalessText(value)
    const logical = logicalTypeOf(schema)
    if (logical === null) return baseText(schema, value)
    if (!logical.isInstance(schema, value)) {
      const expected = schema.name === DECIMAL_NAME ? 'BigDecimal' : 'Date'
      throw new DataError(
        `Invalid type for ${simpleName(schema)}, expected ${expected} but was ${javaClassText(value, null)}`,
      )
    }
    if (value instanceof Decimal && this.#options.hasNumericDecimals) return decimalText(value)
    return baseText(schema, logical.toBase(schema, value))
  }

  #writeList(schema: Schema | null, items: readonly Value[]): void {
    this.#output.writeCharacter('[')
    for (let at = 0; at < items.length; at += 1) {
      if (at > 0) this.#output.writeCharacter(',')
      this.#write(schema ?? getFloatHint(items, at), items[at] as Value)
    }
    this.#output.writeCharacter(']')
  }

  /** Writes an object if all keys are strings, otherwise an array of pairs. */
  #writeMap(schema: Schema | null, map: ReadonlyMap<Value, Value>): void {
    const keySchema = keySchemaOf(schema)
    const valueSchema = itemSchemaOf(schema)
    if (schema !== null && keySchema === null) {
      this.#reject('A map of a header whose keys have no common type fails in Apache Kafka')
    }
    const isObject =
      keySchema === null
        ? [...map.keys()].every((key) => typeof key === 'string')
        : keySchema.type === 'STRING'
    if (isObject && map.has(null)) {
      // A null key becomes the default or "null", which may be another entry's key.
      const name = String(JSON.parse(this.#scalarText(keySchema, this.#replaceNull(keySchema))))
      return this.#writeMap(schema, new Map([...map].map(([key, item]) => [key ?? name, item])))
    }

    const output = this.#output
    let isFirst = true
    output.writeCharacter(isObject ? '{' : '[')
    for (const [key, item] of map) {
      if (!isFirst) output.writeCharacter(',')
      isFirst = false
      if (isObject) output.writeString(javaText(key))
      else {
        output.writeCharacter('[')
        this.#write(keySchema, key)
      }
      output.writeCharacter(isObject ? ':' : ',')
      this.#write(valueSchema ?? getFloatHint(map, key), item)
      if (!isObject) output.writeCharacter(']')
    }
    output.writeCharacter(isObject ? '}' : ']')
  }

  #writeStruct(schema: Schema | null, struct: Struct): void {
    // The schema of a default lacks that default, so the two schemas are never equal.
    const isDefault = struct === schema?.defaultValue
    if (schema === null || !(isDefault || sameSchema(struct.schema, schema))) {
      throw new DataError('Mismatching schema.')
    }
    if (isDefault) this.#reject(STRUCT_DEFAULT)

    const values = fieldValuesOf(struct)
    let index = 0
    this.#output.writeCharacter('{')
    for (const member of membersOf(schema)) {
      this.#output.writeFragment(member.prefix)
      this.#write(member.schema, values[index++] ?? null)
    }
    this.#output.writeCharacter('}')
  }

  #reject(difference: string): void {
    rejectDifference(this.#options.context ?? SILENT_CONTEXT, difference)
  }
}

/** False if the schema expects something else, which `#scalarText` then reports. */
function isContainer(
  schema: Schema | null,
  value: Value,
): value is Struct | readonly Value[] | ReadonlyMap<Value, Value> {
  if (schema === null) return isList(value) || isMap(value) || value instanceof Struct
  const { type } = schema
  const isExpected =
    (type === 'STRUCT' && value instanceof Struct) ||
    (type === 'ARRAY' && isList(value)) ||
    (type === 'MAP' && isMap(value))
  return isExpected && logicalTypeOf(schema) === null
}

function isIntegerType(type: SchemaType): boolean {
  return type === 'INT32' || type === 'INT64' || type === 'INT16' || type === 'INT8'
}

function baseText({ type }: Schema, value: Value): string {
  if (typeof value === 'string' && type === 'STRING') return quoted(value)
  if (typeof value === 'boolean' && type === 'BOOLEAN') return String(value)
  if (typeof value === 'number' && (type === 'FLOAT32' || type === 'FLOAT64')) {
    return numberText(value, type === 'FLOAT32')
  }
  const isInteger = typeof value === 'bigint' || Number.isInteger(value)
  if (isInteger && isIntegerType(type)) return (value as number | bigint).toString()
  if (type === 'BYTES' && Buffer.isBuffer(value)) return `"${value.toString('base64')}"`
  throw new DataError(`Invalid type for ${type}: ${javaClassText(value, null)}`)
}

/** As in Kafka, dates and decimals cannot be written without a schema. */
function schemalessText(value: NonNullable<Value>): string {
  if (typeof value === 'string') return quoted(value)
  if (typeof value === 'number' && !Number.isSafeInteger(value)) return numberText(value, false)
  if (typeof value !== 'object') return String(value)
  if (Buffer.isBuffer(value)) return `"${value.toString('base64')}"`
  if (!(value instanceof Instant || value instanceof Decimal)) return 'null'
  throw new DataError(
    `Java class ${javaClassText(value, null)} does not have corresponding schema type.`,
  )
}

function numberText(value: number, isSingle: boolean): string {
  const text = floatText(value, isSingle)
  return Number.isFinite(isSingle ? Math.fround(value) : value) ? text : `"${text}"`
}

function simpleName(schema: Schema): string {
  const text = schema.name ?? schemaText(schema)
  return text.slice(text.lastIndexOf('.') + 1)
}
