// Confluent's SchemaMessageReader. The default reader splits a line, and this file encodes its parts.
import {
  RegistryError,
  selectSchema,
  type RegistryClient,
  type SchemaDefinition,
  type SelectedSchema,
} from '../../platform/registry/client/index.ts'
import { schemaPrefix } from '../../platform/registry/client/wire-format.ts'
import {
  InvalidSchemaError,
  type ParsedSchema,
} from '../../platform/registry/formats/schema-format.ts'
import { KafketteError, messageOf } from '../../src/base/errors.ts'
import { ToolError } from '../tool-errors.ts'
import {
  READER_PROPERTY_NAMES,
  recordOfLine,
  type LineFormat,
  type ReadLine,
} from './line-reader.ts'
import { keySerializerOf, type Serializer } from './plain-serializers.ts'
import { openRegistry, type RegistryContext } from './registry-connection.ts'
import type { SchemaOptions } from './schema-options.ts'
import {
  partSettings,
  schemaPropertyNames,
  type KeyOrValue,
  type PartSettings,
} from './schema-reader-settings.ts'

const SUBJECT_NOT_FOUND = 40401

/** Finds or registers the schemas before the first line is read. Throws `KafketteError`. */
export async function schemaReader(
  options: SchemaOptions,
  { topic, format }: { readonly topic: string; readonly format: LineFormat },
  context: RegistryContext,
): Promise<ReadLine> {
  const plainKey = format.parseKey ? options.properties['key.serializer'] : undefined
  const parts: readonly KeyOrValue[] =
    format.parseKey && plainKey === undefined ? ['key', 'value'] : ['value']
  const known = [...READER_PROPERTY_NAMES, ...schemaPropertyNames(parts)]
  if (format.parseKey) known.push('key.serializer')
  const client = openRegistry(options.properties, known, context)
  const serializers: Partial<Record<KeyOrValue, Serializer>> = {}
  if (plainKey !== undefined) serializers.key = keySerializerOf(plainKey)
  // All properties are validated before the first schema is registered.
  for (const settings of parts.map((part) => partSettings(options, part, context.warn))) {
    serializers[settings.part] = await new SchemaChooser(client, topic, settings).serializer()
  }
  return (line, lineNumber) => {
    // A blank line is never valid JSON, so it is skipped unless it can be the null marker.
    if (line.trim() === '' && format.nullMarker?.trim() !== '') return null
    const record = recordOfLine(format, topic, line, lineNumber)
    const encode = (part: KeyOrValue): Buffer | null => {
      const text = record[part]
      try {
        return typeof text === 'string' ? (serializers[part]?.(text) ?? null) : null
      } catch (error) {
        throw new ToolError(`Invalid ${part} on line number ${lineNumber}: ${messageOf(error)}`)
      }
    }
    return { ...record, key: encode('key'), value: encode('value') }
  }
}

/** Chooses the schema and the ID for the keys or the values. */
class SchemaChooser {
  readonly #client: RegistryClient
  readonly #topic: string
  readonly #settings: PartSettings

  constructor(client: RegistryClient, topic: string, settings: PartSettings) {
    this.#client = client
    this.#topic = topic
    this.#settings = settings
  }

  async serializer(): Promise<Serializer> {
    const { source, message } = this.#settings
    const { prefix, parsed } = await (source === null
      ? this.#chooseRegistered()
      : this.#chooseFor(source))
    return (text) => Buffer.concat([prefix, parsed.encodeJson(text, { message })])
  }

  async #chooseRegistered(): Promise<SelectedSchema> {
    const { replacement, message = null } = this.#settings
    return await this.#fetch(this.#subject(message), replacement ?? { version: 'latest' })
  }

  async #chooseFor(source: NonNullable<PartSettings['source']>): Promise<SelectedSchema> {
    const { part, replacement, registers, normalizes, isStrict } = this.#settings
    const client = this.#client
    const definition =
      'id' in source
        ? await this.#attempt(`fetch schema ${source.id}`, this.#definitionOf(source.id))
        : source
    const parsed = await this.#attempt(
      `parse the ${part} schema as ${definition.schemaType ?? 'AVRO'}`,
      client.parse(definition),
    )
    const subject = this.#subject(await this.#recordName(parsed))
    if (replacement !== null) {
      const selected = await this.#fetch(subject, replacement)
      if (isStrict) checkCompatible(selected.parsed, parsed, 'id' in replacement ? 'id' : 'latest')
      return selected
    }
    const id = await this.#attempt(
      `${registers ? 'register' : 'find'} the ${part} schema in subject ${subject}`,
      registers
        ? client.register(subject, definition, normalizes)
        : client.lookUp(subject, definition, normalizes).then((found) => found.id),
    )
    return { prefix: schemaPrefix(id), parsed }
  }

  /** Keeps the metadata and rules, without which the schema would be registered under a new ID. */
  async #definitionOf(id: number): Promise<SchemaDefinition> {
    const found: SchemaDefinition & { readonly metadata?: unknown; readonly ruleSet?: unknown } =
      await this.#client.schema(id)
    const { schema, schemaType, references, metadata, ruleSet } = found
    const definition = { schema, schemaType, references, metadata, ruleSet }
    return definition
  }

  async #fetch(
    subject: string,
    selector: NonNullable<PartSettings['replacement']>,
  ): Promise<SelectedSchema> {
    const selected = await this.#attempt(
      'id' in selector
        ? `fetch schema ${selector.id}`
        : `fetch the latest version of subject ${subject}`,
      selectSchema(this.#client, subject, selector),
    )
    await this.#recordName(selected.parsed)
    return selected
  }

  /** Also checks that the schema has the reader's format and the selected message. */
  async #recordName(parsed: ParsedSchema): Promise<string | null> {
    const { part, type, message } = this.#settings
    if (type !== null && type !== parsed.type) {
      throw new ToolError(
        `The reader expects type ${type}, but the ${part} schema is ${parsed.type}`,
      )
    }
    if (message === undefined) return parsed.name
    const name = `${part}.schema.full.name`
    if (parsed.type !== 'PROTOBUF') {
      throw new ToolError(`${name} requires a PROTOBUF schema, but the schema is ${parsed.type}`)
    }
    const { protoFileOf } =
      await import('../../platform/registry/formats/protobuf/protobuf-schema.ts')
    const { findMessage } =
      await import('../../platform/registry/formats/protobuf/message-indexes.ts')
    const found = findMessage(protoFileOf(parsed), message)
    if (found === null) throw new ToolError(`${name}: the schema has no message named ${message}`)
    return found.fullName
  }

  #subject(recordName: string | null): string {
    const { part, subjectOf } = this.#settings
    const subject = subjectOf(this.#topic, part, recordName)
    if (subject !== null) return subject
    throw new ToolError(
      `${part}.subject.name.strategy requires a named schema in ${part}.schema, ${part}.schema.file or ${part}.schema.id`,
    )
  }

  async #attempt<Result>(action: string, result: Promise<Result>): Promise<Result> {
    try {
      return await result
    } catch (error) {
      if (!(error instanceof KafketteError)) throw error
      const hint = this.#hintFor(error)
      const reason = hint === null ? error.message : `${error.message.replace(/\.$/, '')}. ${hint}`
      throw new ToolError(`Cannot ${action}: ${reason}`)
    }
  }

  #hintFor(error: KafketteError): string | null {
    const { part, type, source } = this.#settings
    if (error instanceof InvalidSchemaError && type === null && source !== null) {
      return '--line-reader selects another format'
    }
    const isMissing = error instanceof RegistryError && error.errorCode === SUBJECT_NOT_FOUND
    if (!isMissing || source !== null) return null
    const plain = part === 'key' ? ', or key.serializer for a key without a schema' : ''
    return `Set ${part}.schema or ${part}.schema.file${plain}`
  }
}

function checkCompatible(selected: ParsedSchema, own: ParsedSchema, kind: 'id' | 'latest'): void {
  const reasons =
    selected.type === own.type
      ? selected.findIncompatibilities(own, { reader: 'new' }).map((each) => each.description)
      : [`its type is ${selected.type} instead of ${own.type}`]
  if (reasons.length === 0) return
  throw new ToolError(
    `The registered schema is not backward compatible with the given one: ${reasons.join('; ')}. Set ${kind}.compatibility.strict=false to skip this check`,
  )
}
