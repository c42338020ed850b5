// The properties of Confluent's SchemaMessageReader that select a schema.
import { strategyOf, type SubjectOf } from '../../connectors/converters/subject-names.ts'
import type { SchemaDefinition } from '../../platform/registry/client/index.ts'
import type { SchemaReference, SchemaType } from '../../platform/registry/formats/schema-format.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { tryParseJson } from '../../src/base/lenient-json.ts'
import type { Properties } from '../../src/client/index.ts'
import { readTextFile } from '../command-config.ts'
import type { SchemaOptions } from './schema-options.ts'

const MAX_ID = 2 ** 31 - 1
/** In Confluent's order of precedence. */
const SOURCES = ['schema.id', 'schema', 'schema.file']
const PART_PROPERTIES = [...SOURCES, 'refs', 'schema.full.name', 'subject.name.strategy']
const COMMON_PROPERTIES = [
  'auto.register',
  'auto.register.schemas',
  'normalize.schemas',
  'use.latest.version',
  'latest.compatibility.strict',
  'use.schema.id',
  'id.compatibility.strict',
]

export type KeyOrValue = 'key' | 'value'

export interface PartSettings {
  readonly part: KeyOrValue
  /** The format that the reader class requires. */
  readonly type: SchemaType | null
  /** Null selects the latest version of the subject. */
  readonly source: SchemaDefinition | { readonly id: number } | null
  /** The registered schema that replaces the source, from `use.schema.id` or `use.latest.version`. */
  readonly replacement: { readonly id: number } | { readonly version: 'latest' } | null
  /** Whether the replacement must be backward compatible with the source. */
  readonly isStrict: boolean
  readonly registers: boolean
  readonly normalizes: boolean
  readonly subjectOf: SubjectOf
  /** The Protobuf message to write. */
  readonly message: string | undefined
}

export function schemaPropertyNames(parts: readonly KeyOrValue[]): readonly string[] {
  return [
    ...COMMON_PROPERTIES,
    ...parts.flatMap((part) => PART_PROPERTIES.map((name) => `${part}.${name}`)),
  ]
}

/** Throws `ConfigError`. */
export function partSettings(
  options: SchemaOptions,
  part: KeyOrValue,
  warn: (message: string) => void,
): PartSettings {
  const { type, properties } = options
  // Ignoring these would register another schema, or skip an encryption rule.
  for (const name of [`${part}.metadata`, `${part}.rule.set`]) {
    if (name in properties) throw new ConfigError(`${name} is not supported; remove it`)
  }
  const source = sourceOf(options, part, warn)
  const registerName = 'auto.register' in properties ? 'auto.register' : 'auto.register.schemas'
  const registers = source !== null && booleanOf(properties, registerName, true)
  const replacement = replacementOf(properties)
  const hasId = replacement !== null && 'id' in replacement
  if (registers && replacement !== null) {
    const name = hasId ? 'use.schema.id' : 'use.latest.version'
    warn(`${name} is ignored for the ${part} because auto.register.schemas is true`)
  }
  const strategy = `${part}.subject.name.strategy`
  const subjectOf = strategyOf(properties[strategy]?.trim() ?? 'TopicNameStrategy')
  if (subjectOf === undefined) {
    throw new ConfigError(
      `${strategy} must be TopicNameStrategy, RecordNameStrategy or TopicRecordNameStrategy`,
    )
  }
  return {
    part,
    type,
    source,
    replacement: registers ? null : replacement,
    isStrict: booleanOf(properties, `${hasId ? 'id' : 'latest'}.compatibility.strict`, true),
    registers,
    normalizes: booleanOf(properties, 'normalize.schemas', false),
    subjectOf,
    message: properties[`${part}.schema.full.name`]?.trim(),
  }
}

function replacementOf(properties: Properties): PartSettings['replacement'] {
  const usesLatest = booleanOf(properties, 'use.latest.version', false)
  if ((properties['use.schema.id']?.trim() ?? '-1') !== '-1') {
    return { id: idOf(properties, 'use.schema.id') }
  }
  return usesLatest ? { version: 'latest' } : null
}

function sourceOf(
  { type, properties }: SchemaOptions,
  part: KeyOrValue,
  warn: (message: string) => void,
): PartSettings['source'] {
  const [name, ...others] = SOURCES.map((each) => `${part}.${each}`).filter(
    (each) => each in properties,
  )
  for (const other of others) warn(`${other} is ignored because ${name} is set`)
  const refs = `${part}.refs`
  if (name === undefined || name.endsWith('.id')) {
    if (refs in properties) warn(`${refs} is ignored without ${part}.schema or ${part}.schema.file`)
    return name === undefined ? null : { id: idOf(properties, name) }
  }
  const text = properties[name] ?? ''
  const schema = name.endsWith('.file') ? readSchemaFile(name, text.trim()) : text
  return { schema, schemaType: type ?? detectType(schema), references: refsOf(properties, refs) }
}

function readSchemaFile(name: string, path: string): string {
  try {
    return readTextFile(path).replaceAll(/\r\n?/g, '\n')
  } catch (error) {
    throw new ConfigError(`Cannot read ${name}: ${messageOf((error as Error).cause)}`)
  }
}

/** A schema that is valid in both JSON formats, such as `{"type":"string"}`, is Avro. */
function detectType(schema: string): SchemaType {
  if (!/^\s*[{["]/.test(schema)) return 'PROTOBUF'
  const { $schema, type } = Object(tryParseJson(schema)) as Readonly<Record<string, unknown>>
  return $schema !== undefined || type === 'object' ? 'JSON' : 'AVRO'
}

function refsOf(properties: Properties, name: string): readonly SchemaReference[] {
  const list = tryParseJson(properties[name] ?? '[]')
  if (Array.isArray(list) && list.every(isReference)) return list
  throw new ConfigError(
    `${name} must be a JSON array such as [{"name":"Address","subject":"address","version":1}]`,
  )
}

function isReference(item: unknown): item is SchemaReference {
  const { name, subject, version } = Object(item) as Readonly<Record<string, unknown>>
  return typeof name === 'string' && typeof subject === 'string' && Number.isInteger(version)
}

function idOf(properties: Properties, name: string): number {
  const text = properties[name]?.trim() ?? ''
  if (/^\d+$/.test(text) && Number(text) <= MAX_ID) return Number(text)
  throw new ConfigError(`${name} must be a schema ID from 0 to ${MAX_ID}, but is "${text}"`)
}

function booleanOf(properties: Properties, name: string, otherwise: boolean): boolean {
  const text = properties[name]?.trim().toLowerCase() ?? String(otherwise)
  if (text === 'true' || text === 'false') return text === 'true'
  throw new ConfigError(`${name} must be true or false, but is "${text}"`)
}
