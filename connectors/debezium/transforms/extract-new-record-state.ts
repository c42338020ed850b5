import {
  DataError,
  isList,
  isMap,
  STRING_SCHEMA,
  Struct,
  type ConnectRecord,
  type Header,
  type Schema,
  type SchemaAndValue,
  type Transform,
} from '../../../connect/api/index.ts'
import {
  DELETED_FIELD,
  parseReference,
  resolveReferences,
  resolveSourceFields,
  type AddedField,
  type FieldReference,
} from './added-fields.ts'
import {
  DerivedSchemas,
  envelopeOf,
  readField,
  requireStruct,
  withFields,
} from './change-events.ts'
import {
  deleteHandlingOf,
  extractStateSettings,
  type DeleteHandling,
  type ExtractStateValues,
} from './extract-state-settings.ts'
import { changeEventTransformPlugin } from './transform-plugin.ts'

/** The output for one envelope schema. */
interface Layout {
  readonly schema: Schema
  readonly fields: readonly AddedField[]
  readonly headers: readonly AddedField[]
}

/** The header of `operation.header`. */
const OLDER_HEADER = '__debezium-operation'

export const extractNewRecordStatePlugin = changeEventTransformPlugin(
  'ExtractNewRecordState',
  extractStateSettings,
  (values) => new ExtractNewRecordState(values),
)

/** Replaces a change event with the row that it contains. */
class ExtractNewRecordState implements Transform {
  readonly #values: ExtractStateValues
  readonly #handling: DeleteHandling
  readonly #fields: readonly FieldReference[]
  readonly #sourceFields: readonly string[]
  readonly #headers: readonly FieldReference[]
  readonly #hasOlderHeader: boolean
  readonly #usesDefaults: boolean
  readonly #layouts = new DerivedSchemas<Layout>()
  readonly #reducedSchemas = new DerivedSchemas()

  constructor(values: ExtractStateValues) {
    const parse = (name: 'add.fields' | 'add.headers'): FieldReference[] =>
      values[name].map((text) => parseReference(text, values[`${name}.prefix`]))
    this.#values = values
    this.#handling = deleteHandlingOf(values)
    this.#fields = parse('add.fields')
    this.#sourceFields = this.#fields.length === 0 ? values['add.source.fields'] : []
    this.#headers = parse('add.headers')
    this.#hasOlderHeader = values['operation.header'] && this.#headers.length === 0
    const replacesNull = this.#handling.deletes === 'rewrite' || this.#sourceFields.length > 0
    this.#usesDefaults = replacesNull && values['replace.null.with.default']
  }

  apply<R extends ConnectRecord>(record: R): R | null {
    if (record.value === null) {
      if (!this.#handling.keepsTombstones) return null
      return { ...record, headers: [...record.headers, ...this.#tombstoneHeaders()] }
    }
    const envelope = envelopeOf(record)
    if (envelope === null) return record
    const after = envelope.get('after')
    const state = after ?? envelope.get('before')
    // Truncate events have neither state.
    if (state === null || (after === null && this.#handling.deletes === 'drop')) return null
    const row = requireStruct(state, 'The row of a change event')
    const hasValue = after !== null || this.#handling.deletes === 'rewrite'
    const side = after === null ? 'before' : 'after'
    const layout = this.#layouts.get(envelope.schema, side, () =>
      this.#createLayout(envelope.schema, row.schema, hasValue),
    )
    const value = hasValue ? this.#flatten(row, envelope, layout) : null
    const emptySchema = this.#handling.deletes === 'null-value' ? row.schema : null
    const result = {
      ...record,
      topic: this.#topicOf(after === null ? row : (value ?? row)) ?? record.topic,
      valueSchema: value?.schema ?? emptySchema,
      value,
      headers: withHeaders(record.headers, layout.headers, envelope),
    }
    if (this.#values['drop.fields.header.name'] === '') return result
    // Debezium removes the fields of a delete event before it adds the metadata.
    const kept = after === null ? layout.fields.filter((field) => field !== DELETED_FIELD) : []
    return this.#dropFields(result, kept)
  }

  #tombstoneHeaders(): Header[] {
    // Debezium 1.1 wrote the operation's name instead of its code, for tombstones only.
    if (this.#hasOlderHeader) return [{ key: OLDER_HEADER, schema: STRING_SCHEMA, value: 'DELETE' }]
    return this.#headers
      .filter(({ field }) => field === 'op')
      .map(({ newName }) => ({ key: newName, schema: STRING_SCHEMA, value: 'd' }))
  }

  #createLayout(envelope: Schema, row: Schema, hasValue: boolean): Layout {
    const fields = !hasValue
      ? []
      : [
          ...resolveSourceFields(this.#sourceFields, envelope),
          ...(this.#handling.deletes === 'rewrite' ? [DELETED_FIELD] : []),
          ...resolveReferences(this.#fields, envelope, 'add.fields'),
        ]
    const headers: AddedField[] = this.#hasOlderHeader
      ? [{ name: OLDER_HEADER, schema: STRING_SCHEMA, read: (event) => event.get('op') }]
      : resolveReferences(this.#headers, envelope, 'add.headers')
    const added = fields.map(({ name, schema }) => ({ name, schema }))
    return { schema: withFields(row, [...row.fields, ...added]), fields, headers }
  }

  #flatten(row: Struct, envelope: Struct, layout: Layout): Struct {
    const result = new Struct(layout.schema)
    for (const { name } of row.schema.fields) {
      result.put(name, this.#usesDefaults ? row.get(name) : row.getWithoutDefault(name))
    }
    for (const field of layout.fields) result.put(field.name, field.read(envelope))
    return result
  }

  #topicOf(row: Struct): string | null {
    const column = this.#values['route.by.field']
    const topic = column === '' ? null : readField(row, column, 'route.by.field', 'STRING')
    return typeof topic === 'string' && topic.trim() !== '' ? topic : null
  }

  #dropFields<R extends ConnectRecord>(record: R, kept: readonly AddedField[]): R {
    const header = this.#values['drop.fields.header.name']
    const list = record.headers.find(({ key }) => key === header)?.value ?? []
    if (!isList(list)) throw new DataError(`The header "${header}" must be an array of field names`)
    if (list.length === 0) return record
    const names = new Set<unknown>(list)
    const oldKey = { schema: record.keySchema, value: record.key }
    const key = this.#values['drop.fields.from.key'] ? this.#without(oldKey, names) : oldKey
    for (const { name } of kept) names.delete(name)
    const { schema, value } = this.#without(
      { schema: record.valueSchema, value: record.value },
      names,
    )
    return { ...record, keySchema: key.schema, key: key.value, valueSchema: schema, value }
  }

  #without(data: SchemaAndValue, names: ReadonlySet<unknown>): SchemaAndValue {
    const dropsRequired = !this.#values['drop.fields.keep.schema.compatible']
    if (data.value === null) return data
    if (isMap(data.value) && dropsRequired) {
      return { ...data, value: new Map([...data.value].filter(([name]) => !names.has(name))) }
    }
    const struct = requireStruct(data.value, 'With drop.fields.from.key, the key')
    const fields = struct.schema.fields.filter(
      ({ name, schema }) => !names.has(name) || !(dropsRequired || schema.isOptional),
    )
    if (!dropsRequired && fields.length === struct.schema.fields.length) return data
    const variant = JSON.stringify(fields.map(({ name }) => name))
    const schema = this.#reducedSchemas.get(struct.schema, variant, () =>
      withFields(struct.schema, fields),
    )
    const value = new Struct(schema)
    for (const { name } of fields) value.put(name, struct.get(name))
    return { schema, value }
  }
}

function withHeaders(
  headers: readonly Header[],
  added: readonly AddedField[],
  envelope: Struct,
): readonly Header[] {
  if (added.length === 0) return headers
  return headers.concat(
    added.map((field) => ({ key: field.name, schema: field.schema, value: field.read(envelope) })),
  )
}
