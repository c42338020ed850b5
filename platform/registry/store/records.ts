// The records of `_schemas`, in Confluent's format. Compaction compares keys as bytes, so the order
// of their fields matters.
import { SCHEMA_TYPES, type SchemaReference, type SchemaType } from '../formats/schema-format.ts'

export interface SchemaMetadata {
  readonly tags?: Readonly<Record<string, readonly string[]>>
  readonly properties?: Readonly<Record<string, string>>
  readonly sensitive?: readonly string[]
}

/** Lists of rules by phase. The registry stores them, and clients execute them. */
export type RuleSet = Readonly<Record<string, unknown>>

/** Everything that a schema ID stands for. */
export interface SchemaContent {
  readonly schemaType: SchemaType
  readonly references: readonly SchemaReference[]
  readonly metadata?: SchemaMetadata
  readonly ruleSet?: RuleSet
  readonly schema: string
}

export interface SchemaVersion extends SchemaContent {
  readonly subject: string
  readonly version: number
  readonly id: number
  /** The bytes of the GUID in base64, if the record has them. */
  readonly md5?: string
  readonly deleted: boolean
}

export interface SubjectConfig {
  readonly alias?: string
  readonly normalize?: boolean
  readonly validateNewSchemas?: boolean
  readonly compatibilityLevel?: string
  readonly compatibilityPolicy?: string
  readonly compatibilityGroup?: string
  readonly defaultMetadata?: SchemaMetadata
  readonly overrideMetadata?: SchemaMetadata
  readonly defaultRuleSet?: RuleSet
  readonly overrideRuleSet?: RuleSet
}

/** A null value is a tombstone. The subject of the global config and mode is empty. */
export type StoreRecord =
  | {
      readonly type: 'SCHEMA'
      readonly subject: string
      readonly version: number
      readonly value: SchemaVersion | null
    }
  | { readonly type: 'CONFIG'; readonly subject: string; readonly value: SubjectConfig | null }
  | { readonly type: 'MODE'; readonly subject: string; readonly value: string | null }
  /** Soft-deletes the versions up to `value`. */
  | { readonly type: 'DELETE_SUBJECT'; readonly subject: string; readonly value: number | null }
  /** Removes the soft-deleted versions. */
  | { readonly type: 'CLEAR_SUBJECT'; readonly subject: string; readonly value: true | null }
  | { readonly type: 'CONTEXT'; readonly context: string; readonly value: true | null }
  /**
   * The highest ID that a context has used, which compaction would otherwise forget after a hard
   * delete. It is stored as a NOOP record, which Confluent's registry skips.
   */
  | { readonly type: 'MAX_ID'; readonly context: string; readonly value: number | null }

const TENANT = 'default'

export function schemaRecord(value: SchemaVersion): StoreRecord {
  return { type: 'SCHEMA', subject: value.subject, version: value.version, value }
}

export function encodeKey(record: StoreRecord): string {
  const keytype = record.type
  switch (record.type) {
    case 'SCHEMA':
      return JSON.stringify({ keytype, subject: record.subject, version: record.version, magic: 1 })
    case 'CONTEXT':
      return JSON.stringify({ keytype, tenant: TENANT, context: record.context, magic: 0 })
    case 'MAX_ID':
      return JSON.stringify({ keytype: 'NOOP', maxIdOf: record.context, magic: 0 })
    default:
      return JSON.stringify({ keytype, subject: record.subject || undefined, magic: 0 })
  }
}

export function encodeValue(record: StoreRecord): string | null {
  if (record.value === null) return null
  switch (record.type) {
    case 'SCHEMA': {
      const { subject, version, id, md5, deleted } = record.value
      return JSON.stringify({ subject, version, id, md5, ...contentJson(record.value), deleted })
    }
    case 'CONFIG':
      return JSON.stringify({ subject: record.subject || undefined, ...record.value })
    case 'MODE':
      return JSON.stringify({ subject: record.subject || undefined, mode: record.value })
    case 'DELETE_SUBJECT':
      return JSON.stringify({ subject: record.subject, version: record.value })
    case 'CLEAR_SUBJECT':
      return JSON.stringify({ subject: record.subject || undefined })
    case 'CONTEXT':
      return JSON.stringify({ tenant: TENANT, context: record.context })
    case 'MAX_ID':
      return JSON.stringify({ maxId: record.value })
  }
}

/** The fields that records and responses share. Like Confluent 7, it omits the type `AVRO`. */
export function contentJson(content: SchemaContent): object {
  const { schemaType, references, metadata, ruleSet, schema } = content
  return {
    schemaType: schemaType === 'AVRO' ? undefined : schemaType,
    references: references.length === 0 ? undefined : references,
    metadata,
    ruleSet,
    schema,
  }
}

type Fields = Readonly<Record<string, unknown>>

/** Returns null for a record without meaning here. Throws if the record is malformed. */
export function decodeRecord(keyText: string, valueText: string | null): StoreRecord | null {
  const key = parseFields(keyText)
  const value = valueText === null ? null : parseFields(valueText)
  const type = key['keytype']
  const subject = textOf(key, 'subject', '')
  switch (type) {
    case 'SCHEMA': {
      const version = integerOf(key, 'version')
      return { type, subject, version, value: value && decodeVersion(subject, version, value) }
    }
    case 'CONFIG': {
      const { subject: _subject, offset: _offset, ts: _ts, ...config } = value ?? {}
      return { type, subject, value: value && config }
    }
    case 'MODE':
      return { type, subject, value: value && textOf(value, 'mode') }
    case 'DELETE_SUBJECT':
      return { type, subject, value: value && integerOf(value, 'version') }
    case 'CLEAR_SUBJECT':
      return { type, subject, value: value && true }
    case 'CONTEXT':
      return { type, context: textOf(key, 'context'), value: value && true }
    default:
      if (type !== 'NOOP' || key['maxIdOf'] === undefined) return null
      return {
        type: 'MAX_ID',
        context: textOf(key, 'maxIdOf'),
        value: value && integerOf(value, 'maxId'),
      }
  }
}

function decodeVersion(subject: string, version: number, value: Fields): SchemaVersion {
  const schemaType = SCHEMA_TYPES.find((type) => type === (value['schemaType'] ?? 'AVRO'))
  if (schemaType === undefined) throw new Error('"schemaType" is not AVRO, JSON or PROTOBUF')
  const references = ((value['references'] ?? []) as readonly Fields[]).map((each) => ({
    name: textOf(each, 'name'),
    subject: textOf(each, 'subject'),
    version: integerOf(each, 'version'),
  }))
  return {
    subject,
    version,
    id: integerOf(value, 'id'),
    md5: textOf(value, 'md5', '') || undefined,
    schemaType,
    references,
    metadata: value['metadata'] as SchemaMetadata | undefined,
    ruleSet: value['ruleSet'] as RuleSet | undefined,
    schema: textOf(value, 'schema'),
    deleted: value['deleted'] === true,
  }
}

/** Older registries wrote null for absent fields. */
function parseFields(text: string): Fields {
  const parsed: unknown = JSON.parse(text)
  if (typeof parsed !== 'object' || parsed === null) throw new Error('expected a JSON object')
  return Object.fromEntries(Object.entries(parsed).filter(([, value]) => value !== null))
}

function textOf(fields: Fields, name: string, fallback?: string): string {
  const value = fields[name] ?? fallback
  if (typeof value === 'string') return value
  throw new Error(`"${name}" is not a string`)
}

function integerOf(fields: Fields, name: string): number {
  const value = fields[name]
  if (typeof value === 'number' && Number.isInteger(value)) return value
  throw new Error(`"${name}" is not an integer`)
}
