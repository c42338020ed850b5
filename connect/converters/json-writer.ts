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

export interface JsonWriterOptions {
  /** `decimal.format=NUMERIC`: decimals are numbers, not base64. */
  readonly hasNumericDecimals: boolean
  /** `replace.null.with.default` */
  readonly replacesNull: boolean
  /** Receives the differences from Kafka's JsonConverter. */
  readonly context?: PluginContext
}

/** A struct's field. Many fields repeat their value from one record to the next. */
interface Member {
  /** The separator and the quoted name. */
  readonly prefix: string
  readonly schema: Schema
  lastValue: Value | undefined
  lastText: string
}

interface Layout {
  readonly members: readonly Member[]
  /** The text of a struct that has the last value of every member, once it was needed. */
  repeatedText: string | null
}

const MAX_REPEATED_LENGTH = 256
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

/** Strings that need no escaping. */
const PLAIN = /^[ !#-[\]-~]*$/
/** Surrogates and control characters, which Jackson and JSON.stringify escape differently. */
const ESCAPED = /\\\\|[\ud800-\udfff]|\\u[0-9a-f]{4}/g

/** Writes data and schemas byte for byte like Kafka's JsonConverter. Throws `DataError`. */
export class JsonWriter {
  readonly #options: JsonWriterOptions
  readonly #layoutOf = cacheByIdentity(createLayout)

  constructor(options: JsonWriterOptions) {
    this.#options = options
  }

  value(schema: Schema | null, value: Value): string {
    if (value === null) return this.#null(schema)
    if (schema === null) return this.#schemaless(value)
    const logical = logicalTypeOf(schema)
    if (logical === null) return this.#baseValue(schema, value)
    if (!logical.isInstance(schema, value)) {
      const expected = schema.name === DECIMAL_NAME ? 'BigDecimal' : 'Date'
      throw new DataError(
        `Invalid type for ${simpleName(schema)}, expected ${expected} but was ${javaClassText(value, null)}`,
      )
    }
    if (value instanceof Decimal && this.#options.hasNumericDecimals) return decimalText(value)
    return this.#baseValue(schema, logical.toBase(schema, value))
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

  #null(schema: Schema | null): string {
    if (schema === null) return 'null'
    if (schema.defaultValue !== null && this.#options.replacesNull) {
      return this.value(schema, schema.defaultValue)
    }
    if (schema.isOptional) return 'null'
    throw new DataError(
      'Conversion error: null value for field that is required and has no default value',
    )
  }

  #baseValue(schema: Schema, value: Value): string {
    const { type } = schema
    switch (type) {
      case 'INT8':
      case 'INT16':
      case 'INT32':
      case 'INT64':
        if (typeof value === 'bigint') return String(value)
        if (typeof value === 'number' && Number.isInteger(value)) return String(value)
        break
      case 'FLOAT32':
      case 'FLOAT64':
        if (typeof value === 'number') return numberText(value, type === 'FLOAT32')
        break
      case 'BOOLEAN':
        if (typeof value === 'boolean') return String(value)
        break
      case 'STRING':
        if (typeof value === 'string') return quoted(value)
        break
      case 'BYTES':
        if (Buffer.isBuffer(value)) return `"${value.toString('base64')}"`
        break
      case 'ARRAY':
        if (isList(value)) return this.#list(itemSchemaOf(schema), value)
        break
      case 'MAP':
        if (isMap(value)) return this.#map(schema, value)
        break
      case 'STRUCT':
        if (value instanceof Struct) return this.#struct(schema, value)
        break
    }
    throw new DataError(`Invalid type for ${type}: ${javaClassText(value, null)}`)
  }

  /** As in Kafka, dates and decimals cannot be written without a schema. */
  #schemaless(value: NonNullable<Value>): string {
    if (typeof value === 'string') return quoted(value)
    if (typeof value === 'number' && !Number.isSafeInteger(value)) return numberText(value, false)
    if (typeof value !== 'object') return String(value)
    if (Buffer.isBuffer(value)) return `"${value.toString('base64')}"`
    if (value instanceof Struct) throw new DataError('Mismatching schema.')
    if (value instanceof Instant || value instanceof Decimal) {
      throw new DataError(
        `Java class ${javaClassText(value, null)} does not have corresponding schema type.`,
      )
    }
    if (isMap(value)) return this.#map(null, value)
    return isList(value) ? this.#list(null, value) : 'null'
  }

  #list(schema: Schema | null, items: readonly Value[]): string {
    let text = '['
    for (let at = 0; at < items.length; at += 1) {
      if (at > 0) text += ','
      text += this.value(schema ?? getFloatHint(items, at), items[at] as Value)
    }
    return `${text}]`
  }

  /** Writes an object if all keys are strings, otherwise an array of pairs. */
  #map(schema: Schema | null, map: ReadonlyMap<Value, Value>): string {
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
      const name = String(JSON.parse(this.#null(keySchema)))
      return this.#map(schema, new Map([...map].map(([key, item]) => [key ?? name, item])))
    }
    const entries = [...map].map(([key, item]) => {
      const text = this.value(valueSchema ?? getFloatHint(map, key), item)
      return isObject
        ? `${quoted(javaText(key))}:${text}`
        : `[${this.value(keySchema, key)},${text}]`
    })
    return isObject ? `{${entries.join(',')}}` : `[${entries.join(',')}]`
  }

  #struct(schema: Schema, struct: Struct): string {
    // The schema of a default lacks that default, so the two schemas are never equal.
    const isDefault = struct === schema.defaultValue
    if (isDefault) {
      this.#reject(STRUCT_DEFAULT)
    } else if (!sameSchema(struct.schema, schema)) throw new DataError('Mismatching schema.')
    const values = fieldValuesOf(struct)
    const layout = this.#layoutOf(schema)
    const { members } = layout
    if (repeatsAll(members, values)) {
      // Unlike concatenation, `join` gives a flat string, which is copied in one step.
      return (layout.repeatedText ??= `{${members.map(({ lastText }) => lastText).join('')}}`)
    }

    let text = '{'
    let index = 0
    for (const member of members) {
      const value = values[index++] ?? null
      if (Object.is(value, member.lastValue)) text += member.lastText
      else {
        const written = member.prefix + this.value(member.schema, value)
        text += written
        if (isRepeatable(value)) {
          member.lastValue = value
          member.lastText = written
          layout.repeatedText = null
        }
      }
    }
    return `${text}}`
  }

  #reject(difference: string): void {
    rejectDifference(this.#options.context ?? SILENT_CONTEXT, difference)
  }
}

export function quoted(text: string): string {
  if (PLAIN.test(text)) return `"${text}"`
  return JSON.stringify(text).replace(ESCAPED, (match) => {
    if (match === '\\\\') return match
    const code = match.length === 1 ? match.charCodeAt(0) : parseInt(match.slice(2), 16)
    return `\\u${code.toString(16).toUpperCase().padStart(4, '0')}`
  })
}

/** `Object.is` distinguishes 0 from -0, which is written differently. */
function repeatsAll(members: readonly Member[], values: readonly (Value | undefined)[]): boolean {
  let index = 0
  for (const { lastValue } of members)
    if (!Object.is(values[index++] ?? null, lastValue)) return false
  return true
}

/** Objects can change. */
function isRepeatable(value: Value): boolean {
  if (typeof value === 'string') return value.length <= MAX_REPEATED_LENGTH
  return value === null || typeof value !== 'object'
}

function numberText(value: number, isSingle: boolean): string {
  const text = floatText(value, isSingle)
  return Number.isFinite(isSingle ? Math.fround(value) : value) ? text : `"${text}"`
}

function simpleName(schema: Schema): string {
  const text = schema.name ?? schemaText(schema)
  return text.slice(text.lastIndexOf('.') + 1)
}

function createLayout({ fields }: Schema): Layout {
  const members = fields.map((field, index) => ({
    prefix: `${index === 0 ? '' : ','}${quoted(field.name)}:`,
    schema: field.schema,
    lastValue: undefined,
    lastText: '',
  }))
  return { members, repeatedText: null }
}
