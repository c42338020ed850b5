import { setBounded } from '../../src/base/bounded-map.ts'
import { cacheByIdentity } from '../../src/base/cache-by-identity.ts'
import { reportLoss } from '../../src/base/data-loss.ts'
import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import type { ConverterPlugin, PluginContext, Properties } from '../api/plugin-types.ts'
import { DECIMAL_NAME } from '../api/data/logical.ts'
import type { Schema } from '../api/data/schema.ts'
import { SILENT_CONTEXT } from '../api/differences.ts'
import { NULL_VALUE, type SchemaAndValue, type Value } from '../api/data/value.ts'
import { DataError } from '../api/errors.ts'
import { CONNECT_VERSION } from '../api/connect-version.ts'
import { DataConverter } from './data-converter.ts'
import { schemaFromJson } from './json-schema-reader.ts'
import { isJsonObject, jsonText, type Json } from '../../src/base/exact-json.ts'
import {
  checkLimits,
  mayContainIntegralFloat,
  parseData,
  rejectOtherEncoding,
  tryParse,
  decodeUtf8,
} from './json-text.ts'
import { jsonToData, needsExactParse } from './json-value-reader.ts'
import { JsonWriter } from './json-writer.ts'
import { PayloadReader } from './payload-reader.ts'
import { SchemalessReader } from './schemaless-reader.ts'

const BLANK = /^[ \t\r\n]*$/
/** Only the exact parse shows that a version or a date's default is `1.0` instead of `1`. */
const FLOAT_MEMBER = /"(?:version|default)"\s*:\s*(?:[[{]|-?\d+[.eE])/
const SCHEMALESS_ENVELOPE = new TextEncoder().encode('{"schema":null,"payload":')
const SCHEMAS = { group: 'Schemas', width: 'medium' } as const
const SERIALIZATION = { group: 'Serialization', width: 'medium' } as const

/** Kafka's JsonConverter: JSON, optionally in an envelope that includes the schema. */
export const jsonConverterPlugin: ConverterPlugin = {
  kind: 'converter',
  className: 'org.apache.kafka.connect.json.JsonConverter',
  version: CONNECT_VERSION,
  config: new ConfigDef([
    setting('schemas.enable', 'boolean', true, {
      importance: 'high',
      ...SCHEMAS,
      order: 0,
      displayName: 'Enable Schemas',
      documentation:
        'Whether each key or value is wrapped in an envelope that includes its schema.',
    }),
    setting('schemas.cache.size', 'int', 1000, {
      importance: 'high',
      ...SCHEMAS,
      order: 1,
      displayName: 'Schema Cache Size',
      documentation: 'The maximum number of parsed schemas to cache.',
    }),
    setting('schema.content', 'string', null, {
      importance: 'high',
      ...SCHEMAS,
      order: 2,
      displayName: 'Schema Content',
      documentation:
        'The schema of all messages read, which then contain only the payload. Requires schemas.enable and applies only to sinks.',
    }),
    setting('decimal.format', 'string', 'BASE64', {
      importance: 'low',
      valid: '(case insensitive) [NUMERIC, BASE64]',
      ...SERIALIZATION,
      order: 0,
      displayName: 'Decimal Format',
      documentation:
        'The format for writing decimals: BASE64 or NUMERIC. Both are accepted when reading.',
    }),
    setting('replace.null.with.default', 'boolean', true, {
      importance: 'low',
      ...SERIALIZATION,
      order: 1,
      displayName: 'Replace null with default',
      documentation:
        'Whether to replace null with the default value of its schema, if there is one.',
    }),
  ]),
  create: (properties: Properties, _use, context) =>
    new JsonConverter(jsonConverterPlugin.config.parse(properties), context),
}

interface ParsedEnvelope {
  /** `{"schema":...,"payload":` */
  readonly prefix: string
  readonly prefixBytes: Buffer
  readonly schema: Schema | null
  readonly hasDecimals: boolean
}

/** Writes compact UTF-8 JSON. */
class JsonConverter extends DataConverter {
  readonly sharesNoValue = true
  readonly #hasSchemas: boolean
  readonly #cacheSize: number
  readonly #replacesNull: boolean
  readonly #fixedSchema: Schema | null
  readonly #hasFixedDecimals: boolean
  readonly #writer: JsonWriter
  readonly #schemalessReader = new SchemalessReader()
  readonly #payloadReaderOf = cacheByIdentity(
    (schema: Schema) => new PayloadReader(schema, this.#replacesNull),
  )
  /** Returns `{"schema":...,"payload":`. A Buffer would keep a whole slab of Node's pool alive. */
  readonly #envelopeOf = cacheByIdentity((schema: Schema) =>
    new TextEncoder().encode(`{"schema":${this.#writer.schema(schema)},"payload":`),
  )
  readonly #schemas = new Map<string, Schema | null>()
  /** The previous record's envelope. Consecutive records usually share a schema. */
  #lastEnvelope: ParsedEnvelope | null = null
  readonly #context: PluginContext

  constructor(config: Config, context: PluginContext = SILENT_CONTEXT) {
    super()
    this.#context = context
    this.#hasSchemas = config.boolean('schemas.enable')
    this.#cacheSize = config.int('schemas.cache.size')
    this.#replacesNull = config.boolean('replace.null.with.default')
    this.#writer = new JsonWriter({
      hasNumericDecimals: config.string('decimal.format').toUpperCase() === 'NUMERIC',
      replacesNull: this.#replacesNull,
      context,
    })
    const fixed = config.nullableString('schema.content') ?? ''
    checkLimits(fixed)
    this.#hasFixedDecimals = fixed.includes(DECIMAL_NAME)
    this.#fixedSchema = fixed === '' ? null : this.#schemaOf(parseData(fixed, true))
  }

  /** A schemaless null is a tombstone. With a schema, it becomes JSON null or the default. */
  fromConnectData(
    _topic: string,
    schema: Schema | null,
    value: Value,
    hint: Schema | null = null,
  ): Buffer | null {
    if (schema === null && value === null) return null
    if (!this.#hasSchemas) return this.#writer.bytes(schema ?? hint, value)
    const envelope = schema === null ? SCHEMALESS_ENVELOPE : this.#envelopeOf(schema)
    return this.#writer.bytes(schema ?? hint, value, envelope)
  }

  toConnectData(_topic: string, bytes: Buffer | null): SchemaAndValue {
    if (bytes === null) return NULL_VALUE
    const data = this.#readPayload(bytes)
    if (data !== null) return data

    try {
      const text = decodeUtf8(bytes)
      checkLimits(text, this.#context)
      if (!this.#hasSchemas) return this.#readSchemaless(bytes, text)
      return this.#readWithLastEnvelope(text) ?? this.#readWithSchema(text)
    } catch (error) {
      rejectOtherEncoding(bytes, this.#context)
      throw error
    }
  }

  /** Returns null unless the envelope repeats and the fast path can read the payload. */
  #readPayload(bytes: Buffer): SchemaAndValue | null {
    if (this.#lastEnvelope === null) return null
    const { prefixBytes, schema } = this.#lastEnvelope
    const { length } = prefixBytes
    if (schema === null || bytes.length < length || prefixBytes.compare(bytes, 0, length) !== 0)
      return null
    const value = this.#payloadReaderOf(schema).read(bytes, length)
    return value === undefined ? null : { schema, value }
  }

  #readSchemaless(bytes: Buffer, text: string): SchemaAndValue {
    // The fast reader keeps the order of the text.
    const value =
      this.#context.strict === true ? undefined : this.#schemalessReader.read(bytes, text)
    if (value !== undefined) return { schema: null, value }
    if (BLANK.test(text)) {
      reportLoss('empty data was read as null')
      return NULL_VALUE
    }
    return jsonToData(null, parseData(text, mayContainIntegralFloat(text)), false, this.#context)
  }

  #readWithSchema(text: string): SchemaAndValue {
    const fixed = this.#fixedSchema
    const isExact =
      fixed === null
        ? FLOAT_MEMBER.test(text)
        : this.#hasFixedDecimals || needsExactParse(fixed, text)
    // Jackson reads blank text as a node that has no JSON type, with the same results as `false`.
    const json = BLANK.test(text) ? false : parseData(text, isExact)
    if (fixed !== null) return jsonToData(fixed, json, this.#replacesNull, this.#context)
    const isEnvelope =
      isJsonObject(json) &&
      Object.keys(json).length === 2 &&
      json.schema !== undefined &&
      json.payload !== undefined
    if (!isEnvelope) {
      throw new DataError(
        'JsonConverter with schemas.enable requires "schema" and "payload" fields and may not contain ' +
          'additional fields. If you are trying to deserialize plain JSON data, set schemas.enable=false ' +
          'in your converter configuration.',
      )
    }
    const schema = this.#schemaOf(json.schema ?? null)
    const prefix = `{"schema":${schemaKey(json.schema ?? null)},"payload":`
    if (text.startsWith(prefix)) {
      const hasDecimals = prefix.includes(DECIMAL_NAME)
      this.#lastEnvelope = { prefix, prefixBytes: Buffer.from(prefix), schema, hasDecimals }
    }
    const needsExact = needsExactParse(schema, text)
    const { payload = null } = needsExact ? (parseData(text, true) as typeof json) : json
    return jsonToData(schema, payload, this.#replacesNull, this.#context)
  }

  /** Parses only the payload if the envelope repeats. Returns null to request a full parse. */
  #readWithLastEnvelope(text: string): SchemaAndValue | null {
    if (this.#lastEnvelope === null) return null
    const { prefix, schema, hasDecimals } = this.#lastEnvelope
    // V8 compares a long slice several times faster than it runs `startsWith`.
    const head = text.slice(0, prefix.length)
    if (head !== prefix || !text.endsWith('}')) return null
    const payloadText = text.slice(prefix.length, -1)
    const payload = tryParse(payloadText, hasDecimals || needsExactParse(schema, payloadText))
    if (payload === undefined) return null
    return jsonToData(schema, payload, this.#replacesNull, this.#context)
  }

  #schemaOf(json: Json): Schema | null {
    if (json === null) return null
    const text = schemaKey(json)
    const known = this.#schemas.get(text)
    if (known !== undefined) return known
    const schema = schemaFromJson(json, this.#replacesNull, this.#context)
    return setBounded(this.#schemas, text, schema, this.#cacheSize)
  }
}

/** JSON.stringify throws on a bigint default, which needs the slower `jsonText`. */
function schemaKey(schema: Json): string {
  try {
    return JSON.stringify(schema)
  } catch {
    return jsonText(schema)
  }
}
