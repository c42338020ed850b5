import {
  Decimal,
  DECIMAL_NAME,
  decimalText,
  FLOAT64_SCHEMA,
  followsJava,
  isList,
  isMap,
  rejectDifference,
  Struct,
  type PluginContext,
  type Schema,
  type Value,
} from '../../connect/api/index.ts'
import { JsonWriter, quoted } from '../../connect/converters/index.ts'
import {
  ExactNumber,
  isJsonObject,
  jsonText,
  parseExactJson,
  type Json,
} from '../../src/base/exact-json.ts'
import { hashMapOrder } from '../../src/base/java-hash-map.ts'
import { javaHash } from '../../src/base/java-hash.ts'

export const TIMESTAMP_FIELD = '@timestamp'

type Encode = (value: Value) => string

export interface DocumentFormat {
  /** If true, the document is exactly what JsonConverter writes without schemas. */
  readonly ignoresSchema: boolean
  readonly hasCompactMaps: boolean
  /** The server parses the numbers of an upsert as doubles, and stores the rounded values. */
  readonly isUpsert: boolean
  readonly javaName: string
}

const describeRounding = (javaName: string): string =>
  `A Decimal keeps its digits here, but ${javaName} rounds it to a double`
const describeNullItem = (javaName: string): string =>
  `A null Decimal in an array or a map becomes its default here, but ${javaName} cannot convert it`
const WRITER = new JsonWriter({ hasNumericDecimals: false, replacesNull: true })

export class DocumentEncoder {
  readonly #format: DocumentFormat
  readonly #compiled = new WeakMap<Schema, Encode>()
  readonly #context: PluginContext

  constructor(format: DocumentFormat, context: PluginContext) {
    this.#context = context
    this.#format = format
  }

  /** Throws `DataError` if the value does not match its schema. */
  encode(schema: Schema | null, value: Value): string {
    if (schema === null) return WRITER.value(null, value)
    let encode = this.#compiled.get(schema)
    if (encode === undefined) this.#compiled.set(schema, (encode = this.#compile(schema)))
    return encode(value)
  }

  #compile(schema: Schema): Encode {
    const encode = this.#compileType(schema)
    return (value) => {
      const present = value ?? schema.defaultValue
      return encode?.(present) ?? WRITER.value(schema, present)
    }
  }

  /** The result returns null for a null or a value of another type, which `WRITER` handles. */
  #compileType(schema: Schema): ((value: Value) => string | null) | null {
    const { ignoresSchema, isUpsert } = this.#format
    if (schema.type === 'STRUCT') return this.#compileStruct(schema)
    if (ignoresSchema) return null
    if (schema.name === DECIMAL_NAME) {
      return (value) => {
        if (!(value instanceof Decimal)) return null
        const text = decimalText(value)
        const isExact = fitsDouble(value, text)
        const isRounded = isExact
          ? this.#context.strict
          : followsJava(this.#context, describeRounding(this.#format.javaName))
        if (isRounded === true) return WRITER.value(FLOAT64_SCHEMA, Number(text))
        return isUpsert && !isExact ? `"${text}"` : text
      }
    }
    if (schema.type === 'MAP') return this.#compileMap(schema)
    if (schema.type !== 'ARRAY') return null
    const encodeItem = this.#compileItem(schema.valueSchema)
    return (value) => (isList(value) ? `[${value.map(encodeItem).join(',')}]` : null)
  }

  #compileItem(schema: Schema): Encode {
    const encode = this.#compile(schema)
    if (schema.name !== DECIMAL_NAME || schema.defaultValue === null) return encode
    return (value) => {
      if (value === null) rejectDifference(this.#context, describeNullItem(this.#format.javaName))
      return encode(value)
    }
  }

  #compileStruct(schema: Schema): (value: Value) => string | null {
    const fields = schema.fields.map(({ name, schema: inner }, index) => ({
      name,
      label: `${index === 0 ? '' : ','}${quoted(name)}:`,
      encode: this.#compile(inner),
    }))
    return (value) => {
      if (!(value instanceof Struct)) return null
      let text = '{'
      for (const { name, label, encode } of fields) {
        text += label + encode(value.getWithoutDefault(name))
      }
      return `${text}}`
    }
  }

  #compileMap({ keySchema, valueSchema }: Schema): (value: Value) => string | null {
    const isCompact = this.#format.hasCompactMaps && keySchema.type === 'STRING'
    const encodeKey = this.#compile(keySchema)
    const encodeItem = this.#compileItem(valueSchema)
    return (value) => {
      if (!isMap(value)) return null

      // Java's converters return a HashMap, whose order becomes that of the list.
      const isHashed = !isCompact && this.#context.strict === true
      const pairs = isHashed ? hashMapOrder([...value], ([key]) => hashOf(key, keySchema)) : value
      const entries = Array.from(pairs, ([key, item]) =>
        isCompact
          ? `${key === null ? '"null"' : encodeKey(key)}:${encodeItem(item)}`
          : `{"key":${encodeKey(key)},"value":${encodeItem(item)}}`,
      )
      return isCompact ? `{${entries.join(',')}}` : `[${entries.join(',')}]`
    }
  }
}

/** Parses an encoded document without rounding its numbers. */
export function parseDocument(document: string): { readonly [name: string]: Json } {
  const json = parseExactJson(document, true)
  return isJsonObject(json) ? json : {}
}

/** The text of a string or a number, and null for anything else. */
export function scalarText(json: Json | undefined): string | null {
  if (typeof json === 'string') return json
  const isNumber =
    typeof json === 'number' || typeof json === 'bigint' || json instanceof ExactNumber
  return isNumber ? jsonText(json) : null
}

/** Sets `@timestamp`. An existing value is kept unless `replaces` is true. */
export function withTimestamp(
  document: string,
  timestamp: string | number | null,
  replaces: boolean,
): string {
  if (document.includes(`"${TIMESTAMP_FIELD}":`)) {
    const members = parseDocument(document)
    if (Object.hasOwn(members, TIMESTAMP_FIELD)) {
      return replaces ? jsonText({ ...members, [TIMESTAMP_FIELD]: timestamp }) : document
    }
  }
  const start = document === '{}' ? '{' : `${document.slice(0, -1)},`
  return `${start}"${TIMESTAMP_FIELD}":${JSON.stringify(timestamp)}}`
}

/** Java's `hashCode` for strings and integers. Keys of other types keep their order. */
function hashOf(key: Value, { type }: Schema): number {
  if (typeof key === 'string') return javaHash(key)
  if (typeof key === 'object' || !type.startsWith('INT')) return 0

  const bits = BigInt(key)
  return Number(BigInt.asIntN(32, type === 'INT64' ? bits ^ (bits >> 32n) : bits))
}

/** Whether the nearest double is printed with the same significant digits. */
function fitsDouble({ unscaled }: Decimal, text: string): boolean {
  const digits = Number(text)
    .toExponential()
    .replaceAll(/^-|\.|e.*/g, '')
  return unscaled === 0n || digits === String(unscaled).replaceAll(/^-|0+$/g, '')
}
