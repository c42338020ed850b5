// Confluent's SchemaMessageFormatter: decodes the key and value for the default formatter.
import { oncePerLoss, tolerateLoss, type LossListener } from '../../src/base/data-loss.ts'
import { setBounded } from '../../src/base/bounded-map.ts'
import { RegistryError, type RegistryClient } from '../../platform/registry/client/index.ts'
import {
  hasSchemaPrefix,
  PREFIX_BYTES,
  readSchemaId,
} from '../../platform/registry/client/wire-format.ts'
import {
  InvalidSchemaError,
  type ParsedSchema,
} from '../../platform/registry/formats/schema-format.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import type { ConsumerRecord, Properties } from '../../src/client/index.ts'
import { ToolError } from '../tool-errors.ts'
import { deserializerOf, type Deserializer } from './java-text.ts'
import {
  defaultFormatter,
  FORMATTER_PROPERTY_NAMES,
  FormatterUnavailableError,
  isOn,
  type AsyncFormatter,
} from './message-formatter.ts'
import { openRegistry, type RegistryContext } from './registry-connection.ts'
import type { SchemaOptions } from './schema-options.ts'

const MAX_CACHED_SCHEMAS = 1000
const SCHEMA_NOT_FOUND = 40403
const KNOWN = [...FORMATTER_PROPERTY_NAMES, 'print.schema.ids', 'schema.id.separator']
const SCHEMA_DESERIALIZER =
  /^io\.confluent\.kafka\.serializers\.(?:KafkaAvro|json\.KafkaJsonSchema|protobuf\.KafkaProtobuf)Deserializer$/

type Part = 'key' | 'value'

/** Throws `ConfigError` for an invalid property. */
export function schemaFormatter(options: SchemaOptions, context: RegistryContext): AsyncFormatter {
  const { properties } = options
  const warn = oncePerLoss(context.warn)
  const decoder = new PartDecoder(openRegistry(properties, KNOWN, context), options, warn)
  const layout = { ...properties, 'key.deserializer': '', 'value.deserializer': '' }
  const print = defaultFormatter(layout, context.warn)
  const printsKey = isOn(properties, 'print.key')
  const printsValue = isOn(properties, 'print.value', true)
  return async (record) => {
    const key = printsKey ? await decoder.decode(record, 'key') : null
    const value = printsValue ? await decoder.decode(record, 'value') : null
    return tolerateLoss(() => print({ ...record, key, value }), warn)
  }
}

class PartDecoder {
  readonly #client: RegistryClient
  /** Confluent's formatters reject data without a schema ID, and the default formatter prints it. */
  readonly #requiresPrefix: boolean
  readonly #plain: Readonly<Record<Part, Deserializer | null>>
  readonly #nullLiteral: string
  /** Null unless IDs are printed. */
  readonly #idSeparator: string | null
  readonly #warn: LossListener
  readonly #schemas = new Map<number, ParsedSchema>()

  constructor(client: RegistryClient, { type, properties }: SchemaOptions, warn: LossListener) {
    this.#warn = warn
    this.#client = client
    this.#requiresPrefix = type !== null
    this.#plain = {
      key: plainDeserializer(properties, 'key'),
      value: plainDeserializer(properties, 'value'),
    }
    this.#nullLiteral = properties['null.literal'] ?? 'null'
    const printsIds = isOn(properties, 'print.schema.ids')
    this.#idSeparator = printsIds ? (properties['schema.id.separator'] ?? '\t') : null
  }

  async decode(record: ConsumerRecord, part: Part): Promise<Buffer | null> {
    const { topic, partition, offset, [part]: bytes } = record
    const plain = this.#plain[part]
    try {
      if (plain !== null) return bytes === null ? null : this.#print(() => plain(bytes))
      if (bytes === null) return this.#withId(Buffer.from(this.#nullLiteral), null)
      if (!this.#requiresPrefix && !hasSchemaPrefix(bytes)) return this.#withId(bytes, null)
      const id = readSchemaId(bytes)
      const schema = await this.#schema(id)
      return this.#withId(
        this.#print(() => schema.decodeJson(bytes.subarray(PREFIX_BYTES))),
        id,
      )
    } catch (error) {
      if (error instanceof FormatterUnavailableError) throw error
      const where = `the ${part} at offset ${offset} of ${topic}-${partition}`
      const hint =
        part === 'key' && plain === null ? '. A key without a schema needs key.deserializer' : ''
      throw new ToolError(`Cannot decode ${where}: ${messageOf(error)}${hint}`)
    }
  }

  #print(decode: () => string): Buffer {
    return Buffer.from(tolerateLoss(decode, this.#warn))
  }

  #withId(text: Buffer, id: number | null): Buffer {
    if (this.#idSeparator === null) return text
    return Buffer.concat([text, Buffer.from(`${this.#idSeparator}${id ?? this.#nullLiteral}`)])
  }

  async #schema(id: number): Promise<ParsedSchema> {
    const cached = this.#schemas.get(id)
    if (cached !== undefined) return cached
    try {
      const parsed = await this.#client.parse(await this.#client.schema(id))
      return setBounded(this.#schemas, id, parsed, MAX_CACHED_SCHEMAS)
    } catch (error) {
      const isUnknown = error instanceof RegistryError && error.errorCode === SCHEMA_NOT_FOUND
      if (isUnknown || error instanceof InvalidSchemaError) throw error
      throw new FormatterUnavailableError(`Cannot fetch schema ${id}: ${messageOf(error)}`)
    }
  }
}

/** Returns null if the part is decoded with its schema. */
function plainDeserializer(properties: Properties, part: Part): Deserializer | null {
  const className = properties[`${part}.deserializer`]?.trim() ?? ''
  if (className === '' || SCHEMA_DESERIALIZER.test(className)) return null
  const found = deserializerOf(className)
  if (found !== null) return found
  throw new ConfigError(
    `${part}.deserializer must be a class such as org.apache.kafka.common.serialization.StringDeserializer, but is ${className}`,
  )
}
