// Validates request bodies. As in Confluent's registry, unknown fields are ignored.
import { messageOf } from '../../../src/base/errors.ts'
import { findJsonLimitViolation } from '../../../src/base/json-limits.ts'
import { RegistryError } from '../client/registry-types.ts'
import { MAX_REFERENCES } from '../formats/references.ts'
import {
  MAX_SCHEMA_BYTES,
  SCHEMA_TYPES,
  type SchemaReference,
  type SchemaType,
} from '../formats/schema-format.ts'
import type { SchemaRequest } from '../service/registration.ts'
import { COMPATIBILITY_LEVELS } from '../service/subject-settings.ts'
import type { SchemaMetadata, RuleSet, SubjectConfig } from '../store/records.ts'

export type RequestBody = Readonly<Record<string, unknown>>

interface FieldTypes {
  string: string
  boolean: boolean
  integer: number
  object: RequestBody
  array: readonly unknown[]
}

/** Checks that only Confluent's Java plugins perform. */
const UNSUPPORTED_CONFIGS = ['validateFields', 'validateRules', 'aliasForDeks']

export function parseBody(bytes: Buffer | undefined): RequestBody {
  const text = bytes?.toString().replace(/^\uFEFF/, '') ?? ''
  if (text.trim() === '') throw new RegistryError(422, 'The request body must not be empty')
  const violation = findJsonLimitViolation(text)
  if (violation !== null) throw new RegistryError(400, violation)
  let body: unknown
  try {
    body = JSON.parse(text)
  } catch (error) {
    throw new RegistryError(400, `The request body is not valid JSON: ${messageOf(error)}`)
  }
  if (typeOf(body) === 'object') return body as RequestBody
  throw new RegistryError(400, `The request body must be a JSON object, not ${typeOf(body)}`)
}

function typeOf(value: unknown): string {
  if (value === null || Array.isArray(value)) return value === null ? 'null' : 'array'
  return typeof value === 'number' && value === (value | 0) ? 'integer' : typeof value
}

/** Returns undefined for a field that is absent or null. */
export function field<Type extends keyof FieldTypes>(
  body: unknown,
  name: string,
  type: Type,
): FieldTypes[Type] | undefined {
  const value = (body as RequestBody | null)?.[name] ?? undefined
  if (value === undefined || typeOf(value) === type) return value as FieldTypes[Type] | undefined
  const hint = name === 'schema' ? '; put the schema text in a JSON string' : ''
  throw new RegistryError(
    400,
    `Field "${name}" must be of type ${type}, not ${typeOf(value)}${hint}`,
  )
}

export function schemaRequestOf(body: RequestBody, normalize: boolean): SchemaRequest {
  const schema = field(body, 'schema', 'string') ?? ''
  const extras = [body['metadata'], body['ruleSet']].map((each) =>
    each ? JSON.stringify(each) : '',
  )
  const bytes = Buffer.byteLength(schema + extras.join(''))
  if (bytes > MAX_SCHEMA_BYTES) {
    throw new RegistryError(
      42209,
      `The schema has ${bytes} bytes; the limit is ${MAX_SCHEMA_BYTES}`,
    )
  }
  const references = field(body, 'references', 'array') ?? []
  if (references.length > MAX_REFERENCES) {
    throw new RegistryError(42201, `The schema has more than ${MAX_REFERENCES} references`)
  }
  const [id = -1, version = 0] = [field(body, 'id', 'integer'), field(body, 'version', 'integer')]
  return {
    schema,
    schemaType: schemaTypeOf(field(body, 'schemaType', 'string') || 'AVRO'),
    references: references.map(referenceOf),
    metadata: metadataOf(field(body, 'metadata', 'object')),
    ruleSet: ruleSetOf(field(body, 'ruleSet', 'object')),
    // Clients send these values for "not set".
    id: id < 0 ? undefined : id,
    version: version <= 0 ? undefined : version,
    normalize,
  }
}

function schemaTypeOf(text: string): SchemaType {
  const type = SCHEMA_TYPES.find((each) => each === text)
  if (type !== undefined) return type
  throw new RegistryError(42201, `Invalid schema type ${text}; expected AVRO, JSON or PROTOBUF`)
}

function referenceOf(item: unknown): SchemaReference {
  const [name, subject] = [field(item, 'name', 'string'), field(item, 'subject', 'string')]
  const version = field(item, 'version', 'integer')
  if (name !== undefined && subject !== undefined && version !== undefined) {
    return { name, subject, version }
  }
  throw new RegistryError(42201, 'Invalid reference: it requires "name", "subject" and "version"')
}

/** Omits empty fields. Empty metadata is kept, because absent metadata is inherited. */
function metadataOf(body: RequestBody | undefined): SchemaMetadata | undefined {
  if (body === undefined) return undefined
  const tags = field(body, 'tags', 'object') ?? {}
  const properties = Object.entries(field(body, 'properties', 'object') ?? {})
  const sensitive = field(body, 'sensitive', 'array') ?? []
  if (
    [...sensitive, ...properties.map(([, value]) => value)].some((it) => typeof it === 'object')
  ) {
    throw new RegistryError(400, 'Metadata properties and sensitive names must be strings')
  }
  return withoutEmpty({
    tags: Object.fromEntries(Object.keys(tags).map((path) => [path, field(tags, path, 'array')])),
    properties: Object.fromEntries(properties.map(([name, value]) => [name, String(value)])),
    sensitive: sensitive.map(String),
  })
}

function ruleSetOf(body: RequestBody | undefined): RuleSet | undefined {
  if (body === undefined) return undefined
  for (const phase of ['migrationRules', 'domainRules', 'encodingRules']) {
    const names = field(body, phase, 'array')?.map((rule) => field(rule, 'name', 'string')) ?? []
    if (!names.every(Boolean) || new Set(names).size < names.length) {
      throw new RegistryError(42210, `Invalid rule set: each rule in ${phase} needs its own name`)
    }
  }
  return withoutEmpty(body)
}

function withoutEmpty(fields: RequestBody): RequestBody {
  const isEmpty = (value: unknown): boolean =>
    typeof value === 'object' && Object.keys(value ?? {}).length === 0
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => !isEmpty(value)))
}

/** Returns the fields to change. One that is present but undefined is to be cleared. */
export function configChangeOf(body: RequestBody): SubjectConfig {
  const unsupported = UNSUPPORTED_CONFIGS.find((name) => Boolean(body[name]))
  if (unsupported !== undefined) throw new RegistryError(422, `${unsupported} is not supported`)
  const level = field(body, 'compatibility', 'string')?.toUpperCase()
  if (level !== undefined && !COMPATIBILITY_LEVELS.includes(level)) {
    throw new RegistryError(
      42203,
      'Invalid compatibility level. Valid values are none, backward, forward, full, backward_transitive, forward_transitive, and full_transitive',
    )
  }
  const policy = field(body, 'compatibilityPolicy', 'string')?.toUpperCase()
  if (policy !== undefined && policy !== 'STRICT' && policy !== 'LENIENT') {
    throw new RegistryError(
      42203,
      'Invalid compatibility policy. Valid values are strict and lenient',
    )
  }
  const config: SubjectConfig = {
    alias: field(body, 'alias', 'string'),
    normalize: field(body, 'normalize', 'boolean'),
    validateNewSchemas: field(body, 'validateNewSchemas', 'boolean'),
    compatibilityPolicy: policy,
    compatibilityGroup: field(body, 'compatibilityGroup', 'string'),
    defaultMetadata: metadataOf(field(body, 'defaultMetadata', 'object')),
    overrideMetadata: metadataOf(field(body, 'overrideMetadata', 'object')),
    defaultRuleSet: ruleSetOf(field(body, 'defaultRuleSet', 'object')),
    overrideRuleSet: ruleSetOf(field(body, 'overrideRuleSet', 'object')),
  }
  const given = Object.entries(config).filter(([name]) => name in body)
  if (given.length === 0 && !('compatibility' in body) && 'compatibilityLevel' in body) {
    throw new RegistryError(
      42203,
      'Invalid compatibility level. The field is named "compatibility"',
    )
  }
  return {
    ...Object.fromEntries(given),
    ...('compatibility' in body && { compatibilityLevel: level }),
  }
}
