// Generates rows for a check without a sample. A row has the fields that the settings mention.
import { jsonText, type Json } from '../../src/base/exact-json.ts'
import { componentOf, type CheckedConnector, type Component } from './checked-connector.ts'
import { DEFAULT_TIMESTAMP_MS, type SampleRecord } from './sample-records.ts'

const OWN_FIELD = 'sample_id'
const MAX_FIELDS = 50
const NAMES_FIELDS =
  /(?:^|\.)(?:fields?|columns?|projection\.list)(?:\.|$)|^(?:spec|name|renames|(?:in|ex)clude|(?:white|black)list)$/
/** These settings name no input field: they hold a mode, a pattern or the name of an added field. */
const NAMES_NO_INPUT =
  /\.(?:mode|format|regex|replacement|prefix|missing|timezone)$|^(?:add\.|column\.|key\.field\.|(?:static|topic|partition|offset)\.field$)/
/** A wildcard or a piece of JSON is not a name, and Avro could not write a row that had it. */
const PLAIN_NAME = /^[^*[\]{}"]+$/
const TYPES = ['number', 'string', 'struct'] as const
/** A document infers a 64-bit integer only from a large number, so `long` is a separate type. */
const FIELD_TYPES = [...TYPES, 'long'] as const

type FieldType = (typeof FIELD_TYPES)[number]

export interface GeneratedRow {
  readonly fields: readonly (readonly [name: string, type: FieldType])[]
  /** A sink without a source may also get Debezium's events, headers, and keys that are not structs. */
  readonly form: 'row' | 'change event' | 'document event'
  readonly hasStructKey: boolean
  readonly hasHeaders: boolean
}

export interface Variant {
  readonly row: GeneratedRow
  /** True if only scalar types changed. A different error then shows that the types matter. */
  readonly isRetyped: boolean
}

export const BARE_ROW: GeneratedRow = {
  fields: [[OWN_FIELD, 'number']],
  form: 'row',
  hasStructKey: true,
  hasHeaders: false,
}

/** Returns the field names that a connector or its transforms may read. Extra names are harmless. */
export function fieldNamesOf(connector: CheckedConnector): readonly string[] {
  const names = [componentOf(connector, ''), ...connector.transforms, ...connector.predicates]
    .flatMap(fieldSettingsOf)
    .flatMap((text) => text.split(/[,;]/))
    // `a:int8` casts or renames the field a, and `public.t:a` is a column of a table.
    .map((item) => item.replace(/^[^:]*\.[^:]*:/, '').replace(/:.*/, ''))
    .flatMap((path) => path.split('.'))
    .map((name) => name.trim())
  return [...new Set(names)].filter((name) => PLAIN_NAME.test(name))
}

function fieldSettingsOf({ plugin, settings }: Component): readonly string[] {
  return [...(plugin?.config.keys.values() ?? [])]
    .filter(({ type }) => type === 'string' || type === 'list')
    .filter(({ name }) => NAMES_FIELDS.test(name) && !NAMES_NO_INPUT.test(name))
    .map(({ name, defaultValue }) => settings[name] ?? String(defaultValue ?? ''))
}

export function withFields(row: GeneratedRow, names: readonly string[]): GeneratedRow {
  const added = names.map((name) => [name, 'number'] as const)
  return { ...row, fields: [...row.fields, ...added].slice(0, MAX_FIELDS) }
}

/** Rows that differ from `row` in the type of all their fields. */
export function retypedRows(row: GeneratedRow): readonly Variant[] {
  return TYPES.filter((type) => row.fields.some(([, own]) => own !== type)).map((type) => ({
    row: { ...row, fields: row.fields.map(([name]) => [name, type]) },
    isRetyped: type !== 'struct',
  }))
}

/** Rows that differ from `row` in one field, and the row without any named field. */
export function editedRows(row: GeneratedRow): readonly Variant[] {
  const { fields } = row
  const edited = fields.flatMap(([name, own], index): Variant[] => {
    if (name === OWN_FIELD) return []

    const retyped = FIELD_TYPES.filter((type) => type !== own).map((type) => ({
      row: { ...row, fields: fields.with(index, [name, type]) },
      isRetyped: type !== 'struct',
    }))
    return [...retyped, { row: { ...row, fields: fields.toSpliced(index, 1) }, isRetyped: false }]
  })
  const bare = { row: { ...row, fields: BARE_ROW.fields }, isRetyped: false }
  return fields.length > 2 ? [...edited, bare] : edited
}

/** Variants with the same fields, but another kind of key, other headers or a change event. */
export function otherForms(row: GeneratedRow): readonly Variant[] {
  const rows: readonly GeneratedRow[] = [
    { ...row, hasStructKey: !row.hasStructKey },
    { ...row, hasHeaders: !row.hasHeaders },
    { ...row, form: 'change event' },
    { ...row, form: 'document event' },
  ]
  return rows.map((each) => ({ row: each, isRetyped: false }))
}

export function toSample({ fields, form, hasStructKey, hasHeaders }: GeneratedRow): SampleRecord {
  const values = {
    number: 1,
    long: DEFAULT_TIMESTAMP_MS,
    string: 'sample',
    struct: Object.fromEntries(fields.map(([name]) => [name, 1])),
  }
  const row = Object.fromEntries(fields.map(([name, type]) => [name, values[type]]))
  const isDocument = form === 'document event'
  const structKey = isDocument ? { id: '1' } : row

  return {
    isGenerated: true,
    topic: null,
    partition: null,
    timestampMs: DEFAULT_TIMESTAMP_MS,
    key: hasStructKey ? structKey : 'sample',
    value: form === 'row' ? row : toInsertEvent(isDocument ? jsonText(row) : row),
    headers: hasHeaders ? fields.map(([name]) => [name, 'sample']) : [],
  }
}

function toInsertEvent(after: Json): Json {
  const time = { ts_ms: DEFAULT_TIMESTAMP_MS }
  const source = { name: 'sample', db: 'sample', schema: 'sample', table: 'sample', ...time }
  return { before: null, after, updateDescription: null, source, op: 'c', ...time }
}
