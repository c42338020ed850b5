import { readFileSync } from 'node:fs'
import type { Header, SinkRecord } from '../../../connect/api/plugin-types.ts'
import { Decimal, Instant } from '../../../connect/api/data/logical.ts'
import { Schema, type SchemaOptions, type SchemaType } from '../../../connect/api/data/schema.ts'
import { Struct } from '../../../connect/api/data/struct.ts'
import { isMap, type Value } from '../../../connect/api/data/value.ts'

/** Connect data as tools/connect-vectors writes it. */
export type Encoded =
  | null
  | boolean
  | string
  | readonly Encoded[]
  | { readonly [kind: string]: unknown }

interface EncodedSchema {
  readonly type: SchemaType
  readonly optional?: boolean
  readonly name?: string
  readonly version?: number
  readonly doc?: string
  readonly parameters?: Readonly<Record<string, string>>
  readonly default?: Encoded
  readonly key?: number | null
  readonly value?: number | null
  readonly fields?: readonly (readonly [string, number])[]
}

export interface EncodedRecord {
  readonly topic?: string
  readonly partition?: number | null
  readonly timestamp?: number | null
  readonly keySchema?: number | null
  readonly key?: Encoded
  readonly valueSchema?: number | null
  readonly value?: Encoded
  readonly headers?: readonly (readonly [string, number | null, Encoded])[]
}

export interface VectorError {
  readonly error: string
  readonly message: string
}

export function readVectors<T>(name: string): T {
  const file = new URL(`../../vectors/connect/${name}.json`, import.meta.url)
  return JSON.parse(readFileSync(file, 'utf8')) as T
}

/** Reads data and schemas of one file of vectors. */
export class VectorReader {
  readonly #encoded: readonly EncodedSchema[]
  readonly #schemas = new Map<number, Schema>()

  constructor(schemas: readonly EncodedSchema[]) {
    this.#encoded = schemas
  }

  /** Returns null for array and map schemas without an item schema, which only Kafka allows. */
  schema(place: number | null | undefined): Schema | null {
    return place === null || place === undefined || this.#lacksItems(place)
      ? null
      : this.#schema(place)
  }

  #lacksItems(place: number): boolean {
    const { key, value } = this.#encoded[place]!
    return [key, value].some(
      (inner) => inner === null || (inner !== undefined && this.#lacksItems(inner)),
    )
  }

  value(encoded: Encoded | undefined): Value {
    if (encoded === undefined || encoded === null) return null
    if (typeof encoded !== 'object') return encoded
    if (Array.isArray(encoded)) return encoded.map((item) => this.value(item as Encoded))
    const [kind, content] = Object.entries(encoded)[0]!
    switch (kind) {
      case 'bytes':
        return Buffer.from(content as string, 'base64')
      case 'date':
        return new Instant(content as number)
      case 'decimal': {
        const [unscaled, scale] = content as [string, number]
        return new Decimal(BigInt(unscaled), scale)
      }
      case 'map': {
        const entries = content as [Encoded, Encoded][]
        return new Map(entries.map(([key, item]) => [this.value(key), this.value(item)]))
      }
      case 'struct':
        return this.#struct(content as number, (encoded as { values: Encoded[] }).values)
      case 'float':
        return Math.fround(Number(content))
      case 'double':
        return Number(content)
      default: {
        const exact = BigInt(content as string)
        return Number.isSafeInteger(Number(exact)) ? Number(exact) : exact
      }
    }
  }

  /** `before` supplies the fields that a result omits because they are unchanged. */
  record(encoded: EncodedRecord, before: SinkRecord | null): SinkRecord {
    const pick = <T>(name: keyof EncodedRecord, read: () => T, old: T | undefined): T =>
      before !== null && encoded[name] === undefined ? old! : read()
    return {
      topic: pick('topic', () => encoded.topic!, before?.topic),
      kafkaPartition: encoded.partition === undefined ? 3 : encoded.partition,
      timestampMs: pick('timestamp', () => encoded.timestamp ?? null, before?.timestampMs),
      keySchema: pick('keySchema', () => this.schema(encoded.keySchema), before?.keySchema),
      key: pick('key', () => this.value(encoded.key), before?.key),
      valueSchema: pick('valueSchema', () => this.schema(encoded.valueSchema), before?.valueSchema),
      value: pick('value', () => this.value(encoded.value), before?.value),
      headers: pick(
        'headers',
        () => encoded.headers!.map((each) => this.#header(each)),
        before?.headers,
      ),
      originalTopic: 'orders',
      originalPartition: 3,
      offset: 42,
      timestampType: 'CreateTime',
    }
  }

  #header([key, schema, value]: readonly [string, number | null, Encoded]): Header {
    return { key, schema: this.schema(schema), value: this.value(value) }
  }

  #struct(place: number, values: readonly Encoded[]): Struct {
    const struct = new Struct(this.#schema(place))
    for (const [index, { name }] of struct.schema.fields.entries()) {
      const value = this.value(values[index])
      if (value !== null) struct.put(name, value)
    }
    return struct
  }

  #schema(place: number): Schema {
    const known = this.#schemas.get(place)
    if (known !== undefined) return known
    const { type, key, value, fields, default: given, ...rest } = this.#encoded[place]!
    const options: SchemaOptions = {
      ...rest,
      ...(typeof key === 'number' ? { keySchema: this.#schema(key) } : {}),
      ...(typeof value === 'number' ? { valueSchema: this.#schema(value) } : {}),
      fields: fields?.map(([name, inner]) => ({ name, schema: this.#schema(inner) })) ?? [],
    }
    const plain = new Schema(type, options)
    const schema = given === undefined ? plain : plain.with({ defaultValue: this.value(given) })
    this.#schemas.set(place, schema)
    return schema
  }
}

/** Formats data as one line for comparison. Map order is ignored, as Java's HashMap has none. */
export function dataText(value: Value): string {
  if (value === null || typeof value !== 'object') {
    return typeof value === 'string' ? JSON.stringify(value) : String(value)
  }
  if (Buffer.isBuffer(value)) return `bytes(${value.toString('hex')})`
  if (value instanceof Instant) return `instant(${value.epochMs})`
  if (value instanceof Decimal) return `decimal(${value.unscaled}, ${value.scale})`
  if (value instanceof Struct) {
    const fields = value.schema.fields.map(
      ({ name }) => `${name}=${dataText(value.getWithoutDefault(name))}`,
    )
    return `struct(${fields.join(', ')}) as ${schemaLine(value.schema)}`
  }
  if (isMap(value)) {
    const entries = [...value].map(([key, item]) => `${dataText(key)}: ${dataText(item)}`)
    return `{${entries.sort().join(', ')}}`
  }
  return `[${value.map(dataText).join(', ')}]`
}

export function schemaLine(schema: Schema | null): string {
  if (schema === null) return 'none'
  const { type, isOptional, defaultValue, name, version, doc, parameters, fields } = schema
  const inner = [
    ...(type === 'MAP' ? [schemaLine(schema.keySchema)] : []),
    ...(type === 'MAP' || type === 'ARRAY' ? [schemaLine(schema.valueSchema)] : []),
    ...fields.map((field) => `${field.name} ${schemaLine(field.schema)}`),
  ]
  const about = Object.entries({ name, version, doc, parameters })
    .filter(([, value]) => value !== null)
    .map(([key, value]) => ` ${key}=${JSON.stringify(value)}`)
  const given = defaultValue === null ? '' : ` default=${dataText(defaultValue)}`
  return `${type}${isOptional ? '?' : ''}${about.join('')}${given}${inner.length === 0 ? '' : `(${inner.join('; ')})`}`
}

/** Formats each field of a record as a string. */
export function recordTexts(record: SinkRecord): unknown {
  return {
    topic: record.topic,
    partition: record.kafkaPartition,
    timestamp: record.timestampMs,
    key: `${dataText(record.key)} with ${schemaLine(record.keySchema)}`,
    value: `${dataText(record.value)} with ${schemaLine(record.valueSchema)}`,
    headers: record.headers.map(
      ({ key, schema, value }) => `${key}: ${dataText(value)} with ${schemaLine(schema)}`,
    ),
  }
}

const OUR_ERRORS: Readonly<Record<string, string>> = {
  DataException: 'DataError',
  ConnectException: 'ConnectError',
  ConfigException: 'ConfigError',
  SchemaBuilderException: 'DataError',
}

/**
 * A matcher for the error that Kafkette must throw. Any error matches a NullPointerException or
 * similar, and Java object addresses are ignored.
 */
export function expectedError({ error, message }: VectorError): unknown {
  const name = OUR_ERRORS[error]
  return name === undefined ? { error: 'any' } : { error: name, message: comparable(message) }
}

export function ourError(thrown: unknown, expected: VectorError | null): unknown {
  if (expected !== null && OUR_ERRORS[expected.error] === undefined) return { error: 'any' }
  const { name, message } = thrown as Error
  return { error: name, message: comparable(message) }
}

function comparable(message: string): string {
  return message
    .replace('java.util.LinkedHashMap', 'java.util.HashMap')
    .replace(/(Timestamp missing on record: ).*/, '$1...')
    .replace(/(No value specified for static field: ).*/, '$1...')
}
